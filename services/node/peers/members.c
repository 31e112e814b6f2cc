/* node/peers/members.c -- apply one change after another to a table of members.
 */
#include "members.h"

#include "base/check.h"

/* Return the hash of a node's record in the ledger. */
static struct hash hash_of(const struct record_node *node)
{
	uint8_t bytes[RECORD_NODE_BYTES_MAX];
	size_t size = record_node_encode(bytes, sizeof(bytes), node);
	CHECK(size > 0);
	return hash_bytes(view_of(bytes, size));
}

struct record_node members_record(const struct op_set_node *node)
{
	return (struct record_node){
		.key = node->node,
		.name = node->name,
		.role = node->role,
		.request = node->request,
		.publish = node->publish,
		.peer = node->peer,
	};
}

static size_t find_index(const struct members *members, const struct key *key)
{
	size_t at = 0;
	while (at < members->count && !key_equal(&members->items[at].key, key))
		at++;
	return at;
}

static void set(struct members *members, const struct record_node *node)
{
	size_t at = find_index(members, &node->key);
	if (node->role == 0) {
		if (at < members->count)
			members->items[at] = members->items[--members->count];
		return;
	}
	if (at == MEMBERS_MAX)
		return; /* cannot happen: the ledger allows fewer members */
	members->items[at].key = node->key;
	members->items[at].record = hash_of(node);
	members->count += at == members->count;
}

static void apply(struct members *members, const struct node_change *change)
{
	struct record_node record = members_record(&change->node);
	size_t at = find_index(members, &record.key);
	if (change->node.role < NODE_ALONE) {
		set(members, &record);
	} else if (change->node.role == NODE_ALONE && at < members->count) {
		members->items[0] = members->items[at];
		members->count = 1;
		members->reset = change->statement;
		members->survivor = record.key;
	}
	node_change_apply(&members->signers, change, members->max_faulty);
	members->height = change->statement.height;
}

void members_from_genesis(
	struct members *members, const struct genesis *genesis)
{
	*members = (struct members){.max_faulty = genesis->max_faulty};
	for (size_t i = 0; i < genesis->node_count; i++) {
		const struct record_node *node = &genesis->nodes[i];
		set(members, node);
		if (node->role == NODE_VOTER)
			signers_set(&members->signers, &node->key, 1);
	}
	signers_set_needed(&members->signers, members->max_faulty);
}

enum err members_apply_stored(struct members *members, struct view certified,
	const struct hash *network)
{
	struct node_change change;
	enum err err = node_change_open(&change, certified, network);
	if (err == ERR_OK && change.statement.height <= members->height)
		err = ERR_PARENT;
	if (err == ERR_OK)
		apply(members, &change);
	return err;
}

enum err members_apply_change(struct members *members, struct view certified,
	uint64_t chain, const struct hash *network)
{
	struct node_change change;
	enum err err = node_change_open(&change, certified, network);
	if (err == ERR_OK &&
		(change.statement.chain != chain ||
			change.statement.height <= members->height))
		err = ERR_PARENT;
	if (err == ERR_OK)
		err = node_change_verify(&change, network, &members->signers);
	if (err == ERR_OK)
		apply(members, &change);
	return err;
}

bool members_has_key(const struct members *members, const struct key *key)
{
	return find_index(members, key) < members->count;
}

bool members_has_record(
	const struct members *members, const struct op_set_node *node)
{
	struct record_node record = members_record(node);
	size_t at = find_index(members, &node->node);
	if (node->role >= NODE_ALONE)
		return false; /* this change has no addresses to compare */
	struct hash hash = hash_of(&record);
	return at < members->count &&
	       hash_equal(&members->items[at].record, &hash);
}

bool members_are_trusted(const struct members *members)
{
	const struct signers *signers = &members->signers;
	size_t voters = 0;

	for (size_t i = 0; i < signers->count; i++)
		voters += signers->weights[i] > 0;
	/* A quorum of at most max_faulty voters consists of all of them. */
	return voters > members->max_faulty ||
	       (members->reset.height != 0 &&
		       signers_weight(signers, &members->survivor) > 0);
}

bool members_match(const struct members *members, const struct state *state)
{
	if (state_node_count(state) != members->count)
		return false;

	for (size_t i = 0; i < members->count; i++) {
		struct record_node node;
		state_node_at(state, i, &node);
		size_t at = find_index(members, &node.key);
		struct hash hash = hash_of(&node);
		if (at == members->count ||
			!hash_equal(&members->items[at].record, &hash) ||
			(node.role == NODE_VOTER &&
				signers_weight(&members->signers, &node.key) !=
					state_node_weight(state, &node.key)))
			return false;
	}
	return true;
}
