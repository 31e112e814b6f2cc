/* tests/unit/evaluator/lists.c -- a client reads lists from an evaluator that
 * are longer than one answer: the ports of a large network, and the timetable
 * of a port to which many aircraft are on their way. */
/* test: ci optimised */
#include "unit/fixtures/contract_fixture.h"
#include "unit/fixtures/directory.h"
#include "evaluator_fixture.h"

#include "client/internal.h"
#include "client/port_reader.h"
#include "contract/booking/reservation.h"
#include "contract/state/port.h"
#include "service/known_names.h"

enum { PORTS = 300, ARRIVALS = 200, GREEDY = 100 };

static struct {
	struct genesis *genesis;
	struct evaluator evaluator;
	char directory[PATH_SIZE];
	char names[PORTS][PERCH_NAME_MAX + 1];
} scene;

static time_ms stopped_at; /* 0: the clock runs */

time_ms __real_clock_monotonic(void);
time_ms __wrap_clock_monotonic(void);

time_ms __wrap_clock_monotonic(void)
{
	return stopped_at != 0 ? stopped_at : __real_clock_monotonic();
}

static bool loses_positions; /* the evaluator, after each answer */

void __real_server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size);
void __wrap_server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size);

void __wrap_server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	if (loses_positions)
		scene.evaluator.positions[origin->client % LIST_POSITIONS]
			.next.size = 0;
	__real_server_answer(server, origin, type, body_size);
}

static size_t history_queries; /* that the evaluator has received */

__typeof__(server_work) __real_server_work, __wrap_server_work;
static enum err (*serve)(void *context, struct query *query);

static enum err serve_and_count(void *context, struct query *query)
{
	history_queries += query->type == MESSAGE_HISTORY_QUERY;
	return serve(context, query);
}

bool __wrap_server_work(struct server *server, size_t max,
	enum err (*handler)(void *context, struct query *query), void *context)
{
	serve = handler;
	return __real_server_work(server, max, serve_and_count, context);
}

static uint64_t newest_height; /* that the evaluator's answers report */

__typeof__(as_of_newest) __real_as_of_newest, __wrap_as_of_newest;

struct as_of __wrap_as_of_newest(const struct evaluator *evaluator)
{
	struct as_of as_of = __real_as_of_newest(evaluator);

	as_of.height += newest_height;
	return as_of;
}

/* Add ports with 16 pads and long names: about 60 of them fill an answer. */
static void add_large_ports(struct genesis *genesis)
{
	static char pads[PERCH_PADS_MAX][PERCH_NAME_MAX + 1];

	for (int i = 0; i < PERCH_PADS_MAX; i++)
		snprintf(pads[i], sizeof(pads[i]), "a_pad_with_a_long_name_%c",
			'a' + i);
	for (int i = 0; i < PORTS; i++) {
		snprintf(scene.names[i], sizeof(scene.names[i]), "port_%d", i);
		add_port(genesis, scene.names[i], "", 0, 0, 0);
		struct record_port *port =
			&genesis->ports[genesis->port_count - 1];
		while (port->pads_count < PERCH_PADS_MAX) {
			struct view name = view_text(pads[port->pads_count]);
			port->pads[port->pads_count++] = (struct record_pad){
				.name = name, .group = name, .open = true};
		}
	}
}

static void setup(void)
{
	struct evaluator *evaluator = &scene.evaluator;
	char why[WHY_MAX];

	net_setup();
	memset(&scene, 0, sizeof(scene));
	history_queries = newest_height = 0;
	stopped_at = 0;
	scene.genesis = genesis_new();
	scene.genesis->network = net.chain.network;
	scene.genesis->observers_anyone = true;
	add_large_ports(scene.genesis);
	evaluator->genesis = scene.genesis;
	evaluator->self = node_keys(1);
	listen_for_queries(evaluator);
	fake_network_open(&net);
	directory_make(scene.directory);
	enum err err = archive_open(&evaluator->archive, scene.directory, why);
	assert_int_equal(err, ERR_OK);
	assert_int_equal(execute_open(evaluator, why), ERR_OK);
}

static void teardown(void)
{
	timetable_close(&scene.evaluator);
	execute_close(&scene.evaluator);
	archive_close(&scene.evaluator.archive);
	bus_close(&scene.evaluator.bus);
	directory_remove(scene.directory);
	free(scene.genesis);
	net_teardown();
}

AROUND_EACH(setup, teardown);

