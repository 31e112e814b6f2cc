/* client/stream.c -- the stream: every final block, in order, verified.
 *
 * The stream subscribes to a node's blocks, asks for the newest final height,
 * and fetches all missing blocks by height. So it has no gap, however many
 * published messages are lost. A block is delivered when it is the next one,
 * whether it was published or fetched. A stream that starts at the newest
 * height needs proofs of it, from more than max_faulty nodes.
 *
 * A block names its parent's hash. So a quorum's signatures under the last
 * block of an answer prove all of them, and no block is delivered before that.
 *
 * If the nodes were restored from a backup, they have other blocks in place of
 * some that were delivered. The stream reports this if a quorum has signed one
 * of them, and not because a single node says so.
 */
#include "client/stream.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/confirm.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/prove.h"
#include "client/subscription.h"
#include "clock/clock.h"

enum { ASK_AGAIN_MS = 1000, JOIN_MS = 5 };

static void stall(struct perch *client, enum err err, time_ms now)
{
	struct stream *stream = &client->stream;

	if (stream->err != err)
		stream->stalled = true;
	stream->err = err;
	stream->ask_at = now + ASK_AGAIN_MS;
}

/* ---- starting and ending a stream ---- */

void perch_unfollow(struct perch *client)
{
	struct stream *stream = &client->stream;
	struct request *request = request_find(client, stream->request_id);
	int publisher = stream->publisher;

	if (request != NULL)
		request_end(client, request);
	*stream = (struct stream){.buffer = stream->buffer, .publisher = -1};
	if (publisher >= 0) {
		enum err err = topics_update(client, &client->conns[publisher]);

		(void)err; /* at worst, messages are lost: see event.lost */
	}
}

enum perch_err perch_follow(
	struct perch *client, uint64_t from, const struct perch_hash *parent)
{
	struct stream *stream = &client->stream;

	if (client->net.node_count == 0)
		return PERCH_ERR_CONFIG;
	if (perch_is_inherited(client))
		return PERCH_ERR_FORKED;
	perch_unfollow(client);
	stream->on = true;
	stream->located = from > 0;
	stream->next = from;
	stream->has_parent = from == 1 || (from > 1 && parent != NULL);
	if (from == 1) /* the parent of block 1 is the network id */
		stream->parent = client->network;
	else if (stream->has_parent)
		memcpy(&stream->parent, parent, sizeof(stream->parent));
	return PERCH_OK;
}

void perch_omit_signatures(struct perch *client)
{
	client->stream.omits_signatures = true;
}

enum perch_err perch_follow_after(struct perch *client, uint64_t height,
	const struct perch_hash *hash, int64_t time)
{
	enum perch_err err = perch_follow(client, height + 1, hash);

	if (err == PERCH_OK && height > 0)
		client->stream.latest = time;
	return err;
}

/* Take the newest block of a node. A lying node can show an old block, so start
 * after the highest block of enough nodes to include an honest one. */
static void locate(struct perch *client, const struct conn *conn,
	uint64_t height, const struct hash *hash, time_ms now)
{
	struct stream *stream = &client->stream;
	uint64_t bit = UINT64_C(1) << conn->index;

	if (height >= stream->next) {
		stream->next = height + 1;
		stream->has_parent = true;
		stream->parent = *hash;
	}
	stream->members_asked = false;
	if ((stream->locating & bit) != 0) /* no other node has answered */
		stream->ask_at = now + CLIENT_BACKOFF_MIN_MS;

	stream->locating |= bit;
	stream->located = confirm_has_honest(client, stream->locating);
	if (stream->located)
		stream->exhausted = 0;
	else /* connect to another node, if necessary */
		(void)conns_next_after(client, stream->locating, true);
}

/* ---- choosing the node that publishes blocks ---- */

