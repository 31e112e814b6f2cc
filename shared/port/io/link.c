/* port/io/link.c -- see link.h. */
#include "link.h"

#include <perch/clearance.h>
#include <string.h>

#include "client/admitted.h"
#include "client/host.h"
#include "clock/clock.h"
#include "po/po.h"
#include "port/core/query.h"

struct clocks port_link_clocks(void)
{
	return (struct clocks){clock_wall(), clock_uptime()};
}

void port_link_start(struct port_link *link, const struct port_config *config)
{
	perch_save_data(link->client);
	link->port_reader.port = link->port.core.config.port;
	link->key_watch.self = perch_self(link->client);
	port_start(&link->port, config, port_link_clocks());
}

/* ---- carrying out actions ---- */

static void read_timetable(
	struct port_link *link, const struct port_action *action)
{
	struct port_reader *reader = &link->port_reader;

	/* The reader keeps its list while the port is unchanged. */
	if (reader->has_more &&
		(action->count == 0 || action->count > reader->count))
		reader->is_proved = false;
	reader->first = (uint16_t)action->count;
	reader->until = action->time;
	reader->expects_change = action->expects_change;
	reader->request = 0;
	port_reader_request(reader, link->client);
	link->is_unsent[PORT_NO_TIMETABLE] = reader->request == 0;
}

static void read_rules(struct port_link *link)
{
	link->is_unsent[PORT_RULES] =
		perch_ask_policy(link->client, link->port_reader.port,
			&link->rules_request) != PERCH_OK;
}

static void probe_evaluator(struct port_link *link)
{
	link->is_unsent[PORT_PROBE] = perch_probe_evaluators(link->client,
					      &link->probe_request) != PERCH_OK;
}

static void start_feed(struct port_link *link, const struct port_action *action)
{
	(void)perch_feed_port(
		link->client, link->port_reader.port, action->block.height);
	perch_feed_watch(link->client, action->time);
}

static void send_heartbeat(struct port_link *link, struct heartbeat beat)
{
	struct aircraft_tags tags = {0};

	if (link->host->list_aircraft != NULL)
		link->host->list_aircraft(link->context, &tags);
	beat.aircraft = view_of(tags.bytes, tags.size);
	heartbeats_send(&link->heartbeats, link->client, beat);
}

static void carry_out(struct port_link *link, const struct port_action *action)
{
	struct perch *client = link->client;

	switch (action->type) {
	case PORT_SEND_HEARTBEAT:
		send_heartbeat(link, *action->heartbeat);
		break;
	case PORT_PROBE_EVALUATOR:
		probe_evaluator(link);
		break;
	case PORT_READ_TIMETABLE:
		read_timetable(link, action);
		break;
	case PORT_READ_RULES:
		read_rules(link);
		break;
	case PORT_SWITCH_EVALUATOR:
		(void)perch_switch_evaluator(client);
		break;
	case PORT_START_FEED:
		start_feed(link, action);
		break;
	case PORT_SKIP_FEED:
		perch_feed_skip(client, action->block.height);
		break;
	case PORT_FORGET_HEIGHTS:
		perch_feed_end(client);
		perch_forget_heights(client);
		break;
	case PORT_PASS_TIMETABLE:
		key_watch_on_port(&link->key_watch, action->timetable.port);
		link->has_timetable = true;
		break;
	case PORT_ADD_PADS:
	case PORT_TAKE_OVER:
	case PORT_PASS_VACATED:
	case PORT_LOG:
		break;
	}
	link->host->on_action(link->context, action);
}

/* Send what the core's action has for the nodes. */
static enum perch_err send_to_nodes(
	struct port_link *link, const struct core_action *action)
{
	struct perch_tx tx;
	uint64_t request;

	if (action->type == ACTION_ASK_DESTINATION)
		heartbeats_ask_destination(&link->heartbeats, link->client,
			action, link->port.view.newest);
	if (action->type != ACTION_SUBMIT && action->type != ACTION_RESEND)
		return PERCH_OK;

	enum perch_err err = port_make_tx(&tx, &link->port, &action->tx);
	return err != PERCH_OK
		       ? err
		       : perch_submit(link->client, &tx, PERCH_FINAL, &request);
}

