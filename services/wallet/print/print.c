/* wallet/print/print.c -- print results and errors, in English, in Japanese or
 * as JSON.
 *
 * The output never claims more than the ledger proves. It says "reserved" only
 * when the transaction is final.
 */
#include "wallet/print/print.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "gen/contract.h"
#include "wallet/names.h"
#include "monitor/describe.h"
#include "wallet/policy.h"
#include "wallet/quote.h"
#include "plan/uncleared.h"
#include "wallet/restrictions.h"
#include "calls/refusal_facts.h"
#include "client/history.h"
#include "plan/stop.h"
#include "service/output.h"
#include "wallet/wallet.h"

/* ---- JSON objects ---- */

struct json wallet_json(void)
{
	static char line[WALLET_LINE_MAX];
	struct json json = json_of(line, sizeof(line));

	json_object(&json, NULL);
	return json;
}

void wallet_json_print(struct json *json)
{
	enum err err;

	json_end(json);
	err = json_print(json, stdout);
	if (err == ERR_OK)
		return;
	if (err == ERR_IO)
		output_flush("perch-wallet");
	else
		fprintf(stderr, "perch-wallet: --json: %s\n", err_text(err));
	exit(EXIT_UNKNOWN);
}

static void json_slot(
	struct json *json, const char *name, const struct perch_slot *slot)
{
	json_object(json, name);
	json_text(json, "pad", slot->pad);
	json_number(json, "start", slot->start);
	json_number(json, "end", slot->end);
	json_end(json);
}

/* True if a refusal shows how the reservation is now. */
static bool shows_reservation(const struct perch_outcome *outcome)
{
	return (outcome->code == REFUSAL_MOVED ||
		       outcome->code == REFUSAL_VERSION) &&
	       outcome->port[0] != '\0';
}

void wallet_json_outcome(const struct wallet *wallet, struct json *json,
	const struct perch_outcome *outcome)
{
	json_object(json, NULL);
	json_text(json, "code", perch_refusal_name(outcome->code));
	json_text(json, "text",
		perch_refusal_text(outcome->code, wallet_language(wallet)));
	if (outcome->has_reservation)
		json_hex(json, "reservation",
			view_of(&outcome->reservation,
				sizeof(outcome->reservation)));

	if (outcome->has_slot || shows_reservation(outcome)) {
		json_text(json, "port", outcome->port);
		json_text(json, "pad", outcome->pad);
		json_number(json, "start", outcome->start);
		json_number(json, "end", outcome->end);
		json_number(json, "version", outcome->version);
		json_text(json, "state", perch_state_name(outcome->state));
		json_number(json, "until", outcome->until);
		json_number(json, "displaced", outcome->displaced);
	}

	if (outcome->has_fact) {
		json_text(json, "port", outcome->port);
		json_text(json, "pad", outcome->pad);
		json_bool(json, "incursion", outcome->incursion);
		json_bool(json, "blocked", outcome->blocked);
		json_text(json, "state", perch_state_name(outcome->state));
	}

	if (outcome->has_stop)
		json_number(json, "number", outcome->stop.number);
	if (outcome->has_closure)
		json_number(json, "number", outcome->closure.number);
	if (outcome->has_closure || outcome->has_closed) {
		json_number(json, "ended", outcome->ended);
		json_number(json, "diverted", outcome->diverted);
		json_number(json, "left", outcome->left);
	}
	if (outcome->has_quota) {
		json_number(json, "quota", outcome->quota);
		json_number(json, "used", outcome->used);
	}

	describe_policy_outcome(json, outcome);
	if (outcome->conflicts_count + outcome->free_count > 0) {
		json_array(json, "conflicts");
		for (size_t i = 0; i < outcome->conflicts_count; i++) {
			json_object(json, NULL);
			json_hex(json, "reservation",
				view_of(&outcome->conflicts[i].reservation,
					sizeof(struct perch_id)));
			json_text(json, "pad", outcome->conflicts[i].pad);
			json_number(json, "start", outcome->conflicts[i].start);
			json_number(json, "end", outcome->conflicts[i].end);
			json_text(json, "state",
				perch_state_name(outcome->conflicts[i].state));
			json_text(json, "operator",
				outcome->conflicts[i].operator_name);
			json_end(json);
		}
		json_end(json);

		json_array(json, "free");
		for (size_t i = 0; i < outcome->free_count; i++)
			json_slot(json, NULL, &outcome->free[i]);
		json_end(json);
	}

	json_end(json);
}

