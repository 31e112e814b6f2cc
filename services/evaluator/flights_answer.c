/* evaluator/flights_answer.c -- makes the lines of a flight log from the
 * history, page by page.
 */
#include "flights.h"

#include <string.h>

#include "base/integers.h"
#include "monitor/viewer.h"
#include "operators.h"

enum {
	PLACES_MAX = 1024, /* places that one answer reads */
	/* An answer ends with the line that reads more entries than this. Each
	 * line reads the whole history of its id, which can be used again. */
	ENTRIES_READ_MAX = 2048,
	ENTRIES_ROUND = 16,
};

struct log_reader {
	const struct archive *archive;
	const struct state *state;
	enum flight_list kind;
	uint8_t key[FLIGHT_KEY_BYTES]; /* the list, and the last place */
	size_t entries_read;
	struct logged_signer booked_by, requested_by; /* for the last line */
};

/* Find the first place of the list that is not below `place`, and write it
 * there. False: there is none. */
static bool next_place(
	struct log_reader *reader, uint8_t place[FLIGHT_PLACE_BYTES])
{
	memcpy(reader->key + FLIGHT_LIST_BYTES, place, FLIGHT_PLACE_BYTES);
	struct view next = archive_next_key(
		reader->archive, view_of(reader->key, FLIGHT_KEY_BYTES));
	if (next.size != FLIGHT_KEY_BYTES ||
		memcmp(next.data, reader->key, FLIGHT_LIST_BYTES) != 0)
		return false;

	memcpy(place, next.data + FLIGHT_LIST_BYTES, FLIGHT_PLACE_BYTES);
	return true;
}

/* ---- a line ---- */

/* The bytes that a line borrows, other than those of the archive. */
struct line_bytes {
	struct id reservation;
	struct key operator_key;
};

/* Return an entry's cause in its present form, also for an old block. */
static unsigned cause_of(const struct history_entry *entry)
{
	return perch_op_newest((unsigned)entry->cause);
}

/* True if a change of the window is a new plan. Once the flight has begun, an
 * amendment must not hide that it went elsewhere. */
static bool is_new_plan(
	const struct logged_flight *line, const struct history_entry *entry)
{
	return entry->cause == OP_AMEND && line->landed == 0 &&
	       !line->go_around && !line->emergency &&
	       (entry->reservation.flags & RECORD_AIRBORNE) == 0;
}

/* True if the last clearance is not valid for the reservation after this entry,
 * although it has neither been used nor run out. */
static bool withdraws(
	const struct logged_flight *line, const struct history_entry *entry)
{
	const struct record_reservation *record = &entry->reservation;

	if (line->cleared == 0)
		return false;
	if (!view_equal(line->port, record->port) ||
		!view_equal(line->pad, record->pad))
		return true;
	return entry->from == RESERVATION_CLEARED &&
	       entry->time < line->cleared_until &&
	       record->until != line->cleared_until &&
	       cause_of(entry) != OP_DEPARTED && cause_of(entry) != OP_LANDED;
}

/* Note what did not go as planned. A go-around also ends a take-off whose
 * report is missing. */
static void add_events(
	struct logged_flight *line, const struct history_entry *entry)
{
	unsigned cause = cause_of(entry);

	line->withdrawn |= withdraws(line, entry);
	line->emergency |= cause == OP_DECLARE_EMERGENCY;
	line->go_around |= cause == OP_GO_AROUND &&
			   entry->reservation.movement != MOVEMENT_DEPARTURE;
	line->overstay |= entry->to == RESERVATION_OVERSTAY;

	/* The operator has recalled the landing: something else was on the pad.
	 */
	if (line->landed != 0 &&
		(entry->reservation.flags & RECORD_AIRBORNE) != 0)
		line->landed = line->vacated = line->overstay = 0;
}

static void add_window(struct logged_flight *line, struct line_bytes *bytes,
	const struct history_entry *entry)
{
	const struct record_reservation *record = &entry->reservation;

	if (line->port.size == 0 || is_new_plan(line, entry)) {
		line->planned_port = record->port;
		line->planned_pad = record->pad;
		line->planned_start = record->start;
		line->planned_end = record->end;
	}

	*bytes = (struct line_bytes){record->id, record->operator_key};
	line->reservation = view_of(&bytes->reservation, ID_SIZE);
	line->operator_key = view_of(&bytes->operator_key, KEY_SIZE);
	if (record->pair.size > 0)
		line->pair = record->pair;
	line->movement = record->movement;
	line->aircraft = record->aircraft;

	line->port = record->port;
	line->pad = record->pad;
	line->start = record->start;
	line->end = record->end;
	line->state = record->state;
}

