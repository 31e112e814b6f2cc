/* controller/drivers/mavlink/unlisted.h -- aircraft that have a reservation
 * here, but are not in the port's list.
 *
 * The ledger does not have the list, and a port cannot refuse a single booking.
 * So the staff and the pilot get a warning. If the aircraft flies all the same,
 * it lands unseen. Its pad is then unknown, and the ledger shows that reason.
 * A booking alone closes nothing, because anybody can book. An emergency does:
 * the port cannot tell a false one from an aircraft that stands on its pad.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_UNLISTED_H

#include "fleet.h"

/* All zero at first. */
struct unlisted {
	bool is_expected; /* an unlisted or silent aircraft has a slot soon */
	struct unlisted_pad {
		char aircraft[DRIVER_NAME_SIZE]; /* may be there; "": none */
		time_ms vacated_at;              /* the staff's last report */
	} pads[PERCH_PADS_MAX];
};

/* Process the port's live reservations. */
void unlisted_timetable(struct unlisted *unlisted, const struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count);
/* Make an empty pad unknown if such an aircraft may be there. */
void unlisted_pad_state(
	const struct unlisted_pad *pad, struct pad_state *state, bool japanese);

#endif
