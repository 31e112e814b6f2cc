/* tests/support/extras/pads/rig.h -- a pad driver with its device, for the
 * tests that every driver must pass.
 *
 * A rig plays the device and the aircraft, with real files and datagrams, on a
 * clock that the test moves. The aircraft behave as real ones do: they request
 * what they must request, and obey the answer.
 */
#ifndef PERCH_TESTS_SUPPORT_PADS_RIG_H
#define PERCH_TESTS_SUPPORT_PADS_RIG_H

#include "controller/driver.h"

enum { RIG_AIRCRAFT_MAX = 4, RIG_PADS = 2, STEP_MS = 100 };

struct rig;

/* The commands that the device at pad 0 has got. */
struct rig_wire {
	bool is_permitted; /* they permit the movement */
	unsigned stops;    /* how many of them have withdrawn a permission */
	unsigned starts;   /* how many would begin a movement anew */
};

struct rig_ops {
	const struct driver *driver;
	/* Change settings, and start the device with empty pads. */
	void (*begin)(struct rig *rig, const struct driver_setup *setup);
	void (*end)(struct rig *rig);
	/* Let the device report its state, after the clock has moved. NULL:
	 * this device needs no call. */
	void (*send_reports)(struct rig *rig);
	/* Let an aircraft roll onto the pad, without a landing. */
	void (*roll_in)(struct rig *rig, size_t pad, const char *aircraft);
	/* Let the aircraft on the pad ask for permission, and take off. */
	void (*depart)(struct rig *rig, size_t pad, const char *aircraft);
	/* Let an aircraft fly to this port. */
	void (*fly_here)(struct rig *rig, const char *aircraft);
	/* Let the aircraft land on the pad for which it has a clearance. */
	void (*land)(struct rig *rig, size_t pad, const char *aircraft);
	/* Let an aircraft land without a clearance. */
	void (*intrude)(struct rig *rig, size_t pad, const char *aircraft);
	/* Let the aircraft break off its next approach. NULL: this rig cannot
	 * do that. */
	void (*break_off)(struct rig *rig, size_t pad, const char *aircraft);
	/* Press the pad's stop button briefly. NULL: the device has none. */
	void (*press)(struct rig *rig, size_t pad);
	/* Stop all reports of the device, or resume them. NULL: send_reports
	 * obeys rig->is_silent. */
	void (*silence)(struct rig *rig, bool is_silent);
	/* Break the link to the device in both directions, or mend it. NULL:
	 * silence does that. */
	void (*cut)(struct rig *rig, bool is_cut);
	struct rig_wire (*wire)(struct rig *rig, bool is_arrival);
	/* True if the device has only got commands that are known to leave all
	 * motors running. Called when the driver has ended. */
	bool (*spares_motors)(struct rig *rig);
};

struct rig {
	const struct rig_ops *ops;
	char directory[64];
	time_ms now;
	size_t pad_count; /* the first pads, which the driver can measure */
	bool is_silent;
	bool is_slow;       /* no aircraft ends a movement by itself */
	bool is_crashing;   /* the driver ends without a last command */
	time_ms ordered_at; /* when the driver last got an order */
	void *device;       /* state of the driver */
	void *own;          /* state of the rig */
	struct setting settings[16];
};

/* Change a setting of the driver. */
void rig_set(struct rig *rig, const char *name, const char *value);

extern const struct rig_ops rig_sim, rig_mavlink, rig_signed, rig_program,
	rig_file, rig_dji, rig_iso5491;

/* For rig_mavlink and rig_signed. An impostor, who has no key, says that this
 * aircraft is in the air. */
void rig_impersonate(struct rig *rig, const char *aircraft);
/* Let the aircraft send from its second address, and then from its first one
 * again. */
void rig_change_address(struct rig *rig, const char *aircraft);

enum { RIG_NO_ANSWER = -1 };

/* The part of an aircraft that a test may read and change. */
struct rig_autopilot {
	char text[64];     /* the last text to the pilot */
	unsigned warnings; /* how often it was told not to land */
	/* Its MAV_RESULT for a request for reports, or RIG_NO_ANSWER. */
	int interval_result;
	bool reports; /* the aircraft sends its position and its landed state */
	unsigned consents, denials; /* answers to its requests to arm */
	bool is_armed;
	uint8_t status; /* MAV_STATE */
	/* A request for reports resets these two. */
	bool omits_position;
	time_ms pause_ms; /* time between two reports */
};

struct rig_autopilot *rig_autopilot(struct rig *rig, const char *aircraft);
/* Send these bytes from the aircraft's address. */
void rig_send(struct rig *rig, const char *aircraft, struct view bytes);

#endif
