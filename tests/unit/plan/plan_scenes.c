/* tests/unit/plan/plan_scenes.c -- run scenes.txt, whose head explains its
 * lines. */
/* test: short sanitized */
#include "unit/unit.h"

#include "dispatcher.h"

enum { WORDS_MAX = 80, ROWS_MAX = 16 };

AROUND_EACH(ledger_open, ledger_close);

static char
	*words[WORDS_MAX]; /* those of the present line; the rest are empty */
static struct plan_wish rows[ROWS_MAX];
static struct plan_request next; /* gets the lines `with` and `row` */
static bool is_refused;          /* no line has expected that yet */

static bool is(size_t index, const char *word)
{
	return strcmp(words[index], word) == 0;
}

/* ---- values ---- */

static time_ms read_time(const char *text)
{
	char *end;
	long day = 0, hour = strtol(text, &end, 10);

	if (*end == '+') {
		day = hour;
		hour = strtol(end + 1, &end, 10);
	}
	EXPECT(*end == ':', "%s is no time", text);
	return MONDAY + day * DAY_MS + hour * HOUR +
	       strtol(end + 1, NULL, 10) * MINUTE;
}

static time_ms read_minutes(const char *text)
{
	return strtol(text, NULL, 10) * MINUTE;
}

/* Read PORT[/PAD] and TIME[-TIME]. */
static struct plan_slot read_slot(const char *place, const char *time)
{
	struct plan_slot slot = {.start = read_time(time)};
	const char *end = strchr(time, '-');

	assert_true(sscanf(place, "%32[^/]/%32s", slot.port, slot.pad) > 0);
	slot.length_ms = end != NULL ? read_time(end + 1) - slot.start : 0;
	return slot;
}

/* Return the newest reservation with the line's aircraft and start. */
static const struct perch_reservation *read_booking(void)
{
	for (size_t i = archive.count; i-- > 0;) {
		const struct perch_reservation *one = &archive.bookings[i].now;

		if (is(1, one->aircraft) &&
			one->start / MINUTE == read_time(words[2]) / MINUTE)
			return one;
	}
	EXPECT(false, "no such reservation");
	return NULL;
}

/* ---- requests ---- */

static void read_option(size_t i)
{
	static const char *const changes[] = {"ask", "keep", "apply", "add"},
				 *const scopes[] = {"flight", "day", "fleet"};
	const struct {
		const char *name;
		bool *flag;
	} flags[] = {{"hold-nights", &next.holds_nights},
		{"change-pads", &next.changes_pads},
		{"allow-gaps", &next.allows_jumps},
		{"carried-away", &next.is_carried},
		{"first-free", &next.searches}, {"later-days", &next.is_series},
		{"swap", &next.swaps}, {"skip-days", &next.skips_days},
		{"one-by-one", &next.is_one_by_one}};
	bool is_known = false;

	for (unsigned k = 0; k < sizeof(flags) / sizeof(*flags); k++) {
		if (is(i, flags[k].name))
			*flags[k].flag = true;
		else if (k <= PLAN_ADD && is(i, changes[k]))
			next.changes = k;
		else if (k <= PLAN_FLEET && is(i, scopes[k]))
			next.scope = k;
		else
			continue;
		is_known = true;
	}
	EXPECT(is_known, "%s is no option", words[i]);
}

static void read_row(void)
{
	struct plan_wish *wish = &rows[next.flight_count++];

	*wish = (struct plan_wish){.halves = {read_slot(words[2], words[3])},
		.row = next.flight_count};
	snprintf(wish->aircraft, PLAN_NAME_SIZE, "%s", words[1]);
	if (!is(4, ""))
		wish->halves[1] = read_slot(words[4], words[5]);
	if (!is(6, ""))
		assert_true(
			sscanf(words[6], "%32[^/]/%32s", wish->alternate_port,
				wish->alternate_pad) > 0);
}

