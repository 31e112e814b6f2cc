/* client/batcher.c -- see batcher.h. */
#include "client/batcher.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/leader.h"
#include "clock/clock.h"
#include "contract/clearance_file.h"
#include "ledger/envelope.h"

/* A transaction that has less time left does not wait. */
enum { TIME_LEFT_MS_MIN = 100 * BATCHER_WAIT_MS };

/* ---- which transactions wait, and for how long ---- */

bool perch_is_urgent(const struct perch_tx *tx)
{
	for (size_t i = 0; i < tx->op_count; i++) {
		if (!op_is_booking(tx->ops[i].kind))
			return true;
	}
	return false;
}

static bool may_be_batched(const struct perch *client, const struct tx *tx)
{
	return !tx_is_urgent(tx) && client->timeout_ms >= TIME_LEFT_MS_MIN &&
	       tx->valid_until >= (uint64_t)clock_wall() + TIME_LEFT_MS_MIN;
}

/* Return until when it is likely that more transactions follow. */
static time_ms wait_until(
	const struct perch *client, const struct batcher_lane *lane)
{
	if (inbox_has_more(&client->inbox))
		return INT64_MAX;

	/* More answers may have arrived. So groups that have drifted apart
	 * become one again. */
	time_ms since = lane->under_way > 0 ? client->batcher.answered_at : 0;
	if (lane->unanswered > 0 && lane->sent_at > since)
		since = lane->sent_at;
	return since > 0 ? since + BATCHER_WAIT_MS : 0;
}

static time_ms leave_at(
	const struct perch *client, const struct batcher_lane *lane)
{
	if (lane->count == 0)
		return INT64_MAX;
	return earliest(
		wait_until(client, lane), lane->since + BATCHER_WAIT_MS);
}

time_ms batcher_deadline(const struct perch *client)
{
	time_ms at = INT64_MAX;

	for (size_t i = 0; i < client->batcher.lane_count; i++)
		at = earliest(at, leave_at(client, &client->batcher.lanes[i]));
	return at;
}

/* ---- a lane for each wallet ---- */

static struct batcher_lane *lane_find(
	struct batcher *batcher, const struct key *wallet)
{
	for (size_t i = 0; i < batcher->lane_count; i++) {
		if (key_equal(&batcher->lanes[i].wallet, wallet))
			return &batcher->lanes[i];
	}
	return NULL;
}

/* Give a wallet a new lane, or an idle one. NULL: all are in use. */
static struct batcher_lane *lane_take(
	struct batcher *batcher, const struct key *wallet, time_ms now)
{
	struct batcher_lane *lane = NULL;

	if (batcher->lane_count < BATCHER_LANES_MAX)
		lane = &batcher->lanes[batcher->lane_count++];
	for (size_t i = 0; lane == NULL && i < BATCHER_LANES_MAX; i++) {
		if (batcher->lanes[i].count == 0 &&
			now >= batcher->lanes[i].sent_at + BATCHER_WAIT_MS)
			lane = &batcher->lanes[i];
	}
	if (lane != NULL)
		lane->wallet = *wallet;
	return lane;
}

void batcher_free(struct batcher *batcher)
{
	for (size_t i = 0; i < batcher->lane_count; i++)
		free(batcher->lanes[i].bodies);
}

/* ---- signing and sending ---- */

static void set_submission(
	struct perch *client, struct request *request, struct view envelope)
{
	CHECK(envelope.size > 0);
	request_set_body(client, request,
		ENCODE(client, submit, .chain = client->chain, .tx = envelope,
			.wait = (uint64_t)request->tx.wait - 1));
}

/* Send the transactions that have one signature. `lane` may be NULL. */
static void send_group(struct perch *client, struct batcher_lane *lane,
	struct request *const *requests, size_t count, time_ms now)
{
	uint64_t group = ++client->batcher.groups;

	for (size_t i = 0; i < count; i++) {
		requests[i]->group = group;
		requests[i]->lane = lane;
	}
	if (lane != NULL) {
		lane->group = group;
		lane->under_way += count;
		lane->unanswered = count;
		lane->sent_at = now;
	}
	conns_send_together(client, requests, count, now);
	leader_search(client, now);
}

