/* tests/unit/client/port_reader.c -- reading a port's timetable page by page,
 * from an evaluator that may lie, while the ledger may change.
 *
 * This file replaces three functions of libperch: the two queries, and the
 * check of the proof. The replaced check compares the reservations with those
 * that the ledger had when the proof was sent.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "base/random.h"
#include "client/port_reader.h"

enum { LIST_MAX = 400, PAGE = 64, LENGTH = 50, PADS = 3, ROUNDS = 3000 };
enum { PROOF_REQUEST = 7, PAGE_REQUEST };

/* ---- a ledger, and an evaluator that sends it in pages ---- */

static struct ledger {
	uint64_t version;
	size_t count;
	struct perch_reservation list[LIST_MAX];
} ledger, proved;

static int64_t page_from; /* start time of the requested page; -1: a proof */
static size_t covered;    /* reservations that the next proof covers; 0: all */
static size_t pages_asked;
static unsigned page_sender; /* index of an evaluator; 0 sends the proofs */
static struct port_reader port_reader;

enum perch_err perch_prove_port(
	struct perch *client, const char *port, uint64_t *request)
{
	(void)client;
	assert_string_equal(port, "haneda");
	page_from = -1;
	*request = PROOF_REQUEST;
	return PERCH_OK;
}

enum perch_err perch_prove_first(struct perch *client, const char *port,
	uint16_t count, const struct perch_hash *known, uint64_t *request)
{
	(void)known;
	assert_int_equal(count, port_reader.first);
	return perch_prove_port(client, port, request);
}

enum perch_err perch_timetable(
	struct perch *client, const char *port, int64_t from, uint64_t *request)
{
	(void)client;
	assert_string_equal(port, "haneda");
	page_from = from;
	*request = PAGE_REQUEST;
	pages_asked++;
	return PERCH_OK;
}

enum perch_err perch_proof_check(const struct perch_proof *proof,
	const struct perch_reservation *reservations, size_t count)
{
	assert_int_equal(proof->height, proved.version);
	if (count != proved.count)
		return PERCH_ERR_ROOT;
	for (size_t i = 0; i < count; i++) {
		if (memcmp(&reservations[i].id, &proved.list[i].id,
			    sizeof(reservations[i].id)) != 0)
			return PERCH_ERR_ROOT;
	}
	return PERCH_OK;
}

/* Fill the ledger at random. Some reservations begin at the same time, and some
 * overlap the next ones. */
static void change_ledger(struct random *random)
{
	size_t count = (size_t)random_below(random, LIST_MAX);

	ledger = (struct ledger){.version = ledger.version + 1, .count = count};
	for (size_t i = 0; i < count; i++) {
		struct perch_reservation *r = &ledger.list[i];

		memcpy(r->id.bytes, &ledger.version, sizeof(ledger.version));
		memcpy(r->id.bytes + 8, &i, sizeof(i));
		r->start = 1 + (int64_t)(i / PADS) * LENGTH / 2;
		r->end = r->start + LENGTH;
	}
}

static enum port_read_result send_proof(void)
{
	static struct perch_proof proof;
	struct perch_event event = {.type = PERCH_EVENT_PROOF, .proof = &proof};

	proved = ledger;
	if (covered > 0)
		proved.count = covered;
	proof.covered = covered;
	proof.cuts_count = covered > 0;
	proof.height = ledger.version;
	memcpy(&proof.live.hash, &ledger.version, sizeof(ledger.version));
	snprintf(proof.port.name, sizeof(proof.port.name), "haneda");
	return port_reader_on_answer(&port_reader, NULL, &event);
}

/* Send a page that omits reservation number `without`. */
static enum port_read_result send_page(size_t without)
{
	static struct perch_timetable page;
	struct perch_event event = {.type = PERCH_EVENT_TIMETABLE,
		.timetable = &page,
		.request = PAGE_REQUEST,
		.evaluator = page_sender};

	page = (struct perch_timetable){.as_of.height = ledger.version};
	for (size_t i = 0; i < ledger.count; i++) {
		if (i == without || ledger.list[i].end <= page_from)
			continue;
		if (page.reservations_count == PAGE) {
			page.more = true;
			break;
		}
		page.reservations[page.reservations_count++] = ledger.list[i];
	}
	if (port_reader_takes_early(&port_reader, &event))
		return PORT_READ_PARTIAL;
	return port_reader_on_answer(&port_reader, NULL, &event);
}

