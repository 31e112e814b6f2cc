/* wallet/commands/members.c -- `members`: show the last change in a file
 * GENESIS.members.
 *
 * Neither bytes nor heights show which of two files is newer. Two proofs of one
 * change can have other signers, and a reset can give up a higher block.
 */
#include "wallet/wallet.h"

#include <inttypes.h>
#include <stdio.h>

#include "client/convert.h"
#include "client/members.h"

/* Find the last change that the members before it have signed. */
static bool find_last(struct node_change *out, struct perch_network *network,
	const struct member_changes *file)
{
	struct hash id = write_hash(&network->id);
	struct node_change change;
	struct view certified;
	size_t cursor = 0;

	while (member_changes_next(file, &cursor, &certified) &&
		node_change_open(&change, certified, &id) == ERR_OK &&
		members_check(network, (unsigned)change.statement.chain,
			certified, &change) == ERR_OK) {
		members_apply(network, &change);
		*out = change;
	}
	return network->changed > 0;
}

static void print_change(struct wallet *wallet, const struct node_change *last)
{
	char when[64];

	if (!wallet->json) {
		printf(wallet_localize(wallet,
			       "the last change is in block %" PRIu64
			       " of %s\n"),
			last->statement.height,
			wallet_format_time(when, last->time));
		return;
	}

	struct json json = wallet_json();
	json_number(&json, "height", (int64_t)last->statement.height);
	json_number(&json, "time", last->time);
	wallet_json_print(&json);
}

static int run_command(struct wallet *wallet)
{
	static struct perch_network network;
	const char *path = wallet->options.args[0];
	struct node_change last = {0};
	struct member_changes file;

	crypto_start();
	wallet_read_genesis(wallet, &network, 0);
	member_changes_read(&file, path);
	bool is_found = find_last(&last, &network, &file);
	member_changes_free(&file);

	if (!is_found)
		wallet_refuse(wallet, path,
			"cannot read a membership change of this network from "
			"the file; check the path and --genesis");
	print_change(wallet, &last);
	return EXIT_GRANTED;
}

const struct command command_members = {
	.name = "members",
	.group = GROUP_AUTHORITY,
	.summary = "show the last change in a members file",
	.doc = "Show the block and the time of the last valid membership "
	       "change in FILE, which is a copy of GENESIS.members. If you "
	       "have two copies, keep the copy with the later time. This "
	       "command works offline.",
	.words = "FILE",
	.examples = "  perch-wallet members genesis.zpl.members --genesis "
		    "genesis.zpl",
	.run = run_command,
};
