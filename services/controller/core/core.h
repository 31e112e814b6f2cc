/* controller/core/core.h -- decides what a port's controller does next.
 *
 * The core has no socket and no clock, and asks the driver only whether the
 * device sees an aircraft. core_step() takes an event and returns a list of
 * actions, so tests can replay any course of events. The core keeps three
 * things: the port as the ledger last showed it, the pads as they were last
 * measured, and the transactions that the ledger has not answered yet. After
 * each event it compares them and acts on the differences. So a missed event, a
 * repeated event or a restart does no harm.
 *
 * The core never acts on data that is not final. It never clears an aircraft on
 * a measurement that is missing, old or contradicts the movement. It orders a
 * movement only on a clearance that it signed itself, or in an emergency, and
 * only after a certificate proves the block that permits it. It never treats a
 * pad as free because time has passed. It issues no clearance unless a majority
 * of the nodes has just confirmed that its view of the ledger is the newest.
 */
#ifndef PERCH_CONTROLLER_CORE_CORE_H
#define PERCH_CONTROLLER_CORE_CORE_H

#include <perch/block.h>
#include <perch/client.h>

#include "journal.h"
#include "obstacle.h"
#include "transaction.h"
#include "weather.h"
#include "interlock.h"

enum {
	CORE_ACTIONS_MAX = 64,
	CORE_MEASURED_MS = 4000, /* age limit of measurements; ledger's: 5000 */
	CORE_UNKNOWN_MS = 5000,  /* time until trouble is reported */
	CORE_PRECAUTION_MS = 10000, /* the same for pad_state.is_precaution */
	CORE_TOUCHDOWN_MS = 20000,  /* and for pad_state.has_touched_down */
	CORE_SYNCED_MS = 4000, /* how long the ledger counts as current after a
				  majority confirmed it */
	CORE_PREPARE_MS = 60000, /* lead time to prepare a pad for a slot */
	CORE_RETRY_MS = 1000,    /* delay before an order, a query or a refused
				    transaction is sent again */
	CORE_ASK_MS = 3000,      /* delay before asking for a missing result */
	CORE_VALID_MS = 30000,   /* how long a transaction is valid */
	CORE_RECOVER_MS = 3000, /* least time in order before a pad is usable */
	CORE_HOLDING_MS = 30000,  /* wait in the air for an unusable pad */
	CORE_STRANDED_MS = 10000, /* wait before an emergency flight that cannot
				     use its pad gets another slot */
	CORE_ABORT_MS = 2000,    /* after an abort, a take-off may still show */
	CORE_IDLE_MS = 10000,    /* a device shows a start within this time */
	CORE_MARGIN_MS = 10000,  /* time at the end of a clearance in which no
				    movement may start */
	CORE_IGNORED_MS = 60000, /* delay after a `stayed` without effect */
	CORE_UPGRADE_MS = 10 * 60000, /* delay after an unknown operation */
	CORE_CLEARANCE_MIN = 15000,
	CORE_NEAR_MS = 10 * 60000, /* a later reservation needs no attention */
	CORE_OVERSTAY_MS = 30000,  /* between two reports of an overstay */
	CORE_OVERSTAY_REPORTS = 481, /* 4 hours are billed at most */
	CORE_UNASKED_MAX = 3, /* new windows for a flight without a request */
};

enum core_action_type {
	ACTION_SUBMIT,  /* sign and send the transaction */
	ACTION_RESEND,  /* send the same transaction again */
	ACTION_ASK,     /* ask for the transaction's result */
	ACTION_CERTIFY, /* get the certificate of the block at `height` */
	ACTION_SAVE,    /* write the journal to disk */
	ACTION_PREPARE, /* this and the next three: call the pad driver */
	ACTION_MOVE,
	ACTION_ABORT,
	ACTION_CLOSE,
	ACTION_SHORTEN,    /* end the order to land at `movement.until` */
	ACTION_OBSTACLE,   /* report why this reservation is not cleared now */
	ACTION_UNMEASURED, /* report that rules read weather that is missing */
	ACTION_REFUSED,    /* report that the ledger refused the transaction */
	ACTION_DONE, /* report that the transaction is final and granted */
};