void wallet_json_reservation(
	struct json *json, const char *name, const struct perch_reservation *r)
{
	json_object(json, name);
	json_hex(json, "reservation", view_of(&r->id, sizeof(r->id)));
	json_text(json, "port", r->port);
	json_text(json, "pad", r->pad);
	json_number(json, "start", r->start);
	json_number(json, "end", r->end);

	json_hex(json, "operator",
		view_of(&r->operator_key, sizeof(r->operator_key)));
	json_text(json, "aircraft", r->aircraft);
	json_text(json, "state", wallet_state_name(r->state));
	json_number(json, "version", r->version);
	json_number(json, "until", r->until);
	json_number(json, "tier", r->tier);
	json_number(json, "asked", r->asked);

	json_bool(json, "parked", describe_is_parked(r));
	json_bool(json, "airborne", (r->flags & PERCH_AIRBORNE) != 0);
	json_bool(json, "disputed", (r->flags & PERCH_DISPUTED) != 0);
	json_bool(json, "presumed", (r->flags & PERCH_PRESUMED) != 0);
	json_bool(json, "delayed", (r->flags & PERCH_DELAYED) != 0);
	json_bool(json, "stranded", (r->flags & PERCH_STRANDED) != 0);
	json_bool(json, "unreported", (r->flags & PERCH_UNREPORTED) != 0);
	json_bool(json, "seen", (r->flags & PERCH_SEEN) != 0);
	json_bool(json, "emergency", (r->flags & PERCH_EMERGENCY) != 0);
	json_bool(json, "insists", (r->flags & PERCH_INSISTS) != 0);
	json_bool(json, "went_around", (r->flags & PERCH_WENT_AROUND) != 0);
	json_bool(json, "landed", landing_is_on_pad(r) || stop_is_vacated(r));
	json_bool(json, "unidentified", (r->flags & PERCH_UNIDENTIFIED) != 0);
	describe_terms(json, r);
	if (r->has_pair)
		json_hex(json, "pair", view_of(&r->pair, sizeof(r->pair)));
	json_number(json, "height", (int64_t)r->height);
	if (r->has_commitment)
		json_hex(json, "commitment",
			view_of(&r->commitment, sizeof(r->commitment)));
	json_end(json);
}

void wallet_json_start(struct json *json, const struct start_verdict *start)
{
	if (start->text == NULL)
		return;
	json_bool(json, "may_start", start->may_start);
	json_text(json, "advice", start->text);
}

void wallet_json_as_of(struct json *json, const struct perch_as_of *as_of)
{
	json_object(json, "as_of");
	json_number(json, "height", (int64_t)as_of->height);
	json_number(json, "time", as_of->time);
	json_hex(json, "state_root",
		view_of(&as_of->state_root, sizeof(as_of->state_root)));
	json_end(json);
}

/* ---- printing results ---- */

static const char *result_name(int code)
{
	return code == EXIT_GRANTED   ? "granted"
	       : code == EXIT_REFUSED ? "refused"
				      : "unknown";
}

/* Scripts take each reservation in the receipts of a booked flight for one of
 * its halves. So the landing of the leg before has a field of its own. */
