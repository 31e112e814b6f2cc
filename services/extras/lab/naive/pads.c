/* lab/naive/pads.c -- the naive contract (naive.h): stopped, closed and
 * unusable pads, and the locations of ports.
 */
#include "pads.h"

#include <string.h>

#include "account.h"
#include "bill.h"
#include "change.h"
#include "flight.h"
#include "gen/table.h"
#include "hours.h"
#include "list.h"
#include "units.h"
#include "waiting.h"
#include "window.h"

#define YEAR_2100 UINT64_C(4102444800000)

void naive_begin_numbers(struct naive *naive, time_ms now)
{
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		if (naive->protocol.version < 3 || naive->numbers[i] != 0)
			continue;

		naive->numbers[i] = 1;
		for (size_t k = 0; k < NAIVE_PADS * NAIVE_CLOSURES; k++) {
			if (naive->pads[i][k / NAIVE_CLOSURES]
					.closures[k % NAIVE_CLOSURES]
					.until != 0)
				naive->numbers[i] = 5;
		}

		for (size_t k = 0; k < NAIVE_PADS; k++) {
			struct record_pad *pad = &naive->pads[i][k];

			if (pad->unusable.size > 0 &&
				((time_ms)pad->unusable_until > now ||
					naive->says_stop[i][k]))
				pad->stops[pad->stops_count++] =
					(struct record_stop){
						.number = naive->numbers[i]++,
						.reason = pad->unusable,
						.since = pad->unusable_until -
							 600000,
					};
		}
	}
}

/* Find the pad that the signer names; NAIVE_PADS: all pads of the port. */
static enum refusal find_pads(const struct naive *naive,
	const struct naive_context *context, struct view port, struct view pad,
	struct naive_window *out)
{
	bool is_known = naive_pad(naive, port, pad, out);

	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		if (pad.size == 0 &&
			view_equal(naive->genesis->ports[i].name, port)) {
			*out = (struct naive_window){i, NAIVE_PADS};
			is_known = true;
		}
	}
	if (!is_known)
		return REFUSAL_UNKNOWN_PAD;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, out->port))
		return REFUSAL_NOT_CONTROLLER;
	return REFUSAL_GRANTED;
}

static bool covers(
	const struct naive *naive, const struct naive_window *where, size_t pad)
{
	return pad < naive->genesis->ports[where->port].pads_count &&
	       (where->pad == NAIVE_PADS || where->pad == pad);
}

/* ---- stops ---- */

static void drop_stop(struct record_pad *pad, size_t index)
{
	pad->stops_count--;
	for (size_t i = index; i < pad->stops_count; i++)
		pad->stops[i] = pad->stops[i + 1];
}

static void add_stop(
	struct record_pad *pad, struct record_stop stop, bool is_restore)
{
	static const struct key shared;
	size_t others = 0;

	for (size_t i = 0; i < pad->stops_count; i++)
		others += !key_equal(&pad->stops[i].key, &stop.key) &&
			  !key_equal(&pad->stops[i].key, &shared);
	if (others == 7)
		stop.key = shared;

	for (size_t i = 0; i < pad->stops_count; i++) {
		if (key_equal(&pad->stops[i].key, &stop.key)) {
			size_t kept = pad->stops[i].reason.size;
			size_t both = kept +
				      sizeof("; and the ledger was restored") -
				      1;

			if (is_restore && kept > 0)
				stop.reason.size = both <= 64 ? both : kept;
			stop.since = pad->stops[i].since;
			drop_stop(pad, i);
		}
	}
	pad->stops[pad->stops_count++] = stop;
}

static void stop_one(struct naive *naive, struct naive_entry *at)
{
	if (at->state == RESERVATION_CLEARED) {
		if (!at->airborne || naive->now < at->end)
			naive_note_hindrance(naive, at);
		naive_withdraw(naive, at);
	} else if (at->state == RESERVATION_CONFIRMED && at->asked != 0 &&
		   at->movement != 2 && !at->airborne && naive->now < at->end &&
		   at->start <= naive->now + 2 * MINUTE) {
		naive_note_hindrance(naive, at);
		at->asked = 0;
		at->version++;
	}
}

