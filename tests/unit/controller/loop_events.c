/* tests/unit/controller/loop_events.c -- the controller's loop passes rare
 * events and actions between libperch and the core.
 *
 * The linker replaces both, and each run of the loop has one round.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "client/block_reader.h"
#include "contract/refusal.h"
#include "controller/loop.h"
#include "controller/print.h"

enum { NODES = 4, HEIGHT = 7, NOBODY = NODES };

static struct controller controller;
static struct loop loop;

static struct fake_round {
	bool has_run;
	struct perch_network network;
	struct perch_event event;
	enum perch_err verdict;      /* on a certificate */
	struct core_actions actions; /* the core's answer to each event */
	const struct perch_op *op;   /* the unread operation of a block */
	struct perch_outcome outcome;

	size_t steps, submitted, saves, preferred;
	struct core_event fed;
	struct perch_tx tx;
	struct perch_key asked_wallet;
	const char *printed;
} fake;

#define WRAP(type, name, ...)                                                  \
	type __wrap_##name(__VA_ARGS__);                                       \
	type __wrap_##name(__VA_ARGS__)

WRAP(int, signals_take, int fd)
{
	return fake.has_run;
}

WRAP(bool, perch_next, struct perch *client, struct perch_event *event,
	int64_t timeout_ms)
{
	*event = fake.event;
	fake.has_run = true;
	return true;
}

WRAP(const struct perch_network *, perch_network_of, const struct perch *client)
{
	return &fake.network;
}

WRAP(enum perch_err, perch_certificate_check,
	const struct perch_network *network, const uint8_t *bytes, size_t size,
	struct perch_certificate *out)
{
	*out = (struct perch_certificate){.height = HEIGHT};
	return fake.verdict;
}

WRAP(void, perch_prefer, struct perch *client, size_t index)
{
	fake.preferred = index;
}

WRAP(enum perch_err, perch_submit, struct perch *client, struct perch_tx *tx,
	enum perch_status wait, uint64_t *request)
{
	fake.submitted++;
	fake.tx = *tx;
	return PERCH_OK;
}

WRAP(enum perch_err, perch_ask_tx, struct perch *client,
	const struct perch_key *wallet, const struct perch_id *id,
	uint64_t *request)
{
	fake.asked_wallet = *wallet;
	return PERCH_OK;
}

WRAP(enum port_read_result, port_reader_on_answer, struct port_reader *reader,
	struct perch *client, const struct perch_event *event)
{
	return PORT_READ_PROVED;
}

WRAP(void, block_reader_start, struct block_reader *reader,
	const struct perch_block *block)
{
}

WRAP(bool, block_reader_next, struct block_reader *reader, struct perch_op *out,
	struct perch_outcome *outcome)
{
	if (fake.op == NULL)
		return false;
	*out = *fake.op;
	*outcome = fake.outcome;
	fake.op = NULL;
	return true;
}

WRAP(void, core_step, struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	fake.steps++;
	fake.fed = *event;
	*out = fake.actions;
}

WRAP(void, orders_save, struct orders *orders)
{
	fake.saves++;
}

WRAP(void, print_event, const struct loop *self, const char *event,
	const char *what)
{
	fake.printed = event;
}

WRAP(bool, perch_switch_evaluator, struct perch *client)
{
	return false;
}

WRAP(void, perch_wake_on, struct perch *client, int fd)
{
}

WRAP(void, controller_close, struct controller *self)
{
}

/* No request and no measurement is due. */
static void set_up(void)
{
	static const struct driver driver;

	fake = (struct fake_round){.preferred = NOBODY, .printed = ""};
	fake.network.node_count = NODES;
	controller = (struct controller){.driver = &driver};
	memset(&loop, 0, sizeof(loop));
	loop.controller = &controller;
	loop.has_driver = loop.follows = true;
	loop.health_fd = -1;
	loop.next_head = loop.next_timetable = loop.poll_at = INT64_MAX;
	memcpy(loop.core.config.port, "haneda", sizeof("haneda"));
	memcpy(loop.core.port.pads[0].name, "A", sizeof("A"));
	loop.core.port.pads_count = 1;
}
AROUND_EACH(set_up, NULL);

static void receive(struct perch_event event)
{
	fake.event = event;
	fake.has_run = false;
	assert_int_equal(loop_run(&loop), 0);
}

/* The last node claims more than its certificate proves. */
static void receive_certificate(void)
{
	static const struct perch_certificate claim = {.height = HEIGHT + 1};

	receive((struct perch_event){.type = PERCH_EVENT_CERTIFICATE,
		.node = NODES - 1,
		.certificate = &claim});
}

TEST(a_false_certificate_certifies_nothing_and_the_next_node_is_asked)
{
	fake.verdict = PERCH_ERR_SIGNATURE;
	receive_certificate();
	assert_int_equal(fake.steps, 0);
	assert_int_equal(fake.preferred, 0);
	assert_string_equal(fake.printed, "certificate");
}

TEST(a_true_certificate_counts_for_the_height_that_it_proves)
{
	receive_certificate();
	assert_int_equal(fake.fed.type, CORE_CERTIFIED);
	assert_int_equal(fake.fed.height, HEIGHT);
	assert_int_equal(fake.preferred, NOBODY);
}

TEST(a_timetable_with_other_pads_does_not_reach_the_core)
{
	loop.port_reader.proof.port.pads_count = 2;
	receive((struct perch_event){.type = PERCH_EVENT_PROOF});
	assert_int_equal(fake.steps, 0);
	assert_string_equal(fake.printed, "pads");

	loop.port_reader.proof.port.pads_count = 1;
	loop.next_timetable = INT64_MAX;
	receive((struct perch_event){.type = PERCH_EVENT_PROOF});
	assert_int_equal(fake.fed.type, CORE_LEDGER);
}

