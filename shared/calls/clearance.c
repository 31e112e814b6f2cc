/* calls/clearance.c -- requests a clearance, and aborts a take-off.
 *
 * A request names the movement, the place and the version that its sender has
 * seen. They are read once, and a refused request is not repeated: an abort or
 * a diversion may have come in between.
 */
#include <string.h>

#include "calls/exchange.h"
#include "calls/request_status.h"
#include "client/history.h"
#include "contract/refusal.h"
#include "po/po.h"

/* A request waits longer for an evaluator, because probes take several blocks.
 */
enum { REQUEST_READ_MS = 3000 };

static enum perch_err add_request(struct perch_tx *tx,
	const struct perch_reservation *at, unsigned movement, unsigned version,
	const char *aircraft)
{
	return perch_tx_request_clearance(
		tx, &(struct perch_request_clearance){&at->id, movement,
			    at->port, at->pad, version, aircraft});
}

/* ---- asking the ledger ---- */

/* Send a transaction that the ledger must refuse: its last request is for a
 * take-off without a version. With `tries_landing`, a request to land comes
 * first, and is rolled back. True: the error is the refusal of an operation. */
static bool send_probe(struct exchange *self,
	const struct perch_reservation *at, const char *aircraft,
	bool tries_landing)
{
	struct perch_error *error = &self->call->error;
	enum perch_err err = PERCH_OK;

	struct perch_tx *tx = exchange_new_tx();
	if (tries_landing)
		err = add_request(
			tx, at, PERCH_ARRIVAL, VERSION_UNSEEN, aircraft);
	if (err == PERCH_OK)
		err = add_request(
			tx, at, PERCH_DEPARTURE, VERSION_UNSEEN, aircraft);

	if (exchange_send(self, &tx, err, true)) {
		self->decisive = 0;
		return call_fail(self->call, PERCH_UNPROVED, "root",
			"a receipt grants a request without a version");
	}
	if (error->kind != PERCH_OUTCOME_UNKNOWN &&
		error->kind != PERCH_NOT_SENT)
		return error->kind == PERCH_REFUSED && error->operation >= 0;

	self->decisive = 0;
	self->call->transaction_size = 0;
	return call_fail(self->call, PERCH_NO_ANSWER, error->code,
		N_("the reservation could not be read from an evaluator or the "
		   "ledger, so nothing was requested; request the clearance "
		   "again"));
}

bool exchange_probe(struct exchange *self, struct perch_reservation *shown)
{
	struct perch_reservation nowhere = {shown->id, "-", "-"};
	const struct perch_outcome *refusal = &self->call->error.outcome;

	if (!send_probe(self, &nowhere, NULL, false) ||
		refusal->port[0] == '\0')
		return false;
	sighting_update(shown, refusal, 0);
	return true;
}

/* The ledger refuses a movement that the slot forbids with `state`. */
static bool probe_movement(struct exchange *self,
	struct perch_reservation *shown, const char *aircraft)
{
	if (!send_probe(self, shown, aircraft, false))
		return false;
	if (exchange_refusal(self, REFUSAL_STATE) != NULL) {
		shown->movement = PERCH_ARRIVAL;
		return true;
	}
	if (exchange_refusal(self, REFUSAL_VERSION) == NULL ||
		!send_probe(self, shown, aircraft, true))
		return false;

	if (exchange_refusal(self, REFUSAL_STATE) != NULL)
		shown->movement = PERCH_DEPARTURE;
	if (exchange_refusal(self, REFUSAL_VERSION) != NULL)
		shown->movement = PERCH_ARRIVAL; /* after a go-around */
	return exchange_refusal(self, REFUSAL_MOVED) == NULL;
}

/* ---- requests ---- */

/* Most requests to land need no version, so they do not wait for one. */
static bool is_enough(const struct sighting *seen)
{
	const struct perch_reservation *known = &seen->reservation;

	if (seen->source == SIGHTING_CALLER)
		return true;
	return known->port[0] != '\0' && known->movement != PERCH_ANY &&
	       (seen->source != SIGHTING_NONE ||
		       known->movement == PERCH_ARRIVAL);
}

/* Fill in what the caller has not stated. */
static void complete_sighting(
	struct sighting *seen, struct perch_reservation present)
{
	const struct perch_reservation *stated = &seen->reservation;

	if (stated->port[0] != '\0') {
		memcpy(present.port, stated->port, sizeof(present.port));
		memcpy(present.pad, stated->pad, sizeof(present.pad));
	}
	if (stated->movement != PERCH_ANY)
		present.movement = stated->movement;
	if (seen->source == SIGHTING_NONE)
		seen->source = SIGHTING_FRESH;
	else
		present.version = stated->version;
	seen->reservation = present;
}

