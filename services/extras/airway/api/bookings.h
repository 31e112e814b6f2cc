/* airway/api/bookings.h -- read reservations, and keep those that have ended.
 */
#ifndef PERCH_AIRWAY_BOOKINGS_H
#define PERCH_AIRWAY_BOOKINGS_H

#include "airway/airway.h"

/* Return the live or ended reservation that `id` in request->values names, if
 * it is the company's. Otherwise refuse the request, and return NULL. is_needed
 * false: answer with 200 if there is no such reservation. */
cJSON *booking_find(struct airway_request *request, bool is_needed);
/* Return the columns of a note for a reservation of one of the companies. */
cJSON *booking_values(
	const struct airway *airway, const struct record_reservation *record);
/* Store the companies' reservations that the last block has ended. */
void bookings_keep_ended(
	const struct airway *airway, const struct perch_block *block);
/* Mark the bookings as lost whose end this service has not seen. */
void bookings_mark_missing(void);
void serve_booking(struct airway_request *request);

#endif
