/* tests/support/net/net_copy.c -- copies a cluster, to try several steps from
 * one state. */
#include "support/net/net.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static void engine_copy(struct raft *out, const struct raft *in)
{
	/* Copy only the used part of entries.ring, the last member of the
	 * struct. */
	uint64_t used = in->entries.tip + 1;
	if (used > ENTRIES_RING_MAX)
		used = ENTRIES_RING_MAX;
	memcpy(out, in,
		offsetof(struct raft, entries.ring) +
			used * sizeof(struct log_entry));
}

static void node_copy(struct net_node *out, const struct net_node *in)
{
	struct raft *engine = out->engine;
	struct net_log chain = out->chain, disk = out->disk;
	if (engine == NULL)
		engine = calloc(1, sizeof(*engine));
	CHECK(engine != NULL);
	size_t head = offsetof(struct net_node, saves);
	size_t tail = offsetof(struct net_node, lost_height);
	memcpy(out, in, head);
	memcpy(out->saves, in->saves, in->save_count * sizeof(*in->saves));
	memcpy((uint8_t *)out + tail, (const uint8_t *)in + tail,
		sizeof(*in) - tail);
	out->engine = engine;
	out->chain = chain;
	out->disk = disk;
	engine_copy(out->engine, in->engine);
	net_log_copy(&out->chain, &in->chain);
	net_log_copy(&out->disk, &in->disk);
}

void net_copy(struct net *out, const struct net *in)
{
	struct net_message *messages = out->messages;
	struct net_log final = out->final;
	if (messages == NULL) {
		messages = calloc(NET_MESSAGES_MAX, sizeof(*messages));
		(void)net_blocks_share(in->blocks);
	}
	CHECK(messages != NULL);
	for (size_t i = 0; i < in->node_count; i++)
		node_copy(&out->nodes[i], &in->nodes[i]);
	out->node_count = in->node_count;
	size_t tail = offsetof(struct net, genesis);
	memcpy((uint8_t *)out + tail, (const uint8_t *)in + tail,
		offsetof(struct net, effects) - tail);
	out->messages = messages;
	out->final = final;
	memcpy(messages, in->messages, in->message_count * sizeof(*messages));
	net_log_copy(&out->final, &in->final);
}
