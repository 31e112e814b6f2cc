/* tests/unit/observer/observer_render.c -- the terminal view, line by line. */
/* test: short */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "monitor/model_update.h"
#include "observer/blocks.h"

enum { MINUTE = 60000, NOW = 1000 * MINUTE };

static struct model model;
static struct frame frame;

static const char *const names[] = {"the_leader_node", "the_blue_sky",
	"white_noise", "yellow_submarine", "green_planet"};

/* Set up five nodes at height 20, with 19 final, six pads and two operators. */
static const struct perch_port haneda = {.name = "haneda",
	.pads_count = 3,
	.pads = {{.name = "A"}, {.name = "B"}, {.name = "C"}}};

/* Add this port, and another one with the same pads. */
static void add_ports(const struct perch_port *port)
{
	struct perch_port kansai = *port;

	memcpy(kansai.name, "kansai", 7);
	model_add_port(&model, port);
	model_add_port(&model, &kansai);
}

static void setup(void)
{
	memset(&model, 0, sizeof(model));
	memset(&frame, 0, sizeof(frame));
	memcpy(model.network, "demo", 5);
	memcpy(model.chain_names[0], "main", 5);
	memcpy(model.chain_names[1], "side", 5);
	model.first_height = 1;

	for (size_t i = 0; i < 5; i++) {
		struct observed_node *node = &model.nodes[model.node_count++];
		memcpy(node->name, names[i], strlen(names[i]) + 1);
		node->key.bytes[0] = (uint8_t)(100 + i);
	}

	for (size_t i = 0; i < 5; i++) {
		struct perch_node_status status = {.role = i == 0 ? 2 : 0,
			.term = 3,
			.peers = 4,
			.chains_count = 1};
		struct perch_chain_status *chain = &status.chains[0];
		chain->height = 20;
		chain->final_height = 19;
		chain->recent_count = chain->recent_by_count = 16;
		for (size_t j = 0; j < 16; j++) {
			memset(&chain->recent[j], (int)(5 + j), 32);
			chain->recent_by[j] = model.nodes[j % 5].key;
		}
		memset(&chain->hash, 20, 32);
		memset(&chain->final_hash, 19, 32);
		assert_true(model_status(&model, i, &status, NOW));
	}

	add_ports(&haneda);
	model_add_party(&model, &(struct observed_party){"alice", {{1}}, true});
	model_add_party(&model, &(struct observed_party){"bob", {{2}}, true});

	frame.columns = 80;
	frame.rows = 24;
}

AROUND_EACH(setup, NULL);

/* Return the first line that contains this text. */
static const char *line_with(const char *text)
{
	for (unsigned i = 0; i < frame.count; i++) {
		if (strstr(frame.lines[i], text) != NULL)
			return frame.lines[i];
	}
	fail_msg("no line with \"%s\"", text);
	return "";
}

/* Check that the first line with `name` also has this text. */
static void assert_line(const char *name, const char *text)
{
	if (strstr(line_with(name), text) == NULL)
		fail_msg("no \"%s\" in: %s", text, line_with(name));
}

static void draw(time_ms now)
{
	render(&frame, &model, now);
}

static bool is_shown(const char *text)
{
	for (unsigned i = 0; i < frame.count; i++) {
		if (strstr(frame.lines[i], text) != NULL)
			return true;
	}
	return false;
}

/* Count the columns that a line takes on a terminal. */
static size_t visible(const char *line)
{
	size_t count = 0;
	for (; *line != '\0'; line++) {
		if (*line == '\033')
			line = strchr(line, 'm');
		else
			count++;
	}
	return count;
}

TEST(a_chain_is_drawn_newest_right)
{
	draw(NOW);
	assert_string_equal(line_with("the_blue_sky"),
		"2 the_blue_sky       0           "
		"[1:0f0]-[2:101]-[3:111]-[4:121]-[5:131]-<1:141>");
	assert_line("the_leader_node", "  0 leader    [");
	assert_string_equal(line_with("forks"),
		"raft          final 19  forks 0  reorganised 0");
	frame.rows = 40;
	draw(NOW);
	line_with("  term 3  height 20  final 19  mempool 0  peers 4");
}

/* A node's score stands below the chain's final height. */
TEST(verified_blocks_count_for_their_proposer)
{
	struct perch_block block = {
		.height = 19, .proposer = model.nodes[2].key};
	memset(&block.hash, 19, sizeof(block.hash));
	assert_true(model_block(&model, &block, 0, 0));
	draw(NOW);
	assert_line("white_noise", "3 white_noise        1  ");
}

