/* wallet/commands/import_schedule.c -- `import-schedule`: book the flights of a
 * CSV file, each as `pair` would.
 */
#include "wallet/import/plan.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "wallet/policy.h"

static const struct setting own[] = {
	SETTING_IMPORT_DRY_RUN,
	{"carried-away", NULL,
		"people move the aircraft between the flights: allow any pad, "
		"and hold none"},
	{"max-price", "AMOUNT",
		"pay at most this for all new flights together, like 5000 or "
		"5000JPY (default: ask on a terminal, else pay nothing)"},
	{"max-hourly", "AMOUNT",
		"pay at most this for an hour of overstay (default: the rate "
		"of --max-price)"},
	{0},
};

/* ---- reading ---- */

/* Each port is asked for once, and keeps its address. */
static const struct schedule_port *on_port(void *context, const char *name)
{
	static struct cached_port {
		struct schedule_port port;
		struct cached_port *next;
	} * cache;
	struct import *import = context;
	struct perch *client = import->wallet->client;
	struct perch_event event;
	uint64_t request;

	for (struct cached_port *at = cache; at != NULL; at = at->next) {
		if (strcmp(at->port.record.name, name) == 0)
			return &at->port;
	}
	if (!import_is_name(name) ||
		!import_await(import,
			perch_timetable(client, name, perch_now(), &request),
			&request, &event))
		return NULL;

	struct cached_port *added = malloc(sizeof(*added));
	CHECK(added != NULL);
	*added = (struct cached_port){{event.timetable->port}, cache};
	cache = added;

	import_require(import,
		import_await(import, perch_ask_policy(client, name, &request),
			&request, &event));
	added->port.clock = policy_local_time(&event.policy->policy);
	if (!event.policy->policy.has_local_time) {
		char text[300];

		snprintf(text, sizeof(text),
			wallet_localize(import->wallet,
				"%s has no local time, so its "
				"times are read as UTC"),
			name);
		import_warn(import, text);
	}
	return &added->port;
}

static void read_legs(struct import_plan *plan)
{
	static struct schedule schedule;

	schedule.find_port = on_port;
	schedule_read(&schedule, &plan->import.sheet, plan->import.bytes);
	plan->count = schedule.count;
	plan->legs = calloc(schedule.count + 1, sizeof(*plan->legs));
	CHECK(plan->legs != NULL);

	for (size_t i = 0; i < schedule.count; i++) {
		struct import_leg *leg = &plan->legs[i];

		leg->flight = &schedule.flights[i];
		for (size_t k = 0; k < 2; k++) {
			leg->ports[k] = on_port(
				&plan->import, leg->flight->halves[k].port);
			import_require(&plan->import, leg->ports[k] != NULL);
		}
	}
}

/* ---- prices ---- */

static uint64_t cost_of(const struct perch_outcome *quote)
{
	return quote->has_quote ? quote->price + quote->forfeit : 0;
}

/* Return a quote with the price that it adds. */
static struct perch_outcome quote_at(
	const struct import_plan *plan, size_t index)
{
	const struct import_leg *leg = &plan->legs[index / LEG_OPS_MAX];
	struct perch_outcome quote = leg->quotes[index % LEG_OPS_MAX];

	quote.price -= leg->paid[index % LEG_OPS_MAX];
	return quote;
}

/* Print the sum in a quote's currency, unless an earlier quote has that. */
static void print_total(const struct import_plan *plan, size_t index)
{
	const struct wallet *wallet = plan->import.wallet;
	const struct perch_outcome first = quote_at(plan, index);
	const char *currency = first.currency;
	uint64_t sum = 0;

	for (size_t i = 0; i < plan->count * LEG_OPS_MAX; i++) {
		const struct perch_outcome quote = quote_at(plan, i);

		if (!quote.has_quote || strcmp(quote.currency, currency) != 0)
			continue;
		if (i < index)
			return;
		sum += cost_of(&quote);
	}

	if (wallet->json) {
		struct json json = wallet_json();

		json_text(&json, "event", "total");
		json_number(&json, "price", (int64_t)sum);
		json_text(&json, "currency", currency);
		wallet_json_print(&json);
	}
	if (!wallet->json || quotes_would_ask(wallet))
		fprintf(quotes_would_ask(wallet) ? stderr : stdout,
			wallet_localize(wallet, "Price of all new flights and "
						"their stops: %llu %s\n"),
			(unsigned long long)sum, currency);
	fflush(stdout);
}

/* Return why the user does not agree to the plan's prices, or NULL. Their sum
 * becomes limits->spent. */
static const char *agree(const struct import_plan *plan, struct quotes *limits)
{
	const struct wallet *wallet = plan->import.wallet;
	const char *why = NULL;
	bool has_price = false;

	for (size_t i = 0; i < plan->count * LEG_OPS_MAX; i++) {
		const struct perch_outcome quote = quote_at(plan, i);

		if (!quote.has_quote)
			continue;
		has_price = true;
		print_total(plan, i);
		if (why == NULL)
			why = quotes_check_limits(wallet, limits, 0, &quote);
		limits->spent += cost_of(&quote);
	}

	if (why != NULL || !has_price || limits->has_max_price ||
		wallet->is_dry_run)
		return why;
	if (!quotes_would_ask(wallet))
		return wallet_localize(wallet,
			"these flights have a price, so nothing has changed; "
			"if you agree, give it as --max-price");
	return quotes_ask_user(wallet, limits)
		       ? NULL
		       : wallet_localize(wallet,
				 "you have not agreed to the price, so "
				 "nothing has changed");
}

