/* tests/unit/sheet/sheet.c -- schedules and coordinates are read correctly, or
 * refused with their row and column.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "config/duration.h"
#include "sheet/coordinates.h"
#include "sheet/names.h"
#include "sheet/schedule.h"

#define OTHER_HEADINGS "date,from,departure,to,arrival"
#define HEADINGS "aircraft," OTHER_HEADINGS
#define ROW "JA1,46391,u,9:05,u,12:30"
#define COUNT_OF(cases) (sizeof(cases) / sizeof((cases)[0]))

static struct schedule schedule;
static struct sheet sheet;
static char found[1024], last_mistake[1024];

/* "b" has Berlin's clock of 2027, and "u" has UTC. */
static const struct schedule_port *on_port(void *context, const char *name)
{
	static const struct schedule_port ports[] = {{{.name = "u",
							     .duration = 300000,
							     .pads_count = 1,
							     .pads = {{"A"}}}},
		{{.name = "b", .duration = 300000},
			{true, OFFSET_UTC + 60, 2,
				{{1806195600000, OFFSET_UTC + 120},
					{1824944400000, OFFSET_UTC + 60}}}}};

	(void)context;
	for (size_t i = 0; i < COUNT_OF(ports); i++) {
		if (strcmp(ports[i].record.name, name) == 0)
			return &ports[i];
	}
	return NULL;
}

static void on_mistake(
	void *context, size_t row, const char *heading, const char *text)
{
	size_t used = strlen(found);

	(void)context;
	assert_true(text[0] != '\0');
	snprintf(last_mistake, sizeof(last_mistake), "%s", text);
	snprintf(found + used, sizeof(found) - used, "%s%zu:%s",
		used > 0 ? " " : "", row, heading);
}

/* Return the places of the mistakes, or else the first flight's times in UTC.
 */
static const char *outcome_of(const char *text)
{
	const struct schedule_half *halves = schedule.flights[0].halves;
	char leaves[32], lands[32];

	sheet = (struct sheet){.on_mistake = on_mistake};
	found[0] = '\0';
	schedule.find_port = on_port;
	schedule_read(&schedule, &sheet, view_text(text));
	if (sheet.mistakes == 0)
		snprintf(found, sizeof(found), "%s %s",
			utc_format(leaves, halves[0].start) + 5,
			utc_format(lands, halves[1].start) + 5);
	return found;
}

static const char *row_of(const char *cells)
{
	char text[256];

	snprintf(text, sizeof(text), HEADINGS "\nJA1,%s\n", cells);
	return outcome_of(text);
}

#define USUAL "01-04T09:05:00Z 01-04T12:30:00Z"

TEST(forms_of_dates_and_times)
{
	static const char *const rows[] = {
		"2027-01-04,u,09:05,u,12:30",
		"2027-01-04,b,2027-01-04 10:05:00 CET (09:05:00Z),b,2027-01-04 "
		"13:30:00 +01 (12:30:00Z)",
		"2027/1/4(月),u,2027/1/4（月）9:05,u,2027年1月4日12:30",
		"2027年1月4日(月),u,2027年1月4日 月曜日 9:05,u,4.1.2027 (Mon) "
		"12:30",
		"20270104,u,0905,u,1230",
		"4 Jan 2027,u,9:05 a.m.,u,12:30 P.M.",
		"\"Monday, January 4th, 2027\",u,午前9時05分,u,午後 0:30",
		"04-JAN-27 12:00:00 AM,u,\"Jan 4, 2027, 9:05 AM\",u,4. 1. 27 "
		"12:30",
		"2027-01-04,u,905,u,1230Z",
		"2027-01-04,b,10:05+0100,b,13:30 +01",
		"2027-01-04,b,09:05Z,b,2027-01-04 12:30:00Z",
		"2027-01-04,u,18:05+0900,u,07:30:00-05:00",
		"2027/1/4,u,9:05:00 AM,u,12:30 pm",
		"04.01.2027,u,09:04:59.999,u,12:30:00.001",
		"46391,u,46391.3784722222,u,0.520833333",
		"2027-01-04 00:00:00,u,2027-01-04T09:05,u,\"46391,52083\"",
		"2027年1月4日,ｕ,９：０５,u,　12時30分 ",
	};

	for (size_t i = 0; i < COUNT_OF(rows); i++)
		assert_string_equal(row_of(rows[i]), USUAL);
}

