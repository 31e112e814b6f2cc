/* fly/pilot/survey.c -- read all live reservations of the aircraft.
 *
 * The nodes name their height, the flight log lists the reservations, and the
 * history has their versions and prices. An evaluator that lacks the last
 * booking would cause a second one, so each answer must have that height.
 */
#include "internal.h"

#include <string.h>

#include "restore.h"

enum {
	LOG_MS = 24 * PILOT_GAP_MS,
	PAGES_MAX = 64,
	CALLS_MAX = 4, /* at the same time */
	NEXT_COUNT = 6,
	CATCH_UP_MS = 2000,
};

/* ---- entries ---- */

/* Keep the entries that may be needed again, and room for a whole log. */
static void prune(struct pilot *pilot)
{
	size_t count = 0;

	for (size_t i = 0; i < pilot->entry_count; i++) {
		const struct pilot_entry *entry = &pilot->entries[i];
		unsigned state = entry->reservation.state;
		bool is_live =
			state != 0 ? state < PERCH_RELEASED
				   : entry->is_new && pilot->own_height != 0;

		if ((entry->is_listed || (entry->is_counted && is_live)) &&
			count < PILOT_ENTRIES_MAX - PILOT_HALVES_MAX - 1)
			pilot->entries[count++] = *entry;
		else
			pilot->settled += budget_spent_on(entry);
	}
	pilot->entry_count = count;
}

/* NULL: the table is full. */
static struct pilot_entry *list(struct pilot *pilot, const struct perch_id *id)
{
	struct pilot_entry *entry = pilot_entry(pilot, id);

	if (entry == NULL && pilot->entry_count < PILOT_ENTRIES_MAX) {
		bool is_own = pilot_is_own(pilot, id);

		entry = &pilot->entries[pilot->entry_count++];
		*entry = (struct pilot_entry){
			.reservation.id = *id, .is_own = is_own};
	}
	if (entry != NULL) {
		entry->is_listed = true;
		entry->is_new = false;
	}
	return entry;
}

void pilot_expect(struct pilot *pilot, const struct perch_id *id)
{
	struct pilot_entry *entry = list(pilot, id);

	if (entry != NULL)
		entry->is_new = true;
	budget_count(pilot, id);
}

/* ---- the end ---- */

static void finish(struct pilot *pilot, bool is_complete)
{
	pilot_drop_survey(pilot);
	pilot->survey.stage = SURVEY_ENDED;
	pilot->survey.is_complete = is_complete;
	pilot->flight.change_at = pilot->now + PILOT_AGAIN_MS;
	if (is_complete && pilot->survey.log_time > pilot->air_booking_until)
		pilot->air_booking_until = 0;
}

/* ---- each reservation ---- */

static void read_entries(struct pilot *pilot)
{
	size_t open = 0;

	for (size_t i = 0; i < pilot->entry_count && open < CALLS_MAX; i++) {
		struct pilot_entry *entry = &pilot->entries[i];
		const struct perch_reservation *r = &entry->reservation;

		if (entry->call == 0 && entry->needs == ENTRY_HISTORY)
			pilot_call_history(
				pilot, &entry->call, &r->id, &entry->cursor);
		if (entry->call == 0 && entry->needs == ENTRY_TIMETABLE)
			pilot_call_timetable(
				pilot, &entry->call, r->port, r->start);
		open += entry->call != 0;
	}
	if (open == 0)
		finish(pilot, true);
}

static void update(struct pilot *pilot, struct pilot_entry *entry,
	const struct perch_transition *change)
{
	const struct perch_reservation *r = &change->reservation;

	entry->reservation = *r;
	budget_settle(pilot, r);
	for (size_t i = 0; i < 2 * pilot->booked_count; i++) {
		struct perch_reservation *half =
			&pilot->booked[i / 2].halves[i % 2];

		if (history_same_id(&half->id, &r->id))
			*half = *r;
	}
}

/* A request for a clearance is not in the history, only in the timetable. It
 * matters for a flight that may be followed next, and for a landing that is
 * about to be ended although its aircraft may have started again unheard. */
static bool needs_request(
	const struct pilot *pilot, const struct pilot_entry *entry)
{
	const struct perch_reservation *r = &entry->reservation;

	if (r->state != PERCH_CONFIRMED)
		return false;
	if (!pilot->flight.is_followed)
		return entry->is_next;
	return (r->flags & PERCH_AIRBORNE) != 0 && pilot->flight.is_down &&
	       !pilot->aircraft.is_connected;
}