/* Wait for the evaluator's answer to this request. */
static void await_answer(uint64_t request)
{
	do {
		fake_network_step(&net);
		bus_wait(scene.evaluator.bus, NULL, NULL, 0, -1, NULL, 0);
		answer_requests(&scene.evaluator);
	} while (net.event.request != request);
	assert_int_equal(net.event.err, PERCH_OK);
}

TEST(ports)
{
	size_t count = 0, pages = 0;
	char last[PERCH_NAME_MAX + 1] = "";
	uint64_t request;

	do {
		enum perch_err err = perch_ports_after(
			net.client, NULL, (unsigned)count, &request);
		assert_int_equal(err, PERCH_OK);
		await_answer(request);
		for (size_t i = 0; i < net.event.ports->ports_count; i++) {
			const char *name = net.event.ports->ports[i].name;

			assert_true(strcmp(last, name) < 0);
			snprintf(last, sizeof(last), "%s", name);
		}
		count += net.event.ports->ports_count;
		pages++;
	} while (net.event.ports->more);
	assert_int_equal(count, scene.genesis->port_count);
	assert_true(pages > 1);
}

/* Return the names of the ports that an answer has, with a + if more follow. */
static const char *find_ports(const char *prefix, unsigned skip)
{
	static char text[8192];
	size_t size = 0;
	uint64_t request;

	assert_int_equal(perch_ports_after(net.client, prefix, skip, &request),
		PERCH_OK);
	await_answer(request);
	for (size_t i = 0; i < net.event.ports->ports_count; i++)
		size += (size_t)snprintf(text + size, sizeof(text) - size,
			"%s ", net.event.ports->ports[i].name);
	snprintf(text + size, sizeof(text) - size, "%s",
		net.event.ports->more ? "+" : "");
	return text;
}

TEST(ports_with_a_prefix)
{
	assert_string_equal(
		find_ports("port_29", 8), "port_297 port_298 port_299 ");
	assert_string_equal(find_ports("port_99", 0), "port_99 ");
	assert_string_equal(find_ports("ea", 0), "east ");
	assert_string_equal(find_ports("easter", 0), "");
	assert_string_equal(find_ports("zzz", 0), "");
	assert_non_null(strchr(find_ports("port_1", 0), '+'));
}

/* Return the name that the evaluator suggests first, or "". */
static const char *suggest(
	enum name_kind kind, const char *typed, const char *port)
{
	struct names_query query = {kind, view_text(typed), view_text(port)};
	uint64_t request;

	assert_int_equal(
		perch_ask_names(net.client, &query, &request), PERCH_OK);
	await_answer(request);
	return net.event.names->names_count == 0
		       ? ""
		       : net.event.names->names[0].text;
}

TEST(nearest_names)
{
	char key[2 * KEY_SIZE + 1], typed[2 * KEY_SIZE + 1];

	assert_string_equal(suggest(NAME_OF_PORT, "prot_299", ""), "port_299");
	assert_string_equal(suggest(NAME_OF_PORT, "port_29", ""), "port_29");
	assert_string_equal(
		suggest(NAME_OF_PAD, "a_pad_with_a_lung_name_k", "port_7"),
		"a_pad_with_a_long_name_k");
	assert_string_equal(suggest(NAME_OF_PAD, "a", "nowhere"), "");

	perch_hex(key, &keys_of(ALICE)->key, KEY_SIZE);
	memcpy(typed, key, sizeof(key));
	memcpy(typed, "xxx", 3);
	assert_string_equal(suggest(NAME_OF_KEY, typed, ""), key);
	typed[40] = 'x';
	assert_string_equal(suggest(NAME_OF_KEY, typed, ""), "");
}

/* Let aircraft number i fly to port_7. It arrives i minutes after `begin`. */
static void add_arrival(time_ms begin, int i)
{
	struct state *state = scene.evaluator.replay.state;
	struct reservation arrival = {
		.pad = (uint8_t)(i % PERCH_PADS_MAX),
		.state = RESERVATION_CONFIRMED,
		.version = 1,
		.start = begin + i * MINUTE,
		.end = begin + (i + 5) * MINUTE,
		.flags = FLAG_AIRBORNE,
		.alternate_port = TABLE_NONE,
	};

	assert_true(port_find(state, view_text("port_7"), &arrival.port));
	memcpy(&arrival.id, &i, sizeof(i));
	reservation_insert(state, &arrival, view_of(NULL, 0), view_of(NULL, 0));
}

/* Read the timetable of port_7, and let `added` more aircraft depart after each
 * page. Return the number of reservations. */
