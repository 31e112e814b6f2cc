/* wallet/commands/proposals.c -- `proposals`: list the changes that wait for
 * more keys of the authority.
 */
#include "wallet/policy.h"

#include <stdio.h>

#include "service/op_text.h"
#include "service/output.h"

static struct perch_tx copy; /* too large for the stack */

static const char *text_of(char out[OP_TEXT_SIZE], const struct perch_op *op)
{
	return op_text(out, op->kind, view_of(op->body.data, op->body.size));
}

static void print_proposal(const struct wallet *wallet,
	const struct perch_proposal *proposal, unsigned needed)
{
	char text[OP_TEXT_SIZE], hex[65], when[64];
	printf(wallet_localize(wallet, "%zu of %u keys have approved; the "
				       "proposal expires at %s\n"),
		proposal->approvers_count, needed,
		wallet_format_time(when, proposal->until));

	for (size_t i = 0; i < proposal->ops_count; i++)
		printf("  %s\n", text_of(text, &proposal->ops[i]));
	if (proposal->op_count == 0)
		puts(wallet_localize(wallet,
			"  the evaluator does not have the block with "
			"this proposal's operations; ask the holder of "
			"a key that has approved it"));
	else if (proposal->ops_count < proposal->op_count)
		printf(wallet_localize(wallet, "  and %zu more operations\n"),
			proposal->op_count - proposal->ops_count);

	for (size_t i = 0; i < proposal->approvers_count; i++)
		output_line("  %s %s %s", wallet_localize(wallet, "agreed:"),
			proposal->approvers[i].name,
			perch_hex(hex, &proposal->approvers[i].key,
				sizeof(struct perch_key)));

	if (proposal_copy(&copy, proposal))
		printf("  %s perch-wallet approve %s\n",
			wallet_localize(wallet, "to agree:"),
			wallet_with_settings(
				wallet, perch_hex(hex, &proposal->hash,
						sizeof(proposal->hash))));
	else
		puts(wallet_localize(wallet, "  to approve, run the same "
					     "command as the first key did"));
	printf("  %s perch-wallet withdraw %s\n",
		wallet_localize(wallet, "to take back your approval:"),
		wallet_with_settings(wallet, perch_hex(hex, &proposal->hash,
						     sizeof(proposal->hash))));
}

static void json_proposal(
	struct json *json, const struct perch_proposal *proposal)
{
	char text[OP_TEXT_SIZE];

	json_object(json, NULL);
	json_hex(
		json, "hash", view_of(&proposal->hash, sizeof(proposal->hash)));
	json_bool(json, "approvable", proposal_copy(&copy, proposal));
	json_number(json, "until", proposal->until);

	json_array(json, "approvers");
	for (size_t i = 0; i < proposal->approvers_count; i++) {
		const struct perch_approver *at = &proposal->approvers[i];
		json_object(json, NULL);
		json_text(json, "name", at->name);
		json_hex(json, "key", view_of(&at->key, sizeof(at->key)));
		json_end(json);
	}
	json_end(json);

	json_number(json, "op_count", proposal->op_count);
	json_array(json, "ops");
	for (size_t i = 0; i < proposal->ops_count; i++)
		json_text(json, NULL, text_of(text, &proposal->ops[i]));
	json_end(json);
	json_end(json);
}

static void print_all(
	const struct wallet *wallet, const struct perch_proposals *all)
{
	if (wallet->json) {
		struct json json = wallet_json();
		wallet_json_as_of(&json, &all->as_of);
		json_number(&json, "needed", all->needed);
		json_array(&json, "proposals");
		for (size_t i = 0; i < all->waiting_count; i++)
			json_proposal(&json, &all->waiting[i]);
		json_end(&json);
		wallet_json_print(&json);
		return;
	}

	if (all->waiting_count == 0)
		printf(wallet_localize(wallet,
			       "no proposal is pending; approvals "
			       "required for a change: %u\n"),
			all->needed);
	for (size_t i = 0; i < all->waiting_count; i++)
		print_proposal(wallet, &all->waiting[i], all->needed);
}

static int run_command(struct wallet *wallet)
{
	struct perch_event event;
	uint64_t request;
	wallet_open(wallet, NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	int code = policy_await(wallet,
		perch_ask_proposals(wallet->client, &request), &request,
		&event);
	if (code == EXIT_GRANTED)
		print_all(wallet, event.proposals);
	return wallet_close(wallet, code);
}

const struct command command_proposals = {
	.name = "proposals",
	.group = GROUP_ASK,
	.summary = "list the changes that wait for more approvals",
	.doc = "List the proposed changes that still need approvals from keys "
	       "of the authority (see set-approvals): the operations, the keys "
	       "that have approved, and the expiry time. To approve a "
	       "proposal, run the `approve` command that is shown with it, "
	       "with your own key. Proposing a corrected change does not "
	       "cancel the wrong proposal: take your approval back with the "
	       "`withdraw` command. Each key can have two proposals of its own "
	       "pending; a third is refused.",
	.examples = "  perch-wallet proposals --config authority.conf",
	.run = run_command,
};