struct core_action {
	enum core_action_type type;
	size_t pad;
	struct core_tx tx;
	struct movement movement;
	enum core_obstacle obstacle;
	unsigned code; /* a refusal; ACTION_UNMEASURED: bits of the kinds */
	/* ACTION_REFUSED: the receipt, borrowed from the event, or NULL */
	const struct perch_outcome *outcome;
	uint64_t height;
};

struct core_actions {
	size_t count;
	struct core_action items[CORE_ACTIONS_MAX];
};

enum core_event_type {
	CORE_TIME,    /* only time has passed */
	CORE_PADS,    /* the pads were measured */
	CORE_SYNC,    /* the core has all blocks that were final at `as_of` */
	CORE_LEDGER,  /* the port and its reservations were read */
	CORE_REQUEST, /* a clearance was requested in a final block */
	CORE_REVOKED, /* a clearance was revoked in a final block */
	CORE_ABORTED, /* a take-off was aborted in a final block */
	/* A granted operation of a certified block that concerns this port. It
	 * can come twice, and after those of later blocks. */
	CORE_OP,
	/* No operation that concerns this port is missing up to `height`, or
	 * the missing ones can no longer be read. */
	CORE_COVERED,
	CORE_RESTORED,  /* the nodes have lost blocks: all heights are void */
	CORE_MOVED,     /* a final block may have changed a reservation's pad */
	CORE_TX_STATUS, /* the result of a transaction */
	CORE_CERTIFIED, /* a certificate proves that a block is final */
	CORE_RULES,     /* the port's own rules were read, or have changed */
};

enum core_tx_status { TX_STATUS_UNKNOWN, TX_STATUS_REFUSED, TX_STATUS_GRANTED };

struct core_event {
	enum core_event_type type;
	int64_t now;
	/* Height of the event's final block. TX_STATUS_UNKNOWN: height up to
	 * which the transaction is in no block. 0: none. */
	uint64_t height;
	int64_t since; /* TX_STATUS_UNKNOWN: as in struct perch_tx_status */
	struct perch_hash block; /* hash of the block at `height` */
	bool is_certified;       /* a certificate has proved `block` already */
	/* CORE_SYNC: when the nodes were asked. CORE_OP and TX_STATUS_UNKNOWN:
	 * the time of the block at `height`. */
	int64_t as_of;
	const struct perch_op *op;      /* CORE_OP */
	const struct pad_state *states; /* CORE_PADS: the state of each pad */
	const struct perch_port *port;  /* CORE_LEDGER: the port's record */
	const struct perch_reservation *reservations;
	size_t count;
	bool expects_landing; /* CORE_LEDGER: one is booked for soon */
	struct perch_id id; /* CORE_OP, CORE_TX_STATUS: the transaction's id */
	uint64_t nonce;     /* CORE_REQUEST: number of the request */
	const char *aircraft; /* CORE_REQUEST: the aircraft to clear */
	enum core_tx_status tx_status;
	unsigned code;    /* TX_STATUS_REFUSED: reason (enum refusal) */
	bool id_was_used; /* TX_STATUS_REFUSED: another tx has used the id */
	bool is_expired;  /* TX_STATUS_REFUSED: past valid_until */
	const struct perch_outcome *outcome; /* operation's receipt, or NULL */
	bool needs_weather;      /* CORE_RULES: a rule may read the weather */
	unsigned weather_fields; /* as in struct weather_watch; 0: not known */
	struct core_weather weather; /* CORE_RULES: the last report */
};

