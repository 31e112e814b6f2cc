/* tests/support/net/net_log.c -- made-up blocks, and logs that list their
 * numbers. */
#include "support/net/net.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* All blocks of a cluster and of its copies. */
struct net_blocks {
	uint32_t count;
	uint32_t uses;
	struct net_block *list;
};

static void *resize(void *list, size_t count, size_t size)
{
	list = reallocarray(list, count > 0 ? count : 1, size);
	CHECK(list != NULL);
	return list;
}

struct net_blocks *net_blocks_new(void)
{
	struct net_blocks *blocks = calloc(1, sizeof(*blocks));
	CHECK(blocks != NULL);
	blocks->uses = 1;
	return blocks;
}

struct net_blocks *net_blocks_share(struct net_blocks *blocks)
{
	blocks->uses++;
	return blocks;
}

void net_blocks_drop(struct net_blocks *blocks)
{
	if (--blocks->uses > 0)
		return;
	free(blocks->list);
	free(blocks);
}

/* ---- keys ---- */

struct key net_key(size_t node)
{
	struct key key;
	memset(key.bytes, (int)('A' + node), sizeof(key.bytes));
	return key;
}

size_t net_find(const struct net *net, const struct key *key)
{
	for (size_t i = 0; i < net->node_count; i++) {
		struct key other = net_key(i);
		if (key_equal(&other, key))
			return i;
	}
	return net->node_count;
}

/* ---- blocks ---- */

const struct net_block *net_block(const struct net *net, uint32_t number)
{
	CHECK(number > 0 && number <= net->blocks->count);
	return &net->blocks->list[number - 1];
}

static struct hash genesis_hash(void)
{
	struct hash hash;
	memset(hash.bytes, 'g', sizeof(hash.bytes));
	return hash;
}

struct hash net_hash_of(const struct net *net, uint32_t number)
{
	return number == 0 ? genesis_hash() : net_block(net, number)->hash;
}

static bool same_content(const struct net_block *a, const struct net_block *b)
{
	return a->parent == b->parent && a->height == b->height &&
	       a->term == b->term && a->payload == b->payload &&
	       a->has_change == b->has_change &&
	       (!a->has_change || (key_equal(&a->change.key, &b->change.key) &&
					  a->change.role == b->change.role));
}

uint32_t net_make(struct net *net, const struct net_block *block)
{
	struct net_blocks *blocks = net->blocks;
	/* Search the newest first: equal blocks are made soon after each
	 * other. */
	for (uint32_t i = blocks->count; i > 0; i--) {
		if (same_content(&blocks->list[i - 1], block))
			return i;
	}
	blocks->list =
		resize(blocks->list, blocks->count + 1, sizeof(*blocks->list));
	struct net_block *made = &blocks->list[blocks->count++];
	*made = *block;
	memset(&made->hash, 0, sizeof(made->hash));
	for (int i = 0; i < 4; i++)
		made->hash.bytes[i] = (uint8_t)(blocks->count >> (24 - 8 * i));
	return blocks->count;
}

struct net_members net_members_after(const struct net *net, uint32_t number)
{
	uint32_t changes[256];
	size_t count = 0;

	for (; number > 0; number = net_block(net, number)->parent) {
		if (net_block(net, number)->has_change && count < 256)
			changes[count++] = number;
	}

	struct net_members members = net->genesis;
	while (count > 0) {
		const struct engine_member *change =
			&net_block(net, changes[--count])->change;
		size_t at = 0;
		while (at < members.count &&
			!key_equal(&members.list[at].key, &change->key))
			at++;

		if (change->role == MEMBER_ALONE) {
			members.count = 1;
			members.list[0] = (struct engine_member){
				change->key, MEMBER_VOTER, 1};
		} else if (change->role != MEMBER_LEAVES) {
			members.count += at == members.count;
			members.list[at] = *change;
			members.list[at].weight = 1;
		} else if (at < members.count) {
			members.count--;
			memmove(&members.list[at], &members.list[at + 1],
				(members.count - at) * sizeof(*members.list));
		}
	}
	return members;
}

/* ---- logs ---- */

uint64_t net_log_tip(const struct net_log *log)
{
	return log->base + log->count;
}

uint32_t net_log_at(const struct net_log *log, uint64_t height)
{
	if (height == log->base)
		return log->base_block;
	if (height < log->base || height > net_log_tip(log))
		return 0;
	return log->blocks[height - log->base - 1];
}

void net_log_push(struct net_log *log, uint32_t number)
{
	log->blocks = resize(log->blocks, log->count + 1, sizeof(*log->blocks));
	log->blocks[log->count++] = number;
}

void net_log_cut(struct net_log *log, uint64_t height)
{
	if (height < log->base)
		height = log->base;
	if (height < net_log_tip(log))
		log->count = height - log->base;
}

void net_log_begin(struct net_log *log, uint64_t height, uint32_t number)
{
	log->base = height;
	log->base_block = number;
	log->count = 0;
}

void net_log_copy(struct net_log *out, const struct net_log *in)
{
	out->base = in->base;
	out->base_block = in->base_block;
	out->blocks = resize(out->blocks, in->count, sizeof(*out->blocks));
	out->count = in->count;
	if (in->count > 0)
		memcpy(out->blocks, in->blocks,
			in->count * sizeof(*out->blocks));
}
