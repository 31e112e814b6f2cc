/* observer/pad_text.c -- choose what to show of a pad's state.
 *
 * An overstay or a contingent (irregular) reservation comes first, then a
 * clearance, an open request and an aircraft on the pad, then whether the pad
 * is blocked, stopped, closed or locked. A request does not hide that, since it
 * waits for it.
 */
#include "pad_text.h"

#include <stdio.h>

enum { SERIAL_MAX = 10, FOR_EVER_MS = 24 * 60 * 60 * 1000 };

static enum style reservation_text(const struct perch_reservation *r,
	int64_t now, char out[PAD_TEXT_COLUMNS])
{
	char room[12];
	const char *name = r->aircraft[0] != '\0' ? r->aircraft : "?";
	bool on_pad = (r->flags & PERCH_ON_PAD) != 0;

	switch (r->state) {
	case PERCH_CONFIRMED:
		if ((r->flags & PERCH_DISPUTED) == 0 && r->asked == 0)
			return PLAIN;
		snprintf(out, PAD_TEXT_COLUMNS, "%.*s %s", SERIAL_MAX, name,
			(r->flags & PERCH_DISPUTED) != 0 ? "elsewhere?"
			: r->movement == PERCH_ARRIVAL   ? "asks to land"
			: r->movement == PERCH_DEPARTURE ? "asks to start"
							 : "asks to move");
		return NOTICE;
	case PERCH_OCCUPIED:
		snprintf(out, PAD_TEXT_COLUMNS, "%.*s %s", SERIAL_MAX, name,
			r->until != 0 ? "parked" : "on it");
		return PLAIN;
	case PERCH_OVERSTAY:
		snprintf(out, PAD_TEXT_COLUMNS, "%.*s overstays", SERIAL_MAX,
			name);
		return NOTICE;
	case PERCH_CONTINGENT:
		/* An unidentified landing is over when its pad is empty. */
		if (!on_pad && (now < r->start ||
				       (r->flags & PERCH_UNIDENTIFIED) != 0))
			return PLAIN;
		snprintf(out, PAD_TEXT_COLUMNS, "%.*s %s", SERIAL_MAX, name,
			(r->flags & PERCH_EMERGENCY) != 0 ? "emergency"
			: on_pad                          ? "came, contingent"
							  : "contingent");
		return NOTICE;
	case PERCH_CLEARED:
		if (now >= r->until)
			return PLAIN;
		snprintf(out, PAD_TEXT_COLUMNS, "%.*s %s -%.8s", SERIAL_MAX,
			name,
			r->movement == PERCH_DEPARTURE ? "starts" : "lands",
			clock_text(room, r->until, true));
		return BOLD;
	}
	return PLAIN;
}

static int priority(unsigned state)
{
	return state == PERCH_OCCUPIED    ? 1
	       : state == PERCH_CONFIRMED ? 2
	       : state == PERCH_CLEARED   ? 3
					  : 4;
}

enum style pad_text(const struct model *model, size_t row, int64_t now,
	char out[PAD_TEXT_COLUMNS])
{
	const struct perch_pad *pad = &model->rows[row].pad;
	const struct perch_closure *closure =
		perch_pad_closure(pad, now, now + 1);
	bool is_usable = !pad->blocked && closure == NULL &&
			 pad->stops_count == 0 &&
			 perch_pad_unusable(pad, now) == NULL;
	bool is_reported = pad->standing_count > 0 && pad->standing->by_person;
	bool awaits_report = pad->lock_count > 0 && pad->lock->withdrawn != 0;
	enum style style = PLAIN;
	int best = 0;
	char room[12];

	out[0] = '\0';
	for (size_t i = 0; i < model->booking_count; i++) {
		const struct perch_reservation *r =
			&model->bookings[i].reservation;
		char text[PAD_TEXT_COLUMNS] = "";

		if (model->bookings[i].row != row || priority(r->state) <= best)
			continue;
		if ((!is_usable || awaits_report || is_reported) &&
			r->state == PERCH_CONFIRMED &&
			(r->flags & PERCH_DISPUTED) == 0)
			continue;
		enum style found = reservation_text(r, now, text);
		if (text[0] == '\0')
			continue;

		snprintf(out, PAD_TEXT_COLUMNS, "%s", text);
		style = found;
		best = priority(r->state);
	}

	if (best > 0)
		return style;
	if (pad->blocked) {
		snprintf(out, PAD_TEXT_COLUMNS, "blocked");
		return BAD;
	}

	if (is_usable && is_reported) {
		const char *name = pad->standing->aircraft;

		snprintf(out, PAD_TEXT_COLUMNS, "%.*s on it", SERIAL_MAX,
			name[0] != '\0' ? name : "aircraft");
		return PLAIN;
	}

	if (is_usable && awaits_report) {
		snprintf(out, PAD_TEXT_COLUMNS, "locked for %.*s", SERIAL_MAX,
			pad->lock->aircraft);
		return NOTICE;
	}

	if (is_usable)
		return PLAIN;
	if (pad->stops_count > 0)
		snprintf(out, PAD_TEXT_COLUMNS, "stopped");
	else if (closure == NULL)
		snprintf(out, PAD_TEXT_COLUMNS, "unusable");
	else if (closure->until - now > FOR_EVER_MS)
		snprintf(out, PAD_TEXT_COLUMNS, "closed");
	else
		snprintf(out, PAD_TEXT_COLUMNS, "closed -%s",
			clock_text(room, closure->until, true));
	return BAD;
}

bool pad_text_any(const struct model *model, int64_t now)
{
	char text[PAD_TEXT_COLUMNS];
	for (size_t i = 0; i < model->row_count; i++) {
		pad_text(model, i, now, text);
		if (text[0] != '\0')
			return true;
	}
	return false;
}
