/* web/model/tx_closures.c -- see tx_closures.h. */
#include "tx_closures.h"

#include "gen/table.h"
#include "plan/note.h"

/* Read the port, the pad and the reason of a closure, also in an old block.
 * False: the operation is none. */
static bool read_closure(const struct op *op, struct op_close_pad *out)
{
	struct op_close_pad_v2 old;

	if (op->kind == OP_CLOSE_PAD)
		return op_close_pad_decode(out, op->body) == ERR_OK;
	if (op->kind != OP_CLOSE_PAD_V2 ||
		op_close_pad_v2_decode(&old, op->body) != ERR_OK)
		return false;

	*out = (struct op_close_pad){
		.port = old.port, .pad = old.pad, .reason = old.reason};
	return true;
}

/* The ledger ignores the reason in an operation that finishes a closure. */
static struct view reason_of(
	const struct state *state, const struct op_close_pad *op)
{
	static struct record_port port; /* too large for the stack */
	size_t index;

	if (op->number == 0)
		return op->reason;
	if (!state_port_find(state, op->port, &index))
		return view_text("");

	state_port_at(state, index, &port);
	for (size_t i = 0; i < port.pads_count; i++) {
		for (size_t k = 0; k < port.pads[i].closures_count; k++) {
			if (port.pads[i].closures[k].number == op->number)
				return port.pads[i].closures[k].reason;
		}
	}
	return view_text("");
}

struct view tx_closures_reason(const struct state *state, const struct tx *tx,
	const struct record_reservation *record)
{
	struct view reason = view_text("");
	struct op_close_pad op;
	size_t count = 0;

	for (size_t i = 0; i < tx->ops_count; i++) {
		if (!read_closure(&tx->ops[i], &op))
			continue;
		if (record != NULL &&
			!(view_equal(op.port, record->port) &&
				(op.pad.size == 0 ||
					view_equal(op.pad, record->pad))))
			continue;

		op.reason = reason_of(state, &op);
		if (count++ > 0 && !view_equal(op.reason, reason))
			return view_text("");
		reason = op.reason;
	}
	return reason;
}

struct view tx_closures_port(const struct tx *tx)
{
	struct view port = view_text("");
	struct op_close_pad op;

	for (size_t i = 0; i < tx->ops_count; i++) {
		if (!read_closure(&tx->ops[i], &op))
			continue;
		if (port.size > 0 && !view_equal(op.port, port))
			return view_text("");
		port = op.port;
	}
	return port;
}

time_ms tx_closures_until(
	const struct state *state, const struct tx *tx, time_ms time)
{
	static struct record_port port; /* too large for the stack */
	uint64_t first = UINT64_MAX;
	size_t index;

	if (!state_port_find(state, tx_closures_port(tx), &index))
		return 0;

	state_port_at(state, index, &port);
	for (size_t i = 0; i < port.pads_count; i++) {
		uint64_t last = 0;

		for (size_t k = 0; k < port.pads[i].closures_count; k++) {
			auto closure = &port.pads[i].closures[k];

			if (closure->from < (uint64_t)time &&
				closure->until > last)
				last = closure->until;
		}
		if (last < first)
			first = last;
	}
	return first < PLAN_NO_END ? (time_ms)first : 0;
}