static void json_receipts(const struct wallet *wallet, struct json *json,
	const struct result *result)
{
	const struct perch_tx_status *status = result->tx_status;
	size_t count = status == NULL ? 0 : status->op_count;
	bool has_turnaround = result->is_flight &&
			      result->exit_code == EXIT_GRANTED && count > 2;

	json_array(json, "receipts");
	for (size_t i = 0; i < result->earlier_count; i++)
		wallet_json_outcome(wallet, json, &result->earlier[i]);
	for (size_t i = 0; i < (has_turnaround ? 2 : count); i++)
		wallet_json_outcome(wallet, json,
			&status->ops[(result->first_op + i) % count]);
	json_end(json);
	if (!has_turnaround)
		return;

	const struct perch_outcome *last =
		&status->ops[result->first_op + 2 < count ? count - 1 : 0];
	json_object(json, "turnaround");
	json_hex(json, "landing",
		view_of(&last->reservation, sizeof(last->reservation)));
	json_number(json, "end", last->end);
	json_end(json);
}

static int print_json(const struct wallet *wallet, const struct result *result)
{
	static const struct perch_id no_id;
	const struct perch_tx_status *tx_status = result->tx_status;
	struct json json = wallet_json();

	if (memcmp(&result->id, &no_id, sizeof(no_id)) == 0)
		json_null(&json, "id");
	else
		json_hex(&json, "id", view_of(&result->id, sizeof(result->id)));
	json_text(&json, "status", perch_status_name(result->status));
	json_text(&json, "result", result_name(result->exit_code));
	json_text(&json, "code", result->reason);
	json_text(&json, "text", result->text);
	if (tx_status != NULL && !result->not_sent)
		json_number(&json, "height", (int64_t)tx_status->height);
	else
		json_null(&json, "height");
	json_receipts(wallet, &json, result);
	quote_json_signed(&json, result);
	if (result->cost != NULL)
		quote_json_cost(&json, result->cost);
	wallet_json_start(&json, &result->start);
	if (result->restrictions != NULL)
		restrictions_print(wallet, &json, result->restrictions);
	if (wallet->is_dry_run)
		json_bool(&json, "dry_run", true);
	if (result->valid_until > 0)
		json_number(&json, "valid_until", result->valid_until);
	if (tx_status != NULL) {
		json_bool(&json, "proved", tx_status->proved);
		json_text(&json, "chain",
			perch_chain_name(wallet->network, tx_status->chain));
	}
	wallet_json_print(&json);
	return result->exit_code;
}

static void print_outcome(
	const struct wallet *wallet, const struct perch_outcome *outcome)
{
	char hex[33], slot[160];

	if (outcome->has_slot)
		printf("  %s %s\n", outcome->port,
			wallet_format_slot(slot, outcome->pad, outcome->start,
				outcome->end));
	if (shows_reservation(outcome))
		printf(wallet_localize(
			       wallet, "  now: %s %s, %s, version %u\n"),
			outcome->port,
			wallet_format_slot(slot, outcome->pad, outcome->start,
				outcome->end),
			perch_state_name(outcome->state), outcome->version);
	if (outcome->has_stop)
		printf(wallet_localize(wallet, "  stop %u\n"),
			outcome->stop.number);
	if (outcome->has_closure)
		printf(wallet_localize(wallet, "  closure %u\n"),
			outcome->closure.number);
	policy_print_price(wallet, outcome);
	policy_print_replaced(wallet, outcome);
	if (outcome->has_reservation && !wallet->is_dry_run)
		printf("  %s %s\n",
			wallet_localize(wallet, NC_("id", "reservation")),
			perch_hex(hex, &outcome->reservation,
				sizeof(outcome->reservation)));
	if (outcome->has_quota)
		printf(wallet_localize(wallet, "  used: %u of %u pad-hours\n"),
			outcome->used, outcome->quota);
	for (size_t i = 0; i < outcome->conflicts_count; i++) {
		const struct perch_conflict *at = &outcome->conflicts[i];

		printf("  %s %s  %s  %s\n",
			wallet_localize(wallet, "conflicts with:"),
			wallet_format_slot(slot, at->pad, at->start, at->end),
			perch_hex(
				hex, &at->reservation, sizeof(at->reservation)),
			at->operator_name);
	}
	if (outcome->conflicts_count == DETAIL_SLOT_TAKEN_CONFLICTS_MAX)
		printf("  %s\n", wallet_localize(wallet,
					 "more reservations may conflict; see "
					 "perch-wallet inquire PORT --from "
					 "TIME --for TIME"));
	for (size_t i = 0; i < outcome->free_count; i++) {
		const struct perch_slot *at = &outcome->free[i];

		printf("  %s %s\n", wallet_localize(wallet, "free:"),
			wallet_format_slot(slot, at->pad, at->start, at->end));
	}
}

