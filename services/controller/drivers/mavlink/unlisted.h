/* controller/drivers/mavlink/unlisted.h -- aircraft that have a reservation
 * here, but are not in the port's list.
 *
 * The ledger does not have the list, and a port cannot refuse a single booking.
 * So the staff and the pilot get a warning. If the aircraft flies all the same,
 * it lands unseen. Its pad is then unknown, and the ledger shows that reason.
 * A booking alone closes nothing, because anybody can book. An emergency does:
 * the port cannot tell a false one from an aircraft that stands on its pad.
 *
 * The end of the flight does not show that the pad is empty, so its company
 * keeps a claim on the pad (rule 11). Only the same aircraft's landing moves
 * that claim, and only the staff's report ends a claim of several aircraft.
 * A flight may be invented, even if a port has seen it leave. So a company has
 * two claims at most, and cannot leave one pad after the other closed (rule 8).
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H

#include "fleet.h"

enum {
	UNLISTED_CLAIMS_MAX = 64,
	UNLISTED_COMPANY_CLAIMS = 2,
	UNLISTED_OWNER_SIZE = 17
};

/* A pad on which aircraft of one company may stand. All zero: a free entry. */
struct unlisted_claim {
	char owner[UNLISTED_OWNER_SIZE]; /* a hash of the company, in hex */
	char aircraft[DRIVER_NAME_SIZE]; /* or DRIVER_SEVERAL */
	size_t pad;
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
		bool needs_look; /* that flight is over; the log must say so */
	} pads[PERCH_PADS_MAX];
	struct unlisted_claim claims[UNLISTED_CLAIMS_MAX];
};

/* Process the port's live reservations. */
void unlisted_timetable(struct unlisted *unlisted, struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count);
/* Return the entry with the owner and the pad of `claim`, or else a free entry.
 * Return NULL if there is neither. */
struct unlisted_claim *unlisted_entry(
	struct unlisted_claim claims[UNLISTED_CLAIMS_MAX],
	const struct unlisted_claim *claim);
/* Add a claim that an earlier process has stored. */
void unlisted_restore(
	struct unlisted *unlisted, const struct unlisted_claim *claim);
/* Process the staff's report that a pad was empty at the time `at`. */
void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at);
/* Make an empty pad unknown if such an aircraft may be there. */
void unlisted_pad_state(
	const struct unlisted_pad *pad, struct pad_state *state, bool japanese);

#endif
