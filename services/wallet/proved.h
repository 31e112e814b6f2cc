/* wallet/proved.h -- read reservations with a proof from the ledger. A record
 * that decides what the wallet signs needs one. */
#ifndef PERCH_WALLET_PROVED_H
#define PERCH_WALLET_PROVED_H

#include "client/port_reader.h"
#include "contract/policy/local_time.h"
#include "wallet.h"

enum { PROVED_TRIES_MAX = 8 };

/* Prove a window of the reader's port, in a block of at least this height. The
 * reader's list then has at least the window's reservations. After a false
 * answer, ask the next evaluator. PORT_READ_UNPROVED: `event` has no answer,
 * and its `err` is set if the query is invalid. */
enum port_read_result proved_window(struct wallet *wallet,
	struct port_reader *reader, struct period time, uint64_t least_height,
	struct perch_event *event);
/* The same, in a block that wallet_check_evaluator has seen or a later one.
 * `out` is valid until the next call. */
enum port_read_result proved_read(struct wallet *wallet,
	const struct port_reader **out, const char *port, struct period time);

/* Call this if a proof lacks a reservation that the evaluator has listed. It
 * switches to the next evaluator. True: read everything again. `tries`: the
 * readings so far. */
bool proved_may_retry(struct wallet *wallet, int tries);

/* Like lookup_reservation, but a live reservation has a proof. Any other has
 * none, so its version and flags are 0: the ledger refuses to change it. */
int proved_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out);
/* Connect, and read the reservation that an argument names. Exit unless its
 * aircraft is on the pad. Returns as proved_reservation does. */
int proved_stay(struct wallet *wallet, const char *argument,
	struct perch_reservation *out);

/* An error's code and text. Other results than PORT_READ_FALSE and
 * PORT_READ_OUTDATED stand for a missing answer. */
const char *proved_word(enum port_read_result result);
const char *proved_text(
	const struct wallet *wallet, enum port_read_result result);

#endif
