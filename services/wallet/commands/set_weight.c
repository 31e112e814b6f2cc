/* wallet/commands/set_weight.c -- `set-weight`: set how much a voter's vote
 * counts.
 */
#include "wallet/lookup.h"

#include <stdlib.h>

#include "text/number.h"

enum { WEIGHT_MAX = 1000000 };

static unsigned read_weight(const struct wallet *wallet)
{
	const char *text = wallet->options.args[1];
	uint64_t weight;

	if (!number_parse_whole(&weight, text) || weight > WEIGHT_MAX)
		wallet_refuse(wallet, "WEIGHT",
			"expected a number from 0 to 1000000");
	return (unsigned)weight;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	unsigned weight = read_weight(wallet);

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVERY_NODE);
	size_t at = wallet_node(wallet, wallet->options.args[0]);
	const struct perch_peer update = {
		.key = wallet->network->nodes[at].key,
		.role = PERCH_NODE_VOTER,
	};
	const struct perch_peers *peers;
	int code = ready_wait(wallet, &update, &weight, &peers);
	if (code != EXIT_GRANTED)
		return code;
	return perch_tx_set_weight(tx, &update.key, weight) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_set_weight = {
	.name = "set-weight",
	.group = GROUP_AUTHORITY,
	.summary = "set the voting weight of a node",
	.doc = "Set the voting weight of the node named NODE. WEIGHT is 0 to "
	       "1000000; a new voter has the weight 1. Only the engine bft "
	       "counts votes by weight. A voter that signs two blocks in one "
	       "round permanently loses its weight: replace it with a node "
	       "with a new key. `perch-observer --status` shows the weights. "
	       "The change is not sent if it would stop the network. The "
	       "authority must sign this.",
	.words = "NODE WEIGHT",
	.examples = "  perch-wallet set-weight green_planet 3 --config "
		    "authority.conf",
	.granted = N_("the weight has changed"),
	.write_tx = write_tx,
};