static uint64_t stop_as(struct naive *naive, struct key key,
	const struct naive_window *where, size_t reason_size, bool is_restore)
{
	struct record_stop stop = {
		.number = naive->numbers[where->port]++,
		.key = key,
		.reason.size = reason_size,
		.since = (uint64_t)naive->now,
	};

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		if (covers(naive, where, i))
			add_stop(
				&naive->pads[where->port][i], stop, is_restore);
	}
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at->port == where->port && covers(naive, where, at->pad))
			stop_one(naive, at);
	}
	return stop.number;
}

uint64_t naive_stop(struct naive *naive, const struct naive_context *context,
	const struct naive_window *where, size_t reason_size)
{
	return stop_as(naive, context->tx->wallet, where, reason_size, false);
}

static enum refusal apply_report_restore(
	struct naive *naive, const struct naive_context *context)
{
	const struct genesis *genesis = naive->genesis;
	struct op_report_restore op;

	if (op_report_restore_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < genesis->node_count; i++) {
		uint64_t bit = UINT64_C(1) << i;

		if (!key_equal(&genesis->nodes[i].key, &context->signer->key) ||
			genesis->nodes[i].role != 2 ||
			op.height < naive->restore_height)
			continue;
		if (op.height >= naive->report_height)
			naive->restored_nodes = 0;
		if ((naive->restored_nodes & bit) == 0)
			naive->report_height = naive->height;
		naive->restored_nodes |= bit;
	}
	if (__builtin_popcountll(naive->restored_nodes) <=
		(int)genesis->max_faulty)
		return REFUSAL_GRANTED;

	naive->restore_height = naive->height;
	naive->restored_nodes = 0;
	for (size_t i = genesis->port_count; i-- > 0;)
		stop_as(naive, (struct key){},
			&(struct naive_window){i, NAIVE_PADS},
			sizeof("the ledger was restored; check the pad") - 1,
			true);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_report_restore = {
	.apply = apply_report_restore,
	.roles = BY_NODE,
	.since = 4,
};

static enum refusal apply_stop_pad(
	struct naive *naive, const struct naive_context *context)
{
	struct op_stop_pad op;
	struct naive_window where;

	if (op_stop_pad_decode(&op, context->body) != ERR_OK ||
		(op.button && naive->protocol.version < 4))
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &where));

	naive->verdict.number =
		stop_as(naive, op.button ? (struct key){} : context->tx->wallet,
			&where, op.reason.size, false);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_stop_pad = {
	.apply = apply_stop_pad,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

/* Return the place of a stop in its pad's list, or the list's length. */
static size_t find_stop(const struct record_pad *pad, uint64_t number)
{
	size_t i = 0;

	while (i < pad->stops_count && pad->stops[i].number != number)
		i++;
	return i;
}

static enum refusal apply_release_stop(
	struct naive *naive, const struct naive_context *context)
{
	const struct key *signer = &context->tx->wallet;
	const struct naive_device *device = naive_device(naive, signer);
	enum refusal code = REFUSAL_UNKNOWN_STOP;
	struct op_release_stop op;
	struct naive_window where;

	if (op_release_stop_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &where));

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		const struct record_pad *pad = &naive->pads[where.port][i];
		size_t at = find_stop(pad, op.number);

		if (!covers(naive, &where, i) || at == pad->stops_count)
			continue;
		code = REFUSAL_GRANTED;
		if (key_equal(&pad->stops[at].key, signer))
			continue;
		if (op.override == 0)
			return REFUSAL_OTHER_STOP;
		if (device != NULL && device->role != DEVICE_MANAGE)
			return REFUSAL_DEVICE_ROLE;
	}

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		struct record_pad *pad = &naive->pads[where.port][i];
		size_t at = find_stop(pad, op.number);

		if (!covers(naive, &where, i) || at == pad->stops_count)
			continue;
		drop_stop(pad, at);
		if (pad->unusable_until < (uint64_t)naive->now)
			pad->unusable_until = (uint64_t)naive->now;
	}
	return code;
}

