/* wallet/turnaround.c -- hold an aircraft's pad between two legs. */
#include "turnaround.h"

#include <string.h>

#include "client/host.h"
#include "clock/clock.h"
#include "contract/contract.h"
#include "lookup.h"
#include "quote.h"
#include "wallet/values.h"

enum {
	/* The landing of an aircraft in the air ends within this time. */
	AIRBORNE_MS = 60 * 60 * 1000,
	STATUS_MS = 2000,
	NO_OP = PERCH_OPS_MAX,
};

/* The operations of the last transaction that hold a pad, or NO_OP. */
static struct {
	size_t before_op, after_op;
	struct perch_reservation landing; /* the one of before_op */
	int64_t until;                    /* end of the take-off after it */
	struct planned_flight flight;     /* the one that it books, or zero */
} holds = {NO_OP, NO_OP};

static bool is_carried(const struct wallet *wallet)
{
	return options_flag(&wallet->options, "carried-away");
}

static bool is_at_port(const struct stop *stop, const char *port)
{
	return stop->exists && strcmp(stop->other.port, port) == 0;
}

static bool is_at(const struct stop *stop, const char *port, const char *pad)
{
	return is_at_port(stop, port) && strcmp(stop->other.pad, pad) == 0;
}

static bool is_held(const struct perch_reservation *landing,
	const struct perch_reservation *take_off, int64_t buffers_ms)
{
	return strcmp(landing->port, take_off->port) == 0 &&
	       strcmp(landing->pad, take_off->pad) == 0 &&
	       landing->end + buffers_ms >= take_off->start;
}

/* Scripts of release 1.0 keep their results and prices until the upgrade. */
bool turnaround_is_version_1(struct wallet *wallet)
{
	const struct perch_chain_status *chain = NULL;

	perch_set_timeout(wallet->client, STATUS_MS);
	for (size_t i = 0; chain == NULL && i < wallet->network->node_count;
		i++)
		chain = lookup_status(wallet, i);
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	return chain != NULL &&
	       perch_status_number(chain, "protocol_version") <= 1;
}

/* ---- messages ---- */

/* Return a sentence followed by a reservation, valid until the next call. */
static const char *with_slot(
	const char *sentence, const struct perch_reservation *r)
{
	static char text[1024];
	char hex[33], slot[160];

	snprintf(text, sizeof(text), "%s: %s %s  %s", sentence, r->port,
		wallet_format_slot(slot, r->pad, r->start, r->end),
		perch_hex(hex, &r->id, sizeof(r->id)));
	return text;
}

static struct {
	void (*on_warning)(void *context, const char *text);
	void *context;
} redirect;

void turnaround_redirect(
	void (*on_warning)(void *context, const char *text), void *context)
{
	redirect.on_warning = on_warning;
	redirect.context = context;
}

static void warn(const struct wallet *wallet, const char *text)
{
	if (redirect.on_warning != NULL)
		redirect.on_warning(redirect.context, text);
	else
		fprintf(stderr, "%s: %s\n", wallet->program, text);
}

static void warn_about(const struct wallet *wallet, const char *sentence,
	const struct stop *stop)
{
	warn(wallet,
		with_slot(wallet_localize(wallet, sentence), &stop->other));
}

static void warn_unknown(const struct wallet *wallet)
{
	warn(wallet, wallet_localize(wallet,
			     "no evaluator has listed the aircraft's other "
			     "legs, so no pad is checked or held for them"));
}

/* True if the wallet may book time between two legs. Version 1 only warns. */
static bool may_hold(struct wallet *wallet)
{
	if (!turnaround_is_version_1(wallet))
		return true;
	warn(wallet, wallet_localize(wallet,
			     "with protocol version 1, the wallet holds "
			     "no pad between two legs; use `extend`"));
	return false;
}

/* Refuse a pad on which the aircraft is not. Version 1 only warns. */
static int refuse_pad(
	struct wallet *wallet, const struct stop *stop, bool is_before)
{
	const char *text = with_slot(
		is_before ? wallet_localize(wallet,
				    "the aircraft will be on another pad; give "
				    "--carried-away, book the leg between "
				    "first, or take off where it lands")
			  : wallet_localize(wallet,
				    "the next leg starts on another pad; give "
				    "--carried-away, or land where it starts"),
		&stop->other);