/* Return false if the evaluator does not have the reservation as it is. */
static bool on_history(struct pilot *pilot, struct pilot_entry *entry,
	const struct pilot_answer *answer)
{
	const struct perch_history *page = answer->history;

	if (answer->outcome != PILOT_GRANTED ||
		page->as_of.height < pilot->survey.height)
		return false;
	if (!pilot_begin_page(
		    pilot, &entry->cursor, answer, pilot->survey.height))
		return pilot->survey.stage == SURVEY_ENTRIES &&
		       ++pilot->survey.pages < PAGES_MAX;

	for (size_t i = 0; i < page->transitions_count; i++) {
		struct perch_transition change = page->transitions[i];

		if (history_advance(&entry->cursor, &change) &&
			history_view_for(&change, pilot->settings.aircraft, 0))
			update(pilot, entry, &change);
	}
	if (page->more)
		return ++pilot->survey.pages < PAGES_MAX;
	/* The flight log has lacked a reservation that was just booked. A
	 * survey without it would cause a second booking. */
	if (entry->is_new && entry->reservation.state <= PERCH_CONFIRMED &&
		pilot->survey.unused_count < PILOT_HALVES_MAX)
		return false;

	bool is_lost = pilot->restored_at != 0 &&
		       history_is_gone(&entry->cursor, page) &&
		       !entry->is_listed && !entry->is_new;
	if (is_lost) {
		struct perch_transition loss =
			restore_loss_of(&entry->reservation);

		update(pilot, entry, &loss);
	}

	entry->needs =
		needs_request(pilot, entry) ? ENTRY_TIMETABLE : ENTRY_READ;
	return entry->cursor.height > 0 || is_lost;
}

/* Return false if a landing would be ended without knowing of its request. */
static bool on_timetable(const struct pilot *pilot, struct pilot_entry *entry,
	const struct pilot_answer *answer)
{
	const struct perch_reservation *live =
		answer->outcome == PILOT_GRANTED
			? history_find_live(
				  answer->timetable, &entry->reservation.id)
			: NULL;

	if (live != NULL)
		entry->reservation = *live;
	entry->needs = ENTRY_READ;
	return answer->outcome == PILOT_GRANTED || !pilot->flight.is_followed;
}

/* ---- the flight log ---- */

static void ask_for_page(struct pilot *pilot, size_t next_size)
{
	struct pilot_survey *survey = &pilot->survey;
	struct pilot_action *call =
		pilot_call(pilot, PILOT_READ_LOG, &survey->call);
	time_ms depart = survey->began + pilot->settings.depart_in_ms;

	if (depart < pilot->settings.depart_at)
		depart = pilot->settings.depart_at;
	call->from = survey->began - LOG_MS;
	call->until = depart + LOG_MS;
	call->next = (struct perch_bytes){survey->next, next_size};
}

static void read_log(struct pilot *pilot)
{
	struct pilot_survey *survey = &pilot->survey;

	for (size_t i = 0; i < pilot->entry_count; i++)
		pilot->entries[i].is_listed = pilot->entries[i].is_next = false;
	survey->stage = SURVEY_LOG;
	survey->unused_count = survey->next_count = 0;
	survey->stay = NULL;
	survey->has_ended = false;
	ask_for_page(pilot, 0);
}

/* The log has no flags. But the ledger leaves an ended landing a window of 1 ms
 * (contract/booking/landing.c). */
static bool is_ended(const struct perch_logged_flight *line)
{
	return line->state == PERCH_CONTINGENT && line->landed == 0 &&
	       line->end == line->start + 1;
}

static void take_line(
	struct pilot *pilot, const struct perch_logged_flight *line)
{
	struct pilot_survey *survey = &pilot->survey;

	if (line->state < PERCH_HELD || line->state > PERCH_CONTINGENT ||
		survey->unused_count == PILOT_HALVES_MAX)
		return;
	if (!pilot_has_key(pilot, &line->operator_key) &&
		!pilot_is_own(pilot, &line->reservation)) {
		survey->has_other_keys = true;
		return;
	}

