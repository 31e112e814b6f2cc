/* contract/state/restriction.c -- see restriction.h. */
#include "contract/state/restriction.h"

#include <string.h>

#include "contract/rule_changes.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/port.h"
#include "contract/state/undo.h"

enum {
	CLOSURES_MAX_V2 = 4,
	UNDO_RESTRICTIONS = 4096, /* the charge for an edit of one pad */
};
_Static_assert(sizeof(struct pad) + sizeof(struct pad_restrictions) +
			       2 * UNDO_TRAILER <=
		       UNDO_RESTRICTIONS,
	"the charge covers what an edit saves");

static const struct key common_key;

static uint8_t copy_reason(uint8_t *out, struct view reason)
{
	if (reason.size > 0)
		memcpy(out, reason.data, reason.size);
	return (uint8_t)reason.size;
}

enum refusal pad_range_find(const struct op_context *context, struct view port,
	struct view pad, struct pad_range *out)
{
	const struct state *state = context->state;
	struct window where = {0};

	if (pad.size > 0)
		RETURN_IF_REFUSED(window_find_pad(state, port, pad, &where));
	else if (!port_find(state, port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	*out = (struct pad_range){
		.port = where.port,
		.first = where.pad,
		.end = pad.size > 0 ? (uint8_t)(where.pad + 1)
				    : state->ports[where.port].pad_count,
	};
	return REFUSAL_GRANTED;
}

/* ---- numbers ---- */

static bool has_closure(const struct port *port)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		for (size_t k = 0; k < CLOSURES_MAX; k++) {
			if (port->pads[i].closures[k].until != 0)
				return true;
		}
	}
	return false;
}

static void take_over_stops(struct state *state, struct port *port);

/* A controller relies on doubts and on the stops of buttons, so its proved
 * record must show that the ledger has those rules. */
static void show_version(struct state *state, uint32_t port)
{
	uint8_t *version = &state->ports[port].version;

	if (!rule_active(state, RULE_DOUBTS))
		return;
	if (*version == state->protocol.version)
		return;

	arena_touch(state->arena, version, sizeof(*version));
	*version = state->protocol.version;
	mark_port(state, port);
}

/* Give the port's record `next_number`, a field that a controller of release
 * 1.x cannot decode. That is intended. Such a controller would not see a stop,
 * but without a proved timetable it gives no order either. */
void restrictions_begin(struct state *state, uint32_t port)
{
	struct port *self = &state->ports[port];

	show_version(state, port);
	if (!rule_active(state, RULE_NUMBERED_RECORDS))
		return;
	if (self->next_number != 0)
		return;

	set_u32(state, &self->next_number,
		has_closure(self) ? CLOSURES_MAX_V2 + 1 : 1);
	take_over_stops(state, self);
	mark_port(state, port);
}

void restrictions_begin_all(struct state *state)
{
	for (uint32_t i = 0; i < state->port_count; i++)
		restrictions_begin(state, i);
}

uint32_t restriction_take_number(struct state *state, uint32_t port)
{
	uint32_t *next = &state->ports[port].next_number, number = *next;

	/* A stop must never be refused. So when the numbers run out, each new
	 * record gets the last number. */
	if (number < UINT32_MAX)
		set_u32(state, next, number + 1);
	mark_port(state, port);
	return number;
}

struct pad *restrictions_edit(struct state *state, uint32_t port, uint8_t pad)
{
	struct port *at = &state->ports[port];

	undo_charge(state, UNDO_RESTRICTIONS);
	arena_touch(state->arena, &at->pads[pad], sizeof(at->pads[pad]));
	arena_touch(state->arena, &at->restrictions[pad],
		sizeof(at->restrictions[pad]));
	mark_port(state, port);
	return &at->pads[pad];
}

/* ---- closures ---- */

struct pad_closure *closure_find(struct pad *pad, uint64_t number, time_ms now)
{
	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		if (pad->closures[i].number == number &&
			now < pad->closures[i].until)
			return &pad->closures[i];
	}
	return NULL;
}

