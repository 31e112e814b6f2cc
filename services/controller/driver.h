/* controller/driver.h -- the interface of a pad driver: one constant table.
 *
 * A driver connects the controller to the device at a pad: a docking station, a
 * drone's autopilot, a sensor or a simulation. It must report only what the
 * device reports. If the device is silent, the driver reports PAD_UNKNOWN and
 * never PAD_EMPTY, because the next aircraft is sent to an empty pad.
 * run/docs/internals/drivers.md explains how to write a driver. The build finds
 * every file drivers/NAME/driver.c by its name, and each driver must pass the
 * tests of tests/unit/extras/drivers/pads.c and pads_stop.c.
 *
 * No function blocks: later polls return the device's answer. Times are
 * milliseconds UTC. The caller passes them, so that a driver needs no clock.
 */
#ifndef PERCH_CONTROLLER_DRIVER_H
#define PERCH_CONTROLLER_DRIVER_H

#include <perch/records.h>

#include "base/err.h"
#include "base/view.h"
#include "geo/position.h"
#include "port/pad.h"
#include "service/options.h"

struct aircraft_tags;
struct directory;

struct driver_setup {
	const char *port;
	size_t pad_count;
	char pads[PERCH_PADS_MAX][DRIVER_NAME_SIZE];
	const struct options *options; /* all settings of the program */
	bool japanese;                 /* the language of refusals */
	const struct directory *data;  /* for io/marks.h; may be NULL */
	/* As the ledger proves them. Not valid: the pad has no position. */
	struct position positions[PERCH_PADS_MAX];
	bool lacks_ledger; /* the pads are those of the setting `pads` */
	/* Another controller has served the port since `data` was written. */
	bool was_replaced;
	/* For open_to_hold: an earlier process's order to depart, or to land,
	 * is open. */
	bool has_take_off, has_landing;
	/* For open_to_watch: another controller may be in service. */
	bool is_shared;
};

