/* node/io/ancestors.c -- see ancestors.h. */
#include "io_state.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "service/log.h"

enum { TURN_MS = 2000 };

static size_t span_of(uint64_t height)
{
	return (size_t)((height - 1) / ANCESTORS_SPAN);
}

/* Return the number of headers in the next request: the rest of the span, but
 * none below the wanted one, because the peer may have pruned those. */
static size_t count_next(const struct ancestors *walk)
{
	if (span_of(walk->height) == span_of(walk->wanted))
		return (size_t)(walk->height - walk->wanted) + 1;
	return (size_t)((walk->height - 1) % ANCESTORS_SPAN) + 1;
}

static void set_mark(struct ancestors *walk)
{
	size_t count = span_of(walk->height) + 1;

	if (count > walk->mark_count) {
		walk->marks =
			realloc(walk->marks, count * sizeof(*walk->marks));
		CHECK(walk->marks != NULL);
		memset(walk->marks + walk->mark_count, 0,
			(count - walk->mark_count) * sizeof(*walk->marks));
		walk->mark_count = count;
	}
	walk->marks[count - 1] = walk->hash;
}

enum err ancestors_follow(struct ancestors *walk, const struct headers *headers,
	const struct hash *network)
{
	if (headers->headers_count != count_next(walk))
		return ERR_LENGTH;

	for (size_t i = headers->headers_count; i-- > 0;) {
		const struct signed_header *next = &headers->headers[i];
		struct block_ref block;

		enum err err = block_open_header(
			&block, next->header, &next->signature, network);
		if (err != ERR_OK)
			return err;
		if (!hash_equal(&block.hash, &walk->hash))
			return ERR_PARENT;
		walk->statements[walk->height % ANCESTORS_SPAN] =
			statement_of(&block);
		walk->height--;
		walk->hash = block.header.parent;
	}

	if (walk->height > 0 && walk->height % ANCESTORS_SPAN == 0)
		set_mark(walk);
	return ERR_OK;
}

/* Begin at the nearest block above the wanted one whose hash is known. */
static void find_start(struct io *io)
{
	struct ancestors *walk = &io->ancestors;
	struct vote_statement first;
	struct replica_head head;

	for (size_t i = span_of(walk->wanted); i < walk->mark_count; i++) {
		walk->height = ((uint64_t)i + 1) * ANCESTORS_SPAN;
		walk->hash = walk->marks[i];
		if (!hash_is_zero(&walk->hash))
			return;
	}

	replica_final_head(io->replica, &head);
	bool is_logged =
		io->pending_resets == 0 &&
		io_statement(io, io_first_height(io), &first) == ERR_OK;
	walk->height = is_logged ? first.height : head.tip.height;
	walk->hash = is_logged ? first.hash : head.tip.hash;
}

static void ask(struct io *io, time_ms now)
{
	struct ancestors *walk = &io->ancestors;
	uint8_t body[CALL_BODY_MAX];
	struct headers_query query = {
		.chain = io->config.engine->chain,
		.from = walk->height - count_next(walk) + 1,
		.headers_max = count_next(walk),
	};

	call_begin(&walk->call, io->links, MESSAGE_HEADERS_QUERY,
		view_of(body, headers_query_encode(body, sizeof(body), &query)),
		now);
}

/* Peers take turns, so that no peer can keep the others from their proofs. The
 * marks preserve the progress of a walk that is replaced. */
static void begin_walk(struct io *io, const struct peer *peer, uint64_t height)
{
	struct ancestors *walk = &io->ancestors;
	time_ms now = clock_monotonic();

	if (walk->call.socket == NULL ||
		!key_equal(&walk->call.peer, &peer->key)) {
		if (now < walk->turn_until ||
			call_connect(&walk->call, io->links, peer) != ERR_OK)
			return;
		walk->turn_until = now + TURN_MS;
	}
	if (walk->call.is_open)
		return;

	walk->wanted = height;
	find_start(io);
	if (walk->height >= height) /* else the log has just got the block */
		ask(io, now);
}

bool io_ancestor_statement(struct io *io, const struct key *from,
	uint64_t height, struct vote_statement *out)
{
	const struct vote_statement *known =
		&io->ancestors.statements[height % ANCESTORS_SPAN];
	const struct peer *peer = links_find(io->links, from);

	if (height == 0 || height >= io_first_height(io))
		return false;
	if (known->height == height) {
		*out = *known;
		return true;
	}
	if (peer != NULL)
		begin_walk(io, peer, height);
	return false;
}

void io_ancestors_work(struct io *io, time_ms now)
{
	struct ancestors *walk = &io->ancestors;
	struct envelope answer;
	struct headers headers;

	if (now >= walk->call.give_up_at)
		call_close(&walk->call, io->links);
	if (!walk->call.is_open)
		return;

	enum err err = call_work(&walk->call, &answer, io->links, now);
	if (err == ERR_BUSY)
		return;
	if (err == ERR_OK)
		err = headers_decode(&headers, answer.body);
	if (err == ERR_OK)
		err = ancestors_follow(
			walk, &headers, &io->config.genesis->network);

	if (err != ERR_OK) {
		/* A peer that is behind asks, too, and lacks the headers. */
		log_debug("finality",
			"cannot fetch the block headers up to height %llu: %s",
			(unsigned long long)walk->height, err_text(err));
		walk->call.is_open = false;
	} else if (walk->height >= walk->wanted) {
		ask(io, now);
	}
}

void io_ancestors_stop(struct io *io)
{
	call_close(&io->ancestors.call, io->links);
	free(io->ancestors.marks);
}
