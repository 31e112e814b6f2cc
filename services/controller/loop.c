/* controller/loop.c -- see loop.h. */
#include "loop.h"

#include <perch/clearance.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/block_reader.h"
#include "client/host.h"
#include "clock/clock.h"
#include "port/core/query.h"
#include "monitor/admission.h"
#include "print.h"
#include "service/process.h"

enum { HEALTH_MS = 1000 };

struct clocks loop_clocks(void)
{
	return (struct clocks){clock_wall(), clock_uptime()};
}

/* ---- carrying out actions ---- */

static void read_timetable(struct loop *loop, const struct port_action *action)
{
	struct port_reader *reader = &loop->port_reader;

	/* The reader keeps its list while the port is unchanged. */
	if (reader->has_more &&
		(action->count == 0 || action->count > reader->count))
		reader->is_proved = false;
	reader->first = (uint16_t)action->count;
	reader->until = action->time;
	reader->expects_change = action->expects_change;
	reader->request = 0;
	port_reader_request(reader, loop->client);
	loop->is_unsent[PORT_NO_TIMETABLE] = reader->request == 0;
}

static void read_rules(struct loop *loop)
{
	loop->is_unsent[PORT_RULES] =
		perch_ask_policy(loop->client, loop->port_reader.port,
			&loop->rules_request) != PERCH_OK;
}

static void probe_evaluator(struct loop *loop)
{
	loop->is_unsent[PORT_PROBE] = perch_probe_evaluators(loop->client,
					      &loop->probe_request) != PERCH_OK;
}

static void start_feed(struct loop *loop, const struct port_action *action)
{
	(void)perch_feed_port(
		loop->client, loop->port_reader.port, action->block.height);
	perch_feed_watch(loop->client, action->time);
}

static void carry_out(struct loop *loop, const struct port_action *action)
{
	struct perch *client = loop->client;

	switch (action->type) {
	case PORT_SEND_HEARTBEAT:
		heartbeats_send(&loop->heartbeats, client, loop->controller,
			*action->heartbeat);
		break;
	case PORT_PROBE_EVALUATOR:
		probe_evaluator(loop);
		break;
	case PORT_READ_TIMETABLE:
		read_timetable(loop, action);
		break;
	case PORT_READ_RULES:
		read_rules(loop);
		break;
	case PORT_SWITCH_EVALUATOR:
		(void)perch_switch_evaluator(client);
		break;
	case PORT_START_FEED:
		start_feed(loop, action);
		break;
	case PORT_SKIP_FEED:
		perch_feed_skip(client, action->block.height);
		break;
	case PORT_FORGET_HEIGHTS:
		perch_feed_end(client);
		perch_forget_heights(client);
		break;
	case PORT_TAKE_OVER:
		print_service(loop->controller, true);
		break;
	case PORT_PASS_TIMETABLE:
		key_watch_on_port(&loop->key_watch, action->timetable.port);
		loop->has_timetable = true;
		break;
	case PORT_ADD_PADS:
	case PORT_PASS_VACATED:
		break;
	case PORT_LOG:
		print_note(loop->controller, client, action);
		break;
	}
	controller_carry_out(loop->controller, &loop->port, action);
}

/* Send what the core's action has for the nodes. */
static enum perch_err send_to_nodes(
	struct loop *loop, const struct core_action *action)
{
	struct perch_tx tx;
	uint64_t request;

	if (action->type == ACTION_ASK_DESTINATION)
		heartbeats_ask_destination(&loop->heartbeats, loop->client,
			action, loop->port.view.newest);
	if (action->type != ACTION_SUBMIT && action->type != ACTION_RESEND)
		return PERCH_OK;

	enum perch_err err = port_make_tx(&tx, &loop->port, &action->tx);
	return err != PERCH_OK
		       ? err
		       : perch_submit(loop->client, &tx, PERCH_FINAL, &request);
}