TEST(each_minute_as_a_serial_number)
{
	for (int minute = 0; minute < 1440; minute++) {
		char cells[64], expected[64];

		snprintf(cells, sizeof(cells), "46391,u,%.10f,u,24:00",
			46391 + minute / 1440.0);
		snprintf(expected, sizeof(expected),
			"01-04T%02d:%02d:00Z 01-05T00:00:00Z", minute / 60,
			minute % 60);
		assert_string_equal(row_of(cells), expected);
	}
}

TEST(midnight_summer_time_and_ambiguity)
{
	static const char *const cases[][2] = {
		{"2027-01-04,u,24:10,u,24:30",
			"01-05T00:10:00Z 01-05T00:30:00Z"},
		{"2027-01-04,u,23:50,u,12:10 AM",
			"01-04T23:50:00Z 01-05T00:10:00Z"},
		{"2027-01-04,u,12am,u,1 PM", "01-04T00:00:00Z 01-04T13:00:00Z"},
		{"2027-01-04,u,午前12:30,u,午後13:00", "2:departure 2:arrival"},
		{"2027-01-04,u,9,u,4 Jan 27:05", "2:departure 2:arrival"},
		{"2027-01-04,u,12:50,u,1:10", "2:arrival"},
		{"2027-03-26,b,09:00,u,08:20",
			"03-26T08:00:00Z 03-26T08:20:00Z"},
		{"2027-03-29,b,09:00,b,09:20",
			"03-29T07:00:00Z 03-29T07:20:00Z"},
		{"2027-03-27,b,25:50,b,27:10",
			"03-28T00:50:00Z 03-28T01:10:00Z"},
		{"2027-03-28,b,02:30,b,04:00", "2:departure"},
		{"2027-10-31,b,02:30,b,04:00", "2:departure"},
		{"2027-10-31,b,02:50+02:00,b,02:10+01:00",
			"10-31T00:50:00Z 10-31T01:10:00Z"},
		{"2027-01-04,u,0900-0930,u,20:00+1", "2:departure 2:arrival"},
		{"2027-01-04,u,2027-01-04 09:00-09:30,u,45",
			"2:departure 2:arrival"},
		{"2027-01-04,b,2027-01-04 11:05:00 CET (09:05:00Z),b,12:00",
			"2:departure"},
		{"2027-10-31,b,2027-10-31 02:50:00 CEST "
		 "(00:50:00Z),b,2027-10-31 02:10:00 CET (01:10:00Z)",
			"10-31T00:50:00Z 10-31T01:10:00Z"},
		{"2027-01-04,b,23:30Z,b,0960", "2:departure 2:arrival"},
		{"2027-01-04,b,2027-01-03T23:30Z,b,00:50",
			"01-03T23:30:00Z 01-03T23:50:00Z"},
		{"2027-01-04,b,22:50Z,b,00:10Z",
			"01-04T22:50:00Z 01-05T00:10:00Z"},
		{"2027-01-04,u,09:00-09:30,u,20:00", "2:departure"},
		{"2027-01-04,u,2027-01-06 09:00,u,48:00",
			"2:departure 2:arrival"},
		{"1/4/2027,u,1.30,u,0.378", "2:date 2:departure 2:arrival"},
		{"2027-02-29,u,9:60,u,13:00 PM",
			"2:date 2:departure 2:arrival"},
	};

	for (size_t i = 0; i < COUNT_OF(cases); i++)
		assert_string_equal(row_of(cases[i][0]), cases[i][1]);
}