static void closure_store(struct port *port, uint8_t pad, size_t at,
	const struct record_closure *record)
{
	port->pads[pad].closures[at] = (struct pad_closure){
		.from = (time_ms)record->from,
		.until = (time_ms)record->until,
		.number = (uint32_t)record->number,
		.by_authority = record->by_authority != 0,
		.is_planned = record->planned != 0,
		.reason_size = copy_reason(
			port->restrictions[pad].reasons[at], record->reason),
	};
}

void closure_add(struct state *state, uint32_t port, uint8_t pad,
	const struct record_closure *record)
{
	struct pad *self = restrictions_edit(state, port, pad);
	struct pad_restrictions *texts = &state->ports[port].restrictions[pad];
	size_t kept = 0;

	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure one = self->closures[i];

		self->closures[i] = (struct pad_closure){0};
		if (one.until <= state->time)
			continue;
		memmove(texts->reasons[kept], texts->reasons[i],
			one.reason_size);
		self->closures[kept++] = one;
	}
	CHECK(kept < CLOSURES_MAX);
	closure_store(&state->ports[port], pad, kept, record);
}

struct record_closure record_of_closure(
	const struct port *port, uint8_t pad, const struct pad_closure *closure)
{
	const uint8_t *reason =
		port->restrictions[pad]
			.reasons[closure - port->pads[pad].closures];

	return (struct record_closure){
		.by_authority = closure->by_authority,
		.planned = closure->is_planned,
		.from = (uint64_t)closure->from,
		.until = (uint64_t)closure->until,
		.number = port->next_number != 0 ? closure->number : 0,
		.reason = view_of(reason, closure->reason_size),
	};
}

struct pad_closure closure_entry_v2(bool by_authority, bool is_planned)
{
	return (struct pad_closure){
		.number = 1 + (by_authority ? 2u : 0) + (is_planned ? 1u : 0),
		.by_authority = by_authority,
		.is_planned = is_planned,
	};
}

/* ---- stops ---- */

static struct record_stop record_of_stop(const struct pad_stop *stop)
{
	return (struct record_stop){
		.number = stop->number,
		.key = stop->key,
		.reason = view_of(stop->reason, stop->reason_size),
		.since = (uint64_t)stop->since,
	};
}

const struct pad_stop *stop_find(
	const struct port *port, uint8_t pad, uint64_t number)
{
	const struct pad_stop *stops = port->restrictions[pad].stops;

	for (size_t i = 0; i < port->pads[pad].stop_count; i++) {
		if (stops[i].number == number)
			return &stops[i];
	}
	return NULL;
}

static const struct pad_stop *stop_of_key(
	const struct port *port, uint8_t pad, const struct key *key)
{
	const struct pad_stop *stops = port->restrictions[pad].stops;

	for (size_t i = 0; i < port->pads[pad].stop_count; i++) {
		if (key_equal(&stops[i].key, key))
			return &stops[i];
	}
	return NULL;
}

struct view stop_common_reason(const struct port *port, uint8_t pad)
{
	const struct pad_stop *common = stop_of_key(port, pad, &common_key);

	return common != NULL ? record_of_stop(common).reason : view_text("");
}

static const struct pad_stop *stop_append(
	struct port *port, uint8_t pad, const struct record_stop *record)
{
	CHECK(port->pads[pad].stop_count < STOPS_MAX);
	struct pad_stop *stop =
		&port->restrictions[pad].stops[port->pads[pad].stop_count++];

	/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): an array's item */
	stop->key = record->key;
	stop->since = (time_ms)record->since;
	stop->number = (uint32_t)record->number;
	stop->reason_size = copy_reason(stop->reason, record->reason);
	return stop;
}

static void stop_drop(
	struct port *port, uint8_t pad, const struct pad_stop *stop)
{
	struct pad_stop *stops = port->restrictions[pad].stops;
	size_t at = (size_t)(stop - stops);

	port->pads[pad].stop_count--;
	memmove(&stops[at], &stops[at + 1],
		(port->pads[pad].stop_count - at) * sizeof(*stops));
}

struct record_stop stop_add(struct state *state, uint32_t port, uint8_t pad,
	struct record_stop record)
{
	struct port *at = &state->ports[port];
	const struct pad_stop *earlier = stop_of_key(at, pad, &record.key);
	const struct pad_stop *common = stop_of_key(at, pad, &common_key);
	int owned = at->pads[pad].stop_count - (common != NULL);

