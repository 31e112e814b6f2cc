/* sim/naive/pads.c -- the naive contract (naive.h): closed and unusable pads,
 * and the locations of ports.
 */
#include "change.h"
#include "flight.h"
#include "gen/table.h"
#include "hours.h"
#include "list.h"
#include "waiting.h"
#include "window.h"

/* Return the first reservation in the window that is not in `seen`, or NULL. */
static struct naive_entry *next_inside(struct naive *naive,
	const struct naive_window *window, const struct id *seen, size_t count)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];
		bool is_seen = false;

		for (size_t k = 0; k < count; k++)
			is_seen |= id_equal(&seen[k], &at->id);
		if (!is_seen && at->state != RESERVATION_WAITLISTED &&
			at->port == window->port && at->pad == window->pad &&
			at->start < window->end && at->end > window->start &&
			(first == NULL || at->start < first->start))
			first = at;
	}
	return first;
}

static void close_one(struct naive *naive, struct naive_entry *at,
	const struct naive_window *window)
{
	bool cleared = at->state == RESERVATION_CLEARED;

	if (at->state > RESERVATION_CLEARED ||
		(cleared && at->until <= window->start))
		return;
	if (cleared && at->movement == 1)
		naive_withdraw(naive, at);
	if (at->unreported)
		return;
	at->airborne |= cleared;
	if (naive_can_displace(naive, at, 255))
		naive_displace(naive, at, NULL);
	else if (!naive_divert(naive, at, NULL))
		naive_set(at, RESERVATION_CONTINGENT);
}

/* A pad has a fixed place for each of its four closures here. */
static struct record_closure *own_closure(struct naive *naive,
	const struct naive_context *context, const struct naive_window *window,
	bool is_planned)
{
	size_t at = context->signer->role == ROLE_AUTHORITY ? 2 : 0;
	return &naive->pads[window->port][window->pad]
			.closures[at + is_planned];
}

static enum refusal apply_close_pad(
	struct naive *naive, const struct naive_context *context)
{
	struct op_close_pad op;
	struct naive_window window;
	struct id seen[NAIVE_MAX];
	size_t count = 0;
	uint64_t now = (uint64_t)naive->now;

	if (op_close_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;
	struct record_closure *own =
		own_closure(naive, context, &window, op.from != 0);
	window.start = op.from == 0 ? naive->now : (time_ms)op.from;
	window.end = op.until == 0 ? 4102444800000 : (time_ms)op.until;
	bool is_new_plan =
		op.from != 0 && !(now < own->until && op.from == own->from &&
					(uint64_t)window.end == own->until);
	if (op.from == 0 ? op.reason.size == 0
			 : is_new_plan && op.from < now + 600000)
		return REFUSAL_NOTICE;
	if (is_new_plan && now < own->until)
		return REFUSAL_PAD_CLOSED;
	if (window.end <= window.start)
		return REFUSAL_BAD_WINDOW;
	if (now < own->until && (uint64_t)window.end < own->until)
		window.end = (time_ms)own->until;
	own->from = (uint64_t)window.start;
	own->until = (uint64_t)window.end;
	struct naive_entry *at;
	/* Collect the reservations that are in the window now, in order of
	 * start. */
	while ((at = next_inside(naive, &window, seen, count)) != NULL)
		seen[count++] = at->id;
	for (size_t i = 0; i < count; i++) {
		at = naive_find(naive, &seen[i]);
		if (at != NULL)
			close_one(naive, at, &window);
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_close_pad = {
	.apply = apply_close_pad,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
};

static enum refusal apply_open_pad(
	struct naive *naive, const struct naive_context *context)
{
	struct op_open_pad op;
	struct naive_window window;

	if (op_open_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;
	struct record_pad *pad = &naive->pads[window.port][window.pad];
	struct record_closure *own =
		own_closure(naive, context, &window, op.planned != 0);
	uint64_t now = (uint64_t)naive->now;
	for (size_t i = 0; i < 4; i++) {
		if (own->until <= now && pad->closures[i].from <= now &&
			now < pad->closures[i].until)
			return REFUSAL_OTHER_CLOSURE;
	}
	pad->open = 1;
	own->from = own->until = 0;
	naive_pad_freed(naive, window.port, window.pad);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_open_pad = {
	.apply = apply_open_pad,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
};

static enum refusal apply_report_unusable(
	struct naive *naive, const struct naive_context *context)
{
	struct op_report_unusable op;
	struct naive_window window;

	if (op_report_unusable_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;

	struct record_pad *pad = &naive->pads[window.port][window.pad];
	pad->unusable.size = op.reason.size; /* the text is not kept */
	if (op.reason.size > 0)
		pad->unusable_until = (uint64_t)naive->now + 600000;
	else if (pad->unusable_until > (uint64_t)naive->now)
		pad->unusable_until = (uint64_t)naive->now;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_report_unusable = {
	.apply = apply_report_unusable,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
};

static enum refusal apply_set_location(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_location op;

	if (op_set_location_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		if (!view_equal(naive->genesis->ports[i].name, op.port))
			continue;
		if (context->signer->role != ROLE_AUTHORITY &&
			!naive_controls(naive, context, i))
			return REFUSAL_NOT_CONTROLLER;

		bool is_own = context->signer->role != ROLE_AUTHORITY;
		if (is_own &&
			naive_authority_reads(naive, i, FIELD_BIT(DAYLIGHT)))
			return REFUSAL_AUTHORITY_RULE;

		naive->sites[i].has_policy |= is_own;
		naive->sites[i].own_location = is_own;
		naive_port_freed(naive, i);
		naive->locations[i] = (struct record_location){
			.port = naive->genesis->ports[i].name,
			.latitude = op.latitude,
			.longitude = op.longitude,
		};
		return REFUSAL_GRANTED;
	}
	return REFUSAL_UNKNOWN_PAD;
}

const struct naive_op naive_op_set_location = {
	.apply = apply_set_location,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};