static void publisher_next(struct perch *client, time_ms now)
{
	struct stream *stream = &client->stream;
	int before = stream->publisher;
	size_t first = before < 0 ? client->prefer : (size_t)before + 1;

	stream->publisher = -1;
	for (size_t i = 0;
		i < client->net.node_count && !client->follows_lazily; i++) {
		size_t index = (first + i) % client->net.node_count;
		struct conn *conn = &client->conns[index];

		if (conn->node.publish[0] == '\0')
			continue;
		stream->publisher = (int)index;
		if (topics_update(client, conn) == ERR_OK)
			break;
		stream->publisher = -1;
	}
	if (before >= 0 && before != stream->publisher &&
		topics_update(client, &client->conns[before]) != ERR_OK)
		client->conns[before].published_at = now;
	stream->publisher_since = now;
}

/* Return when to subscribe to another node, if the present one stays silent
 * until then. */
static time_ms publisher_deadline(const struct perch *client)
{
	const struct stream *stream = &client->stream;
	time_ms since = stream->publisher_since;

	if (stream->publisher >= 0 &&
		client->conns[stream->publisher].published_at > since)
		since = client->conns[stream->publisher].published_at;
	return since + CLIENT_SILENT_MS;
}

static void publisher_tick(struct perch *client, time_ms now)
{
	if (client->stream.publisher_since == 0 ||
		now >= publisher_deadline(client))
		publisher_next(client, now);
}

/* ---- delivering the next block ---- */

/* True if this final block is in place of one that was delivered. Only the last
 * one's hash is known. But each block of a history is later than its parent, so
 * an older block cannot have a later time. The exception is a time that was
 * ahead of all clocks, and that the authority has corrected. */
static bool replaces_delivered(const struct stream *stream, uint64_t height,
	const struct hash *hash, time_ms time)
{
	if (!stream->has_parent || height == 0 || height >= stream->next)
		return false;
	if (height + 1 == stream->next)
		return !hash_equal(hash, &stream->parent);
	return stream->latest > 0 && time > stream->latest &&
	       time <= clock_wall();
}

/* True if a certified block at this height can show a restore. After the
 * authority has corrected the time, a true old block can be later than the
 * delivered ones. So enough nodes must say that their chains end there. */
static bool may_show_restore(const struct perch *client, uint64_t height)
{
	return height + 1 == client->stream.next ||
	       confirm_count(client) == 1 ||
	       confirm_has_honest(client, client->stream.replacing);
}

/* A block's hash covers all of it but the proposer's signature, so a
 * certificate does not prove those bytes. Verify them, or else erase them. */
static enum err verify_or_erase_signature(
	struct perch *client, const struct block_ref *ref)
{
	enum {
		BIN_HEAD = 2
	}; /* msgpack's bytes between header and signature */
	struct stream *stream = &client->stream;

	if (!stream->omits_signatures)
		return block_verify(ref, &client->network);

	uint8_t *signature = stream->buffer +
			     (ref->header_bytes.data - stream->buffer) +
			     ref->header_bytes.size + BIN_HEAD;
	CHECK(memcmp(signature, &ref->signature, SIGNATURE_SIZE) == 0);
	memset(signature, 0, SIGNATURE_SIZE);
	return ERR_OK;
}

/* Deliver a block if it is the next one of the stream. A quorum has signed
 * it. */
static enum err stream_deliver(
	struct perch *client, struct view bytes, struct perch_event *event)
{
	struct stream *stream = &client->stream;
	struct perch_block *out = &client->answer->block;
	struct block_ref ref;
	enum err err = block_check(client, &ref, client->block, bytes);

	if (err == ERR_OK)
		err = verify_or_erase_signature(client, &ref);

	if (err != ERR_OK)
		return err;
	if (replaces_delivered(stream, ref.header.height, &ref.hash,
		    (time_ms)ref.header.time) &&
		may_show_restore(client, ref.header.height))
		return ERR_RESTORED;
	/* The block was published and delivered before this answer arrived. */
	if (ref.header.height >= stream->asked_from &&
		ref.header.height < stream->next)
		return ERR_EXISTS;
	if (ref.header.height != stream->next)
		return ERR_PARENT;
	if (stream->has_parent &&
		!hash_equal(&ref.header.parent, &stream->parent))
		return ERR_RESTORED;
	stream->next++;
	stream->has_parent = true;
	stream->parent = ref.hash;
	if (stream->latest < (time_ms)ref.header.time)
		stream->latest = (time_ms)ref.header.time;
	stream->err = ERR_OK;
	stream->members_asked = false;
	stream->lacking = 0;
	stream->replacing = 0;
	block_export(client, &ref, stream->final, out);
	members_on_block(client, ref.header.height, client->block);
	event->type = PERCH_EVENT_BLOCK;
	event->node = stream->source;
	event->block = out;
	return ERR_OK;
}