/* Return a sentence if a granted operation did not lead to a confirmed
 * reservation, but for example to one on the waiting list. Else return NULL. */
static const char *caveat_text(
	const struct wallet *wallet, const struct perch_tx_status *tx_status)
{
	for (size_t i = 0; i < tx_status->op_count; i++) {
		const struct perch_outcome *op = &tx_status->ops[i];

		if (op->code != 0)
			continue;
		if (op->has_slot && op->state == PERCH_HELD)
			return wallet_localize(wallet,
				"held; run `perch-wallet confirm` in "
				"time, or the reservation expires");
		if (op->has_slot && op->state == PERCH_WAITLISTED)
			return wallet_localize(wallet,
				"on the waiting list; there is no pad yet");
		if (op->has_slot && op->state == PERCH_CONTINGENT &&
			wallet->granted == NULL)
			return wallet_localize(wallet,
				"contingent: the aircraft has this pad, "
				"although others may have reserved it, too");
		if (op->has_fact && op->incursion)
			return wallet_localize(wallet,
				"recorded as an incursion; the pad is blocked");
	}
	return NULL;
}

/* Print the command that helps with a receipt's refusal, if there is one. */
static void print_helpful_command(
	const struct wallet *wallet, const struct perch_tx_status *tx_status)
{
	size_t index = tx_find_refused(tx_status);
	unsigned code = index < tx_status->op_count ? tx_status->ops[index].code
						    : tx_status->code;
	const char *command = cause_command((enum refusal)code);

	if (command != NULL)
		printf(wallet_localize(wallet, "  see: %s\n"), command);
}

static void print_receipt(
	const struct wallet *wallet, const struct result *result)
{
	const struct perch_tx_status *tx_status = result->tx_status;
	const struct command *command = wallet->command;
	char hex[33];

	if (result->exit_code == EXIT_REFUSED)
		printf("%s: %s: %s\n", wallet_localize(wallet, "refused"),
			result->reason, result->text);
	else if (wallet->is_dry_run)
		puts(wallet_localize(wallet, "would be granted now"));
	else if (result->status < PERCH_FINAL)
		printf("%s\n",
			wallet_localize(wallet, "granted, but not final yet"));
	else
		printf("%s\n",
			caveat_text(wallet, tx_status) != NULL
				? caveat_text(wallet, tx_status)
			: wallet->granted != NULL ? wallet->granted
			: command->granted == NULL
				? result->text
				: wallet_localize(wallet, command->granted));
	for (size_t i = 0; i < tx_status->op_count; i++)
		print_outcome(wallet, &tx_status->ops[i]);
	if (result->restrictions != NULL)
		restrictions_print(wallet, NULL, result->restrictions);
	if (result->exit_code == EXIT_REFUSED)
		print_helpful_command(wallet, tx_status);
	if (wallet->is_dry_run || result->not_sent) {
		puts(wallet_localize(wallet, "  nothing was sent"));
		return;
	}
	printf("  %s %s, %s, %s %" PRIu64 "\n",
		wallet_localize(wallet, "transaction"),
		perch_hex(hex, &result->id, sizeof(result->id)),
		perch_status_name(result->status),
		wallet_localize(wallet, "height"), tx_status->height);
}

