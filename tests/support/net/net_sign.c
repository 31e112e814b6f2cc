/* tests/support/net/net_sign.c -- finds the blocks for which a node can have a
 * certificate.
 */
#include "support/net/net.h"

#include "ledger/vote.h"

/* True if a node signed this block, or one that descends from it. */
static bool has_signed(const struct net *net, size_t at, uint32_t number)
{
	uint32_t above = net->nodes[at].signed_block;
	uint64_t height = net_block(net, number)->height;
	while (above != 0 && net_block(net, above)->height > height)
		above = net_block(net, above)->parent;
	return above == number;
}

/* True if a quorum of voters signed this block and can reach the node. */
static bool is_certified(const struct net *net, size_t at, uint32_t number)
{
	const struct net_block *block = net_block(net, number);
	bool resets = block->has_change && block->change.role == MEMBER_ALONE;
	struct net_members members =
		net_members_after(net, resets ? number : block->parent);
	size_t voters = 0, signers = 0;
	for (size_t i = 0; i < members.count; i++) {
		size_t signer = net_find(net, &members.list[i].key);
		if (members.list[i].role != MEMBER_VOTER)
			continue;
		voters++;
		signers += !net->cut[signer][at] &&
			   has_signed(net, signer, number);
	}
	return signers >= quorum_of(voters, net->max_faulty);
}

uint32_t net_newly_signed(const struct net *net, size_t at)
{
	const struct net_node *node = &net->nodes[at];
	uint64_t certified = node->certified_height > node->final
				     ? node->certified_height
				     : node->final;
	for (size_t i = 0; i < net->node_count; i++) {
		uint32_t number = net->nodes[i].signed_block;
		if (number != 0 && net_block(net, number)->height > certified &&
			is_certified(net, at, number))
			return number;
	}
	return 0;
}
