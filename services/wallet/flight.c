/* wallet/flight.c -- follow one flight on the ledger. */
#include "flight.h"

#include <string.h>

#include "company.h"
#include "destination.h"
#include "devices.h"
#include "monitor/describe.h"
#include "print/clearance_file.h"
#include "request_status.h"
#include "take_off.h"

enum {
	HEAD_MS = 2000,
	/* A port answers a request to take off for 2 minutes, and not at all if
	 * it came before the aircraft or before the pad's release. */
	RENEW_MS = 20000,
	/* Nor does it answer a nonce up to this time after an abort. */
	ABORT_MS = 5000,
	/* A late aircraft must still be able to ask for its landing. */
	DEVICE_SPARE_MS = 3600000,
	/* A port needs up to 110 s after a clearance to report that the
	   aircraft has stayed. */
	UNREPORTED_MS = 120000,
};

/* ---- printing the flight's steps ---- */

static const char *state_word(const struct wallet *wallet, unsigned state)
{
	static const char *const words[] = {NC_("state", "unknown"),
		NC_("state", "held"), NC_("state", "confirmed"),
		NC_("state", "cleared"), NC_("state", "occupied"),
		NC_("state", "overstay"), NC_("state", "contingent"),
		NC_("state", "waitlisted"), NC_("state", "released"),
		NC_("state", "cancelled"), NC_("state", "expired"),
		NC_("state", "no_show"), NC_("state", "preempted"),
		NC_("state", "revoked")};

	if (!wallet->japanese || state > PERCH_REVOKED)
		return wallet_state_name(state);
	return wallet_localize(wallet, words[state]);
}

static void print_step(
	const struct flight *flight, const struct leg *leg, const char *step)
{
	const struct perch_reservation *r = &leg->reservation;
	const struct wallet *wallet = flight->wallet;
	struct json json;
	char when[160];

	if (!wallet->json) {
		printf("%s: %s %s  %s\n",
			leg->is_arrival ? wallet_localize(wallet, "landing")
					: wallet_localize(wallet, "take-off"),
			step != NULL ? step : state_word(wallet, r->state),
			r->port,
			wallet_format_slot(when, r->pad, r->start, r->end));
		fflush(stdout);
		return;
	}
	json = wallet_json();
	json_text(&json, "leg", leg->is_arrival ? "arrival" : "departure");
	json_text(&json, "step",
		step != NULL ? "requested" : wallet_state_name(r->state));
	json_number(&json, "time", perch_now());
	json_number(&json, "nonce", (int64_t)leg->nonce);
	wallet_json_reservation(&json, "reservation", r);
	wallet_json_print(&json);
}

int flight_print_end(const struct flight *flight, int code, const char *word)
{
	const struct wallet *wallet = flight->wallet;
	const struct perch_id *id = &flight->legs[0].reservation.id;
	char hex[2 * sizeof(*id) + 1];
	struct json json;

	if (!wallet->json) {
		printf("%s: %s\n", flight->aircraft,
			code == EXIT_GRANTED
				? wallet_localize(wallet, "arrived")
			: code == EXIT_REFUSED
				? wallet_localize(
					  wallet, "the flight has ended")
				: wallet_localize(
					  wallet, "the outcome is not known"));
		if (flight->start.text != NULL) {
			puts(flight->start.text);
			printf("  %s %s\n", wallet_localize(wallet, "take-off"),
				perch_hex(hex, id, sizeof(*id)));
		}
		return code;
	}
	json = wallet_json();
	json_text(&json, "result",
		code == EXIT_GRANTED   ? "granted"
		: code == EXIT_REFUSED ? "refused"
				       : "unknown");
	json_text(&json, "code", word);
	json_text(&json, "aircraft", flight->aircraft);
	wallet_json_start(&json, &flight->start);
	wallet_json_print(&json);
	return code;
}

/* ---- the wallet's device ---- */

