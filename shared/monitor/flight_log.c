/* monitor/flight_log.c -- see flight_log.h.
 *
 * The lines come from the evaluator. Each names a transaction and its signer,
 * so the nodes can prove it. A gap of the evaluator is a line, too: the file
 * must show it to a reader who has not seen the exit code.
 */
#include "monitor/flight_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/duration.h"
#include "contract/policy/local_time.h"
#include "monitor/csv.h"
#include "text/written_time.h"

/* The bound of `time` in common.cddl. */
#define TIME_MAX INT64_C(4102444800000)

static const char header[] =
	"state,start,end,port,pad,movement,aircraft,operator_name,lent_by,"
	"planned_start,planned_end,planned_port,planned_pad,"
	"cleared,cleared_until,departed,landed,vacated,"
	"reservation,pair,operator,clearance_transaction,transaction,signer,"
	"height,note,booked_by,booked_by_label,requested_by,"
	"requested_by_label,start_clock,end_clock,departed_clock,landed_clock,"
	"flight_seconds";
enum { NOTE_COLUMN = 25, PLACE_SIZE = 32 };

/* ---- cells ---- */

/* Write a time of RFC 3339. `offset`: minutes east of UTC. */
static void write_time(FILE *out, int64_t time, int offset)
{
	char text[32];

	if (time != 0)
		fprintf(out, "%.19s.%03d%c%02d:%02d",
			offset_format(text, time, offset), (int)(time % 1000),
			offset < 0 ? '-' : '+', abs(offset) / 60,
			abs(offset) % 60);
	fputc(',', out);
}

static void write_hex(FILE *out, bool is_set, const void *bytes, size_t size)
{
	char text[2 * sizeof(struct perch_key) + 1];
	fprintf(out, "%s,", is_set ? perch_hex(text, bytes, size) : "");
}

/* ---- lines ---- */

static int offset_of(const struct perch_logged_flight *line)
{
	return (int)line->offset - OFFSET_UTC;
}

static void write_ids(FILE *out, const struct perch_logged_flight *line)
{
	size_t id = sizeof(struct perch_id), key = sizeof(struct perch_key);

	write_hex(out, line->has_reservation, &line->reservation, id);
	write_hex(out, line->has_pair, &line->pair, id);
	write_hex(out, line->has_operator_key, &line->operator_key, key);
	write_hex(out, line->has_clearance_tx, &line->clearance_tx, id);
	write_hex(out, line->has_tx, &line->tx, id);
	write_hex(out, line->has_signer, &line->signer, key);
	if (line->has_tx)
		fprintf(out, "%" PRIu64, line->height);
	fputc(',', out);
}

static void write_note(FILE *out, const struct perch_logged_flight *line)
{
	const char *words[] = {"emergency", "go-around", "diverted",
		"withdrawn", "incursion", "overstay", "incomplete"};
	bool applies[] = {line->emergency, line->go_around,
		line->has_reservation &&
			(strcmp(line->port, line->planned_port) != 0 ||
				strcmp(line->pad, line->planned_pad) != 0),
		line->withdrawn, line->incursion, line->overstay,
		line->partial};
	const char *space = "";

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
		if (!applies[i])
			continue;
		fprintf(out, "%s%s", space, words[i]);
		space = " ";
	}
	fputc(',', out);
}

/* After its pad is empty, an unidentified landing remains contingent for some
 * minutes, in case the aircraft still flies. */
static const char *state_word(const struct perch_logged_flight *line)
{
	if (!line->has_reservation)
		return "unreserved";
	return line->state == PERCH_CONTINGENT && line->vacated != 0
		       ? "landed"
		       : listing_state_name(line->state);
}

static void write_signers(
	FILE *out, const struct perch_flight_log *part, size_t index)
{
	const struct perch_logged_signer *booked = &part->booked_by[index];
	const struct perch_logged_signer *requested =
		&part->requested_by[index];

	write_hex(out, booked->has_key, &booked->key, sizeof(booked->key));
	csv_cell(out, booked->label);
	write_hex(out, requested->has_key, &requested->key,
		sizeof(requested->key));
	csv_cell(out, requested->label);
}

/* Only a landing has the flight's duration, so the column can be summed. */
static void write_local_times(
	FILE *out, const struct perch_flight_log *part, size_t index)
{
	const struct perch_logged_flight *line = &part->flights[index];
	const int64_t times[] = {
		line->start, line->end, line->departed, line->landed};
	int64_t took_off = part->took_off[index];
	char text[32];

	for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++)
		csv_cell(out, csv_local_time(text, times[i], offset_of(line)));
	if (took_off != 0)
		fprintf(out, "%" PRId64,
			(line->landed - took_off + 500) / 1000);
	fputs("\r\n", out);
}

