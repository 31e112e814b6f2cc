/* observer/timetable.c -- read reservations from the ledger state that the
 * observer has computed from verified blocks.
 */
#include "observer.h"

#include "client/convert.h"

/* The state also has the names of the operators that the genesis lacks. */
static void add_booking(struct model *model, const struct state *state,
	const struct record_reservation *record)
{
	struct perch_reservation plain;
	struct record_party party;

	record_reservation_export(&plain, record);
	struct booking *booking = model_add_booking(model, &plain);
	struct key key = write_key(&plain.operator_key);
	if (booking != NULL && state_party(state, &key, &party))
		convert_printable(booking->operator_name,
			sizeof(booking->operator_name), party.name);
}

void replay_timetable(
	const struct replay *replay, struct model *model, int64_t now)
{
	struct record_reservation record;
	size_t count = state_port_count(replay->state);

	model_clear_timetable(model);
	for (size_t port = 0; port < count; port++) {
		struct record_port ported;
		struct perch_port shown;
		uint64_t cursor = 0;

		state_port_at(replay->state, port, &ported);
		if (model->rows_left_out > 0) { /* the model is full */
			model->rows_left_out += ported.pads_count;
			continue;
		}
		record_port_export(&shown, &ported);
		model_add_port(model, &shown);

		while (state_timetable_next(
			       replay->state, port, now, &cursor, &record) &&
			(time_ms)record.start < now + MODEL_SPAN_MS)
			add_booking(model, replay->state, &record);
	}
}