TEST(a_fork_is_seen_at_its_height)
{
	struct perch_chain_hint back = {.event = 2, .height = 20};
	struct perch_chain_hint other = {.event = 1, .height = 20};

	memset(&other.hash, 0xfe, 32);
	memset(&other.parent, 19, 32);
	assert_true(model_chain(&model, 3, &back, NOW));
	assert_true(model_chain(&model, 3, &other, NOW));
	draw(NOW);

	const char *forked = line_with("yellow_submarine");
	const char *honest = line_with("the_blue_sky");
	/* The new block's proposer is not known until the next status. */
	assert_non_null(strstr(forked, "[5:131]-{fefef}"));
	assert_non_null(strstr(honest, "[5:131]-{1:141}"));
	assert_int_equal(
		strchr(forked, '{') - forked, strchr(honest, '{') - honest);
	assert_line("forks ", "forks 1");
	assert_false(is_shown("loses"));

	/* When one of the two blocks is final, the other one loses. */
	struct perch_chain_hint final = {.event = 3, .height = 20};
	memset(&final.hash, 20, 32);
	assert_true(model_chain(&model, 1, &final, NOW));
	draw(NOW);
	assert_line("the_blue_sky", "[1:141]");
	assert_line("yellow_submarine", " 0 loses     [");
	assert_line("yellow_submarine", "{fefef}");
}

/* The node white_noise leaves the branch ..1313--1414 for ..1313--fefe--efef.
 * The old branch is drawn below the new one for a minute. */
TEST(a_branch_that_was_left_stands_below)
{
	struct perch_chain_hint back = {.event = 2, .height = 20};
	struct perch_chain_hint other = {.event = 1, .height = 20};

	memset(&back.hash, 20, 32);
	memset(&other.hash, 0xfe, 32);
	assert_true(model_chain(&model, 2, &back, NOW));
	assert_true(model_chain(&model, 2, &other, NOW));

	other.height = 21;
	memset(&other.hash, 0xef, 32);
	assert_true(model_chain(&model, 2, &other, NOW));
	draw(NOW);

	unsigned at = 0;
	while (strstr(frame.lines[at], "white_noise") == NULL)
		at++;
	const char *chain = frame.lines[at];
	const char *branch = frame.lines[at + 1];

	assert_non_null(strstr(chain, "[5:131]-{fefef}-<efefe>"));
	assert_string_equal(branch,
		"  reverted 16:40:00"
		"                                             \\x1:141x");
	assert_int_equal(strstr(chain, "{fefef}") - chain,
		strstr(branch, "x1:141x") - branch);
	assert_line("forks", "reorganised 1 (deepest 1)");
	line_with("white_noise reverted 1 block above 19, 14141 is now fefef");

	draw(NOW + 61000);
	assert_false(is_shown("x1:141x"));
}

/* With both engines, each line names its chain, and their totals are compared.
 */
TEST(two_chains_are_two_lines)
{
	struct perch_node_status status = {.role = 2, .chains_count = 2};

	status.chains[0].height = status.chains[1].height = 1;
	status.chains[0].recent_count = status.chains[1].recent_count = 1;
	status.chains[1].chain = 1;
	status.chains[1].numbers_count = 4;
	status.chains[1].numbers[3] = (struct perch_number){"hashes", 6890000};
	status.chains[1].numbers[0] = (struct perch_number){"work", 1280};
	status.chains[1].numbers[1] =
		(struct perch_number){"final_us", 14100000};
	status.chains[1].numbers[2] =
		(struct perch_number){"hash_rate", 5120000};

	status.chains[0].numbers_count = 2;
	status.chains[0].numbers[0] = (struct perch_number){"topology", 1};
	status.chains[0].numbers[1] = (struct perch_number){"final_us", 919800};
	memset(&status.chains[1].recent[0], 0x77, 32);

	model.node_count = 1;
	frame.columns = 120;
	frame.rows = 40;

	assert_true(model_status(&model, 0, &status, NOW));
	draw(NOW);
	assert_line("Perch demo", "topology star");
	line_with("main: raft (leader)  final in 920 ms   forks 0   "
		  "reverted 0    hashes 0");
	line_with("side: pow  (miners)  final in 14 s     forks 0   "
		  "reverted 0    hashes 6.89 M");
	line_with("is final: briefly on main, but long on side");
	line_with("1 the_leader_node   0 leader    <00000>");
	line_with("  side                mines     <77777>");

	model.chain = 1;
	draw(NOW);
	line_with("1 the_leader_node     leader    <00000>");
	line_with("  side              0 mines     <77777>");
	line_with("  work 1.28 k  5.12 MH/s  height 1");
}