/* Print an option for a shell: in quotes, unless it has only usual letters. */
static void print_option(FILE *file, const char *name, const char *value)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyz"
				    "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789_-./:@%+=,";

	fprintf(file, " --%s ", name);
	if (value[0] != '\0' && value[strspn(value, plain)] == '\0') {
		fputs(value, file);
		return;
	}
	fputc('\'', file);
	for (; *value != '\0'; value++)
		fputs(*value == '\'' ? "'\\''" : (char[2]){*value}, file);
	fputc('\'', file);
}

const char *wallet_with_settings(const struct wallet *wallet, const char *words)
{
	static const char *const same[] = {"genesis", "key", "passphrase-file",
		"node", "evaluator", "chain"};
	static char *text;
	const struct options *options = &wallet->options;
	size_t size;

	free(text);
	FILE *file = open_memstream(&text, &size);
	CHECK(file != NULL);

	fputs(words, file);
	if (options->config != NULL)
		print_option(file, "config", options->config);
	for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++) {
		if (options_was_given(options, same[i]))
			print_option(
				file, same[i], options_text(options, same[i]));
	}
	CHECK(fclose(file) == 0);
	return text;
}

/* Print why the outcome is unknown, and a command that asks again. */
static void print_unknown(
	const struct wallet *wallet, const struct result *result)
{
	char hex[33], when[64];

	if (result->not_sent) {
		fprintf(stderr, "%s: %s: %s\n",
			wallet_localize(wallet, "not sent"), result->reason,
			result->text);
		return;
	}

	fprintf(stderr, "%s: %s: %s\n",
		wallet_localize(wallet, "outcome unknown"), result->reason,
		result->text);
	if (result->valid_until > perch_now())
		fprintf(stderr,
			wallet_localize(wallet,
				"the transaction can still be included in a "
				"block until %s; if it is in no block by then, "
				"it never takes effect\n"),
			wallet_format_time(when, result->valid_until));
	else if (result->valid_until > 0)
		fprintf(stderr, "%s\n",
			wallet_localize(wallet,
				"the transaction has expired: unless it is "
				"already in a block, it never takes effect"));

	fprintf(stderr, "%s: perch-wallet status %s\n",
		wallet_localize(wallet, "ask again"),
		wallet_with_settings(wallet,
			perch_hex(hex, &result->id, sizeof(result->id))));
}

int wallet_print_result(const struct wallet *wallet, const struct result *plain)
{
	struct result hinted = names_add_hint(wallet, *plain);
	const struct result *result = &hinted;

	if (wallet->json)
		return print_json(wallet, result);
	if (result->tx_status != NULL)
		print_receipt(wallet, result);
	else if (result->exit_code == EXIT_REFUSED)
		printf("%s: %s: %s\n", wallet_localize(wallet, "refused"),
			result->reason, result->text);
	else
		print_unknown(wallet, result);

	if (result->tx_status == NULL && result->restrictions != NULL)
		restrictions_print(wallet, NULL, result->restrictions);
	if (result->start.text != NULL)
		puts(result->start.text);
	return result->exit_code;
}

void wallet_print_reverted(
	const struct wallet *wallet, const struct perch_tx_status *tx_status)
{
	struct result result = {
		.id = tx_status->id,
		.status = tx_status->status,
		.exit_code = EXIT_UNKNOWN,
		.reason = "reverted",
		.text = wallet_localize(wallet,
			"the transaction's block was reverted; the "
			"transaction waits for another block"),
		.tx_status = tx_status,
	};
	char hex[33];

	if (wallet->json) {
		print_json(wallet, &result);
		return;
	}
	printf("%s: %s\n  %s %s, %s %" PRIu64 "\n",
		wallet_localize(wallet, "reverted"), result.text,
		wallet_localize(wallet, "transaction"),
		perch_hex(hex, &tx_status->id, sizeof(tx_status->id)),
		wallet_localize(wallet, "height"), tx_status->height);
	fflush(stdout);
}

