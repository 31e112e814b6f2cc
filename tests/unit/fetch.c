/* tests/unit/fetch.c -- the download of a snapshot: a slow peer is given time,
 * and one that is silent or trickles is given up.
 *
 * The clock of the download is simulated.
 */
#include "bus_fixture.h"

#include "gen/request.h"
#include "ledger/envelope.h"
#include "node/peers/fetch.h"

AROUND_EACH(set_up, tear_down);

enum { HEIGHT = 7, CHUNKS = 4, PATIENCE_MS = 20000 };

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
		&fixture.pairs[SERVER].key, &none, 1, HEIGHT, PATIENCE_MS, now);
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
	assert_int_equal(now, 1000 + FETCH_LATE_MS + 1000);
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