/* Let all nodes report these numbers, with the role and the round of voters. */
static void report_numbers(const struct perch_number *numbers, size_t count)
{
	struct perch_node_status status = {
		.role = 5, .term = 2, .chains_count = 1};
	status.chains[0].numbers_count = count;
	memcpy(status.chains[0].numbers, numbers, count * sizeof(*numbers));
	for (size_t i = 0; i < model.node_count; i++)
		assert_true(model_status(&model, i, &status, NOW));
}

/* A planned change of the engine is announced. After it, the chain has the name
 * and the words of the new engine. */
TEST(the_engine_changes)
{
	static const struct perch_number planned[] = {
		{"engine_next", 2}, {"engine_last", 1200}};
	static const struct perch_number changed[] = {
		{"engine", 2}, {"engine_since", 1200}};
	frame.rows = 40;
	report_numbers(planned, 2);
	draw(NOW);
	assert_line("raft ", "  bft from block 1201 on  forks 0");
	line_with("  term 2  height");
	report_numbers(changed, 2);
	draw(NOW);
	assert_line("bft  ", "  forks 0");
	line_with("  round 2  height");
	line_with("16:40:00 bft makes the blocks from 1201 on");
	assert_false(is_shown("raft"));
	assert_false(is_shown("from block"));
}

TEST(a_node_that_is_behind_is_marked)
{
	for (uint64_t height = 21; height < 60; height++) {
		struct perch_chain_hint hint = {.event = 1, .height = height};
		assert_true(model_chain(&model, 0, &hint, NOW));
	}
	draw(NOW);
	assert_line("green_planet", "<1:141> 39 blocks behind");
}

TEST(a_node_that_is_down_shows_since_when)
{
	model_link(&model, 2, false, "nobody listens there", NOW + 61000);
	draw(NOW);
	assert_line("white_noise", "down since 16:41:01  nobody listens there");
	line_with("16:41:01 white_noise is down");
}

/* Forks, new leaders and lost nodes stay while operations scroll. At later
 * heights, the same fork is not news. */
TEST(important_events_stay)
{
	struct perch_node_status status = {.role = 2, .term = 4};
	assert_true(model_status(&model, 1, &status, NOW));

	for (uint64_t height = 21; height < 24; height++) {
		for (size_t node = 0; node < 2; node++) {
			struct perch_chain_hint hint = {
				.event = 1, .height = height};
			memset(&hint.hash, (int)(height + 64 * node), 32);
			hint.parent = model.nodes[node].chains[0].hash;
			assert_true(model_chain(&model, node, &hint, NOW));
		}
	}

	for (int i = 0; i < 100; i++)
		model_note(&model, NOW, false, "note %d", i);

	draw(NOW);
	line_with("16:40:00 main: fork at 21, the_blue_sky has 55555 "
		  "beside 15151");
	line_with("16:40:00 the_blue_sky is leader of term 4");
	line_with("note 99");
	assert_false(is_shown("fork at 22"));
	assert_false(is_shown("is up"));
}

/* A pad's line shows the aircraft on it, the aircraft that is cleared and until
 * when, or that the pad is blocked, stopped or closed. */
TEST(pads_show_who_is_on_them)
{
	struct perch_reservation booking = {.port = "haneda",
		.pad = "A",
		.start = NOW - 5 * MINUTE,
		.end = NOW + 10 * MINUTE,
		.state = PERCH_OCCUPIED,
		.movement = PERCH_ARRIVAL,
		.aircraft = "JA01XY"};
	struct perch_port port = haneda;

	port.pads[1].blocked = true;
	port.pads[2].closures_count = 1;
	port.pads[2].closures[0].from = NOW - MINUTE;
	port.pads[2].closures[0].until = NOW + MINUTE;
	draw(NOW);
	assert_false(is_shown("on it"));
	model_add_booking(&model, &booking);
	draw(NOW);
	assert_line("haneda/A", "haneda/A JA01XY on it ");
	model_clear_timetable(&model);
	add_ports(&port);
	booking.state = PERCH_CLEARED;
	booking.until = NOW + MINUTE;
	model_add_booking(&model, &booking);
	draw(NOW);
	assert_line("haneda/A", "JA01XY lands -16:41:00");
	assert_line("haneda/B", "blocked");
	assert_line("haneda/C", "closed -16:41:00");
	/* After the clearance has expired, the landing is no longer shown. */
	draw(NOW + MINUTE);
	assert_false(is_shown("lands"));

	model_clear_timetable(&model);
	port.pads[2].stops_count = 1;
	port.pads[0].standing_count = 1;
	port.pads[0].standing[0] =
		(struct perch_standing){"JA09", .by_person = true};
	add_ports(&port);
	draw(NOW);
	assert_line("haneda/A", "JA09 on it");
	assert_line("haneda/C", "stopped");
}

