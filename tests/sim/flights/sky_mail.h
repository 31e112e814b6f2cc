/* sim/flights/sky_mail.h -- the mail, and helpers that all parties use. */
#ifndef PERCH_SIM_FLIGHTS_SKY_MAIL_H
#define PERCH_SIM_FLIGHTS_SKY_MAIL_H

#include "sim/apron/ledger.h"
#include "sky.h"

/* Send a transaction with one operation, of which the world notes no fact. */
#define SKY_SEND(sky, signer, number, rule, in)                                \
	do {                                                                   \
		struct apron_letter letter_ = sky_letter(sky, signer);         \
		LEDGER_OP(&letter_, number, rule, in);                         \
		sky_send(sky, &letter_);                                       \
	} while (0)

/* Return such a letter without operations. */
struct apron_letter sky_letter(struct sky *sky, const struct key *signer);
/* Like ledger_send, but a report may come after many minutes. */
void sky_send(struct sky *sky, const struct apron_letter *letter);
/* Execute a letter in the last block, undo it, and return its code. */
enum refusal sky_try(struct sky *sky, const struct apron_letter *letter);
/* Return the code of a receipt, or of its first operation. */
enum refusal sky_code_of(const struct receipt *receipt);

/* Return a party's present key, given its key in the genesis. */
const struct key *sky_present_key(
	const struct sky *sky, const struct key *first);

size_t sky_random(struct sky *sky, size_t bound);
/* These take the ledger's numbers of all ports, and know the pads of the
 * genesis. */
struct view sky_port_name(const struct sky *sky, size_t port);
struct view sky_any_pad(struct sky *sky, size_t port);
size_t sky_port_number(const struct sky *sky, struct view name);
/* Return the pad of a port that exists (CHECK). */
struct record_pad sky_read_pad(
	const struct sky *sky, struct view port, struct view pad);

/* Return a random live reservation, or NULL. */
const struct record_reservation *sky_any_record(struct sky *sky);
bool sky_is_of(const struct record_reservation *record,
	const struct apron_aircraft *aircraft);
/* True if the ledger has the reservation's aircraft on its pad. */
bool sky_is_stay(const struct record_reservation *record);

#endif
