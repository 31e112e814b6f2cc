/* plan/note.c -- see note.h. */
#include "plan/note.h"

#include "plan/facts_state.h"
#include "po/po.h"

/* {0} is the note's other window, and {1} only its port and pad. {2} is the
 * detail, and {3} names that window's operator and aircraft. {4} is the end of
 * a closure. */
static const char *const texts[] = {
	[NOTE_HELD] = N_("The pad will be reserved for the turnaround: {0}."),
	[NOTE_RETURNED] = N_("You release {0}."),
	[NOTE_PARKED] = N_("The aircraft is parked at {1}."),
	[NOTE_LONG] = N_("{1}, is not reserved for the turnaround, which is "
			 "longer than 24 hours. Carry the aircraft away, "
			 "unless this is its home dock."),
	[NOTE_IRREGULAR] = N_("{1}, is not reserved for the turnaround: the "
			      "aircraft is on the pad without a regular slot. "
			      "Leave soon, or call the port."),
	[NOTE_AIRBORNE] = N_("{1}, is not reserved for the turnaround, because "
			     "the aircraft is in the air. Extend this landing "
			     "when the aircraft has landed."),
	[NOTE_CLOSED_NIGHT] =
		N_("{1}, is not reserved overnight, because the port does not "
		   "allow that. Carry the aircraft away."),
	[NOTE_UNHELD] = N_(
		"The landing at {1}, does not keep the pad reserved for the "
		"turnaround. Extend the landing, or carry the aircraft away."),
	[NOTE_KEPT] = N_("This landing cannot be shortened now, so its "
			 "turnaround stays booked and paid: {0}."),
	[NOTE_NO_HISTORY] = N_("No evaluator has the history of this landing, "
			       "so its turnaround stays booked and paid: {0}. "
			       "Shorten the landing's slot yourself."),
	[NOTE_SHORTENED] = N_("This landing's slot gets shorter: {0}."),
	[NOTE_OTHER_PAD] = N_("The flight uses {1}, instead of pad {2}."),
	[NOTE_LATER] = N_("This is later than you asked for. It is the "
			  "earliest time with free pads."),
	[NOTE_CLOCK_JUMP] =
		N_("A daylight-saving change skips the flight's usual time on "
		   "this day, so the flight is later."),
	[NOTE_WAITING] = N_("You have no slot at {1}, while the aircraft waits "
			    "there. Another company can book the pad, and a "
			    "company on the waiting list can get it at once."),
	[NOTE_CARRY_OFF] = N_(
		"Carry the aircraft off the pad while it waits. {3} has {0}."),
	[NOTE_ELSEWHERE] = N_(
		"The aircraft lands at {0}, before this flight. Take off from "
		"there, book a connecting leg, or have the aircraft carried."),
	[NOTE_NEXT_ELSEWHERE] =
		N_("{3} must still get to its next take-off: {0}."),
	[NOTE_LEG_LOST] = N_("The leg that brings the aircraft here has lost "
			     "its booking. The aircraft may still be at {1}."),
	[NOTE_TWO_STEPS] = N_("Some flights or turnarounds change in two "
			      "steps. Do not stop before the last step."),
	[NOTE_STAND_IN] = N_(
		"This swap takes several steps. If it is interrupted between "
		"two steps, every slot is kept, but some flights are listed "
		"under the aircraft {2} until you finish the swap."),
	[NOTE_NO_DETAILS] = N_("The label and the confidential details are not "
			       "carried over to a new flight. A copied flight "
			       "also does not keep its priority."),
	[NOTE_NO_ALTERNATE] =
		N_("This flight was diverted, and its history is missing, so "
		   "the copy of the flight has no alternate."),
	[NOTE_WAS_DROPPED] = N_("This flight was cancelled or has lost its "
				"slot, so it counts as new."),
	[NOTE_WAS_CANCELLED] = N_("Left out: this flight was cancelled."),
	[NOTE_WAS_MOVED] = N_("Left out: this flight was booked, and has been "
			      "changed since. {3} has {0}."),
	[NOTE_DIFFERS] = N_("The booked flight differs: {3} has {0}."),
	[NOTE_MAYBE_MOVED] =
		N_("Left out: this flight may have been moved to {0}. No "
		   "evaluator has the history that is needed to check this."),
	[NOTE_REBOOKED] = N_("Left out: this flight has already been rebooked. "
			     "{3} has {0}."),
	[NOTE_MAYBE_REBOOKED] =
		N_("This flight may have been rebooked already. {3} has {0}. "
		   "Check that you need both flights."),
	[NOTE_DISPLACES] =
		N_("This displaces a flight of lower priority. {3} has {0}."),
	[NOTE_UNCONFIRMED] =
		N_("At this port, the new booking is only provisional. Confirm "
		   "the flight again, or the booking expires."),
	[NOTE_NO_ROOM] =
		N_("Left out: no pads are free between the aircraft's other "
		   "legs. Delay its later legs, and book again."),
	[NOTE_DELAY] =
		N_("To make room, delay the aircraft's later legs, so "
		   "that the next take-off is at {0}. Then book the lost "
		   "flights again."),
	[NOTE_TOO_FAR] =
		N_("A flight that is not confirmed, or whose two slots "
		   "overlap, can only be moved by less than a day at a time."),
	[NOTE_TAKEN] = N_("{3} has {0}."),
	[NOTE_CLOSED] = N_("The pad is closed: {0}."),
	[NOTE_RULE] = N_("The port's hours or rules forbid {0}. {2}"),
	[NOTE_BUSY] = N_("The aircraft has another leg at that time: {0}."),
	[NOTE_PAST] = N_("This time is in the past, or too soon for the port "
			 "to accept."),
	[NOTE_HORIZON] = N_("You can book 30 days ahead at most."),
	[NOTE_PAIR_TIME] = N_("A landing must start at least a minute, and at "
			      "most a day, after its take-off."),
	[NOTE_STATE] = N_("This flight is cleared or under way, so it cannot "
			  "be changed."),
	[NOTE_UNKNOWN_PAD] = N_("There is no such port or pad: {2}."),
	[NOTE_UNKNOWN_RESERVATION] =
		N_("Your company has no reservation with this id."),
	[NOTE_NO_ORDER] = N_("These flights need each other's slots. Change "
			     "one of them first."),
	[NOTE_NOTHING] = N_(
		"This request applies to none of the selected flights or days. "
		"A flight that is cleared or flown cannot be changed."),
	[NOTE_MALFORMED] =
		N_("A time, length, tier or aircraft of this request is not "
		   "valid. A slot must last between one second and 24 hours."),
};

