/* calls/wait_rules.h -- the decisions of a wait for a clearance: when to ask,
 * when to divert, and what ends the wait. They do no I/O, and read no clock.
 *
 * A renewal must not undo a colleague's abort, reassignment or go-around. The
 * state does not show who has changed a reservation, and an evaluator's history
 * has no proof. So whenever the proved record changes, the certified blocks
 * since the last read say why.
 *
 * A function that returns a text returns NULL, or the code that ends the wait.
 */
#ifndef PERCH_CALLS_WAIT_RULES_H
#define PERCH_CALLS_WAIT_RULES_H

#include "calls/diversion.h"
#include "calls/request_status.h"
#include "calls/reservation.h"

enum {
	WAIT_READ_MS = 500, /* between two reads of the reservation */
	/* Between two requests, searches for a place, or for a refusal. */
	WAIT_RETRY_MS = 5000,
	WAIT_RENEW_MS =
		20000, /* a port ignores a take-off's request after 2 min */
	WAIT_WINDOW_LEFT_MS =
		30000, /* with less, a request gets a new window */
	/* A go-around is valid for a minute, so fewer can be on their way. */
	WAIT_SENT_MAX = 16,
};

struct wait_clock {
	time_ms wall, steady;
};

struct wait {
	/* The reservation that the next request names, with its movement. */
	struct perch_reservation seen;
	bool has_record;
	struct perch_reservation record; /* as the block `height` has it */
	uint64_t height, first_height;
	/* Of the last request, or of the port's last `clear`; or empty. */
	char refusal[PERCH_NAME_MAX + 1];

	/* Steady times. */
	bool has_asked; /* false: ask without delay */
	time_ms asked_at, explain_at, divert_at;

	/* What the blocks since the last read have shown. */
	const char *ending;
	bool was_stopped, has_gone_around, has_diverted;

	bool may_divert;
	time_ms divert_after_ms;
	struct diversion_wishes wishes; /* with what is left of the limit */
	size_t sent_count;              /* go-arounds; the last ones are kept */
	struct sent_move {
		unsigned version;
		struct diversion_place place;
	} sent[WAIT_SENT_MAX];
};

void wait_begin(struct wait *self, const struct perch_reservation *seen,
	const struct perch_patience *patience, struct wait_clock now);

/* ---- what has happened, in the order of these functions ---- */

/* True if the blocks after self->height must explain a proved record. NULL: the
 * port does not have the reservation in its last window. */
bool wait_has_changed(
	const struct wait *self, const struct perch_reservation *record);
/* Take each operation of those blocks. */
void wait_take_op(struct wait *self, const struct perch_op *op,
	const struct perch_outcome *outcome);
/* Call this after the last block, which has `record`. */
const char *wait_end_blocks(struct wait *self,
	const struct perch_reservation *record, uint64_t height);

/* Check the present reservation, wherever it is. */
const char *wait_check_present(
	const struct wait *self, const struct perch_reservation *present);
/* True if the first record may hide a go-around that only a history shows. */
bool wait_needs_history(
	const struct wait *self, const struct perch_reservation *record);
/* Compare the first record with what the caller has seen. `history` can be
 * empty unless it is needed. */
const char *wait_check_first(const struct wait *self,
	const struct perch_reservation *record,
	const struct past_changes *history);
/* Adopt a record that has passed those checks. The wait also ends, and returns
 * NULL, if the record is cleared. */
const char *wait_take_record(struct wait *self,
	const struct perch_reservation *record, uint64_t height,
	const struct perch_pad *pad, struct wait_clock now);

/* ---- what to do ---- */

bool wait_should_ask(const struct wait *self, const struct perch_pad *pad,
	struct wait_clock now);
/* Call the first before a request, and the second after it is granted. */
void wait_will_ask(struct wait *self, struct wait_clock now);
void wait_has_asked(struct wait *self, const struct perch_reservation *asked);
/* Take the refusal of a request. False: it ends the wait. */
bool wait_take_refusal(struct wait *self, const char *code);
/* True if a refusal passes, or if the next read finds its cause. */
bool wait_is_passing(const char *code);

/* True if it is time to look for the port's refused `clear`. */
bool wait_should_explain(const struct wait *self, struct wait_clock now);
void wait_take_explanation(
	struct wait *self, unsigned refusal, struct wait_clock now);
void wait_status(const struct wait *self, const struct perch_schedule *schedule,
	struct wait_clock now, struct perch_request_status *out);

/* True if it is time to search for a place with self->wishes. */
bool wait_begin_search(struct wait *self, struct wait_clock now);
/* Call this before sending a go-around with the version of self->seen. The next
 * read finds it in its block, also after a lost answer. */
void wait_will_divert(struct wait *self, const struct diversion_place *place);
/* Go on after `has_diverted`, when the caller has steered the aircraft. */
void wait_resume(struct wait *self, struct wait_clock now);

#endif
