/* observer/timetable.c -- read reservations from the ledger state that the
 * observer has computed from verified blocks.
 */
#include "observer.h"

#include "client/convert.h"

void replay_timetable(
	const struct replay *replay, struct model *model, int64_t now)
{
	struct record_reservation record;
	struct perch_reservation plain;
	size_t count = state_port_count(replay->state);

	model_clear_timetable(model);
	for (size_t port = 0; port < count; port++) {
		struct record_port ported;
		struct perch_port shown;
		uint64_t cursor = 0;

		state_port_at(replay->state, port, &ported);
		record_port_export(&shown, &ported);
		model_add_port(model, &shown);

		while (state_timetable_next(
			       replay->state, port, now, &cursor, &record) &&
			(time_ms)record.start < now + MODEL_SPAN_MS) {
			record_reservation_export(&plain, &record);
			model_add_booking(model, &plain);
		}
	}
}