struct core_config {
	char port[DRIVER_NAME_SIZE];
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

/* A permitted movement, and the block that permits it. */
struct permit {
	unsigned state; /* PERCH_CLEARED, or PERCH_CONTINGENT (emergency) */
	uint64_t number;
	uint64_t height; /* height of `block`; 0: no permit */
	struct perch_hash block;
	bool is_certified;
	int64_t since, asked; /* times: permit stored, certificate requested */
	size_t pad;
	struct movement movement;
};

struct core_reservation {
	struct perch_reservation ledger;
	size_t pad; /* index into port.pads */
	struct permit permit;
	uint64_t withdrawn_height; /* no clearance outlasts this block */
	bool is_request_newer;     /* its request is newer than the timetable */
	/* The last transaction about the reservation. */
	struct pending_submit pending;
	int64_t prepared_at; /* when the pad was last prepared; 0: never */
	int64_t ordered_at;
	/* Its window before an early request to land has moved the start. */
	int64_t planned_start, planned_end;
	int64_t stranded_since; /* emergency: pad unusable since; 0: usable */
	int64_t hindered_since; /* start of its holding; 0: none */
	char refusal[DRIVER_REASON_SIZE]; /* why the device has refused it */
	int64_t refused_at;
	int64_t ruled_at;    /* when a rule refused pending.tx; 0: none did */
	int64_t ruled_since; /* when a rule first refused its landing, or 0 */
	unsigned unasked;    /* go-arounds since the request `unasked_nonce` */
	uint64_t unasked_nonce;
	enum core_obstacle reported_obstacle;
	uint64_t obstacle_nonce;
	uint64_t absent_nonce; /* the request that an empty pad has answered */
	bool is_tried;         /* this step has looked at its request */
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

struct core_pad {
	struct perch_pad ledger;
	bool was_measured;
	struct pad_state state;
	uint32_t broken_off;   /* count of broken-off approaches handled */
	int64_t unknown_since; /* when the state became unknown; 0: known */
	int64_t refused_since; /* 0: the device does not refuse */
	bool is_shut;          /* the driver has blocked the unknown pad */
	struct outage outage;
	bool has_flown;   /* a take-off is measured and not on the ledger yet */
	int64_t flown_at; /* when it lifted off, or else was measured */
	/* Its aircraft. Before the first measurement: the one that an earlier
	 * process has ordered to take off. */
	char departed_aircraft[DRIVER_NAME_SIZE];
	/* The aircraft that an earlier process has ordered to land here, until
	 * a measurement shows that it is not on the pad. */
	char landed_aircraft[DRIVER_NAME_SIZE];
	bool is_landing_recorded; /* the ledger has had this aircraft's stay */
	/* The ledger has had something on the pad, and the device has not
	 * measured it empty since. The caller keeps this across a restart. */
	bool is_unvacated;
	bool has_order; /* a movement is ordered for reservation `ordered_id` */
	struct perch_id ordered_id;
	bool is_take_off;   /* that movement is a take-off */
	int64_t idle_since; /* first measurement with `is_idle`; 0: none */
	struct pending_submit pending; /* last transaction about the pad */
};

struct core {
	struct core_config config;
	int64_t now, synced_at;
	/* The caller has let the view expire (pace.h). That clears nothing, but
	 * is not reported as an obstacle. */
	bool is_excused;
	uint64_t height;       /* the newest final height that was seen */
	uint64_t read_height;  /* height at which the port was last read */
	uint64_t moved_height; /* the newest block of a CORE_MOVED */
	bool has_ledger;
	struct perch_port port;
	struct weather_watch weather;
	struct pending_submit weather_report;
	int64_t park_at; /* no `parked` is sent before this time */
	struct core_pad pads[PERCH_PADS_MAX];
	size_t count;
	struct core_reservation *reservations; /* owned */
};

void core_start(struct core *core, const struct core_config *config);
void core_end(struct core *core);
/* Process an event, but decide nothing yet. Append reports to `out`. */
void core_update(struct core *core, const struct core_event *event,
	struct core_actions *out);
/* Append the actions that are due now. Carry them out before the next call. */
void core_decide(struct core *core, int64_t now, struct core_actions *out);
/* Do both. The actions replace the previous content of `out`. */
void core_step(struct core *core, const struct core_event *event,
	struct core_actions *out);

/* True if no reservation is near and all pads are in order. Then the passing of
 * time causes no action. */
bool core_may_rest(const struct core *core);
/* True if a controller has sent this `revoke`, `go_around`, `vacated` or
 * `report_unusable`, and not the staff, who may sign with the same key. */
bool core_tx_is_own(const struct perch_id *id);
/* Return a name for JSON, such as "clear". */
const char *core_tx_name(enum core_tx_kind kind);

#endif