static void carry_out_all(struct loop *loop)
{
	const struct port_actions *actions = &loop->actions;
	struct controller *controller = loop->controller;
	char why[ORDERS_WHY];

	loop->must_leave = actions->must_leave;
	for (size_t i = 0; i < actions->count; i++)
		carry_out(loop, &actions->items[i]);

	for (size_t i = 0; i < actions->core.count; i++) {
		const struct core_action *action = &actions->core.items[i];

		orders_carry_out(
			&controller->orders, action, loop->port.clock.now, why);
		if (why[0] == '\0')
			print_action(controller, action);
		else
			print_event(controller,
				action->type == ACTION_MOVE ? "not_ordered"
							    : "not_saved",
				why);

		enum perch_err err = send_to_nodes(loop, action);
		if (err != PERCH_OK)
			print_event(
				controller, "not_sent", perch_err_text(err));
	}
}

static void step(struct loop *loop, struct port_event event)
{
	event.clocks = loop_clocks();
	port_step(&loop->port, &event, &loop->actions);
	carry_out_all(loop);
}

static void measure(struct loop *loop)
{
	struct clocks clocks = loop_clocks();

	loop->poll_at = clocks.monotonic + POLL_MS;
	controller_measure(
		loop->controller, &loop->port, clocks, &loop->actions);
	print_pads(loop->controller, &loop->printed);
	carry_out_all(loop);
}

/* A query that libperch has not taken counts as failed. */
static void fail_unsent(struct loop *loop)
{
	for (enum port_event_type type = 0; type <= PORT_RULES; type++) {
		if (!loop->is_unsent[type])
			continue;
		loop->is_unsent[type] = false;
		step(loop, (struct port_event){type, .err = PERCH_ERR_FULL});
	}
}

static void pass_destinations(struct loop *loop)
{
	struct port_event event;

	while (heartbeats_take_destination(
		&loop->heartbeats, loop->client, &event))
		step(loop, event);
}

/* The answers to the port's open queries then match no request. */
static void leave(struct loop *loop)
{
	print_service(loop->controller, false);
	controller_leave(loop->controller, &loop->port);
	perch_feed_end(loop->client);

	loop->must_leave = false;
	loop->probe_request = loop->rules_request = 0;
	loop->port_reader.request = 0;
	loop->port_reader.is_proved = false;
	memset(loop->is_unsent, 0, sizeof(loop->is_unsent));
	memset(loop->heartbeats.is_reading, 0,
		sizeof(loop->heartbeats.is_reading));
	other_halves_forget(&loop->other_halves);
	if (loop->rest_fd != 0)
		close(loop->rest_fd);
	loop->rest_fd = 0;
}

/* ---- events of libperch ---- */

static const char *text_of(const struct perch_event *event)
{
	return event->failure != NULL ? event->failure->text : NULL;
}

static void on_probe(struct loop *loop, const struct perch_event *event)
{
	struct port_event probe = {.type = PORT_PROBE, .err = event->err};

	if (event->type == PERCH_EVENT_HISTORY)
		probe.block.height = event->history->as_of.height;
	loop->probe_request = 0;
	step(loop, probe);
}

/* Process an answer to a heartbeat, or about a destination. */
static void on_voter(struct loop *loop, const struct port_event *answer)
{
	if (answer->type == PORT_LEASE)
		loop->is_unadmitted = false;
	step(loop, *answer);
	perch_note_height(loop->client, loop->port.view.newest);
}

static void on_timetable(struct loop *loop, const struct perch_event *event)
{
	struct port_reader *reader = &loop->port_reader;
	const struct perch_proof *proof = &reader->proof;

	if (event->type == PERCH_EVENT_FAILED) {
		reader->request = 0;
		step(loop,
			(struct port_event){.type = PORT_NO_TIMETABLE,
				.err = event->err,
				.text = text_of(event),
				.lacks_block = event->node != PERCH_EVALUATOR});
		return;
	}

	enum port_read_result read =
		port_reader_on_answer(reader, loop->client, event);
	if (read == PORT_READ_PARTIAL && event->type != PERCH_EVENT_PROOF)
		return;
	step(loop, (struct port_event){.type = PORT_TIMETABLE,
			   .read = read,
			   .evaluator = event->evaluator,
			   .block = {proof->height, proof->hash, proof->time},
			   .timetable = {&proof->port, reader->list,
				   reader->count, reader->has_more}});
}