static void lock_out(struct flight *flight)
{
	const struct wallet *wallet = flight->wallet;
	const struct perch_reservation *landing = &flight->legs[1].reservation;
	const char *text = wallet_localize(wallet,
		"This key can no longer sign: its device was removed or has "
		"ended, or the key was replaced. "
		"Reservations stay. For an aircraft in the air, another device "
		"of the company must run `request-clearance` or `emergency`.");
	char hex[2 * sizeof(landing->id) + 1] = "";

	if (flight->is_locked_out)
		return;
	flight->is_locked_out = true;
	if (landing->port[0] != '\0')
		perch_hex(hex, &landing->id, sizeof(landing->id));

	if (!wallet->json) {
		puts(text);
		if (hex[0] != '\0')
			printf("  %s %s\n", wallet_localize(wallet, "landing"),
				hex);
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "event", "key");
	json_text(&json, "code", FLIGHT_LOCKED_OUT);
	json_text(&json, "text", text);
	json_text(&json, "landing", hex);
	wallet_json_print(&json);
}

/* Nodes, the evaluator and the ledger have one word for a key without rights.
 */
static bool refuses_key(const char *code)
{
	return strcmp(code, perch_err_name(PERCH_ERR_ROLE)) == 0;
}

void flight_note_result(struct flight *flight, const struct result *result)
{
	if (result->exit_code == EXIT_GRANTED)
		flight->is_locked_out = false;
	else if (refuses_key(result->reason))
		lock_out(flight);
}

bool flight_device_lasts(struct flight *flight, int64_t landing_end)
{
	struct wallet *wallet = flight->wallet;

	/* Without an answer, the last one counts. */
	if (perch_now() >= flight->company_at) {
		(void)company_ask(wallet);
		flight->company_at = perch_now() + FLIGHT_ASK_AGAIN_MS;
	}

	const struct perch_party_key *device = company_device(wallet);
	if (device == NULL)
		return true;
	if (!device_is_present(device)) {
		lock_out(flight);
		return false;
	}
	return device->until == 0 ||
	       device->until >= landing_end + DEVICE_SPARE_MS;
}

/* ---- following the flight ---- */

int flight_check_history(struct wallet *wallet)
{
	static const struct perch_id none;
	struct history_reader history = {.reservation = &none};

	(void)history_next(wallet, &history);
	return history_check(wallet, &history);
}

bool flight_pause_for(struct flight *flight, int64_t how_long)
{
	struct perch_event event;
	int64_t until = perch_now() + how_long;

	while (perch_now() < until) {
		perch_next(flight->wallet->client, &event, until - perch_now());
		if (event.type == PERCH_EVENT_WAKE) {
			flight->interrupted = true;
			return false;
		}
	}
	return true;
}

/* An abort's nonce is the time of its signer, who is often at this machine. One
 * that is ahead of this clock says nothing, so the block's time decides. */
static bool is_of_earlier_run(const struct flight *flight,
	const struct leg *leg, const struct perch_transition *abort)
{
	int64_t signed_at = (int64_t)abort->reservation.nonce;

	return abort->reservation.version <= leg->old_version &&
	       (signed_at > perch_now() ? abort->time : signed_at) <
		       flight->began;
}

/* True if a person must decide whether the aircraft tries again. The history
 * does not show whether the staff or their controller have revoked. */
static bool is_stop(const struct flight *flight, const struct leg *leg,
	const struct perch_transition *change)
{
	if (change->reservation.version <= leg->old_version &&
		change->time < flight->began)
		return false;
	if (!leg->is_arrival)
		return change->cause == PERCH_OP_REVOKE &&
		       change->to == PERCH_CONFIRMED;
	return change->cause == PERCH_OP_GO_AROUND &&
	       change->time > leg->moves_until &&
	       lookup_is_own_go_around(flight->wallet, change);
}

static void print_stop(const struct flight *flight, const struct leg *leg)
{
	const struct wallet *wallet = flight->wallet;
	const struct perch_id *id = &leg->reservation.id;
	const char *text = wallet_localize(wallet,
		leg->is_arrival ? N_("Your company has broken off the landing, "
				     "so `fly` does not ask again. When the "
				     "aircraft is ready to land, run:")
				: N_("The port has revoked the clearance, so "
				     "`fly` does not ask again. Call the port. "
				     "When it has released the pad, run:"));
	char hex[2 * sizeof(*id) + 1];

	perch_hex(hex, id, sizeof(*id));
	if (!wallet->json) {
		printf("%s\n  perch-wallet request-clearance %s\n", text, hex);
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "not_cleared", hex);
	json_text(&json, "text", text);
	json_text(&json, "code", leg->is_arrival ? "go_around" : "revoked");
	wallet_json_print(&json);
}

