/* consensus/pow/header.c -- check headers before they enter the tree.
 *
 * The cheap checks come first and the signature last, so keeping this node busy
 * costs an attacker more than the node. Every refusal has a name and is
 * counted.
 */
#include "consensus/pow/header.h"

#include "base/check.h"
#include "consensus/pow/chain.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/peer.h"

/* Check that the header can be added to the tree. Return the fault, or
 * ENGINE_FAULTS if there is none. */
static enum engine_fault check_parent(
	const struct pow *pow, const struct header *header, pow_index parent)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t root = pow_height_of(pow, tree->root);
	/* This header is new, but all blocks of the chain up to the certified
	 * one are here. So it is on another branch. */
	if (header->height <= pow->certified.height)
		return ENGINE_FAULT_CHECKPOINT;
	if (parent != 0)
		return ENGINE_FAULTS;
	if (header->height == 1 &&
		!hash_equal(&header->parent, &pow->config.network))
		return ENGINE_FAULT_GENESIS;
	return header->height <= root ? ENGINE_FAULT_CHECKPOINT
				      : ENGINE_FAULT_PARENT;
}

/* Check the header against its ancestors: height, target and time. */
static enum engine_fault check_ancestors(const struct pow *pow,
	const struct header *header, const struct pow_field *field,
	pow_index parent)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	const struct pow_entry *parent_entry = pow_entry_at(tree, parent);
	time_ms time = (time_ms)header->time;

	if (parent_entry->block.height + 1 != header->height)
		return ENGINE_FAULT_PARENT;
	if (parent_entry->invalid)
		return ENGINE_FAULT_INVALID;
	if (parent_entry->dead)
		return ENGINE_FAULT_CHECKPOINT;
	if (field->bits !=
		pow_next_bits(&pow->config.pow, &parent_entry->block))
		return ENGINE_FAULT_TARGET;

	/* Bitcoin requires a time later than the median of eleven blocks. The
	 * contract needs a clock that always advances, so the time must also be
	 * later than the parent's. */
	if (time <= pow_tree_median(tree, parent) ||
		time <= parent_entry->block.time ||
		time > pow->wall + POW_FUTURE_MS)
		return ENGINE_FAULT_TIME;
	return ENGINE_FAULTS;
}

static enum engine_fault check_proof(
	const struct pow *pow, const struct block_ref *ref, pow_index parent)
{
	size_t field_at =
		(size_t)(ref->header.engine.data - ref->header_bytes.data);
	if (!pow_meets_target(ref->header_bytes, field_at))
		return ENGINE_FAULT_NONCE;
	/* Only voters are allowed to mine. The list of voters is certain only
	 * for the block after the tip. For other blocks this is checked when
	 * they are connected. */
	if (parent == pow->active && !pow_is_voter(pow, &ref->header.proposer))
		return ENGINE_FAULT_ROLE;
	if (block_verify(ref, &pow->config.network) != ERR_OK)
		return ENGINE_FAULT_SIGNATURE;
	return ENGINE_FAULTS;
}

static enum engine_fault check_header(
	const struct pow *pow, const struct block_ref *ref, pow_index parent)
{
	const struct header *header = &ref->header;
	enum engine_fault fault = check_parent(pow, header, parent);
	if (fault != ENGINE_FAULTS)
		return fault;
	if (header->engine.size != POW_FIELD_SIZE)
		return ENGINE_FAULT_ENCODING;
	struct pow_field field = pow_field_of(header->engine.data);
	fault = check_ancestors(pow, header, &field, parent);
	return fault != ENGINE_FAULTS ? fault : check_proof(pow, ref, parent);
}

/* Refuse a header. If its parent is missing, request the headers before it, and
 * count a fault only after POW_ORPHANS_MAX such headers in a row. */
