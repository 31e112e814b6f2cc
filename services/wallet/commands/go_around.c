/* wallet/commands/go_around.c -- `go-around`: give an arrival that cannot land
 * now another slot.
 *
 * Only the operator moves an aircraft. For the port's staff, the command stops
 * the landing's pad instead.
 */
#include "wallet/quote.h"

#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "wallet/ledger/diversion.h"
#include "wallet/lookup.h"
#include "wallet/staff.h"
#include "wallet/steps.h"

enum { DEFAULT_FROM_MS = 60000, DEFAULT_FOR_MS = 5 * 60000 };

static const struct setting own[] = {
	{"to", "PORT/PAD",
		"take this pad's first free slot, as `places` lists it; "
		"replaces --port, --pad, --from and --for, and needs an "
		"evaluator"},
	{"port", "NAME", "port to land at (default: the alternate)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"from", "TIME",
		"start of the new window: +1m (default) or "
		"2026-01-31T08:30:00Z"},
	{"for", "DURATION",
		"length of the new window, up to 15m (default: 5m)"},
	{"max-price", "AMOUNT",
		"pay at most this much extra for the go-around, with its "
		"currency: 500JPY (default: 0)"},
	{"max-hourly", "AMOUNT",
		"pay at most this per hour at a port that you have not booked "
		"(default: --max-price)"},
	{"seen-version", "N",
		"the landing's version that you have seen; refuse if the "
		"current version differs (default: read the version now)"},
	{0},
};

/* The ledger would ignore such a window, and break off the landing all the
 * same. */
static void check_window(
	const struct wallet *wallet, int64_t start, int64_t end)
{
	if (end <= start || end - start > EMERGENCY_MS)
		wallet_refuse(wallet, "--for",
			"the window of a go-around must be longer than 0s, and "
			"at most 15m; correct --for");
	if (end > perch_now() + GO_AROUND_MS_MAX)
		wallet_refuse(wallet, "--from --for",
			"the window of a go-around must end within 30m from "
			"now; give an earlier --from or a shorter --for");
}

static void read_window(struct wallet *wallet, struct perch_place *op)
{
	int64_t start = wallet_start(wallet, "from");
	int64_t length_ms = wallet_duration(wallet, "for");

	op->port = wallet_text(wallet, "port");
	op->pad = wallet_text(wallet, "pad");
	if (wallet_text(wallet, "to") != NULL &&
		(op->port != NULL || op->pad != NULL || start >= 0 ||
			length_ms >= 0))
		wallet_refuse(wallet, "--to",
			"this option chooses the slot automatically; leave out "
			"--port, --pad, --from and --for");

	op->start = start >= 0 ? start : perch_now() + DEFAULT_FROM_MS;
	op->end = op->start + (length_ms >= 0 ? length_ms : DEFAULT_FOR_MS);
	if (op->port != NULL)
		check_window(wallet, op->start, op->end);
}

static struct perch_price_limit read_limit(const struct wallet *wallet)
{
	struct quotes quotes = quotes_read_in_air(wallet);
	struct perch_price_limit limit = {quotes.max_price,
		quotes.has_max_hourly ? quotes.max_hourly : quotes.max_price};

	memcpy(limit.currency, quotes.currency, sizeof(limit.currency));
	return limit;
}

/* The ledger applies a limit only to a price in exactly its currency, so 500
 * and 500any need one. `likely`: that of the new place if it is known, or else
 * that of the landing, or NULL. */
static void settle_currency(struct perch_price_limit *limit, const char *likely)
{
	if (likely == NULL || !plan_limit_applies(limit->currency, likely))
		likely = "JPY";
	if (plan_limit_applies(limit->currency, likely))
		snprintf(
			limit->currency, sizeof(limit->currency), "%s", likely);
}

static const char *currency_of(const struct perch_reservation *landing)
{
	return landing->terms_count > 0 && landing->terms->rate_count > 0
		       ? landing->terms->rate->currency
		       : NULL;
}

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int find_window(struct wallet *wallet, struct perch_place *op,
	const struct wallet_place *to, struct sighting *seen,
	struct perch_price_limit *limit)
{
	static struct place_list list;
	char why[PLAN_TEXT_SIZE], text[2 * PLAN_TEXT_SIZE];
	int code = diversion_list(wallet, &list, &seen->reservation.id, to);

	if (code != EXIT_GRANTED)
		return code;

	const struct landing_place *place =
		list.count > 0 ? list.places[0] : NULL;
	if (place == NULL || place->status != PLACE_FREE) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"nothing was sent, so the landing is "
				"unchanged; see `perch-wallet places`. %s"),
			place != NULL ? place_remark_text(why, &list, place)
				      : wallet_localize(
						wallet, "No such pad exists."));
		return wallet_print_error(
			wallet, EXIT_REFUSED, "no_place", text);
	}

	if (!wallet->json)
		diversion_print(wallet, &list, place);
	if (place->price.price > 0 && wallet_text(wallet, "max-price") == NULL)
		fputs(wallet_localize(wallet,
			      "Without --max-price, the ledger may count this "
			      "go-around as an emergency.\n"),
			stderr);

	settle_currency(limit, place->has_price ? place->price.currency : NULL);
	*seen = (struct sighting){SIGHTING_FRESH, list.question.landing};
	*op = (struct perch_place){to->port, to->pad, place->start, place->end};
	return EXIT_GRANTED;
}

