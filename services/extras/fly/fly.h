/* fly/fly.h -- the sockets, clock, files and terminal around
 * pilot/pilot.h.
 *
 * Most calls of the pilot are single requests of libperch, and run side by
 * side. The others are jobs: they use the wallet's ordinary functions, which
 * wait for their answers, and run one after another. The pilot gets its ticks
 * and answers during those waits, too. A request, its proof, a go-around and an
 * emergency are no jobs.
 */
#ifndef PERCH_FLY_FLY_H
#define PERCH_FLY_FLY_H

#include "autopilot.h"
#include "fly/pilot/pilot.h"
#include "wallet/lookup.h"
#include "wallet/quote.h"

/* An action that has yet to be finished. */
struct fly_call {
	struct fly_call *next;
	struct pilot_action action;
	enum { CALL_JOB, CALL_SENT, CALL_FAILED } state;
	uint64_t request;
	struct perch_tx *tx; /* both are owned, or NULL */
	uint8_t *block;
	size_t block_size;
	struct perch_clearance proof;
	struct result result; /* if it has a transaction */
};

struct fly {
	struct wallet *wallet;
	struct pilot_settings settings;
	struct autopilot *autopilot; /* NULL: there is none */
	struct pilot *pilot;
	struct pilot_actions actions;
	struct pilot_action end; /* the last PILOT_END */
	time_ms tick_at;
	struct fly_call *calls;          /* oldest first */
	const struct fly_call *answered; /* during its step */

	/* Why each leg's request waits. */
	uint64_t request_heights[2];
	struct uncleared reasons[2];
	struct perch_id checked; /* the last take-off whose destination was */

	/* booking.c */
	struct pilot_bookings bookings;
	bool is_last_void;    /* the next booking replaces the newest id */
	struct quotes quotes; /* those of the present booking */
	struct quotes limits; /* for a booking while nobody can be asked */
	time_ms remind_at;
};

/* ---- settings.c ---- */

/* Clear `fly`, and read its settings from the options. Exit if one is wrong. */
void fly_prepare(struct fly *fly, struct wallet *wallet);
/* The same with --mavlink. */
void fly_prepare_missions(struct fly *fly, struct wallet *wallet);

/* ---- loop.c ---- */

/* Run a pilot with `settings` until it ends. Return the exit code. */
int fly_run(struct fly *fly);

/* ---- calls.c ---- */

/* Send a call's request, or mark it as a job. */
void fly_begin_call(struct fly *fly, struct fly_call *call);
/* Turn the reply to its request into the pilot's answer, which borrows from the
 * event. Return false if the call goes on. */
bool fly_read_reply(struct fly *fly, struct pilot_answer *out,
	struct fly_call *call, const struct perch_event *event);
struct pilot_answer fly_do_job(struct fly *fly, struct fly_call *call);

/* ---- booking.c ---- */

void fly_load_bookings(struct fly *fly);
/* Forget the prices that were agreed for the last mission. */
void fly_reset_limits(struct fly *fly);
/* The result is valid until the next booking. */
struct result fly_book(struct fly *fly, struct fly_call *call);

/* ---- show.c ---- */

/* Print an action PILOT_SHOW_*. */
void fly_show(const struct fly *fly, const struct pilot_action *action);
void fly_print_text(const struct fly *fly, const char *code, const char *text);
/* Print why the key must not begin a flight. */
void fly_print_device_ends(const struct fly *fly);
/* Print the last line of a flight, and return `code`. */
int fly_print_end(const struct fly *fly, int code, const char *word,
	struct start_verdict start);

#endif
