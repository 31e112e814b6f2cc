/* tests/unit/evaluator/bills.c -- runs the examples of
 * run/docs/reference/prices.md, or of prices-v1.md in protocol version 1.
 *
 * An example is a block of text: events, an empty line, and the statement. The
 * page's first block has the events with which every example begins. `events`
 * lists the phrases. An event is about the take-off if it names that, and
 * otherwise about the landing. An example after the comment "only in protocol
 * version N" holds in no other version.
 */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/directory.h"
#include "unit/fixtures/manual.h"
#include "unit/fixtures/policy_ops.h"

#include "evaluator/evaluator.h"
#include "monitor/statement.h"

#define GRANT(operation) expect_granted(operation)

static struct archive *archive;
static struct id take_off_id, landing_id;
static const char *aircraft;
static struct hash settled[STATEMENT_CHARGES_MAX]; /* lines that are not open */
static size_t settled_count;

struct pad_name {
	char port[33], pad[33];
};

/* The line that is being run. */
static struct {
	const char *text, *argument; /* argument: the text after the phrase */
	char actor[33];
	struct id *id;
	uint64_t movement, version;
	struct pad_name at; /* the named pad, or else the reservation's */
	time_ms start, end;
} event;

/* ---- the ledger ---- */

static void archive_lines(void)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct view txs[4] = {{0}}; /* `submit` makes each one the fourth */

	for (enum who who = 0; who < WHO_COUNT && f->transitions->due_count > 0;
		who++) {
		if (key_equal(&f->builder.tx.wallet, &keys_of(who)->key))
			txs[3] = view_of(bytes,
				tx_sign(bytes, &f->builder.tx, keys_of(who),
					&f->genesis->network));
	}
	charges_add_lines(archive, f->memory.state, f->transitions, txs);
	f->transitions->count = f->transitions->due_count = 0;
}

static void expect_granted(uint64_t code)
{
	if (code != REFUSAL_GRANTED)
		fail_msg("%s: refusal %d", event.text, (int)code);
	archive_lines();
}

static void wait_until(time_ms time)
{
	assert_true(time >= f->now);
	while (f->now < time) {
		time_ms due = state_block_due(f->memory.state);

		begin_block(due <= f->now ? f->now + 1
			    : due < time  ? due
					  : time);
		archive_lines();
	}
}

static void open_ports(void)
{
	static const char *const names[] = {"haneda", "kansai", "naha"};
	char why[WHY_MAX];

	aircraft = "X1";
	ledger_open();
	f->genesis->port_count = 0;
	for (size_t i = 0; i < 3; i++) {
		add_port(f->genesis, names[i], "a", 0, 0, 0);
		f->genesis->ports[i].pads[0].name = view_text("A");
	}
	ledger_restart(&state_limits_small);
	make_top();
	assert_int_equal(archive_open(&archive, top, why), ERR_OK);
}

/* Return the quote for the operation of the transaction that is being built. */
static struct detail_quote quoted(void)
{
	struct detail_quote quote;

	GRANT(state_quote(f->memory.state, &keys_of(ALICE)->key,
		&f->builder.tx.ops[0], f->now, &quote));
	return quote;
}

/* Submit a `reserve` or an `amend` with its quote as the highest price. */
#define SIGN_QUOTE(rule, op)                                                   \
	do {                                                                   \
		ADD_OP(new_tx(ALICE, TX_MODE_ALL), rule, &(op));               \
		struct detail_quote quote = quoted();                          \
		(op).price_max = quote.price;                                  \
		(op).hourly_max = quote.hourly;                                \
		(op).notice_max = quote.notice;                                \
		(op).alternate_price_max = quote.alternate_price;              \
		(op).alternate_hourly_max = quote.alternate_hourly;            \
		(op).currency = (op).alternate_currency = view_text("JPY");    \
		ADD_OP(new_tx(ALICE, TX_MODE_ALL), rule, &(op));               \
		GRANT(submit_op());                                            \
	} while (0)

/* ---- events ---- */

static time_ms time_of(const char *text)
{
	int hour, minute, second = 0;

	assert_true(sscanf(text, "%d:%d:%d", &hour, &minute, &second) >= 2);
	return WEDNESDAY + hour * HOUR + minute * MINUTE + second * 1000;
}

