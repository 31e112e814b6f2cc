/* port/core/interlock.h -- allows one movement at a time in a pad group,
 * which is all pads with the same approach.
 *
 * The interlock does not depend on the ledger. An order blocks its pad's group
 * for every other aircraft until the pad's own device has shown that the
 * movement is over. So does an aircraft that climbs or descends above a pad.
 *
 * These functions use no disk, clock or driver. orders.h keeps the record of
 * open orders on disk, and calls these functions before it calls a driver.
 */
#ifndef PERCH_PORT_CORE_INTERLOCK_H
#define PERCH_PORT_CORE_INTERLOCK_H

#include "port/pad.h"

enum {
	INTERLOCK_ORDERS_MAX = 2 * PERCH_PADS_MAX,
	/* Time after which a movement is over: longer than any landing or
	 * take-off takes. */
	INTERLOCK_SETTLE_MS = 60000,
	INTERLOCK_FRESH_MS = 4000, /* age limit of a usable measurement */
};

/* An order for a movement that is perhaps not over. An aircraft can have one to
 * depart from a pad and, beside it, one to land there. */
struct interlock_order {
	char pad[DRIVER_NAME_SIZE];
	struct movement movement;
	/* A measurement has shown the aircraft where the movement begins: on
	 * the pad for a departure, not on it for a landing. */
	bool was_ready;
	/* The members below are not used after a restart. The first two are the
	 * pad's count of broken-off approaches when it was last measured, and
	 * the time of that measurement (0: none). */
	uint32_t broken_off;
	time_ms counted_at;
	time_ms gone_around; /* last measurement before a go-around; 0: none */
	bool is_called_off; /* the device accepted an abort after a go-around */
	/* An order to land, after which the aircraft has stood on the pad and
	 * got an order to depart. */
	bool is_superseded;
};

struct interlock_record {
	size_t count;
	struct interlock_order orders[INTERLOCK_ORDERS_MAX];
};

struct interlock_pad {
	char name[DRIVER_NAME_SIZE], group[DRIVER_NAME_SIZE];
	struct pad_state state; /* the last measurement */
};

struct interlock {
	struct interlock_record record;
	time_ms proved_time; /* see interlock_prove_time; 0: never called */
	size_t pad_count;
	struct interlock_pad pads[PERCH_PADS_MAX];
};

/* Start with the open orders of an earlier process. */
void interlock_start(
	struct interlock *interlock, const struct interlock_record *record);
/* Add the next pad of the port. Pads of one group share one approach. */
void interlock_add_pad(
	struct interlock *interlock, const char *name, const char *group);
/* Give a pad another group. Its open orders block that group from now on. */
void interlock_regroup(
	struct interlock *interlock, size_t pad, const char *group);
/* State that the time is `at_least` or later, whatever the wall clock says: by
 * a block's time plus what the monotonic clock has counted since. From the
 * first call on, no order expires before this time says so. */
void interlock_prove_time(struct interlock *interlock, time_ms at_least);

enum interlock_end {
	INTERLOCK_GOES_ON = 0, /* the measurement ends no movement */
	INTERLOCK_EXPIRED,     /* the movement cannot take place any more */
	INTERLOCK_DONE,        /* the aircraft has taken off or landed */
};

/* Process a measurement of a pad. If it ends a movement, the order is removed,
 * and the caller must send the device an abort. */
enum interlock_end interlock_measured(
	struct interlock *interlock, size_t pad, const struct pad_state *state);
/* Process an abort that the device at this pad has accepted. */
void interlock_aborted(struct interlock *interlock, size_t pad, time_ms now);

/* Return the aircraft that blocks this one on this pad, or NULL. */
const char *interlock_find_blocking(
	const struct interlock *interlock, size_t pad, const char *aircraft);
/* True if an order to land on this pad, or to take off from it, is open. */
bool interlock_has_order(
	const struct interlock *interlock, size_t pad, bool is_arrival);
/* Count the aircraft's open orders to land outside of this pad's group. */
size_t interlock_count_landings(
	const struct interlock *interlock, size_t pad, const char *aircraft);
/* If this movement is permitted, record the order and return true. The caller
 * must save the record to disk before the driver gets the order. `is_new`:
 * whether the record has changed. */
bool interlock_order(struct interlock *interlock, size_t pad,
	const struct movement *movement, time_ms now, bool *is_new);

/* Record an order that another controller may have given, whatever is open.
 * Each pad keeps one order to land, and one to depart: two aircraft become
 * DRIVER_SEVERAL, which blocks every aircraft. */
void interlock_assume(struct interlock *interlock, size_t pad,
	const struct movement *movement);

/* Remove the orders of a pad after a person has seen that nothing moves there.
 * Return false if there were none. */
bool interlock_remove_orders(struct interlock *interlock, const char *pad);

#endif