	if (!turnaround_is_version_1(wallet))
		return wallet_print_error(
			wallet, EXIT_REFUSED, "aircraft_elsewhere", text);
	warn(wallet, text);
	return EXIT_GRANTED;
}

/* ---- the end of a landing ---- */

static void must_fit(const struct wallet *wallet, enum perch_err err)
{
	if (err != PERCH_OK)
		wallet_refuse_values(
			wallet, strcmp(wallet->command->name, "fly") == 0
					? "--depart --flight --for"
					: "--from --arrive --for");
}

static void set_end(const struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *landing, int64_t end)
{
	struct perch_amend amend = {&landing->id, landing->version,
		landing->pad, landing->start, end};

	must_fit(wallet,
		end > landing->end && landing->state != PERCH_HELD
			? perch_tx_extend(tx, &landing->id, end, 0, NULL)
			: perch_tx_amend(tx, &amend));
}

/* Give back the time held for a take-off. An aircraft on the pad, or on
 * its way there, still needs the time. Return false, and change nothing, also
 * if the landing would still end after `latest`. */
static bool give_back(struct wallet *wallet, struct perch_tx *tx,
	const struct stop *stop, const struct perch_id *take_off,
	int64_t latest)
{
	const struct perch_reservation *landing = &stop->other;
	int64_t end = landing->start +
		      stops_own_length(wallet, stop, landing, take_off);

	if (landing->state > PERCH_CONFIRMED ||
		(landing->flags & PERCH_AIRBORNE) != 0 || end >= landing->end ||
		end > latest || end <= perch_now())
		return false;
	set_end(wallet, tx, landing, end);
	return true;
}

/* Shorten a stop for a take-off in [start, end). A landing that is still to
 * come keeps a window of that length. */
static void make_room(const struct wallet *wallet, struct perch_tx *tx,
	const struct stop *stop, int64_t start, int64_t end)
{
	const struct perch_reservation *landing = &stop->other;
	int64_t until = start - stop->buffers_ms;

	if (until < landing->end && until > perch_now() &&
		(landing->state == PERCH_OCCUPIED ||
			(landing->state <= PERCH_CONFIRMED &&
				until >= landing->start + end - start)))
		set_end(wallet, tx, landing, until);
}

static bool fits_window(const struct wallet *wallet, const struct stop *stop,
	int64_t start, int64_t end)
{
	if (end - start > WINDOW_MS_MAX)
		warn_about(wallet,
			N_("the pad is not held, because the stop next to this "
			   "reservation is longer than 24 hours"),
			stop);
	return end - start <= WINDOW_MS_MAX;
}

void turnaround_print(const struct wallet *wallet,
	const struct perch_reservation *landing, int64_t until)
{
	char when[64];

	if (!wallet->json && redirect.on_warning == NULL)
		fprintf(stderr,
			wallet_localize(wallet, "  turnaround: this also books "
						"%s %s until %s\n"),
			landing->port, landing->pad,
			wallet_format_time(when, until));
}

/* Lengthen a stop up to a take-off in [start, end). */
static void hold(const struct wallet *wallet, struct perch_tx *tx,
	const struct stop *stop, int64_t start, int64_t end)
{
	const struct perch_reservation *landing = &stop->other;
	int64_t until = start - stop->buffers_ms;
	bool is_at_home = landing_is_on_pad(landing) &&
			  landing->until > end + WINDOW_MS_MAX;

	if (until <= landing->end || is_at_home ||
		!fits_window(wallet, stop, landing->start, until))
		return;
	if ((landing->state > PERCH_CONFIRMED &&
		    landing->state != PERCH_OCCUPIED) ||
		((landing->flags & PERCH_AIRBORNE) != 0 &&
			until > perch_now() + AIRBORNE_MS)) {
		warn_about(wallet,
			landing_is_on_pad(landing)
				? N_("the pad is not held, because the "
				     "aircraft "
				     "is on it without a regular window")
				: N_("the pad is not held, because the "
				     "aircraft "
				     "is in the air; when it has landed, "
				     "`extend` "
				     "this landing"),
			stop);
		return;
	}

	turnaround_print(wallet, landing, until);
	holds.before_op = tx->op_count;
	holds.landing = *landing;
	holds.until = end;
	set_end(wallet, tx, landing, until);
}