static enum err ask(struct perch *client, enum request_purpose purpose,
	uint8_t query_type, uint8_t answer_type, struct view body, time_ms now)
{
	struct request *request;
	enum err err = request_new(
		client, &request, purpose, query_type, answer_type, body);

	if (err != ERR_OK)
		return err;
	client->stream.request_id = request->id;
	client->stream.asked_at = now;
	request->tried = client->stream.exhausted;
	/* Ask only the node that reported the newest height to prove it. */
	request->pinned = purpose == REQUEST_PROOF && !client->stream.located;
	request->pin = client->stream.source;
	conns_send(client, request, now);
	return ERR_OK;
}

static enum err ask_head(struct perch *client, time_ms now)
{
	return ask(client, REQUEST_HEAD, MESSAGE_HEAD_QUERY, MESSAGE_HEAD,
		ENCODE(client, head_query, .chain = client->chain), now);
}

static enum err ask_blocks(struct perch *client, uint64_t from, time_ms now)
{
	client->stream.asked_from = from;
	client->stream.review_from = 0;
	return ask(client, REQUEST_BLOCKS, MESSAGE_BLOCKS_QUERY, MESSAGE_BLOCKS,
		ENCODE(client, blocks_query, .chain = client->chain,
			.from = from, .blocks_max = 256),
		now);
}

/* ---- checking the blocks of an answer ---- */

/* Drop the blocks of an answer, and disconnect the sender. */
static void blocks_drop(
	struct perch *client, enum err err, time_ms now, const char *why)
{
	struct stream *stream = &client->stream;

	stream->count = 0;
	stream->delivered = 0;
	stall(client, err, now);
	conn_distrust(client, &client->conns[stream->source], err, why);
	if (stream->source == stream->publisher)
		publisher_next(client, now);
}

static void blocks_reject(struct perch *client, enum err err, time_ms now)
{
	blocks_drop(client, err, now,
		"the node sent a block that failed verification; trying the "
		"next node");
}

/* Check that each block of an answer has the hash of the previous one. Then
 * signatures under the last block prove all of them. */
static enum err blocks_check(struct perch *client)
{
	struct stream *stream = &client->stream;
	struct block_ref ref = {.hash = stream->parent};

	for (size_t i = 0; i < stream->count; i++) {
		struct hash before = ref.hash;
		enum err err =
			block_open(&ref, stream->blocks[i], &client->network);

		if (err != ERR_OK)
			return err;
		if (i > 0 && !hash_equal(&ref.header.parent, &before))
			return ERR_PARENT;
	}
	stream->last = statement_of(&ref);
	/* The client may have verified these signatures for a transaction. */
	stream->is_proved = hash_equal(&client->certified, &ref.hash);
	return ERR_OK;
}

static enum err ask_proof(struct perch *client, time_ms now)
{
	return ask(client, REQUEST_PROOF, MESSAGE_CERTIFICATE_QUERY,
		MESSAGE_CERTIFICATE,
		ENCODE(client, certificate_query, .chain = client->chain,
			.height = client->stream.last.height),
		now);
}

/* Unknown members have signed a certificate. Ask its sender how the members
 * changed. If that was just done and showed no change, the sender is at fault.
 * The next node is then asked anew: the members may change at any time. */
static enum err on_unknown_signers(
	struct perch *client, const struct conn *conn, time_ms now)
{
	struct stream *stream = &client->stream;

	if (stream->members_asked &&
		stream->members_changed == client->net.changed) {
		stream->members_asked = false;
		return ERR_SIGNERS;
	}
	stream->members_asked = true;
	stream->members_changed = client->net.changed;
	return members_refresh(client, conn, now);
}