const struct naive_op naive_op_release_stop = {
	.apply = apply_release_stop,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

/* ---- closures ---- */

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
	if (at->state == RESERVATION_CLEARED && at->until > window->start)
		naive_withdraw(naive, at);
	else if (naive_can_displace(naive, at, 255))
		naive_displace(naive, at, NULL);
	else if (naive_can_shorten(naive, at, 255, window->start))
		naive_shorten(naive, at, window->start);
}

static void close_one_v2(struct naive *naive, struct naive_entry *at,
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

/* Handle the reservations that are in the window now, in order of start. */
static void close_window(struct naive *naive, const struct naive_window *window)
{
	struct id seen[NAIVE_MAX];
	struct naive_entry *at;
	size_t count = 0;

	while ((at = next_inside(naive, window, seen, count)) != NULL)
		seen[count++] = at->id;
	for (size_t i = 0; i < count; i++) {
		at = naive_find(naive, &seen[i]);
		if (at != NULL && naive->protocol.version >= 3)
			close_one(naive, at, window);
		else if (at != NULL)
			close_one_v2(naive, at, window);
	}
}

/* Return a closure of a pad that is not over, or NULL. */
static struct record_closure *find_closure(struct naive *naive,
	const struct naive_window *where, size_t pad, uint64_t number)
{
	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		struct record_closure *at =
			&naive->pads[where->port][pad].closures[i];

		if (covers(naive, where, pad) && at->number == number &&
			at->until > (uint64_t)naive->now)
			return at;
	}
	return NULL;
}

static bool has_room(const struct naive *naive, const struct record_pad *pad,
	const struct record_closure *new)
{
	size_t all = 1, planned = new->planned;

	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		const struct record_closure *at = &pad->closures[i];

		if (at->by_authority == new->by_authority &&
			at->until > (uint64_t)naive->now) {
			all++;
			planned += at->planned;
		}
	}
	return all <= 4 && planned <= 3;
}

/* Closures that are over make room. */
static void add_closure(const struct naive *naive, struct record_pad *pad,
	const struct record_closure *new)
{
	size_t count = 0;

	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		if (pad->closures[i].until > (uint64_t)naive->now)
			pad->closures[count++] = pad->closures[i];
	}
	pad->closures[count++] = *new;
	while (count < NAIVE_CLOSURES)
		pad->closures[count++] = (struct record_closure){0};
}

/* Make a new closure, and give `op` its number. */
static enum refusal make_closure(struct naive *naive, bool by_authority,
	const struct naive_window *where, struct op_close_pad *op)
{
	struct record_pad *pads = naive->pads[where->port];
	uint64_t now = (uint64_t)naive->now;
	struct record_closure new = {
		.by_authority = by_authority,
		.planned = op->from != 0,
		.from = op->from != 0 ? op->from : now,
		.until = op->until != 0 ? op->until : YEAR_2100,
		.number = naive->numbers[where->port],
		.reason.size = op->reason.size,
	};

	if (new.planned ? new.from < now + 600000 : op->reason.size == 0)
		return REFUSAL_NOTICE;
	if (new.until <= new.from)
		return REFUSAL_BAD_WINDOW;
	for (size_t i = 0; i < NAIVE_PADS; i++) {
		if (covers(naive, where, i) && !has_room(naive, &pads[i], &new))
			return REFUSAL_FULL;
	}

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		if (covers(naive, where, i))
			add_closure(naive, &pads[i], &new);
	}
	op->number = naive->numbers[where->port]++;
	return REFUSAL_GRANTED;
}

static enum refusal apply_close_pad(
	struct naive *naive, const struct naive_context *context)
{
	bool by_authority = context->signer->role == ROLE_AUTHORITY;
	enum refusal code = REFUSAL_UNKNOWN_CLOSURE;
	struct op_close_pad op;
	struct naive_window where;

