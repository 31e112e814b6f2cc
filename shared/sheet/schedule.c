/* sheet/schedule.c -- see schedule.h. */
#include "sheet/schedule.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "contract/contract.h"
#include "po/po.h"
#include "sheet/names.h"
#include "sheet/times.h"
#include "text/number.h"

/* 23:50 to 00:10 crosses midnight, but 12:50 to 1:10 is a slip. */
#define OVERNIGHT_MS_MAX (6 * LOCAL_HOUR_MS)

static const struct sheet_column columns[] = {
	[SCHEDULE_AIRCRAFT] = {"aircraft",
		N_("aircraft id, aircraft serial, aircraft serial number, "
		   "serial number, registration, tail number, drone id, UAV "
		   "id, serial?, serial no?, S/N?, SN?, reg?, drone?, UAV?, "
		   "UAS?, A/C?, vehicle?"),
		true},
	[SCHEDULE_DATE] = {"date", N_("flight date, departure date"), true,
		.digits_min = 3},
	[SCHEDULE_FROM] = {"from",
		N_("from port, origin, origin port, departure port"), true},
	[SCHEDULE_TO] = {"to",
		N_("to port, destination, destination port, dest, arrival "
		   "port"),
		true},
	[SCHEDULE_DEPARTURE] = {"departure",
		N_("departure time, departure (local), departs, dep, dep time, "
		   "take-off, take-off time, T/O, T/O time, STD, ETD"),
		true, .digits_min = 1},
	[SCHEDULE_ARRIVAL] = {"arrival",
		N_("arrival time, arrival (local), arrives, arr, arr time, "
		   "landing, landing time, STA, ETA"),
		true, .digits_min = 1},
	[SCHEDULE_FROM_PAD] = {"from_pad",
		N_("departure pad, dep pad, take-off pad, T/O pad, origin "
		   "pad")},
	[SCHEDULE_TO_PAD] = {"to_pad",
		N_("arrival pad, arr pad, landing pad, destination pad")},
	[SCHEDULE_SLOT] = {"slot",
		N_("slot (min), slot (mins), slot (minutes), slot length, slot "
		   "length (min), slot duration, slot duration (min)")},
	[SCHEDULE_ALTERNATE] = {"alternate",
		N_("alternate port, alternative port, alt port, "
		   "diversion port")},
	[SCHEDULE_ALTERNATE_PAD] = {"alternate_pad",
		N_("alternative pad, alt pad, diversion pad")},
	{0},
};

/* ---- cells ---- */

static void read_aircraft(struct sheet *sheet, struct aircraft_id *out)
{
	char *text = sheet->cells[SCHEDULE_AIRCRAFT];
	const char *why = sheet_restore_digits(text);
	enum err err = aircraft_id_read(out, view_text(text));

	if (why != NULL)
		sheet_refuse(sheet, SCHEDULE_AIRCRAFT, why);
	else if (err != ERR_OK)
		sheet_refuse(sheet, SCHEDULE_AIRCRAFT,
			aircraft_id_advice(err, sheet->is_japanese));
}

/* Return 0 if the row has no valid date. */
static time_ms read_date(struct schedule *self, struct sheet *sheet)
{
	char text[SHEET_CELL_SIZE];
	time_ms date = 0;
	const char *why = sheet_dates_rewrite(
		&self->dates, text, sheet->cells[SCHEDULE_DATE]);

	if (why == NULL && text[0] != '\0')
		why = sheet_date_parse(&date, text);
	if (why != NULL)
		sheet_refuse(sheet, SCHEDULE_DATE, why);
	return why == NULL ? date : 0;
}

static time_ms read_slot(struct sheet *sheet)
{
	char text[SHEET_CELL_SIZE];
	char *comma = strchr(
		memcpy(text, sheet->cells[SCHEDULE_SLOT], sizeof(text)), ',');
	double minutes = 0;
	time_ms slot = 0;

	if (text[0] == '\0')
		return 0;
	if (comma != NULL)
		*comma = '.';

	if (!number_is_hexadecimal(text) && number_parse(&minutes, text) &&
		minutes > 0 && minutes <= WINDOW_MS_MAX)
		slot = (time_ms)(minutes * 60 + 0.5) * 1000;
	if (slot < WINDOW_MS_MIN || slot > WINDOW_MS_MAX)
		sheet_refuse(sheet, SCHEDULE_SLOT,
			N_("expected minutes, like 5, and 1440 at most"));
	return slot;
}

