/* tests/unit/calls/change_tracker.c -- the checks of an evaluator's history
 * against timetables and against blocks.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "calls/changes/pages.h"

enum { START = 10 };

static struct tracker tracker;
static struct change_list events;

static struct perch_reservation slot(uint8_t id, unsigned state)
{
	return (struct perch_reservation){
		.id = {{id}},
		.port = "naha",
		.pad = "A",
		.start = 100 * id,
		.end = 100 * id + 50,
		.state = state,
		.version = 1,
	};
}

/* Give the tracker a proof of naha with one reservation, or with NULL none. */
static const char *prove(uint64_t height, const struct perch_reservation *live)
{
	static struct perch_proof proof = {.port.name = "naha"};
	struct records records = records_of(live, live != NULL);

	proof.height = height;
	const char *wrong = tracker_check(&tracker, &proof, &records);
	if (wrong == NULL)
		tracker_store(&tracker, &proof, records);
	else
		free(records.items);
	return wrong;
}

static const char *append_to(struct entry_list *entries, uint64_t height,
	unsigned from, unsigned cause, struct perch_reservation record)
{
	const char *wrong = entries_add(
		entries, &(struct perch_transition){.height = height,
				 .from = from,
				 .to = record.state,
				 .cause = cause,
				 .reservation = record});

	return wrong != NULL ? wrong : entries_index(entries);
}

static void append(uint64_t height, unsigned from, unsigned cause,
	struct perch_reservation record)
{
	assert_null(append_to(&tracker.entries, height, from, cause, record));
}

/* Deliver a block with one operation, or with NULL none. */
static const char *deliver(uint64_t height, unsigned kind, struct digest_op *op)
{
	struct digest block = {
		.height = height, .count = op != NULL, .ops = op};

	block.has_kind[kind] = true;
	return tracker_deliver(&tracker, &block, &events);
}

/* The whole network, where naha has reservation 1. */
static void set_up(void)
{
	struct perch_reservation first = slot(1, PERCH_CONFIRMED);

	tracker.done = tracker.entries.height = START;
	assert_null(prove(START, &first));
	tracker.starts_empty = true;
}

static void tear_down(void)
{
	tracker_free(&tracker);
	free(events.items);
	events = (struct change_list){0};
}
AROUND_EACH(set_up, tear_down);

/* ---- against timetables ---- */

TEST(an_end_that_the_timetable_confirms_is_proved)
{
	append(11, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW));
	assert_null(prove(11, NULL));
	assert_null(deliver(11, 0, NULL));
	assert_int_equal(events.count, 1);
	assert_true(events.items[0].proved);
}

TEST(a_hidden_end_or_move_is_noticed)
{
	struct perch_reservation moved = slot(1, PERCH_CONFIRMED);

	moved.end++;
	assert_non_null(prove(11, NULL));
	assert_non_null(prove(11, &moved));
}

TEST(an_entry_after_the_proof_explains_nothing)
{
	append(12, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW));
	assert_non_null(prove(11, NULL));
}

TEST(an_end_at_another_port_needs_a_proof_of_the_true_one)
{
	struct perch_reservation live = slot(1, PERCH_CONFIRMED);
	struct perch_reservation ended = slot(1, PERCH_REVOKED);

	memcpy(ended.port, "haneda", sizeof("haneda"));
	append(11, PERCH_CONFIRMED, 0, ended);
	tracker_mark_due(&tracker, 11);
	assert_true(tracker_table(&tracker, "naha")->is_due);
	assert_non_null(prove(11, &live));
}

TEST(the_next_evaluator_cannot_hide_a_proved_change)
{
	struct entry_list other = {.height = 12};

	append(11, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW));
	assert_null(prove(12, NULL));
	assert_non_null(entries_inherit(&other, &tracker.entries));

	/* The first evaluator may have named a wrong block. */
	other.height = START;
	assert_null(append_to(
		&other, 12, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW)));
	other.height = 12;
	assert_null(entries_inherit(&other, &tracker.entries));
	assert_true(other.items[0].was_live);
	entries_free(&other);
}