const char *plan_note_word(enum plan_note_kind kind)
{
	static const char *const words[] = {
#define X(name, word) word,
		PLAN_NOTES(X)
#undef X
	};

	return words[kind];
}

/* Return the sentence that follows a closure and its reason. */
static const char *sequel_of(const struct plan_note *note)
{
	if (note->kind == NOTE_LATER)
		return N_("This is the first free time after the closure.");
	if (note->kind != NOTE_NO_ROOM)
		return NULL;
	return note->closed_until == PLAN_NO_END
		       ? N_("Left out: book the flight again when the closure "
			    "has ended.")
		       : N_("Left out: after the closure, the flight does not "
			    "fit into the aircraft's schedule for that day. "
			    "Delay the later legs, or book another day.");
}

/* Return a note's sentences with their placeholders. They can be in `out`. */
static const char *template_of(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, bool is_japanese)
{
	if (note->closed_until == 0)
		return po_text(is_japanese, texts[note->kind]);

	const char *sentences[] = {
		note->closed_until == PLAN_NO_END
			? N_("{1} is closed until further notice.")
			: N_("{1} is closed until {4}."),
		note->detail[0] != '\0' ? N_("Reason: {2}.") : NULL,
		sequel_of(note)};

	out[0] = '\0';
	for (size_t i = 0; i < 3; i++) {
		size_t size = strlen(out);

		if (sentences[i] != NULL)
			snprintf(out + size, PLAN_TEXT_SIZE - size, "%s%s",
				i == 0 || is_japanese ? "" : " ",
				po_text(is_japanese, sentences[i]));
	}
	return out;
}