static void on_rules(struct loop *loop, const struct perch_event *event)
{
	struct port_event rules = {.type = PORT_RULES, .err = event->err};

	if (event->type == PERCH_EVENT_POLICY) {
		rules.block.height = event->policy->as_of.height;
		rules_read_policy(&rules, &event->policy->policy);
	}
	loop->rules_request = 0;
	step(loop, rules);
}

static void on_block(struct loop *loop, const struct perch_event *from)
{
	const struct perch_block *block = from->block;
	struct perch_op op;
	struct perch_outcome outcome;
	struct port_event event = {.type = PORT_OP,
		.block = {block->height, block->hash, block->time},
		.is_alone = perch_feed_is_alone(loop->client),
		.op = &op,
		.outcome = &outcome};

	block_reader_start(&loop->block_reader, block);
	while (block_reader_next(&loop->block_reader, &op, &outcome)) {
		event.signer = block_reader_signer(&loop->block_reader);
		step(loop, event);
	}
	event.type = PORT_BLOCK;
	step(loop, event);
}

/* Note whether the nodes admit the key. Report an evaluator that libperch has
 * disconnected for an invalid proof. */
static void on_node(struct loop *loop, const struct perch_event *event)
{
	bool is_evaluator = event->node == PERCH_EVALUATOR;
	bool has_lied =
		is_evaluator && (event->err == PERCH_ERR_ROOT ||
					event->err == PERCH_ERR_SIGNATURE);

	loop->is_unadmitted |= admission_is_refused(loop->client);
	step(loop,
		(struct port_event){.type = PORT_LINK,
			.err = has_lied ? event->err : PERCH_OK,
			.is_evaluator = is_evaluator,
			.evaluator_count = perch_evaluator_count(loop->client),
			.evaluator = event->evaluator});
}

static void on_members(struct loop *loop)
{
	const char *unkept = perch_network_of(loop->client)->unkept;

	if (unkept[0] != '\0')
		print_event(loop->controller, "members", unkept);
}

static bool answers(const struct perch_event *event, uint64_t request)
{
	return request != 0 && event->request == request;
}

static void on_event(struct loop *loop, const struct perch_event *event)
{
	struct port_event plain = {.err = event->err, .text = text_of(event)};
	struct port_event answer;

	if (port_reader_takes_early(&loop->port_reader, event))
		return;
	if (heartbeats_on_event(
		    &loop->heartbeats, loop->client, event, &answer)) {
		on_voter(loop, &answer);
		return;
	}
	if (other_halves_on_event(&loop->other_halves, loop->client, event,
		    loop->controller) ||
		key_watch_on_event(&loop->key_watch, loop->client, event,
			loop->port_reader.port, loop->port.clock.now))
		return;

	if (answers(event, loop->probe_request))
		on_probe(loop, event);
	else if (answers(event, loop->port_reader.request))
		on_timetable(loop, event);
	else if (answers(event, loop->rules_request))
		on_rules(loop, event);

	else if (event->type == PERCH_EVENT_FEED_BLOCK)
		on_block(loop, event);
	else if (event->type == PERCH_EVENT_NODE)
		on_node(loop, event);
	else if (event->type == PERCH_EVENT_MEMBERS)
		on_members(loop);
	else if (event->type == PERCH_EVENT_FEED_STATE)
		plain.type = PORT_FEED_STATE;
	else if (event->type == PERCH_EVENT_TX_STATUS) {
		plain.type = PORT_TX_STATUS;
		plain.tx_status = event->tx_status;
	}
	if (plain.type != PORT_TIME)
		step(loop, plain);
}

/* ---- the key and the health ---- */