static const struct schedule_port *read_port(
	const struct schedule *self, struct sheet *sheet, size_t column)
{
	const char *name = sheet->cells[column];
	char small[PERCH_NAME_MAX + 1] = "";
	bool fits = strlen(name) <= PERCH_NAME_MAX;

	if (name[0] == '\0')
		return NULL;
	const struct schedule_port *port =
		fits ? self->find_port(sheet->context, name) : NULL;
	for (size_t i = 0; fits && name[i] != '\0'; i++)
		small[i] = (char)tolower((uint8_t)name[i]);
	if (port == NULL && fits)
		port = self->find_port(sheet->context, small);

	if (port == NULL)
		sheet_refuse(sheet, column,
			N_("no port has this name; give the port's unique "
			   "name, not its display name"));
	return port;
}

static void read_pad(struct sheet *sheet, struct schedule_half *half,
	size_t column, const struct perch_port *port)
{
	const char *name = sheet->cells[column];
	char list[PERCH_PADS_MAX * (PERCH_NAME_MAX + 2)] = "";
	size_t used = 0, alike = 0;

	if (name[0] == '\0')
		return;
	/* Two pads may differ only in their letter case. */
	for (size_t i = 0; i < port->pads_count; i++)
		alike += strcasecmp(port->pads[i].name, name) == 0;
	for (size_t i = 0; i < port->pads_count; i++) {
		if ((alike == 1 ? strcasecmp : strcmp)(
			    port->pads[i].name, name) == 0) {
			memcpy(half->pad, port->pads[i].name,
				sizeof(half->pad));
			return;
		}
		used += (size_t)snprintf(list + used, sizeof(list) - used,
			"%s%s", i > 0 ? ", " : "", port->pads[i].name);
	}
	sheet_mistake(sheet, column,
		N_("%s has no pad \"%.32s\"; leave the cell empty, or give one "
		   "of: %s"),
		port->name, name, list);
}

/* True if an arrival's time of day means the day after the row's date. */
static bool is_overnight(const struct written_time *time, time_ms date,
	time_ms departure, const struct local_time *clock)
{
	int64_t offset = time->has_offset
				 ? time->offset_minutes
				 : local_offset_minutes(clock, departure);
	time_ms shown = departure + offset * LOCAL_MINUTE_MS;

	return !time->has_date &&
	       date + LOCAL_DAY_MS + time->of_day <= shown + OVERNIGHT_MS_MAX;
}

/* Read the take-off (0) or the landing (1). Its start stays 0 if unknown. */
static void read_half(struct schedule *self, struct sheet *sheet,
	struct schedule_flight *flight, size_t i, time_ms date)
{
	const struct schedule_port *port =
		read_port(self, sheet, SCHEDULE_FROM + i);
	const char *cell = sheet->cells[SCHEDULE_DEPARTURE + i];
	char text[SHEET_CELL_SIZE];
	struct schedule_half *half = &flight->halves[i];
	struct written_time time;

	if (port != NULL) {
		memcpy(half->port, port->record.name, sizeof(half->port));
		read_pad(sheet, half, SCHEDULE_FROM_PAD + i, &port->record);
	}
	if (cell[0] == '\0')
		return;

	bool has_date = sheet_has_date_and_time(cell);
	const char *why =
		has_date ? sheet_dates_rewrite(&self->dates, text, cell) : NULL;
	if (why == NULL)
		why = sheet_time_parse(&time, has_date ? text : cell);
	if (why == NULL && port != NULL && date != 0) {
		if (i == 1 && is_overnight(&time, date, flight->halves[0].start,
				      &port->clock))
			date += LOCAL_DAY_MS;
		why = sheet_time_resolve(
			&half->start, &time, date, &port->clock);
		half->end = half->start +
			    (flight->slot_ms != 0 ? flight->slot_ms
						  : port->record.duration);
	}
	if (why != NULL)
		sheet_refuse(sheet, SCHEDULE_DEPARTURE + i, why);
}