static void add_step(struct logged_flight *line,
	const struct history_entry *entry, const struct flight_step *step)
{
	bool has_report = line->departed != 0 || line->landed != 0;

	/* The report of an incursion proves the line before any other one. */
	if (step->tx.size > 0 &&
		(!has_report || (step->incursion && !line->incursion))) {
		line->tx = step->tx;
		line->signer = step->signer;
		line->height = entry->height;
	}
	if (entry->cause == OP_CLEAR && entry->to == RESERVATION_CLEARED) {
		line->cleared = entry->time;
		line->cleared_until = entry->reservation.until;
		line->clearance_tx = step->tx;
		line->withdrawn = 0;
	}

	if (step->observed != 0)
		*(cause_of(entry) == OP_DEPARTED       ? &line->departed
			: cause_of(entry) == OP_LANDED ? &line->landed
						       : &line->vacated) =
			step->observed;
	line->incursion |= step->incursion;
	line->partial |= step->is_mark;

	if (step->operator_name.size > 0)
		line->operator_name = step->operator_name;
	if (step->lender_name.size > 0)
		line->lender_name = step->lender_name;
}

/* The clearance and the lender were those of the aircraft before `reassign`. */
static void drop_former_aircraft(struct logged_flight *line)
{
	line->cleared = line->cleared_until = line->withdrawn = 0;
	line->clearance_tx = line->lender_name = view_of(NULL, 0);
}

/* True if an entry has a place in this list. A reservation keeps its operator.
 * A flight that was diverted stays in the list of its first port. */
static bool is_listed(
	const struct log_reader *reader, const struct history_entry *entry)
{
	const struct record_reservation *record = &entry->reservation;
	uint8_t key[FLIGHT_KEY_BYTES];

	if (reader->kind == FLIGHTS_OF_OPERATOR)
		return true;
	flights_list_key(key, reader->kind,
		reader->kind == FLIGHTS_OF_PORT ? record->port
						: record->aircraft);
	return memcmp(key, reader->key, FLIGHT_LIST_BYTES) == 0;
}

/* Make the line of the reservation at a place. False: the reservation has moved
 * to another place, or has another aircraft. */
static bool make_line(struct log_reader *reader,
	const uint8_t place[FLIGHT_PLACE_BYTES], struct logged_flight *line,
	struct line_bytes *bytes)
{
	uint64_t made = big_get64(place + 8 + ID_SIZE), after = 0;
	uint64_t last = made;     /* the height of its last entry */
	uint64_t assigned = made; /* the height at which it got its aircraft */
	struct history_entry entries[ENTRIES_ROUND];
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	struct view name =
		archive_prefix(prefix, 'r', view_of(place + 8, ID_SIZE));
	struct record_reservation live;
	bool more, belongs = false;
	size_t count;

	*line = (struct logged_flight){0};
	while ((count = archive_find(reader->archive, name, after, entries,
			ENTRIES_ROUND, &more)) > 0) {
		after = entries[count - 1].sequence;
		reader->entries_read += count;
		for (const struct history_entry *entry = entries;
			entry < entries + count; entry++) {
			if (entry->reservation.height != made)
				continue;
			struct flight_step step =
				flights_step(reader->archive, entry->sequence);

			if (entry->cause == OP_REASSIGN) {
				drop_former_aircraft(line);
				assigned = entry->height;
				belongs &= reader->kind != FLIGHTS_OF_AIRCRAFT;
			}
			add_events(line, entry);
			add_window(line, bytes, entry);
			add_step(line, entry, &step);
			if (entry->from == RESERVATION_NONE)
				reader->booked_by = (struct logged_signer){
					step.signer, step.label};
			last = entry->height;
			if (!is_listed(reader, entry))
				continue;
			line->listed = entry->reservation.start;
			line->offset = step.offset;
			belongs = true;
		}
	}
	if (!belongs || line->listed != big_get64(place))
		return false;

	/* A block's changes are limited, so an end can be missing. */
	bool is_live =
		state_reservation(reader->state, &bytes->reservation, &live) &&
		live.height == made;
	if (line->state < RESERVATION_RELEASED && !is_live) {
		line->state = RESERVATION_NONE;
		line->partial = 1;
	}

	reader->requested_by =
		flights_requester(reader->archive, &bytes->reservation,
			assigned, is_live ? state_height(reader->state) : last);
	return true;
}

/* Return when the flight of a reported landing took off, or 0. */
static uint64_t find_take_off(
	struct log_reader *reader, const struct logged_flight *line)
{
	struct history_entry entries[ENTRIES_ROUND];
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	uint64_t after = 0, took_off = 0;
	size_t count;
	bool more;

	/* An aircraft can return on the reservation of its take-off. */
	if (line->departed != 0 && line->departed <= line->landed)
		return line->departed;
	if (line->landed == 0 || line->pair.size == 0)
		return 0;

