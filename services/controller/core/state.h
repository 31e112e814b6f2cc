/* controller/core/state.h -- the core's knowledge of its port. Times are
 * milliseconds UTC on the port's clock.
 */
#ifndef PERCH_CONTROLLER_CORE_STATE_H
#define PERCH_CONTROLLER_CORE_STATE_H

#include <perch/client.h>

#include "client/voters.h"
#include "interlock.h"
#include "journal.h"
#include "controller/core/limits.h"
#include "note.h"
#include "obstacle.h"
#include "transaction.h"
#include "weather.h"

struct core_config {
	char port[DRIVER_NAME_SIZE];
	struct perch_key key; /* with which the controller signs */
	int64_t clearance_ms; /* how long a clearance lasts */
	int64_t landing_ms;   /* the same for a landing, if not 0 */
	int64_t weather_ms;   /* span of a weather report */
	bool japanese;        /* the language of reported reasons */
	const struct interlock *interlock; /* open orders */
	struct journal *journal;           /* as it was saved, or all zero */
	/* The driver's function, or NULL, and its argument once it is open. */
	enum err (*check_aircraft)(const void *device, const char *aircraft);
	void *const *device;
};

/* A clearance of this controller, and the block that has it. */
struct permit {
	uint64_t nonce;
	uint64_t height;   /* the block with the clearance; 0: no permit */
	bool is_certified; /* a quorum has signed that block */
	int64_t since;     /* when the permit was stored */
	int64_t from;      /* the time of its block */
	size_t pad;
	struct movement movement;
};

struct core_reservation {
	struct perch_reservation ledger;
	size_t pad; /* index into port.pads */
	struct permit permit;
	uint64_t withdrawn_height; /* no clearance outlasts this block */
	/* The last transaction about the reservation. */
	struct pending_submit pending;
	int64_t prepared_at; /* when the pad was last prepared; 0: never */
	/* Its window before an early request to land has moved the start. */
	int64_t planned_start, planned_end;
	int64_t unordered_since; /* cleared, without an order; 0: it is not */
	char refusal[DRIVER_REASON_SIZE]; /* why the device has refused it */
	int64_t refused_at;
	int64_t ruled_at; /* when a rule refused pending.tx; 0: none did */
	enum core_obstacle reported_obstacle;
	uint64_t obstacle_nonce;
	int64_t absent_asked; /* the request that an empty pad has answered */
	bool is_tried;        /* this step has looked at its request */
	bool dispute_reported;
	int64_t overstay_at; /* the next report is due 30 s after this */
	unsigned overstay_reports;
	/* An unreported take-off: the latest end that any of its clearances can
	 * have had before a `revoke`. */
	int64_t cleared_until;
	bool unidentified_reported;
};

/* The reports that a pad is unusable (unusable.c). */
struct outage {
	struct pending_submit pending;
	int64_t sent_at;   /* when the last report or withdrawal was sent */
	int64_t seen_at;   /* when the pad was last seen in trouble */
	int64_t ended_at;  /* when the report was withdrawn; 0: it was not */
	unsigned relapses; /* troubles that came soon after the one before */
};

/* A pad's stop button (button.h). */
struct stop_button {
	bool is_pressed;  /* as last measured */
	uint64_t presses; /* by this process */
	uint64_t height; /* the block with the last press's stop; 0: none yet */
	struct pending_submit pending;
};

/* The last flight whose aircraft was reported to have stayed on a pad. */
struct reported_stay {
	struct perch_id take_off, landing;
	char aircraft[DRIVER_NAME_SIZE]; /* "": there is none */
	bool is_contradicted; /* its pilot has declared an emergency since */
};

/* The last query about the destination of a pad's take-off (destination.h). */
struct core_destination {
	struct perch_id take_off;
	uint64_t nonce;
	bool is_open;
	int64_t answered_at;
	struct readiness_verdict verdict;
};

/* An order that another controller may have given (predecessor.h). */
struct assumed_order {
	struct movement movement; /* until 0: there is none */
	uint64_t height;          /* the block that permits it */
	/* Only for a landing without a clearance. */
	struct perch_id reservation;
	int64_t since;
};