TEST(a_request_comes_before_a_parked_aircraft)
{
	struct perch_reservation stay = {.port = "haneda",
		.pad = "A",
		.aircraft = "JA1",
		.state = PERCH_OCCUPIED,
		.until = NOW + 60000};
	struct perch_reservation take_off = stay;

	setup();
	model_add_booking(&model, &stay);
	draw(NOW);
	assert_true(is_shown("JA1 parked"));

	take_off.state = PERCH_CONFIRMED;
	take_off.movement = PERCH_DEPARTURE;
	take_off.asked = NOW;
	model_add_booking(&model, &take_off);
	draw(NOW);
	assert_true(is_shown("JA1 asks to start"));
}

TEST(a_pad_shows_its_lock_and_an_emergency)
{
	struct perch_reservation landing = {.port = "haneda",
		.pad = "A",
		.aircraft = "JA1",
		.state = PERCH_CONTINGENT,
		.flags = PERCH_UNIDENTIFIED};
	struct perch_port port = haneda;

	port.pads[0].lock_count = 1;
	port.pads[0].lock[0] =
		(struct perch_lock){.aircraft = "JA1", .withdrawn = NOW};
	model_clear_timetable(&model);
	add_ports(&port);
	model_add_booking(&model, &landing);
	draw(NOW);
	assert_line("haneda/A", "locked for JA1");

	landing.flags = PERCH_EMERGENCY;
	model_add_booking(&model, &landing);
	draw(NOW);
	assert_line("haneda/A", "JA1 emergency");
}

TEST(bookings_stand_at_their_minutes)
{
	struct perch_reservation booking = {.port = "haneda",
		.pad = "B",
		.start = NOW + 10 * MINUTE,
		.end = NOW + 20 * MINUTE,
		.state = PERCH_CONFIRMED};

	booking.operator_key.bytes[0] = 1;
	model_add_booking(&model, &booking);

	booking.start = NOW - 5 * MINUTE; /* the slot has already begun */
	booking.end = NOW + 1 * MINUTE;
	booking.operator_key.bytes[0] = 2;
	model_add_booking(&model, &booking);

	booking.start = NOW + 60 * MINUTE; /* after the end of the timetable */
	booking.end = NOW + 61 * MINUTE;
	model_add_booking(&model, &booking);

	frame.columns = 69; /* at this width, a character is a minute */
	draw(NOW + 30000);
	assert_string_equal(line_with("haneda/B"),
		"haneda/B b.........|alice====............................."
		"...........");
	const char *axis = line_with("pads");
	assert_int_equal(strstr(axis, "16:50") - axis, 19);

	model.is_stale = true;
	draw(NOW + 30000);
	assert_true(is_shown("STALE"));
}

TEST(everything_fits_in_80_by_24)
{
	for (int i = 0; i < 100; i++)
		model_note(&model, NOW, i % 2, "note %d", i);
	draw(NOW);
	assert_int_equal(frame.count, 24);
	line_with("5 green_planet");
	line_with("kansai/C");
	line_with("note 99");
	line_with("granted 0  refused 0  alice 0  bob 0");
	for (unsigned i = 0; i < 24; i++)
		assert_true(strlen(frame.lines[i]) <= 80);
}

/* Give the view long values to print: two chains per node, an alarm and a long
 * note, but no timetable. */
