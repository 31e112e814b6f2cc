/* wallet/commands/go_around.c -- `go-around`: give an arrival that cannot land
 * now another slot.
 */
#include "wallet/quote.h"

#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "ledger/seen_version.h"
#include "wallet/ledger/diversion.h"
#include "wallet/values.h"

enum { DEFAULT_FROM_MS = 60000, DEFAULT_FOR_MS = 5 * 60000 };

static const struct setting own[] = {
	{"to", "PORT/PAD",
		"take this pad's first free slot, as `places` lists it, in "
		"place of --port, --pad, --from and --for; needs an evaluator"},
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
	{0},
};

/* The ledger would ignore such a window, and break off the landing all the
 * same. */
static void check_window(
	const struct wallet *wallet, int64_t start, int64_t end)
{
	if (end <= start || end - start > EMERGENCY_MS)
		wallet_refuse(wallet, "--for",
			"the window of a go-around lasts up to 15m; give a "
			"shorter one, longer than 0s");
	if (end > perch_now() + GO_AROUND_MS_MAX)
		wallet_refuse(wallet, "--from --for",
			"the window of a go-around must end within 30m from "
			"now; give an earlier --from or a shorter --for");
}

static void read_window(struct wallet *wallet, struct perch_go_around *op)
{
	int64_t start = wallet_time(wallet, "from");
	int64_t length_ms = wallet_duration(wallet, "for");

	op->port = wallet_text(wallet, "port");
	op->pad = wallet_text(wallet, "pad");
	if (wallet_text(wallet, "to") != NULL &&
		(op->port != NULL || op->pad != NULL || start >= 0 ||
			length_ms >= 0))
		wallet_refuse(wallet, "--to",
			"this chooses the slot; leave out --port, --pad, "
			"--from and --for");

	op->start = start >= 0 ? start : perch_now() + DEFAULT_FROM_MS;
	op->end = op->start + (length_ms >= 0 ? length_ms : DEFAULT_FOR_MS);
	if (op->port != NULL)
		check_window(wallet, op->start, op->end);
}

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int find_window(struct wallet *wallet, struct perch_go_around *op,
	const struct wallet_place *to)
{
	static struct place_list list;
	char why[PLAN_TEXT_SIZE], text[2 * PLAN_TEXT_SIZE];
	int code = diversion_list(wallet, &list, op->reservation, to);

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

	*op = (struct perch_go_around){&list.question.landing.id, to->port,
		to->pad, place->start, place->end};
	return EXIT_GRANTED;
}

/* No rule refuses a go-around, so its receipt names none. */
static void explain(struct wallet *wallet, const struct perch_go_around *op,
	const struct perch_outcome *granted)
{

	if (granted->state == PERCH_CONTINGENT)
		wallet->granted = wallet_localize(wallet,
			"contingent: do not land; when the port has given the "
			"aircraft a new window, request a clearance again");

	if (op->port != NULL && (granted->start != op->start ||
					strcmp(granted->port, op->port) != 0 ||
					strcmp(granted->pad, op->pad) != 0))
		fprintf(stderr,
			wallet_localize(wallet,
				"The window that you named is not "
				"free, or a rule forbids it: see "
				"`perch-wallet rules %s`. Or the "
				"landing has already moved in the "
				"last 2 minutes.\n"),
			op->port);
}

/* True if the refusal shows an emergency from before this command. The ledger's
 * time corrects a clock that is behind. */
static bool meets_older_emergency(const struct result *result, int64_t began)
{
	const struct perch_tx_status *status = result->tx_status;

	if (result->exit_code != EXIT_REFUSED || status == NULL ||
		status->ops[0].code != REFUSAL_VERSION)
		return false;

	int64_t behind_ms = status->as_of_time - perch_now();
	return status->ops[0].start <= began + (behind_ms > 0 ? behind_ms : 0);
}

/* The command ends only an emergency that was declared before it began. A query
 * would delay each go-around, so the first try claims to have seen nothing. */
static struct result send_go_around(struct wallet *wallet, struct perch_tx *tx,
	uint64_t *request, int64_t began)
{
	/* Only a receipt permits the second try. */
	if (wallet->wait > PERCH_RECEIVED)
		seen_version_mark(tx->id.bytes, 0);

	struct result result = wallet_send(wallet, tx, request);
	if (!meets_older_emergency(&result, began))
		return result;

	tx->id = perch_id_random();
	seen_version_mark(tx->id.bytes, result.tx_status->ops[0].version);
	return wallet_send(wallet, tx, request);
}

static int run_command(struct wallet *wallet)
{
	int64_t began = perch_now();
	struct quotes quotes = quotes_read_in_air(wallet);
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct wallet_place to = wallet_place(wallet, "to");
	bool is_from_list = to.port[0] != '\0';
	struct perch_go_around op = {&id};
	struct perch_tx tx;
	uint64_t request;

	read_window(wallet, &op);
	if (is_from_list) {
		wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);

		int code = find_window(wallet, &op, &to);
		if (code != EXIT_GRANTED)
			return wallet_close(wallet, code);
	}

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_go_around(&tx, &op) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}
	if (!is_from_list)
		wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (op.port != NULL)
		quotes_sign_in_air(&quotes, &tx);
	/* A later block would give the flight its alternate instead. */
	if (is_from_list && op.start < perch_now() + WALLET_VALID_MS_MAX)
		tx.valid_until =
			earlier_of(op.start, perch_now() + PERCH_VALID_MS);

	struct result result = send_go_around(wallet, &tx, &request, began);
	if (result.exit_code == EXIT_GRANTED && result.tx_status != NULL)
		explain(wallet, &op, &result.tx_status->ops[0]);
	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_go_around = {
	.name = "go-around",
	.group = GROUP_FLY,
	.summary = "abort a landing, and get another slot",
	.doc = "Abort a landing. ID is the id of the landing. The aircraft "
	       "gets the slot that --to, or --port and --pad name, or else the "
	       "reservation's alternate. That slot lasts 15 minutes at most, "
	       "and ends within 30 minutes. If neither is free and permitted "
	       "by the port's rules, the aircraft keeps its old slot, and the "
	       "reservation becomes contingent, until the port's controller "
	       "gives it a new window. No rule "
	       "then refuses a slot at the same port that ends within 15 "
	       "minutes. In each case, the pad's order ends, and the aircraft "
	       "may land only after a new `request-clearance`. A go-around is "
	       "never refused for its price: it costs "
	       "at most what you have signed with the booking, or give as "
	       "--max-price. If that is less than the price, the ledger counts "
	       "an emergency. With --to, nothing is sent if that pad has no "
	       "free slot. A go-around ends an emergency. In protocol version "
	       "3, it is refused if the emergency was declared after this "
	       "command began.",
	.words = "ID",
	.examples = "  perch-wallet go-around 5f0c... --to haneda/B --config "
		    "alice.conf\n"
		    "  perch-wallet go-around 5f0c... --port haneda --pad B "
		    "--from +2m --for 5m \\\n"
		    "      --config alice.conf",
	.settings = own,
	.granted = N_("the aircraft has a slot to land in; request a clearance "
		      "again"),
	.run = run_command,
};
