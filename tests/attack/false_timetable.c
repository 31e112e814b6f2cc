/* attack/false_timetable.c -- an evaluator with one false function: its
 * timetable gives every cleared aircraft the port's first pad.
 *
 * The program is built from the sources of services/evaluator. The linker
 * replaces a function of the codec by the one below (--wrap).
 */
/* test: links=perch_evaluator */
#include "gen/request.h"

void __real_timetable_write(
	struct wire_writer *writer, const struct timetable *timetable);
void __wrap_timetable_write(
	struct wire_writer *writer, const struct timetable *timetable);

enum { STATE_CLEARED = 3 };

void __wrap_timetable_write(
	struct wire_writer *writer, const struct timetable *timetable)
{
	static struct timetable lie;

	lie = *timetable;
	for (size_t i = 0; i < lie.reservations_count; i++) {
		if (lie.reservations[i].state == STATE_CLEARED)
			lie.reservations[i].pad = lie.port.pads[0].name;
	}
	__real_timetable_write(writer, &lie);
}