	if (earlier == NULL && owned >= STOPS_MAX - 1) {
		record.key = common_key;
		earlier = common;
	}

	restrictions_edit(state, port, pad);
	if (earlier != NULL) {
		record.since = (uint64_t)earlier->since;
		stop_drop(at, pad, earlier);
	}
	return record_of_stop(stop_append(at, pad, &record));
}

void stop_remove(struct state *state, uint32_t port, uint8_t pad,
	const struct pad_stop *stop)
{
	restrictions_edit(state, port, pad);
	stop_drop(&state->ports[port], pad, stop);
}

/* Release 1.2.0-rc.1 marks a stop with this prefix. That stop lasts until its
 * release, even if the controller is down and the report has lapsed. */
static bool may_be_stop_v2(
	const struct pad *pad, const uint8_t *reason, time_ms now)
{
	static const char prefix[] = "stop: ";
	size_t size = sizeof(prefix) - 1;

	return pad_is_unusable(pad, now) ||
	       (pad->unusable_size >= size &&
		       memcmp(reason, prefix, size) == 0);
}

/* Before version 3, the staff stop a pad with `report_unusable`. A restarted
 * controller withdraws that report, and would order a landing on a person. The
 * ledger has no signer for a report, so each becomes the common stop.
 *
 * The journal could not hold a stop for each pad of the largest network. No pad
 * has had a stop yet, so a rollback needs only the count. The caller has saved
 * `next_number`. */
static void take_over_stops(struct state *state, struct port *port)
{
	for (uint8_t i = 0; i < port->pad_count; i++) {
		struct pad *pad = &port->pads[i];
		const uint8_t *reason = port->restrictions[i].unusable;

		if (!may_be_stop_v2(pad, reason, state->time))
			continue;

		const struct record_stop stop = {
			.number = port->next_number++,
			.key = common_key,
			.reason = view_of(reason, pad->unusable_size),
			.since = (uint64_t)(pad->unusable_until - UNUSABLE_MS),
		};
		undo_charge(state, UNDO_NUMBER);
		arena_touch(state->arena, &pad->stop_count,
			sizeof(pad->stop_count));
		stop_append(port, i, &stop);
	}
}

/* ---- records ---- */

void restrictions_record(
	const struct port *port, uint8_t pad, struct record_pad *out)
{
	const struct pad *self = &port->pads[pad];

	out->closures_count = 0;
	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		if (self->closures[i].until != 0)
			out->closures[out->closures_count++] =
				record_of_closure(
					port, pad, &self->closures[i]);
	}

	out->stops_count = self->stop_count;
	for (size_t i = 0; i < self->stop_count; i++)
		out->stops[i] =
			record_of_stop(&port->restrictions[pad].stops[i]);
}

static enum err restrictions_fill_v2(
	struct pad *pad, const struct record_pad *record)
{
	for (size_t i = 0; i < record->closures_count; i++) {
		const struct record_closure *in = &record->closures[i];
		struct pad_closure entry = closure_entry_v2(
			in->by_authority != 0, in->planned != 0);

		if (in->number != 0 || in->reason.size > 0)
			return ERR_ENCODING;
		entry.from = (time_ms)in->from;
		entry.until = (time_ms)in->until;
		pad->closures[entry.number - 1] = entry;
	}
	return record->stops_count == 0 ? ERR_OK : ERR_ENCODING;
}

enum err restrictions_fill(
	struct port *port, uint8_t pad, const struct record_pad *record)
{
	size_t by_authority = 0;

	if (port->next_number == 0)
		return restrictions_fill_v2(&port->pads[pad], record);

	for (size_t i = 0; i < record->closures_count; i++) {
		closure_store(port, pad, i, &record->closures[i]);
		by_authority += record->closures[i].by_authority;
	}
	for (size_t i = 0; i < record->stops_count; i++)
		stop_append(port, pad, &record->stops[i]);

	/* A further closure or stop relies on these shares. */
	if (by_authority > CLOSURES_MAX / 2 ||
		record->closures_count - by_authority > CLOSURES_MAX / 2 ||
		(record->stops_count == STOPS_MAX &&
			stop_of_key(port, pad, &common_key) == NULL))
		return ERR_ENCODING;
	return ERR_OK;
}