static void watch_key(struct loop *loop)
{
	const struct port_logic *port = &loop->port;
	struct key_watch *watch = &loop->key_watch;
	enum key_fault fault = watch->verdict;

	bool may_lack_right = fault != KEY_IN_ORDER || watch->is_contradicted ||
			      port->duty.tenure.is_refused;
	if ((loop->has_timetable || may_lack_right) &&
		key_watch_step(watch, loop->client, port->clock.now))
		loop->has_timetable = false;

	if (fault == KEY_IN_ORDER && loop->is_unadmitted &&
		!core_is_synced(&port->core))
		fault = KEY_UNADMITTED;
	if (fault == KEY_IN_ORDER && watch->is_unwired &&
		!port->duty.tenure.is_held)
		fault = KEY_UNWIRED;
	if (fault != loop->key_fault)
		print_event(loop->controller, "key",
			print_localize(
				loop->controller, key_fault_text(fault)));
	loop->key_fault = fault;

	if (key_watch_must_warn(watch, port->clock.now))
		print_key_end(loop->controller, watch->until);
}

static void find_fault(struct loop *loop)
{
	time_ms now = loop->port.clock.read.monotonic;

	if (now >= loop->disk_at) {
		loop->disk_at = now + LEASE_HEARTBEAT_MS;
		loop->has_disk_fault =
			!orders_can_save(&loop->controller->orders);
	}

	loop->port.duty.fault = loop->has_disk_fault ? READINESS_DISK : 0;
	/* An evaluator's false hint must not keep a standby from taking over.
	 */
	if (loop->key_fault != KEY_IN_ORDER && loop->key_fault != KEY_UNWIRED)
		loop->port.duty.fault = READINESS_KEY;
}

/* Renew the time of the health file, which stays old while the port is not
 * ready. */
static void show_health(struct loop *loop)
{
	time_ms now = loop->port.clock.read.monotonic;

	if (loop->port.duty.state != READINESS_READY || loop->health_fd < 0 ||
		now < loop->health_at)
		return;
	loop->health_at = now + HEALTH_MS;
	(void)futimens(loop->health_fd, NULL);
}

/* ---- main loop ---- */

/* Return how long the pads need no poll unless the device has news, in ms. 0 or
 * less: poll every POLL_MS. */
static time_ms rest_ms(struct loop *loop)
{
	const struct controller *controller = loop->controller;
	int fd = -1;

	if (controller->driver->rest == NULL || controller->device == NULL ||
		controller->holder != NULL ||
		controller->buttons.options != NULL)
		return 0;
	time_ms port_until = port_rests_until(&loop->port);
	if (port_until == 0)
		return 0;

	time_ms until = controller->driver->rest(controller->device, &fd);
	if (until != 0 && loop->rest_fd == 0)
		loop->rest_fd = signals_join(controller->signals, fd);
	return (until < port_until ? until : port_until) - loop->port.clock.now;
}

static void wait_for_event(struct loop *loop)
{
	struct perch_event event;
	time_ms wait_ms = rest_ms(loop);
	bool rests = wait_ms > 0;

	if (!rests)
		wait_ms = loop->poll_at - clock_uptime();
	perch_wake_on(loop->client,
		rests ? loop->rest_fd : loop->controller->signals);
	bool has_event =
		perch_next(loop->client, &event, wait_ms > 0 ? wait_ms : 0);

	/* After a rest, measure before any decision. */
	if (rests && (clock_uptime() >= loop->poll_at || !has_event ||
			     event.type == PERCH_EVENT_WAKE))
		measure(loop);
	if (has_event)
		on_event(loop, &event);
}

int loop_run(struct loop *loop)
{
	while (signals_take(loop->controller->signals) == 0 &&
		!ferror(stdout)) {
		if (clock_uptime() >= loop->poll_at)
			measure(loop);
		fail_unsent(loop);
		pass_destinations(loop);
		if (loop->must_leave)
			leave(loop);
		if (loop->controller->device != NULL)
			other_halves_step(&loop->other_halves, loop->client,
				&loop->port.core, loop->controller);

		watch_key(loop);
		find_fault(loop);
		show_health(loop);
		wait_for_event(loop);
	}
	controller_close(loop->controller);
	return 0;
}
