/* wallet/quote.c -- show a price, and sign exactly that one. */
#include "quote.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include <perch/policy.h>

#include "base/check.h"
#include "contract/contract.h"
#include "plan/plan.h"

enum {
	MINUTE_MS = 60 * 1000,
	ASK_POLL_MS = 250,
	QUICK_QUOTE_MS = 1000, /* a silent evaluator delays a booking so long */
};

/* ---- limits ---- */

/* Read a text like 500 or 500JPY. False: it is malformed. So is an empty text:
 * a script's unset variable must not lift the limit. */
static bool parse_amount(const char *text, uint64_t *out, struct quotes *quotes)
{
	char *unit;
	uint64_t amount = strtoull(text, &unit, 10);

	unit += *unit == ' ';
	if (strspn(text, "0123456789") == 0 || amount >= PERCH_PRICE_ANY ||
		strlen(unit) >= sizeof(quotes->currency) ||
		strpbrk(unit, "., ") != NULL ||
		(unit[0] != '\0' && quotes->currency[0] != '\0' &&
			strcmp(unit, quotes->currency) != 0))
		return false;

	if (unit[0] != '\0')
		memcpy(quotes->currency, unit, strlen(unit) + 1);
	*out = amount;
	return true;
}

/* Read a limit. False: it is not given, or is ignored. */
static bool read_amount(const struct wallet *wallet, const char *option,
	uint64_t *amount, struct quotes *quotes)
{
	const char *text = options_text(&wallet->options, option + 2);

	if (text == NULL)
		return false;
	if (parse_amount(text, amount, quotes))
		return true;

	if (!quotes->is_in_air ||
		options_was_given(&wallet->options, option + 2))
		wallet_refuse(wallet, option,
			"give a whole number of up to 12 digits, like 500 or "
			"500JPY; --max-price and --max-hourly must have the "
			"same currency");
	fprintf(stderr,
		wallet_localize(wallet,
			"%s: warning: ignoring %s of the settings file; it is "
			"malformed, or has another currency\n"),
		wallet->program, option + 2);
	return false;
}

static struct quotes read_limits(const struct wallet *wallet, bool is_in_air)
{
	struct quotes self = {.is_in_air = is_in_air};

	/* The command line's currency goes before that of the file. */
	if (!options_was_given(&wallet->options, "max-price") &&
		options_was_given(&wallet->options, "max-hourly"))
		read_amount(wallet, "--max-hourly", &self.max_hourly, &self);

	self.has_max_price =
		read_amount(wallet, "--max-price", &self.max_price, &self);
	self.has_max_hourly =
		read_amount(wallet, "--max-hourly", &self.max_hourly, &self);

	/* Without a limit or a person to ask, the limit is zero. A dry run
	 * signs nothing, and is how a script learns a price. */
	self.has_max_price |= !wallet->is_dry_run && !quotes_would_ask(wallet);

	/* Zero is the same amount in every currency. */
	if (self.currency[0] == '\0' && self.max_price + self.max_hourly == 0)
		memcpy(self.currency, PLAN_ANY_CURRENCY,
			sizeof(PLAN_ANY_CURRENCY));
	return self;
}

struct quotes quotes_read(const struct wallet *wallet)
{
	return read_limits(wallet, false);
}

struct quotes quotes_read_in_air(const struct wallet *wallet)
{
	return read_limits(wallet, true);
}

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return the most that an operation costs without an overstay. */
static uint64_t cost_of(const struct perch_outcome *quote)
{
	return quote->forfeit + larger(quote->price, quote->alternate_price);
}

/* A limit of the price would be worthless if a minute of overstay could cost
 * any amount. So it is also the rate for as long again, or for an hour. */
static uint64_t hourly_limit(
	const struct quotes *self, const struct perch_outcome *quote)
{
	uint64_t minutes =
		larger(1, (uint64_t)(quote->end - quote->start) / MINUTE_MS);

	return self->has_max_hourly ? self->max_hourly
	       : self->has_max_price
		       ? larger(self->max_price,
				 (self->max_price * 60 + minutes - 1) / minutes)
		       : UINT64_MAX;
}

