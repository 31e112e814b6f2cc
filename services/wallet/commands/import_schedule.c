/* wallet/commands/import_schedule.c -- `import-schedule`: book the flights of a
 * CSV file, each as `pair` would.
 */
#include "wallet/import/flights.h"

#include "plan/grow.h"

static const struct setting own[] = {
	SETTING_IMPORT_DRY_RUN,
	{"changed", "ACTION",
		"what to do with a row that differs from its booked flight: "
		"apply changes the flight, keep leaves it unchanged, and add "
		"books the row as an additional flight, or books a cancelled "
		"flight again (default: keep, but a different departure, port "
		"or aircraft is an error)"},
	{"date-order", "ORDER",
		"the order of day, month and year in dates like 1/4/27: dmy, "
		"mdy or ymd (default: the only order that fits all dates of "
		"the file)"},
	SETTINGS_STOPS,
	{"max-price", "AMOUNT",
		"pay at most this for all new flights together, like 5000JPY; "
		"the default currency is yen (default: ask if run on a "
		"terminal, otherwise pay nothing)"},
	{"max-hourly", "AMOUNT",
		"pay at most this for an hour of overstay (default: the rate "
		"of --max-price)"},
	{0},
};

/* ---- reading ---- */

static enum plan_changes read_changes(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "changed");

	if (text == NULL)
		return PLAN_ASK;
	if (strcmp(text, "apply") == 0)
		return PLAN_APPLY;
	if (strcmp(text, "keep") == 0)
		return PLAN_KEEP;
	if (strcmp(text, "add") != 0)
		wallet_refuse_value(
			wallet, "changed", N_("expected apply, keep or add"));
	return PLAN_ADD;
}

static enum sheet_date_order read_date_order(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "date-order");
	enum sheet_date_order order = SHEET_ANY_ORDER;

	if (text != NULL && !sheet_date_order_parse(&order, text))
		wallet_refuse_value(
			wallet, "date-order", N_("expected dmy, mdy or ymd"));
	return order;
}

static const struct schedule_port *on_port(void *context, const char *name)
{
	struct flight_import *self = context;
	struct fetcher *fetch = &self->planning.fetch;
	struct fetched_port *found =
		import_is_name(name) ? fetch_port(fetch, name) : NULL;
	char text[300];

	import_require(&self->import, !fetch->has_failed);
	if (found == NULL)
		return NULL;

	if (found->lacks_clock) {
		found->lacks_clock = false; /* one warning is enough */
		snprintf(text, sizeof(text),
			wallet_localize(self->import.wallet,
				"%s has no local time, so its "
				"times are read as UTC"),
			name);
		import_warn(&self->import, text);
	}
	return &found->port;
}

struct named_ports {
	struct plan_need *needs;
	size_t count;
};

static const struct schedule_port *on_name(void *context, const char *name)
{
	struct named_ports *names = context;

	for (size_t i = 0; i < names->count; i++) {
		if (strcmp(names->needs[i].name, name) == 0)
			return NULL;
	}
	if (import_is_name(name)) {
		struct plan_need *need = APPEND(names->needs, names->count);

		need->kind = PLAN_NEED_PORT;
		memcpy(need->name, name, strlen(name));
	}
	return NULL;
}

/* Read the file once for its ignored columns and its names of ports, and fetch
 * those ports together. */
static void fetch_ports(struct flight_import *self, struct schedule *schedule)
{
	struct named_ports names = {};
	struct sheet sheet = {.is_japanese = self->import.sheet.is_japanese,
		.context = &names};

	schedule->find_port = on_name;
	schedule_read(schedule, &sheet, self->import.bytes);
	import_list_ignored(&self->import, &sheet);
	fetch_needs(&self->planning.fetch, names.needs, names.count);
	free(names.needs);
}

static struct plan_wish wish_of(const struct schedule_flight *row)
{
	struct plan_wish wish = {.row = row->row};

	memcpy(wish.aircraft, row->aircraft.text, PLAN_NAME_SIZE);
	memcpy(wish.alternate_port, row->alternate.port, PLAN_NAME_SIZE);
	memcpy(wish.alternate_pad, row->alternate.pad, PLAN_NAME_SIZE);
	for (size_t i = 0; i < 2; i++) {
		memcpy(wish.halves[i].port, row->halves[i].port,
			PLAN_NAME_SIZE);
		memcpy(wish.halves[i].pad, row->halves[i].pad, PLAN_NAME_SIZE);
		wish.halves[i].start = row->halves[i].start;
		wish.halves[i].length_ms = row->slot_ms;
	}
	return wish;
}