static void write_line(FILE *out, const struct perch_logged_flight *line)
{
	static const char *const movements[] = {"any", "departure", "arrival"};
	const int64_t events[] = {line->cleared, line->cleared_until,
		line->departed, line->landed, line->vacated};
	int offset = offset_of(line);

	csv_cell(out, state_word(line));
	write_time(out, line->start, offset);
	write_time(out, line->end, offset);
	csv_cell(out, line->port);
	csv_cell(out, line->pad);
	csv_cell(out, movements[line->movement]);
	csv_cell(out, line->aircraft);
	csv_cell(out, line->operator_name);
	csv_cell(out, line->lender_name);

	write_time(out, line->planned_start, offset);
	write_time(out, line->planned_end, offset);
	csv_cell(out, line->planned_port);
	csv_cell(out, line->planned_pad);
	for (size_t i = 0; i < sizeof(events) / sizeof(*events); i++)
		write_time(out, events[i], offset);

	write_ids(out, line);
	write_note(out, line);
}

static void write_gap(FILE *out, const struct perch_gap *gap)
{
	csv_cell(out, "gap");
	write_time(out, gap->from, 0);
	write_time(out, gap->until, 0);
	for (int column = 3; column < NOTE_COLUMN; column++)
		fputc(',', out);
	if (gap->is_restore)
		fputs("a restore may have lost the blocks of this period", out);
	else
		fprintf(out, "blocks %" PRIu64 " to %" PRIu64 " are missing",
			gap->first, gap->last);
	fputs(",,,,,,,,,\r\n", out);
}

/* ---- the log ---- */

enum flight_log_fault flight_log_set_days(
	struct flight_log_reader *reader, const char *from, const char *to)
{
	int64_t first = -LOCAL_DAY_MS, last = TIME_MAX;

	if (from != NULL && !written_date_parse(&first, from))
		return FLIGHT_LOG_BAD_FROM;
	if (to != NULL && !written_date_parse(&last, to))
		return FLIGHT_LOG_BAD_TO;
	if (last < first)
		return FLIGHT_LOG_NO_DAY;

	reader->days = (struct listed_days){first, last + LOCAL_DAY_MS};
	return FLIGHT_LOG_OK;
}

static int64_t clamp_time(int64_t time)
{
	return time < 0 ? 0 : time > TIME_MAX ? TIME_MAX : time;
}

enum perch_err flight_log_ask(const struct flight_log_reader *reader,
	struct perch *client, uint64_t *request)
{
	return perch_ask_flight_log(client, reader->wallet, reader->aircraft,
		reader->port, clamp_time(reader->days.from - LOCAL_DAY_MS),
		clamp_time(reader->days.until + LOCAL_DAY_MS),
		listing_next(&reader->place), request);
}

bool flight_log_is_readable(
	const struct viewer *viewer, const struct perch_logged_flight *line)
{
	const struct logged_flight fields = {
		.aircraft = view_text(line->aircraft),
		.operator_key = view_of(&line->operator_key,
			line->has_operator_key ? KEY_SIZE : 0),
		.operator_name = view_text(line->operator_name),
		.lender_name = view_text(line->lender_name),
		.planned_port = view_text(line->planned_port),
		.port = view_text(line->port),
		.state = line->state,
	};

	return viewer_reads_line(viewer, &fields);
}

bool flight_log_take(struct flight_log_reader *reader,
	const struct perch_flight_log *part, const struct viewer *viewer,
	FILE *out)
{
	if (reader->place.size == 0)
		csv_begin(out, header);

	for (size_t i = 0; i < part->flights_count; i++) {
		const struct perch_logged_flight *line = &part->flights[i];
		int64_t local =
			line->listed + offset_of(line) * LOCAL_MINUTE_MS;

		if (local < reader->days.from || local >= reader->days.until)
			continue;
		if (viewer != NULL && reader->aircraft != NULL &&
			!flight_log_is_readable(viewer, line))
			continue;
		write_line(out, line);
		write_signers(out, part, i);
		write_local_times(out, part, i);
	}
	if (listing_advance(&reader->place, part->next, PLACE_SIZE))
		return true;

	for (size_t i = 0; i < part->gaps_count; i++) {
		if (gap_matters(&part->gaps[i], reader->days))
			write_gap(out, &part->gaps[i]);
	}
	return false;
}