/* Return a sentence about a transaction that no node has found. */
static const char *missing_text(
	const struct wallet *wallet, const struct perch_tx_status *tx_status)
{
	static char text[400];
	char when[64];

	if (tx_status->since == 1) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"the ledger does not have this transaction as "
				"of its last block, made at %s; if the "
				"transaction expired before that time, it "
				"never takes effect. Transactions expire at "
				"most five minutes after they are signed"),
			wallet_format_time(when, tx_status->as_of_time));
		return text;
	}
	if (tx_status->since == 0)
		return wallet_localize(wallet,
			"no responding node has this transaction, and "
			"none reports whether it has all old blocks; "
			"try again later");
	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"no responding node has blocks from before %s, and no "
			"later block has this transaction; try again when a "
			"node that keeps more blocks is up"),
		wallet_format_time(when, tx_status->since));
	return text;
}

struct result wallet_result_of(
	const struct wallet *wallet, const struct perch_tx_status *tx_status)
{
	struct result result = {
		.id = tx_status->id,
		.status = tx_status->status,
		.exit_code = EXIT_UNKNOWN,
		.reason = "received",
		.text = wallet_localize(wallet,
			"a node has received the transaction; it is in "
			"no block yet"),
	};
	unsigned code = tx_status->code;
	const char *words = NULL;
	if (tx_status->status == PERCH_UNKNOWN) {
		result.reason =
			tx_status->since == 1 ? "not_found" : OLD_BLOCKS;
		result.text = missing_text(wallet, tx_status);
	}
	if (!tx_status->has_receipt)
		return result;
	/* An operation is "rolled_back" because another one was refused: report
	 * that refusal. */
	for (size_t i = 0; i < tx_status->op_count; i++) {
		unsigned other = tx_status->ops[i].code;

		if (other != 0 && (code == 0 || strcmp(perch_refusal_name(code),
							"rolled_back") == 0)) {
			code = other;
			words = policy_refusal_text(wallet, &tx_status->ops[i]);
		}
	}
	result.tx_status = tx_status;
	result.exit_code = code == 0 ? EXIT_GRANTED : EXIT_REFUSED;
	result.reason = perch_refusal_name(code);
	result.text = words != NULL ? words
				    : perch_refusal_text(
					      code, wallet_language(wallet));
	return result;
}

int wallet_print_error(const struct wallet *wallet, int code, const char *word,
	const char *text)
{
	struct result result = names_add_hint(wallet,
		(struct result){
			.exit_code = code, .reason = word, .text = text});

	if (wallet->json)
		return print_json(wallet, &result);
	fprintf(stderr, "%s: %s: %s\n", wallet->program, result.reason,
		result.text);
	return code;
}

/* A request that has failed in any other way may succeed later. */
static int exit_code_of(enum perch_err err)
{
	return err == PERCH_ERR_NOT_FOUND || err == PERCH_ERR_ROLE ||
			       err == PERCH_ERR_CHAIN
		       ? EXIT_REFUSED
		       : EXIT_UNKNOWN;
}

int wallet_print_failure(
	const struct wallet *wallet, const struct perch_event *event)
{
	return wallet_print_error(wallet, exit_code_of(event->err),
		event->failure->code,
		wallet_failure_text(wallet, event->err, event->failure));
}

int wallet_print_call_error(const struct wallet *wallet)
{
	const struct perch_error *error = &wallet->call.error;
	int code = error->kind == PERCH_INVALID || error->kind == PERCH_FILE
			   ? EXIT_USAGE
		   : error->err != PERCH_OK       ? exit_code_of(error->err)
		   : error->kind == PERCH_REFUSED ? EXIT_REFUSED
						  : EXIT_UNKNOWN;

	return wallet_print_error(
		wallet, code, error->code, wallet_error_text(wallet, error));
}

int wallet_print_not_found(const struct wallet *wallet, const char *text)
{
	return wallet_print_error(wallet, EXIT_REFUSED,
		perch_err_name(PERCH_ERR_NOT_FOUND),
		wallet_localize(wallet, text));
}