static void refuse(struct pow *pow, struct effects *out,
	const struct block_ref *ref, enum engine_fault fault, int slot)
{
	uint64_t height = ref->header.height;
	if (fault == ENGINE_FAULT_PARENT && slot >= 0) {
		struct pow_peer *peer = &pow->peers[slot];
		peer->behind = true;
		if (++peer->orphans < POW_ORPHANS_MAX)
			return;
	}
	pow_fault(pow, out, slot, fault, height, &ref->hash);
}

/* Make sure that the tree has a free entry. If it is full, remove a leaf that
 * can never join the chain, or else the leaf with the least total work; but
 * return false if that leaf's total work is `work` or more. */
static bool make_room(
	struct pow *pow, struct effects *out, const struct number *work)
{
	struct pow_tree *tree = pow_tree_of(pow);
	pow_index worst = 0;

	if (tree->free != 0)
		return true;

	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (!entry->used || entry->first_child != 0 || entry->logged ||
			(pow_index)i == pow->connecting)
			continue;
		if (worst == 0 || entry->dead ||
			number_compare(&entry->work,
				&pow_entry_at(tree, worst)->work) < 0)
			worst = (pow_index)i;
		if (entry->dead)
			break;
	}

	if (worst == 0)
		return false;
	const struct pow_entry *entry = pow_entry_at(tree, worst);
	if (!entry->dead && number_compare(&entry->work, work) >= 0)
		return false;

	pow_drop_body(pow, out, worst);
	pow_tree_remove(tree, worst);
	return true;
}

static pow_index add(struct pow *pow, struct effects *out,
	const struct block_ref *ref, pow_index parent, int slot)
{
	struct pow_tree *tree = pow_tree_of(pow);
	const struct pow_entry *parent_entry = pow_entry_at(tree, parent);
	uint32_t bits = pow_field_of(ref->header.engine.data).bits;
	struct number work = work_of_bits(bits);
	work = number_add(&parent_entry->work, &work);
	bool leaf = parent_entry->first_child == 0 && !parent_entry->logged;

	if (!make_room(pow, out, &work) ||
		(leaf && !pow_entry_at(tree, parent)->used)) {
		pow_fault(pow, out, slot, ENGINE_FAULT_WORK, ref->header.height,
			&ref->hash);
		return 0;
	}

	pow_index at = pow_tree_add(
		tree, parent, &ref->hash, (time_ms)ref->header.time, bits);
	pow_entry_at(tree, at)->state_root = ref->header.state_root;
	return at;
}

pow_index pow_accept_header(struct pow *pow, struct effects *out,
	const struct engine_block *block, int slot)
{
	struct pow_tree *tree = pow_tree_of(pow);
	const struct block_ref *ref = &block->ref;
	uint64_t tip = pow_height_of(pow, pow->active);

	pow_index at = pow_tree_find(tree, &ref->hash);
	if (at != 0) {
		const struct pow_entry *entry = pow_entry_at(tree, at);
		if (entry->invalid || entry->dead)
			pow_fault(pow, out, slot,
				entry->invalid ? ENGINE_FAULT_INVALID
					       : ENGINE_FAULT_CHECKPOINT,
				ref->header.height, &ref->hash);
		return at;
	}

	if (ref->header.height > tip + POW_AHEAD) {
		if (slot >= 0)
			pow->peers[slot].behind = true;
		return 0; /* the header is requested again later */
	}

	pow_index parent = pow_tree_find(tree, &ref->header.parent);
	enum engine_fault fault = check_header(pow, ref, parent);
	if (fault != ENGINE_FAULTS) {
		refuse(pow, out, ref, fault, slot);
		return 0;
	}

	at = add(pow, out, ref, parent, slot);
	if (at != 0 && slot >= 0)
		pow->peers[slot].orphans = 0;
	if (at != 0 && pow->missing_certified.height == ref->header.height &&
		hash_equal(&pow->missing_certified.hash, &ref->hash))
		pow_certified(
			pow, out, pow->missing_certified.height, &ref->hash);
	return at;
}
