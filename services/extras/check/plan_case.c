/* check/plan_case.c -- see plan_case.h. The order of the values is that of
 * web/page/desk/plan/check.js. */
#include "plan_case.h"

#include <stdlib.h>

#include "contract/prices/due.h"
#include "lines.h"

/* perch-web lists this many ended reservations: model/flight_index.h. */
enum { ENDED_LISTED = 512 };

static unsigned read_small(struct lines *lines, unsigned max)
{
	return (unsigned)lines_number(lines, 0, max);
}

/* ---- the request ---- */

static void read_wish(struct lines *lines, struct plan_wish *wish)
{
	LINES_NAME(lines, wish->aircraft);
	for (size_t i = 0; i < 2; i++) {
		LINES_NAME(lines, wish->halves[i].port);
		LINES_NAME(lines, wish->halves[i].pad);
		wish->halves[i].start = lines_time(lines);
		wish->halves[i].length_ms = lines_time(lines);
	}
	wish->prefers_pads = lines_flag(lines);
	LINES_NAME(lines, wish->alternate_port);
	LINES_NAME(lines, wish->alternate_pad);
	wish->tier = read_small(lines, UINT8_MAX);
}

static void read_selection(struct lines *lines, struct plan_request *request)
{
	static const char *const scopes[] = {[PLAN_FLIGHT] = "flight",
		[PLAN_DAY] = "day",
		[PLAN_FLEET] = "fleet",
		NULL};
	struct plan_selected *selected =
		lines_list(lines, &request->selected_count, sizeof(*selected));

	request->selected = selected;
	for (size_t i = 0; i < request->selected_count; i++) {
		lines_fixed(lines, &selected[i].id, sizeof(selected[i].id));
		selected[i].start = lines_time(lines);
		LINES_NAME(lines, selected[i].aircraft);
	}
	request->scope = lines_word(lines, scopes);
	request->is_series = lines_flag(lines);
	request->swaps = lines_flag(lines);
	LINES_NAME(lines, request->aircraft);
}

static void read_request(struct lines *lines, struct plan_request *request)
{
	static const char *const actions[] = {[PLAN_BOOK] = "book",
		[PLAN_IMPORT] = "import",
		[PLAN_REPEAT] = "repeat",
		[PLAN_REBOOK] = "rebook",
		[PLAN_DELAY] = "delay",
		[PLAN_AMEND] = "amend",
		[PLAN_CANCEL] = "cancel",
		[PLAN_REASSIGN] = "reassign",
		NULL};

	request->action = lines_word(lines, actions);
	read_selection(lines, request);

	struct plan_wish *flights =
		lines_list(lines, &request->flight_count, sizeof(*flights));
	request->flights = flights;
	for (size_t i = 0; i < request->flight_count; i++)
		read_wish(lines, &flights[i]);

	request->changes = lines_flag(lines) ? PLAN_APPLY : PLAN_KEEP;
	request->searches = lines_flag(lines);
	request->changes_pads = lines_flag(lines);
	request->by_ms = lines_number(lines, -PLAN_NO_END, PLAN_NO_END);
	request->length_ms = lines_time(lines);
	LINES_NAME(lines, request->pads[0]);
	LINES_NAME(lines, request->pads[1]);
	LINES_NAME(lines, request->stand_in);
	request->weekdays = read_small(lines, UINT8_MAX);
	request->last_date = lines_time(lines);
}

/* ---- the plan ---- */

static void read_plan(struct lines *lines, struct plan_case *out)
{
	struct bounds_op *ops =
		lines_list(lines, &out->input.op_count, sizeof(*ops));

	out->input.ops = ops;
	for (size_t i = 0; i < out->input.op_count; i++) {
		ops[i].tx = read_small(lines, UINT16_MAX);
		ops[i].kind = read_small(lines, UINT8_MAX);
		ops[i].body = lines_bytes(lines);
	}

	out->cost.count = read_small(lines, PLAN_CURRENCIES_MAX);
	for (size_t i = 0; i < out->cost.count; i++) {
		LINES_NAME(lines, out->cost.sums[i].currency);
		out->cost.sums[i].more =
			lines_number(lines, INT64_MIN / 2, INT64_MAX / 2);
	}
}

