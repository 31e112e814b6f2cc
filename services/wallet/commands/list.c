/* wallet/commands/list.c -- `list`: list the live reservations
 * of the wallet's company.
 */
#include "wallet/own.h"

#include <stdio.h>

#include "plan/grow.h"

/* A waitlisted reservation has no proof, so its record comes from its history.
 */
static bool fetch_waitlisted(struct own_list *list)
{
	struct plan_need *needs = NULL;
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		if (list->lines[i].state == PERCH_WAITLISTED)
			*APPEND(needs, count) =
				(struct plan_need){PLAN_NEED_RESERVATION,
					.id = list->lines[i].reservation};
	}
	if (count > 0)
		fetch_needs(&list->fetch, needs, count);
	free(needs);
	return !list->fetch.has_failed;
}

static void print_list(const struct wallet *wallet, const struct own_list *list)
{
	struct json json = wallet_json();

	json_array(&json, "reservations");
	for (size_t i = 0; i < list->count; i++) {
		const struct perch_reservation *r = plan_find_own(
			list->fetch.facts, &list->lines[i].reservation);

		/* Any state but "waitlisted" needs a proof. */
		if (r == NULL ||
			(r->state != PERCH_WAITLISTED &&
				!plan_has_proved(list->fetch.facts, &r->id)))
			continue;
		if (wallet->json)
			wallet_json_reservation(&json, NULL, r);
		else
			wallet_print_reservation(wallet, r);
	}
	json_end(&json);

	if (wallet->json)
		wallet_json_print(&json);
	else if (list->count == 0 && list->role > PERCH_ROLE_OPERATOR)
		puts(wallet_localize(wallet,
			"this key belongs to no operator; to list the "
			"reservations at a port, run `perch-wallet "
			"inquire PORT`"));
	else if (list->count == 0)
		puts(wallet_localize(wallet, "you have no live reservations"));
}

static int run_command(struct wallet *wallet)
{
	struct own_list list;
	int code = own_list_read(&list, wallet, NULL, true);

	if (code == EXIT_GRANTED && !fetch_waitlisted(&list))
		code = wallet_print_call_error(wallet);
	if (code == EXIT_GRANTED)
		print_list(wallet, &list);
	own_list_close(&list);
	return wallet_close(wallet, code);
}

const struct command command_list = {
	.name = "list",
	.group = GROUP_ASK,
	.summary = "list your live reservations",
	.doc = "List the live reservations of your company in order of start, "
	       "including those on a waiting list. Each reservation that has a "
	       "slot is verified with a proof from the ledger. There is no "
	       "proof that the evaluator's list is complete. In other "
	       "commands, the first 8 digits of an id are enough.",
	.examples = "  perch-wallet list",
	.run = run_command,
};
