/* sim/flights/sky_mail.h -- the mail, and helpers that all parties use. */
#ifndef PERCH_SIM_FLIGHTS_SKY_MAIL_H
#define PERCH_SIM_FLIGHTS_SKY_MAIL_H

#include "sky.h"

/* Encode an operation, as in SKY_OP(&op, OP_CANCEL, op_cancel, &cancel). */
#define SKY_OP(out, number, rule, in)                                          \
	((out)->kind = (number),                                               \
		(out)->size = rule##_encode((out)->body, SKY_BODY_MAX, in))
/* Send a transaction with one operation. */
#define SKY_SEND(sky, signer, number, rule, in)                                \
	do {                                                                   \
		struct sky_letter letter_ = {signer, .count = 1};              \
		SKY_OP(&letter_.ops[0], number, rule, in);                     \
		sky_send(sky, &letter_);                                       \
	} while (0)

/* Return the code of a receipt, or of its first operation. */
enum refusal sky_code_of(const struct receipt *receipt);
void sky_fill_body(struct tx *body, const struct sky_letter *letter);
/* Return a transaction that nobody has signed, valid until the next call. */
const struct tx_view *sky_unsigned_tx(
	struct sky *sky, const struct sky_letter *letter);
/* Execute such a transaction, undo it, and return its code. */
enum refusal sky_try(struct sky *sky, const struct sky_letter *letter);
/* Let a transaction reach the nodes at `due`. */
void sky_post(struct sky *sky, const struct sky_letter *letter, time_ms due);
/* Send a person's transaction. A report may come late, twice or never. */
void sky_send(struct sky *sky, const struct sky_letter *letter);
/* Take the oldest transaction that is due. False: there is none. */
bool sky_take(struct sky *sky, struct sky_letter *out);
/* True if a transaction of a controller is due. */
bool sky_has_station_mail(const struct sky *sky);
size_t sky_random(struct sky *sky, size_t bound);
bool sky_chance(struct sky *sky, unsigned permille);
/* Return a random time from `low` to `high` tenths of the pace from now. */
time_ms sky_later(struct sky *sky, time_ms low, time_ms high);
struct view sky_port_name(const struct sky *sky, size_t port);
struct view sky_pad_name(const struct sky *sky, size_t port, size_t pad);
size_t sky_any_pad(struct sky *sky, size_t port);
size_t sky_honest_port(struct sky *sky);
/* Find the indexes of a port and its pad, which exist (CHECK). */
void sky_locate(const struct sky *sky, struct view port_name,
	struct view pad_name, size_t *port, size_t *pad);
/* Return a random live reservation, or NULL. */
const struct record_reservation *sky_any_record(struct sky *sky);
/* Return the aircraft that really is on this pad, or NULL. */
const struct sky_aircraft *sky_on_pad(
	const struct sky *sky, size_t port, size_t pad);
/* True if the pad is an unmanned dock: aircraft come and go only by air. */
bool sky_is_dock(const struct sky *sky, size_t port, size_t pad);
/* Return the milliseconds that a port needs between two windows. */
uint64_t sky_buffers(const struct sky *sky, size_t port);
bool sky_is_of(const struct record_reservation *record,
	const struct sky_aircraft *aircraft);
bool sky_is_at(const struct sky *sky, const struct record_reservation *record,
	size_t port, size_t pad);
/* Return a pad's lock; its number is 0 if there is none. */
struct record_lock sky_lock(const struct sky *sky, size_t port, size_t pad);
/* Return the number of that lock if it is for this reservation, or 0. */
uint64_t sky_lock_for(const struct sky *sky, size_t port, size_t pad,
	const struct id *reservation);
/* Return a request that names the reservation as it is. */
struct op_request_clearance sky_request(
	const struct record_reservation *record, uint64_t movement);
/* True if the ledger has the reservation's aircraft on its pad. */
bool sky_is_stay(const struct record_reservation *record);
/* Write what really happens to the trace. */
void sky_note(const struct sky *sky, const struct sky_aircraft *aircraft,
	const char *what);
/* Count an event of a day, and note it. */
void sky_count(struct sky *sky, const struct sky_aircraft *aircraft,
	enum sky_event event);

#endif
