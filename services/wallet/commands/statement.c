/* wallet/commands/statement.c -- `statement`: add up the prices of a month's
 * reservations, for an operator or for a port.
 *
 * The ledger computes the lines, and the evaluator lists them. Each one names
 * the transaction in which its operator has agreed to the price.
 */
#include "wallet/policy.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "config/duration.h"
#include "contract/prices/due.h"
#include "monitor/statement.h"
#include "service/output.h"
#include "wallet/gaps.h"

static const struct setting own[] = {
	{"month", "MONTH",
		"month in which the windows start, like 2027-01, in the local "
		"time of each port",
		NULL, true},
	{"port", "NAME", "list what operators owe this port"},
	{"wallet", "KEY",
		"list what this operator owes (default: this wallet)"},
	{"csv", NULL, "print the lines as CSV (RFC 4180), without the sums"},
	{0},
};

/* The sum for a port or an operator, or for all (`name` empty), in a currency.
 */
struct subtotal {
	char name[PERCH_NAME_MAX + 1],
		currency[sizeof(((struct perch_charge *)0)->currency)];
	struct perch_key key; /* two operators can have one name */
	uint64_t amounts[PAYMENT_DISPUTED + 1];
};

struct statement_run {
	struct wallet *wallet;
	const char *port; /* NULL: the statement of an operator */
	bool csv;
	bool has_unknown; /* the evaluator has not seen the end of a line */
	size_t count;
	struct subtotal *sums;
};

/* ---- sums ---- */

static void add_to(struct statement_run *run, const char *name,
	struct perch_key key, const struct perch_charge *charge)
{
	struct subtotal *sum = run->sums;

	while (sum != run->sums + run->count &&
		(strcmp(sum->name, name) != 0 ||
			strcmp(sum->currency, charge->currency) != 0 ||
			memcmp(&sum->key, &key, sizeof(key)) != 0))
		sum++;

	if (sum == run->sums + run->count) {
		run->sums =
			reallocarray(run->sums, run->count + 1, sizeof(*sum));
		CHECK(run->sums != NULL);
		sum = &run->sums[run->count++];
		*sum = (struct subtotal){.key = key};
		snprintf(sum->name, sizeof(sum->name), "%s", name);
		memcpy(sum->currency, charge->currency, sizeof(sum->currency));
	}

	sum->amounts[charge_payment(charge)] += charge_amount(charge);
}

static void add_up(struct statement_run *run, const struct perch_charge *charge)
{
	static const struct perch_key nobody;

	run->has_unknown |= charge_payment(charge) == PAYMENT_UNKNOWN;
	if (charge_payment(charge) > PAYMENT_DISPUTED)
		return;
	if (run->port != NULL)
		add_to(run,
			charge->operator_name[0] != '\0' ? charge->operator_name
							 : "?",
			charge->operator_key, charge);
	else
		add_to(run, charge->port, nobody, charge);
	add_to(run, "", nobody, charge);
}

static void json_sum(const struct statement_run *run, struct json *json,
	const struct subtotal *sum)
{
	json_object(json, NULL);
	if (sum->name[0] != '\0')
		json_text(json, run->port != NULL ? "operator_name" : "port",
			sum->name);
	if (sum->name[0] != '\0' && run->port != NULL)
		json_hex(
			json, "operator", view_of(&sum->key, sizeof(sum->key)));
	json_text(json, "currency", sum->currency);
	json_number(json, "due", (int64_t)sum->amounts[PAYMENT_DUE]);
	json_number(json, "open", (int64_t)sum->amounts[PAYMENT_OPEN]);
	json_number(json, "disputed", (int64_t)sum->amounts[PAYMENT_DISPUTED]);
	json_end(json);
}