/* Copy a text, with a value in place of each {N}. */
static const char *fill_in(
	char out[PLAN_TEXT_SIZE], const char *text, const char *const *values)
{
	size_t size = 0;

	for (; *text != '\0' && size < PLAN_TEXT_SIZE - 1; text++) {
		if (*text != '{') {
			out[size++] = *text;
			continue;
		}
		known_copy(out + size, PLAN_TEXT_SIZE - size,
			values[text[1] - '0']);
		size += strlen(out + size);
		text += 2;
	}

	while (size > 0 && out[size - 1] == ' ')
		size--;
	out[size] = '\0';
	return out;
}

static const char *place_text(char out[PLAN_TEXT_SIZE],
	const struct plan_window *window, const struct plan_facts *facts,
	bool is_japanese)
{
	const struct known_port *port = known_find_port(facts, window->port);
	const char *values[4] = {
		port != NULL ? port->title : window->port, window->pad, "", ""};

	return fill_in(out,
		window->pad[0] == '\0' ? "{0}"
				       : po_text(is_japanese, "{0}, pad {1}"),
		values);
}

static void append_time(char out[PLAN_TEXT_SIZE], const char *separator,
	const struct local_date *date, bool has_date)
{
	size_t size = strlen(out);
	char day[40] = "";

	if (has_date)
		snprintf(day, sizeof(day), "%04d-%02d-%02d ", (int)date->year,
			(int)date->month, (int)date->day);
	snprintf(out + size, PLAN_TEXT_SIZE - size, "%s%s%02d:%02d", separator,
		day, (int)date->minute / 60, (int)date->minute % 60);
}

static void append_times(char out[PLAN_TEXT_SIZE], const char *separator,
	const struct plan_window *window, const struct plan_facts *facts)
{
	static const struct local_time utc;
	const struct known_port *port = known_find_port(facts, window->port);
	const struct local_time *clock = port != NULL ? &port->clock : &utc;
	struct local_date start = local_date_at(clock, window->start),
			  end = local_date_at(clock, window->end);
	int64_t offset = local_offset_minutes(clock, window->start);

	append_time(out, separator, &start, true);
	if (window->end > window->start)
		append_time(out, end.day != start.day ? " - " : "-", &end,
			end.day != start.day);
	append_time(out, offset < 0 ? " -" : " +",
		&(struct local_date){.minute = latest_of(offset, -offset)},
		false);
}

const char *plan_window_text(char out[PLAN_TEXT_SIZE],
	const struct plan_window *window, const struct plan_facts *facts,
	bool is_japanese)
{
	place_text(out, window, facts, is_japanese);
	append_times(out, ", ", window, facts);
	return out;
}

static const char *reopening_text(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, const struct plan_facts *facts)
{
	struct plan_window moment = note->other;

	moment.start = moment.end = note->closed_until;
	out[0] = '\0';
	append_times(out, "", &moment, facts);
	return out;
}

static const char *owner_text(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, bool is_japanese)
{
	const char *aircraft = note->other.aircraft;

	snprintf(out, PLAN_TEXT_SIZE, "%s%s%s", note->detail,
		note->detail[0] != '\0' && aircraft[0] != '\0' ? " " : "",
		aircraft);
	return out[0] != '\0' ? out : po_text(is_japanese, "Somebody");
}

const char *plan_note_text(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, const struct plan_facts *facts,
	bool is_japanese)
{
	char window[PLAN_TEXT_SIZE], place[PLAN_TEXT_SIZE],
		owner[PLAN_TEXT_SIZE], until[PLAN_TEXT_SIZE],
		text[PLAN_TEXT_SIZE];
	const char *values[] = {
		plan_window_text(window, &note->other, facts, is_japanese),
		place_text(place, &note->other, facts, is_japanese),
		note->detail, owner_text(owner, note, is_japanese),
		reopening_text(until, note, facts)};

	return fill_in(out, template_of(text, note, is_japanese), values);
}

const char *plan_note_pattern(char out[PLAN_TEXT_SIZE],
	const struct plan_note *note, bool is_japanese)
{
	char owner[PLAN_TEXT_SIZE], text[PLAN_TEXT_SIZE];
	const char *values[] = {"{0}", "{1}", "{2}",
		owner_text(owner, note, is_japanese), "{4}"};

	return fill_in(out, template_of(text, note, is_japanese), values);
}
