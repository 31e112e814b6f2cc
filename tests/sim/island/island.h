/* sim/island/island.h -- the closed loop with missions: the real pilot, tracker
 * and MAVLink lookout, joined by radios that fail.
 *
 * The ledger, the controllers, the staff and the checks of the ports are those
 * of apron/. Each aircraft has a twin there, which mirrors its true state. The
 * aircraft, radios and crews take a step each second.
 */
#ifndef PERCH_SIM_ISLAND_ISLAND_H
#define PERCH_SIM_ISLAND_ISLAND_H

#include "drivers/mavlink/lookout.h"
#include "craft.h"
#include "evaluator.h"
#include "fly/pilot/autopilot/tracker.h"

enum {
	ISLAND_AIRCRAFT = 4, /* the other twins only book */
	ISLAND_PORT_PADS = 2,
	ISLAND_PADS = APRON_PORTS * ISLAND_PORT_PADS,
	ISLAND_CALLS_MAX = 48,
	ISLAND_LOSS_PERCENT = 30, /* frames that a bad radio loses */
	ISLAND_PAD_M = 3,
	ISLAND_RADIUS_M = 5,  /* a port takes a position so near as on a pad */
	ISLAND_SHADOW_M = 10, /* a radio can fail below this height */
	BESIDE_M =
		36, /* an aircraft so near may be on a pad, with a GNSS error */
	READ_REPORT_MS = 15 * SECOND_MS, /* a port reads the staff's report */
};

/* One run of `perch-wallet fly --mavlink --again`. */
struct island_wallet {
	struct pilot *pilot; /* NULL: it does not run */
	struct flight_tracker tracker;
	struct pilot_bookings bookings; /* on disk */
	bool is_last_booking_void;
	time_ms divert_ms; /* its `--divert`; 0: it has no policy */
	time_ms began_at, next_at;
	size_t call_count;
	struct island_call calls[ISLAND_CALLS_MAX];
	time_ms mislaid_until; /* a transaction is late or lost */
};

enum radio_end { RADIO_WALLET, RADIO_PORTS, RADIO_ENDS };

struct island_radio {
	time_ms gap_until, lossy_until;
	time_ms shadow_ms;   /* the next landing's gap outlasts it so long */
	unsigned lost;       /* bits of the reports of this second */
	bool is_deaf;        /* nothing is sent back in this second */
	time_ms flawed_at;   /* the last loss */
	time_ms received_at; /* the last second without a loss */
};

/* The present error of an aircraft's GNSS. */
struct island_gnss {
	time_ms wrong_until;
	struct spot drift; /* metres a second */
	time_ms misled_at; /* its last wrong position near a pad */
};

struct island_crew {
	enum crew_task {
		CREW_RESTING,
		CREW_PARKING, /* on a pad, without a booking */
		CREW_PREPARING,
		CREW_WAITING, /* for the word to arm */
		CREW_FLYING,
		CREW_UNLOADING,
		CREW_LEAVING, /* the wallet is stopped */
	} task;
	time_ms since, until;
	/* When it will act on a text, or start its wallet again. */
	time_ms arms_at, takes_over_at, resumes_at, asks_at, books_at,
		restarts_at;
	struct apron_pad *named_pad; /* by the text "fly to" */
	time_ms gives_back_at; /* the return to the mission, cleared or not */
	time_ms switched_at;   /* the last choice of a mode */
	time_ms uploaded_at;   /* the last upload of a mission */
	bool is_distracted;    /* misses "take over" in this flight */
	time_ms wished_at; /* the last time with a sign that it wants to fly */
	bool has_wish;
	struct apron_pad *planned; /* the mission's next landing */
};

/* For the checks of watch_hold.c. */
struct island_hold {
	time_ms since;         /* the wallet's present hold; 0: there is none */
	time_ms resumed_at;    /* the wallet has last ended a hold */
	int away_s;            /* heartbeats with other modes since then */
	time_ms overridden_at; /* 0: no override is in force */
	time_ms unread_until;  /* the wallet may lack the newest mission */
	time_ms crossed_at;    /* a command has last crossed a failsafe */
	time_ms shown_at;      /* the screen has first shown this clearance */
	time_ms given_up_at; /* the screen has said that no hold is possible */
	/* Until then, the aircraft is held before a pad that it would pass low,
	 * whatever its landing's clearance. */
	time_ms low_until;
	int chances; /* seconds in which the wallet should have held it */
	int resume_chances; /* the same for the end of a hold */
	enum excuse cause;  /* why it could not be held in this approach */
	int causeless_s;    /* seconds in a row in which it could be held */
	double room_m;      /* its greatest distance to the pad in those */
};

/* For the checks. */
struct island_watch {
	time_ms stranded_until; /* its take-off waits for a new landing */
	/* The ground station shows CLEARED for this pad. */
	struct apron_pad *green_pad;
	bool is_green_to_land;
	/* The last time with a clearance, by pad and is_arrival. */
	time_ms cleared_at[ISLAND_PADS][2];
	time_ms cleared_until; /* the planned end of the last one to land */
	/* Its destination when the wallet last heard it; NULL: a field. */
	struct apron_pad *received_goal;
	/* The last time at which the wallet could take a pad for that. */
	time_ms aimed_at[ISLAND_PADS];
	time_ms aimed_since; /* the wallet has heard of the true one */
	time_ms linked_ms;   /* this wallet has had a good radio for so long */
	struct island_hold hold;
	time_ms lifted_at;
	time_ms steered_at; /* the last time in a mode of the crew */
	/* The port has received reports from this pad, or from a descent to it,
	 * for so many seconds. They have been enough since `placed_at`. */
	struct apron_pad *placed_pad;
	int placed_s;
	time_ms placed_at;
	time_ms paused_at;          /* the last time in a hold, or steered */
	time_ms sank_at;            /* the last time at which it lost height */
	struct apron_pad *used_pad; /* it blocks this pad's group, or NULL */
	time_ms blocked_at; /* another aircraft has last blocked its goal */
	time_ms level_at;   /* the last time before its descent */
	const char *wait;   /* its present wait without a reason, or NULL */
	bool was_diverted;
	bool was_landing;     /* sinks ever since it reported LANDING */
	bool was_seen_flying; /* by its wallet, after the climb */
	time_ms excused_at;   /* the last time with a reason to wait */
	time_ms rivalled_at;  /* the last time with a reason to take its pad */
	/* Its last movement, by pad and is_arrival. */
	struct island_movement {
		time_ms at,
			until; /* the planned end of its clearance; 0: none */
		bool was_ordered;
	} movements[ISLAND_PADS][2];
};