void flight_apply(struct flight *flight, struct leg *leg,
	const struct perch_transition *transition)
{
	/* A new request or an emergency is the person's decision. */
	uint64_t nonce = transition->reservation.nonce;
	if ((nonce > leg->reservation.nonce && nonce > leg->sent_nonce) ||
		transition->cause == PERCH_OP_DECLARE_EMERGENCY)
		leg->awaits_person = false;

	leg->reservation = transition->reservation;
	leg->changed = true;
	if (transition->to != PERCH_CONFIRMED ||
		transition->reservation.asked == 0)
		leg->nonce = 0;
	/* The report of the take-off voids an earlier request to land. */
	if (!leg->is_arrival)
		flight->legs[1].nonce = 0;
	if (transition->to == PERCH_OCCUPIED ||
		(transition->reservation.flags & PERCH_ON_PAD) != 0)
		leg->was_on_pad = true;
	if (transition->to == PERCH_CLEARED)
		leg->cleared_height = transition->height;
	leg->is_emergency =
		transition->to == PERCH_CONTINGENT &&
		(leg->is_emergency ||
			transition->cause == PERCH_OP_DECLARE_EMERGENCY);
	if (transition->cause == PERCH_OP_ABORT_TAKE_OFF &&
		!is_of_earlier_run(flight, leg, transition))
		flight->is_aborted = true;
	if (transition->cause == PERCH_OP_ABORT_TAKE_OFF)
		leg->aborted_at = transition->time;
	print_step(flight, leg, NULL);

	if (is_stop(flight, leg, transition)) {
		leg->awaits_person = true;
		print_stop(flight, leg);
	}
}

bool flight_read_history(struct flight *flight, struct leg *leg)
{
	struct history_reader history = {
		.reservation = &leg->reservation.id,
		.cursor = leg->cursor,
	};
	const struct perch_transition *transition;
	struct perch_transition closure = {0};

	while ((transition = history_next(flight->wallet, &history)) != NULL) {
		const struct perch_transition change = *transition;

		flight_apply(flight, leg, &change);
		if (change.cause == PERCH_OP_CLOSE_PAD)
			closure = change;
		/* The queries for its signer have replaced the page. */
		if (change.cause == PERCH_OP_GO_AROUND)
			history = (struct history_reader){
				.reservation = history.reservation,
				.cursor = history.cursor};
	}
	leg->cursor = history.cursor;
	if (history.event.failure != NULL &&
		refuses_key(history.event.failure->code))
		lock_out(flight);

	if (closure.height > flight->closure_height) {
		flight->closure_height = closure.height;
		lookup_print_closure(flight->wallet, &closure);
	}
	return history.event.type == PERCH_EVENT_HISTORY;
}

bool flight_has_left(const struct flight *flight)
{
	const struct perch_reservation *r = &flight->legs[0].reservation;

	if (r->state == PERCH_RELEASED || r->state == PERCH_CONTINGENT ||
		r->state == PERCH_EXPIRED)
		return true;
	return (r->flags & PERCH_UNREPORTED) != 0 &&
	       perch_now() >= r->until + UNREPORTED_MS;
}

/* An abort refuses the nonces up to its own time. Those of a take-off count
 * from the flight's beginning, so none can undo an abort that was not read yet.
 */
static uint64_t next_nonce(const struct flight *flight, const struct leg *leg)
{
	uint64_t last = leg->sent_nonce > leg->reservation.nonce
				? leg->sent_nonce
				: leg->reservation.nonce;
	uint64_t least =
		(uint64_t)(leg->is_arrival ? perch_now() : flight->began);

	if (!leg->is_arrival && flight->began <= leg->aborted_at + ABORT_MS)
		least = (uint64_t)(leg->aborted_at + ABORT_MS + 1);
	return last < least ? least : last + 1;
}

static bool is_request_due(
	const struct flight *flight, const struct leg *leg, int64_t now)
{
	if (leg->reservation.state != PERCH_CONFIRMED || leg->awaits_person ||
		now >= leg->reservation.end || now < leg->ask_at)
		return false;
	if (leg->is_arrival)
		return leg->nonce == 0;
	return !flight->is_aborted && (leg->nonce == 0 || now >= leg->renew_at);
}