/* True if a quote has an amount to which a limit in `unit` does not apply. */
static bool has_other_currency(
	const struct perch_outcome *quote, const char *unit)
{
	return (quote->price + quote->hourly > 0 &&
		       !plan_limit_applies(unit, quote->currency)) ||
	       (quote->alternate_price + quote->alternate_hourly > 0 &&
		       !plan_limit_applies(unit, quote->alternate_currency));
}

const char *quotes_check_terms(const struct wallet *wallet,
	const struct quotes *self, const struct perch_outcome *quote,
	uint64_t sum)
{
	if (has_other_currency(quote, self->currency))
		return wallet_localize(wallet,
			"the price is in another currency than your limit, "
			"which is in yen unless it names one; give the limit "
			"in the port's currency, like 500EUR, or like 500any "
			"if the ports use different currencies");
	if (self->has_max_price && sum > self->max_price &&
		wallet_text(wallet, "max-price") == NULL)
		return wallet_localize(wallet,
			"no price limit is set, so nothing has changed; if you "
			"agree to the price, give it as --max-price");
	if (self->has_max_price && sum > self->max_price)
		return wallet_localize(wallet,
			"the price is above --max-price; raise "
			"--max-price, or choose another slot");
	if (larger(quote->hourly, quote->alternate_hourly) >
		hourly_limit(self, quote))
		return wallet_localize(wallet,
			"an overstay would cost more than your limit; if you "
			"agree to its rate, give that as --max-hourly");
	return NULL;
}

/* Return why the limits forbid the quote of an operation, or NULL. */
static const char *check_limits(const struct wallet *wallet,
	const struct quotes *self, size_t index,
	const struct perch_outcome *quote)
{
	uint64_t sum = self->spent + cost_of(quote);

	for (size_t i = 0; i < QUOTES_MAX; i++) {
		if (i != index && self->agreed[i].has_quote)
			sum += cost_of(&self->agreed[i]);
	}

	return quotes_check_terms(wallet, self, quote, sum);
}

static bool is_worse(
	const struct perch_outcome *quote, const struct perch_outcome *agreed)
{
	return quote->price > agreed->price || quote->hourly > agreed->hourly ||
	       quote->alternate_price > agreed->alternate_price ||
	       quote->alternate_hourly > agreed->alternate_hourly ||
	       quote->notice > agreed->notice ||
	       quote->forfeit > agreed->forfeit ||
	       (quote->price + quote->hourly > 0 &&
		       strcmp(quote->currency, agreed->currency) != 0) ||
	       (quote->alternate_price + quote->alternate_hourly > 0 &&
		       strcmp(quote->alternate_currency,
			       agreed->alternate_currency) != 0);
}

/* ---- agreeing ---- */

bool quotes_would_ask(const struct wallet *wallet)
{
	return !wallet->is_dry_run && isatty(STDIN_FILENO) &&
	       isatty(STDERR_FILENO);
}

/* This must not test the terminal again: it may have hung up since. */
bool quotes_must_ask(const struct wallet *wallet, const struct quotes *self)
{
	return !self->has_max_price && !wallet->is_dry_run;
}

bool quotes_ask_user(const struct wallet *wallet, const struct quotes *self)
{
	struct pollfd inputs[] = {
		{STDIN_FILENO, POLLIN}, {wallet->signals, POLLIN}};
	char line[64] = "";

	tcflush(STDIN_FILENO, TCIFLUSH);
	fputs(wallet_localize(wallet, "Sign this price? [y/N] "), stderr);
	fflush(stderr);

	int ready;
	do
		ready = poll(inputs, 2, ASK_POLL_MS);
	while (ready == 0 &&
		(self->may_wait == NULL || self->may_wait(self->context)));

	return ready > 0 && inputs[1].revents == 0 &&
	       read(STDIN_FILENO, line, sizeof(line) - 1) > 0 &&
	       (strcasecmp(line, "y\n") == 0 || strcasecmp(line, "yes\n") == 0);
}

