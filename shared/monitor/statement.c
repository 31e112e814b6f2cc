/* monitor/statement.c -- see statement.h. */
#include "monitor/statement.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "config/duration.h"
#include "contract/prices/due.h"
#include "contract/state.h"
#include "monitor/csv.h"

#define MONTH_MS (INT64_C(31) * 24 * 60 * 60 * 1000)

enum { PLACE_SIZE = 40 };

static const char header[] =
	"start,end,port,pad,operator_name,aircraft,state,payment,price,"
	"currency,reservation,operator,transaction,height,kind,reason,seconds,"
	"signed,evidence,signer,start_clock,end_clock";

/* ---- lines ---- */

static bool is_disputed(const struct perch_charge *charge)
{
	return due_is_disputed((enum due_reason)charge->reason);
}

uint64_t charge_amount(const struct perch_charge *charge)
{
	return is_disputed(charge) ? charge->limit : charge->price;
}

enum payment charge_payment(const struct perch_charge *charge)
{
	if (charge->state == RESERVATION_NONE)
		return PAYMENT_UNKNOWN;
	if (charge->reason == DUE_OPEN)
		return PAYMENT_OPEN;
	if (charge_amount(charge) == 0)
		return PAYMENT_VOID;
	return is_disputed(charge) ? PAYMENT_DISPUTED : PAYMENT_DUE;
}

const char *charge_payment_name(const struct perch_charge *charge)
{
	static const char *const words[] = {
		"due", "open", "disputed", "void", "unknown"};
	return words[charge_payment(charge)];
}

/* A reservation can leave a window, and live on in another one. */
const char *charge_state(const struct perch_charge *charge)
{
	if (charge->reason == DUE_NOT_CLEARED &&
		charge->state == RESERVATION_NO_SHOW)
		return "uncleared";
	if (charge->reason == DUE_PORT_ALONE && charge->until <= charge->from)
		return "early";
	return charge->reason != DUE_OPEN &&
			       charge->state < RESERVATION_RELEASED
		       ? "moved"
		       : listing_state_name(charge->state);
}

const char *charge_kind(const struct perch_charge *charge)
{
	static const char *const words[] = {[DUE_BOOKED] = "booked",
		[DUE_GO_AROUND] = "go_around",
		[DUE_ALTERNATE] = "alternate",
		[DUE_EXTENSION] = "extension",
		[DUE_OVERSTAY] = "overstay",
		[DUE_RECALLED] = "recalled"};

	return charge->kind < sizeof(words) / sizeof(*words)
		       ? words[charge->kind]
		       : "unknown";
}

const char *charge_reason(const struct perch_charge *charge)
{
	static const char *const words[] = {[DUE_OPEN] = "open",
		[DUE_USED] = "used",
		[DUE_NO_SHOW] = "no_show",
		[DUE_GIVEN_BACK] = "given_back",
		[DUE_PORT_ALONE] = "port_alone",
		[DUE_ASKED_LATE] = "asked_late",
		[DUE_IN_TIME] = "in_time",
		[DUE_TAKEN_AWAY] = "taken_away",
		[DUE_NOT_CLEARED] = "not_cleared",
		[DUE_EXPIRED] = "expired",
		[DUE_UNANSWERED] = "unanswered",
		[DUE_WITHDRAWN] = "withdrawn",
		[DUE_NO_TAKE_OFF] = "no_take_off",
		[DUE_UNCONFIRMED] = "unconfirmed",
		[DUE_INTERRUPTED] = "interrupted"};

	return charge->reason < sizeof(words) / sizeof(*words)
		       ? words[charge->reason]
		       : "unknown";
}

int64_t charge_seconds(const struct perch_charge *charge)
{
	return charge->until > charge->from
		       ? (charge->until - charge->from + 999) / 1000
		       : 0;
}

const char *charge_format_time(char out[32], int64_t time, unsigned offset)
{
	return offset_format(out, time, (int)offset - PERCH_OFFSET_UTC);
}

const char *charge_evidence(
	char out[EVIDENCE_SIZE], const struct perch_charge *charge)
{
	char from[32], until[32];

	out[0] = '\0';
	if (charge_payment(charge) == PAYMENT_DISPUTED)
		snprintf(out, EVIDENCE_SIZE, "%s %s/%s", charge_reason(charge),
			charge_format_time(
				from, charge->from, charge->start_offset),
			charge_format_time(
				until, charge->until, charge->end_offset));
	return out;
}

static void write_line(FILE *out, const struct perch_charge *charge,
	const struct perch_key *signer)
{
	char start[32], end[32], id[33], key[65], tx[33];
	char evidence[EVIDENCE_SIZE];

	fprintf(out, "%s,%s,",
		charge_format_time(start, charge->start, charge->start_offset),
		charge_format_time(end, charge->end, charge->end_offset));
	csv_cell(out, charge->port);
	csv_cell(out, charge->pad);
	csv_cell(out, charge->operator_name);
	csv_cell(out, charge->aircraft);
	fprintf(out, "%s,%s,%" PRIu64 ",", charge_state(charge),
		charge_payment_name(charge), charge_amount(charge));
	csv_cell(out, charge->currency);

	fprintf(out, "%s,%s,%s,%" PRIu64 ",",
		perch_hex(
			id, &charge->reservation, sizeof(charge->reservation)),
		perch_hex(key, &charge->operator_key,
			sizeof(charge->operator_key)),
		perch_hex(tx, &charge->tx, sizeof(charge->tx)), charge->height);
	fprintf(out, "%s,%s,%" PRId64 ",%" PRIu64 ",%s,%s,",
		charge_kind(charge), charge_reason(charge),
		charge_seconds(charge), charge->limit,
		charge_evidence(evidence, charge),
		perch_hex(key, signer, sizeof(*signer)));
	fprintf(out, "%s,%s\r\n",
		csv_local_time(start, charge->start,
			(int)charge->start_offset - PERCH_OFFSET_UTC),
		csv_local_time(end, charge->end,
			(int)charge->end_offset - PERCH_OFFSET_UTC));
}

/* ---- the statement ---- */

bool statement_set_month(struct statement_reader *reader, const char *text)
{
	char first[32];
	time_ms begins;

	snprintf(first, sizeof(first), "%.7s-01T00:00:00Z", text);
	if (strlen(text) != strlen("2027-01") ||
		utc_parse(first, &begins) != ERR_OK)
		return false;

	reader->days = (struct listed_days){begins, begins + MONTH_MS};
	reader->month = (unsigned)(strtoul(text, NULL, 10) * 100 +
				   strtoul(text + 5, NULL, 10));
	return true;
}

enum perch_err statement_ask(const struct statement_reader *reader,
	struct perch *client, uint64_t *request)
{
	return perch_ask_statement(client,
		reader->port == NULL ? &reader->wallet : NULL, reader->port,
		reader->month, listing_next(&reader->place), request);
}

bool statement_take(struct statement_reader *reader,
	const struct perch_statement *part, FILE *out)
{
	if (out != NULL && reader->place.size == 0)
		csv_begin(out, header);
	for (size_t i = 0; out != NULL && i < part->charges_count; i++)
		write_line(out, &part->charges[i], &part->signers[i]);

	return listing_advance(&reader->place, part->next, PLACE_SIZE);
}