static size_t read_arrivals(time_ms begin, int count, int added)
{
	static struct port_reader reader;

	reader = (struct port_reader){.port = "port_7", .needs_no_proof = true};
	port_reader_request(&reader, net.client);
	for (;;) {
		await_answer(reader.request);
		for (int i = 0; i < added; i++)
			add_arrival(begin, count++);
		if (port_reader_on_answer(&reader, net.client, &net.event) !=
			PORT_READ_PARTIAL)
			return reader.count;
	}
}

/* Some aircraft are late, others come soon. All are in the air, and are listed
 * until they have landed. All pages are of one state. */
TEST(many_aircraft_in_the_air)
{
	time_ms begin = clock_wall() - ARRIVALS / 2 * MINUTE;
	size_t count;

	for (int i = 0; i < ARRIVALS; i++)
		add_arrival(begin, i);
	assert_int_equal(read_arrivals(begin, ARRIVALS, 0), ARRIVALS);
	assert_int_equal(read_arrivals(begin, ARRIVALS, 3), ARRIVALS);
	count = read_arrivals(begin, 2 * ARRIVALS, 0);
	assert_true(count > ARRIVALS);
}

/* A client that comes back late, or has lost its copy, goes on with the newest
 * state. */
TEST(a_lost_copy)
{
	time_ms begin = clock_wall() - ARRIVALS / 2 * MINUTE;
	static struct port_reader reader;

	for (int i = 0; i < ARRIVALS; i++)
		add_arrival(begin, i);
	reader = (struct port_reader){.port = "port_7", .needs_no_proof = true};
	port_reader_request(&reader, net.client);
	do {
		await_answer(reader.request);
		timetable_close(&scene.evaluator);
	} while (port_reader_on_answer(&reader, net.client, &net.event) ==
		 PORT_READ_PARTIAL);
	assert_int_equal(reader.count, ARRIVALS);
}

/* Copy the long timetable of port_7 for a connection of this key. */
static void copy_for(uint32_t client, uint8_t key)
{
	const struct query query = {
		.origin.client = client, .share.party = {{key}}};
	size_t port;

	assert_true(state_port_find(
		scene.evaluator.newest->state, view_text("port_7"), &port));
	timetable_copy(&scene.evaluator, &query, port, 0, SIZE_MAX);
}

/* The copies for one key fill the memory. Other keys keep theirs. */
TEST(a_greedy_client)
{
	size_t kept = 0;

	for (int i = 0; i < 8000; i++)
		add_arrival(clock_wall(), i);
	/* On a slow machine, the first copies would expire. */
	stopped_at = clock_monotonic();
	copy_for(0, 1);
	copy_for(1, 2);
	for (uint32_t client = 2; client < GREEDY; client++)
		copy_for(client, 3);
	stopped_at = 0;

	for (int i = 2; i < GREEDY; i++)
		kept += scene.evaluator.copies.of_client[i] != NULL;
	assert_in_range(kept, 8, GREEDY - 10);
	assert_non_null(scene.evaluator.copies.of_client[0]);
	assert_non_null(scene.evaluator.copies.of_client[1]);
	assert_non_null(scene.evaluator.copies.of_client[GREEDY - 1]);
}

/* Archive a reservation that is made in this block, always with the same id. */
static void add_reservation(uint64_t height)
{
	struct archive *archive = scene.evaluator.archive;
	uint64_t sequence = archive_advance(archive, height, 1);
	struct transition transition = {
		.record = {.port = view_text(scene.names[0]),
			.pad = view_text("a"),
			.start = height,
			.height = height},
	};

	archive_put_transition(archive, sequence,
		&(struct header){.height = height}, &transition);
	flights_add_transition(archive, scene.evaluator.replay.state, sequence,
		&transition, NULL);
}

/* An operator who uses one id again and again must not delay the queries of
 * others. So the answers get shorter, and still have all lines together. */
TEST(flights_with_long_histories)
{
	enum { USES = 200 };
	static uint8_t bytes[sizeof(scene.evaluator.server.body)];
	static struct flight_log log;
	struct query query = {.flight_log = {.port = view_text(scene.names[0]),
				      .until = USES + 1}};
	size_t count = 0;

	for (uint64_t height = 1; height <= USES; height++)
		add_reservation(height);

	do {
		struct wire_writer out = wire_writer_of(bytes, sizeof(bytes));

		assert_int_equal(
			flights_answer(&scene.evaluator, &query, &out), ERR_OK);
		struct view answer = view_of(bytes, wire_write_end(&out));
		assert_int_equal(flight_log_decode(&log, answer), ERR_OK);

		assert_true(log.flights_count < FLIGHT_LOG_FLIGHTS_MAX / 2);
		for (size_t i = 0; i < log.flights_count; i++)
			assert_int_equal(log.flights[i].start, ++count);
		query.flight_log.next = log.next;
	} while (log.next.size > 0);
	assert_int_equal(count, USES);
}