TEST(only_an_answer_shows_that_a_transaction_is_in_no_block)
{
	const struct perch_tx_status status = {
		.status = PERCH_UNKNOWN, .as_of = HEIGHT, .since = 1000};
	const struct perch_failure failure = {0};
	struct perch_event event = {
		.type = PERCH_EVENT_TX_STATUS, .tx_status = &status};

	receive(event);
	assert_int_equal(fake.fed.tx_status, TX_STATUS_UNKNOWN);
	assert_int_equal(fake.fed.height, HEIGHT);
	assert_int_equal(fake.fed.since, 1000);

	event.failure = &failure;
	receive(event);
	assert_int_equal(fake.fed.height, 0);
}

TEST(a_former_key_gives_a_permit_only_with_a_clearance_at_this_port)
{
	static struct perch_tx_status status;
	const struct perch_event event = {
		.type = PERCH_EVENT_TX_STATUS, .tx_status = &status};

	loop.former_key = (struct former_key){{{5}}, .until = INT64_MAX};
	status = (struct perch_tx_status){.status = PERCH_FINAL,
		.has_receipt = true,
		.op_count = 1,
		.ops = {{.code = REFUSAL_STATE}}};
	receive(event);
	assert_int_equal(fake.steps, 0);
	assert_int_equal(fake.asked_wallet.bytes[0], 5);

	status.wallet = loop.former_key.key;
	status.ops[0] =
		(struct perch_outcome){.has_clearance = true, .port = "naha"};
	receive(event);
	assert_int_equal(fake.fed.tx_status, TX_STATUS_REFUSED);
	assert_int_equal(fake.fed.code, REFUSAL_STATE);

	memcpy(status.ops[0].port, "haneda", sizeof("haneda"));
	receive(event);
	assert_int_equal(fake.fed.tx_status, TX_STATUS_GRANTED);
}

/* True if the core learns of a move from a block with this operation. */
static bool reports_move(struct perch_op op, struct perch_outcome outcome)
{
	static const struct perch_block block = {.height = HEIGHT};

	set_up();
	loop.port_reader.port = "haneda";
	fake.op = &op;
	fake.outcome = outcome;
	receive((struct perch_event){
		.type = PERCH_EVENT_FEED_BLOCK, .block = &block});
	fake.op = NULL;
	return fake.fed.type == CORE_MOVED && fake.fed.height == HEIGHT;
}

TEST(the_core_learns_of_each_operation_that_can_move_a_reservation)
{
	const struct perch_outcome here = {.port = "haneda"};
	const struct perch_outcome refused = {.code = REFUSAL_STATE};
	static const struct perch_op ops[] = {
		{.kind = PERCH_OP_AMEND},
		{.kind = PERCH_OP_GO_AROUND},
		{.kind = PERCH_OP_DECLARE_EMERGENCY},
		{.kind = PERCH_OP_CLOSE_PAD},
		{.kind = PERCH_OP_STAYED},
		{.kind = PERCH_OP_RESERVE, .tier = 1},
	};

	for (size_t i = 0; i < sizeof(ops) / sizeof(ops[0]); i++) {
		assert_true(reports_move(ops[i], here));
		assert_false(reports_move(ops[i], refused));
	}
	assert_true(reports_move((struct perch_op){.kind = PERCH_OP_GO_AROUND},
		(struct perch_outcome){.port = "naha"}));
}

TEST(only_a_byzantine_node_can_hide_a_move)
{
	static const struct perch_block block = {.height = HEIGHT};

	for (unsigned faulty = 0; faulty <= 1; faulty++) {
		set_up();
		fake.network.max_faulty = faulty;
		receive((struct perch_event){
			.type = PERCH_EVENT_FEED_BLOCK, .block = &block});
		assert_int_equal(fake.fed.type == CORE_MOVED, faulty > 0);
	}
	assert_int_equal(fake.fed.height, HEIGHT - 1);
}

TEST(ordinary_bookings_delay_no_clearance)
{
	assert_false(reports_move((struct perch_op){.kind = PERCH_OP_RESERVE},
		(struct perch_outcome){.port = "haneda"}));
	assert_false(reports_move((struct perch_op){.kind = PERCH_OP_AMEND},
		(struct perch_outcome){.port = "naha"}));
}

static void dispatch(struct core_action action)
{
	fake.actions.count = 1;
	fake.actions.items[0] = action;
	receive_certificate();
}

TEST(a_transaction_is_sent_again_with_its_id_and_its_expiry)
{
	dispatch((struct core_action){
		ACTION_RESEND, .tx = {.kind = CORE_TX_VACATED,
				       .id = {{9}},
				       .time = 1000,
				       .valid_until = 2000}});
	assert_int_equal(fake.submitted, 1);
	assert_int_equal(fake.tx.id.bytes[0], 9);
	assert_int_equal(fake.tx.valid_until, 2000);
	assert_int_equal(fake.tx.ops[0].kind, PERCH_OP_VACATED);
}

TEST(a_shortened_order_to_land_is_saved)
{
	struct interlock *interlock = &controller.orders.interlock;
	struct movement landing = {"JA01", true, 60000};

	interlock_add_pad(interlock, "A", "");
	interlock->record.count = 1;
	interlock->record.orders[0].movement = landing;
	memcpy(interlock->record.orders[0].pad, "A", sizeof("A"));

	landing.until = 30000;
	dispatch((struct core_action){ACTION_SHORTEN, .movement = landing});
	assert_int_equal(interlock->record.orders[0].movement.until, 30000);
	assert_int_equal(fake.saves, 1);
}
