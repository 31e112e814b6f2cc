/* port/core/state.h -- the core's knowledge of its port. Times are
 * milliseconds UTC on the port's clock.
 */
#ifndef PERCH_PORT_CORE_STATE_H
#define PERCH_PORT_CORE_STATE_H

#include <perch/client.h>

#include "client/voters.h"
#include "interlock.h"
#include "journal.h"
#include "port/core/limits.h"
#include "obstacle.h"
#include "transaction.h"
#include "weather.h"

struct core_config {
	char port[DRIVER_NAME_SIZE];
	int64_t clearance_ms; /* how long a clearance lasts */
	int64_t landing_ms;   /* the same for a landing, if not 0 */
	int64_t weather_ms;   /* span of a weather report */
	bool japanese;        /* the language of reported reasons */
	/* No device measures the pads. A program answers questions instead
	 * (attendant/attendant.h), so an unknown pad is no trouble. */
	bool is_attended;
	const struct interlock *interlock; /* open orders */
	struct journal *journal;           /* as it was saved, or all zero */
	/* The driver's function, or NULL, and its argument once it is open. */
	enum err (*check_aircraft)(const void *device, const char *aircraft);
	void *const *device;
};

struct core_reservation {
	struct perch_reservation ledger;
	size_t pad;                /* index into port.pads */
	uint64_t withdrawn_height; /* see halt.h */
	/* The last transaction about the reservation. */
	struct pending_submit pending;
	int64_t prepared_at; /* when the pad was last prepared; 0: never */
	/* The window before an early request to land moved its start. */
	int64_t planned_start, planned_end;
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

/* The last numbered report about a pad, as the feed has shown it. */
struct counted_report {
	unsigned sequence; /* 0: there is none */
	bool is_arrival;
	int64_t time;
};

/* A person's report of the movement of a pad's lock, as the feed has shown it.
 */
struct staff_report {
	unsigned lock; /* 0: there is none */
	bool is_arrival;
	char aircraft[DRIVER_NAME_SIZE];
	uint64_t height; /* the report's block */
	int64_t seen_at; /* 0: the device has shown the pad since */
};

/* The last query about the destination of a pad's take-off (destination.h). */
struct core_destination {
	struct perch_id take_off;
	uint64_t nonce;
	bool is_open;
	int64_t answered_at;
	struct readiness_verdict verdict;
};

/* The last answers about an attended pad. Each one counts for CORE_MEASURED_MS,
 * and only for the transaction that it was given for. A time of 0 is none. */
struct pad_answers {
	/* The pad's `state` was measured for this request. */
	struct perch_id reservation;
	uint64_t nonce;
	int64_t confirmed_at;

	int64_t empty_at; /* the pad was empty, which ends its doubts */
	bool is_vacated;  /* that also ends what the ledger has on the pad */
	bool by_person;

	/* No aircraft can move under the lock with this number any more. */
	unsigned unused_lock;
	int64_t unused_at;
};

struct core_pad {
	struct perch_pad ledger;
	bool was_measured;
	struct pad_state state;
	struct pad_answers answers;
	uint32_t broken_off;   /* count of broken-off approaches handled */
	int64_t unknown_since; /* when the state became unknown; 0: known */
	int64_t refused_since; /* 0: the device does not refuse */
	int64_t explained_at;  /* when its state last had a reason; 0: never */
	bool is_shut;          /* the driver has blocked the unknown pad */
	/* The last pad_state.unheard, and when the driver last named it. */
	char unheard[DRIVER_NAME_SIZE];
	int64_t unheard_at;
	/* The last aircraft that was seen to climb or descend above the pad. */
	char last_overhead[DRIVER_NAME_SIZE];
	struct outage outage;
	uint64_t closed_height, stopped_height; /* see halt.h */
	struct stop_button button;
	size_t inherited; /* movements of an earlier process in the journal */
	/* The oldest movement was inferred, or the clock has changed its time.
	 */
	bool is_time_unsure;
	/* The last final report, if its movement had no lock and the pad has
	 * not changed since. Otherwise its time is 0. */
	struct measured_movement unlocked;
	struct counted_report counted;
	struct staff_report by_staff;
	bool was_empty; /* the last known state */
	/* Some measurement has shown that the present object came by air. */
	bool came_by_air;
	int64_t stands_since; /* when the present aircraft was first seen */
	int64_t seen_since;   /* since when the pad is known without a gap */
	int64_t left_at;      /* the last lift-off that was measured */
	int64_t occupied_at;  /* see note_identified */
	int64_t recalled_at;  /* the last report of find_recalled */
	char identified[DRIVER_NAME_SIZE]; /* the aircraft of `occupied_at` */
	/* The ledger may still have the stay of the aircraft that has left. */
	bool owes_vacated;
	/* The ledger has had something on the pad, and the device has not
	 * measured it empty since. The caller keeps this across a restart. */
	bool is_unvacated;
	bool has_order_failed; /* set by the caller: see orders.h */
	bool is_barred;        /* as the driver was last told */
	bool is_prepared;      /* the device may expect a movement */
	bool has_order;        /* the device has got `order`, and no abort */
	struct movement order;
	int64_t ordered_at;    /* 0: the device may lack it */
	unsigned ordered_lock; /* the number of the last order's lock */
	/* The clock was set back after the last order, which the driver may
	 * have ended for that reason. */
	bool is_order_outdated;
	/* The order is only assumed, from a lock in a timetable that may be
	 * old. core_confirm_locks drops the order if that lock was over. */
	bool is_assumed;
	bool owes_abort; /* an assumed order was dropped */
	/* Since when the pad's clearance lacks its order; 0: it does not. */
	int64_t unordered_since;
	/* The numbers of the last lock that the core has decided to revoke, and
	 * of the last one whose approach was broken off. */
	unsigned revoked_lock, broken_off_lock;
	struct pending_submit revoking;
	int64_t idle_since; /* first measurement with `is_idle`; 0: none */
	struct pending_submit pending; /* last report about the pad */
	struct core_destination destination;
};

struct core {
	struct core_config config;
	uint64_t awaited_height; /* a receipt waits for a timetable of this
				    block */
	int64_t now, started_at, synced_at, saved_at;
	int64_t step, stepped_from; /* the last correction of the clock */
	/* The clock was set back, and the driver has not been polled since. */
	bool is_set_back;
	/* The port is idle, and has let its view expire (pace.h). The core
	 * clears no aircraft then, but does not report that as an obstacle. */
	bool is_excused;
	bool is_in_service;
	/* Another controller has served the port since this one last did. */
	bool was_replaced;
	bool has_confirmed_locks; /* see core_confirm_locks */
	/* Set by duty/duty.h: the controller may not enter service yet; it is
	 * in service, but its lease has ended. */
	bool is_waiting, lacks_lease;
	uint64_t read_height; /* the timetable's block; 0: it is void */
	uint64_t submitted;   /* transactions so far */
	bool has_ledger;
	bool is_unsaved; /* the journal has changed in this step */
	struct perch_port port;
	struct weather_watch weather;
	struct pending_submit weather_report;
	int64_t park_at; /* no `parked` is sent before this time */
	struct core_pad pads[PERCH_PADS_MAX];
	size_t count;
	struct core_reservation *reservations; /* owned */
};

#endif