static void print_sum(const struct wallet *wallet, const struct subtotal *sum)
{
	const char *space = sum->currency[0] != '\0' ? " " : "";
	printf(wallet_localize(wallet,
		       "%s: %" PRIu64 "%s%s due, %" PRIu64 "%s%s open\n"),
		sum->name[0] != '\0' ? sum->name
				     : wallet_localize(wallet, "total"),
		sum->amounts[PAYMENT_DUE], space, sum->currency,
		sum->amounts[PAYMENT_OPEN], space, sum->currency);
	if (sum->amounts[PAYMENT_DISPUTED] > 0)
		printf(wallet_localize(wallet,
			       "  and %" PRIu64
			       "%s%s disputed, for the operator and the port "
			       "to settle\n"),
			sum->amounts[PAYMENT_DISPUTED], space, sum->currency);
}

static void print_sums(
	const struct statement_run *run, const struct perch_statement *last)
{
	const struct wallet *wallet = run->wallet;
	struct json json = wallet_json();

	json_text(&json, "month", wallet_text(wallet, "month"));
	wallet_json_as_of(&json, &last->as_of);
	json_number(&json, "since", last->since);
	gaps_json(&json, last->gaps, last->gaps_count);

	for (int totals = 0; totals <= 1; totals++) {
		json_array(&json, totals ? "totals" : "sums");
		for (size_t i = 0; i < run->count; i++) {
			if ((run->sums[i].name[0] == '\0') != totals)
				continue;
			json_sum(run, &json, &run->sums[i]);
			if (!wallet->json)
				print_sum(wallet, &run->sums[i]);
		}
		json_end(&json);
	}

	if (wallet->json)
		wallet_json_print(&json);
	else if (run->count == 0)
		puts(wallet_localize(
			wallet, "nothing is due or open in this month"));
}

/* ---- lines ---- */

static void print_json(
	const struct perch_charge *charge, const struct perch_key *signer)
{
	struct json json = wallet_json();
	char when[32], evidence[EVIDENCE_SIZE];

	json_number(&json, "start", charge->start);
	json_number(&json, "end", charge->end);
	json_text(&json, "local_start",
		charge_format_time(when, charge->start, charge->start_offset));
	json_text(&json, "local_end",
		charge_format_time(when, charge->end, charge->end_offset));
	json_text(&json, "port", charge->port);
	json_text(&json, "pad", charge->pad);
	json_text(&json, "operator_name", charge->operator_name);
	json_text(&json, "aircraft", charge->aircraft);
	json_text(&json, "state", charge_state(charge));
	json_text(&json, "payment", charge_payment_name(charge));
	json_number(&json, "price", (int64_t)charge_amount(charge));
	json_text(&json, "currency", charge->currency);

	json_text(&json, "kind", charge_kind(charge));
	json_text(&json, "reason", charge_reason(charge));
	json_number(&json, "from", charge->from);
	json_number(&json, "until", charge->until);
	json_number(&json, "signed", (int64_t)charge->limit);
	if (charge_payment(charge) == PAYMENT_DISPUTED)
		json_text(&json, "evidence", charge_evidence(evidence, charge));

	json_hex(&json, "reservation",
		view_of(&charge->reservation, sizeof(charge->reservation)));
	json_hex(&json, "operator",
		view_of(&charge->operator_key, sizeof(charge->operator_key)));
	json_hex(
		&json, "transaction", view_of(&charge->tx, sizeof(charge->tx)));
	json_number(&json, "height", (int64_t)charge->height);
	json_hex(&json, "signer", view_of(signer, sizeof(*signer)));

	wallet_json_print(&json);
}

static void print_evidence(
	const struct wallet *wallet, const struct perch_charge *charge)
{
	char evidence[EVIDENCE_SIZE], id[33];

	printf(wallet_localize(wallet,
		       "    evidence: %s; see `perch-wallet history %s`\n"),
		charge_evidence(evidence, charge),
		perch_hex(
			id, &charge->reservation, sizeof(charge->reservation)));
}