TEST(a_history_must_be_in_order)
{
	struct entry_list *entries = &tracker.entries;

	assert_non_null(append_to(
		entries, START, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW)));
	append(12, PERCH_CONFIRMED, 0, slot(1, PERCH_NO_SHOW));
	assert_non_null(append_to(
		entries, 11, PERCH_CONFIRMED, 0, slot(2, PERCH_NO_SHOW)));
	assert_non_null(append_to(
		entries, 13, PERCH_NO_SHOW, 0, slot(1, PERCH_CONFIRMED)));
}

/* ---- against blocks ---- */

TEST(a_clearance_needs_its_operation)
{
	struct digest_op clear = {.kind = DIGEST_CLEARANCE, .id = {{2}}};

	append(11, PERCH_CONFIRMED, PERCH_OP_CLEAR, slot(1, PERCH_CLEARED));
	assert_non_null(deliver(11, PERCH_OP_CLEAR, &clear));
	assert_int_equal(events.count, 0);

	clear.id.bytes[0] = 1;
	assert_null(deliver(11, PERCH_OP_CLEAR, &clear));
	assert_int_equal(events.count, 1);
}

TEST(a_request_comes_before_the_change_that_answers_it)
{
	struct digest_op request = {.kind = DIGEST_REQUEST,
		.id = {{1}},
		.port = "naha",
		.version = 1};
	struct perch_reservation ended = slot(1, PERCH_NO_SHOW);

	ended.version = 2;
	ended.nonce = 7;
	append(11, PERCH_CONFIRMED, 0, slot(2, PERCH_NO_SHOW));
	append(11, PERCH_CONFIRMED, 0, ended);
	assert_null(prove(11, NULL));
	assert_null(deliver(11, PERCH_OP_REQUEST_CLEARANCE, &request));

	assert_int_equal(events.count, 3);
	assert_true(events.items[1].is_request);
	assert_int_equal(events.items[1].reservation.nonce, 7);
	assert_int_equal(events.items[2].reservation.state, PERCH_NO_SHOW);
}

TEST(a_request_is_not_hidden_with_its_reservation)
{
	struct digest_op request = {
		.kind = DIGEST_REQUEST, .id = {{2}}, .port = "naha"};

	assert_non_null(deliver(11, PERCH_OP_REQUEST_CLEARANCE, &request));
}

TEST(a_company_keeps_its_reservations_under_a_new_key)
{
	struct digest_op ops[] = {
		{.kind = DIGEST_NEW_KEY, .party = {{1}}, .key = {{2}}},
		{.kind = DIGEST_DEVICE, .party = {{2}}, .key = {{3}}},
		{.kind = DIGEST_DEVICE, .party = {{9}}, .key = {{4}}},
	};

	tracker_add_key(&tracker, &ops[0].party);
	assert_true(tracker_follow_keys(
		&tracker, &(struct digest){.count = 3, .ops = ops}));
	assert_int_equal(tracker.company.bytes[0], 2);
	assert_true(tracker_has_key(&tracker, &ops[1].key));
	assert_false(tracker_has_key(&tracker, &ops[2].key));
}

/* ---- backlogs ---- */

TEST(the_smallest_backlogs_are_discarded_above_the_limit)
{
	static struct pages pages;

	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++)
		pages.backlogs[i].entries.count = 1000;
	pages_trim(&pages);
	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++) {
		assert_int_equal(pages.backlogs[i].entries.count, 1000);
		pages.backlogs[i].entries.count = PAGES_ENTRIES_MAX - i;
	}

	pages_trim(&pages);
	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++)
		assert_int_equal(pages.backlogs[i].entries.count,
			i < 2 ? PAGES_ENTRIES_MAX - i : 0);
}
