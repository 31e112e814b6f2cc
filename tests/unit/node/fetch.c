/* tests/unit/node/fetch.c -- the download of a snapshot: a slow peer is given
 * time, and one that is silent or trickles is given up.
 *
 * The clock of the download is simulated.
 */
/* test: short sanitized */
#include "unit/fixtures/bus_fixture.h"

#include "unit/fixtures/certificate_builder.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "node/peers/fetch.h"
#include "service/download_pace.h"

AROUND_EACH(set_up, tear_down);

enum { HEIGHT = 7, CHUNKS = 4, FETCH_PACE_MS = 20000 };

static const struct hash network = {{1}};
static uint64_t total = CHUNKS; /* bytes that the peer announces */

static enum err work(struct fetch *fetch, time_ms now)
{
	struct view bytes;

	return fetch_work(fetch, &bytes, &fixture.pairs[ALICE], &network, now);
}

static void start(struct fetch *fetch, struct bus_socket **server, time_ms now)
{
	static const struct signers none;

	*server = bind_server(BUS_REQUEST_SERVER);
	memset(fetch, 0, sizeof(*fetch));
	enum err err = fetch_start(fetch, fixture.buses[ALICE], fixture.bound,
		&fixture.pairs[SERVER].key, &none, 1, HEIGHT, FETCH_PACE_MS,
		now);
	assert_int_equal(err, ERR_OK);
	UNTIL(is_up(fetch->socket));
	assert_int_equal(work(fetch, now), ERR_BUSY);
}

TEST(a_silent_peer_is_given_up)
{
	struct bus_socket *server;
	struct fetch fetch;
	time_ms now = 1000;

	start(&fetch, &server, now);
	for (; now < 1000 + FETCH_SILENT_MS; now += 100)
		assert_int_equal(work(&fetch, now), ERR_BUSY);
	assert_int_equal(work(&fetch, now), ERR_UNREACHABLE);
	fetch_stop(&fetch, fixture.buses[ALICE]);
}

/* Answer the next request with a chunk of one byte. */
static void answer(struct bus_socket *server, uint64_t offset)
{
	uint8_t body[512], bytes[1024];
	struct signature signature = {{0}};
	struct bus_message message;
	struct state_chunk chunk = {
		.chain = 1,
		.height = HEIGHT,
		.total = total,
		.offset = offset,
		.bytes = view_text("x"),
	};

	if (offset == 0) {
		chunk.header = view_text("header");
		chunk.signature = view_of(signature.bytes, SIGNATURE_SIZE);
	}
	size_t size = state_chunk_encode(body, sizeof(body), &chunk);
	assert_true(size > 0);
	size = envelope_build(bytes, sizeof(bytes), MESSAGE_STATE_CHUNK,
		view_of(body, size), &fixture.pairs[SERVER], &network);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	struct view frames[] = {message.frames[0], view_of(bytes, size)};
	assert_int_equal(bus_answer(server, &message, frames, 2), ERR_OK);
}

TEST(a_slow_peer_is_given_time)
{
	struct bus_socket *server;
	struct fetch fetch;
	time_ms now = 1000;

	start(&fetch, &server, now);
	fetch.is_certified = true;
	fetch.hash = hash_bytes(view_text("header"));
	for (uint64_t i = 0; i < CHUNKS; i++) {
		now += FETCH_TIMEOUT_MS - 1;
		assert_int_equal(work(&fetch, now), ERR_BUSY);
		answer(server, i);
		UNTIL(work(&fetch, now) == ERR_OK || fetch.got > i);
	}
	assert_int_equal(fetch.got, CHUNKS);
	fetch_stop(&fetch, fixture.buses[ALICE]);
}

/* The peer announces a huge snapshot, and is never silent for long. */
TEST(a_trickling_peer_is_given_up)
{
	struct bus_socket *server;
	struct fetch fetch;
	time_ms now = 1000;
	enum err err = ERR_BUSY;

	start(&fetch, &server, now);
	fetch.is_certified = true;
	fetch.hash = hash_bytes(view_text("header"));
	total = FETCH_BYTES_MAX;
	for (uint64_t i = 0; err == ERR_BUSY && i < 100; i++) {
		now += 1000;
		answer(server, i);
		UNTIL((err = work(&fetch, now)) != ERR_BUSY || fetch.got > i);
	}
	total = CHUNKS;
	assert_int_equal(err, ERR_TIMEOUT);
	assert_int_equal(now, 1000 + DOWNLOAD_LATE_MS + 1000);
	fetch_stop(&fetch, fixture.buses[ALICE]);
}

