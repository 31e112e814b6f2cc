/* port/view/reading.h -- when the timetable is read, how much of it, and
 * from which evaluator.
 *
 * A port can have months of bookings. The controller reads those of the next 31
 * minutes, and some more. But an aircraft can be in the air, or on a pad, long
 * before its slot. So it reads much further at its start, and whenever an
 * operation hints at such a flight. Later reads then reach up to that slot.
 */
#ifndef PERCH_PORT_VIEW_READING_H
#define PERCH_PORT_VIEW_READING_H

#include "lag.h"
#include "step.h"

enum {
	/* Between two reads without a cause. Only these would show a change
	 * that more than max_faulty voters hide. */
	READING_MS = 5 * 60000,
	READING_SOON_MS = 100,   /* the same while the timetable is outdated */
	READING_STUCK_MS = 2000, /* the same if it has been so for seconds */
	READING_RETRY_MS = 1000, /* after a query has failed */
	READING_OUTDATED_MS = 3000, /* time limit for an outdated timetable */
	READING_PAGES_MS = 3000,    /* time for one evaluator to send it */
	READING_AHEAD_MS = 31 * 60000, /* includes any go-around's window */
	/* A query reads 17 to 32 reservations beyond the near ones. With
	 * another count, all pages must be read again, so the count changes in
	 * steps of this size. */
	READING_STEP = 16,
	/* The number of reservations beyond the near ones in a far read. */
	READING_FAR_COUNT = 512,
};

enum evaluator_fault { FAULT_NONE, FAULT_OLD, FAULT_FALSE };

struct reading {
	struct port_block proved; /* the core's timetable; height 0: none */
	time_ms ahead_ms;         /* READING_AHEAD_MS, or more for a driver */
	size_t near_count;  /* how many of them start by then, or have flown */
	time_ms near_start; /* the start of the last of those */

	/* The last timetable was refused, because a pad had another name. */
	bool has_other_pads;

	bool is_outdated;
	uint64_t changed_height; /* a timetable below it is outdated */
	struct lag lag;
	/* False: read far ahead, until a far read has the block `far_height` or
	 * a later one. */
	bool has_read_far;
	uint64_t far_height;

	bool is_open, is_far; /* a query is unanswered; it reads further */
	bool has_restarted;   /* see restart_if_overtaken */
	time_ms next_at;
	time_ms pages_at; /* when its proof came; 0: not yet */
	time_ms extra_ms; /* more time for its pages, on a slow link */

	bool can_switch;            /* there is another evaluator */
	unsigned evaluator;         /* index of the last one to answer */
	enum evaluator_fault fault; /* as last logged */
	enum perch_err failure;     /* why a query has last failed */
};

/* Read the timetable again, unless it has the final block at this height. */
void reading_want(const struct step *step, uint64_t height);
/* Read it again in any case, with the newest block that is known. */
void reading_outdate(const struct step *step);
/* Read further, in a timetable that has the block at this height. */
void reading_look_far(const struct step *step, uint64_t height);

/* True if no evaluator has proved the timetable that is wanted in time. */
bool reading_is_stuck(const struct step *step);

/* Log an evaluator that has stayed behind the nodes. */
void reading_on_lease(const struct step *step);
/* Return true if the core has got a new timetable. */
bool reading_on_answer(const struct step *step, const struct port_event *event);
void reading_on_failure(
	const struct step *step, const struct port_event *event);
/* Note how many evaluators the client has now. 0 changes nothing. */
void reading_on_count(const struct step *step, unsigned count);
/* Process the news that an evaluator was dropped for a false proof. */
void reading_on_dropped(const struct step *step, unsigned evaluator);
void reading_ask(const struct step *step);

#endif