void port_link_carry_out(struct port_link *link)
{
	const struct port_actions *actions = &link->actions;

	link->must_leave = actions->must_leave;
	for (size_t i = 0; i < actions->count; i++)
		carry_out(link, &actions->items[i]);

	for (size_t i = 0; i < actions->core.count; i++) {
		const struct core_action *action = &actions->core.items[i];

		link->host->on_core_action(link->context, action);

		enum perch_err err = send_to_nodes(link, action);
		if (err != PERCH_OK)
			link->host->on_notice(
				link->context, "not_sent", perch_err_text(err));
	}
}

static void step(struct port_link *link, struct port_event event)
{
	event.clocks = port_link_clocks();
	port_step(&link->port, &event, &link->actions);
	port_link_carry_out(link);
}

/* A query that libperch has not taken counts as failed. */
static void fail_unsent(struct port_link *link)
{
	for (enum port_event_type type = 0; type <= PORT_RULES; type++) {
		if (!link->is_unsent[type])
			continue;
		link->is_unsent[type] = false;
		step(link, (struct port_event){type, .err = PERCH_ERR_FULL});
	}
}

static void pass_destinations(struct port_link *link)
{
	struct port_event event;

	while (heartbeats_take_destination(
		&link->heartbeats, link->client, &event))
		step(link, event);
}

void port_link_flush(struct port_link *link)
{
	fail_unsent(link);
	pass_destinations(link);
}

void port_link_forget(struct port_link *link)
{
	perch_feed_end(link->client);
	link->must_leave = false;
	link->probe_request = link->rules_request = 0;
	link->port_reader.request = 0;
	link->port_reader.is_proved = false;
	memset(link->is_unsent, 0, sizeof(link->is_unsent));
	memset(link->heartbeats.is_reading, 0,
		sizeof(link->heartbeats.is_reading));
}

/* ---- events of libperch ---- */

static const char *text_of(const struct perch_event *event)
{
	return event->failure != NULL ? event->failure->text : NULL;
}

static void on_probe(struct port_link *link, const struct perch_event *event)
{
	struct port_event probe = {.type = PORT_PROBE, .err = event->err};

	if (event->type == PERCH_EVENT_HISTORY)
		probe.block.height = event->history->as_of.height;
	link->probe_request = 0;
	step(link, probe);
}

/* Process an answer to a heartbeat, or about a destination. */
static void on_voter(struct port_link *link, const struct port_event *answer)
{
	if (answer->type == PORT_LEASE)
		link->is_unadmitted = false;
	step(link, *answer);
	perch_note_height(link->client, link->port.view.newest);
}

static void on_timetable(
	struct port_link *link, const struct perch_event *event)
{
	struct port_reader *reader = &link->port_reader;
	const struct perch_proof *proof = &reader->proof;

	if (event->type == PERCH_EVENT_FAILED) {
		reader->request = 0;
		step(link,
			(struct port_event){.type = PORT_NO_TIMETABLE,
				.err = event->err,
				.text = text_of(event),
				.lacks_block = event->node != PERCH_EVALUATOR});
		return;
	}

	enum port_read_result read =
		port_reader_on_answer(reader, link->client, event);
	if (read == PORT_READ_PARTIAL && event->type != PERCH_EVENT_PROOF)
		return;
	step(link, (struct port_event){.type = PORT_TIMETABLE,
			   .read = read,
			   .evaluator = event->evaluator,
			   .block = {proof->height, proof->hash, proof->time},
			   .timetable = {&proof->port, reader->list,
				   reader->count, reader->has_more}});
}

static void on_rules(struct port_link *link, const struct perch_event *event)
{
	struct port_event rules = {.type = PORT_RULES, .err = event->err};

	if (event->type == PERCH_EVENT_POLICY) {
		rules.block.height = event->policy->as_of.height;
		rules_read_policy(&rules, &event->policy->policy);
	}
	link->rules_request = 0;
	step(link, rules);
}

