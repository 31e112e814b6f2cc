/* controller/drivers/mavlink/unlisted.h -- aircraft that have a reservation
 * here, but are not in the port's list.
 *
 * The ledger does not have the list, and a port cannot refuse a single booking.
 * So the staff and the pilot get a warning. If the aircraft flies all the same,
 * it lands unseen. Its pad is then unknown, and the ledger shows that reason.
 * A booking alone closes nothing, because anybody can book. An emergency does:
 * the port cannot tell a false one from an aircraft that stands on its pad.
 *
 * The end of the flight does not show that the pad is empty, so the pad keeps a
 * claim (rule 11). Only the same aircraft's landing moves that claim, and only
 * the staff's report ends a claim of several aircraft. Each pad has room for
 * its claim, so no company can take that room away. A flight that no port has
 * seen leave may be invented. Such flights keep FLEET_UNHEARD_PADS pads for
 * each company, so that it cannot leave one pad after the other closed (rule
 * 8).
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H

#include "fleet.h"

enum { UNLISTED_OWNER_SIZE = 17 };

/* The aircraft that may stand on a pad. All zero: there is none. */
struct unlisted_claim {
	char aircraft[DRIVER_NAME_SIZE]; /* or DRIVER_SEVERAL */
	/* A hash of its company; "": several aircraft. */
	char owner[UNLISTED_OWNER_SIZE];
	/* The company whose unseen flight has closed the pad; "": a seen flight
	 * was due there. */
	char unseen_of[UNLISTED_OWNER_SIZE];
	time_ms due_until; /* the aircraft could still come until then */
};

/* All zero at first. */
struct unlisted {
	bool is_expected; /* an unlisted or silent aircraft has a slot soon */
	struct unlisted_pad {
		char aircraft[DRIVER_NAME_SIZE]; /* may be there; "": none */
		time_ms vacated_at;              /* the staff's last report */
		bool is_over; /* the ledger no longer expects that aircraft */
		/* A flight that got no claim was due until then; 0: none. */
		time_ms unclaimed_until;
		struct unlisted_claim claim;
	} pads[PERCH_PADS_MAX];
};

/* Process the port's live reservations. */
void unlisted_timetable(struct unlisted *unlisted, struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count);
/* True if both claims name the same aircraft of the same company. */
bool unlisted_is_same(
	const struct unlisted_claim *a, const struct unlisted_claim *b);
/* Take a pad's claim that an earlier process has stored. */
void unlisted_restore(
	struct unlisted_pad *pad, const struct unlisted_claim *claim);
/* Process the staff's report that a pad was empty at the time `at`. */
void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at);
/* Make an empty pad unknown if such an aircraft may be there. */
void unlisted_pad_state(
	const struct unlisted_pad *pad, struct pad_state *state, bool japanese);

#endif
