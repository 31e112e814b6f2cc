/* tests/fuzz/sheet.c -- the fuzz target for schedules, coordinates, and the
 * readers of numbers and times.
 *
 * Random bytes are rarely a table. So the input is also tried as changes of
 * valid texts.
 */
#include <math.h>
#include <string.h>

#include "base/check.h"
#include "config/duration.h"
#include "fuzz/targets.h"
#include "sheet/coordinates.h"
#include "sheet/names.h"
#include "sheet/schedule.h"
#include "text/number.h"
#include "wire/wire.h"

static const struct schedule_port *on_port(void *context, const char *name)
{
	static const struct schedule_port berlin = {{.name = "b",
							    .duration = 60000,
							    .pads_count = 1,
							    .pads = {{"A"}}},
		{true, OFFSET_UTC + 60, 1,
			{{1806195600000, OFFSET_UTC + 120}}}};

	(void)context;
	return strcmp(name, "b") == 0 ? &berlin : NULL;
}

static void on_mistake(
	void *size, size_t row, const char *heading, const char *text)
{
	CHECK(heading != NULL && row >= 1 && row <= *(size_t *)size + 1);
	CHECK(text[0] != '\0' && text_is_plain(view_text(text)));
}

static void try_schedule(struct view bytes, bool is_japanese)
{
	static struct schedule schedule;
	struct sheet sheet = {.is_japanese = is_japanese,
		.on_mistake = on_mistake,
		.context = &bytes.size};

	schedule.find_port = on_port;
	schedule_read(&schedule, &sheet, bytes);
	CHECK(schedule.count + sheet.mistakes > 0);
	for (size_t i = 0; i < schedule.count; i++) {
		const struct schedule_flight *flight = &schedule.flights[i];
		const struct schedule_half *halves = flight->halves;

		CHECK(flight->aircraft.text[0] != '\0');
		CHECK(halves[0].start > 0 && halves[0].start % 1000 == 0);
		CHECK(halves[0].start < halves[1].start);
		CHECK(halves[1].start < halves[1].end);
	}
}

/* Each two bytes choose a position and its new character. */
static void change(char *text, struct view bytes)
{
	static const char likely[] = "0123456789:.,-+/ \"'\nNEWTZe";
	size_t size = strlen(text);

	for (size_t i = 0; i + 1 < bytes.size && i <= bytes.size % 16; i += 2)
		text[bytes.data[i] % size] =
			likely[bytes.data[i + 1] % strlen(likely)];
}

static void try_values(struct view bytes)
{
	char texts[][48] = {"1.25e+02", "1d2.5h30m1e2ms",
		"20270328T013000.5+0900[Asia/Tokyo]",
		"2027/3/28 1:30 PM (UTC-3:30)"};
	double number;
	uint64_t whole;
	time_ms ms;

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		change(texts[i], bytes);
		CHECK(!number_parse(&number, texts[i]) || isfinite(number));
		if (number_parse_whole(&whole, texts[i]))
			CHECK(number_parse(&number, texts[i]) &&
				number == (double)whole);
		CHECK(duration_parse(texts[i], &ms) != ERR_OK || ms >= 0);
		CHECK(rfc3339_parse(texts[i], &ms) != ERR_OK || ms >= 0);
	}
}

void fuzz_sheet(struct view bytes)
{
	char table[] = "aircraft,date,from,departure,to,arrival,to_pad,slot\n"
		       "JA1,2027-03-28,b,01:30:00.5 AM,b,03:30+02:00,A,2.5\n"
		       "\"JA1\",28.3.2027,b,46474.37847,b,24:10,,\n"
		       "2.0,3/29/27,b,Mon 29-Mar-27 9 AM,b,10:00,,\n";
	char places[3][64] = {"353312.5N 13946E", "51°28'39\", -0°27.5'"};
	double at[2];

	try_values(bytes);
	try_schedule(bytes, false);
	change(strchr(table, '\n'), bytes);
	try_schedule(view_text(table), bytes.size % 2);

	change(places[0], bytes);
	change(places[1], bytes);
	for (size_t i = 0; i < bytes.size && i + 1 < sizeof(places[2]); i++)
		places[2][i] = (char)bytes.data[i];
	for (size_t i = 0; i < 3; i++) {
		char pads[SHEET_CELL_SIZE];

		if (sheet_split_pads(pads, places[i]) == NULL)
			CHECK(strpbrk(pads, " ;") == NULL);
		if (coordinates_parse(at, places[i]))
			CHECK(fabs(at[0]) <= 90 && fabs(at[1]) <= 180);
		if (coordinate_parse(at, places[i], AXIS_LATITUDE))
			CHECK(fabs(at[0]) <= 90);
	}
}