static void read_alternate(const struct schedule *self, struct sheet *sheet,
	struct schedule_half *out)
{
	const struct schedule_port *port =
		read_port(self, sheet, SCHEDULE_ALTERNATE);

	if (port != NULL) {
		memcpy(out->port, port->record.name, sizeof(out->port));
		read_pad(sheet, out, SCHEDULE_ALTERNATE_PAD, &port->record);
	} else if (sheet->cells[SCHEDULE_ALTERNATE][0] == '\0' &&
		   sheet->cells[SCHEDULE_ALTERNATE_PAD][0] != '\0') {
		sheet_refuse(sheet, SCHEDULE_ALTERNATE_PAD,
			N_("this pad has no port; enter the port in the column "
			   "alternate"));
	}
}

/* ---- flights ---- */

static void read_flight(
	struct schedule *self, struct sheet *sheet, struct schedule_flight *out)
{
	*out = (struct schedule_flight){.row = sheet->row};
	read_aircraft(sheet, &out->aircraft);
	time_ms date = read_date(self, sheet);
	out->slot_ms = read_slot(sheet);
	read_half(self, sheet, out, 0, date);
	read_half(self, sheet, out, 1, date);
	read_alternate(self, sheet, &out->alternate);

	time_ms leaves = out->halves[0].start, lands = out->halves[1].start;
	if (leaves != 0 && lands != 0 &&
		(lands < leaves + PAIR_FLIGHT_MS_MIN ||
			lands > leaves + PAIR_FLIGHT_MS_MAX))
		sheet_refuse(sheet, SCHEDULE_ARRIVAL,
			N_("the arrival must be 1 minute to 24 hours after the "
			   "departure; each time is the local time of its "
			   "port"));
}

/* Report if an earlier row has the aircraft at the same time. */
static void check_overlap(const struct schedule *self, struct sheet *sheet,
	const struct schedule_flight *flight)
{
	for (size_t i = 0; i < self->count && !sheet->is_row_wrong; i++) {
		const struct schedule_flight *other = &self->flights[i];

		if (other->halves[0].start < flight->halves[1].end &&
			flight->halves[0].start < other->halves[1].end &&
			strcmp(other->aircraft.text, flight->aircraft.text) ==
				0)
			sheet_mistake(sheet, SCHEDULE_DEPARTURE,
				N_("this overlaps the aircraft's flight in row "
				   "%zu; a flight lasts to the end of its "
				   "landing slot, so move one of the flights "
				   "or shorten the slot"),
				other->row);
	}
}

static int by_departure(const void *left, const void *right)
{
	const struct schedule_flight *a = left, *b = right;

	if (a->halves[0].start != b->halves[0].start)
		return a->halves[0].start < b->halves[0].start ? -1 : 1;
	return (a->row > b->row) - (a->row < b->row);
}

static void learn_dates(struct sheet_dates *dates, struct view bytes)
{
	struct sheet sheet = {};

	*dates = (struct sheet_dates){dates->chosen};
	sheet_open(&sheet, bytes, columns, SCHEDULE_FLIGHTS_MAX);
	while (sheet_next(&sheet)) {
		sheet_dates_learn(dates, sheet.cells[SCHEDULE_DATE]);
		for (size_t i = SCHEDULE_DEPARTURE; i <= SCHEDULE_ARRIVAL;
			i++) {
			if (sheet_has_date_and_time(sheet.cells[i]))
				sheet_dates_learn(dates, sheet.cells[i]);
		}
	}
}

void schedule_read(
	struct schedule *self, struct sheet *sheet, struct view bytes)
{
	self->count = 0;
	learn_dates(&self->dates, bytes);
	sheet_open(sheet, bytes, columns, SCHEDULE_FLIGHTS_MAX);
	while (sheet_next(sheet)) {
		read_flight(self, sheet, &self->flights[self->count]);
		check_overlap(self, sheet, &self->flights[self->count]);
		self->count += !sheet->is_row_wrong;
	}

	qsort(self->flights, self->count, sizeof(self->flights[0]),
		by_departure);
}
