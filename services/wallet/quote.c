/* wallet/quote.c -- see quote.h. */
#include "quote.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include <perch/policy.h>

#include "contract/contract.h"
#include "plan/plan.h"

enum { ASK_POLL_MS = 250 };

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

const char *quotes_verdict_text(
	const struct wallet *wallet, enum quote_verdict verdict)
{
	switch (verdict) {
	case QUOTE_AGREED:
		break;
	case QUOTE_OTHER_CURRENCY:
		return wallet_localize(wallet,
			"the price and your limit are in different currencies "
			"(a limit without a currency is in yen); give the "
			"limit in the port's currency, like 500EUR, or like "
			"500any if the ports use different currencies");
	case QUOTE_ABOVE_PRICE:
		if (wallet_text(wallet, "max-price") == NULL)
			return wallet_localize(wallet,
				"no price limit is set, so nothing has "
				"changed; if you agree to the price, "
				"give it as --max-price");
		return wallet_localize(wallet,
			"the price is above --max-price; raise "
			"--max-price, or choose another slot");
	case QUOTE_ABOVE_HOURLY:
		return wallet_localize(wallet,
			"an overstay would cost more than your limit; if you "
			"agree to the hourly rate, give it as --max-hourly");
	case QUOTE_RISEN:
		return wallet_localize(wallet,
			"the price or the notice period has increased since "
			"the quote, so nothing has changed; if you agree to "
			"the new terms, run the command again");
	case QUOTE_DECLINED:
		return wallet_localize(wallet, "you have not agreed to the "
					       "price, so nothing has changed");
	case QUOTE_MISSING:
		return wallet_localize(wallet,
			"the evaluator did not return the price of the "
			"turnaround, so nothing has changed; try again");
	}
	return NULL;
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

bool quotes_ask_user(const struct wallet *wallet)
{
	struct pollfd inputs[] = {
		{STDIN_FILENO, POLLIN}, {wallet->signals, POLLIN}};
	char line[64] = "";

	tcflush(STDIN_FILENO, TCIFLUSH);
	fputs(wallet_localize(wallet, "Agree to this price and sign? [y/N] "),
		stderr);
	fflush(stderr);

	int ready;
	do
		ready = poll(inputs, 2, ASK_POLL_MS);
	while (ready == 0 && (wallet->may_wait == NULL ||
				     wallet->may_wait(wallet->next_context)));

	return ready > 0 && inputs[1].revents == 0 &&
	       read(STDIN_FILENO, line, sizeof(line) - 1) > 0 &&
	       (strcasecmp(line, "y\n") == 0 || strcasecmp(line, "yes\n") == 0);
}

struct judging {
	const struct wallet *wallet;
	const struct quotes *quotes;
};

/* Show a quote, and ask the user unless a limit applies. */
static bool on_quote(void *context, const struct perch_outcome *quote)
{
	const struct judging *self = context;
	bool must_ask = quotes_must_ask(self->wallet, self->quotes);

	if (!self->wallet->json || must_ask)
		quote_print(self->wallet, stderr, quote);
	return !must_ask || quotes_ask_user(self->wallet);
}

/* ---- sending ---- */

static struct result refused_turnaround(const struct wallet *wallet,
	const struct quotes *quotes, const struct perch_outcome *quote)
{
	if (quotes->verdict != QUOTE_MISSING && !wallet->json &&
		!quotes_must_ask(wallet, quotes))
		quote_print(wallet, stderr, quote);
	return (struct result){.exit_code = EXIT_REFUSED,
		.reason = perch_refusal_name(REFUSAL_PRICE),
		.text = quotes_verdict_text(wallet, quotes->verdict)};
}

/* Add the signed quotes to a result, or why its quote is not signed. */
static struct result with_quotes(const struct wallet *wallet,
	const struct quotes *quotes, struct result result)
{
	result.quotes = quotes->agreed;
	if (!quotes->was_refused)
		return result;

	if (quotes->verdict != QUOTE_AGREED)
		result.text = quotes_verdict_text(wallet, quotes->verdict);
	if (!quotes->agreed[quotes_find(result.tx_status)].has_quote)
		result.quotes = NULL;
	return result;
}

static struct result refused_dry_run(
	const struct wallet *wallet, const struct perch_tx *tx)
{
	return (struct result){.id = tx->id,
		.exit_code = EXIT_REFUSED,
		.reason = perch_refusal_name(REFUSAL_PRICE),
		.text = perch_refusal_text(
			REFUSAL_PRICE, wallet_language(wallet)),
		.tx_status = &wallet->receipt.status,
		.not_sent = true};
}

struct result quotes_send(
	struct wallet *wallet, struct quotes *quotes, struct perch_tx *tx)
{
	struct quote_judge judge = {
		on_quote, &(struct judging){wallet, quotes}};
	struct perch_outcome turnaround;
	struct result result;
	bool has_price = false;

	if (!quotes_begin(wallet_call(wallet), quotes, judge, tx, &turnaround))
		return refused_turnaround(wallet, quotes, &turnaround);

	if (!wallet->is_dry_run && !quotes->is_in_air) {
		has_price = wallet_has_evaluator(wallet) &&
			    quotes_sign_ahead(wallet_call(wallet), quotes,
				    judge, tx, &wallet->receipt);
		if (quotes->was_refused)
			return with_quotes(
				wallet, quotes, refused_dry_run(wallet, tx));
		if (wallet_has_signal(wallet))
			return (struct result){.id = tx->id,
				.exit_code = EXIT_UNKNOWN,
				.reason = "interrupted",
				.text = wallet_localize(wallet,
					"interrupted; nothing was sent"),
				.not_sent = true};
	}

	/* Only a receipt shows whether the ledger has accepted a price. */
	if (wallet->wait < PERCH_ORDERED &&
		(has_price || quotes->max_price > 0))
		wallet->wait = PERCH_ORDERED;

	do {
		if (wallet->will_send != NULL)
			wallet->will_send(wallet->next_context, tx);
		result = wallet_send(wallet, tx);
	} while (result.tx_status != NULL &&
		 quotes_sign(quotes, judge, tx, result.tx_status));

	return with_quotes(wallet, quotes, result);
}

int quotes_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct quotes quotes = quotes_read(wallet);
	struct result result = quotes_send(wallet, &quotes, tx);

	return wallet_finish(wallet, tx, &result);
}

bool quote_ask(struct wallet *wallet, const struct perch_tx *tx, size_t index,
	struct perch_outcome *out)
{
	return perch_read_quote(wallet_call(wallet), tx, index, out) &&
	       out->has_quote;
}