static void sign_alone(struct perch *client, const struct batcher_lane *lane)
{
	uint8_t bytes[2 * BATCHER_BODY_BYTES_MAX];
	size_t size = envelope_build(bytes, sizeof(bytes), MESSAGE_TX,
		view_of(lane->bodies[0], lane->sizes[0]), lane->pair,
		&client->network);

	set_submission(client, lane->requests[0], view_of(bytes, size));
}

static void sign_together(struct perch *client, const struct batcher_lane *lane)
{
	uint8_t bytes[2 * BATCHER_BODY_BYTES_MAX];
	struct hash hashes[SIGNED_BATCH_MAX];
	struct signed_batch batch;

	for (size_t i = 0; i < lane->count; i++)
		hashes[i] = lane->requests[i]->tx.hash;
	signed_batch_sign(
		&batch, hashes, lane->count, lane->pair, &client->network);

	for (size_t i = 0; i < lane->count; i++) {
		size_t size = signed_batch_write(bytes, sizeof(bytes), &batch,
			i, view_of(lane->bodies[i], lane->sizes[i]));

		set_submission(client, lane->requests[i], view_of(bytes, size));
	}
}

static void lane_flush(
	struct perch *client, struct batcher_lane *lane, time_ms now)
{
	if (lane->count == 0)
		return;
	if (lane->count == 1)
		sign_alone(client, lane);
	else
		sign_together(client, lane);
	send_group(client, lane, lane->requests, lane->count, now);
	lane->count = 0;
}

void batcher_flush(struct perch *client, time_ms now)
{
	for (size_t i = 0; i < client->batcher.lane_count; i++)
		lane_flush(client, &client->batcher.lanes[i], now);
}

void batcher_tick(struct perch *client, time_ms now)
{
	for (size_t i = 0; i < client->batcher.lane_count; i++) {
		struct batcher_lane *lane = &client->batcher.lanes[i];

		if (now >= leave_at(client, lane))
			lane_flush(client, lane, now);
	}
}

/* ---- new transactions ---- */

struct view batcher_encode(
	struct perch *client, const struct tx *tx, time_ms now)
{
	struct batcher_lane *lane = lane_find(&client->batcher, &tx->wallet);

	if (lane == NULL ||
		(lane->count == 0 && now >= wait_until(client, lane)) ||
		!may_be_batched(client, tx))
		return view_of(NULL, 0);
	if (lane->bodies == NULL)
		lane->bodies = malloc(SIGNED_BATCH_MAX * sizeof(*lane->bodies));
	CHECK(lane->bodies != NULL);

	uint8_t *body = lane->bodies[lane->count];
	size_t size = tx_encode(body, BATCHER_BODY_BYTES_MAX, tx);

	/* The path to the signature must not cost a reservation its QR code. */
	if (clearance_file_batched_bytes(size, tx->ops_count,
		    client->signers.count) > CLEARANCE_QR_BYTES_MAX)
		return view_of(NULL, 0);
	lane->sizes[lane->count] = size;
	return view_of(body, size);
}

void batcher_add(struct perch *client, struct request *request,
	const struct keypair *pair, time_ms now)
{
	struct batcher_lane *lane = lane_find(&client->batcher, &pair->key);

	client->batcher.was_batched = lane->count > 0;
	if (lane->count == 0)
		lane->since = now;
	lane->pair = pair;
	lane->requests[lane->count++] = request;
	if (lane->count == SIGNED_BATCH_MAX)
		lane_flush(client, lane, now);
	batcher_tick(client, now);
}

void batcher_send_signed(struct perch *client, struct request *request,
	struct view envelope, time_ms now)
{
	const struct key *wallet = &request->tx.wallet;
	struct batcher_lane *lane = lane_find(&client->batcher, wallet);

	client->batcher.was_batched = false;
	if (lane != NULL)
		lane_flush(client, lane, now);
	else
		lane = lane_take(&client->batcher, wallet, now);
	set_submission(client, request, envelope);
	send_group(client, lane, &request, 1, now);
}

bool perch_was_batched(const struct perch *client)
{
	return client->batcher.was_batched;
}