	/* Ended landings stay in the log for hours, and come first there. They
	 * must not fill the list, and an emergency needs only the newest. */
	if (is_ended(line)) {
		survey->has_ended = true;
		survey->ended = line->reservation;
		return;
	}

	struct pilot_entry *entry = list(pilot, &line->reservation);
	if (line->landed != 0) {
		survey->stay = entry;
	} else if (entry != NULL) {
		entry->is_next = line->state <= PERCH_CONFIRMED &&
				 survey->next_count++ < NEXT_COUNT;
		survey->unused[survey->unused_count++] = entry;
	}
}

/* Another key may be that of the device's company, or its new one. In the air,
 * ask about that only if there is no reservation to land with. */
static void end_log(struct pilot *pilot)
{
	struct pilot_survey *survey = &pilot->survey;

	if (survey->has_other_keys && !survey->has_read_party &&
		!pilot->company.has_own_key &&
		!(pilot->flight.was_in_air && survey->unused_count > 0)) {
		survey->stage = SURVEY_PARTY;
		survey->has_read_party = true;
		pilot_call(pilot, PILOT_READ_PARTY, &survey->call);
		return;
	}

	struct pilot_entry *ended =
		survey->has_ended ? list(pilot, &survey->ended) : NULL;
	if (ended != NULL && survey->unused_count < PILOT_HALVES_MAX)
		survey->unused[survey->unused_count++] = ended;

	for (size_t i = 0; i < pilot->entry_count; i++) {
		struct pilot_entry *entry = &pilot->entries[i];

		entry->needs = entry->is_listed || entry->is_counted
				       ? ENTRY_HISTORY
				       : ENTRY_READ;
	}
	survey->stage = SURVEY_ENTRIES;
	read_entries(pilot);
}

static void on_log(struct pilot *pilot, const struct perch_flight_log *log)
{
	struct pilot_survey *survey = &pilot->survey;

	if (log->as_of.height < survey->height)
		return; /* the next tick asks again */
	if (survey->log_time == 0)
		survey->log_time = log->as_of.time;
	for (size_t i = 0; i < log->flights_count; i++)
		take_line(pilot, &log->flights[i]);

	if (log->next.size == 0 || survey->unused_count == PILOT_HALVES_MAX) {
		end_log(pilot);
	} else if (++survey->pages >= PAGES_MAX ||
		   log->next.size > sizeof(survey->next)) {
		finish(pilot, false);
	} else {
		memcpy(survey->next, log->next.data, log->next.size);
		ask_for_page(pilot, log->next.size);
	}
}

/* ---- the whole survey ---- */

void pilot_start_survey(struct pilot *pilot)
{
	prune(pilot);
	pilot->survey = (struct pilot_survey){SURVEY_HEAD, .began = pilot->now};
	pilot_call(pilot, PILOT_READ_HEAD, &pilot->survey.call);
}

void pilot_poll_survey(struct pilot *pilot)
{
	if (pilot->survey.stage != SURVEY_LOG || pilot->survey.call != 0)
		return;
	if (pilot->now < pilot->survey.behind_until)
		read_log(pilot);
	else
		finish(pilot, false);
}

static void on_call(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_survey *survey = &pilot->survey;

	if (answer->outcome != PILOT_GRANTED) {
		finish(pilot, false);
	} else if (survey->stage == SURVEY_HEAD) {
		survey->height = answer->number > pilot->own_height
					 ? answer->number
					 : pilot->own_height;
		survey->behind_until = pilot->now + CATCH_UP_MS;
		read_log(pilot);
	} else if (survey->stage == SURVEY_PARTY) {
		pilot_on_party(pilot, answer);
		read_log(pilot);
	} else {
		on_log(pilot, answer->log);
	}
}

void pilot_on_survey(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (pilot_is_answer(&pilot->survey.call, answer))
		on_call(pilot, answer);

	for (size_t i = 0; i < pilot->entry_count; i++) {
		struct pilot_entry *entry = &pilot->entries[i];

		if (!pilot_is_answer(&entry->call, answer))
			continue;
		bool is_read = entry->needs == ENTRY_TIMETABLE
				       ? on_timetable(pilot, entry, answer)
				       : on_history(pilot, entry, answer);
		if (!is_read) {
			finish(pilot, false);
			return;
		}
		read_entries(pilot);
	}
}
