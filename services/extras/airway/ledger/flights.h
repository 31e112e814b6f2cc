/* airway/ledger/flights.h -- make a take-off and a landing a flight. */
#ifndef PERCH_AIRWAY_FLIGHTS_H
#define PERCH_AIRWAY_FLIGHTS_H

#include "names.h"
#include "tags.h"

/* A reservation that exists, or one that a request wants. */
struct flight_end {
	struct named_pad pad;
	char serial[PERCH_NAME_MAX + 1];
	unsigned movement;
	time_ms start, end;
	struct id id;
	bool exists;
	struct record_reservation record; /* if it exists */
	struct group_tag tag;
};

void end_read(struct flight_end *out, const struct airway *airway,
	const struct record_reservation *record);
/* Return a number for the order of ends. With one start, a take-off is first.
 */
time_ms rank_of(time_ms start, uint64_t movement);
/* Shorten the windows as far as the ledger demands for a flight. */
void flight_fit(struct flight_end *take_off, struct flight_end *landing);
/* Divide the window of `self` into a take-off and a landing. False: it is too
 * short for that, and `self` has not changed. */
bool flight_add_half(struct flight_end *self, struct flight_end *added);

enum other_end { OTHER_NONE, OTHER_FOUND, OTHER_LOST, OTHER_FAILED };
/* Find the end with which this one is a flight. OTHER_FAILED: the request is
 * refused. */
enum other_end flight_find_other(struct airway_request *request,
	const struct flight_end *self, struct flight_end *out);

/* Add the operation that reserves an end, and set its id. */
void end_reserve(struct perch_tx *tx, const struct airway_request *request,
	struct flight_end *self, unsigned pair);
void end_confirm(struct perch_tx *tx, const struct id *id, uint64_t version);
/* Add the operations that make two ends a flight. `self` may be a new one. */
void flight_write_join(struct perch_tx *tx,
	const struct airway_request *request, struct flight_end *self,
	struct flight_end *other);
/* Add the operations that give a round trip the pad and window of `wanted`. */
void flight_write_move(struct perch_tx *tx,
	const struct airway_request *request, struct flight_end *wanted);

#endif