TEST(a_time_with_dots_is_not_a_date)
{
	assert_string_equal(
		row_of("2027-01-04,u,09.00.00,u,12:30"), "2:departure");
	assert_non_null(strstr(last_mistake, "expected a time"));
	assert_string_equal(
		row_of("2027-01-04,u,2027-02-30 9:00,u,12:30"), "2:departure");
	assert_non_null(strstr(last_mistake, "does not exist"));
}

TEST(the_order_of_a_date_follows_from_the_file)
{
	static const struct {
		const char *first, *second;
		enum sheet_date_order chosen;
		const char *
			expected; /* the first date, or a part of its mistake */
	} cases[] = {
		{"1/14/2027", "", SHEET_ANY_ORDER, "2027-01-14"},
		{"14-01-2027", "", SHEET_ANY_ORDER, "2027-01-14"},
		{"2/2/2027", "", SHEET_ANY_ORDER, "2027-02-02"},
		{"2/1/2027", "1/14/2027 9:05", SHEET_ANY_ORDER, "2027-02-01"},
		{"2/1/2027", "14/1/2027", SHEET_ANY_ORDER, "2027-01-02"},
		{"2/1/2027", "14.1.2027", SHEET_ANY_ORDER, "--date-order"},
		{"2/1/2027", "2027/1/14", SHEET_ANY_ORDER, "--date-order"},
		{"2/1/2027", "14/Jan/2027", SHEET_ANY_ORDER, "--date-order"},
		{"2/1/2027", "", SHEET_MDY, "2027-02-01"},
		{"2/1/2027", "", SHEET_DMY, "2027-01-02"},
		{"2027/2/1", "", SHEET_DMY, "2027-02-01"},
		{"14/1/2027", "", SHEET_MDY, "chosen order"},
		{"14/1/2027", "1/15/2027", SHEET_ANY_ORDER, "earlier date"},
		{"2.1.2027", "1/14/2027", SHEET_ANY_ORDER, "2027-01-02"},
		{"2.1.2027", "1.14.2027", SHEET_ANY_ORDER, "2027-02-01"},
		{"14/01/27", "", SHEET_ANY_ORDER, "2027-01-14"},
		{"27/01/14", "", SHEET_ANY_ORDER, "2027-01-14"},
		{"27.01.25", "", SHEET_ANY_ORDER, "--date-order"},
		{"27/01/25", "27/02/01", SHEET_ANY_ORDER, "2027-01-25"},
		{"25-Jan-27", "", SHEET_YMD, "2027-01-25"},
		{"Sat 2/1/2027", "", SHEET_ANY_ORDER, "2027-01-02"},
		{"Fri 14 Jan 2027", "", SHEET_ANY_ORDER, "weekday"},
		{"2027/1/14(金)", "", SHEET_ANY_ORDER, "weekday"},
		{"2027年1月14日(日)", "", SHEET_ANY_ORDER, "weekday"},
		{"2027年2月30日(火)", "", SHEET_ANY_ORDER, "does not exist"},
		{"2/30/2027", "", SHEET_ANY_ORDER, "does not exist"},
		{"Jan Feb 2027", "", SHEET_ANY_ORDER, "does not exist"},
	};
	char text[SHEET_CELL_SIZE];

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct sheet_dates dates = {cases[i].chosen};

		sheet_dates_learn(&dates, cases[i].second);
		sheet_dates_learn(&dates, cases[i].first);
		const char *why =
			sheet_dates_rewrite(&dates, text, cases[i].first);
		if (strstr(why != NULL ? why : text, cases[i].expected) == NULL)
			fail_msg("%s: %s", cases[i].first,
				why != NULL ? why : text);
		assert_int_equal(
			dates.needs_order, cases[i].expected[0] == '-');
	}
	assert_string_equal(
		outcome_of(HEADINGS "\nJA1,1/4/2027,u,9:05,u,12:30\nJA1,1/14/"
				    "2027,u,9:05,u,12:30"),
		USUAL);
}

#define ALTERNATE HEADINGS ",alternate,alternate_pad\nJA1,46391,u,9:05,u,12:30,"

