/* wallet/ids.c -- reads an id, or completes its prefix.
 *
 * A faulty evaluator can hide the reservation that the user means, and offer
 * another one with the same prefix. Any operator can make such a reservation by
 * trying ids. So the wallet signs only for a reservation that is proved to be
 * its company's, and for a prefix that two of those have only by a rare chance.
 */
#include "own.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ID_DIGITS = 32, QUERY_DIGITS_MIN = 4, SIGNING_DIGITS_MIN = 8 };

static bool only_reads(const struct wallet *wallet)
{
	return wallet->command->group == GROUP_ASK ||
	       strcmp(wallet->command->name, "places") == 0;
}

/* Copy the digits of a prefix like 5f0c12ab or 5f0c12ab..., or exit. */
static void read_prefix(
	const struct wallet *wallet, char out[ID_DIGITS], const char *text)
{
	enum command_group group = wallet->command->group;
	size_t size = strspn(text, "0123456789abcdefABCDEF");
	size_t least =
		only_reads(wallet) ? QUERY_DIGITS_MIN : SIGNING_DIGITS_MIN;
	const char *rest = text + size;
	char why[400];

	if (group == GROUP_CONTROL || group == GROUP_AUTHORITY)
		wallet_refuse(wallet, text,
			"an id is 32 hex digits, and this command needs all of "
			"them; copy the id from `perch-wallet inquire PORT`");

	if (size < least || size >= ID_DIGITS ||
		(*rest != '\0' && strcmp(rest, "...") != 0 &&
			strcmp(rest, "\u2026") != 0)) {
		snprintf(why, sizeof(why),
			wallet_localize(wallet,
				"an id is 32 hex digits; give at least the "
				"first %zu, from `perch-wallet list`"),
			least);
		wallet_refuse(wallet, text, why);
	}
	memcpy(out, text, size);
	out[size] = '\0';
}

/* Print an error about a prefix, and the reservations that have the prefix. */
static int print_candidates(const struct wallet *wallet,
	const struct own_list *list, const char *prefix, const char *code,
	const char *why)
{
	char text[600], hex[ID_DIGITS + 1], slot[160];

	snprintf(text, sizeof(text), "%s: %s", prefix,
		wallet_localize(wallet, why));
	wallet_print_error(wallet, EXIT_REFUSED, code, text);

	for (size_t i = 0; i < list->count; i++) {
		const struct perch_logged_flight *line = &list->lines[i];

		fprintf(stderr, "  %s  %s %s  %s\n",
			perch_hex(hex, &line->reservation,
				sizeof(line->reservation)),
			line->port,
			wallet_format_slot(
				slot, line->pad, line->start, line->end),
			wallet_state_name(line->state));
	}
	return EXIT_REFUSED;
}

/* Only the evaluator reports a device's company. If that is false, the ledger
 * refuses the operation. But `go-around` also serves a port's staff, whose
 * operations it would grant. */
static bool may_sign(const struct wallet *wallet, const struct own_list *list)
{
	const struct perch_id *id = &list->lines->reservation;

	return plan_has_proved(list->fetch.facts, id) &&
	       (strcmp(wallet->command->name, "go-around") != 0 ||
		       memcmp(&plan_find_own(list->fetch.facts, id)
				       ->operator_key,
			       &wallet->company.self,
			       sizeof(struct perch_key)) == 0);
}

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int check_matches(const struct wallet *wallet,
	const struct own_list *list, const char *prefix)
{
	if (list->count == 0)
		return print_candidates(wallet, list, prefix, "not_found",
			N_("none of your company's live reservations, or those "
			   "of the last two days, has this prefix; see "
			   "`perch-wallet list`. For a transaction or "
			   "any other reservation, give all 32 digits"));
	if (list->count > 1)
		return print_candidates(wallet, list, prefix, "several",
			N_("several of your reservations have this prefix; "
			   "give more digits"));
	if (!only_reads(wallet) && !may_sign(wallet, list))
		return print_candidates(wallet, list, prefix, "whole_id",
			N_("the wallet cannot verify that this reservation is "
			   "live and belongs to you; check the reservation, "
			   "and give all 32 digits of its id"));
	return EXIT_GRANTED;
}

struct perch_id wallet_id(struct wallet *wallet, const char *text)
{
	static char whole[OPTIONS_ARGS_MAX][ID_DIGITS + 1];
	char prefix[ID_DIGITS];
	struct own_list list;
	struct perch_id id;

	if (perch_unhex(&id, sizeof(id), text) == PERCH_OK)
		return id;
	read_prefix(wallet, prefix, text);

	int code = own_list_read(&list, wallet, prefix, !only_reads(wallet));
	if (code == EXIT_GRANTED)
		code = check_matches(wallet, &list, prefix);
	if (code == EXIT_GRANTED)
		id = list.lines->reservation;
	own_list_close(&list);
	if (code != EXIT_GRANTED)
		exit(wallet_close(wallet, code));

	for (size_t i = 0; i < wallet->options.arg_count; i++) {
		if (wallet->options.args[i] == text)
			wallet->options.args[i] =
				perch_hex(whole[i], &id, sizeof(id));
	}
	return id;
}