/* ---- booking ---- */

void turnaround_find(struct wallet *wallet, struct planned_flight *flight)
{
	const struct perch_reserve *halves = flight->halves;

	if (halves[0].aircraft == NULL)
		return;
	flight->has_stops =
		stops_can_ask(wallet) &&
		stops_find(wallet, &flight->stops, halves[0].aircraft,
			halves[0].start, halves[1].end, NULL);
	if (!flight->has_stops && !is_carried(wallet))
		warn_unknown(wallet);
}

static int choose_pad(
	struct wallet *wallet, struct planned_flight *flight, size_t i)
{
	const struct stop *stop =
		i == 0 ? &flight->stops.before : &flight->stops.after;
	struct perch_reserve *half = &flight->halves[i];
	char *pad = flight->pads[i];
	bool is_free = true;

	if (half->pad != NULL)
		return EXIT_GRANTED;
	half->pad = pad;
	if (is_at_port(stop, half->port) && !is_carried(wallet)) {
		memcpy(pad, stop->other.pad, PERCH_NAME_MAX + 1);
		return EXIT_GRANTED;
	}

	if (i == 1 && (stops_free_pad(wallet, pad, half, half->start,
			       half->end + STOP_ASSUMED_MS) ||
			      stops_free_pad(wallet, pad, half, half->start,
				      half->end)))
		return EXIT_GRANTED;
	int code = lookup_pad(wallet, half->port, half->start, half->end,
		clock_random(), pad, &is_free);
	flight->is_full |= !is_free;
	return code;
}

static int check_pads(
	struct wallet *wallet, const struct planned_flight *flight)
{
	const struct stop *before = &flight->stops.before;
	const struct stop *after = &flight->stops.after;
	const struct perch_reserve *halves = flight->halves;

	if (before->exists && !is_at(before, halves[0].port, halves[0].pad))
		return refuse_pad(wallet, before, true);
	if (!after->exists || is_at(after, halves[1].port, halves[1].pad))
		return EXIT_GRANTED;
	if (is_at_port(after, halves[1].port))
		return refuse_pad(wallet, after, false);

	warn_about(wallet,
		N_("the aircraft still needs a leg to its next take-off"),
		after);
	return EXIT_GRANTED;
}

int turnaround_book(struct wallet *wallet, struct perch_tx *tx,
	struct planned_flight *flight)
{
	const struct stop *before = &flight->stops.before;
	const struct stop *after = &flight->stops.after;
	struct perch_reserve *take_off = &flight->halves[0];
	struct perch_reserve *landing = &flight->halves[1];
	bool keeps = !is_carried(wallet);
	int code = choose_pad(wallet, flight, 0);

	if (code == EXIT_GRANTED)
		code = choose_pad(wallet, flight, 1);
	if (code == EXIT_GRANTED && keeps)
		code = check_pads(wallet, flight);
	if (code != EXIT_GRANTED)
		return code;

	if (flight->stops.is_busy)
		warn(wallet,
			wallet_localize(wallet,
				"the aircraft has another leg at that time"));
	if (keeps && (before->exists || after->exists))
		keeps = may_hold(wallet);

	/* The flight may begin during a stop that is held for a later one. */
	bool was_held =
		before->exists && after->exists &&
		is_held(&before->other, &after->other, before->buffers_ms);
	if (!keeps && was_held)
		(void)give_back(wallet, tx, before, &after->other.id,
			take_off->start - before->buffers_ms);
	if (tx->op_count == 0 && before->exists &&
		(is_at(before, take_off->port, take_off->pad) ||
			!turnaround_is_version_1(wallet)))
		make_room(wallet, tx, before, take_off->start, take_off->end);

	int64_t until = after->other.start - after->buffers_ms;
	holds.before_op = holds.after_op = NO_OP;
	flight->first_op = tx->op_count;
	if (keeps && is_at(after, landing->port, landing->pad) &&
		until > landing->end &&
		fits_window(wallet, after, landing->start, until)) {
		landing->end = until;
		holds.after_op = flight->first_op + 1;
	}
	holds.flight = *flight;
	must_fit(wallet, perch_tx_pair(tx, take_off, landing));
	if (keeps && before->exists)
		hold(wallet, tx, before, take_off->start, take_off->end);
	return wallet_check_signal(wallet);
}