/* Several requests are open. The answers after a lost one do not count. */
TEST(a_lost_chunk_is_requested_again)
{
	struct bus_socket *server;
	struct fetch fetch;
	time_ms now = 1000;

	start(&fetch, &server, now);
	fetch.is_certified = true;
	fetch.hash = hash_bytes(view_text("header"));
	answer(server, 0);
	UNTIL(work(&fetch, now) == ERR_BUSY && fetch.got == 1);
	assert_int_equal(fetch.asked, CHUNKS);

	answer(server, 2);
	answer(server, 3);
	answer(server, 1);
	UNTIL(work(&fetch, now) == ERR_BUSY && fetch.got > 1);
	assert_int_equal(fetch.got, 2);

	now += FETCH_TIMEOUT_MS;
	assert_int_equal(work(&fetch, now), ERR_BUSY);
	answer(server, 2);
	answer(server, 3);
	UNTIL(work(&fetch, now) == ERR_OK || fetch.got == CHUNKS);
	fetch_stop(&fetch, fixture.buses[ALICE]);
}

/* ---- a snapshot whose block has no certificate ---- */

/* Answer the next request, which must be of the type `asked`. */
static enum err reply(struct fetch *fetch, struct bus_socket *server,
	enum message_type asked, enum message_type type, struct view body)
{
	uint8_t bytes[2048];
	struct bus_message message;
	struct envelope request;
	uint64_t number = fetch->request;
	enum err err;

	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_int_equal(
		envelope_open(&request, message.frames[1], &network), ERR_OK);
	assert_int_equal(request.type, asked);

	size_t size = envelope_build(bytes, sizeof(bytes), type, body,
		&fixture.pairs[SERVER], &network);
	struct view frames[] = {message.frames[0], view_of(bytes, size)};
	assert_int_equal(bus_answer(server, &message, frames, 2), ERR_OK);
	UNTIL((err = work(fetch, 1000)) != ERR_BUSY || fetch->request > number);
	return err;
}

/* Send two later headers, and the certificate of the second one. The header at
 * `forged` is not the one that the voters have built on or signed. */
static enum err prove_by_headers(size_t forged)
{
	uint8_t room[2][BLOCK_HEADER_BYTES_MAX], body[1500];
	struct headers headers = {.headers_count = 2};
	struct vote_statement last = {
		.chain = 1, .height = HEIGHT, .hash = {{7}}};
	struct bus_socket *server;
	struct fetch fetch;

	for (size_t i = 0; i < 2; i++) {
		struct header header = {.version = 1,
			.height = ++last.height,
			.parent = last.hash,
			.engine = view_text("x")};

		headers.headers[i].header = view_of(room[i],
			header_encode(room[i], sizeof(room[i]), &header));
		last.hash = hash_bytes(headers.headers[i].header);
		last.hash.bytes[0] ^= i == forged;
	}

	start(&fetch, &server, 1000);
	signers_set(&fetch.signers, &fixture.pairs[SERVER].key, 1);
	fetch.signers.needed = 1;
	assert_int_equal(reply(&fetch, server, MESSAGE_CERTIFICATE_QUERY,
				 MESSAGE_REFUSED, view_text("no")),
		ERR_BUSY);
	enum err err = reply(&fetch, server, MESSAGE_HEADERS_QUERY,
		MESSAGE_HEADERS,
		view_of(body, headers_encode(body, sizeof(body), &headers)));

	struct certificate certificate = {
		.statement = view_of(room[0], vote_statement_encode(room[0],
						      sizeof(room[0]), &last))};
	add_signature(&certificate, &last, &fixture.pairs[SERVER], &network);
	if (err == ERR_BUSY)
		err = reply(&fetch, server, MESSAGE_CERTIFICATE_QUERY,
			MESSAGE_CERTIFICATE,
			view_of(body, certificate_encode(body, sizeof(body),
					      &certificate)));

	assert_int_equal(fetch.is_certified, err == ERR_BUSY);
	assert_true(hash_equal(&fetch.hash, &(struct hash){{7}}));
	fetch_stop(&fetch, fixture.buses[ALICE]);
	return err;
}

TEST(a_later_certificate_proves_a_snapshot)
{
	assert_int_equal(prove_by_headers(SIZE_MAX), ERR_BUSY);
}

TEST(headers_that_are_no_chain_prove_nothing)
{
	assert_int_equal(prove_by_headers(0), ERR_PARENT);
}

TEST(the_certificate_of_another_block_proves_nothing)
{
	assert_int_equal(prove_by_headers(1), ERR_ROOT);
}