static bool read_unstated(
	struct exchange *self, struct sighting *seen, const char *aircraft)
{
	const struct perch_reservation *stated = &seen->reservation;
	struct perch_reservation present = {.id = stated->id};

	if (!exchange_read(self, &stated->id, REQUEST_READ_MS, &present)) {
		if (self->call->error.kind == PERCH_INTERRUPTED ||
			!exchange_probe(self, &present))
			return false;
		if (stated->movement == PERCH_ANY &&
			!probe_movement(self, &present, aircraft))
			return false;
	}
	complete_sighting(seen, present);
	return true;
}

bool exchange_prepare_request(struct exchange *self, struct sighting *seen,
	const struct perch_request *request)
{
	if (request->movement != PERCH_ANY)
		seen->reservation.movement = request->movement;
	if (!is_enough(seen) && !read_unstated(self, seen, request->aircraft))
		return false;

	self->decisive = 0;
	return seen->reservation.movement != PERCH_ANY ||
	       call_fail(self->call, PERCH_INVALID, "movement",
		       "the reservation permits any movement; give the "
		       "movement \"departure\" or \"arrival\"");
}

static bool send_request(struct exchange *self, const struct sighting *seen,
	const struct perch_request *request, time_ms valid_until)
{
	const struct perch_reservation *at = &seen->reservation;
	unsigned version = sighting_version(seen);
	enum perch_err err = PERCH_OK;

	struct perch_tx *tx = exchange_new_tx();
	tx->valid_until = valid_until;
	if (request->leaves_early) {
		err = perch_tx_leave_early(tx, &at->id);
		version++; /* as that operation does */
	}
	if (err == PERCH_OK)
		err = add_request(
			tx, at, at->movement, version, request->aircraft);
	return exchange_send(self, &tx, err, seen->source == SIGHTING_NONE);
}

bool exchange_request(struct exchange *self, struct sighting *seen,
	const struct perch_request *request)
{
	time_ms valid_ms = request->valid_ms;

	/* A request that arrives late must not start an aircraft. */
	if (valid_ms == 0 && seen->reservation.movement == PERCH_DEPARTURE)
		valid_ms = PERCH_REQUEST_VALID_MS;
	time_ms valid_until = valid_ms != 0 ? perch_now() + valid_ms : 0;

	if (!send_request(self, seen, request, valid_until)) {
		const struct perch_outcome *refusal =
			exchange_refusal(self, REFUSAL_VERSION);

		/* If no version was read, this refusal is the first read. */
		if (refusal == NULL || seen->source != SIGHTING_NONE)
			return false;
		seen->source = SIGHTING_FRESH;
		seen->reservation.version = refusal->version;
		if (!send_request(self, seen, request, valid_until))
			return false;
	}
	sighting_update(&seen->reservation, &self->granted, 0);
	return true;
}

bool perch_ask_clearance(struct perch_call *call,
	const struct perch_request *request, struct perch_reservation *out)
{
	struct sighting seen = sighting_of(request->seen);
	struct exchange exchange = {call};

	if (!exchange_prepare_request(&exchange, &seen, request))
		return false;
	if (seen.reservation.movement == PERCH_ARRIVAL &&
		reservation_has_landed(&seen.reservation))
		return request_fail_closed(call, "landed");

	if (!exchange_request(&exchange, &seen, request))
		return false;
	*out = seen.reservation;
	return true;
}

bool perch_recall_landing(struct perch_call *call, const struct perch_id *id,
	struct perch_reservation *out)
{
	const struct perch_request request = {.movement = PERCH_ARRIVAL};
	struct sighting seen = {.reservation.id = *id};
	struct exchange exchange = {call};

	if (!exchange_prepare_request(&exchange, &seen, &request))
		return false;
	if (exchange_request(&exchange, &seen, &request)) {
		*out = seen.reservation;
		return true;
	}

	/* A go-around recalls the landing, too, and needs no free window. */
	return (call_is_refused(call, "pad_closed") ||
		       call_is_refused(call, "slot_taken")) &&
	       perch_break_off(call, &seen.reservation, NULL, NULL, out);
}

/* ---- aborts ---- */

/* An abort also defeats the requests that were signed until now, and are still
 * on their way. */
bool exchange_abort(
	struct exchange *self, const struct perch_id *id, bool *may_start)
{
	struct perch_tx *tx = exchange_new_tx();
	enum perch_err err = perch_tx_abort_take_off(tx, id);
	bool is_granted = exchange_send(self, &tx, err, true);

	/* The receipt has the slot only if no clearance can be in use. */
	*may_start = !(is_granted && self->is_final && self->granted.has_slot);
	return is_granted;
}

bool perch_abort(
	struct perch_call *call, const struct perch_id *id, bool *may_start)
{
	return exchange_abort(&(struct exchange){call}, id, may_start);
}