/* ---- moving and cancelling ---- */

static int amend_take_off(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *old, const struct perch_amend *to,
	const struct stop *stop)
{
	bool was_held =
		stop->exists && is_held(&stop->other, old, stop->buffers_ms);
	bool keeps = !is_carried(wallet) && is_at(stop, old->port, to->pad);
	bool was_there = is_at(stop, old->port, old->pad);

	if (!keeps && was_there && !is_carried(wallet) &&
		refuse_pad(wallet, stop, true) != EXIT_GRANTED)
		return EXIT_REFUSED;

	if (was_held && !keeps)
		(void)give_back(wallet, tx, stop, &old->id,
			to->start - stop->buffers_ms);
	if (was_held && tx->op_count == 0)
		make_room(wallet, tx, stop, to->start, to->end);
	must_fit(wallet, perch_tx_amend(tx, to));
	if (keeps && may_hold(wallet))
		hold(wallet, tx, stop, to->start, to->end);
	return wallet_check_signal(wallet);
}

static void amend_landing(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *old, struct perch_amend to,
	const struct stop *stop)
{
	const struct perch_reservation *next = &stop->other;
	bool was_held = stop->exists && is_held(old, next, stop->buffers_ms);
	bool keeps = !is_carried(wallet) &&
		     (is_at(stop, old->port, old->pad) ||
			     is_at(stop, old->port, to.pad)) &&
		     may_hold(wallet);
	int64_t until = next->start - stop->buffers_ms;

	if (wallet_text(wallet, "for") == NULL &&
		(keeps || is_carried(wallet))) {
		if (was_held)
			to.end = to.start +
				 stops_own_length(wallet, stop, old, &next->id);
		if (was_held && to.end > until &&
			until - to.start >= next->end - next->start)
			to.end = until;
		if (keeps && until > to.end &&
			fits_window(wallet, stop, to.start, until)) {
			to.end = until;
			holds.after_op = 0;
		}
	}

	must_fit(wallet, perch_tx_amend(tx, &to));
	if (keeps && strcmp(to.pad, next->pad) != 0)
		must_fit(wallet,
			perch_tx_amend(tx,
				&(struct perch_amend){&next->id, next->version,
					to.pad, next->start, next->end}));
}

int turnaround_amend(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *old, struct perch_amend to)
{
	bool is_resized = to.start == old->start &&
			  strcmp(to.pad, old->pad) == 0 &&
			  wallet_text(wallet, "for") != NULL;
	struct stops stops = {0};

	/* One half cannot pass another leg, so it keeps its neighbours. */
	if (!is_resized && old->aircraft[0] != '\0' &&
		old->movement != PERCH_ANY &&
		!stops_find(wallet, &stops, old->aircraft, old->start, old->end,
			&old->id))
		warn_unknown(wallet);

	if (old->movement == PERCH_DEPARTURE)
		return amend_take_off(wallet, tx, old, &to, &stops.before);
	amend_landing(wallet, tx, old, to, &stops.after);
	return wallet_check_signal(wallet);
}

int turnaround_cancel(
	struct wallet *wallet, struct perch_tx *tx, const struct perch_id *id)
{
	static struct perch_tx both;
	struct perch_reservation named, take_off;
	struct stops stops;
	const struct stop *before = &stops.before, *after = &stops.after;

	if (!stops_can_ask(wallet) || !stops_reservation(wallet, id, &named) ||
		!named.has_pair || named.aircraft[0] == '\0' ||
		!stops_reservation(wallet,
			named.movement == PERCH_ARRIVAL ? &named.pair : id,
			&take_off) ||
		take_off.state > PERCH_CONFIRMED ||
		!stops_find(wallet, &stops, take_off.aircraft, take_off.start,
			take_off.end, id))
		return wallet_check_signal(wallet);
	if (after->exists)
		warn_about(wallet,
			N_("without this flight, check that the aircraft gets "
			   "to its next take-off"),
			after);

