/* airway/api/rescind.c -- read and cancel one reservation, which may be that of
 * another company that allows it (auth/access.h).
 */
#include "airway/auth/access.h"
#include "airway/request.h"
#include "bookings.h"
#include "change.h"

static void serve_booking_of_any(struct airway_request *request)
{
	if (access_act_for_holder(request))
		serve_booking(request);
}

/* A group is always the caller's own: only one reservation is withdrawn. */
static void serve_cancel_of_any(struct airway_request *request)
{
	static const struct field fields[] = {
		{"dronePortReservationIdFlag", FIELD_FLAG}, {0}};

	if (airway_read(request, fields) &&
		(!cJSON_IsTrue(field_of(
			 request->values, "dronePortReservationIdFlag")) ||
			access_act_for_holder(request)))
		serve_cancel(request);
}

const struct airway_route airway_routes_rescind[] = {
	{{"DELETE", PATH_PORTS "/reserve/"}, serve_cancel_of_any},
	{{"GET", PATH_PORTS "/reserve/detail/"}, serve_booking_of_any},
	{{0}},
};
