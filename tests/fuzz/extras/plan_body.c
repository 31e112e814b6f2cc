/* tests/fuzz/extras/plan_body.c -- fuzz target: the body of a request for a
 * plan is refused with a reason, or has only whole names and possible times. */
#include <string.h>

#include "base/check.h"
#include "fuzz/extras/targets.h"
#include "web/planning/decode.h"
#include "web/request.h"
#include "wire/aircraft_id.h"

static void check_name(const char name[PLAN_NAME_SIZE])
{
	CHECK(memchr(name, '\0', PLAN_NAME_SIZE) != NULL);
	for (; *name != '\0'; name++)
		CHECK(*name >= '-' && *name <= 'z');
}

static void check_wish(const struct plan_wish *wish)
{
	CHECK(aircraft_id_is_canonical(view_text(wish->aircraft)));
	check_name(wish->alternate_port);
	check_name(wish->alternate_pad);
	for (size_t i = 0; i < 2; i++) {
		check_name(wish->halves[i].port);
		check_name(wish->halves[i].pad);
		CHECK((uint64_t)wish->halves[i].start <= WEB_TIME_MAX);
		CHECK((uint64_t)wish->halves[i].length_ms <= WEB_TIME_MAX);
	}
}

void fuzz_plan_body(struct view bytes)
{
	static struct plan_body body;
	const struct plan_request *request = &body.request;

	if (!plan_body_decode(&body, bytes)) {
		CHECK(strstr(body.mistake, ": ") != NULL);
		return;
	}

	CHECK(request->flight_count <= PLAN_FLIGHTS_MAX);
	CHECK(request->selected_count <= PLAN_SELECTED_MAX);
	CHECK(aircraft_id_is_canonical(view_text(request->aircraft)));
	check_name(request->pads[0]);
	check_name(request->pads[1]);
	for (size_t i = 0; i < request->flight_count; i++)
		check_wish(&request->flights[i]);
}
