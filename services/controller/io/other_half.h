/* controller/io/other_half.h -- finds the other half of a flight for a pad
 * driver: where a cleared take-off will land, and where a pad's next landing
 * starts.
 *
 * The port's own timetable has only the id of the other half. The evaluator
 * names its port, and the proof of that port's timetable shows that this is
 * true.
 */
#ifndef PERCH_CONTROLLER_IO_OTHER_HALF_H
#define PERCH_CONTROLLER_IO_OTHER_HALF_H

#include "client/port_reader.h"
#include "controller/controller.h"
#include "port/core/core.h"

enum {
	/* The take-off of a later landing is not searched yet. */
	OTHER_HALF_AHEAD_MS = 3600000,
	/* A take-off can move without a change of its landing, so its history
	 * is asked for news. A proof follows only news, or after 5 minutes. */
	OTHER_HALF_REFRESH_MS = 4000,
	OTHER_HALF_PROVE_MS = 5 * 60000,
	OTHER_HALF_FIRST = 48, /* reservations that are read first: one page */
	/* A history has no proof, so an evaluator could hide a half. The next
	 * evaluator is asked after this many searches without a result. */
	OTHER_HALF_TRIES = 3,
	OTHER_HALF_PAGES = 64, /* a search ends after so much history */
};

struct half_search {
	size_t pad;
	bool is_origin; /* the other half is the take-off */
	struct perch_id id;
	uint64_t stamp;  /* another value begins a new search */
	uint64_t height; /* a block that has the port's own half as it is */
	int64_t until;   /* end of the search; 0: none is needed */
	int64_t due_at;
	bool may_be_over; /* the half is a take-off that may have happened */
	/* The last entry of the history that a proof has covered, and when; 0:
	 * none. */
	uint64_t sequence;
	int64_t proved_at;
	unsigned tries; /* since the last result or failover */
};

/* One search runs at a time. */
struct other_halves {
	/* Each pad has one for a destination, and one for an origin. */
	struct half_search searches[2 * PERCH_PADS_MAX];
	struct half_search *present; /* or the last one */
	uint64_t request;            /* for the half's history; 0: none */
	unsigned pages;              /* read of that history */
	uint64_t sequence;           /* its last entry */
	unsigned evaluator;          /* the sender of the last history */
	char port[DRIVER_NAME_SIZE];
	struct port_reader reader;
};

/* Begin a search if one is due. */
void other_halves_step(struct other_halves *self, struct perch *client,
	const struct core *core, const struct controller *controller);
/* End all searches, because the driver is closed. */
void other_halves_forget(struct other_halves *self);
/* Return true if the event belongs to the search. */
bool other_halves_on_event(struct other_halves *self, struct perch *client,
	const struct perch_event *event, const struct controller *controller);

#endif
