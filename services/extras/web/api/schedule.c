/* web/api/schedule.c -- read a schedule in CSV for the desk, with the wallet's
 * parser. Nothing is booked or stored.
 */
#include "sheet/schedule.h"

#include "contract/policy/policy.h"
#include "gen/export.h"
#include "web/request.h"

enum { ANSWER_MISTAKES_MAX = 1000 };

struct schedule_answer {
	const struct state *state;
	struct json *json;
	struct schedule_port port;
};

static const struct schedule_port *on_port(void *context, const char *name)
{
	struct schedule_answer *answer = context;
	struct record_port record;
	size_t index;

	if (!state_port_find(answer->state, view_text(name), &index))
		return NULL;
	state_port_at(answer->state, index, &record);
	answer->port = (struct schedule_port){
		.clock = *state_local_time(answer->state, index)};
	record_port_export(&answer->port.record, &record);
	return &answer->port;
}

static void on_mistake(
	void *context, size_t row, const char *heading, const char *text)
{
	struct json *json = ((struct schedule_answer *)context)->json;

	json_object(json, NULL);
	json_number(json, "row", (int64_t)row);
	json_text(json, "column", heading);
	json_text(json, "text", text);
	json_end(json);
}

static void put_flight(struct json *json, const struct schedule_flight *flight)
{
	json_object(json, NULL);
	json_number(json, "row", (int64_t)flight->row);
	json_text(json, "aircraft", flight->aircraft.text);
	json_text(json, "from", flight->halves[0].port);
	json_text(json, "from_pad", flight->halves[0].pad);
	json_number(json, "departure", flight->halves[0].start);
	json_text(json, "to", flight->halves[1].port);
	json_text(json, "to_pad", flight->halves[1].pad);
	json_number(json, "arrival", flight->halves[1].start);
	if (flight->slot_ms != 0)
		json_number(json, "slot", flight->slot_ms);
	else
		json_null(json, "slot");
	if (flight->alternate.port[0] != '\0') {
		json_text(json, "alternate_port", flight->alternate.port);
		json_text(json, "alternate_pad", flight->alternate.pad);
	}
	json_end(json);
}

static void put_ignored(struct json *json, const struct sheet *sheet)
{
	char text[SHEET_CELL_SIZE];

	json_array(json, "ignored");
	for (size_t i = 0; i < SHEET_WIDTH_MAX; i++) {
		if (!sheet->file_columns[i].is_ignored)
			continue;
		json_object(json, NULL);
		json_number(json, "row", (int64_t)sheet->headings_row);
		json_number(json, "position", (int64_t)i + 1);
		json_text(json, "column", sheet->file_columns[i].heading);
		json_text(json, "text", sheet_ignored_text(text, sheet, i));
		json_end(json);
	}
	json_end(json);
}

static bool read_date_order(
	struct http_request *request, enum sheet_date_order *out)
{
	const char *text = http_parameter(request, "date_order");

	*out = SHEET_ANY_ORDER;
	if (text == NULL || sheet_date_order_parse(out, text))
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "parameter",
		"date_order: expected dmy, mdy or ymd");
	return false;
}

static void serve_schedule(struct http_request *request)
{
	static struct schedule schedule;
	struct json *json = json_start();
	struct schedule_answer answer = {web_of(request)->replay.state, json};
	struct sheet sheet = {.reported_max = ANSWER_MISTAKES_MAX,
		.on_mistake = on_mistake,
		.context = &answer};

	if (!web_has_bytes(request) ||
		!web_language(request, &sheet.is_japanese) ||
		!read_date_order(request, &schedule.dates.chosen) ||
		!put_as_of(request, json))
		return;

	schedule.find_port = on_port;
	json_array(json, "mistakes");
	schedule_read(&schedule, &sheet, request->body);
	json_end(json);
	json_bool(json, "more", sheet.mistakes > ANSWER_MISTAKES_MAX);
	json_bool(json, "needs_date_order", schedule.dates.needs_order);
	put_ignored(json, &sheet);

	json_array(json, "flights");
	for (size_t i = 0; i < schedule.count; i++)
		put_flight(json, &schedule.flights[i]);
	json_end(json);
	web_answer(request, json);
}

const struct web_route routes_schedule[] = {
	{{"POST", "/api/v1/schedule"}, serve_schedule,
		.body_max = SCHEDULE_BYTES_MAX},
	{{0}},
};
