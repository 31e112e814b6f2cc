/* tests/support/extras/pads/bench.h -- runs a pad driver against its rig, step
 * by step.
 *
 * Orders are for pad 0. A function that waits fails the test after SOON_MS.
 */
#ifndef PERCH_TESTS_SUPPORT_PADS_BENCH_H
#define PERCH_TESTS_SUPPORT_PADS_BENCH_H

#include "support/extras/pads/rig.h"

enum { SECOND = 1000, SOON_MS = 15000, LONG_MS = 60000 };

static const char A[] = "JA01", B[] = "JA02";

extern struct rig rig;
extern bool may_be_empty; /* false: reporting pad 0 as empty is an error */

/* Start a rig and its driver, with empty pads; check and end both. */
void begin(const struct rig_ops *ops);
void begin_slowly(const struct rig_ops *ops); /* with rig.is_slow */
void finish(void);
/* Start or end the driver alone, as a restart does. */
void open_driver(void);
/* Open it as after a restart without the nodes, with such an order open. */
bool open_driver_to_hold(bool is_arrival);
/* Open it to watch, as a controller does that has never read its port. */
bool open_driver_without_pads(void);
void close_driver(void);
bool open_driver_to_watch(void);
/* The port's pads are A, B and C. The rig has no device for C. */
void restart_with_pads(size_t count);
void add_pad(void);
/* Replace the positions on the ledger, like "A@35.5:139.7,B@35.6:139.7". */
void place_pads(const char *list);

const struct driver *driver(void);
struct pad_state read_pad(size_t pad);
enum err send_order(size_t pad,
	enum err (*order)(void *, size_t, const struct movement *),
	const char *aircraft, bool is_arrival, time_ms for_ms);
enum err clear_departure(const char *aircraft, time_ms for_ms);
enum err clear_arrival(const char *aircraft);

/* Move the clock, and let the device and the driver work. */
void step(void);
void advance(time_ms how_long);
void wait_for(size_t pad, enum pad_is is);
void wait_for_aircraft(const char *aircraft);

/* Play the device and its aircraft. */
void set_silent(bool is_silent);
void roll_in(const char *aircraft);
void cannot_depart(const char *aircraft);
void departs(const char *aircraft);
void fly_here(const char *aircraft);
void lands(const char *aircraft);

#endif