/* Read the first PORT/PAD of a text, which has a space before it. */
static bool read_pad(const char *text, struct pad_name *out)
{
	const char *at = text != NULL ? strchr(text, '/') : NULL;

	while (at != NULL && *at != ' ')
		at--;
	return at != NULL &&
	       sscanf(at, " %32[a-z]/%32[A-Z]", out->port, out->pad) == 2;
}

static void sets_price(void)
{
	GRANT(set_price(TOWER, event.actor, "base", event.argument));
}

static void sets_notice(void)
{
	GRANT(set_notice(
		TOWER, event.actor, strtol(event.argument, NULL, 10) * MINUTE));
}

static void books(void)
{
	struct op_reserve op =
		reserve_op(event.at.port, event.at.pad, event.start, event.end);
	struct pad_name alternate;

	op.aircraft = view_text(aircraft);
	op.movement = event.movement;
	if (read_pad(strstr(event.text, "alternate"), &alternate)) {
		op.alternate_port = view_text(alternate.port);
		op.alternate_pad = view_text(alternate.pad);
	}
	SIGN_QUOTE(op_reserve, op);
	*event.id = granted_id();
	if (strstr(event.text, "the flight's") != NULL)
		GRANT(join(ALICE, &take_off_id, &landing_id));
}

static void changes(void)
{
	struct op_amend op = {*event.id, event.version, view_text(event.at.pad),
		(uint64_t)event.start, (uint64_t)event.end};

	SIGN_QUOTE(op_amend, op);
}

static void extends(void)
{
	GRANT(extend(ALICE, event.id, time_of(event.argument)));
}

static void cancels(void)
{
	GRANT(cancel(ALICE, event.id));
}

static void gives_to_spare(void)
{
	aircraft = "X2";
	GRANT(reassign(ALICE, event.id, event.version, aircraft));
}

static void leaves_early(void)
{
	GRANT(leave_early(ALICE, event.id));
}

static void asks(void)
{
	struct op_request_clearance op = request_op(event.id);

	op.movement = event.movement;
	op.aircraft = view_text(aircraft);
	GRANT(request_with(ALICE, &op));
}

static void is_cleared(void)
{
	asks();
	GRANT(clear(TOWER, event.id, event.movement));
}

static void reports_landing(void)
{
	GRANT(landed(TOWER, event.at.port, event.at.pad, event.id, aircraft));
}

static void reports_object(void)
{
	GRANT(landed_unidentified(TOWER, event.at.port, event.at.pad));
}

static void lands(void)
{
	is_cleared();
	reports_landing();
}

static void reports_empty(void)
{
	GRANT(vacated(TOWER, event.at.port, event.at.pad));
}

static void takes_off(void)
{
	is_cleared();
	GRANT(departed(TOWER, event.at.port, event.at.pad, event.id, aircraft));
	reports_empty();
}

static void measures(void)
{
	for (time_ms at = f->now; at <= time_of(event.argument);
		at += MINUTE / 2) {
		wait_until(at);
		GRANT(stayed_at(at, TOWER, event.at.port, event.at.pad,
			event.id, aircraft));
	}
}

static void measures_object(void)
{
	event.id = NULL;
	aircraft = "";
	measures();
	aircraft = "X1";
}

static void ends_flight(void)
{
	GRANT(end_flight(ALICE, event.id));
}

/* A go-around signs no price of its own, as in the wallet. */
static void goes_around(void)
{
	enum who who = strcmp(event.actor, "alice") == 0 ? ALICE : TOWER;
	struct op_go_around op =
		event.start != 0 ? go_around_op(event.id, event.at.port,
					   event.at.pad, event.start, event.end)
				 : go_around_op(event.id, NULL, NULL, 0, 0);

	op.price_max = op.hourly_max = 0;
	GRANT(go_around_with(who, &op));
}

static void declares_emergency(void)
{
	GRANT(emergency(ALICE, event.id, event.at.port, event.at.pad));
}

/* Before protocol version 3, an emergency lands without a clearance. */
static void clears_emergency(void)
{
	if (!ledger_is_v2())
		GRANT(clear(TOWER, event.id, MOVEMENT_ARRIVAL));
}

static void displaces(void)
{
	enum who who = strcmp(event.actor, "alice") == 0 ? ALICE : BOB;

	GRANT(grant_tier(AUTHORITY, &keys_of(who)->key, 1));
	GRANT(reserve_tier(
		who, event.at.port, event.at.pad, event.start, event.end, 1));
}