/* A reservation moves within a port, leaves it, changes elsewhere, and returns.
 * Before protocol version 3, clients may refuse the entry of another port. */
TEST(a_ports_history_has_the_diversions_from_it)
{
	static const size_t ports[] = {0, 0, 1, 1, 0};
	struct archive *archive = scene.evaluator.archive;
	uint64_t request, digits = 0;

	for (size_t i = 0; i < sizeof(ports) / sizeof(ports[0]); i++) {
		struct transition transition = {
			.record = {.port = view_text(scene.names[ports[i]]),
				.pad = view_text("a")},
		};

		if (i > 0)
			memcpy(transition.left_port, scene.names[ports[i - 1]],
				sizeof(transition.left_port));
		archive_put_transition(archive,
			archive_advance(archive, i + 1, 1),
			&(struct header){.height = i + 1}, &transition);
	}

	enum perch_err err = perch_history(
		net.client, NULL, NULL, scene.names[0], 0, &request);
	assert_int_equal(err, PERCH_OK);
	await_answer(request);
	for (size_t i = 0; i < net.event.history->transitions_count; i++)
		digits = 10 * digits +
			 (uint64_t)net.event.history->transitions[i].sequence;
	assert_int_equal(digits, test_protocol() >= 3 ? 1235 : 125);
}

/* ---- reading ahead ---- */

enum { LONG_LIST_PAGES = 61, LONG_LIST = 64 * (LONG_LIST_PAGES - 1) + 5 };

/* A reader of the whole ledger's history. */
struct pager {
	uint64_t after, request;
	bool has_ended;
};

static void add_history(uint64_t first, uint64_t last)
{
	for (uint64_t height = first; height <= last; height++) {
		struct archive *archive = scene.evaluator.archive;
		const struct transition transition = {
			.record = {.port = view_text(scene.names[0]),
				.pad = view_text("a")}};

		archive_put_transition(archive,
			archive_advance(archive, height, 1),
			&(struct header){.height = height}, &transition);
	}
}

/* Return true if the query waits for a page of a batch. */
static bool ask_page(struct pager *pager)
{
	enum perch_err err = perch_history(
		net.client, NULL, NULL, NULL, pager->after, &pager->request);

	assert_int_equal(err, PERCH_OK);
	return net.client->read_ahead.at > 0;
}

static void take_page(struct pager *pager)
{
	const struct perch_history *page = net.event.history;

	assert_int_equal(net.event.type, PERCH_EVENT_HISTORY);
	for (size_t i = 0; i < page->transitions_count; i++)
		assert_int_equal(page->transitions[i].sequence, ++pager->after);
	pager->has_ended = !page->more;
}

/* Return true if the query has waited for a page of a batch. */
static bool read_page(struct pager *pager)
{
	bool is_ahead = ask_page(pager);

	net.event.request = 0;
	await_answer(pager->request);
	take_page(pager);
	return is_ahead;
}

/* Read until a batch has further pages. */
static void read_into_batch(struct pager *pager)
{
	const struct read_ahead *ahead = &net.client->read_ahead;

	while (ahead->at + 2 >= ahead->count) {
		assert_false(pager->has_ended);
		(void)read_page(pager);
	}
}

/* Simulate a list of 35,000 rows in pages of 20 kB. Return the number of round
 * trips, and write the longest time that a batch has blocked the link. */
static size_t count_batches(
	time_ms round_trip_ms, time_ms page_ms, time_ms *longest_ms)
{
	size_t batches = 0, size = 0;

	*longest_ms = 0;
	for (size_t pages = 0; pages < 35000 / 64; pages += size, batches++) {
		size = read_ahead_batch_size(size,
			round_trip_ms + (time_ms)size * page_ms, round_trip_ms);
		if (*longest_ms < (time_ms)size * page_ms)
			*longest_ms = (time_ms)size * page_ms;
	}
	return batches;
}