static void make_wordy(void)
{
	static const struct perch_number numbers[] = {{"work", 127000000},
		{"hash_rate", 1850000}, {"received_us", 1400},
		{"ordered_us", 2100000}, {"final_us", 13000000}};
	struct perch_node_status status = {
		.role = 0, .chains_count = 2, .mempool = 1234, .peers = 15};

	for (unsigned chain = 0; chain < 2; chain++) {
		struct perch_chain_status *one = &status.chains[chain];
		one->chain = (uint8_t)chain;
		one->height = 123456;
		one->final_height = 123450;
		one->recent_count = 16;
		one->numbers_count = 5;
		memcpy(one->numbers, numbers, sizeof(numbers));
	}

	for (size_t i = 0; i < 5; i++) {
		assert_true(model_status(&model, i, &status, NOW));
		model.nodes[i].chains[1].reorganisations = 3;
		model.nodes[i].chains[1].deepest = 2;
	}

	model_link(&model, 2, false, "nobody listens there", NOW);
	model_alarm(&model,
		"two blocks final at 20: white_noise 1111111111, green_planet "
		"2222222222; stop granting and compare these nodes");
	model_note(&model, NOW, true,
		"alice refused: haneda/B 12:05-12:10 slot_taken");
	model.row_count = 0;
}

/* Fail if a word of this line from a narrow view is not in the wide view. Skip
 * drawn blocks, like "[1a2b3]", and the dots that replace omitted words. */
static void check_words(char *line, const char *wide)
{
	char word[RENDER_COLUMNS_MAX + 3], *rest = NULL;
	char *at = strtok_r(line, " ", &rest);
	for (; at != NULL; at = strtok_r(NULL, " ", &rest)) {
		snprintf(word, sizeof(word), " %s ", at);
		if (strpbrk(at, "[<{") == NULL && strcmp(at, "..") != 0 &&
			strcmp(at, "white_noise") != 0 &&
			strstr(wide, word) == NULL)
			fail_msg("cut: %s", at);
	}
}

/* A narrow view shows each word in full or omits it. */
TEST(words_are_whole_or_left_out)
{
	static char wide[RENDER_ROWS_MAX * (RENDER_COLUMNS_MAX + 1) + 2];
	size_t used = 0;
	make_wordy();
	frame.columns = RENDER_COLUMNS_MAX;
	frame.rows = 60;
	draw(NOW);
	for (unsigned i = 0; i < frame.count; i++)
		used += (size_t)snprintf(wide + used, sizeof(wide) - used,
			" %s ", frame.lines[i]);
	for (unsigned columns = 50; columns < 130; columns++) {
		frame.columns = columns;
		frame.rows = columns % 2 == 0 ? 60 : 22;
		draw(NOW);
		for (unsigned i = 0; i < frame.count; i++)
			check_words(frame.lines[i], wide);
	}
}

TEST(at_80_columns_the_least_is_left_out)
{
	make_wordy();
	frame.rows = 60;
	draw(NOW);
	assert_line("side: pow", "reverted 0    hashes 0");
	line_with("  1.85 MH/s  height 123456  final 123450  reorganised 3  "
		  "mempool 1234  peers 15");
	line_with("  was at height 123456");
	line_with("these nodes"); /* the end of the alarm's text */
	frame.columns = 120;
	draw(NOW);
	line_with("  work 127 M  1.85 MH/s  height 123456  final 123450  "
		  "reorganised 3  mempool 1234  peers 15");

	model.engines[0].from = 0; /* a network with one chain */
	draw(NOW);
	line_with("(deepest 2)  received in 1.4 ms");
	frame.columns = 80;
	draw(NOW);
	line_with("pow       final 123450  forks 0  reorganised 15  "
		  "ordered in 2.1 s  final in 13 s");
}

/* Two rows for each node would leave no room for the timetable. */
TEST(a_small_view_shows_the_chain_that_each_node_makes)
{
	size_t pads = model.row_count;

	make_wordy();
	model.row_count = pads;
	model.nodes[0].role = MODEL_LEADER;
	model.nodes[0].chains[0].number_count = 0;
	draw(NOW);
	assert_line("1 the_leader_node", "leader");
	assert_line("2 the_blue_sky", "mines");
	assert_false(is_shown("  side  "));
	line_with("haneda/A");
}

TEST(no_node_is_left_out_silently)
{
	frame.rows = 7; /* three of the rows are totals */
	draw(NOW);
	line_with("white_noise");
	assert_string_equal(frame.lines[6], "and 2 more nodes");
	frame.rows = 8;
	draw(NOW);
	line_with("green_planet");
}

TEST(narrow_views_have_blocks)
{
	frame.columns = 60;
	frame.rows = 12;
	draw(NOW);
	line_with("5 green_planet       0           "
		  "[4:121]-[5:131]-<1:141>");
	frame.columns = 50;
	draw(NOW);
	line_with("5 green_planet       0 [4:121]-[5:131]-<1:141>");
}

