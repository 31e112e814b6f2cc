/* lab/world/sky_event.h -- the kinds of events that the days count.
 *
 * A check proves nothing about an event that never happens. So a day with few
 * kinds is void, and so is a series of days that lacks one kind.
 */
#ifndef PERCH_LAB_WORLD_SKY_EVENT_H
#define PERCH_LAB_WORLD_SKY_EVENT_H

/* X(NAME, word in summaries and traces) */
#define SKY_EVENT_LIST(X)                                                      \
	X(NEXT_LEG, "next-leg")                                                \
	X(TURNAROUND, "turnaround")                                            \
	X(EARLY_DEPARTURE, "early-departure")                                  \
	X(UNCLEARED_DEPARTURE, "uncleared-departure")                          \
	X(EARLY_ARRIVAL, "early-arrival")                                      \
	X(FAILSAFE_RETURN, "failsafe-return")                                  \
	X(ABORT, "abort")                                                      \
	X(FIELD_LANDING, "field-landing")                                      \
	X(PARKED, "parked")                                                    \
	X(DISPLACED, "displaced")                                              \
	X(CARRIED_AWAY, "carried-away")

enum sky_event {
#define X(name, word) SKY_##name,
	SKY_EVENT_LIST(X)
#undef X
		SKY_EVENTS
};

const char *sky_event_name(enum sky_event event);

#endif