static void print_charge(const struct statement_run *run,
	const struct perch_charge *charge, const struct perch_key *signer)
{
	char when[32], blocked[32], tx[33];
	if (run->wallet->json)
		print_json(charge, signer);
	else
		output_line("%s  %s/%s  %s  %-9s %8s  %-11s %-4s %8" PRIu64
			    " %s  %s",
			charge_format_time(
				when, charge->start, charge->start_offset),
			charge->port, charge->pad, charge->operator_name,
			charge_kind(charge),
			duration_format(blocked, 1000 * charge_seconds(charge)),
			charge->reason == DUE_OPEN ? charge_state(charge)
						   : charge_reason(charge),
			charge_payment_name(charge), charge_amount(charge),
			charge->currency,
			perch_hex(tx, &charge->tx, sizeof(charge->tx)));
	if (!run->wallet->json && charge_payment(charge) == PAYMENT_DISPUTED)
		print_evidence(run->wallet, charge);
}

/* ---- the command ---- */

static int print_statement(
	struct statement_run *run, struct statement_reader *reader)
{
	const struct perch_statement *last;

	do {
		struct perch_event event;
		uint64_t request;
		int code = policy_await(run->wallet,
			statement_ask(reader, run->wallet->client, &request),
			&request, &event);
		if (code != EXIT_GRANTED)
			return code;

		last = event.statement;
		for (size_t i = 0; i < last->charges_count; i++) {
			if (!run->csv)
				print_charge(run, &last->charges[i],
					&last->signers[i]);
			add_up(run, &last->charges[i]);
		}
	} while (statement_take(reader, last, run->csv ? stdout : NULL));

	if (!run->csv)
		print_sums(run, last);
	int code = gaps_check(
		run->wallet, last->gaps, last->gaps_count, reader->days);
	if (code != EXIT_GRANTED || !run->has_unknown)
		return code;
	return wallet_print_error(run->wallet, EXIT_UNKNOWN, "unknown_lines",
		wallet_localize(run->wallet,
			"the sums exclude the lines marked `unknown`, because "
			"the evaluator has no record of how they ended; see "
			"the evaluator's log for the cause"));
}

static int run_command(struct wallet *wallet)
{
	struct statement_run run = {wallet, wallet_text(wallet, "port"),
		options_flag(&wallet->options, "csv")};
	bool has_wallet = wallet_text(wallet, "wallet") != NULL;
	struct statement_reader reader = {.port = run.port};
	bool is_own = !has_wallet && run.port == NULL;

	if (has_wallet)
		reader.wallet = wallet_key(wallet, "wallet");
	if (!statement_set_month(&reader, wallet_text(wallet, "month")))
		wallet_refuse(
			wallet, "--month", "expected a month like 2027-01");
	if ((has_wallet && run.port != NULL) || (run.csv && wallet->json))
		wallet_refuse(wallet,
			run.csv && wallet->json ? "--csv --json"
						: "--port --wallet",
			"give only one of these two options");

	wallet_open(wallet, NEED_EVALUATOR | (is_own ? NEED_KEY : 0u));
	wallet_await_evaluator(wallet);
	if (is_own)
		reader.wallet = perch_self(wallet->client);

	int code = print_statement(&run, &reader);
	free(run.sums);
	return wallet_close(wallet, code);
}

const struct command command_statement = {
	.name = "statement",
	.group = GROUP_ASK,
	.summary = "list and add up the charges of a month",
	.doc = "List and add up the charges for a month's reservations, for an "
	       "operator or for a port. Each line is a period in which a pad "
	       "was blocked: a window, its extension or an overstay, including "
	       "those after a go-around and at the alternate. A line is `open` "
	       "until the window is over, and then `due`, or `void` if it "
	       "costs nothing. If the ledger cannot determine whether a charge "
	       "is due, the line is `disputed`; it is shown with its evidence, "
	       "and added up separately. Times are in the port's local time. "
	       "Each line ends with the transaction in which the operator "
	       "agreed to the price; `perch-wallet status ID --wallet SIGNER` "
	       "verifies that transaction. With --json and --csv, the output "
	       "includes the signer: the operator, or its device.",
	.examples =
		"  perch-wallet statement --month 2027-01 --config alice.conf\n"
		"  perch-wallet statement --month 2027-01 --port haneda --csv "
		"\\\n"
		"      --config haneda.conf >january.csv",
	.settings = own,
	.run = run_command,
};