static void send_request(enum plan_action action)
{
	struct plan_selected selected = {0};

	if (action > PLAN_IMPORT)
		selected.id = read_booking()->id;
	else if (!is(1, ""))
		read_row();

	next.action = action;
	next.flights = rows;
	next.selected = &selected;
	next.selected_count = 1;
	next.by_ms = read_minutes(words[3]);
	next.length_ms = read_minutes(words[5]);
	next.weekdays = 0x7f;
	next.last_date = MONDAY + strtol(words[3], NULL, 10) * DAY_MS;
	snprintf(next.aircraft, PLAN_NAME_SIZE, "%s", words[3]);
	for (size_t i = 0; i < 2; i++)
		snprintf(next.pads[i], PLAN_NAME_SIZE, "%s",
			is(4 + i, "-") ? "" : words[4 + i]);

	is_refused = !dispatcher_plan(&next);
	if (!is_refused)
		dispatcher_sign(NULL);
	next = (struct plan_request){0};
}

static bool run_request(void)
{
	static const char *const actions[] = {"add", "import", "repeat",
		"rebook", "delay", "amend", "cancel", "reassign"};

	for (size_t i = 1; is(0, "with") && !is(i, ""); i++)
		read_option(i);
	if (is(0, "row"))
		read_row();
	for (unsigned i = 0; i <= PLAN_REASSIGN; i++) {
		if (is(0, actions[i]) || is(0, "given")) {
			send_request(i);
			return true;
		}
	}
	return is(0, "with") || is(0, "row");
}

/* ---- results ---- */

static void append(char text[PLAN_TEXT_SIZE], const char *word)
{
	size_t size = strlen(text);

	snprintf(text + size, PLAN_TEXT_SIZE - size, " %.80s", word);
}

static void expect_words(size_t first, const char *found)
{
	char expected[PLAN_TEXT_SIZE] = "";

	for (size_t i = first; !is(i, ""); i++)
		append(expected, words[i]);
	EXPECT(strcmp(found, expected) == 0, "found%s", found);
}

static const char *time_text(char out[32], time_ms time)
{
	int minutes = (int)((time - MONDAY) / MINUTE);

	snprintf(out, 32, "%d+%02d:%02d", minutes / 1440, minutes / 60 % 24,
		minutes % 60);
	return minutes < 1440 ? out + 2 : out;
}

static void expect_windows(void)
{
	static const struct perch_reservation *day[BOOKINGS_MAX];
	char found[PLAN_TEXT_SIZE] = "", window[80], times[2][32];
	const char *pad = "";
	size_t count = list_day(day, words[1]);

	for (size_t i = 0; i < count; i++) {
		if (!is(2, day[i]->port))
			continue;
		if (strcmp(pad, day[i]->pad) != 0)
			append(found, pad = day[i]->pad);
		snprintf(window, sizeof(window), "%s-%s",
			time_text(times[0], day[i]->start),
			time_text(times[1], day[i]->end));
		append(found, window);
		snprintf(window, sizeof(window), "(%s/%s)",
			day[i]->alternate_port, day[i]->alternate_pad);
		if (day[i]->alternate_port[0] != '\0')
			append(found, window);
	}
	expect_words(3, found);
}

static void expect_notes(enum plan_level level)
{
	char found[PLAN_TEXT_SIZE] = "";

	for (size_t i = 0; i < plan.note_count; i++) {
		if (plan.notes[i].level != level)
			continue;
		append(found, plan_note_word(plan.notes[i].kind));
		if (plan.notes[i].free_pad[0] != '\0')
			append(found, plan.notes[i].free_pad);
	}
	if (level == PLAN_OBSTACLE && plan.obstacle_count == 0)
		append(found, refusal_name(trial.refusal.code));
	expect_words(1, found);
}

/* Compare the texts of the warnings and obstacles that people read. */
static void expect_texts(void)
{
	struct plan_facts *facts = plan_facts_new();
	char found[PLAN_TEXT_SIZE] = "", text[PLAN_TEXT_SIZE], *rest;

	for (size_t i = 0; i < plan.note_count; i++) {
		if (plan.notes[i].level == PLAN_REMARK ||
			plan.notes[i].is_repeated)
			continue;
		plan_note_text(text, &plan.notes[i], facts, false);
		for (char *word = strtok_r(text, " ", &rest); word != NULL;
			word = strtok_r(NULL, " ", &rest))
			append(found, word);
		snprintf(text, sizeof(text), "(%zu)",
			plan.notes[i].flight_count);
		if (plan.notes[i].flight_count > 1)
			append(found, text);
	}
	plan_facts_free(&facts);
	expect_words(1, found);
}

