/* controller/io/orders.h -- keeps the open orders and the core's journal on
 * disk, and passes orders to the pad driver.
 *
 * Only orders.c calls a driver's clear_departure and clear_arrival. Before
 * that, interlock.h must permit the order, and the order must be on disk.
 */
#ifndef PERCH_CONTROLLER_IO_ORDERS_H
#define PERCH_CONTROLLER_IO_ORDERS_H

#include "controller/driver.h"
#include "port/core/core.h"
#include "disk/directory.h"

enum { ORDERS_WHY = 500 };

/* The content of the files, as last read or written. */
struct orders_saved {
	struct interlock_record record;
	struct journal journal;
};

struct orders {
	struct interlock interlock;
	struct journal journal;
	struct orders_saved saved;
	const struct driver *driver; /* set before the first order */
	void *device;
	struct directory directory;
	char path[300];  /* path of the folder, for messages */
	bool is_unsaved; /* the last write failed: the file is outdated */
	/* The abort of the pad's take-off has not reached its device. */
	bool must_abort[PERCH_PADS_MAX];
	/* The interlock or the disk has kept the pad's last order from the
	 * driver. */
	bool has_failed[PERCH_PADS_MAX];
};

/* Lock `folder`/PORT.pads, and continue with the orders that are open there. If
 * `folder` is NULL, keep nothing on disk, which suffices for --try. ERR_IN_USE,
 * ERR_IO, ERR_DAMAGED: `why` has cause and fix, and no movement may be
 * ordered. */
MUST_CHECK enum err orders_open(
	struct orders *orders, const char *folder, const char *port, char *why);
void orders_close(struct orders *orders);
/* Continue with what an earlier process has saved. orders_open does that with
 * its folder; the simulator has none. */
void orders_resume(struct orders *orders, const struct orders_saved *saved);

/* Do the part of an action of the core that needs the driver or the disk. Call
 * this with every action. `why`: the cause of a failure, or "". */
void orders_carry_out(struct orders *orders, const struct core_action *action,
	time_ms now, char *why);

/* Process the measured state of a pad. Call this for each pad after each poll
 * of the driver. Return true if the device has got an abort. */
bool orders_measured(
	struct orders *orders, size_t pad, const struct pad_state *state);
/* Order a movement. ERR_BUSY: the interlock does not permit it; ERR_DISK: the
 * order cannot be written to disk. For other errors, which are the driver's,
 * `why` is empty. */
enum err orders_submit(struct orders *orders, size_t pad,
	const struct movement *movement, time_ms now, char *why);
/* Withdraw the pad's order. For a take-off, orders_measured repeats this until
 * the device has accepted it. */
enum err orders_abort(struct orders *orders, size_t pad, time_ms now);

/* Write the interlock's record, if it was changed from outside. */
void orders_save(struct orders *orders);
/* True if the next order can be written, as far as that shows without wear. */
bool orders_can_save(struct orders *orders);

/* Remove the orders of a pad. ERR_NOT_FOUND: there are none; ERR_DISK: the
 * removal cannot be written to disk. */
MUST_CHECK enum err orders_remove(
	struct orders *orders, const char *pad, char *why);

#endif