/* ---- flights and ports ---- */

static void read_row(struct lines *lines, struct bounds_row *row)
{
	struct plan_window *window = &row->window;

	lines_fixed(lines, &window->id, sizeof(window->id));
	LINES_NAME(lines, window->aircraft);
	LINES_NAME(lines, window->port);
	LINES_NAME(lines, window->pad);
	window->start = lines_time(lines);
	window->end = lines_time(lines);
	window->movement = lines_movement(lines);

	row->state = read_small(lines, PERCH_REVOKED);
	row->version = read_small(lines, UINT32_MAX);
	row->tier = read_small(lines, UINT8_MAX);
	row->is_airborne = lines_flag(lines);
	row->is_on_pad = lines_flag(lines);
	LINES_NAME(lines, row->alternate_port);
	LINES_NAME(lines, row->rate.currency);
	row->rate.price = (uint64_t)lines_number(lines, 0, 2 * PRICE_ANY);

	row->has_history = lines_flag(lines);
	row->has_setback = lines_flag(lines);
	row->was_moved = lines_flag(lines);
}

static void link_halves(struct bounds_row *take_off, struct bounds_row *landing)
{
	take_off->has_pair = landing->has_pair = true;
	take_off->pair = landing->window.id;
	landing->pair = take_off->window.id;
}

/* A server lists only its newest ended flights, and none from before its start.
 * But it plans with all. */
static void read_rows(struct lines *lines, struct bounds_input *input)
{
	struct bounds_row *rows =
		lines_list(lines, &input->row_count, sizeof(*rows));
	size_t ended_count = 0;

	input->rows = rows;
	for (size_t i = 0; i < input->row_count; i++) {
		bool is_second_half = lines_flag(lines);

		read_row(lines, &rows[i]);
		if (is_second_half && i > 0)
			link_halves(&rows[i - 1], &rows[i]);
		ended_count += rows[i].state >= PERCH_RELEASED;
		input->lacks_ended |=
			!rows[i].has_history || ended_count >= ENDED_LISTED;
	}
}

static uint64_t read_offset(struct lines *lines)
{
	return (uint64_t)(OFFSET_UTC +
			  lines_number(lines, -OFFSET_UTC, 2 * OFFSET_UTC));
}

static void read_port(struct lines *lines, struct bounds_port *port)
{
	struct offset_change changes[OFFSET_CHANGES_MAX];

	LINES_NAME(lines, port->name);
	port->before = lines_time(lines);
	port->after = lines_time(lines);
	port->duration = lines_time(lines);

	uint64_t offset = read_offset(lines);
	size_t count = read_small(lines, OFFSET_CHANGES_MAX);
	for (size_t i = 0; i < count; i++) {
		changes[i].at = (uint64_t)lines_time(lines);
		changes[i].offset = read_offset(lines);
	}
	lines->failed |= !local_time_set(&port->clock, offset, changes, count);
}

bool plan_case_read(struct plan_case *out, char *text)
{
	struct lines lines = {text};

	*out = (struct plan_case){.input = {&out->request}};
	read_request(&lines, &out->request);
	read_plan(&lines, out);
	read_rows(&lines, &out->input);

	struct bounds_port *ports =
		lines_list(&lines, &out->input.port_count, sizeof(*ports));
	out->input.ports = ports;
	for (size_t i = 0; i < out->input.port_count; i++)
		read_port(&lines, &ports[i]);
	return lines_end(&lines);
}

void plan_case_free(struct plan_case *self)
{
	free((void *)self->request.flights);
	free((void *)self->request.selected);
	free((void *)self->input.ops);
	free((void *)self->input.rows);
	free((void *)self->input.ports);
}
