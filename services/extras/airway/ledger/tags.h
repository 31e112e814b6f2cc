/* airway/ledger/tags.h -- the groups of the airways, on the ledger.
 *
 * The `commitment` of each reservation names its group and its request. So
 * every service finds them in the ledger's state, also without its database.
 */
#ifndef PERCH_AIRWAY_TAGS_H
#define PERCH_AIRWAY_TAGS_H

#include "airway/airway.h"
#include "contract/policy/local_time.h"

/* The content of a reservation's `commitment`. */
struct group_tag {
	uint8_t mark[LABEL_ZEROS + 1]; /* a label, and one of this API */
	struct id group;
	uint8_t request[9]; /* start of the request's hash */
	uint8_t place;      /* the element's position in order of time */
	uint8_t is_added;   /* 1: the service has added this half */
};

struct perch_hash tag_write(struct group_tag tag);
/* False: the reservation was not booked through this API. */
bool tag_read(struct group_tag *out, const struct record_reservation *record);
/* Write a reservation's groupReservationId. NULL: it has none. */
char *group_name(char out[UUID_SIZE], const struct record_reservation *record);
/* Find the live other half of a flight. */
bool half_find(const struct state *state,
	const struct record_reservation *record,
	struct record_reservation *out);
/* True for the half of a round trip whose id no caller has. */
bool is_added(const struct record_reservation *record);
/* True if this half is added to a live one, which stands for both. */
bool is_hidden(
	const struct state *state, const struct record_reservation *record);
/* Return the window of a booking: for a round trip, that of both halves. */
struct period booking_window(
	const struct state *state, const struct record_reservation *record);

#endif