	/* A closure or a rule can refuse the shorter landing. That must not
	 * prevent the cancellation. */
	perch_tx_start(&both, PERCH_ALL);
	must_fit(wallet, perch_tx_cancel(&both, id));
	if (before->exists &&
		is_held(&before->other, &take_off, before->buffers_ms) &&
		give_back(
			wallet, &both, before, &take_off.id, take_off.start) &&
		wallet_simulate(wallet, &both).exit_code == EXIT_GRANTED)
		*tx = both;
	return wallet_check_signal(wallet);
}

/* ---- a hold that is refused ---- */

static bool has_failed(const struct perch_tx_status *status, size_t op)
{
	return op < status->op_count && status->ops[op].code != 0 &&
	       status->ops[op].code != REFUSAL_PRICE &&
	       status->ops[op].code != REFUSAL_ROLLED_BACK;
}

/* Protocol version 1 also proposes slots during the aircraft's other legs. */
static void drop_busy_slots(
	struct wallet *wallet, struct perch_outcome *refusal, size_t half)
{
	const struct perch_reserve *halves = holds.flight.halves;
	size_t count = 0;
	struct stops stops;

	if (refusal->free_count == 0 || !holds.flight.has_stops ||
		!turnaround_is_version_1(wallet))
		return;
	for (size_t i = 0; i < refusal->free_count; i++) {
		int64_t delay = refusal->free[i].start - halves[half].start;
		int64_t from = halves[0].start + (half == 0 ? delay : 0);

		if (!stops_find(wallet, &stops, halves[0].aircraft, from,
			    halves[1].end + delay, NULL) ||
			(!stops.is_busy && stops.before.other.end <= from))
			refusal->free[count++] = refusal->free[i];
	}
	refusal->free_count = count;
}

bool turnaround_explain(struct wallet *wallet, struct result *result)
{
	static struct perch_tx_status status;
	const struct perch_reservation *landing = &holds.landing;
	char pad[PERCH_NAME_MAX + 1], hex[33];

	if (result->tx_status == NULL)
		return false;

	/* The next request overwrites the client's copy. */
	status = *result->tx_status;
	result->tx_status = &status;
	for (size_t i = 0; i < 2; i++) {
		if (has_failed(&status, holds.flight.first_op + i))
			drop_busy_slots(wallet,
				&status.ops[holds.flight.first_op + i], i);
	}

	/* If the take-off's own slot is taken, a later one cannot help. */
	size_t take_off = holds.flight.first_op;
	if (holds.before_op != NO_OP && has_failed(&status, take_off) &&
		status.ops[take_off].code == REFUSAL_SLOT_TAKEN)
		holds.before_op = take_off;

	bool is_before = has_failed(&status, holds.before_op);
	if (!is_before && !has_failed(&status, holds.after_op))
		return false;

	/* These slots are for the stop, and not for the flight. */
	status.ops[is_before ? holds.before_op : holds.after_op].free_count = 0;
	warn(wallet, wallet_localize(wallet,
			     "the pad cannot be held for the turnaround; "
			     "shorten the stop, move it to another pad with "
			     "`amend`, or give --carried-away"));
	if (is_before && !landing_is_on_pad(landing) &&
		status.ops[holds.before_op].code == REFUSAL_SLOT_TAKEN &&
		stops_free_pad(wallet, pad,
			&(struct perch_reserve){.port = landing->port},
			landing->start, holds.until))
		fprintf(stderr, "  %s perch-wallet amend %s --pad %s\n",
			wallet_localize(wallet,
				"another pad is free for the whole stop:"),
			perch_hex(hex, &landing->id, sizeof(landing->id)), pad);
	return true;
}

struct result turnaround_send(struct wallet *wallet, struct quotes *quotes,
	struct perch_tx *tx, uint64_t *request)
{
	for (size_t i = 0; i < QUOTES_MAX; i++)
		quotes->is_turnaround[i] =
			i == holds.before_op || i == holds.after_op;

	struct result result = quotes_send(wallet, quotes, tx, request);
	result.first_op = holds.flight.first_op;
	result.is_flight = holds.flight.halves[0].port != NULL;
	return result;
}

int turnaround_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct quotes quotes = quotes_read(wallet);
	uint64_t request;
	struct result result = turnaround_send(wallet, &quotes, tx, &request);

	(void)turnaround_explain(wallet, &result);
	return wallet_finish(wallet, tx, request, &result);
}