TEST(an_alternate_is_a_port_with_an_optional_pad)
{
	assert_string_equal(outcome_of(ALTERNATE "b,"), USUAL);
	assert_string_equal(schedule.flights[0].alternate.port, "b");
	assert_string_equal(outcome_of(ALTERNATE "u,A"), USUAL);
	assert_string_equal(schedule.flights[0].alternate.pad, "A");

	assert_string_equal(outcome_of(ALTERNATE "x,A"), "2:alternate");
	assert_string_equal(outcome_of(ALTERNATE "u,B"), "2:alternate_pad");
	assert_string_equal(outcome_of(ALTERNATE ",A"), "2:alternate_pad");
}

TEST(forms_of_files)
{
	static const char *const cases[][2] = {
		{"\xef\xbb\xbf" HEADINGS
		 "\r\nJA1,46391,u,9:05,u,12:30\r\n,,,,,\r\n",
			USUAL},
		{"sep=;\nTo;From;Date;Arrival;Departure;Aircraft\nu;u;46391;12:"
		 "30;0,378472;JA1",
			USUAL},
		{"\raircraft\tdate\tfrom\tdeparture\tto\tarrival\rJA1\t46391\tu"
		 "\t9:05\tu\t12:30\r",
			USUAL},
		/* Shift JIS in a column that is not read, and in one that is */
		{HEADINGS ",pilot\nJA1,46391,u,9:05,u,12:30,\x89\x48", USUAL},
		{HEADINGS "\nJA1,46391,\x89\x48,9:05,u,12:30", "2:from"},
		{HEADINGS ",form pad,slots,To\n", "1:to 1:from_pad 1:slot"},
		{"aircraft,date,from,departure,total,arrival\n", "1:to"},
		{HEADINGS "\nJA1,46391,u,9:05,u,12:30,A", "2:"},
		{HEADINGS "\nJA1,46391,u,9:05,u,\"12:30\n\n", "2:"},
		{HEADINGS "\n", "1:"},
		{"PK\3\4", "1:"},
		{"", "1:"},
		{ROW, "1:"},
		{"Title\n\"Week 2\n" HEADINGS "\n" ROW, "2:"},
		{"aircraft|date|from|departure|to|arrival\n" ROW, "1:"},
		/* titles, and rows that are no flights */
		{"Flights of week 2,,,,,\n,,,,,\n" HEADINGS "\n" ROW, USUAL},
		{"Week 2, from, to, draft 3\n\"Goto\" Air\n"
		 "aircraft;date;from;departure;to;arrival\nJA1;46391;u;9:05;u;"
		 "12:30",
			USUAL},
		{"Title\n\naircraft,date,from,departure,arrival\n", "3:to"},
		{"Title\n" ROW "\n" HEADINGS "\n" ROW, "2:"},
		{HEADINGS ",slot\n,,,,,,min\n" ROW "\nTotal,,,,,,5", "2: 4:"},
		{HEADINGS "\n" ROW "\n" HEADINGS, "3:"},
		/* synonyms */
		{"Serial number,Flight "
		 "Date,Origin,Take-off,Destination,ETA\n" ROW,
			USUAL},
		{"機体,日付,出発地,離陸,到着地,着陸時刻\n" ROW, USUAL},
		{"機体,日付,出発地,出発,到着地,到着\n" ROW, USUAL},
		{"Day,aircraft,flight date,from,departure,to,arrival\nMon," ROW,
			USUAL},
		{HEADINGS ",alternative,代替,枠\n" ROW ",by truck,x,x", USUAL},
		{"Serial No.," HEADINGS "\n1," ROW, USUAL},
		{"Serial No.,UAV," OTHER_HEADINGS "\n1," ROW, "1:aircraft"},
		{"Serial number,UAV," OTHER_HEADINGS "\n1," ROW, "1:aircraft"},
		{"Serial No.,Unit," OTHER_HEADINGS "\n1," ROW, "1:aircraft"},
		{"Drone,S/N," OTHER_HEADINGS "\nM350," ROW, "1:aircraft"},
		{"機体,シリアルNo.," OTHER_HEADINGS "\nM350," ROW,
			"1:aircraft"},
		{"serial,registration,date,from,departure,to,arrival\n",
			"1:aircraft"},
		{"aircraft,date,from,departure (UTC),to,arrival\n",
			"1:departure"},
	};

	for (size_t i = 0; i < COUNT_OF(cases); i++)
		assert_string_equal(outcome_of(cases[i][0]), cases[i][1]);
}