static void accept_certificate(struct stream *stream,
	const struct vote_statement *statement,
	const struct certificate *certificate)
{
	struct stream_certificate *kept = &stream->certificate;

	stream->is_proved = true;
	kept->statement = *statement;
	kept->count = certificate->signatures_count;
	memcpy(kept->signatures, certificate->signatures,
		kept->count * sizeof(kept->signatures[0]));
}

/* Check the signatures under the last block of an answer. */
static enum err on_proof(struct perch *client, const struct conn *conn,
	struct view body, time_ms now)
{
	struct stream *stream = &client->stream;
	struct certificate *certificate = &client->decoded->certificate;
	struct vote_statement statement;
	enum err err = certificate_decode(certificate, body);

	if (err == ERR_OK)
		err = certificate_verify(&statement, certificate,
			&client->network, &client->signers);
	if (err == ERR_SIGNERS)
		return on_unknown_signers(client, conn, now);
	if (err != ERR_OK)
		return err;
	if (statement.chain != client->chain)
		return ERR_NETWORK;
	if (statement.height != stream->last.height)
		return ERR_NOT_FOUND;
	if (!stream->located)
		locate(client, conn, statement.height, &statement.hash, now);
	else if (!statement_same_block(&statement, &stream->last))
		blocks_reject(client, ERR_PARENT, now);
	else
		accept_certificate(stream, &statement, certificate);
	return ERR_OK;
}

void stream_certify(const struct perch *client, const struct block_ref *block,
	struct proof *proof)
{
	const struct stream_certificate *kept = &client->stream.certificate;

	_Static_assert(sizeof(proof->signatures) == sizeof(kept->signatures),
		"all fit");
	if (!hash_equal(&kept->statement.hash, &block->hash) ||
		!prove_is_recent((time_ms)block->header.time))
		return;
	proof->round = kept->statement.round;
	proof->voter_set_count = kept->statement.voter_set_count;
	proof->voter_set[0] = kept->statement.voter_set[0];
	proof->signatures_count = kept->count;
	memcpy(proof->signatures, kept->signatures, sizeof(kept->signatures));
}

/* Note that a node had no new block. It may be cut off, so ask all other nodes
 * before asking this one again. */
static void nothing_new(struct stream *stream, const struct conn *conn)
{
	uint64_t bit = UINT64_C(1) << conn->index;

	if (stream->exhausted & bit) /* all other nodes were asked */
		stream->exhausted = 0;
	stream->exhausted |= bit;
}

/* A faulty node could send the true blocks, but more slowly than they are made.
 * So after old blocks, ask another node for the next ones. */
static void rotate_if_late(struct perch *client, time_ms now)
{
	struct stream *stream = &client->stream;

	if (confirm_count(client) == 1 ||
		clock_wall() - stream->latest < CLIENT_POLL_MS)
		return;
	nothing_new(stream, &client->conns[stream->source]);
	stream_poll_soon(client, now);
}

/* Deliver a block of the last answer. Return true if `event` was filled. */
static bool buffer_deliver(
	struct perch *client, struct perch_event *event, time_ms now)
{
	struct stream *stream = &client->stream;

	while (stream->delivered < stream->count) {
		enum err err = stream_deliver(
			client, stream->blocks[stream->delivered++], event);

		if (err == ERR_OK)
			return true;
		if (err == ERR_RESTORED) {
			stall(client, err, now);
			break;
		}
		if (err != ERR_EXISTS)
			blocks_reject(client, err, now);
	}

	if (stream->count > 0)
		rotate_if_late(client, now);
	stream->count = 0;
	stream->delivered = 0;
	return false;
}

static enum err ask_next(struct perch *client, time_ms now)
{
	const struct stream *stream = &client->stream;

	if (stream->count > 0)
		return ask_proof(client, now);
	if (stream->review_from > 0)
		return ask_blocks(client, stream->review_from, now);
	if (stream->located && stream->next <= stream->final)
		return ask_blocks(client, stream->next, now);
	if (now - stream->polled_at >= CLIENT_POLL_MS)
		return ask_head(client, now);
	return ERR_OK;
}

/* True while the stream waits for an answer, or for the change of the members
 * that is needed to verify one. */