	struct view name = archive_prefix(prefix, 'r', line->pair);
	while ((count = archive_find(reader->archive, name, after, entries,
			ENTRIES_ROUND, &more)) > 0) {
		after = entries[count - 1].sequence;
		reader->entries_read += count;
		for (size_t i = 0; i < count; i++) {
			if (cause_of(&entries[i]) != OP_DEPARTED ||
				!view_equal(entries[i].reservation.aircraft,
					line->aircraft))
				continue;

			struct flight_step step = flights_step(
				reader->archive, entries[i].sequence);
			if (step.observed != 0 && step.observed <= line->landed)
				took_off = step.observed;
		}
	}
	return took_off;
}

/* True if the entry after a place's last one shows that the reservation has
 * moved. This spares reading a long history once for each of its windows. */
static bool has_moved(const struct log_reader *reader,
	const uint8_t place[FLIGHT_PLACE_BYTES], uint64_t last)
{
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	struct history_entry next;
	bool more;

	return archive_find(reader->archive,
		       archive_prefix(prefix, 'r', view_of(place + 8, ID_SIZE)),
		       last, &next, 1, &more) == 1 &&
	       next.reservation.height == big_get64(place + 8 + ID_SIZE) &&
	       next.reservation.start != big_get64(place) &&
	       is_listed(reader, &next);
}

static bool read_place(struct log_reader *reader,
	const uint8_t place[FLIGHT_PLACE_BYTES], struct logged_flight *line,
	struct line_bytes *bytes)
{
	memcpy(reader->key + FLIGHT_LIST_BYTES, place, FLIGHT_PLACE_BYTES);
	struct view value = archive_get(
		reader->archive, view_of(reader->key, FLIGHT_KEY_BYTES));

	reader->booked_by = reader->requested_by = (struct logged_signer){0};
	if (value.size != sizeof(uint64_t))
		return logged_flight_decode(line, value) == ERR_OK;
	return !has_moved(reader, place, big_get64(value.data)) &&
	       make_line(reader, place, line, bytes);
}

/* ---- the answer ---- */

static enum err open_reader(struct log_reader *reader,
	const struct evaluator *evaluator, const struct flight_log_query *asked)
{
	struct operator_number number;
	struct view subject;
	size_t port;

	if (asked->wallet.size == KEY_SIZE) {
		reader->kind = FLIGHTS_OF_OPERATOR;
		subject = operators_find(
			&number, reader->archive, reader->state, asked->wallet);
	} else if (asked->aircraft.size > 0) {
		reader->kind = FLIGHTS_OF_AIRCRAFT;
		subject = asked->aircraft;
	} else if (asked->port.size == 0) {
		return ERR_LENGTH;
	} else if (state_port_find(reader->state, asked->port, &port)) {
		reader->kind = FLIGHTS_OF_PORT;
		subject = asked->port;
	} else {
		return ERR_NOT_FOUND;
	}

	flights_list_key(reader->key, reader->kind, subject);
	return archive_is_ready(evaluator) ? ERR_OK : ERR_BEHIND;
}

enum err flights_answer(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct flight_log_query *asked = &query->flight_log;
	struct flight_log found = {.as_of = as_of_newest(evaluator)};
	struct log_reader reader = {
		evaluator->archive, evaluator->newest->state};
	struct line_bytes bytes[FLIGHT_LOG_FLIGHTS_MAX];
	uint8_t place[FLIGHT_PLACE_BYTES] = {0};
	uint8_t *made = place + 8 + ID_SIZE;

	enum err err = open_reader(&reader, evaluator, asked);
	if (err != ERR_OK)
		return err;

	bool is_mixed = reader.kind == FLIGHTS_OF_AIRCRAFT;
	struct viewer viewer = viewer_of(evaluator->newest->state,
		&query->sender, !evaluator->genesis->observers_anyone);
	big_put64(place, asked->from);
	if (asked->next.size > 0)
		memcpy(place, asked->next.data, asked->next.size);

	for (size_t read = 0;
		next_place(&reader, place) && big_get64(place) < asked->until;
		read++) {
		size_t count = found.flights_count;

		if (count == FLIGHT_LOG_FLIGHTS_MAX || read == PLACES_MAX ||
			reader.entries_read > ENTRIES_READ_MAX) {
			found.next = view_of(place, sizeof(place));
			break;
		}
		struct logged_flight *line = &found.flights[count];

		found.flights_count +=
			read_place(&reader, place, line, &bytes[count]) &&
			(!is_mixed || viewer_reads_line(&viewer, line));
		found.booked_by[count] = reader.booked_by;
		found.requested_by[count] = reader.requested_by;
		if (found.flights_count > count)
			found.took_off[count] = find_take_off(&reader, line);
		big_put64(made, big_get64(made) + 1);
	}

	found.booked_by_count = found.requested_by_count = found.flights_count;
	found.took_off_count = found.flights_count;
	found.gaps_count = gaps_list_with_restores(evaluator, found.gaps);
	flight_log_write(out, &found);
	return ERR_OK;
}