/* Agree to the quote of an operation, or return why not. */
static const char *agree(const struct wallet *wallet, struct quotes *self,
	size_t index, const struct perch_outcome *quote)
{
	struct perch_outcome *agreed = &self->agreed[index];
	bool is_known = strcmp(agreed->port, quote->port) == 0 &&
			strcmp(agreed->pad, quote->pad) == 0;

	if (agreed->has_quote || (is_known && is_worse(quote, agreed)))
		return wallet_localize(wallet,
			"the price or the notice has risen since the "
			"quote, so nothing has changed; if you agree "
			"to the new one, run the command again");

	const char *why = check_limits(wallet, self, index, quote);
	if (why != NULL)
		return why;

	if (!is_known && (!wallet->json || quotes_must_ask(wallet, self)))
		quote_print(wallet, stderr, quote);
	if (!is_known && quotes_must_ask(wallet, self) &&
		!quotes_ask_user(wallet, self))
		return wallet_localize(wallet, "you have not agreed to the "
					       "price, so nothing has changed");
	*agreed = *quote;
	return NULL;
}

/* Return the position of the operation that has a quote, or QUOTES_MAX. */
static size_t find_quote(const struct perch_tx_status *tx_status)
{
	for (size_t i = 0;
		tx_status != NULL && i < tx_status->op_count && i < QUOTES_MAX;
		i++) {
		if (tx_status->ops[i].has_quote)
			return i;
	}
	return QUOTES_MAX;
}

/* An extension signs only its price. The rest was agreed with the booking. */
static struct perch_outcome signed_part(
	unsigned kind, struct perch_outcome quote)
{
	if (kind == PERCH_OP_EXTEND)
		quote.hourly = quote.alternate_price = quote.alternate_hourly =
			0;
	return quote;
}