static bool is_waiting(const struct perch *client)
{
	return client->stream.request_id != 0 ||
	       (client->stream.members_asked &&
		       client->member_search.request_id != 0);
}

/* Store why no blocks come. */
static void explain_stall(struct perch *client)
{
	struct perch_failure *failure = &client->failure;
	enum err err = client->stream.err;

	if (err == ERR_UNREACHABLE) {
		conns_explain_unreachable(client, client->prefer, failure);
		return;
	}
	snprintf(failure->code, sizeof(failure->code), "%s", err_name(err));
	if (err == ERR_NOT_FOUND)
		snprintf(failure->text, sizeof(failure->text),
			"no node that answers has block %llu; start the nodes "
			"that are down. If all nodes have deleted the block, "
			"it exists only in backups, and you must continue with "
			"a later block",
			(unsigned long long)client->stream.next);
	else if (err == ERR_AHEAD && perch_is_rolled_back(client))
		snprintf(failure->text, sizeof(failure->text),
			"block %llu was requested, but the newest block is "
			"%llu; %s",
			(unsigned long long)client->stream.next,
			(unsigned long long)client->stream.lacking_height,
			err_text(err));
	else
		snprintf(failure->text, sizeof(failure->text), "%s",
			err_text(err));
}

bool stream_tick(struct perch *client, struct perch_event *event, time_ms now)
{
	struct stream *stream = &client->stream;
	enum err err;

	if (!stream->on || stream->is_held)
		return false;
	if (stream->stalled) {
		stream->stalled = false;
		event->type = PERCH_EVENT_STALLED;
		event->node = stream->source;
		event->err = (enum perch_err)stream->err;
		explain_stall(client);
		event->failure = &client->failure;
		return true;
	}
	if (stream->is_proved && buffer_deliver(client, event, now))
		return true;
	publisher_tick(client, now);
	if (is_waiting(client) || now < stream->ask_at ||
		now < stream->join_until)
		return false;
	err = ask_next(client, now);
	if (err != ERR_OK)
		stall(client, err, now);
	return stream->stalled && stream_tick(client, event, now);
}

bool stream_has_more(const struct perch *client)
{
	const struct stream *stream = &client->stream;

	return stream->is_proved && stream->delivered < stream->count;
}

bool perch_has_block(const struct perch *client)
{
	return stream_has_more(client);
}

time_ms stream_deadline(const struct perch *client)
{
	const struct stream *stream = &client->stream;
	time_ms at = INT64_MAX;

	if (!stream->on || stream->is_held)
		return INT64_MAX;
	if (stream->stalled || stream_has_more(client))
		return 0;
	if (!is_waiting(client)) {
		at = stream->polled_at + CLIENT_POLL_MS;
		if (stream->count > 0 ||
			(stream->located && stream->next <= stream->final))
			at = stream->ask_at;
		if (at < stream->ask_at)
			at = stream->ask_at;
	}
	return earliest(at, publisher_deadline(client));
}

/* ---- messages from nodes ---- */

void stream_on_height(
	struct perch *client, unsigned chain, uint64_t height, time_ms now)
{
	struct stream *stream = &client->stream;

	if (!stream->on || chain != client->chain)
		return;
	/* Ignore a height that is not new. A node that is cut off repeats its
	 * old height, and another node must be asked. */
	if (height <= stream->final || !block_is_possible(height, clock_wall()))
		return;
	stream->final = height;
	/* After a restart, a node may have less than was delivered before: then
	 * ask at once. */
	if (stream->located && height + 1 >= stream->next)
		stream->polled_at = now;
}

void perch_hold_stream(struct perch *client, bool is_held)
{
	client->stream.is_held = is_held;
}

void perch_follow_lazily(struct perch *client)
{
	client->follows_lazily = true;
}

void perch_follow_to(struct perch *client, int node, uint64_t height)
{
	struct stream *stream = &client->stream;
	time_ms now = clock_monotonic();
	if (!stream->on || height < stream->next)
		return;
	stream_on_height(client, client->chain, height, now);
	stream->ask_at = now;
	if (node >= 0)
		stream->exhausted = ~(UINT64_C(1) << node);
}

