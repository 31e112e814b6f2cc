/* wallet/print/quote.c -- print quotes, and the terms of a reservation. */
#include "wallet/quote.h"

#include <inttypes.h>

#include "config/duration.h"
#include "monitor/describe.h"
#include "plan/plan.h"
#include "service/output.h"

enum { MONEY_SIZE = 32 };

static const char *money(
	char out[MONEY_SIZE], uint64_t amount, const char *unit)
{
	snprintf(out, MONEY_SIZE, "%" PRIu64 "%s%s", amount,
		unit[0] != '\0' ? " " : "", unit);
	return out;
}

void quote_print_notice(const struct wallet *wallet, FILE *out, int64_t notice)
{
	char time[32];

	if (notice > 0)
		fprintf(out,
			wallet_localize(wallet,
				"    cancelling is free for any part of the "
				"window that is at least %s ahead\n"),
			duration_format(time, notice));
	else
		fputs(wallet_localize(wallet,
			      "    cancelling is free until the start\n"),
			out);
}

void quote_print(const struct wallet *wallet, FILE *out,
	const struct perch_outcome *quote)
{
	char amount[MONEY_SIZE];

	fprintf(out, wallet_localize(wallet, "  quote for %s %s: %s\n"),
		quote->port, quote->pad,
		money(amount, quote->price, quote->currency));
	if (quote->forfeit > 0)
		fprintf(out,
			wallet_localize(wallet,
				"    and %" PRIu64 " for the old window, which "
				"is released too late to be free of charge\n"),
			quote->forfeit);
	quote_print_rates(wallet, out, quote);
}

bool quote_has_amount(const struct perch_outcome *quote)
{
	return quote->price > 0 || quote->hourly > 0 || quote->forfeit > 0 ||
	       quote->alternate_price > 0 || quote->alternate_hourly > 0;
}

void quote_print_rates(const struct wallet *wallet, FILE *out,
	const struct perch_outcome *quote)
{
	char amount[MONEY_SIZE], hourly[MONEY_SIZE], time[32];

	quote_print_notice(wallet, out, quote->notice);
	if (quote->hourly > 0)
		fprintf(out,
			wallet_localize(wallet, "    an overstay costs up to "
						"%s an hour, for %s at most\n"),
			money(hourly, quote->hourly, quote->currency),
			duration_format(time, quote->overstay));

	if (quote->alternate_price + quote->alternate_hourly > 0)
		fprintf(out,
			wallet_localize(wallet, "    at the alternate: %s, and "
						"up to %s an hour\n"),
			money(amount, quote->alternate_price,
				quote->alternate_currency),
			money(hourly, quote->alternate_hourly,
				quote->alternate_currency));
}

void quote_print_terms(
	const struct wallet *wallet, const struct perch_reservation *r)
{
	const struct perch_terms *terms = r->terms;
	char amount[MONEY_SIZE];

	if (r->terms_count > 0 && terms->rate_count > 0)
		output_line("    %s %s", wallet_localize(wallet, "price:"),
			money(amount, terms->due + terms->added,
				terms->rate[0].currency));
}

void quote_json_cost(struct json *json, const struct plan_cost *cost)
{
	json_array(json, "cost");
	for (size_t i = 0; i < cost->count; i++) {
		json_object(json, NULL);
		json_number(json, "more", cost->sums[i].more);
		json_number(json, "fees", (int64_t)cost->sums[i].fees);
		json_text(json, "currency", cost->sums[i].currency);
		json_end(json);
	}
	json_end(json);
}

void quote_json_signed(struct json *json, const struct result *result)
{
	const struct perch_outcome *quotes = result->quotes;
	bool has_any = false;

	for (size_t i = 0; quotes != NULL && i < QUOTES_MAX; i++)
		has_any |= quotes[i].has_quote;
	if (!has_any)
		return;
	json_array(json, "signed");
	for (size_t i = 0; i < QUOTES_MAX; i++) {
		if (quotes[i].has_quote)
			describe_quote(json, NULL, &quotes[i]);
	}
	json_end(json);
}
