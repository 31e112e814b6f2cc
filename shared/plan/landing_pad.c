/* plan/landing_pad.c -- see landing_pad.h. */
#include "plan/landing_pad.h"

struct uncleared_reason landing_pad_trouble(
	const struct uncleared_question *question)
{
	static const struct perch_reservation take_off = {
		.movement = PERCH_DEPARTURE};

	if (question->now >= question->flight->start)
		return uncleared_pad(question);

	/* The pad is lost if it would prevent a take-off for this landing. */
	struct uncleared_reason reason = uncleared_obstacle(&(
		struct uncleared_question){&take_off, question->now,
		.other = question->flight, .other_port = question->port});
	reason.is_at_destination = false;
	return reason;
}
