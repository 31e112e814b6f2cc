/* node/rpc/feed.c -- answers queries for the blocks about one port or company.
 *
 * A query waits until there is such a block. The client holds the position, so
 * it can go on at any node, and the node keeps nothing after its answer.
 */
#include "node/node.h"

#include "clock/clock.h"

/* Bytes of an answer's blocks; the rest is for their sizes and the heights. */
enum { ROOM = ENVELOPE_BODY_BYTES_MAX - 512 };
_Static_assert((int)CERTIFIED_BYTES_MAX <= ROOM, "each block fits");

/* A query for new blocks must not read the disk. */
static bool has_feed(struct io *io, uint64_t from)
{
	return from >= io->feeds.first || from >= io_feed_first(io);
}

/* Answer with the subject's blocks, up to the first one that does not fit or
 * has no certificate here. */
static enum err answer(
	struct node_chain *chain, const struct feed_waiter *waiter)
{
	const struct feed_index *index = &chain->io->feeds;
	const struct query *query = &waiter->query;
	struct server *server = &chain->node->server;
	struct feed feed = {.chain = chain->number,
		.from = query->feed.from,
		.next = waiter->next};
	uint8_t certificate[CERTIFICATE_BYTES_MAX];
	uint8_t room[ROOM + CERTIFIED_BYTES_MAX];
	size_t used = 0, size;

	if (!has_feed(chain->io, feed.next))
		feed.from = feed.next = io_feed_first(chain->io);

	while (feed.from == query->feed.from && feed.next < index->next) {
		feed.next = io_feed_find(chain->io, waiter->subject, feed.next);
		if (feed.next == index->next ||
			feed.blocks_count == FEED_BLOCKS_MAX)
			break;

		if (!io_certificate(chain->io, feed.next,
			    query_voter_set(query), certificate, &size)) {
			if (feed.blocks_count > 0)
				break;
			return wait_for_certificate(chain, query, feed.next);
		}
		enum err err = io_add_block(chain->io, feed.next,
			view_of(certificate, size), room + used, &size);
		if (err != ERR_OK)
			return err;
		if (used + size > ROOM)
			break;

		feed.blocks[feed.blocks_count++] = view_of(room + used, size);
		used += size;
		feed.next++;
	}

	server_answer(server, &query->origin, MESSAGE_FEED,
		feed_encode(server->body, sizeof(server->body), &feed));
	return ERR_OK;
}

/* Skip the blocks that do not concern a query. True if it must go on waiting.
 */
static bool must_wait(struct io *io, struct feed_waiter *waiter, time_ms now)
{
	const struct feed_index *index = &io->feeds;

	if (!has_feed(io, waiter->next))
		return false;
	if (waiter->next < index->next)
		waiter->next = io_feed_find(io, waiter->subject, waiter->next);
	return waiter->next >= index->next && now < waiter->until;
}

enum err serve_feed(struct node_chain *chain, const struct query *query)
{
	struct feeds *feeds = &chain->feeds;
	uint32_t client = query->origin.client;
	struct feed_waiter *place = &feeds->waiters[client % BUS_CLIENTS_MAX];
	time_ms now = clock_monotonic();
	struct feed_waiter waiter = {
		.until = now + (time_ms)query->feed.wait,
		.next = query->feed.from,
		.query = *query,
	};

	if (!feed_subject(io_ledger(chain->io), query->feed.port,
		    query->feed.company, &waiter.subject))
		return ERR_NOT_FOUND;
	if (!must_wait(chain->io, &waiter, now))
		return answer(chain, &waiter);

	/* If another connection has left a query here, it has ended. */
	if (place->until == 0)
		feeds->list[feeds->count++] = place;
	else if (place->query.origin.client == client)
		server_refuse(
			&chain->node->server, &place->query.origin, ERR_WAITS);
	*place = waiter;
	if (waiter.until < feeds->due)
		feeds->due = waiter.until;
	return ERR_OK;
}

void answer_feeds(struct node_chain *chain, time_ms now)
{
	struct node *node = chain->node;
	struct feeds *feeds = &chain->feeds;
	bool has_revoked = node->parties.revoked != feeds->revoked;
	size_t count = feeds->count;

	if (feeds->searched == chain->io->feeds.next && now < feeds->due &&
		!has_revoked)
		return;
	feeds->searched = chain->io->feeds.next;
	feeds->revoked = node->parties.revoked;
	feeds->due = INT64_MAX;
	feeds->count = 0;

	for (size_t i = 0; i < count; i++) {
		struct feed_waiter *waiter = feeds->list[i];
		bool waits = must_wait(chain->io, waiter, now);
		bool is_refused = (has_revoked || !waits) &&
				  refuse_sender(node, &waiter->query);

		if (waits && !is_refused) {
			feeds->list[feeds->count++] = waiter;
			if (waiter->until < feeds->due)
				feeds->due = waiter->until;
			continue;
		}

		waiter->until = 0;
		enum err err = is_refused ? ERR_OK : answer(chain, waiter);
		if (err != ERR_OK)
			server_refuse(
				&node->server, &waiter->query.origin, err);
	}
}
