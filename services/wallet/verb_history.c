/* wallet/verb_history.c -- `history`: print every state change of a
 * reservation, a wallet or a port, oldest first.
 */
#include "lookup.h"

#include <stdio.h>

static const struct setting own[] = {
	{"port", "NAME", "list the changes at this port"},
	{"wallet", "KEY", "list the changes of this wallet (public key)"},
	{0},
};

static int run_verb(struct wallet *wallet)
{
	struct history_reader history = {.port = wallet_text(wallet, "port")};
	const struct perch_move *move;
	struct perch_move closure = {0};
	struct perch_reservation last = {0};
	struct perch_key key;
	struct perch_id id;
	int code, subjects;
	char when[64];

	if (wallet->options.arg_count == 1) {
		id = wallet_id(wallet, wallet->options.args[0]);
		history.reservation = &id;
	}
	if (wallet_text(wallet, "wallet") != NULL) {
		key = wallet_key(wallet, "wallet");
		history.wallet = &key;
	}

	subjects = (history.reservation != NULL) + (history.wallet != NULL) +
		   (history.port != NULL);
	if (subjects > 1)
		wallet_refuse(wallet, "ID --port --wallet",
			"one of them at a time", "どれか一つにしてください");

	wallet_open(wallet,
		NEED_EVALUATOR | (subjects == 0 ? (unsigned)NEED_KEY : 0));
	wallet_await_evaluator(wallet);
	if (subjects == 0) {
		key = perch_self(wallet->client);
		history.wallet = &key;
	}

	while ((move = history_next(wallet, &history)) != NULL) {
		wallet_print_move(wallet, move);
		last = move->reservation;
		if (move->cause == PERCH_OP_CLOSE_PAD)
			closure = *move;
	}
	if (history.reservation != NULL && !wallet->json) {
		lookup_print_closure(wallet, &closure);
		uncleared_print(wallet, &(struct uncleared){0}, &last);
	}

	if (history.event.type == PERCH_EVENT_NONE) /* no query was sent */
		wallet_refuse(wallet, "--port",
			"a name is 1 to 32 letters, digits, _ or -",
			"名前は英数字と _ - で1から32文字です");

	code = history_check(wallet, &history);
	if (code == EXIT_GRANTED && history.after == 0 &&
		history.reservation != NULL)
		code = lookup_print_not_found(wallet, &history);
	else if (code == EXIT_GRANTED && history.after == 0 && !wallet->json)
		puts(history.since == 1
				? wallet_localize(wallet,
					  "nothing has happened yet",
					  "まだ何もありません")
				: wallet_localize(wallet,
					  "the evaluator has no changes",
					  "評価器に変更の記録はありません"));

	if (code == EXIT_GRANTED && history.since > 1)
		fprintf(stderr,
			wallet_localize(wallet,
				"The evaluator has no blocks from before %s: "
				"older changes are missing.\n",
				"評価器には %s より前のブロックがなく、"
				"それより古い変更は表示されません。\n"),
			wallet_format_time(when, history.since));
	return wallet_close(wallet, code);
}

const struct verb verb_history = {
	.name = "history",
	.group = GROUP_ASK,
	.summary = "list the state changes of reservations",
	.doc = "List every state change of one reservation (ID), of a port, "
	       "or of a wallet's reservations, oldest first. Without any of "
	       "them, list those of this wallet.",
	.words = "[ID]",
	.examples = "  perch-wallet history --config alice.conf\n"
		    "  perch-wallet history --port haneda --json",
	.settings = own,
	.run = run_verb,
};
