/* wallet/request_status.c -- the outcome of a request for a clearance. */
#include "request_status.h"

#include <stdio.h>
#include <string.h>

/* perch-controller answers no older request to take off. */
enum { TAKE_OFF_REQUEST_MS = 120000 };

bool request_status_refresh(struct wallet *wallet, struct perch_reservation *r)
{
	struct perch_event event;
	uint64_t request;

	if (r->state != PERCH_CONFIRMED &&
		(r->state != PERCH_CONTINGENT ||
			(r->flags & PERCH_EMERGENCY) == 0))
		return true;
	if (perch_timetable(wallet->client, r->port, r->start, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_TIMETABLE)
		return false;

	const struct perch_reservation *live =
		history_find_live(event.timetable, &r->id);
	if (live != NULL)
		*r = *live;
	return live != NULL;
}

struct request_reason {
	const char *state, *code, *text;
};

static const struct request_reason unknown = {"unknown", "unknown",
	N_("the evaluator has not shown whether a request is open; ask again")};
static const struct request_reason movement = {"closed", "movement",
	N_("the request is closed: the aircraft has taken off or landed since; "
	   "request a clearance again")};

/* `change` is the first one after which the request is not open. */
static struct request_reason closed_by(const struct perch_transition *change,
	const struct perch_reservation *before)
{
	const struct perch_reservation *r = &change->reservation;

	if (change->cause == PERCH_OP_STOP_PAD)
		return (struct request_reason){"closed", "stopped",
			N_("the request is closed: the port's staff have "
			   "stopped the "
			   "pad; request a clearance again after their "
			   "release")};
	if (perch_op_newest(change->cause) == PERCH_OP_ABORT_TAKE_OFF)
		return (struct request_reason){"closed", "aborted",
			N_("the request is closed: the operator has aborted "
			   "the take-off")};
	if (change->cause == PERCH_OP_REASSIGN)
		return (struct request_reason){"closed", "reassigned",
			N_("the request is closed: another aircraft has the "
			   "flight; request a clearance again")};
	if (change->to == PERCH_CLEARED)
		return (struct request_reason){"closed", "cleared", NULL};
	if (change->to == PERCH_CONTINGENT)
		return (struct request_reason){"closed", "contingent",
			N_("the request is closed: the flight did not go as "
			   "planned")};
	if (r->asked != 0)
		return (struct request_reason){"closed", "ended",
			N_("the request is closed: the reservation has ended")};
	if (change->cause == PERCH_OP_AMEND || r->start != before->start ||
		r->end != before->end || strcmp(r->port, before->port) != 0 ||
		strcmp(r->pad, before->pad) != 0)
		return (struct request_reason){"closed", "moved",
			N_("the request is closed: the window or the pad has "
			   "changed; request a clearance again")};
	return movement;
}

static struct request_reason why_closed(
	struct wallet *wallet, const struct perch_reservation *r)
{
	struct history_reader history = {.reservation = &r->id};
	const struct perch_transition *change;
	struct perch_reservation before = *r;

	if (r->nonce == 0)
		return (struct request_reason){"none", "none", NULL};
	while ((change = history_next(wallet, &history)) != NULL) {
		if (change->reservation.nonce == r->nonce &&
			!request_status_is_open(&change->reservation))
			return closed_by(change, &before);
		before = change->reservation;
	}
	return history.event.type == PERCH_EVENT_HISTORY ? movement : unknown;
}

static struct request_reason why_unanswered(const struct perch_reservation *r)
{
	if (r->movement == PERCH_DEPARTURE &&
		perch_now() > r->asked + TAKE_OFF_REQUEST_MS)
		return (struct request_reason){"open", "waiting",
			N_("the request is older than 2 minutes, so the port "
			   "does not answer it; request a clearance again")};
	return (struct request_reason){"open", "waiting",
		perch_now() < r->start
			? N_("the window has not begun")
			: N_("the port has not answered; it needs a free "
			     "approach, and a pad that is measured as ready")};
}

struct request_status request_status_find(
	struct wallet *wallet, struct perch_reservation *r)
{
	struct request_reason reason =
		!request_status_refresh(wallet, r) ? unknown
		: request_status_is_open(r)        ? why_unanswered(r)
						   : why_closed(wallet, r);
	struct request_status status = {
		.state = reason.state, .code = reason.code};
	struct uncleared search = {.height = r->height};

	if (request_status_is_open(r) && uncleared_find(wallet, &search, r)) {
		status.code = perch_refusal_name(search.outcome.code);
		memcpy(status.text, search.text, sizeof(status.text));
	} else if (reason.text != NULL) {
		snprintf(status.text, sizeof(status.text), "%s",
			wallet_localize(wallet, reason.text));
	}
	return status;
}

void request_status_print_reason(const struct wallet *wallet,
	const struct request_status *status, const struct perch_reservation *r)
{
	if (request_status_is_open(r))
		uncleared_print_text(wallet, status->text, r);
	else if (status->text[0] != '\0')
		puts(status->text);
}

void request_status_print(struct wallet *wallet, struct perch_reservation *r)
{
	struct request_status status = request_status_find(wallet, r);

	if (request_status_is_open(r))
		puts(wallet_open_request_text(wallet, r));
	request_status_print_reason(wallet, &status, r);
}

void request_status_json(struct json *json, const struct request_status *status)
{
	json_object(json, "request");
	json_text(json, "state", status->state);
	json_text(json, "code", status->code);
	json_text(json, "text", status->text);
	json_end(json);
}
