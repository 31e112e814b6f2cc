/* calls/blocks.c -- perch_next_block. The client's stream fetches and verifies
 * the blocks; this file decides which of its interruptions end a reader.
 */
#include <inttypes.h>
#include <perch/stream.h>

#include "calls/reservation.h"
#include "client/host.h"
#include "gen/request.h"
#include "gen/table.h"

enum { HEADS_MS = 5000 };

static bool follow(struct perch_call *call, struct perch_stream *stream)
{
	enum perch_err err =
		stream->has_parent
			? perch_follow_after(call->client, stream->height - 1,
				  &stream->parent, stream->time)
			: perch_follow(call->client, stream->height, NULL);

	stream->is_following = err == PERCH_OK;
	if (stream->is_following && stream->omits_signatures)
		perch_omit_signatures(call->client);
	return err == PERCH_OK || call_fail_with(call, err);
}

static void unfollow(struct perch_call *call, struct perch_stream *stream)
{
	perch_unfollow(call->client);
	stream->is_following = false;
}

/* ---- pruned blocks ---- */

/* Ask every node for its oldest block. A node that does not answer gets 0. */
static void read_oldest(
	struct perch_call *call, uint64_t oldest[PERCH_NODES_MAX])
{
	const struct perch_network *network = perch_network_of(call->client);
	uint8_t body[HEAD_QUERY_BYTES_MAX];
	struct view query = view_of(
		body, head_query_encode(body, sizeof(body),
			      &(struct head_query){.chain = network->chain}));
	struct perch_event event;
	size_t open = 0;
	uint64_t request;

	for (size_t i = 0; i < network->node_count; i++)
		open += perch_ask_raw(call->client, (int)i, MESSAGE_HEAD_QUERY,
				query, &request) == PERCH_OK;

	for (; open > 0 && call_next(call, &event, INT64_MAX); open--) {
		struct raw_answer answer = perch_raw_answer(call->client);
		struct head head;

		if (event.type == PERCH_EVENT_RAW &&
			answer.type == MESSAGE_HEAD &&
			head_decode(&head, answer.body) == ERR_OK)
			oldest[event.node] = head.first_height;
	}
}

/* True if a node sends this block, and can prove it. A node may keep the
 * certificate of a block that it no longer serves to a stream. */
static bool has_block(struct perch_call *call, uint64_t height)
{
	struct perch_event event;
	struct perch_block block;
	uint64_t request;

	return call_await(call,
		       perch_ask_blocks(call->client, height, 1, &request),
		       &request, &event) &&
	       event.blocks->blocks_count > 0 &&
	       certified_block_read(call, height, &block);
}

/* Return the oldest block that the nodes have, if a quorum has deleted the
 * block at `height`; otherwise 0. A faulty node could name a block that no node
 * has, so each claim needs that block's certificate. */
static uint64_t find_oldest(struct perch_call *call, uint64_t height)
{
	uint64_t oldest[PERCH_NODES_MAX] = {0}, lacking = 0, proved = 0;

	read_oldest(call, oldest);
	for (size_t i = 0; i < PERCH_NODES_MAX; i++)
		lacking |= (uint64_t)(oldest[i] > height) << i;
	if (!perch_is_quorum(call->client, lacking))
		return 0;

	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		if (oldest[i] > height && (proved == 0 || oldest[i] < proved) &&
			has_block(call, oldest[i]))
			proved = oldest[i];
	}
	return proved;
}

/* No node that answers has sent the next block. The error says so already. */
static bool explain_missing(
	struct perch_call *call, struct perch_stream *stream)
{
	struct perch_error missing = call->error;

	unfollow(call, stream);
	call_renew(call);
	(void)call_limit(call, HEADS_MS);
	uint64_t first = find_oldest(call, stream->height);
	if (first == 0) {
		call->error = missing;
		(void)call_pause(call, CALL_PAUSE_MS);
		return false;
	}

	call_fail(call, PERCH_PRUNED, "not_found",
		"the nodes have pruned block %" PRIu64
		", and their oldest block "
		"is %" PRIu64 "; begin at that height, or at \"now\"",
		stream->height, first);
	call->error.first_height = first;
	return false;
}

/* ---- other interruptions ---- */

/* Set the error of an interruption. Return true if the call waits on. */
static bool on_stall(struct perch_call *call, struct perch_stream *stream,
	const struct perch_event *event)
{
	if (event->err == PERCH_ERR_RESTORED) {
		unfollow(call, stream);
		return call_fail(call, PERCH_OTHER_HISTORY, "restored",
			"the nodes have replaced a block below %" PRIu64
			" that you have read; read the blocks again from an "
			"earlier height",
			stream->height);
	}

	call_fail_as(call, event);
	if (event->err == PERCH_ERR_UNREACHABLE &&
		(call_is_refused(call, "network") ||
			call_is_refused(call, "version")))
		return false;

	call->error.kind = PERCH_NO_ANSWER;
	if (event->err == PERCH_ERR_NOT_FOUND)
		return explain_missing(call, stream);
	return event->err != PERCH_ERR_AHEAD;
}

/* Name the cause if the client has no connection to any node. */
static void explain_silence(struct perch_call *call)
{
	struct perch_node_info node;

	for (int i = 0; perch_node_at(call->client, i, &node); i++) {
		if (node.link == PERCH_UP)
			return;
	}
	for (int i = 0; perch_node_at(call->client, i, &node); i++) {
		if (node.why[0] == '\0')
			continue;

		const char *fix = node.err != PERCH_ERR_ROLE
					  ? ""
					  : ". To enrol a key that only reads, "
					    "the authority runs "
					    "perch-wallet register observer";
		call_fail(call, PERCH_NO_ANSWER, "unreachable", "%s: %s%s",
			node.node.name, node.why, fix);
		return;
	}
}

bool perch_next_block(struct perch_call *call, struct perch_stream *stream,
	struct perch_block *out)
{
	CALL_SCOPE(call);
	struct perch_event event;
	bool has_stalled = false;

	if (stream->height == 0)
		return call_fail(call, PERCH_INVALID, "length",
			"height: must be at least 1, the height of the first "
			"block");
	if (!stream->is_following && !follow(call, stream))
		return false;

	while (call_next_news(call, &event, call->deadline)) {
		if (event.type == PERCH_EVENT_STALLED) {
			has_stalled = true;
			if (!on_stall(call, stream, &event))
				return false;
		}
		if (event.type != PERCH_EVENT_BLOCK)
			continue;

		*out = *event.block;
		stream->height = out->height + 1;
		stream->has_parent = true;
		stream->parent = out->hash;
		stream->time =
			out->time > stream->time ? out->time : stream->time;
		call_note_height(call, out->height);
		return true;
	}

	if (!call_may_go_on(call))
		return false;
	/* A new stream reports a lasting interruption again. */
	if (has_stalled)
		unfollow(call, stream);
	else
		call_fail(
			call, PERCH_NO_ANSWER, "idle", "no block has arrived");
	explain_silence(call);
	return false;
}