TEST(any_timetable)
{
	size_t results[PORT_READ_FALSE + 1] = {0};
	struct random random;

	random_seed(&random, 3);
	port_reader.port = "haneda";
	for (int round = 0; round < ROUNDS; round++) {
		enum port_read_result result;
		size_t hidden = LIST_MAX;
		bool transitions = random_chance(&random, 300);

		change_ledger(&random);
		if (random_chance(&random, 300) && ledger.count > 0)
			hidden = (size_t)random_below(&random, ledger.count);
		port_reader_request(&port_reader, NULL);
		assert_int_equal(page_from, -1);
		result = send_proof();
		while (result == PORT_READ_PARTIAL) {
			assert_int_equal(port_reader.request, PAGE_REQUEST);
			if (transitions && random_chance(&random, 300))
				change_ledger(&random);
			result = send_page(hidden);
		}
		assert_int_equal(port_reader.request, 0);
		results[result]++;
		if (ledger.version != proved.version)
			assert_int_equal(result, PORT_READ_OUTDATED);
		else if (hidden < LIST_MAX)
			assert_int_equal(result, PORT_READ_FALSE);
		else
			assert_int_equal(result, PORT_READ_PROVED);
		if (result != PORT_READ_PROVED)
			continue;
		/* If the ledger has not changed, no page is read again. */
		port_reader_request(&port_reader, NULL);
		assert_int_equal(send_proof(), PORT_READ_PROVED);
		assert_int_equal(port_reader.count, ledger.count);
	}
	for (int i = PORT_READ_PROVED; i <= PORT_READ_FALSE; i++)
		assert_true(results[i] > ROUNDS / 20);
}

/* A valid proof is rejected if it is for another port. */
TEST(anothers_proof)
{
	static struct perch_proof proof = {.height = 1, .port.name = "naha"};
	struct perch_event event = {.type = PERCH_EVENT_PROOF, .proof = &proof};

	port_reader.port = "haneda";
	assert_int_equal(port_reader_on_answer(&port_reader, NULL, &event),
		PORT_READ_FALSE);
}

/* A reader of the first reservations asks for no page beyond them, and for none
 * after a later one has changed. It refuses a proof of too few. */
TEST(the_first_ones)
{
	struct random random;

	random_seed(&random, 3);
	do
		change_ledger(&random);
	while (ledger.count < 4 * PAGE);
	port_reader.port = "haneda";
	port_reader.first = PAGE;
	port_reader.is_proved = port_reader.needs_no_proof = false;
	port_reader.request = 0;

	covered = PAGE + 2;
	port_reader_request(&port_reader, NULL);
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PARTIAL);
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PROVED);
	assert_true(port_reader.count == covered && port_reader.has_more);

	ledger.version++;
	ledger.count--;
	port_reader.has_more = false; /* as if the later ones were new */
	assert_int_equal(send_proof(), PORT_READ_PROVED);
	assert_true(port_reader.has_more);
	ledger.version++;
	ledger.list[0].id.bytes[0]++;
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);

	covered = PAGE - 1;
	assert_int_equal(send_proof(), PORT_READ_FALSE);
	covered = port_reader.first = 0;
}

/* ---- the first page is requested together with the proof ---- */

static void request_changed_port(void)
{
	struct random random;

	random_seed(&random, ledger.version);
	change_ledger(&random);
	ledger.count %= PAGE;

	memset(&port_reader, 0, sizeof(port_reader));
	port_reader.port = "haneda";
	port_reader.expects_change = true;
	pages_asked = page_sender = 0;
	port_reader_request(&port_reader, NULL);
	assert_int_equal(pages_asked, 1);
}

TEST(early_page_before_or_after_the_proof)
{
	request_changed_port();
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PROVED);
	assert_int_equal(pages_asked, 1);

	request_changed_port();
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PARTIAL);
	assert_int_equal(send_proof(), PORT_READ_PROVED);
	assert_int_equal(pages_asked, 1);
}

static void expect_second_page(void)
{
	assert_int_equal(pages_asked, 2);
	page_sender = 0;
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PROVED);
}

TEST(unfit_early_page_is_requested_again)
{
	request_changed_port();
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PARTIAL);
	ledger.version++;
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	expect_second_page();

	/* The sender of the proof is not blamed for another one's lie. */
	request_changed_port();
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	page_sender = 1;
	assert_int_equal(send_page(0), PORT_READ_PARTIAL);
	expect_second_page();

	struct perch_event failure = {
		.type = PERCH_EVENT_FAILED, .request = PAGE_REQUEST};
	request_changed_port();
	assert_true(port_reader_takes_early(&port_reader, &failure));
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	expect_second_page();
}

/* The page is not awaited, and its late answer changes nothing. */
TEST(early_page_of_an_unchanged_port)
{
	request_changed_port();
	assert_int_equal(send_proof(), PORT_READ_PARTIAL);
	assert_int_equal(send_page(LIST_MAX), PORT_READ_PROVED);

	port_reader_request(&port_reader, NULL);
	assert_int_equal(send_proof(), PORT_READ_PROVED);
	assert_int_equal(send_page(0), PORT_READ_PARTIAL);
	assert_true(port_reader.is_proved && port_reader.request == 0);

	port_reader.expects_change = false;
	pages_asked = 0;
	port_reader_request(&port_reader, NULL);
	assert_int_equal(send_proof(), PORT_READ_PROVED);
	assert_int_equal(pages_asked, 0);
}