	if (op_close_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &where));
	if (op.number == 0)
		RETURN_IF_REFUSED(
			make_closure(naive, by_authority, &where, &op));

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		const struct record_closure *own =
			find_closure(naive, &where, i, op.number);

		if (own == NULL || own->by_authority != by_authority)
			continue;

		struct naive_window window = {
			where.port, i, (time_ms)own->from, (time_ms)own->until};
		if (window.start < naive->now)
			window.start = naive->now;
		close_window(naive, &window);
		naive->verdict.number = op.number;
		code = REFUSAL_GRANTED;
	}
	return code;
}

const struct naive_op naive_op_close_pad = {
	.apply = apply_close_pad,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.since = 3,
};

static enum refusal apply_open_pad(
	struct naive *naive, const struct naive_context *context)
{
	bool by_authority = context->signer->role == ROLE_AUTHORITY;
	enum refusal code = REFUSAL_UNKNOWN_CLOSURE;
	struct op_open_pad op;
	struct naive_window where;

	if (op_open_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &where));

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		const struct record_closure *one =
			find_closure(naive, &where, i, op.number);

		if (one != NULL && one->by_authority != by_authority)
			return REFUSAL_OTHER_CLOSURE;
	}

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		struct record_pad *pad = &naive->pads[where.port][i];
		struct record_closure *own =
			find_closure(naive, &where, i, op.number);

		if (own != NULL)
			*own = (struct record_closure){0};
		else if (op.number == 0 && covers(naive, &where, i) &&
			 !pad->open)
			pad->open = 1;
		else
			continue;
		naive_pad_freed(naive, where.port, i);
		code = REFUSAL_GRANTED;
	}
	return code;
}

const struct naive_op naive_op_open_pad = {
	.apply = apply_open_pad,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.since = 3,
};

/* ---- closures of protocol versions 1 and 2 ---- */

/* A pad has a fixed place for each of its four closures. */
static struct record_closure *own_closure(struct naive *naive,
	const struct naive_context *context, const struct naive_window *window,
	bool is_planned)
{
	bool by_authority = context->signer->role == ROLE_AUTHORITY;
	size_t at = 2u * by_authority + is_planned;
	struct record_closure *own =
		&naive->pads[window->port][window->pad].closures[at];

	own->by_authority = by_authority;
	own->planned = is_planned;
	own->number = at + 1;
	return own;
}

static enum refusal apply_close_pad_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_close_pad_v2 op;
	struct naive_window window;
	uint64_t now = (uint64_t)naive->now;

	if (op_close_pad_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &window));
	struct record_closure *own =
		own_closure(naive, context, &window, op.from != 0);
	window.start = op.from == 0 ? naive->now : (time_ms)op.from;
	window.end = op.until == 0 ? (time_ms)YEAR_2100 : (time_ms)op.until;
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
	close_window(naive, &window);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_close_pad_v2 = {
	.apply = apply_close_pad_v2,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.until = 2,
};

static enum refusal apply_open_pad_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_open_pad_v2 op;
	struct naive_window window;

	if (op_open_pad_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pads(naive, context, op.port, op.pad, &window));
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

const struct naive_op naive_op_open_pad_v2 = {
	.apply = apply_open_pad_v2,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.until = 2,
};

/* ---- faults and locations ---- */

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
	naive->says_stop[window.port][window.pad] =
		op.reason.size >= 6 && memcmp(op.reason.data, "stop: ", 6) == 0;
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
	.since = 3,
};

/* The earlier form has the same fields. */
const struct naive_op naive_op_report_unusable_v2 = {
	.apply = apply_report_unusable,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.until = 2,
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
		if (naive_has_far_pad(naive, i, EARTH_POINT(&op)))
			return REFUSAL_FAR_FROM_PORT;

		const struct record_location *old = &naive->locations[i];
		bool stays = old->port.size > 0 &&
			     old->latitude == op.latitude &&
			     old->longitude == op.longitude;
		if (naive->protocol.version >= 3 && is_own && !stays &&
			naive_has_neighbour(naive, i, EARTH_POINT(&op), 90000))
			return REFUSAL_POSITION_TAKEN;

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
