/* wallet/request_status.c -- the outcome of a request for a clearance. */
#include "request_status.h"

#include <stdio.h>
#include <string.h>

#include "calls/request_status.h"

/* perch-controller answers no older request to take off. */
enum { TAKE_OFF_REQUEST_MS = 120000 };

/* The history has no request, and not the end of an emergency's window. So
 * update a confirmed reservation or a contingent emergency from its port's
 * timetable. Return false if the evaluator does not show it there. */
static bool refresh_request(struct wallet *wallet, struct perch_reservation *r)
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
	N_("the evaluator did not report whether a request is open; try "
	   "again")};

/* The codes of request_read_closed. */
static const struct request_reason closed_reasons[] = {
	{"closed", "stopped",
		N_("the request is closed: the port's staff have stopped the "
		   "pad; request a clearance again after they have released "
		   "the pad")},
	{"closed", "aborted",
		N_("the request is closed: the operator has aborted "
		   "the take-off")},
	{"closed", "reassigned",
		N_("the request is closed: the flight was reassigned to "
		   "another aircraft; request a clearance again")},
	{"closed", "cleared", NULL},
	{"closed", "contingent",
		N_("the request is closed: the flight did not go as "
		   "planned")},
	{"closed", "ended",
		N_("the request is closed: the reservation has ended")},
	{"closed", "moved",
		N_("the request is closed: the window or the pad has "
		   "changed; request a clearance again")},
	{"closed", "movement",
		N_("the request is closed: the aircraft has taken off or "
		   "landed since; "
		   "request a clearance again")},
};

static struct request_reason why_closed(
	struct wallet *wallet, const struct perch_reservation *r)
{
	const char *code;

	if (r->nonce == 0)
		return (struct request_reason){"none", "none", NULL};
	if (!request_read_closed(wallet_call(wallet), r, &code))
		return unknown;

	for (size_t i = 0; i < sizeof(closed_reasons) / sizeof(*closed_reasons);
		i++) {
		if (strcmp(closed_reasons[i].code, code) == 0)
			return closed_reasons[i];
	}
	return unknown;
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
	struct request_reason reason = !refresh_request(wallet, r) ? unknown
				       : uncleared_is_asking(r)
					       ? why_unanswered(r)
					       : why_closed(wallet, r);
	struct request_status status = {
		.state = reason.state, .code = reason.code};
	struct uncleared search = {.height = r->height};

	if (uncleared_is_asking(r) && uncleared_find(wallet, &search, r)) {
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
	if (uncleared_is_asking(r))
		uncleared_print_text(wallet, status->text, r);
	else if (status->text[0] != '\0')
		puts(status->text);
}

void request_status_print(struct wallet *wallet, struct perch_reservation *r)
{
	struct request_status status = request_status_find(wallet, r);

	if (uncleared_is_asking(r))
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