void flight_request(struct flight *flight, struct leg *leg)
{
	struct wallet *wallet = flight->wallet;
	int64_t now = perch_now();
	bool is_renewal = leg->nonce != 0;
	struct perch_tx tx;
	struct result result;
	uint64_t request;

	if (!is_request_due(flight, leg, now))
		return;
	leg->renew_at = now + RENEW_MS;
	if (!is_renewal)
		leg->ask_at = leg->explain_at = now + FLIGHT_ASK_AGAIN_MS;

	perch_tx_start(&tx, PERCH_ALL);
	if (!leg->is_arrival)
		tx.valid_until = now + PERCH_REQUEST_VALID_MS;
	leg->sent_nonce = next_nonce(flight, leg);
	if (perch_tx_request_clearance(&tx, &leg->reservation.id,
		    leg->sent_nonce, NULL) != PERCH_OK)
		return;
	result = wallet_send(wallet, &tx, &request);
	flight_note_result(flight, &result);
	if (result.exit_code == EXIT_GRANTED)
		leg->nonce = leg->granted_nonce = leg->sent_nonce;

	/* A renewal is refused if the clearance has overtaken it. */
	if (is_renewal)
		return;
	if (result.exit_code == EXIT_GRANTED) {
		leg->uncleared = (struct uncleared){result.tx_status->height};
		print_step(flight, leg, wallet_localize(wallet, "requested"));
		return;
	}
	if (request_learn_nonce(&result, &leg->reservation.nonce))
		leg->sent_nonce = leg->reservation.nonce;
	/* Print a refusal. After a time-out, a later call tries again. */
	if (result.tx_status != NULL && !wallet->json)
		fprintf(stderr, "%s: %s: %s\n", wallet->program, result.reason,
			result.text);
}

void flight_explain_wait(struct flight *flight, struct leg *leg)
{
	struct perch_reservation live = leg->reservation;

	if (leg->nonce != 0 && !leg->is_arrival &&
		!leg->has_checked_destination) {
		leg->has_checked_destination = true;
		destination_warn(flight->wallet, &live.id, live.height);
	}
	if (leg->nonce == 0 || perch_now() < leg->explain_at)
		return;

	if (request_status_refresh(flight->wallet, &live) &&
		live.nonce == leg->nonce && live.state == PERCH_CONFIRMED &&
		live.asked == 0)
		leg->nonce = 0;
	else
		uncleared_print(flight->wallet, &leg->uncleared, &live);
	leg->explain_at = perch_now() + FLIGHT_ASK_AGAIN_MS;
}

void flight_write_clearance(struct flight *flight, struct leg *leg)
{
	const char *path = wallet_text(flight->wallet, "clearance-out");

	if (leg->cleared_height == 0)
		return;
	if (path == NULL || clearance_write(flight->wallet, leg->cleared_height,
				    &leg->reservation.id, path) == EXIT_GRANTED)
		leg->cleared_height = 0;
}

bool leg_is_unknown(const struct leg *leg)
{
	return leg->cursor.height > 0 && leg->reservation.state == 0;
}

bool leg_is_over(const struct leg *leg)
{
	return leg->reservation.state >= PERCH_RELEASED ||
	       leg_is_unknown(leg) || describe_is_ended(&leg->reservation);
}

bool flight_refresh_head(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	struct perch_node_info spare;
	struct perch_event event;
	uint64_t request;

	if (perch_now() < flight->head_at ||
		!perch_evaluator_at(wallet->client, 1, &spare))
		return true;
	if (perch_ask_head(wallet->client, false, &request) == PERCH_OK &&
		!wallet_wait(wallet, request, &event))
		return false;
	flight->head_at = perch_now() + HEAD_MS;
	return true;
}

bool flight_has_stayed(const struct flight *flight)
{
	const struct perch_reservation *r = &flight->legs[0].reservation;

	return flight->is_aborted && r->state == PERCH_CONFIRMED &&
	       (r->flags & PERCH_UNREPORTED) == 0 &&
	       r->nonce >= flight->legs[0].sent_nonce && r->asked == 0;
}

int flight_end_by_signal(struct flight *flight)
{
	const struct leg *departure = &flight->legs[0];

	if (departure->sent_nonce != 0 && !leg_is_over(departure))
		flight->start = take_off_abort_at_exit(flight->wallet,
			&departure->reservation.id, departure->sent_nonce);
	return flight_print_end(flight, EXIT_UNKNOWN, "interrupted");
}
