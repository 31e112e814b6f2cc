/* controller/drivers/mavlink/unlisted.h -- aircraft that have a reservation
 * here, but are not in the port's list.
 *
 * The ledger does not have the list, and a port cannot refuse a single booking.
 * So the staff and the pilot get a warning. If the aircraft flies all the same,
 * it lands unseen. Its pad is then unknown, and the ledger shows that reason.
 * A booking alone closes nothing, because anybody can book. An emergency does:
 * the port cannot tell a false one from an aircraft that stands on its pad.
 *
 * The end of the flight does not show that the pad is empty, so the aircraft
 * keeps a claim until the staff's report (rule 11). A flight whose take-off no
 * port has seen may be invented. All such flights of a company share one claim,
 * so they cannot leave one pad after the other closed (rule 8).
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H

#include "fleet.h"

enum { UNLISTED_CLAIMS_MAX = 64, UNLISTED_OWNER_SIZE = 17 };

/* The last pad on which an owner's landing was due. */
struct unlisted_claim {
	/* A hash of the company and, if a port has seen the take-off, of the
	 * aircraft, in hex. "": the entry is free. */
	char owner[UNLISTED_OWNER_SIZE];
	char aircraft[DRIVER_NAME_SIZE];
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
	} pads[PERCH_PADS_MAX];
	struct unlisted_claim claims[UNLISTED_CLAIMS_MAX];
};

/* Process the port's live reservations. */
void unlisted_timetable(struct unlisted *unlisted, struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count);
/* Add a claim, in place of its owner's earlier one. If there is no room, the
 * pad is unknown only while the ledger expects the aircraft. */
void unlisted_claim(
	struct unlisted *unlisted, const struct unlisted_claim *claim);
/* Process the staff's report that a pad was empty at the time `at`. */
void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at);
/* Make an empty pad unknown if such an aircraft may be there. */
void unlisted_pad_state(
	const struct unlisted_pad *pad, struct pad_state *state, bool japanese);

#endif