/* False: no answer. `out` is zero if the operation has no quote. */
bool quote_request(struct wallet *wallet, const struct perch_tx *tx,
	size_t index, struct perch_outcome *out)
{
	struct perch_key self = perch_self(wallet->client);
	struct perch_event event;
	uint64_t request;

	if (perch_ask_quote(wallet->client, &self, tx, index, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_QUOTE)
		return false;
	*out = event.quote->quote_count > 0 ? event.quote->quote[0]
					    : (struct perch_outcome){0};
	return true;
}

/* Agree to the price of a turnaround, which ends its transaction, or return why
 * not. The ledger sends no quote for the landing of an aircraft in the air: it
 * grants the time at the hourly rate of the booking. */
static const char *agree_turnaround(
	struct wallet *wallet, struct quotes *quotes, struct perch_tx *tx)
{
	size_t last = tx->op_count - 1;
	struct perch_outcome quote;

	if (last == 0 || last >= QUOTES_MAX ||
		tx->ops[last].kind != PERCH_OP_EXTEND)
		return NULL;
	if (!quote_request(wallet, tx, last, &quote))
		return wallet_localize(wallet,
			"the evaluator has not named the price of the "
			"turnaround, so nothing has changed; try again");
	if (quote.price == 0)
		return NULL;

	quote = signed_part(PERCH_OP_EXTEND, quote);
	const char *why = agree(wallet, quotes, last, &quote);
	if (why == NULL && perch_tx_agree(tx, last, &quote) != PERCH_OK)
		quotes->agreed[last].has_quote = false;
	if (why != NULL && !wallet->json && !quotes_must_ask(wallet, quotes))
		quote_print(wallet, stderr, &quote);
	return why;
}

/* Write the quote of a result into its transaction, and return true. Return
 * false if there is no quote, or after explaining why it is not signed. */
static bool sign_quote(const struct wallet *wallet, struct quotes *quotes,
	struct perch_tx *tx, struct result *result)
{
	size_t index = find_quote(result->tx_status);

	result->quotes = quotes->agreed;
	if (index >= tx->op_count || index == QUOTES_MAX)
		return false;

	struct perch_outcome quote =
		signed_part(tx->ops[index].kind, result->tx_status->ops[index]);
	const char *why = agree(wallet, quotes, index, &quote);
	if (why == NULL && perch_tx_agree(tx, index, &quote) == PERCH_OK)
		return true;

	quotes->was_refused = true;
	if (why != NULL)
		result->text = why;
	if (!quotes->agreed[index].has_quote)
		result->quotes = NULL;
	return false;
}

/* True if the evaluator refuses a dry run with a quote. */
static bool try_for_quote(
	struct wallet *wallet, struct perch_tx *tx, struct result *out)
{
	int64_t valid_until = tx->valid_until;
	struct perch_event event;
	uint64_t request;
	enum perch_err err = perch_simulate(wallet->client, tx, &request);

	tx->valid_until = valid_until;
	if (err != PERCH_OK || !wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_SIMULATE ||
		find_quote(event.tx_status) >= QUOTES_MAX)
		return false;

	*out = (struct result){.id = tx->id,
		.exit_code = EXIT_REFUSED,
		.reason = perch_refusal_name(REFUSAL_PRICE),
		.text = perch_refusal_text(
			REFUSAL_PRICE, wallet_language(wallet)),
		.tx_status = event.tx_status,
		.not_sent = true};
	return true;
}

/* True if the evaluator's quote may be signed. It has no proof, but the user
 * sees or limits its amounts. Nothing signed limits the forfeit of an `amend`.
 */
static bool may_trust(const struct perch_tx *tx, const struct result *dry_run)
{
	size_t index = find_quote(dry_run->tx_status);

	return index < tx->op_count && tx->ops[index].kind != PERCH_OP_AMEND;
}

/* Sign the quotes of dry runs, so that the ledger need not refuse for them.
 * Return false, with the result, if the transaction must not be sent. */
static bool sign_ahead(struct wallet *wallet, struct quotes *quotes,
	struct perch_tx *tx, struct result *out)
{
	struct pollfd signal = {wallet->signals, POLLIN};

	/* Only a port with a price waits for the evaluator to catch up. */
	perch_set_timeout(wallet->client, QUICK_QUOTE_MS);
	bool has_price = try_for_quote(wallet, tx, out);
	bool goes_on = has_price && may_trust(tx, out) &&
		       wallet_await_evaluator(wallet);
	while (goes_on)
		goes_on = try_for_quote(wallet, tx, out) &&
			  may_trust(tx, out) &&
			  sign_quote(wallet, quotes, tx, out);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	if (has_price && wallet->wait < PERCH_ORDERED)
		wallet->wait = PERCH_ORDERED;
	if (quotes->was_refused)
		return false;
	if (poll(&signal, 1, 0) <= 0)
		return true;

	*out = (struct result){.id = tx->id,
		.exit_code = EXIT_UNKNOWN,
		.reason = "interrupted",
		.text = wallet_localize(
			wallet, "interrupted; nothing was sent"),
		.not_sent = true};
	return false;
}

struct result quotes_send(struct wallet *wallet, struct quotes *quotes,
	struct perch_tx *tx, uint64_t *request)
{
	struct result result;

	*request = 0;
	quotes->was_refused = false;
	for (size_t i = 0; i < QUOTES_MAX; i++)
		quotes->agreed[i].has_quote = false;

	const char *refusal = agree_turnaround(wallet, quotes, tx);
	if (refusal != NULL) {
		quotes->was_refused = true;
		return (struct result){.exit_code = EXIT_REFUSED,
			.reason = perch_refusal_name(REFUSAL_PRICE),
			.text = refusal};
	}

	if (!wallet->is_dry_run && !quotes->is_in_air) {
		bool has_evaluator = wallet_has_evaluator(wallet);

		/* Ctrl-C may have ended the search for one. */
		if (!has_evaluator &&
			wallet_check_signal(wallet) != EXIT_GRANTED)
			exit(wallet_close(wallet, EXIT_UNKNOWN));
		if (has_evaluator && !sign_ahead(wallet, quotes, tx, &result))
			return result;
	}

	/* Only a receipt shows whether the ledger has accepted a price. */
	if (wallet->wait < PERCH_ORDERED && quotes->max_price > 0)
		wallet->wait = PERCH_ORDERED;

	do {
		if (quotes->will_send != NULL)
			quotes->will_send(quotes->context, tx);
		result = wallet_send(wallet, tx, request);
	} while (sign_quote(wallet, quotes, tx, &result));

	return result;
}

int quotes_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct quotes quotes = quotes_read(wallet);
	uint64_t request;
	struct result result = quotes_send(wallet, &quotes, tx, &request);

	return wallet_finish(wallet, tx, request, &result);
}

bool quote_ask(struct wallet *wallet, const struct perch_tx *tx, size_t index,
	struct perch_outcome *out)
{
	return quote_request(wallet, tx, index, out) && out->has_quote;
}
