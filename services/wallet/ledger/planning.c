/* wallet/ledger/planning.c -- see planning.h. */
#include "planning.h"

#include <string.h>

#include "wallet/lookup.h"
#include "wallet/protocol.h"
#include "wallet/refused.h"
#include "wallet/values.h"

void planning_read_stops(struct planning *self)
{
	const struct options *options = &planning_wallet(self)->options;

	self->request.is_carried = options_flag(options, "carried-away");
	self->request.allows_jumps = options_flag(options, "allow-gaps");
	self->request.holds_nights = !options_flag(options, "free-nights");
	self->request.changes_pads = options_flag(options, "change-pads");
}

void planning_read_name(
	const struct wallet *wallet, char out[PLAN_NAME_SIZE], const char *name)
{
	const char *text = wallet_text(wallet, name);

	if (text != NULL &&
		snprintf(out, PLAN_NAME_SIZE, "%s", text) >= PLAN_NAME_SIZE)
		wallet_refuse_value(wallet, name, WALLET_NAME_RULE);
}

void planning_begin(struct planning *self)
{
	struct wallet *wallet = planning_wallet(self);

	protocol_warn(wallet);
	planning_open(self, wallet_call(wallet), wallet_company(wallet),
		wallet->head);
}

void planning_check_values(const struct planning *self)
{
	const struct wallet *wallet = planning_wallet(self);

	if (self->call.error.kind == PERCH_INVALID &&
		self->call.error.err == PERCH_OK)
		wallet_refuse_values(wallet, wallet->command->name);
}

int planning_fail(const struct planning *self)
{
	const struct wallet *wallet = planning_wallet(self);
	const struct perch_error *error = &self->call.error;

	planning_check_values(self);
	if (error->err == PERCH_OK && (error->kind == PERCH_REFUSED ||
					      error->kind == PERCH_UNPROVED ||
					      strcmp(error->code, "busy") == 0))
		return wallet_print_error(wallet,
			error->kind == PERCH_REFUSED ? EXIT_REFUSED
						     : EXIT_UNKNOWN,
			error->code, wallet_error_text(wallet, error));

	return lookup_print_unanswered(wallet);
}

const char *planning_agree(struct planning *self)
{
	const struct wallet *wallet = planning_wallet(self);
	bool asks = quotes_must_ask(wallet, &self->limits);
	enum quote_verdict verdict = planning_check_limits(self, asks);

	if (verdict == QUOTE_AGREED && asks && planning_needs_consent(self) &&
		!quotes_ask_user(wallet))
		verdict = QUOTE_DECLINED;
	return quotes_verdict_text(wallet, verdict);
}

/* ---- results ---- */

static struct result unanswered(const struct wallet *wallet)
{
	return (struct result){.exit_code = EXIT_UNKNOWN,
		.reason = "interrupted",
		.text = wallet_localize(wallet,
			"the command was interrupted, or the evaluator "
			"returned no up-to-date response"),
		.not_sent = true};
}

static struct result price_has_risen(const struct wallet *wallet)
{
	return (struct result){.exit_code = EXIT_REFUSED,
		.reason = "price",
		.text = wallet_localize(wallet,
			"the price or the notice period has increased "
			"since the quote; if you agree to the new "
			"terms, run the command again"),
		.not_sent = true};
}

static struct result last_dry_run(struct planning *self)
{
	struct wallet *wallet = planning_wallet(self);
	struct result result = protocol_explain(wallet,
		refused_result_of(wallet, &self->tx, &self->receipt.status));

	result.not_sent = true;
	return result;
}

struct result planning_dry_run(struct planning *self, size_t tx)
{
	return planning_simulate(self, self->plan.txs[tx], true)
		       ? last_dry_run(self)
		       : unanswered(planning_wallet(self));
}

struct result planning_check(struct planning *self, size_t tx, size_t *count)
{
	switch (planning_prepare(self, tx, count)) {
	case PLANNING_READY:
		break;
	case PLANNING_REFUSED:
		return last_dry_run(self);
	case PLANNING_RISEN:
		return price_has_risen(planning_wallet(self));
	case PLANNING_FAILED:
		planning_check_values(self);
		return unanswered(planning_wallet(self));
	}
	return (struct result){.exit_code = EXIT_GRANTED};
}

void planning_write_checked(
	struct planning *self, struct perch_tx *out, size_t tx)
{
	if (!planning_write(self, out, self->plan.txs[tx], false))
		planning_check_values(self);
}

struct result planning_send(struct planning *self, size_t tx)
{
	struct wallet *wallet = planning_wallet(self);
	struct result result = planning_check(self, tx, &(size_t){1});

	if (result.exit_code != EXIT_GRANTED)
		return result;
	planning_write_checked(self, &self->tx, tx);

	/* The evaluator has only final blocks. */
	wallet->wait = PERCH_FINAL;
	return wallet_send(wallet, &self->tx);
}