TEST(t_o_means_take_off)
{
	static const char *const files[] = {
		HEADINGS ",T/O pad\n" ROW ",A",
		HEADINGS ",T.O. Pad\n" ROW ",A",
		"aircraft,date,from,T/O,destination,arrival,t-o pad\n" ROW ",A",
	};

	for (size_t i = 0; i < COUNT_OF(files); i++) {
		assert_string_equal(outcome_of(files[i]), USUAL);
		assert_string_equal(schedule.flights[0].halves[0].pad, "A");
		assert_string_equal(schedule.flights[0].halves[1].pad, "");
	}
}

TEST(each_column_is_read_or_listed)
{
	assert_string_equal(
		outcome_of(HEADINGS ",arrival_pad,slot (min),Alternate "
				    "Port,Notes,,,serial\n" ROW
				    ",a,2.0E+01,B,,x,,JA2"),
		USUAL);
	assert_string_equal(schedule.flights[0].aircraft.text, "JA1");
	assert_string_equal(schedule.flights[0].halves[1].pad, "A");
	assert_int_equal(schedule.flights[0].slot_ms, 20 * 60000);
	assert_string_equal(schedule.flights[0].alternate.port, "b");

	for (size_t i = 0; i < SHEET_WIDTH_MAX; i++)
		assert_int_equal(sheet.file_columns[i].is_ignored,
			i == 9 || i == 10 || i == 12);
	assert_string_equal(sheet.file_columns[9].heading, "Notes");
}

TEST(a_synonym_is_ignored_if_other_columns_have_its_value)
{
	static const struct sheet_column columns[] = {
		{"latitude", "lat", .replaced_by = 4},
		{"longitude", "lon", .replaced_by = 4},
		{"location", "coordinates", .replaced_by = 1 | 2},
		{0},
	};
	/* "-": the column is ignored. */
	static const char *const cases[][2] = {
		{"latitude,longitude,coordinates", "++-"},
		{"coordinates,lat,lon", "-++"},
		{"lat,lon,location", "--+"},
		{"latitude,longitude,location", "+++"},
		{"latitude,note,coordinates", "+-+"},
	};

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		sheet = (struct sheet){};
		sheet_open(&sheet, view_text(cases[i][0]), columns, 1);
		assert_int_equal(sheet.mistakes, 0);
		for (size_t k = 0; k < 3; k++)
			assert_int_equal(sheet.file_columns[k].is_ignored,
				cases[i][1][k] == '-');
	}
}

TEST(every_mistake_has_its_place)
{
	assert_string_equal(outcome_of(HEADINGS ",to_pad,slot,note\n"
						"ja-1,46391,u,10:00,u,10:10,A,"
						"2.5,\"two\n\"\"lines\"\",\"\n"
						"\n"
						"1.58E+19,46391,X,,u,9:00,B,0\n"
						"JA1,46391,u,10:12,u,10:30\n"
						"JA1,46391,u,9:40,u,9:55\n"),
		"4:departure 4:aircraft 4:slot 4:from 4:to_pad 5:departure");
	assert_int_equal(schedule.count, 2);
	assert_int_equal(schedule.flights[0].row, 6);
	assert_int_equal(schedule.flights[1].slot_ms, 150000);
	assert_string_equal(schedule.flights[1].halves[1].pad, "A");
}

