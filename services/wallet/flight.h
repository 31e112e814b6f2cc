/* wallet/flight.h -- follow one flight on the ledger, for both modes of `fly`.
 *
 * The source is the history of its two reservations, which has only final state
 * changes. That is the evaluator's word, and permits no movement.
 */
#ifndef PERCH_WALLET_FLIGHT_H
#define PERCH_WALLET_FLIGHT_H

#include "lookup.h"
#include "quote.h"
#include "stops.h"

enum {
	FLIGHT_POLL_MS = 250,
	FLIGHT_ASK_AGAIN_MS = 3000, /* minimum time between two requests */
};

/* Words for scripts. */
#define FLIGHT_LOCKED_OUT "locked_out"
#define FLIGHT_DEVICE_ENDS "device_ends"

/* Half of the flight: the take-off or the landing. */
struct leg {
	bool is_arrival;
	struct perch_reservation reservation; /* newest state that was read */
	struct history_cursor cursor;
	uint64_t nonce;         /* the open clearance request; 0: none */
	uint64_t sent_nonce;    /* the last one that was signed; 0: none */
	uint64_t granted_nonce; /* the last one that the ledger has taken */
	int64_t ask_at, renew_at, explain_at;
	bool was_on_pad, changed;
	bool has_checked_destination;
	bool is_emergency; /* contingent by its operator's declaration */
	/* The port has revoked the take-off, or the operator has broken off the
	 * landing. The next request must come from a person. */
	bool awaits_person;
	int64_t aborted_at;  /* time of the last abort's block */
	int64_t moves_until; /* the last go-around of `fly` itself expires */
	/* A change up to this version, from before the flight began, was meant
	 * for an earlier run. */
	unsigned old_version;
	uint64_t cleared_height;
	struct uncleared uncleared;
};

struct flight {
	struct wallet *wallet;
	struct leg legs[2];
	struct quotes quotes;
	struct stop last; /* the landing before this flight */
	char ports[2][PERCH_NAME_MAX + 1];
	char aircraft[PERCH_NAME_MAX + 1];
	uint64_t
		closure_height; /* block of the last closure that was printed */
	int64_t head_at;        /* when to ask for the final height again */
	int64_t began;
	bool interrupted, is_aborted;
	struct start_verdict start;
	bool has_emergency; /* an emergency is planned, not yet declared */
	bool is_locked_out; /* the network refuses the wallet's key */
	bool lacks_device;  /* its device's role or end forbids the flight */
	int64_t company_at; /* when to ask for the device's end again */
};

/* Print the last line of a flight, and return `code`. */
int flight_print_end(const struct flight *flight, int code, const char *word);
/* Check that the evaluator answers queries for the history. A new one refuses
 * them for a while, and then nothing would show how the flight goes on. */
int flight_check_history(struct wallet *wallet);
/* Wait for how_long milliseconds. Return false if a signal came. */
bool flight_pause_for(struct flight *flight, int64_t how_long);
/* With the nodes' final height, libperch can leave an evaluator that answers
 * but no longer follows the ledger. Return false if a signal came. */
bool flight_refresh_head(struct flight *flight);
/* Update a leg with one state change from its history, and print it. After a
 * go-around, this sends queries. */
void flight_apply(struct flight *flight, struct leg *leg,
	const struct perch_transition *transition);
/* Read this reservation's state changes since the last call. Return false if
 * the evaluator did not answer. */
bool flight_read_history(struct flight *flight, struct leg *leg);
/* True if the aircraft has taken off, or must be taken to have: its take-off
 * was cleared, and its port has said nothing for too long. */
bool flight_has_left(const struct flight *flight);
/* True if an abort has kept the aircraft on its pad. If it came too late, the
 * aircraft still needs its clearance to land. */
bool flight_has_stayed(const struct flight *flight);
/* True unless the wallet's key is a device that ends less than an hour after
 * the landing's window, or has been removed. This may send a query, so call it
 * only before a take-off. */
bool flight_device_lasts(struct flight *flight, int64_t landing_end);
/* Take note of a transaction's result. Print once if the network no longer
 * accepts the wallet's key. The flight goes on: a colleague can land it. */
void flight_note_result(struct flight *flight, const struct result *result);
/* Request a clearance, unless a request is open or was just sent, or a person
 * has said stop. Renew an open request to take off, before it is too old for
 * the port. */
void flight_request(struct flight *flight, struct leg *leg);
/* If a request has no answer, print why. A movement closes a request without an
 * entry in the history, and the flight then needs a new one. */
void flight_explain_wait(struct flight *flight, struct leg *leg);
/* Write each new clearance once to the file of --clearance-out. */
void flight_write_clearance(struct flight *flight, struct leg *leg);
/* True if the reservation has ended in blocks that the evaluator lacks. */
bool leg_is_unknown(const struct leg *leg);
bool leg_is_over(const struct leg *leg);
/* Abort a requested take-off, and print the end. Nobody would ask for the
 * landing of an aircraft that starts after the exit. */
int flight_end_by_signal(struct flight *flight);

#endif