TEST(any_size_is_kept_to)
{
	model_alarm(&model, "%0200d", 1);
	for (int i = 0; i < 50; i++)
		model_note(&model, NOW, true, "%0150d", i);
	for (unsigned columns = 1; columns < 300; columns += 7) {
		for (unsigned rows = 1; rows < 130; rows += 5) {
			frame.columns = columns;
			frame.rows = rows;
			frame.colours = rows % 3;
			frame.chains_only = columns % 3 == 0;
			draw(NOW);
			assert_true(frame.count <= rows);
			for (unsigned i = 0; i < frame.count; i++)
				assert_true(visible(frame.lines[i]) <= columns);
		}
	}
}

TEST(what_does_not_fit_is_counted)
{
	for (int i = 0; i < 7; i++)
		add_ports(&haneda);
	draw(NOW);
	assert_true(is_shown("more pads"));
}

TEST(a_pad_with_a_reservation_is_not_left_out)
{
	struct perch_port last = haneda;

	for (int i = 0; i < 7; i++)
		add_ports(&haneda);
	memcpy(last.name, "okuura", 7);
	model_add_port(&model, &last);
	model_add_booking(&model, &(struct perch_reservation){.port = "okuura",
					  .pad = "B",
					  .start = NOW + 5 * MINUTE,
					  .end = NOW + 10 * MINUTE,
					  .state = PERCH_CONFIRMED});
	draw(NOW);
	assert_true(is_shown("okuura/B"));
	assert_false(is_shown("okuura/A"));
}

TEST(an_alarm_comes_first)
{
	model_alarm(&model, "two blocks");
	draw(NOW);
	assert_string_equal(frame.lines[1], "ALARM two blocks");
	frame.colours = COLOURS_8;
	draw(NOW);
	assert_non_null(strstr(frame.lines[1], "\033[0;1;37;41m"));
}

/* A block has the colour of its proposer. Without colours, its mark is there
 * all the same. */
TEST(nodes_have_colours)
{
	static const char *const blue[] = {
		"", "\033[0;37;44m", "\033[0;38;5;231;48;5;27m"};
	char text[64];
	for (unsigned i = 0; i < 3; i++) {
		frame.colours = i;
		draw(NOW);
		snprintf(text, sizeof(text), "%s1", blue[i]);
		assert_memory_equal(
			line_with("the_leader_node"), text, strlen(text));
		snprintf(text, sizeof(text), "%s1:141", blue[i]);
		assert_line("green_planet", text);
	}
	assert_true(node_style(0) != node_style(7));
}

TEST(a_demo_is_shown)
{
	frame.directory = "/tmp/perch-demo";
	frame.page = "http://127.0.0.1:8080/#1234";
	frame.desk = "http://127.0.0.1:8080/desk/#demo=1234";
	draw(NOW);
	assert_line(frame.desk, "book a flight");
	assert_line("Perch demo", "  /tmp/perch-demo");
	line_with("http://127.0.0.1:8080/#1234");
	line_with("5 green_planet");
}

TEST(control_characters_are_removed)
{
	model_note(&model, NOW, false, "evil \033[2J\n\x7f name");
	draw(NOW);
	line_with("evil ?[2J?? name");
}

TEST(chains_alone_are_alone)
{
	frame.chains_only = true;
	draw(NOW);
	assert_int_equal(frame.count, 2 + 2 * 5);
	assert_false(is_shown("pads"));
	assert_false(is_shown("granted"));
}

TEST(the_busiest_of_all_operators_come_first)
{
	for (int i = 2; i < MODEL_PARTIES_MAX; i++) {
		struct observed_party party = {.is_operator = true};

		snprintf(party.name, sizeof(party.name), "op%d", i);
		party.key.bytes[0] = (uint8_t)i;
		party.key.bytes[1] = (uint8_t)(i >> 8);
		party.granted = i == 17000 ? 9 : i == 5000 ? 4 : 0;
		assert_int_equal(model_add_party(&model, &party), i);
		assert_int_equal(model_party(&model, &party.key), i);
	}

	struct observed_party extra = {.key = {{1, 0, 1}}};
	assert_int_equal(model_add_party(&model, &extra), -1);
	assert_int_equal(model_party(&model, &extra.key), -1);

	draw(NOW);
	line_with("op17000 9  op5000 4  alice 0  bob 0");
	line_with("and 1740");
}