const char *wallet_open_request_text(
	const struct wallet *wallet, const struct perch_reservation *r)
{
	return r->movement == PERCH_ARRIVAL
		       ? wallet_localize(wallet, "a request to land is open")
		       : wallet_localize(wallet,
				 "a request is open: the aircraft may "
				 "start, stay clear");
}

const char *wallet_no_show_text(
	const struct wallet *wallet, const struct perch_reservation *r)
{
	if (r->state != PERCH_NO_SHOW)
		return NULL;
	if (r->movement == PERCH_ARRIVAL && r->has_pair)
		return wallet_localize(wallet, "ended with its take-off");
	return r->asked != 0 ? wallet_localize(wallet,
				       "ended without an answer from the port")
			     : NULL;
}

void wallet_print_reservation(
	const struct wallet *wallet, const struct perch_reservation *r)
{
	char hex[33], slot[160];

	output_line("  %s  %s %s  %s%s%s",
		perch_hex(hex, &r->id, sizeof(r->id)), r->port,
		wallet_format_slot(slot, r->pad, r->start, r->end),
		wallet_state_word(r), r->aircraft[0] == '\0' ? "" : "  ",
		r->aircraft);
	quote_print_terms(wallet, r);
	if (describe_is_parked(r))
		output_line("    %s",
			wallet_localize(wallet, "the aircraft is parked"));
	if (describe_is_ended(r))
		output_line("    %s",
			wallet_localize(wallet,
				"the flight has ended; if the aircraft is "
				"still flying, declare an emergency"));
	if ((r->flags & PERCH_EMERGENCY) != 0)
		output_line("    %s",
			wallet_localize(wallet, "an emergency is declared"));
	if ((r->flags & PERCH_UNIDENTIFIED) != 0 && r->state < PERCH_RELEASED)
		output_line("    %s",
			wallet_localize(wallet, "the port has seen a landing, "
						"but has not identified "
						"the aircraft; if it is still "
						"in the air, request a "
						"clearance again"));
	if (uncleared_is_asking(r))
		output_line("    %s", wallet_open_request_text(wallet, r));
	if (wallet_no_show_text(wallet, r) != NULL)
		output_line("    %s", wallet_no_show_text(wallet, r));

	if ((r->flags & PERCH_DISPUTED) != 0)
		output_line("    %s",
			wallet_localize(wallet,
				"a port reports that this aircraft is on the "
				"ground at that port; if the report is true, "
				"cancel this reservation"));
	else if ((r->flags & (PERCH_AIRBORNE | PERCH_UNREPORTED)) != 0)
		output_line(
			"    %s", wallet_localize(wallet,
					  "the aircraft may be in the air"));
	else if ((r->flags & PERCH_STRANDED) != 0)
		output_line("    %s",
			wallet_localize(wallet,
				"this flight has lost its landing reservation; "
				"reserve another landing"));
}

void wallet_print_transition(
	const struct wallet *wallet, const struct perch_transition *transition)
{
	struct json json;
	char when[64];

	if (!wallet->json) {
		printf("%s  %s -> %s\n",
			wallet_format_time(when, transition->time),
			perch_state_name(transition->from),
			wallet_state_word(&transition->reservation));
		wallet_print_reservation(wallet, &transition->reservation);
		if (transition->cause == PERCH_OP_STOP_PAD)
			output_line("    %s",
				wallet_localize(wallet, "the port's staff have "
							"stopped the pad"));
		return;
	}
	json = wallet_json();
	json_number(&json, "sequence", (int64_t)transition->sequence);
	json_number(&json, "height", (int64_t)transition->height);
	json_number(&json, "time", transition->time);
	json_text(&json, "from", perch_state_name(transition->from));
	json_text(&json, "to", wallet_state_name(transition->to));
	json_number(&json, "cause", transition->cause);
	wallet_json_reservation(&json, "reservation", &transition->reservation);
	wallet_json_print(&json);
}