static void on_block(struct port_link *link, const struct perch_event *from)
{
	const struct perch_block *block = from->block;
	struct perch_op op;
	struct perch_outcome outcome;
	struct port_event event = {.type = PORT_OP,
		.block = {block->height, block->hash, block->time},
		.is_alone = perch_feed_is_alone(link->client),
		.op = &op,
		.outcome = &outcome};

	block_reader_start(&link->block_reader, block);
	while (block_reader_next(&link->block_reader, &op, &outcome)) {
		event.signer = block_reader_signer(&link->block_reader);
		step(link, event);
	}
	event.type = PORT_BLOCK;
	step(link, event);
}

/* Note whether the nodes admit the key. Report an evaluator that libperch has
 * disconnected for an invalid proof. */
static void on_node(struct port_link *link, const struct perch_event *event)
{
	bool is_evaluator = event->node == PERCH_EVALUATOR;
	bool has_lied =
		is_evaluator && (event->err == PERCH_ERR_ROOT ||
					event->err == PERCH_ERR_SIGNATURE);

	link->is_unadmitted |= admission_is_refused(link->client);
	step(link,
		(struct port_event){.type = PORT_LINK,
			.err = has_lied ? event->err : PERCH_OK,
			.is_evaluator = is_evaluator,
			.evaluator_count = perch_evaluator_count(link->client),
			.evaluator = event->evaluator});
}

static void on_members(struct port_link *link)
{
	const char *unkept = perch_network_of(link->client)->unkept;

	if (unkept[0] != '\0')
		link->host->on_notice(link->context, "members", unkept);
}

static bool answers(const struct perch_event *event, uint64_t request)
{
	return request != 0 && event->request == request;
}

void port_link_on_event(struct port_link *link, const struct perch_event *event)
{
	struct port_event plain = {.err = event->err, .text = text_of(event)};
	struct port_event answer;

	if (port_reader_takes_early(&link->port_reader, event))
		return;
	if (heartbeats_on_event(
		    &link->heartbeats, link->client, event, &answer)) {
		on_voter(link, &answer);
		return;
	}
	if (key_watch_on_event(&link->key_watch, link->client, event,
		    link->port_reader.port, link->port.clock.now))
		return;

	if (answers(event, link->probe_request))
		on_probe(link, event);
	else if (answers(event, link->port_reader.request))
		on_timetable(link, event);
	else if (answers(event, link->rules_request))
		on_rules(link, event);

	else if (event->type == PERCH_EVENT_FEED_BLOCK)
		on_block(link, event);
	else if (event->type == PERCH_EVENT_NODE)
		on_node(link, event);
	else if (event->type == PERCH_EVENT_MEMBERS)
		on_members(link);
	else if (event->type == PERCH_EVENT_FEED_STATE)
		plain.type = PORT_FEED_STATE;
	else if (event->type == PERCH_EVENT_TX_STATUS) {
		plain.type = PORT_TX_STATUS;
		plain.tx_status = event->tx_status;
	}
	if (plain.type != PORT_TIME)
		step(link, plain);
}

/* ---- the key ---- */

enum readiness_state port_link_check_key(struct port_link *link)
{
	const struct port_logic *port = &link->port;
	struct key_watch *watch = &link->key_watch;
	enum key_fault fault = watch->verdict;

	bool may_lack_right = fault != KEY_IN_ORDER || watch->is_contradicted ||
			      port->duty.tenure.is_refused;
	if ((link->has_timetable || may_lack_right) &&
		key_watch_step(watch, link->client, port->clock.now))
		link->has_timetable = false;

	if (fault == KEY_IN_ORDER && link->is_unadmitted &&
		!core_is_synced(&port->core))
		fault = KEY_UNADMITTED;
	if (fault == KEY_IN_ORDER && watch->is_unwired &&
		!port->duty.tenure.is_held)
		fault = KEY_UNWIRED;
	if (fault != link->key_fault)
		link->host->on_notice(link->context, "key",
			po_text(port->config.core.japanese,
				key_fault_text(fault)));
	link->key_fault = fault;

	/* An evaluator's false hint must not keep a standby from taking over.
	 */
	return fault != KEY_IN_ORDER && fault != KEY_UNWIRED ? READINESS_KEY
							     : 0;
}
