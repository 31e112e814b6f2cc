/* web/api/exports.c -- the routes of the files for other programs. */
#include "web/exports/calendar.h"
#include "web/exports/downloads.h"
#include "web/request.h"

const struct web_route routes_exports[] = {
	{{"GET", "/api/v1/statement.csv"}, serve_statement},
	{{"GET", "/api/v1/flight-log.csv"}, serve_flight_log},
	{{"GET", "/api/v1/calendar.ics"}, serve_calendar, .is_public = true},
	{{0}},
};
