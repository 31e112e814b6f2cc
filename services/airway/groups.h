/* airway/groups.h -- the groups of the airways, on the ledger.
 *
 * The `commitment` of each reservation names its group and its request. So
 * every service finds them in the ledger's state, also without its database.
 */
#ifndef PERCH_AIRWAY_GROUPS_H
#define PERCH_AIRWAY_GROUPS_H

#include "db.h"
#include "contract/policy/local_time.h"

/* The content of a reservation's `commitment`. */
struct group_tag {
	uint8_t mark[LABEL_ZEROS + 1]; /* a label, and one of this API */
	struct id group;
	uint8_t request[9]; /* start of the request's hash */
	uint8_t place;      /* the element's position in order of time */
	uint8_t is_added;   /* 1: the service has added this half */
};

/* ---- groups.c: tags, and the members of a group ---- */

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

/* Update the index of groups after a block. */
void groups_follow(const struct airway *airway);
/* Make sure that the table `members` has the present state. False: the call is
 * refused. It also has each company's reservations, under this and its id. */
#define COMPANY_KEY "company "
bool groups_index(struct api_call *call);
/* Each booking reads its group, so a group of this size gets no more. Bookings
 * that are under way can still join it. */
enum { GROUP_MEMBERS_MAX = 200 };
/* Return the ids of the company's live reservations in a group, for
 * member_read: twice GROUP_MEMBERS_MAX at most. NULL: the call is refused. */
cJSON *group_members(struct api_call *call, const char *group);
/* False: this one is not the company's. */
bool member_read(const struct api_call *call, const cJSON *member,
	struct record_reservation *out);

/* ---- flights.c: make a take-off and a landing a flight ---- */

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
/* Find the end with which this one is a flight. OTHER_FAILED: the call is
 * refused. */
enum other_end flight_find_other(struct api_call *call,
	const struct flight_end *self, struct flight_end *out);

/* Add the operation that reserves an end, and set its id. */
void end_reserve(struct perch_tx *tx, const struct api_call *call,
	struct flight_end *self, unsigned pair);
void end_confirm(struct perch_tx *tx, const struct id *id, uint64_t version);
/* Add the operations that make two ends a flight. `self` may be a new one. */
void flight_write_join(struct perch_tx *tx, const struct api_call *call,
	struct flight_end *self, struct flight_end *other);
/* Add the operations that give a round trip the pad and window of `wanted`. */
void flight_write_move(struct perch_tx *tx, const struct api_call *call,
	struct flight_end *wanted);

/* ---- aircraft.c ---- */

/* True if the company and group of an element of POST /reserve have reserved
 * its aircraft for exactly the element's window. */
bool aircraft_is_claimed(const cJSON *element);

#endif
