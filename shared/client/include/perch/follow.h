/* perch/follow.h -- final blocks, feeds and hints, as events of perch_next.
 * perch/client.h includes this.
 */
#ifndef PERCH_FOLLOW_H
#define PERCH_FOLLOW_H

#include <perch/event.h>

#ifdef __cplusplus
extern "C" {
#endif

struct perch; /* a client */

/* Get every final block from a height on (0: from now on) as PERCH_EVENT_BLOCK:
 * verified, in order, without gaps. parent: hash of the block before `from`, if
 * you have it, so that the stream continues your chain; NULL: accept the first
 * block by its signatures. A new call replaces the stream. */
enum perch_err perch_follow(
	struct perch *client, uint64_t from, const struct perch_hash *parent);
/* Make the present stream faster, for a program that does not store or pass on
 * block.bytes. The proposer's signature in them is then not verified, and is
 * set to zeros. The quorum's certificate proves all else, including
 * block.proposer.
 */
void perch_omit_signatures(struct perch *client);
void perch_unfollow(struct perch *client); /* end the stream */

/* Get only the final blocks that concern a port or a company (any of its keys),
 * from a height of at least 1 on, as PERCH_EVENT_FEED_BLOCK. protocol.md,
 * section 5, says which blocks these are. A new call replaces the feed.
 *
 * Nothing proves that a node has left no block out. So the client asks
 * max_faulty + 1 voters at the same time, and at least two if there are. A
 * block that one node hides can then come after later ones. A block can come
 * twice if one node is 256 of these blocks behind another. After the nodes were
 * restored from a backup, a lying one can send a lost block: its certificate
 * still holds.
 *
 * The nodes may have no feed for old blocks: see PERCH_EVENT_FEED_STATE.
 * Then use perch_follow and perch_feed_skip.
 * PERCH_ERR_LENGTH: the name or the height is invalid. */
enum perch_err perch_feed_port(
	struct perch *client, const char *port, uint64_t from);
enum perch_err perch_feed_company(
	struct perch *client, const struct perch_key *company, uint64_t from);
/* Let the feed leave out the blocks up to this height. */
void perch_feed_skip(struct perch *client, uint64_t height);
void perch_feed_end(struct perch *client); /* end the feed */

enum {
	PERCH_TOPIC_STATUS = 1, /* for PERCH_EVENT_HINT_STATUS */
	PERCH_TOPIC_TX = 2,     /* for PERCH_EVENT_HINT_TX */
	PERCH_TOPIC_SLOT = 4,   /* for PERCH_EVENT_HINT_SLOT */
	PERCH_TOPIC_CHAIN = 8,  /* for PERCH_EVENT_HINT_CHAIN */
};
/* Subscribe to messages that a node publishes (hints). topics: PERCH_TOPIC_*,
 * or-ed; 0: none. event.lost counts lost messages. They are not sent again. */
enum perch_err perch_subscribe(
	struct perch *client, size_t node, unsigned topics);
/* Drop published messages that perch_next has not returned yet. Call this about
 * every 100 ms while a blocked pipe keeps you from perch_next, to save memory
 * and keep the subscriptions connected. The last event stays valid. event.lost
 * counts the dropped messages later. */
void perch_skip(struct perch *client);

#ifdef __cplusplus
}
#endif

#endif