static bool check_result(void)
{
	static const char *const statuses[] = {"new", "changed", "same",
		"flown", "missed", "moved", "differs", "left_out"};
	char found[PLAN_TEXT_SIZE] = "";

	for (size_t i = 0; i < plan.flight_count; i++)
		append(found, statuses[plan.flights[i].status]);

	if (is(0, "then"))
		expect_windows();
	else if (is(0, "refused") || is(0, "warns") || is(0, "skips"))
		expect_notes(is(0, "warns")   ? PLAN_WARNING
			     : is(0, "skips") ? PLAN_SKIPPED
					      : PLAN_OBSTACLE);
	else if (is(0, "says"))
		expect_texts();
	else if (is(0, "rows"))
		expect_words(1, found);
	else if (is(0, "costs"))
		EXPECT(cost == strtol(words[1], NULL, 10), "it costs %d",
			(int)cost);
	else if (is(0, "better"))
		EXPECT(plan.better_ms == read_minutes(words[1]), "found %dm",
			(int)(plan.better_ms / MINUTE));
	else
		return false;
	return true;
}

/* ---- other parties, and time ---- */

static uint64_t run_port(const char *rest)
{
	if (is(0, "hours"))
		return set_hours(TOWER, words[1], "hours", rest);
	if (is(0, "rule"))
		return set_rule(TOWER, words[1], "rule", rest);
	if (is(0, "notice"))
		return set_notice(TOWER, words[1], read_minutes(words[2]));
	if (is(0, "summer"))
		return set_local_time(
			TOWER, words[1], 0, read_time(words[2]), 1);

	struct plan_slot slot = read_slot(words[1], words[2]);
	if (is(0, "taken"))
		return reserve(BOB, slot.port, slot.pad, slot.start,
			slot.start + slot.length_ms);
	EXPECT(is(0, "closed"), "unknown line");
	return close_pad(TOWER, slot.port, slot.pad,
		slot.start > f->now ? slot.start : 0,
		slot.length_ms != 0 ? slot.start + slot.length_ms : 0, "wind");
}

static uint64_t run_aircraft(void)
{
	const struct perch_reservation *half = read_booking();
	struct id id = write_id(&half->id);

	if (is(0, "parked"))
		return parked(TOWER, half->port, half->pad, half->aircraft);
	if (is(0, "vacated"))
		return vacated(TOWER, half->port, half->pad);
	if (is(0, "diverts")) {
		struct plan_slot to = read_slot(words[3], words[4]);

		return go_around(ALICE, &id, to.port, to.pad, to.start,
			to.start + to.length_ms);
	}
	go_to(half->start);
	return !dispatcher_move(half);
}

/* `rest`: the line from its third word on. */
static void run_line(const char *rest)
{
	EXPECT(!is_refused || is(0, "refused"),
		"the last request is refused; the dry run says %s",
		refusal_name(trial.refusal.code));
	is_refused = false;

	if (is(0, "scene"))
		dispatcher_open(0);
	else if (is(0, "buffers"))
		dispatcher_open(read_minutes(words[1]) / 2);
	else if (is(0, "at"))
		go_to(read_time(words[1]));
	else if (is(0, "no-history"))
		archive.has_history = false;
	else if (is(0, "flies") || is(0, "parked") || is(0, "vacated") ||
		 is(0, "diverts"))
		EXPECT(run_aircraft() == 0, "the ledger refuses");
	else if (!run_request() && !check_result())
		EXPECT(run_port(rest) == 0, "the ledger refuses");
	archive_block();
}

TEST(each_scene_has_its_result)
{
	FILE *file = fopen(PERCH_SOURCE "/tests/unit/plan/scenes.txt", "r");
	char line[512], whole[512];

	assert_non_null(file);
	for (int number = 1; fgets(line, sizeof(line), file) != NULL;
		number++) {
		char *rest, *end = line + strcspn(line, "#\n");

		*end = '\0';
		memcpy(whole, line, sizeof(line));
		for (size_t i = 0; i < WORDS_MAX; i++) {
			char *word = strtok_r(i == 0 ? line : NULL, " ", &rest);

			words[i] = word != NULL ? word : end;
		}

		snprintf(test_place, sizeof(test_place),
			"scenes.txt:%d: %.150s", number, whole);
		if (!is(0, ""))
			run_line(whole + (words[2] - line));
	}
	assert_false(is_refused);
	fclose(file);
}