static void closes(void)
{
	GRANT(close_pad(TOWER, event.actor, "A", 0, f->now + DAY, "ice"));
}

static void stops(void)
{
	GRANT(stop_pad_in(
		new_tx(TOWER, TX_MODE_ALL), event.actor, "A", "person"));
}

static void reports_unusable(void)
{
	GRANT(report_unusable(TOWER, event.actor, "A", "rain"));
}

static void withdraws(void)
{
	GRANT(revoke_clearance(TOWER, event.id));
}

static void terminates(void)
{
	GRANT(terminate(AUTHORITY, event.id));
}

static void is_down(void)
{
	begin_block(time_of(event.argument));
	archive_lines();
}

static const struct {
	const char *phrase;
	void (*run)(void);
} events[] = {
	{"sets its price to ", sets_price},
	{"sets its notice to ", sets_notice},
	{"alice books", books},
	{"alice changes", changes},
	{"alice extends the landing until ", extends},
	{"alice cancels", cancels},
	{"alice brings the take-off forward", leaves_early},
	{"to a spare aircraft", gives_to_spare},
	{"alice asks for", asks},
	{"alice is cleared", is_cleared},
	{"alice lands", lands},
	{"alice takes off", takes_off},
	{"alice goes around", goes_around},
	{"alice declares an emergency", declares_emergency},
	{"clears the emergency", clears_emergency},
	{"with a higher tier", displaces},
	{"orders a go-around", goes_around},
	{"measures the aircraft until ", measures},
	{"measures the pad as occupied until ", measures_object},
	{"alice ends the flight", ends_flight},
	{"reports a landing", reports_landing},
	{"reports an unidentified landing", reports_object},
	{"reports the pad empty", reports_empty},
	{"reports the pad unusable", reports_unusable},
	{"closes the pad", closes},
	{"stops the pad", stops},
	{"withdraws the clearance", withdraws},
	{"the authority ends the flight", terminates},
	{"the ledger is down until ", is_down},
};

static void read_event(const char *text)
{
	bool departs = strstr(text, "take-off") || strstr(text, "takes off");
	const char *window = strstr(text, " for ");
	struct record_reservation record;

	memset(&event, 0, sizeof(event));
	event.text = text;
	event.id = departs ? &take_off_id : &landing_id;
	event.movement = departs ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL;
	assert_int_equal(sscanf(text, "%*s %32s", event.actor), 1);

	if (state_reservation(f->memory.state, event.id, &record)) {
		event.version = record.version;
		memcpy(event.at.port, record.port.data, record.port.size);
		memcpy(event.at.pad, record.pad.data, record.pad.size);
	}
	if (read_pad(text, &event.at) && window != NULL) {
		event.start = time_of(window + strlen(" for "));
		event.end = time_of(strchr(window, '-') + 1);
	}
}

static const struct statement *statement_now(void)
{
	static struct statement part;
	struct statement_query query = {
		.wallet = view_of(&keys_of(ALICE)->key, KEY_SIZE),
		.month = 202311};
	uint8_t next[CHARGES_NEXT_BYTES];

	charges_list(archive, f->memory.state, &query, &part, next);
	return &part;
}

/* A port invoices a line as soon as it is not open, so it must never change. */
static void check_settled_lines(void)
{
	const struct statement *part = statement_now();
	struct hash now[STATEMENT_CHARGES_MAX];
	size_t count = 0;

	for (size_t i = 0; i < part->charges_count; i++) {
		uint8_t bytes[CHARGE_BYTES_MAX];

		/* This evaluator lacks no block. */
		assert_int_not_equal(part->charges[i].state, RESERVATION_NONE);
		if (part->charges[i].reason != DUE_OPEN)
			now[count++] = hash_bytes(view_of(
				bytes, charge_encode(bytes, sizeof(bytes),
					       &part->charges[i])));
	}

	for (size_t i = 0; i < settled_count; i++) {
		if (memmem(now, count * sizeof(*now), &settled[i],
			    sizeof(*now)) == NULL)
			fail_msg("%s: a settled line has changed", event.text);
	}
	memcpy(settled, now, count * sizeof(*now));
	settled_count = count;
}

