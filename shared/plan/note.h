/* plan/note.h -- the remarks, warnings and obstacles of a plan, and their
 * texts. */
#ifndef PERCH_PLAN_NOTE_H
#define PERCH_PLAN_NOTE_H

#include "plan/facts.h"

#define PLAN_NO_FLIGHT SIZE_MAX
enum { PLAN_TEXT_SIZE = 1024, PLAN_DETAIL_SIZE = 151 };

struct plan_window {
	struct perch_id id; /* zero: not booked yet */
	char aircraft[PLAN_NAME_SIZE];
	char port[PLAN_NAME_SIZE], pad[PLAN_NAME_SIZE];
	time_ms start, end;
	unsigned movement;
};

/* A closure until further notice has this end. */
#define PLAN_NO_END INT64_C(4102444800000)

/* X(name, word). A word that is also a refusal's has the same meaning.
 * The ledger checks TAKEN to PAIR_TIME itself. From UNKNOWN_PAD on, a note ends
 * the planning. */
#define PLAN_NOTES(X)                                                          \
	X(HELD, "held")         /* `other` is a turnaround */                  \
	X(RETURNED, "returned") /* `other` is given back */                    \
	X(PARKED, "parked")                                                    \
	X(LONG, "long") /* the next five: a stop is not held */                \
	X(IRREGULAR, "irregular")                                              \
	X(AIRBORNE, "airborne")                                                \
	X(CLOSED_NIGHT, "closed_night")                                        \
	X(UNHELD, "unheld")                                                    \
	X(KEPT, "kept") /* a turnaround cannot be given back */                \
	X(NO_HISTORY, "no_history")                                            \
	X(SHORTENED, "shortened")                                              \
	X(OTHER_PAD, "other_pad")                                              \
	X(LATER, "later")                                                      \
	X(CLOCK_JUMP, "clock_jump")                                            \
	X(WAITING, "waiting")               /* on a pad without a slot */      \
	X(CARRY_OFF, "carry_off")           /* `other` needs that pad */       \
	X(ELSEWHERE, "aircraft_elsewhere")  /* lands at `other` */             \
	X(NEXT_ELSEWHERE, "next_elsewhere") /* must get to `other` */          \
	X(LEG_LOST, "leg_lost")                                                \
	X(TWO_STEPS, "two_steps")                                              \
	X(STAND_IN, "stand_in")                                                \
	X(NO_DETAILS, "no_details")                                            \
	X(NO_ALTERNATE, "no_alternate")                                        \
	X(WAS_DROPPED, "was_dropped")                                          \
	X(WAS_CANCELLED, "was_cancelled")                                      \
	X(WAS_MOVED, "was_moved")                                              \
	X(DIFFERS, "differs")                                                  \
	X(MAYBE_MOVED, "maybe_moved")                                          \
	X(REBOOKED, "rebooked")                                                \
	X(MAYBE_REBOOKED, "maybe_rebooked")                                    \
	X(DISPLACES, "displaces")                                              \
	X(UNCONFIRMED, "unconfirmed")                                          \
	X(NO_ROOM, "no_room")                                                  \
	X(DELAY, "delay") /* `subject` makes room if it moves to `other` */    \
	X(TOO_FAR, "too_far")                                                  \
	X(TAKEN, "slot_taken")                                                 \
	X(CLOSED, "pad_closed")                                                \
	X(RULE, "port_rule")                                                   \
	X(BUSY, "aircraft_busy")                                               \
	X(PAST, "past")                                                        \
	X(HORIZON, "horizon")                                                  \
	X(PAIR_TIME, "pair_time")                                              \
	X(STATE, "state")                                                      \
	X(UNKNOWN_PAD, "unknown_pad")                                          \
	X(UNKNOWN_RESERVATION, "unknown_reservation")                          \
	X(NO_ORDER, "no_order")                                                \
	X(NOTHING, "nothing")                                                  \
	X(MALFORMED, "malformed")

enum plan_note_kind {
#define X(name, word) NOTE_##name,
	PLAN_NOTES(X)
#undef X
};

enum plan_level {
	PLAN_REMARK,
	PLAN_WARNING,
	PLAN_SKIPPED, /* an obstacle for which a day is left out */
	PLAN_OBSTACLE,
};

struct plan_note {
	enum plan_note_kind kind;
	enum plan_level level;
	size_t flight; /* a position in plan.flights, or PLAN_NO_FLIGHT */
	/* The half that the note is about, and the window that its text names.
	 * Each can be without a port. */
	struct plan_window subject, other;
	char detail[PLAN_DETAIL_SIZE]; /* an operator's name, or a reason */

	/* A closure of `other` is the cause, and ends then; 0: none. Without a
	 * pad in `other`, the whole port is closed. */
	time_ms closed_until;

	/* One note stands for all that have its cause, and counts their
	 * flights. People need not read the others. */
	bool is_repeated;
	size_t flight_count;

	/* The obstacle is in a turnaround, after this landing. */
	bool is_in_stop;
	struct perch_id landing;
	/* With plan_request.changes_pads, the stop would get this pad. */
	char free_pad[PLAN_NAME_SIZE];
};

const char *plan_note_word(enum plan_note_kind kind);
/* Write a note as sentences, with times on the ports' clocks, and return
 * `out`. They name no button or option, and do not name the subject. */
const char *plan_note_text(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, const struct plan_facts *facts,
	bool is_japanese);
/* The same for a client with its own form of names and times: {0} stays for
 * the window `other`, {1} for its port and pad, {2} for the detail, and {4} for
 * the end of a closure. */
const char *plan_note_pattern(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, bool is_japanese);
/* Write a window: "kansai, pad B, 2027-01-04 10:15-10:59 +09:00". */
const char *plan_window_text(char out[PLAN_TEXT_SIZE],
	const struct plan_window *window, const struct plan_facts *facts,
	bool is_japanese);

#endif
