/* wallet/ledger/planning.h -- take a request through plan/plan.h: fetch its
 * facts, make dry runs, agree to its cost, and sign its transactions.
 *
 * An evaluator tries one transaction at a time, on the present state. So a
 * transaction that depends on earlier ones gets only quotes at first. Each
 * transaction has another dry run just before it is signed.
 */
#ifndef PERCH_WALLET_LEDGER_PLANNING_H
#define PERCH_WALLET_LEDGER_PLANNING_H

#include "fetch.h"
#include "plan/plan.h"
#include "wallet/quote.h"

#define SETTING_CARRIED_AWAY                                                   \
	{                                                                      \
		"carried-away", NULL,                                          \
			"people move the aircraft before and after each "      \
			"flight: allow any pad, and hold none"                 \
	}
#define SETTING_ALLOW_GAPS                                                     \
	{                                                                      \
		"allow-gaps", NULL,                                            \
			"people move the aircraft only where two legs do not " \
			"meet; the other stops are held"                       \
	}
/* The settings that planning_read_stops reads. */
#define SETTINGS_STOPS                                                         \
	SETTING_CARRIED_AWAY, SETTING_ALLOW_GAPS,                              \
		{"free-nights", NULL, "hold no pad overnight"},                \
	{                                                                      \
		"change-pads", NULL,                                           \
			"move a booked stop to another pad if its pad is "     \
			"taken"                                                \
	}

/* The evaluator's answers about a step. */
struct tried_step {
	struct perch_outcome outcome, quote;
	bool is_granted;
	bool is_refused; /* and no earlier transaction can change that */
};

/* The plan exceeds the company's quota if `needed` is above `quota`. */
struct quota_need {
	long long quota, needed; /* pad-hours */
	size_t flight;           /* the first flight beyond the quota */
};

/* Set `wallet` and `request`, and zero the rest. */
struct planning {
	struct wallet *wallet;
	struct plan_request request;
	/* The command takes --change-pads, so its advice may name that. */
	bool has_stop_options;

	struct fetcher fetch;
	struct plan plan;
	time_ms now; /* when the plan was made */
	/* Why there is no plan. */
	bool is_too_large, is_not_live;
	enum port_read_result proof;
	struct tried_step *tried; /* for each step */
	struct plan_cost cost;
	struct quota_need quota;

	struct quotes limits;
	int64_t leeway; /* the cost may still rise by this amount */
};

/* ---- planning.c ---- */

void planning_read_stops(struct planning *self);
/* Copy a setting that is a name, if it is given. Exit if it is too long. */
void planning_read_name(const struct wallet *wallet, char out[PLAN_NAME_SIZE],
	const char *name);

/* Begin with empty facts, also for a second plan. An evaluator has answered. */
void planning_open(struct planning *self);
void planning_close(struct planning *self);

/* The next three return false if they cannot finish; see planning_fail. */

/* Make the plan, which may have obstacles. Its steps rely on proved records.
 * After a false answer, begin again with the next evaluator. */
bool planning_make(struct planning *self);
/* Make dry runs, and plan again while that avoids a refusal. */
bool planning_try(struct planning *self);
/* After that, find the prices, the cost and the quota that it needs. */
bool planning_quote(struct planning *self);
/* Print why there is no plan, and return the exit code. */
int planning_fail(const struct planning *self);

/* Return the first obstacle of this kind, or NULL. */
const struct plan_note *planning_obstacle(
	const struct planning *self, enum plan_note_kind kind);
/* Return the first refused step of a transaction, or SIZE_MAX. */
size_t planning_refused_step(const struct planning *self, size_t tx);
/* Write a transaction, or exit if it has an invalid value. */
void planning_write(const struct planning *self, struct perch_tx *out,
	size_t tx, bool takes_any_price);
/* Make a transaction's dry run. The result is valid until the next request. */
struct result planning_simulate(struct planning *self, size_t tx);
/* Renew the prices of a transaction. False: there is no answer. */
bool planning_quote_tx(struct planning *self, size_t tx);

/* ---- signing.c ---- */

/* Return the amounts of some steps that --max-price limits. An import's limit
 * is for the new time, so a stop that it shortens does not count. */
struct plan_cost planning_charge(
	const struct planning *self, struct plan_tx steps, time_ms now);
/* Compare the cost with self->limits, or ask the user. Return why the plan must
 * not be signed, or NULL. */
const char *planning_agree(struct planning *self);
/* Check a transaction again, send it, and wait until it is final. */
struct result planning_send(struct planning *self, size_t tx);

/* ---- print/plan.c ---- */

enum { PLANNING_TEXT_SIZE = 2 * PLAN_TEXT_SIZE };

/* Write a note, with the options that help, and return `out`. */
const char *planning_note_text(const struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_note *note);
/* The same for a flight's aircraft, pads and times. */
const char *planning_route_text(struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_window halves[2]);
/* Print a line like "450 JPY more". */
void planning_print_cost(const struct planning *self, FILE *out);
/* Print the cost if it is known, the flights, and the notes. */
void planning_print(struct planning *self, bool has_cost);

#endif