static void run_event(const char *text)
{
	wait_until(time_of(text));
	read_event(text);
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		const char *found = strstr(text, events[i].phrase);

		if (found != NULL) {
			event.argument = found + strlen(events[i].phrase);
			events[i].run();
			check_settled_lines();
			return;
		}
	}
	fail_msg("%s: unknown event", text);
}

/* Run the lines up to an empty one, and return the text after it. */
static const char *run_events(const char *text)
{
	static char line[200];

	for (; *text != '\0' && *text != '\n'; text += strlen(line) + 1) {
		assert_int_equal(sscanf(text, "%199[^\n]", line), 1);
		run_event(line);
	}
	return text + (*text == '\n');
}

/* ---- the statement ---- */

static void print_statement(FILE *out, bool has_total)
{
	const struct statement *part = statement_now();
	int total = 0;

	for (size_t i = 0; i < part->charges_count; i++) {
		const struct charge *line = &part->charges[i];
		struct perch_charge charge = {.price = line->price,
			.limit = line->limit,
			.state = (unsigned)line->state,
			.kind = (unsigned)line->kind,
			.reason = (unsigned)line->reason};
		int amount = (int)charge_amount(&charge);

		fprintf(out, "%.*s %s %s %s %d\n", (int)line->port.size,
			line->port.data, charge_kind(&charge),
			charge_reason(&charge), charge_payment_name(&charge),
			amount);
		total += charge_payment(&charge) == PAYMENT_DUE ? amount : 0;
	}
	if (has_total)
		fprintf(out, "total due %d\n", total);
}

/* Check the arithmetic of a line that ends like "700 = 500 + 20 * 10". */
static void check_arithmetic(const char *line)
{
	const int64_t values[FIELD_COUNT] = {0};
	struct expression expression;
	struct expression_error error;
	char formula[100];
	int amount;

	assert_int_equal(
		sscanf(line, "%*[^0-9]%d = %99[^\n]", &amount, formula), 2);
	assert_true(expression_parse(
		&expression, &error, view_text(formula), EXPRESSION_PRICE));
	if (expression_run(&expression, values) != amount)
		fail_msg("%s is not %d", formula, amount);
}

/* Copy a page's statement without its padding and its arithmetic. */
static void read_statement(char *out, const char *text)
{
	for (const char *line = text; *text != '\0'; text++) {
		if (strncmp(text, " = ", 3) == 0) {
			check_arithmetic(line);
			text = strchr(text, '\n');
		}
		if (*text == '\n')
			line = text + 1;
		if (strncmp(text, "  ", 2) != 0)
			*out++ = *text;
	}
	*out = '\0';
}

static bool is_true(const char *prices, const char *example)
{
	char shown[1024], real[1024] = "";
	FILE *out = fmemopen(real, sizeof(real), "w");

	assert_true(out != NULL && strlen(example) < sizeof(shown));
	open_ports();
	settled_count = 0;
	run_events(prices);
	read_statement(shown, run_events(example));
	wait_until(WEDNESDAY + DAY);
	check_settled_lines();
	print_statement(out, strstr(shown, "total") != NULL);

	fclose(out);
	archive_close(&archive);
	remove_top();
	ledger_close();
	if (strcmp(shown, real) == 0)
		return true;
	print_error("The page has:\n%sThe statement is:\n%s\n", example, real);
	return false;
}

/* Check the page's examples for this protocol version, and return their number.
 * `is_meant`: the examples that name no version are among them. */
static int check_page(const char *page, bool is_meant)
{
	char *rest = manual_page(page);
	const char *prices = manual_between(&rest, "```text\n", "```");
	int count = 0, wrong = 0;

	for (;;) {
		const char *marker = strstr(rest, "<!-- only in protocol");
		const char *example = manual_between(&rest, "```text\n", "```");
		bool applies = is_meant;
		unsigned version;

		if (example == NULL)
			break;
		if (marker != NULL && marker < example &&
			sscanf(marker, "<!-- only in protocol version %u",
				&version) == 1)
			applies = version == test_protocol() ||
				  (version == 3 && test_protocol() > 3);
		count += applies;
		wrong += applies && !is_true(prices, example);
	}
	assert_int_equal(wrong, 0);
	return count;
}

TEST(the_examples_of_the_manual_are_true)
{
	bool is_old = test_protocol() == 1;
	int count = check_page("reference/prices.md", !is_old) +
		    check_page("reference/prices-v1.md", is_old);

	assert_true(count >= (is_old ? 6 : 40));
}
