/* wallet/commands/set_engine.c -- `set-engine`: let another engine make the
 * blocks.
 */
#include "wallet/lookup.h"
#include "wallet/policy.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/host.h"
#include "config/engine_names.h"
#include "gen/contract.h"
#include "ledger/block.h"

static const struct setting own[] = {
	{"at", "HEIGHT",
		"last block of the present engine (default: 10 blocks from "
		"now)"},
	{0},
};

static unsigned read_engine(const struct wallet *wallet)
{
	const char *name = wallet->options.args[0];
	unsigned engine = engine_number(name);

	if (engine == CHAIN_POW)
		wallet_refuse(wallet, "ENGINE",
			"a network cannot switch to or from pow; use raft, bft "
			"or etcd");
	if (engine == CHAINS)
		wallet_refuse(wallet, "ENGINE", "expected raft, bft or etcd");
	return engine;
}

/* Write the sentence to print when the plan is final. height 0: the present
 * engine stays. */
static void announce(struct wallet *wallet, unsigned engine, uint64_t height)
{
	static char text[300];

	wallet->granted = text;
	if (height == 0) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"no change is planned any more; the "
				"engine %s stays in use"),
			engine_name(engine));
		return;
	}
	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"after block %" PRIu64 ", the engine %s makes the "
			"blocks if every node can run it; "
			"`perch-observer --status` shows whether it does"),
		height, engine_name(engine));
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	unsigned engine = read_engine(wallet), present = CHAINS;
	const struct perch_chain_status *chain = NULL;
	uint64_t height = 0;

	if (wallet_text(wallet, "at") != NULL)
		height = options_number(
			&wallet->options, "at", 1, INT64_MAX >> 10);
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	for (size_t i = 0; chain == NULL && i < wallet->network->node_count;
		i++)
		chain = lookup_status(wallet, i);
	if (chain != NULL)
		present = (unsigned)perch_status_number(chain, "engine");

	if (engine == present && height == 0)
		height = 1; /* ignored, but the same for all keys */
	int code = height == 0 ? lookup_planned_height(wallet, &height)
			       : EXIT_GRANTED;
	if (code != EXIT_GRANTED)
		return code;
	announce(wallet, engine, engine == present ? 0 : height);
	return perch_tx_set_engine(tx, engine, height) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

/* With several keys, the height can be that of another key's proposal. */
static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct result result = proposal_send(wallet, tx);
	struct op_set_engine op;

	if (wallet->has_default_height &&
		op_set_engine_decode(&op,
			view_of(tx->ops[0].body, tx->ops[0].size)) == ERR_OK)
		announce(wallet, (unsigned)op.engine, op.height);
	return wallet_finish(wallet, tx, &result);
}

const struct command command_set_engine = {
	.name = "set-engine",
	.group = GROUP_AUTHORITY,
	.summary = "switch to another consensus engine",
	.doc = "Change the engine that makes the blocks, without a pause: "
	       "raft, bft or etcd. Each node that can run the new engine "
	       "reports that on the ledger automatically. The change is "
	       "dropped if any node has not reported this by the last block of "
	       "the present engine, or if a voter's weight is not 1 and the "
	       "new engine is not bft; the ledger then continues with the "
	       "present engine. `perch-observer --status` shows which engine "
	       "makes the blocks. Give the present engine to cancel a planned "
	       "change. The authority must sign this. If several keys must "
	       "sign, the default height leaves them about ten minutes at the "
	       "present rate of blocks.",
	.words = "ENGINE",
	.examples = "  perch-wallet set-engine bft --config authority.conf",
	.settings = own,
	.write_tx = write_tx,
	.submit = submit,
};