static void read_rows(struct flight_import *self)
{
	static struct schedule schedule;
	static struct plan_wish wishes[SCHEDULE_FLIGHTS_MAX];

	schedule.dates.chosen = self->date_order;
	fetch_ports(self, &schedule);
	schedule.find_port = on_port;
	schedule_read(&schedule, &self->import.sheet, self->import.bytes);
	for (size_t i = 0; i < schedule.count; i++)
		wishes[i] = wish_of(&schedule.flights[i]);
	self->planning.request.flights = wishes;
	self->planning.request.flight_count = schedule.count;
}

/* ---- booking ---- */

/* True if no later step serves the same row. */
static bool ends_row(const struct plan *plan, size_t step)
{
	for (size_t i = step + 1; i < plan->step_count; i++) {
		if (plan->steps[i].flight == plan->steps[step].flight)
			return false;
	}
	return true;
}

struct row_booking {
	struct flight_import *import;
	size_t tx; /* the first transaction of the batch */
};

static int on_result(void *context, size_t index, const struct result *result)
{
	const struct row_booking *booking = context;
	struct flight_import *self = booking->import;
	const struct plan *plan = &self->planning.plan;
	struct plan_tx steps = plan->txs[booking->tx + index];

	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		bool is_row = flights_select_row(self, plan->steps[i].flight);

		if (result->exit_code != EXIT_GRANTED)
			return import_report(&self->import, result);
		if (is_row && ends_row(plan, i))
			import_report(&self->import, result);
	}
	return EXIT_GRANTED;
}

static int book(struct flight_import *self)
{
	static struct import_batch batch;
	struct planning *planning = &self->planning;
	struct row_booking booking = {self};
	int code = EXIT_GRANTED;

	while (booking.tx < planning->plan.tx_count && code == EXIT_GRANTED) {
		batch.count = IMPORT_BATCH_MAX;
		struct result result =
			planning_check(planning, booking.tx, &batch.count);
		if (result.exit_code != EXIT_GRANTED)
			return on_result(&booking, 0, &result);

		for (size_t i = 0; i < batch.count; i++)
			planning_write_checked(
				planning, &batch.txs[i], booking.tx + i);
		code = import_send(&self->import, &batch, on_result, &booking);
		booking.tx += batch.count;
	}
	return code;
}

static int import_rows(struct flight_import *self)
{
	struct planning *planning = &self->planning;
	const struct wallet *wallet = planning_wallet(planning);

	/* Without its wrong rows, an aircraft's day would have false gaps. */
	read_rows(self);
	if (self->import.sheet.mistakes > 0)
		return EXIT_REFUSED;

	if (!planning_make(planning) || !planning_try(planning) ||
		(planning->plan.obstacle_count == 0 &&
			!planning_quote(planning)))
		return planning_fail(planning);
	flights_report(self);
	if (self->import.sheet.mistakes > 0)
		return EXIT_REFUSED;

	const char *why = planning_agree(planning);
	if (why != NULL)
		return wallet_print_error(wallet, EXIT_REFUSED, "price", why);
	return wallet->is_dry_run ? EXIT_GRANTED : book(self);
}

static int run_command(struct wallet *wallet)
{
	static struct flight_import self;

	self.planning = (struct planning){wallet,
		{PLAN_IMPORT, .changes = read_changes(wallet),
			.is_one_by_one = true},
		.limits = quotes_read(wallet)};
	self.date_order = read_date_order(wallet);
	planning_read_stops(&self.planning);
	import_open(&self.import, wallet, SCHEDULE_BYTES_MAX);

	planning_begin(&self.planning);
	int code = import_rows(&self);
	planning_close(&self.planning);
	return import_close(&self.import, code);
}

const struct command command_import_schedule = {
	.name = "import-schedule",
	.group = GROUP_RESERVE,
	.summary = "book the flights of a CSV file",
	.doc = "Book the flights of a CSV file. The file's column headings are "
	       "aircraft, date, from, departure, to and arrival, and "
	       "optionally from_pad, to_pad, slot (minutes), alternate and "
	       "alternate_pad. Times are in the local time of each port. As "
	       "with `pair`, an aircraft keeps its pad between two legs. If "
	       "any row has an error, nothing is booked. A second run skips "
	       "the flights that are booked, moved, cancelled or flown, and "
	       "lists the rows that have changed. run/docs/reference/files.md "
	       "has the details.",
	.words = "FILE",
	.examples = "  perch-wallet import-schedule monday.csv --dry-run "
		    "--config alice.conf\n"
		    "  perch-wallet import-schedule monday.csv --max-price "
		    "12000JPY \\\n"
		    "      --config alice.conf",
	.settings = own,
	.run = run_command,
};