bool perch_is_fetching(const struct perch *client)
{
	const struct stream *stream = &client->stream;
	return stream->on && stream->located && stream->next <= stream->final;
}

void stream_poll_soon(struct perch *client, time_ms now)
{
	if (client->stream.on)
		client->stream.polled_at = now - CLIENT_POLL_MS;
}

/* Add a published block to those that wait for a proof, if it is the next one
 * and there is room. If it is invalid, the stream fetches the valid one. */
static enum err blocks_join(struct perch *client, const struct conn *conn,
	const struct topic_block *topic)
{
	struct stream *stream = &client->stream;
	struct view last = stream->blocks[stream->count - 1];
	size_t used = (size_t)(last.data - stream->buffer) + last.size;
	struct block_ref ref;

	if (stream->is_proved || stream->source != conn->index ||
		topic->height != stream->last.height + 1 ||
		stream->count == sizeof(stream->blocks) / sizeof(last) ||
		topic->block.size > BUS_FRAME_MAX - used)
		return ERR_OK;

	enum err err = block_open(&ref, topic->block, &client->network);
	if (err != ERR_OK)
		return err;
	if (!hash_equal(&ref.header.parent, &stream->last.hash))
		return ERR_PARENT;

	memcpy(stream->buffer + used, topic->block.data, topic->block.size);
	stream->blocks[stream->count++] =
		view_of(stream->buffer + used, topic->block.size);
	stream->last = statement_of(&ref);
	return ERR_OK;
}

enum err stream_on_block(
	struct perch *client, struct conn *conn, struct view body, time_ms now)
{
	struct stream *stream = &client->stream;
	struct topic_block topic;
	enum err err = topic_block_decode(&topic, body);

	if (err != ERR_OK)
		return err;
	if (!stream->on || topic.chain != client->chain || topic.final != 1)
		return ERR_OK;
	stream_on_height(client, (unsigned)topic.chain, topic.height, now);
	if (!stream->located || stream->request_id != 0)
		return ERR_OK;
	if (stream->count > 0)
		return now < stream->join_until
			       ? blocks_join(client, conn, &topic)
			       : ERR_OK;
	if (topic.height != stream->next)
		return ERR_OK;
	stream->join_until = now + JOIN_MS;
	memcpy(stream->buffer, topic.block.data, topic.block.size);
	stream->blocks[0] = view_of(stream->buffer, topic.block.size);
	stream->count = 1;
	stream->source = conn->index;
	err = blocks_check(client);
	/* If a published block is invalid, the stream fetches the valid one. */
	if (err != ERR_OK)
		stream->count = 0;
	return err;
}

/* Note whether a node has the last delivered block, even if not as final. */
static void note_lack(
	struct stream *stream, const struct conn *conn, uint64_t height)
{
	uint64_t bit = UINT64_C(1) << conn->index;

	stream->lacking &= ~bit;
	if (height + 1 < stream->next) {
		stream->lacking |= bit;
		stream->lacking_height = height;
	}
}

bool perch_is_rolled_back(const struct perch *client)
{
	return conns_are_quorum(client, client->stream.lacking);
}

static enum err on_head(struct perch *client, const struct conn *conn,
	struct view body, time_ms now)
{
	struct stream *stream = &client->stream;
	struct head *head = &client->decoded->message.head;
	enum err err = head_decode(head, body);

	if (err != ERR_OK)
		return err;
	if (head->chain != client->chain)
		return ERR_NETWORK;
	if (!stream->located && head->final_height > 0) {
		stream->last.height = head->final_height;
		stream->source = conn->index;
		/* If this node cannot prove the height, ask another one. */
		nothing_new(stream, conn);
		return ask_proof(client, now);
	}
	if (!stream->located)
		locate(client, conn, 0, &client->network, now);
	if (!stream->located) {
		nothing_new(stream, conn);
		return ERR_OK;
	}
	note_lack(stream, conn, head->height);
	if (replaces_delivered(stream, head->final_height, &head->final_hash,
		    (time_ms)head->time)) {
		stream->replacing |= UINT64_C(1) << conn->index;
		if (may_show_restore(client, head->final_height))
			stream->review_from = head->final_height;
	}
	if (perch_is_rolled_back(client) && stream->review_from == 0 &&
		stream->err != ERR_RESTORED)
		stall(client, ERR_AHEAD, now);
	if (head->final_height < stream->next)
		nothing_new(stream, conn);
	else if (head->final_height > stream->final && stream->final > 0)
		publisher_next(client, now); /* the publisher missed blocks */
	stream_on_height(client, client->chain, head->final_height, now);
	stream->polled_at = now;
	return ERR_OK;
}