/* Let a leg's transaction sign the quotes of its dry run, and no worse ones. */
static void limit_to_plan(struct quotes *out, const struct import_leg *leg)
{
	*out = (struct quotes){.has_max_price = true, .has_max_hourly = true};
	for (size_t i = 0; i < LEG_OPS_MAX; i++) {
		out->agreed[i] = leg->quotes[i];
		out->max_price += cost_of(&leg->quotes[i]);
		if (leg->quotes[i].hourly > out->max_hourly)
			out->max_hourly = leg->quotes[i].hourly;
	}
}

/* ---- booking ---- */

/* A price can depend on the traffic, which the earlier rows have raised. Such a
 * rise may use what the plan leaves of --max-price. */
static struct result send_leg(struct wallet *wallet, struct quotes *limits,
	const struct perch_tx *unpriced, const struct import_leg *leg)
{
	static struct quotes quotes;
	static struct perch_tx tx;
	uint64_t request;

	tx = *unpriced;
	limit_to_plan(&quotes, leg);
	struct result result = turnaround_send(wallet, &quotes, &tx, &request);
	if (!quotes.was_refused)
		return result;
	if (!limits->has_max_price) {
		result.text = wallet_localize(wallet,
			"the price or the notice has risen since the "
			"quote, so nothing has changed; if you agree "
			"to the new one, run the command again");
		return result;
	}

	/* The new quotes replace the leg's old ones, and the price of a stop
	 * that it amends. An earlier run may have paid for that stop. */
	for (size_t i = 0; i < LEG_OPS_MAX; i++) {
		uint64_t old = cost_of(&leg->quotes[i]);

		if (i >= tx.op_count || tx.ops[i].kind != PERCH_OP_AMEND)
			old -= leg->paid[i];
		limits->spent -= old < limits->spent ? old : limits->spent;
	}
	quotes = *limits;
	tx = *unpriced;
	tx.id = perch_id_random();
	result = turnaround_send(wallet, &quotes, &tx, &request);
	for (size_t i = 0; i < LEG_OPS_MAX; i++)
		limits->spent += cost_of(&quotes.agreed[i]);
	return result;
}

static int book_leg(struct import *import, struct quotes *limits,
	const struct import_leg *leg)
{
	static struct perch_tx tx;
	struct wallet *wallet = import->wallet;
	struct planned_flight flight = plan_flight_of(leg);
	const struct perch_reserve *halves = flight.halves;

	import->sheet.row = leg->flight->row;
	import_catch_up(import);
	import_require(
		import, stops_find(wallet, &flight.stops, halves[0].aircraft,
				halves[0].start, halves[1].end, NULL));
	/* Protocol version 1 would grant it. */
	if (flight.stops.is_busy)
		return import_report(
			import, &(struct result){.exit_code = EXIT_REFUSED,
					.reason = "aircraft_busy",
					.text = wallet_localize(wallet,
						"the aircraft has another leg "
						"at that time")});
	if (leg->next != NULL)
		flight.stops.after.exists = false;

	perch_tx_start(&tx, PERCH_ALL);
	int code = turnaround_book(wallet, &tx, &flight);
	if (code != EXIT_GRANTED)
		return code;

	struct result result = send_leg(wallet, limits, &tx, leg);
	return import_report(import, &result);
}

static void on_warning(void *import, const char *text)
{
	if (import != NULL)
		import_warn(import, text);
}

static int run_command(struct wallet *wallet)
{
	static struct import_plan plan;
	struct import *import = &plan.import;
	struct quotes limits = quotes_read(wallet);
	int code = EXIT_GRANTED;

	/* Without its wrong rows, an aircraft's day would have false gaps. */
	import_open(import, wallet, SCHEDULE_BYTES_MAX);
	read_legs(&plan);
	if (import->sheet.mistakes > 0)
		return import_close(import, EXIT_REFUSED);

	turnaround_redirect(on_warning, import);
	plan_drop_existing(&plan);
	plan_pads(&plan);
	plan_try(&plan);
	if (import->sheet.mistakes > 0)
		return import_close(import, EXIT_REFUSED);

	const char *why = agree(&plan, &limits);
	if (why != NULL)
		code = wallet_print_error(wallet, EXIT_REFUSED, "price", why);

	/* The dry run has printed the warnings. */
	turnaround_redirect(on_warning, NULL);
	for (size_t i = 0;
		i < plan.count && code == EXIT_GRANTED && !wallet->is_dry_run;
		i++)
		code = book_leg(import, &limits, &plan.legs[i]);
	return import_close(import, code);
}

const struct command command_import_schedule = {
	.name = "import-schedule",
	.group = GROUP_RESERVE,
	.summary = "book the flights of a CSV file",
	.doc = "Book the flights of a CSV file. Its headings are aircraft, "
	       "date, from, departure, to and arrival, and optionally "
	       "from_pad, to_pad and slot (minutes). Times are on each port's "
	       "own clock. As with `pair`, an aircraft keeps its pad between "
	       "two legs. If a row has a mistake, nothing is booked. A second "
	       "run skips the flights that are booked, moved or flown. "
	       "run/docs/reference/files.md has the details.",
	.words = "FILE",
	.examples = "  perch-wallet import-schedule monday.csv --dry-run "
		    "--config alice.conf\n"
		    "  perch-wallet import-schedule monday.csv --max-price "
		    "12000JPY \\\n"
		    "      --config alice.conf",
	.settings = own,
	.run = run_command,
};