/* No rule refuses a go-around, so its receipt names none. */
static void explain(struct wallet *wallet, const struct perch_place *op,
	const struct perch_outcome *granted)
{
	if (granted->state == PERCH_CONTINGENT)
		wallet->granted = wallet_localize(wallet,
			"the landing is aborted, and has no window; "
			"request a clearance for this pad, or choose "
			"another pad from `perch-wallet places`");

	if (op->port != NULL &&
		(granted->end < op->end || granted->start < op->start ||
			strcmp(granted->port, op->port) != 0 ||
			strcmp(granted->pad, op->pad) != 0))
		fprintf(stderr,
			wallet_localize(wallet,
				"The landing keeps its old slot. Either the "
				"requested window is not free, or a rule "
				"forbids it (see `perch-wallet rules %s`), or "
				"the landing has already moved in the last 2 "
				"minutes.\n"),
			op->port);
}

static void explain_refusal(const struct wallet *wallet, struct result *result)
{
	if (strcmp(result->reason, "version") == 0)
		result->text = wallet_localize(wallet,
			"the landing has moved or changed, or has an "
			"emergency, which a go-around would end. To go around "
			"anyway, repeat the command with --seen-version");
	if (strcmp(result->reason, "role") == 0 && result->tx_status != NULL)
		result->text = wallet_localize(wallet,
			"only the aircraft's operator can order a go-around. "
			"The port's staff can run `stop-pad`, and the "
			"authority can run `close-pad`");
}

static int send_go_around(struct wallet *wallet, struct sighting *seen,
	const struct perch_place *op, const struct perch_price_limit *limit,
	int64_t began)
{
	struct exchange *step = step_begin(wallet);

	/* The booking has signed the price of the alternate. */
	if (exchange_go_around(
		    step, seen, op, op->port != NULL ? limit : NULL, began))
		explain(wallet, op, &step->granted);
	else if (step_result(step) != NULL)
		explain_refusal(wallet, step_result(step));
	return step_finish(step);
}

static int run_command(struct wallet *wallet)
{
	int64_t began = perch_now();
	struct perch_price_limit limit = read_limit(wallet);
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct wallet_place to = wallet_place(wallet, "to");
	bool is_from_list = to.port[0] != '\0';
	struct sighting seen = {.reservation.id = id};
	struct perch_reservation landing;
	struct perch_place op;
	struct perch_tx tx;

	read_window(wallet, &op);
	step_check_place(wallet, &op);
	step_read_version(wallet, &seen); /* exits if it is wrong */

	wallet_open(wallet,
		NEED_NODES | NEED_KEY | (is_from_list ? NEED_EVALUATOR : 0u));
	bool is_read = lookup_quickly(wallet, &id, &landing, STAFF_LOOKUP_MS);
	bool stops =
		is_read && landing.state < PERCH_RELEASED &&
		!company_has_key(&wallet->company, &landing.operator_key) &&
		staff_has_key(wallet);
	/* Keep the user's id, because this answer has no proof. */
	landing.id = id;
	if (is_read)
		seen = (struct sighting){SIGHTING_FRESH, landing};

	int code = is_from_list && !stops
			   ? find_window(wallet, &op, &to, &seen, &limit)
			   : wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (stops) {
		staff_write_stop(wallet, &tx, &landing, "landing sent around");
		return wallet_submit(wallet, &tx);
	}

	if (!is_from_list)
		settle_currency(&limit, currency_of(&seen.reservation));
	step_read_version(wallet, &seen);
	return send_go_around(wallet, &seen, &op, &limit, began);
}

const struct command command_go_around = {
	.name = "go-around",
	.group = GROUP_FLY,
	.summary = "abort a landing, and get another slot",
	.doc = "Abort a landing. ID is the id of the landing. The aircraft "
	       "gets the slot given by --to, or by --port and --pad; without "
	       "these options, it gets its alternate. The new slot lasts 15 "
	       "minutes at most, and ends within 30 minutes. If the slot is "
	       "not free, or the port's rules forbid it, the aircraft keeps "
	       "its old slot. In either case, the controller's order to the "
	       "pad ends, and the aircraft may land only after a new "
	       "`request-clearance`. A go-around is never refused because of "
	       "its price: it costs at most the amount that you signed with "
	       "the booking, or that you give as --max-price. If that amount "
	       "is less than the price, the ledger counts the go-around as an "
	       "emergency. With --to, nothing is sent if that pad has no free "
	       "slot. A go-around ends an emergency, but is refused if the "
	       "emergency was declared after this command started. If the port "
	       "has reported a landing without identifying the aircraft, a "
	       "go-around recalls that landing: the aircraft counts as in the "
	       "air again. If an aircraft has taken off without a clearance, "
	       "run `request-clearance` for its landing first. If the port's "
	       "staff sign the command, it does not move the landing, but "
	       "stops the landing's pad until they run `release-pad`.",
	.words = "ID",
	.examples = "  perch-wallet go-around 5f0c... --to haneda/B\n"
		    "  perch-wallet go-around 5f0c... --port haneda --pad B "
		    "--from +2m --for 5m",
	.settings = own,
	.granted = N_("the aircraft has a slot to land in; request a clearance "
		      "again"),
	.run = run_command,
};