static enum err on_blocks(struct perch *client, const struct conn *conn,
	struct view body, time_ms now)
{
	struct stream *stream = &client->stream;
	struct blocks *blocks = &client->decoded->message.blocks;
	enum err err;

	/* Copy the answer: later calls of perch_next deliver its blocks. */
	CHECK(body.size <= BUS_FRAME_MAX);
	memcpy(stream->buffer, body.data, body.size);
	err = blocks_decode(blocks, view_of(stream->buffer, body.size));
	if (err != ERR_OK)
		return err;
	if (blocks->chain != client->chain)
		return ERR_NETWORK;
	stream_on_height(client, client->chain, blocks->final_height, now);
	memcpy(stream->blocks, blocks->blocks,
		blocks->blocks_count * sizeof(stream->blocks[0]));
	stream->count = blocks->blocks_count;
	stream->delivered = 0;
	stream->source = conn->index;
	if (blocks->blocks_count == 0) {
		nothing_new(stream, conn);
		stream->ask_at = now + CLIENT_RETRY_MS;
		return ERR_OK;
	}
	err = blocks_check(client);
	if (err != ERR_OK)
		blocks_reject(client, err, now);
	return ERR_OK;
}

enum err stream_on_answer(struct perch *client, struct conn *conn,
	const struct request *request, struct view body, time_ms now)
{
	client->stream.request_id = 0;
	switch (request->purpose) {
	case REQUEST_USER:
	case REQUEST_WATCH:
	case REQUEST_MEMBERS:
	case REQUEST_LEADER:
	case REQUEST_DIRECTORY:
	case REQUEST_FEED:
		break;
	case REQUEST_HEAD:
		return on_head(client, conn, body, now);
	case REQUEST_BLOCKS:
		return on_blocks(client, conn, body, now);
	case REQUEST_PROOF:
		return on_proof(client, conn, body, now);
	}
	return ERR_TYPE;
}

bool stream_lacks_proof(
	const struct perch *client, const struct request *request, time_ms now)
{
	const struct stream *stream = &client->stream;
	const struct conn *source = &client->conns[stream->source];

	return request->purpose == REQUEST_PROOF &&
	       now - stream->asked_at > client->attempt_timeout_ms / 2 &&
	       confirm_has_honest(client, request->asked) &&
	       ((request->asked >> source->index & 1) != 0 ||
		       !conn_is_open(source));
}

void stream_on_failure(struct perch *client, enum err err, time_ms now)
{
	struct stream *stream = &client->stream;

	stream->request_id = 0;
	if (stream->count > 0 && !stream->is_proved)
		blocks_drop(client, err, now,
			"no certificate proves that this node's newest blocks "
			"are final; trying the next node");
	else
		stall(client, err, now);
}

/* All connected nodes were asked. Return after how many milliseconds another
 * one may be connected; -1: there is none. */
static time_ms next_connection(struct perch *client)
{
	uint64_t up = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].state == PERCH_UP)
			up |= UINT64_C(1) << i;
	}
	return conns_next_after(client, up, true);
}

void stream_on_refusal(struct perch *client, const struct conn *conn,
	enum err err, time_ms now)
{
	bool again =
		(client->stream.exhausted & UINT64_C(1) << conn->index) != 0;
	time_ms after;

	client->stream.request_id = 0;
	nothing_new(&client->stream, conn);
	if (!again)
		return;
	after = next_connection(client);
	if (after < 0)
		stall(client, err, now);
	else
		client->stream.ask_at = now + after;
}