TEST(serial_numbers_that_became_numbers)
{
	/* NULL: the cell is refused. */
	static const char *const cases[][2] = {
		{"1581234567.0", "1581234567"},
		{"1581234567,00", "1581234567"},
		{"1581E123", "1581E123"},
		{"1581E-123", "1581E123"},
		{"1581.2345", "15812345"},
		{"JA1.0", "JA10"},
		{"15812345678901234567", "15812345678901234567"},
		{"1581234567890120000-0", "15812345678901200000"},
		{"15812345678901200000", NULL},
		{"9581234567890124.0", NULL},
		{"123.000", NULL},
		{"1.58E+09", NULL},
		{"1,58e+09", NULL},
		{"1.58E9", NULL},
		{"1.23E-05", NULL},
		{"2E+09", NULL},
	};
	char text[256];

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		snprintf(text, sizeof(text),
			HEADINGS "\n\"%s\",46391,u,9:05,u,12:30", cases[i][0]);
		assert_string_equal(outcome_of(text),
			cases[i][1] != NULL ? USUAL : "2:aircraft");
		if (cases[i][1] != NULL)
			assert_string_equal(
				schedule.flights[0].aircraft.text, cases[i][1]);
	}
}

TEST(lists_of_pads)
{
	/* "": the cell is refused. */
	static const char *const cases[][2] = {
		{"A/north B/north C", "A/north,B/north,C"},
		{", A/n B/n  C ;", "A/n,B/n,C"},
		{"north , south; P1", "north,south,P1"},
		{"east/roof west/roof C", "east/roof,west/roof,C"},
		{"east/roof west", ""},
		{"H 1, J 2", ""},
		{"P1 N; P2 S", ""},
		{"Pad1 A, Pad2 B", ""},
		{"A, B 2", ""},
		{"3", "3"},
		{"A-1", "A-1"},
		{"2-1", "2-1"},
		{"1-4,", "1-4"},
		{"1-1 1-2", "1-1,1-2"},
		{"1-4", ""},
		{"1〜4", ""},
		{"P2 - P10", ""},
		{"A-D", ""},
		{"pad", "pad"},
		{"pad1 pad2", "pad1,pad2"},
		{"north south", ""},
		{"Roof A", ""},
		{"North pad, South deck", ""},
		{"Main roof, B", ""},
		{"North pad", ""},
		{"Pad 1", ""},
		{"A pad/roof", ""},
		{"A and B", ""},
	};
	char list[SHEET_CELL_SIZE];

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		const char *why = sheet_split_pads(list, cases[i][0]);
		assert_string_equal(why == NULL ? list : "", cases[i][1]);
	}
}

TEST(coordinates)
{
	static const char *const cases[][2] = {
		{"353312N 1394652E", "35.553333 139.781111"},
		{"3533N13947E", "35.550000 139.783333"},
		{"S3533.5 W13947.25", "-35.558333 -139.787500"},
		{"512839N 0002741W", "51.477500 -0.461389"},
		{"51°28'39\", -0°27'41\"", "51.477500 -0.461389"},
		{"5.14775e+01,-5e-05", "51.477500 -0.000050"},
		{"N5E1", "5.000000 1.000000"},
		{"35.55, 139.45", "35.550000 139.450000"},
		{"35° 139°30′", "35.000000 139.500000"},
		{"北緯35度33分12秒 東経139度46分52秒", "35.553333 139.781111"},
		{"139.45, 35.55", ""},
		{"35.55E 39.45N", ""},
		{"-35.55S 139.45E", ""},
		{"35°60' 139°", ""},
		{"356012N 1394652E", ""},
		{"512839N 002741W", ""},
		{"-4958.929, -14853.586", ""},
		{"35,55, 139,45", ""},
		{"35°33", ""},
		{"nan,nan", ""},
	};
	double at[2];

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		found[0] = '\0';
		if (coordinates_parse(at, cases[i][0]))
			snprintf(found, sizeof(found), "%f %f", at[0], at[1]);
		assert_string_equal(found, cases[i][1]);
	}
	assert_true(coordinate_parse(at, "-97,5", AXIS_LONGITUDE));
	assert_true(at[0] == -97.5);
}