TEST(a_batch_follows_the_speed_of_the_link)
{
	time_ms longest_ms;

	/* 10 Mbit/s, and then the same over a satellite. */
	assert_int_equal(count_batches(100, 16, &longest_ms), 20);
	assert_in_range(count_batches(1200, 16, &longest_ms), 20, 25);

	/* 1 Mbit/s and 128 kbit/s: other responses do not time out. */
	assert_in_range(count_batches(100, 160, &longest_ms), 80, 100);
	assert_in_range(longest_ms, 160, 1200);
	assert_int_equal(count_batches(100, 1250, &longest_ms), 35000 / 64);

	/* The link has become slow during a batch. */
	assert_int_equal(read_ahead_batch_size(32, 40000, 100), 1);
}

TEST(a_long_list_comes_in_batches)
{
	struct pager pager = {};
	size_t ahead = 0;

	add_history(1, LONG_LIST);
	while (!pager.has_ended)
		ahead += read_page(&pager);
	assert_int_equal(pager.after, LONG_LIST);
	assert_true(ahead > 0);
	assert_true(history_queries < LONG_LIST_PAGES);
}

/* Each `next_page_query` is refused, so the client sends the query of each
 * page. The caller does not notice it. */
TEST(the_evaluator_loses_its_position)
{
	struct pager pager = {};
	size_t ahead = 0;

	add_history(1, LONG_LIST);
	loses_positions = true;
	while (!pager.has_ended)
		ahead += read_page(&pager);
	loses_positions = false;
	assert_int_equal(pager.after, LONG_LIST);
	assert_true(ahead > 0);
	assert_true(history_queries >= LONG_LIST_PAGES);
}

/* Blocks become final while the caller pauses. The stored pages are outdated
 * then, but their evaluator is not. */
TEST(an_outdated_stored_page_causes_no_failover)
{
	struct perch_node both[2] = {net.config_evaluator};
	struct pager pager = {};

	memcpy(&both[1].key, &net.evaluator.pair.key, sizeof(both[1].key));
	memcpy(both[1].request, net.evaluator.request_at,
		sizeof(net.evaluator.request_at));
	net.config.evaluator = both;
	net.config.evaluator_count = 2;
	perch_close(&net.client);
	fake_network_open(&net);

	const struct read_ahead *ahead = &net.client->read_ahead;
	add_history(1, LONG_LIST);
	read_into_batch(&pager);
	while (ahead->pages[ahead->at + 1].body.data == NULL) {
		bus_wait(scene.evaluator.bus, NULL, NULL, 0, -1, NULL, 0);
		answer_requests(&scene.evaluator);
		fake_network_step(&net);
	}

	newest_height = 9;
	perch_note_height(net.client, newest_height);
	stopped_at = clock_monotonic() + 1000;
	perch_note_height(net.client, newest_height); /* it is due now */
	stopped_at = 0;
	assert_true(read_page(&pager));
	assert_int_equal(net.event.history->as_of.height, 9);
	while (!pager.has_ended)
		(void)read_page(&pager);

	assert_int_equal(
		net.evaluator.request_counts[MESSAGE_HISTORY_QUERY], 0);
	assert_int_equal(net.client->failover.final_height, 9);
}

/* The batch of the first reader has the end of the list, which then grows. */
TEST(a_new_reader_gets_no_older_pages)
{
	enum { BEFORE = 64 * 5, AFTER = BEFORE + 10 };
	struct pager first = {}, second = {};

	add_history(1, BEFORE);
	while (first.after < 64 * 3)
		(void)read_page(&first);

	add_history(BEFORE + 1, AFTER);
	while (!second.has_ended)
		(void)read_page(&second);
	assert_int_equal(second.after, AFTER);
}

/* The second reader starts while the first one waits for a page of a batch. */
TEST(two_readers_share_a_client)
{
	struct pager pagers[2] = {};

	add_history(1, LONG_LIST);
	read_into_batch(&pagers[0]);
	assert_true(ask_page(&pagers[0]));
	(void)ask_page(&pagers[1]);

	while (!pagers[0].has_ended || !pagers[1].has_ended) {
		bus_wait(scene.evaluator.bus, NULL, NULL, 0, -1, NULL, 0);
		answer_requests(&scene.evaluator);
		fake_network_step(&net);
		for (struct pager *at = pagers; at < pagers + 2; at++) {
			if (net.event.request != at->request)
				continue;
			take_page(at);
			at->request = UINT64_MAX;
			if (!at->has_ended)
				(void)ask_page(at);
		}
	}
	assert_int_equal(pagers[0].after, LONG_LIST);
	assert_int_equal(pagers[1].after, LONG_LIST);
}