struct driver {
	const char *name;
	size_t size; /* bytes of the driver's state, all zero before `open` */
	const struct setting *settings; /* list, ended by an empty entry */
	/* A new state of a pad counts when it was measured for this long,
	 * because sensors flicker and aircraft bounce (driver_settle). */
	time_ms settle_ms;
	/* Default length of a clearance to land; 0: that of a take-off. */
	time_ms landing_ms;
	/* Return the default length of a clearance. 0 or NULL: a minute. */
	time_ms (*clearance_ms)(const struct options *options);
	/* Read the settings and open the device. A wrong setting ends the
	 * program: call driver_refuse or options_refuse. A device that does not
	 * answer yet is no error. */
	void (*open)(void *self, const struct driver_setup *setup, time_ms now);
	/* Open the device without the lease, only to hold an aircraft that an
	 * earlier process has expected, and that would land by itself, or to
	 * end that process's order when the pad is stopped. Return false, and
	 * open nothing, if `setup` and its `data` show no such aircraft.
	 * The driver then gets only `resume`, `poll`, `pad_state`, `add_pads`,
	 * `end`, and for a stopped pad `bar`, or else `abort`. It
	 * must give way to any other controller, and cannot trust `now` to be
	 * UTC. NULL: open_to_watch suffices. */
	bool (*open_to_hold)(
		void *self, const struct driver_setup *setup, time_ms now);
	/* Open the device without the lease, to read its stop buttons. Return
	 * false, and open nothing, if that is not possible. The driver has no
	 * `data`, and gets the calls of open_to_hold; with `is_shared`, none
	 * about orders. It must permit nothing, and must not disturb a
	 * controller that is in service. `setup` may lack some or all pads: the
	 * state of the index pad_count shows a press at any of those. NULL: the
	 * device has no buttons. */
	bool (*open_to_watch)(
		void *self, const struct driver_setup *setup, time_ms now);
	/* Continue after open_to_watch as after `open`, without a gap in which
	 * a press is lost. False or NULL: a new instance gets `open`. */
	bool (*enter_service)(void *self, const struct driver_setup *setup);
	/* Withdraw all orders, and continue as after open_to_watch with
	 * `is_shared`, also beside a new instance that is in service. So no
	 * press is lost while that one connects. NULL: the driver gets `end`.
	 */
	void (*keep_watching)(void *self);
	void (*end)(void *self); /* NULL: there is nothing to release */
	/* Take the pads that were appended to the setup. The others go on
	 * undisturbed. Here and in `open`, a pad that the settings do not cover
	 * is no error: it stays unknown, with the cure as its refusal. NULL:
	 * the driver keeps no list of pads. */
	void (*add_pads)(
		void *self, const struct driver_setup *setup, time_ms now);
	/* Take the setup's positions, of which some were set, changed or
	 * removed. That moves no aircraft, so it must not free a pad. NULL: the
	 * driver needs no positions. */
	void (*move_pads)(void *self, const struct driver_setup *setup);
	/* Read what the device has sent. Called at least ten times a second,
	 * except while the port rests. */
	void (*poll)(void *self, time_ms now);
	/* Let a port rest that expects no aircraft. Return the time until which
	 * no poll is needed, unless `fd` becomes readable; 0: go on polling.
	 * `fd` is always the same one. NULL: the port never rests. */
	time_ms (*rest)(const void *self, int *fd);
	/* Write the pad's state as of the last poll to `out`. */
	void (*pad_state)(const void *self, size_t pad, struct pad_state *out);
	/* An aircraft that the device would not see on a pad gets no clearance.
	 * ERR_NOT_FOUND: it is not listed; ERR_UNREACHABLE: it is silent. NULL:
	 * the device needs no list of aircraft. */
	enum err (*check_aircraft)(const void *self, const char *aircraft);
	/* Add the listed aircraft, so that no other one starts towards here. */
	void (*list_aircraft)(const void *self, struct aircraft_tags *out);
	/* Receive the port's first live reservations, in order of start, as the
	 * ledger proves them: those of the next DRIVER_AHEAD_MS, those whose
	 * aircraft is in the air or on a pad, and 17 or more later ones. They
	 * come again about every second while they are current. NULL: the
	 * device needs none. */
	void (*timetable)(
		void *self, const struct perch_reservation *list, size_t count);
	/* Receive the port's record before each new timetable. It shows what
	 * stands or may stand on each pad. NULL: the device has a sensor of its
	 * own. */
	void (*record)(void *self, const struct perch_port *record);
	/* Receive the proved landing of the flight that is cleared to take off
	 * from this pad; before that, NULL. NULL: the device needs no route. */
	void (*destination)(void *self, size_t pad,
		const struct perch_reservation *landing);
	/* Receive the proved take-off of the pad's next landing that has one,
	 * again and again. NULL: the device need not know it. */
	void (*origin)(void *self, size_t pad,
		const struct perch_reservation *departure);
	/* Receive the staff's report that the pad was empty at the time `at`,
	 * DRIVER_VACATED_MS or more later. The pad's last report also comes
	 * after each start. NULL: the device has a sensor of its own, which no
	 * report replaces. */
	void (*vacated)(void *self, size_t pad, time_ms at);
	/* The commands below return ERR_UNREACHABLE if the device does not
	 * answer, and ERR_NOT_FOUND if it does not know the aircraft. Repeating
	 * a command has no further effect. */
	/* Bring the aircraft to the pad, or expect its landing. Another
	 * aircraft that was brought there and is not cleared is moved away.
	 * NULL: no preparation is needed. */
	enum err (*prepare)(
		void *self, size_t pad, const struct movement *movement);
	/* Let the aircraft take off or land, from now on. ERR_BUSY: the pad
	 * of a landing is occupied by anything else. The same movement with a
	 * later `until` only lasts longer. One that was aborted may be ordered
	 * again. */
	enum err (*clear_departure)(
		void *self, size_t pad, const struct movement *movement);
	enum err (*clear_arrival)(
		void *self, size_t pad, const struct movement *movement);
	/* Continue after a restart: an earlier process of the controller has
	 * cleared this movement, which may go on or be over. This permits no
	 * movement. It only lets the driver recognize the flight (`by_air`).
	 * NULL: the device itself stores how aircraft came and left. */
	void (*resume)(void *self, size_t pad, const struct movement *movement);
	/* Withdraw the permission to move, also a resumed one, and end a
	 * preparation. A landing aircraft or its pilot is told to go around. A
	 * device that does not answer gets this when it returns. Neither this
	 * nor any other call may stop motors, or close a cover under a landing:
	 * the aircraft can be in the air, whatever the device has last
	 * reported. */
	enum err (*abort)(void *self, size_t pad);
	/* Block the pad until it is prepared or cleared again. */
	enum err (*close)(void *self, size_t pad);
	/* Learn that the pad is stopped or closed, or no longer. Meanwhile the
	 * driver must not send an aircraft there by itself. NULL: it never
	 * does. */
	void (*bar)(void *self, size_t pad, bool is_barred);
	/* Simulate a fault for how_long ms. ERR_NOT_FOUND: there is no such
	 * fault. NULL: the driver is for real devices. */
	enum err (*fault)(
		void *self, size_t pad, const char *name, time_ms how_long);
};

/* All drivers; the last entry is NULL. */
extern const struct driver *const drivers[];

/* Return the driver with this name, or NULL. */
const struct driver *driver_find(const char *name);
/* Tell an open driver that pads were appended to its setup. */
void driver_add_pads(const struct driver *driver, void *device,
	const struct driver_setup *setup, time_ms now);
/* Call the driver's `prepare`, if it has one. */
enum err driver_prepare(const struct driver *driver, void *device, size_t pad,
	const struct movement *movement);
/* The last state of a pad that counts, and a new one since the time `since`. */
struct settling {
	struct pad_state last, next;
	time_ms since;
};

/* Replace the state by PAD_UNKNOWN while it is too new to count. */
void driver_settle(const struct driver *driver, struct settling *settling,
	struct pad_state *state);
/* Set `lifted_at` or `landed_at`: the device first showed the state then. */
void driver_set_moved(struct pad_state *state, time_ms at);
/* True if a press of the stop button still shows. `pressed_at` is the time of
 * the last poll that has read one; 0: none has. */
bool driver_shows_press(time_ms pressed_at, time_ms now);
/* True if the movement is a landing on a pad that holds anything else. */
bool driver_is_in_the_way(
	const struct pad_state *state, const struct movement *movement);

bool driver_same_movement(const struct movement *a, const struct movement *b);
/* Return the index of the pad with this name, or -1. */
int driver_pad(const struct driver_setup *setup, const char *name);
/* Print what is wrong with the value of a setting, or with an item of a list,
 * and end the program with EXIT_USAGE. */
_Noreturn void driver_refuse(const struct driver_setup *setup,
	const char *setting, const char *value, const char *why);
/* Warn that a setting names a pad that the port does not have yet. */
void driver_warn_of_pad(const char *setting, const char *pad);
/* Return "unknown", "empty" or "occupied". */
const char *pad_is_name(enum pad_is is);

#endif