struct core_pad {
	struct perch_pad ledger;
	bool was_measured;
	struct pad_state state;
	uint32_t broken_off;   /* count of broken-off approaches handled */
	int64_t unknown_since; /* when the state became unknown; 0: known */
	int64_t refused_since; /* 0: the device does not refuse */
	bool is_shut;          /* the driver has blocked the unknown pad */
	/* The last pad_state.unheard, and when the driver last named it. */
	char unheard[DRIVER_NAME_SIZE];
	int64_t unheard_at;
	struct outage outage;
	uint64_t closed_height; /* the newest block with an immediate closure */
	uint64_t stopped_height; /* the newest block that may stop it */
	struct stop_button button;
	uint64_t fact_height; /* the block with the last report about it */
	int64_t vacated_time; /* the latest time in a `vacated` of its own */
	size_t inherited; /* movements of an earlier process in the journal */
	/* For each movement in the journal, a block that is older, or 0. */
	uint64_t heights_before[JOURNAL_PAD_MOVEMENTS_MAX];
	bool was_empty;       /* the last known state */
	int64_t stands_since; /* when the present aircraft was first seen */
	int64_t left_at;      /* the last lift-off that was measured */
	struct reported_stay stay;
	/* The aircraft that has left last. Before the first measurement: the
	 * one that an earlier process has ordered to take off. */
	char departed_aircraft[DRIVER_NAME_SIZE];
	/* The aircraft that an earlier process has ordered to land here, until
	 * a measurement shows that it is not on the pad. */
	char landed_aircraft[DRIVER_NAME_SIZE];
	/* Before the first measurement: the journal's recorded aircraft, if
	 * another one's incursion has replaced it. That report may be false. */
	char replaced_aircraft[DRIVER_NAME_SIZE];
	/* The ledger has had something on the pad, and the device has not
	 * measured it empty since. The caller keeps this across a restart. */
	bool is_unvacated;
	bool has_order_failed; /* set by the caller: see orders.h */
	bool is_barred;        /* as the driver was last told */
	bool is_prepared;      /* the device may expect a movement */
	bool has_order; /* `order` is in force, for reservation `ordered_id` */
	struct movement order;
	struct perch_id ordered_id;
	int64_t ordered_at;   /* 0: the order must be repeated */
	bool has_stray_order; /* the device may have one that nobody knows */
	int64_t idle_since;   /* first measurement with `is_idle`; 0: none */
	struct pending_submit pending; /* last transaction about the pad */
	struct core_destination destination;
	struct assumed_order assumed_cleared, assumed_rights[CORE_RIGHTS_MAX];
};

struct core {
	struct core_config config;
	int64_t now, started_at, synced_at, saved_at;
	int64_t step, stepped_from; /* the last correction of the clock */
	/* The caller has let the view expire (pace.h). That clears nothing, but
	 * is not reported as an obstacle. */
	bool is_excused;
	bool has_new_journal; /* as after the loss of a disk */
	bool is_in_service;
	/* Set by duty/duty.h: the controller may not enter service yet; it is
	 * in service, but its lease has ended. */
	bool is_waiting, lacks_lease;
	/* The last `clear` that it has read while waiting; height 0: none. */
	uint64_t predecessor_height;
	struct perch_key predecessor_key;
	uint64_t height;         /* the newest final height that was seen */
	uint64_t read_height;    /* height at which the port was last read */
	uint64_t covered_height; /* that of the last CORE_COVERED */
	bool has_ledger;
	bool is_unsaved; /* the journal has changed in this step */
	struct perch_port port;
	struct weather_watch weather;
	struct pending_submit weather_report;
	struct pending_submit probe;
	int64_t park_at; /* no `parked` is sent before this time */
	struct core_pad pads[PERCH_PADS_MAX];
	size_t count;
	struct core_reservation *reservations; /* owned */
	size_t note_count;
	struct core_note *notes; /* owned */
};

#endif