struct island_aircraft {
	struct apron_aircraft *twin;
	struct craft craft;
	size_t report_count;
	struct mavlink_frame reports[CRAFT_REPORTS_MAX];
	struct island_radio radios[RADIO_ENDS];
	struct island_gnss gnss;
	struct island_crew crew;
	struct island_watch watch;
	struct apron_pad *goal;        /* its true destination; NULL: a field */
	struct apron_pad *descent_pad; /* below its present descent, or NULL */
	/* The last one that it has broken off, and when. */
	struct apron_pad *broken_pad;
	time_ms broken_at;
	/* Its port has it on this pad until the staff's report, and takes a
	 * start elsewhere for one from there. NULL after its next landing on a
	 * pad, or when it is carried back. */
	struct apron_pad *carried_from;
	time_ms vacated_at; /* that report became final; 0: not yet */
	/* Its touchdown, or the end of a gap that has hidden it from a port. */
	time_ms unplaced_at;
	/* The position at that touchdown has also fitted this other pad. The
	 * port has it there, too, until it has read the staff's report. */
	time_ms beside_until[ISLAND_PADS];
	/* The same for an aircraft that stands near this pad, and on none. */
	time_ms near_until[ISLAND_PADS];
	/* The same for a pad on which it may have been while the port received
	 * nothing from it. */
	time_ms doubt_until[ISLAND_PADS];
	time_ms claimed_at[ISLAND_PADS]; /* a port had to suspect it there */
	/* A mishap has begun a failsafe or a return in this flight. A low
	 * battery does not count, because a long hold can be its cause. */
	bool is_forced;
	enum craft_mode noted_mode; /* the story's last one */
	struct island_wallet wallet;
};

struct island {
	struct apron apron; /* the first member, for island_of */
	struct island_evaluator evaluator;
	size_t aircraft_count, site_count;
	struct island_aircraft aircraft[ISLAND_AIRCRAFT];
	struct site sites[ISLAND_PADS];
	/* What the driver of each port has stored (mavlink/memory.h). */
	struct island_disk {
		time_ms stored_at;
		unsigned unidentified;
		struct vehicle_marks marks[ISLAND_AIRCRAFT];
		struct perch_id left[ISLAND_AIRCRAFT];
	} disks[APRON_PORTS];
	/* The staff will report a pad as empty. */
	time_ms inspect_at[ISLAND_PADS];
	/* Only that report can show that the pad's last aircraft has left. */
	bool needs_report[ISLAND_PADS];
	/* A controller that is off before then loses the last report. */
	time_ms report_due_at[ISLAND_PADS];
	time_ms ticked_at, mishap_at, mishap_every;
	struct island_aircraft *invited; /* gets the next mishap; NULL: any */
	uint32_t mishaps;                /* bits of those that this seed has */
};

static inline struct island *island_of(struct apron *apron)
{
	return (struct island *)apron;
}

static inline size_t island_pad_number(const struct apron_pad *pad)
{
	return pad->port->index * ISLAND_PORT_PADS + pad->index;
}

static inline struct apron_pad *island_pad(struct island *island, size_t number)
{
	return &island->apron.ports[number / ISLAND_PORT_PADS]
			.pads[number % ISLAND_PORT_PADS];
}

struct spot island_pad_spot(const struct apron_pad *pad);
/* Return the place beside the nearest port on which this crew works. */
struct spot island_field_near(
	const struct island_aircraft *aircraft, struct spot spot);
/* Return the pad at a place, or NULL. */
struct apron_pad *island_pad_at(struct island *island, struct spot spot);
/* The same, as far as a port may take an aircraft to be on the pad. */
struct apron_pad *island_pad_near(struct island *island, struct spot spot);
/* Return the pad that an aircraft takes up if it is down with this estimate:
 * the one under it, or else the one that it reports. */
struct apron_pad *island_pad_taken(
	struct island *island, const struct craft *craft, struct spot estimate);
/* Return the pad within whose radius the aircraft reports to be, or NULL. */
struct apron_pad *island_pad_reported(
	struct island *island, const struct craft *craft);
/* Return the pad that a text names as PORT/PAD, or NULL. */
struct apron_pad *island_pad_in(struct island *island, const char *text);
/* Return the landing that the final ledger has in the air, or NULL. */
const struct apron_booking *island_landing(
	const struct island *island, const struct island_aircraft *aircraft);
/* Let the crew carry the aircraft to a place. */
void island_carry(struct island *island, struct island_aircraft *aircraft,
	struct spot to);
/* With this chance, let the next mishap come to this aircraft within seconds.
 */
void island_invite_mishap(struct island *island,
	struct island_aircraft *aircraft, unsigned percent);

#endif
