/* controller/loop.c -- the main loop of a port's controller.
 *
 * It reads the ledger in two ways. It follows the final blocks, and takes
 * requests for a clearance from them at once. It reads the port's reservations
 * (the timetable) from the evaluator whenever a block may have changed them,
 * and uses them only if they match the ledger's proof.
 *
 * The blocks have the traffic of all ports. So the controller dozes if it can:
 * it takes only the blocks of the port's feed, and shows with a new proof after
 * each head that its timetable is current (pace.h). If the nodes have no feed,
 * it dozes only while no reservation is near.
 */
#include "loop.h"

#include <perch/client.h>
#include <perch/clearance.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "clock/clock.h"
#include "config/genesis.h"
#include "contract/contract.h"
#include "contract/refusal.h"
#include "controller/core/query.h"
#include "client/block_reader.h"
#include "client/host.h"
#include "controller/view/concern.h"
#include "controller/io/marks.h"
#include "monitor/admission.h"
#include "print.h"
#include "service/nearest.h"
#include "service/process.h"

enum {
	HEAD_MS = 1000,
	/* The same at rest. If a node is silent, another one is asked 2 s
	 * later, and that must be within CORE_SYNCED_MS. */
	HEAD_REST_MS = 1500,
	HEALTH_MS = 1000,
	TIMETABLE_MS = 2000,
	TIMETABLE_SOON_MS = 100,
	OUTDATED_MS = 3000, /* time limit for using an outdated timetable */
	READ_MS = 3000,     /* time for one evaluator to send the timetable */
	READ_EXTRA_MS_MAX = 60000,
	AHEAD_COUNT = 512, /* reservations to read beyond those that are due */
	DUE_STEP = 64,
	DOZE_BLOCKS = 32,
	DOZE_RULES_MS = 15000,
};

/* Return the newest final height that this controller knows. */
static uint64_t newest_height(const struct loop *loop)
{
	uint64_t read = loop->feed_height > loop->followed_height
				? loop->feed_height
				: loop->followed_height;

	return loop->core.height > read ? loop->core.height : read;
}

/* Mark the timetable as outdated, so that it is read again soon. */
static void mark_outdated(struct loop *loop)
{
	if (!loop->timetable_outdated)
		loop->lag.since = clock_wall();
	loop->timetable_outdated = true;
	loop->changed_height = newest_height(loop);
}

/* Note that something needs attention. An idle controller renews its view. */
static void stir(struct loop *loop)
{
	int64_t now = clock_wall();

	if (!pace_stir(&loop->pace, now))
		return;
	loop->next_head = 0;
	loop->next_timetable = now + TIMETABLE_SOON_MS;
}

/* ---- carrying out the core's actions (core.h) ---- */

static enum perch_err add_weather(struct perch_tx *tx, const char *port,
	const struct core_weather *weather)
{
	struct perch_report_weather report = {port, weather->measured,
		weather->has, weather->values[WEATHER_WIND],
		weather->values[WEATHER_GUST], weather->values[WEATHER_RAIN],
		weather->values[WEATHER_VISIBILITY]};

	return weather->measured == 0 ? PERCH_OK
				      : perch_tx_report_weather(tx, &report);
}

/* Add a `clear`, and the weather before it. */
static enum perch_err add_clear(
	struct perch_tx *tx, const char *port, const struct core_tx *core_tx)
{
	const struct pad_state *state = &core_tx->state;
	struct perch_clear clear = {
		.reservation = &core_tx->reservation,
		.nonce = core_tx->nonce,
		.movement = core_tx->movement,
		.until = core_tx->until,
		.pad_state = (unsigned)state->is,
		.on_pad = state->is == PAD_OCCUPIED ? state->aircraft : NULL,
		.measured = state->measured,
	};
	enum perch_err err = add_weather(tx, port, &core_tx->weather);
	return err == PERCH_OK ? perch_tx_clear(tx, &clear) : err;
}

static enum perch_err add_op(struct perch_tx *tx, const struct loop *loop,
	const struct core_tx *core_tx)
{
	const char *port = loop->core.config.port;
	const char *pad = loop->core.port.pads[core_tx->pad].name;
	const struct perch_slot *slot = &core_tx->slot;
	const struct perch_id *reservation =
		core_tx->has_reservation ? &core_tx->reservation : NULL;

	switch (core_tx->kind) {
	case CORE_TX_CLEAR:
		return add_clear(tx, port, core_tx);
	case CORE_TX_REVOKE:
		return perch_tx_revoke(tx, reservation);
	case CORE_TX_GO_AROUND:
		return perch_tx_go_around(
			tx, &(struct perch_go_around){reservation,
				    slot->pad[0] == '\0' ? NULL : port,
				    slot->pad[0] == '\0' ? NULL : slot->pad,
				    slot->start, slot->end});
	case CORE_TX_DEPARTED:
		return perch_tx_departed(tx, port, pad, reservation,
			core_tx->aircraft, core_tx->time);
	case CORE_TX_STAYED:
		return perch_tx_stayed(tx, port, pad, reservation,
			core_tx->aircraft, core_tx->time);
	case CORE_TX_LANDED:
		return perch_tx_landed(tx, port, pad, reservation,
			core_tx->aircraft, core_tx->time);
	case CORE_TX_VACATED:
		return perch_tx_vacated(tx, port, pad, core_tx->time);
	case CORE_TX_PARKED:
		return perch_tx_parked(tx, port, pad, core_tx->aircraft);
	case CORE_TX_WEATHER:
		return add_weather(tx, port, &core_tx->weather);
	case CORE_TX_UNUSABLE:
	case CORE_TX_USABLE:
		return perch_tx_report_unusable(
			tx, port, pad, core_tx->state.refusal);
	case CORE_TX_PROBE:
		return perch_tx_report_weather(tx,
			&(struct perch_report_weather){port, .measured = 1});
	case CORE_TX_NONE:
		break;
	}
	return PERCH_ERR_TYPE;
}

/* Sign and send a transaction. Its bytes depend only on core_tx. So it can be
 * sent again: the ledger executes the same bytes only once. */
static enum perch_err submit(struct loop *loop, const struct core_tx *core_tx)
{
	struct perch_tx tx;
	uint64_t request;
	enum perch_err err;
	/* The weather and the `clear` each count if the other is refused. */
	perch_tx_start(
		&tx, core_tx->weather.measured != 0 ? PERCH_EACH : PERCH_ALL);
	tx.id = core_tx->id;
	tx.valid_until = core_tx->valid_until;
	err = add_op(&tx, loop, core_tx);
	if (err == PERCH_OK)
		err = perch_submit(loop->client, &tx, PERCH_FINAL, &request);
	return err;
}

static void command(struct loop *loop, const struct core_action *action)
{
	char why[ORDERS_WHY];

	orders_carry_out(&loop->controller->orders, action, clock_wall(), why);
	if (why[0] != '\0')
		print_event(loop, "not_ordered", why);
	else if (action->type == ACTION_MOVE)
		print_order(loop,
			action->movement.is_arrival ? "land" : "depart",
			action);
	else if (action->type == ACTION_ABORT)
		print_order(loop, "abort", action);
	else if (action->type == ACTION_CLOSE)
		print_order(loop, "close", action);
}

static void act(struct loop *loop, const struct core_action *action)
{
	enum perch_err err = PERCH_OK;
	uint64_t request;

	switch (action->type) {
	case ACTION_SUBMIT:
		print_tx(loop, "submitted", action);
		if (action->tx.kind == CORE_TX_VACATED &&
			action->tx.time > loop->vacating[action->pad].own_at)
			loop->vacating[action->pad].own_at = action->tx.time;
		err = submit(loop, &action->tx);
		break;
	case ACTION_RESEND:
		err = submit(loop, &action->tx);
		break;
	case ACTION_ASK:
		err = perch_ask_tx(
			loop->client, NULL, &action->tx.id, &request);
		break;
	case ACTION_CERTIFY:
		err = perch_ask_certificate(
			loop->client, action->height, &request);
		break;
	case ACTION_SAVE:
	case ACTION_PREPARE:
	case ACTION_MOVE:
	case ACTION_ABORT:
	case ACTION_CLOSE:
	case ACTION_SHORTEN:
		command(loop, action);
		break;
	case ACTION_DONE:
		print_tx(loop, "final", action);
		command(loop, action);
		mark_outdated(loop);
		break;
	case ACTION_REFUSED:
		print_tx(loop, "refused", action);
		mark_outdated(loop);
		break;
	case ACTION_UNMEASURED:
		print_unmeasured(loop, action->code);
		break;
	case ACTION_OBSTACLE:
		print_obstacle(loop, action);
		break;
	}

	if (err != PERCH_OK)
		print_event(loop, "not_sent", perch_err_text(err));
}

static void feed(struct loop *loop, const struct core_event *event)
{
	struct core_actions actions;
	struct core_event with_time = *event;

	with_time.now = clock_wall();
	loop->core.is_excused =
		pace_excuses(&loop->pace, loop->core.synced_at, with_time.now);
	core_step(&loop->core, &with_time, &actions);
	for (size_t i = 0; i < actions.count; i++)
		act(loop, &actions.items[i]);
	if ((core_is_synced(&loop->core) || loop->core.is_excused) !=
		loop->reported_synced) {
		loop->reported_synced = !loop->reported_synced;
		print_synced(loop, loop->reported_synced);
	}
}

/* ---- the staff's report that a pad is empty ---- */

static struct pad_mark unvacated_mark(const struct loop *loop, size_t pad)
{
	return (struct pad_mark){
		"unvacated", loop->controller->setup.pads[pad], ""};
}

static void resume_vacating(struct loop *loop, size_t pad)
{
	bool is_marked = marks_has(
		&loop->controller->orders.directory, unvacated_mark(loop, pad));

	loop->vacating[pad] = (struct vacating){
		.own_at = clock_wall(), .is_marked = is_marked};
	loop->core.pads[pad].is_unvacated = is_marked;
}

static void on_vacated(struct loop *loop, const struct perch_block *block,
	const struct perch_op *op)
{
	int pad = core_pad_named(&loop->core, op->pad);

	if (strcmp(op->port, loop->core.config.port) != 0 || pad < 0 ||
		op->time <= loop->vacating[pad].own_at ||
		block->height <= loop->vacating[pad].height)
		return;
	loop->vacating[pad].staff_at =
		op->time < block->time ? op->time : block->time;
	loop->vacating[pad].height = block->height;
}

/* The ledger does not keep a report, so one that this process has not read is
 * lost. Say what to do if a pad is free there, but unknown here. */
static void ask_staff(struct loop *loop, size_t pad)
{
	const struct core_pad *p = &loop->core.pads[pad];
	struct vacating *self = &loop->vacating[pad];
	bool is_needed = loop->controller->driver->vacated != NULL &&
			 self->staff_at == 0 && p->unknown_since != 0 &&
			 loop->core.now - p->unknown_since >= CORE_UNKNOWN_MS &&
			 p->state.is_silent &&
			 core_occupant(&loop->core, pad) == NULL;

	if (is_needed && !self->has_asked)
		print_silent(loop, pad);
	self->has_asked = is_needed;
}

/* The driver gets the report after a timetable that shows its effect. */
static void step_vacating(struct loop *loop, size_t pad)
{
	const struct controller *controller = loop->controller;
	struct vacating *self = &loop->vacating[pad];

	if (self->is_marked != loop->core.pads[pad].is_unvacated) {
		self->is_marked = !self->is_marked;
		(void)marks_put(&controller->orders.directory,
			unvacated_mark(loop, pad), self->is_marked);
	}

	ask_staff(loop, pad);
	if (self->staff_at == 0 || loop->core.read_height < self->height ||
		loop->core.now < self->staff_at + DRIVER_VACATED_MS)
		return;
	if (controller->driver->vacated != NULL)
		controller->driver->vacated(
			controller->device, pad, self->staff_at);
	self->staff_at = 0;
}

/* ---- measuring the pads ---- */

static void measure(struct loop *loop)
{
	struct core_event event = {
		.type = CORE_PADS, .states = loop->controller->states};
	loop->poll_at = clock_monotonic() + POLL_MS;
	controller_measure(loop->controller);
	feed(loop, &event);
	for (size_t i = 0; i < loop->controller->setup.pad_count; i++)
		step_vacating(loop, i);
}

static void open_pads(struct loop *loop)
{
	struct controller *controller = loop->controller;
	struct driver_setup *setup = &controller->setup;
	const struct perch_port *port = &loop->port_reader.proof.port;

	loop->has_driver = true;
	setup->pad_count = port->pads_count;
	for (size_t i = 0; i < setup->pad_count; i++) {
		memcpy(setup->pads[i], port->pads[i].name,
			sizeof(setup->pads[i]));
		interlock_add_pad(&controller->orders.interlock,
			port->pads[i].name, port->pads[i].group);
		resume_vacating(loop, i);
	}
	controller_open(controller);
}

/* ---- final blocks and the timetable ---- */

/* Report a fault of the evaluator, unless it was also the last one reported. */
static void report_evaluator_fault(
	struct loop *loop, const char *code, const char *what)
{
	if (loop->evaluator_fault == NULL ||
		strcmp(loop->evaluator_fault, code) != 0)
		print_evaluator_fault(loop, code, what);
	loop->evaluator_fault = code;
}

/* True if the timetable lacks a change from a block that was final when the
 * nodes were asked. While clearances are issued, such a delay is tolerated for
 * OUTDATED_MS. */
static bool is_outdated(struct loop *loop)
{
	bool is_long = clock_wall() - loop->lag.since > OUTDATED_MS;

	if (!loop->timetable_outdated ||
		loop->core.read_height >= loop->sync_height)
		return false;
	if (is_long && loop->evaluator_fault == NULL)
		report_evaluator_fault(loop, "old_answer",
			print_localize(loop->controller,
				"its answers lack this port's latest final "
				"changes, so nothing is cleared; check that it "
				"runs and follows the nodes"));
	return is_long || !loop->reported_synced;
}

static void doze(struct loop *loop)
{
	perch_unfollow(loop->client);
	loop->follows = false;
	loop->is_dozing = true;
}

static void on_synced(struct loop *loop)
{
	struct core_event event = {
		.type = CORE_SYNC, .as_of = loop->sync_asked};
	if (loop->sync_asked == 0 || !loop->rule_reader.has_tried ||
		loop->followed_height < loop->sync_height || is_outdated(loop))
		return;
	loop->sync_asked = 0;
	feed(loop, &event);

	if (loop->follows && loop->stall == PERCH_OK &&
		loop->sync_height >= loop->head_floor &&
		pace_may_begin(&loop->pace, loop->core.now - event.as_of,
			loop->core.now))
		doze(loop);
}

/* An operation can come twice, and after later ones: the feed and the stream
 * overlap. */
static void read_op(struct loop *loop, const struct perch_block *block,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	struct core_event event = {
		.height = block->height,
		.as_of = block->time,
		.id = op->reservation,
		.nonce = op->nonce,
		.aircraft = op->aircraft,
	};

	if (outcome->code != 0)
		return;

	bool concerns = op_concerns(
		&loop->port_reader, !loop->timetable_outdated, op, outcome);
	if (concerns)
		mark_outdated(loop);
	if (op->kind == PERCH_OP_VACATED)
		on_vacated(loop, block, op);

	if (op->kind == PERCH_OP_REQUEST_CLEARANCE) {
		event.type = CORE_REQUEST;
	} else if (op->kind == PERCH_OP_REVOKE) {
		event.type = CORE_REVOKED;
	} else if (op->kind == PERCH_OP_ABORT_TAKE_OFF) {
		event.type = CORE_ABORTED;
		event.id = outcome->reservation; /* `op` may name the landing */
	} else if (concerns && op_may_move(op)) {
		event.type = CORE_MOVED;
	} else if (op->kind == PERCH_OP_SET_PORT_RULE &&
		   strcmp(op->port, loop->core.config.port) == 0 &&
		   block->height > loop->rules_height) {
		event.type = CORE_RULES;
		event.needs_weather = true; /* until the rules are read */
		loop->rule_reader.height = loop->rules_height = block->height;
		loop->may_lack_rules = false;
	} else {
		return;
	}
	feed(loop, &event);
}

static bool may_rest(const struct loop *loop)
{
	return loop->has_driver && loop->reported_synced &&
	       !loop->timetable_outdated && core_may_rest(&loop->core);
}

static bool may_doze(const struct loop *loop)
{
	return may_rest(loop) ||
	       pace_may_go_on(&loop->pace, loop->core.synced_at, clock_wall());
}

/* Note that no event up to this block is missing. A feed that is not served
 * goes on from here, because nodes have none for old blocks. */
static void set_followed(
	struct loop *loop, uint64_t height, const struct perch_hash *hash)
{
	loop->followed_height = height;
	loop->followed_hash = *hash;
	if (!loop->pace.has_feed)
		perch_feed_skip(loop->client, height);
}

static void read_block(struct loop *loop, const struct perch_block *block)
{
	static struct block_reader reader; /* too large for the stack */
	struct perch_op op;
	struct perch_outcome outcome;

	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome))
		read_op(loop, block, &op, &outcome);
}

/* A block of the feed says nothing about those before it. One that is older
 * than the feed may have been lost in a restore, so it only causes a proof. */
static void on_feed_block(struct loop *loop, const struct perch_block *block)
{
	bool is_recent = block->time >= loop->feed_since;

	stir(loop);
	if (is_recent && block->height > loop->feed_height)
		loop->feed_height = block->height;
	if (block->height > loop->core.read_height)
		mark_outdated(loop);
	if (!is_recent)
		return;

	/* A Byzantine node may have hidden a move before this block. */
	if (perch_network_of(loop->client)->max_faulty > 0)
		feed(loop, &(struct core_event){.type = CORE_MOVED,
				   .height = block->height - 1});
	read_block(loop, block);
}

static void on_feed_state(struct loop *loop, const struct perch_event *event)
{
	stir(loop);
	loop->pace.has_feed = event->err == PERCH_OK;
}

static void on_block(struct loop *loop, const struct perch_block *block)
{
	set_followed(loop, block->height, &block->hash);
	loop->stall = PERCH_OK;
	read_block(loop, block);
	on_synced(loop);

	loop->foreign_blocks = may_rest(loop) ? loop->foreign_blocks + 1 : 0;
	if (loop->foreign_blocks >= DOZE_BLOCKS)
		doze(loop);
}

/* Count the reservations, ordered by start, that can be in the way of a
 * go-around, or whose aircraft may come early or has done so. */
static size_t count_near(const struct port_reader *reader)
{
	int64_t until = clock_wall() + GO_AROUND_MS_MAX;
	size_t count = reader->count;

	while (count > 0 && reader->list[count - 1].start >= until &&
		(reader->list[count - 1].flags &
			(PERCH_AIRBORNE | PERCH_ON_PAD)) == 0)
		count--;
	return count;
}

/* Go on after the block at followed_height. Those before it were skipped, and
 * may have changed the port's rules. */
static void follow(struct loop *loop)
{
	int64_t now = clock_wall();

	if (!loop->is_dozing || llabs(now - loop->rules_at) > DOZE_RULES_MS) {
		if (loop->rule_reader.height == 0)
			loop->may_lack_rules = true;
		if (loop->rule_reader.height < loop->followed_height)
			loop->rule_reader.height = loop->followed_height;
		loop->rules_at = now;
	}

	loop->foreign_blocks = 0;
	loop->follows = !loop->is_dozing &&
			perch_follow(loop->client, loop->followed_height + 1,
				&loop->followed_hash) == PERCH_OK;
}

/* Go on after a timetable, unless the core has ignored it as too old. */
static void follow_after(struct loop *loop, const struct perch_proof *proof)
{
	if (loop->is_dozing && proof->height != loop->core.read_height)
		return;
	loop->is_dozing = loop->is_dozing && may_doze(loop);
	set_followed(loop, proof->height, &proof->hash);
	follow(loop);
}

/* Read all blocks again. Near a movement, do not wait for a timetable: the
 * evaluator may be the cause. At rest, skip the blocks of an outage. */
static void end_dozing(struct loop *loop, int64_t now)
{
	loop->is_dozing = false;
	pace_hold(&loop->pace, now);
	if (core_may_rest(&loop->core))
		mark_outdated(loop);
	else
		follow(loop);
}

static void on_head(struct loop *loop, const struct perch_head *head)
{
	loop->head_request = 0;
	loop->is_unadmitted = false;
	loop->sync_height = head->final_height;
	loop->sync_asked = loop->head_asked;

	/* If the head has gone back, the nodes may have been restored. Only the
	 * chain of all blocks can show that. */
	if (!loop->follows && loop->sync_height < loop->head_floor) {
		loop->is_dozing = false;
		follow(loop);
	}
	on_synced(loop);
}

/* Pass the timetable to the core. The first time, also open the pad driver and
 * start to follow the blocks after the timetable. */
static void on_timetable(struct loop *loop)
{
	const struct perch_proof *proof = &loop->port_reader.proof;
	struct core_event event = {
		.type = CORE_LEDGER,
		.height = proof->height,
		.block = proof->hash,
		.is_certified = true, /* libperch verifies that of each proof */
		.port = &proof->port,
		.reservations = loop->port_reader.list,
		.count = count_near(&loop->port_reader),
		.expects_landing = rule_reader_expects_landing(
			&loop->port_reader, clock_wall()),
	};

	lag_on_timetable(&loop->lag, proof->height);
	loop->pace.read_ms = proof->height >= loop->sync_height
				     ? clock_wall() - loop->lag.last.at + 1
				     : 0;
	if (proof->height >= loop->core.read_height)
		key_watch_on_port(&loop->key_watch, &proof->port);
	if (proof->height >= loop->lag.last.height)
		loop->evaluator_fault = NULL;
	if (proof->height >= loop->changed_height &&
		proof->height >= loop->core.height)
		loop->timetable_outdated = false;
	if (loop->has_driver &&
		proof->port.pads_count != loop->core.port.pads_count) {
		print_event(loop, "pads",
			"the port's pads have changed on the ledger; restart "
			"this controller");
		return;
	}
	if (!loop->has_driver) {
		former_key_open(&loop->former_key,
			&loop->controller->orders.directory,
			&loop->key_watch.self, &proof->port, clock_wall());
		open_pads(loop);
		loop->rule_reader.height = proof->height;
		loop->feed_since = clock_wall();
		(void)perch_feed_port(loop->client, loop->core.config.port,
			proof->height + 1);
	}
	if (loop->controller->driver->timetable != NULL &&
		proof->height >= loop->core.height)
		loop->controller->driver->timetable(loop->controller->device,
			loop->port_reader.list, loop->port_reader.count);
	feed(loop, &event);
	if (!loop->follows && proof->height >= loop->followed_height)
		follow_after(loop, proof);
	on_synced(loop);
}

/* If the nodes have deleted the next block, go on after a newer timetable.
 * While the evaluator is behind, each of its timetables ends here again. */
static void on_stalled(struct loop *loop, const struct perch_event *event)
{
	if (event->err != loop->stall)
		print_event(loop, "stalled", event->failure->text);
	loop->stall = event->err;
	if (event->err != PERCH_ERR_NOT_FOUND)
		return;
	loop->follows = false;
	mark_outdated(loop);
}

static void on_false_timetable(struct loop *loop)
{
	report_evaluator_fault(loop, "false_answer",
		print_localize(loop->controller,
			"its answer does not match the ledger's proof, so "
			"nothing is cleared on it; use another evaluator, and "
			"tell the operator of this one"));
	mark_outdated(loop);
}

/* Log a failover. */
static void note_evaluator(struct loop *loop, unsigned evaluator)
{
	struct perch_node_info info;

	if (evaluator != loop->evaluator &&
		perch_evaluator_at(loop->client, evaluator, &info))
		print_event(loop, "failover", info.node.request);
	loop->evaluator = evaluator;
}

/* An evaluator can send each page just in time, and never finish. Start again
 * with the next one, and allow more time, because the link may be the cause. */
static void limit_reading(struct loop *loop)
{
	if (loop->port_reader.request == 0 || loop->pages_at == 0 ||
		clock_monotonic() - loop->pages_at <
			READ_MS + loop->read_extra_ms ||
		!perch_switch_evaluator(loop->client))
		return;
	loop->port_reader.request = 0;
	if (loop->read_extra_ms < READ_EXTRA_MS_MAX)
		loop->read_extra_ms += READ_MS + loop->read_extra_ms;
}

static void on_answer(struct loop *loop, const struct perch_event *event)
{
	if (event->request != loop->port_reader.request)
		return; /* limit_reading has given it up */
	if (event->type == PERCH_EVENT_PROOF) {
		note_evaluator(loop, event->evaluator);
		loop->pages_at = clock_monotonic();
	}

	enum port_read_result result =
		port_reader_on_answer(&loop->port_reader, loop->client, event);

	if (result == PORT_READ_PARTIAL)
		return;

	bool is_too_slow = loop->has_driver && !loop->reported_synced &&
			   clock_wall() - loop->lag.last.at > OUTDATED_MS;
	bool is_idle = pace_is_idle(&loop->pace, clock_wall());
	loop->next_timetable =
		clock_wall() + (is_idle ? PACE_IDLE_MS : TIMETABLE_MS);
	if (result == PORT_READ_PROVED)
		on_timetable(loop);
	else if (result == PORT_READ_FALSE)
		on_false_timetable(loop);
	else
		mark_outdated(loop);

	/* A failover between two pages is not the new evaluator's fault. */
	if ((result != PORT_READ_PROVED || is_too_slow) &&
		event->evaluator == loop->evaluator)
		(void)perch_switch_evaluator(loop->client);
	if (result == PORT_READ_PROVED &&
		event->type == PERCH_EVENT_TIMETABLE &&
		clock_monotonic() - loop->pages_at < READ_MS)
		loop->read_extra_ms = 0;
}

static void on_rules(struct loop *loop, const struct perch_event *answer)
{
	struct core_event event = {.type = CORE_RULES};

	if (rule_reader_on_answer(&loop->rule_reader, &event, answer) &&
		(!loop->may_lack_rules ||
			event.weather_fields != loop->core.weather.fields))
		feed(loop, &event);
	on_synced(loop);
}

/* Note whether the nodes admit the key. Report an evaluator that is too old, or
 * that libperch has disconnected for an invalid proof. */
static void on_node(struct loop *loop, const struct perch_event *event)
{
	loop->is_unadmitted |= admission_is_refused(loop->client);
	stir(loop); /* the majority or the evaluator may be gone */
	if (event->node == PERCH_EVALUATOR)
		print_if_old(loop, event->evaluator);

	if (event->node != PERCH_EVALUATOR ||
		(event->err != PERCH_ERR_ROOT &&
			event->err != PERCH_ERR_SIGNATURE))
		return;
	note_evaluator(loop, event->evaluator);
	on_false_timetable(loop);
}

static void on_certificate(struct loop *loop, const struct perch_event *event)
{
	const struct perch_certificate *certificate = event->certificate;
	struct core_event certified = {.type = CORE_CERTIFIED};
	const struct perch_network *network = perch_network_of(loop->client);
	struct perch_certificate proved;

	if (perch_certificate_check(network, certificate->bytes,
		    certificate->size, &proved) != PERCH_OK) {
		print_event(loop, "certificate",
			"a node sent an invalid certificate; switching to the "
			"next node");
		perch_prefer(loop->client,
			((size_t)event->node + 1) % network->node_count);
		return;
	}
	certified.height = proved.height;
	certified.block = proved.hash;
	feed(loop, &certified);
}

/* ---- results of transactions ---- */

/* Let the former key's `clear` stand in for one that the ledger has refused
 * with `state` (former_key.h). False: the core must wait for that. It repeats
 * its transaction if no answer comes. */
static bool take_over(struct loop *loop, struct core_event *event,
	const struct perch_tx_status *tx_status)
{
	struct former_key *former = &loop->former_key;
	bool has_cleared =
		event->tx_status == TX_STATUS_GRANTED &&
		event->outcome != NULL && event->outcome->has_clearance &&
		strcmp(event->outcome->port, loop->core.config.port) == 0;
	uint64_t request;

	if (former->until != 0 && memcmp(&tx_status->wallet, &former->key,
					  sizeof(former->key)) == 0) {
		if (!has_cleared)
			*event = (struct core_event){.type = CORE_TX_STATUS,
				.id = tx_status->id,
				.tx_status = TX_STATUS_REFUSED,
				.code = REFUSAL_STATE};
		return true;
	}

	if (has_cleared)
		former_key_replace(former, &loop->controller->orders.directory,
			&loop->key_watch.self);
	return event->code != REFUSAL_STATE || clock_wall() >= former->until ||
	       perch_ask_tx(loop->client, &former->key, &tx_status->id,
		       &request) != PERCH_OK;
}

static void on_tx_status(struct loop *loop, const struct perch_event *from)
{
	const struct perch_tx_status *tx_status = from->tx_status;
	struct core_event event = {
		.type = CORE_TX_STATUS,
		.id = tx_status->id,
		.height = tx_status->status == PERCH_FINAL ? tx_status->height
							   : 0,
	};
	bool was_executed = tx_status->has_receipt && tx_status->op_count > 0;

	/* The last operation decides, unless an earlier one has reverted it. */
	size_t last = was_executed ? tx_status->op_count - 1 : 0;
	while (last > 0 && tx_status->ops[last].code == REFUSAL_ROLLED_BACK)
		last--;

	/* If the receipt was not verified, it may be the claim of a single
	 * node. Leave the event's block hash empty then, so that no certificate
	 * matches it. */
	if (tx_status->proved)
		event.block = tx_status->block;
	event.is_certified = tx_status->proved;

	if (tx_status->status == PERCH_FINAL && tx_status->has_receipt) {
		event.code = tx_status->code != 0 ? tx_status->code
			     : was_executed       ? tx_status->ops[last].code
						  : 0;
		event.tx_status =
			event.code == 0 ? TX_STATUS_GRANTED : TX_STATUS_REFUSED;
		event.outcome = was_executed ? &tx_status->ops[last] : NULL;
		event.id_was_used = event.code == REFUSAL_REPLAY;
	} else if (tx_status->refused) {
		event.tx_status = TX_STATUS_REFUSED;
		event.id_was_used = from->err == PERCH_ERR_REPLAY;
		event.is_expired = from->err == PERCH_ERR_EXPIRED;
	} else if (tx_status->status == PERCH_UNKNOWN &&
		   from->failure == NULL) {
		event.height = tx_status->as_of;
		event.since = tx_status->since;
	}

	if (event.tx_status == TX_STATUS_REFUSED && from->failure != NULL)
		print_event(loop, "refused_by_node", from->failure->text);
	if (take_over(loop, &event, tx_status))
		feed(loop, &event);
}

/* ---- the controller's key ---- */

static void report_key(struct loop *loop, int64_t now)
{
	struct key_watch *watch = &loop->key_watch;
	enum key_fault fault = watch->verdict;

	if (fault == KEY_IN_ORDER && loop->is_unadmitted &&
		!core_is_synced(&loop->core))
		fault = KEY_UNADMITTED;
	if (fault != loop->key_fault)
		print_event(loop, "key",
			print_localize(
				loop->controller, key_fault_text(fault)));
	loop->key_fault = fault;

	if (key_watch_must_warn(watch, now))
		print_key_end(loop, watch->until);
}

/* ---- main loop ---- */

/* Read all reservations that are due, and some more for go-arounds. Landings of
 * aircraft that never came stay in the timetable, so any number can be due. */
static void begin_reading(struct loop *loop, int64_t now)
{
	struct port_reader *reader = &loop->port_reader;
	size_t due = 0;

	reader->until = now + CORE_PREPARE_MS;
	while (due < reader->count && reader->list[due].start <= reader->until)
		due++;
	/* Another count needs all pages again, so change it in steps. */
	size_t count = due - due % DUE_STEP + AHEAD_COUNT;
	reader->first = count <= UINT16_MAX ? (uint16_t)count : 0;

	loop->lag.last.at = now;
	loop->pages_at = 0;
	loop->lag.last.height = newest_height(loop);
	port_reader_request(reader, loop->client);
}

static bool lacks_proof(const struct loop *loop)
{
	return loop->is_dozing && loop->sync_asked != 0 &&
	       loop->followed_height < loop->sync_height;
}

/* On a slow link, each proof would come after the next head. So wait for it. */
static void ask_head(struct loop *loop, int64_t now)
{
	if (loop->head_request != 0 || now < loop->next_head ||
		lacks_proof(loop) ||
		perch_ask_head(loop->client, true, &loop->head_request) !=
			PERCH_OK)
		return;

	loop->head_asked = now;
	loop->head_floor = loop->followed_height;
	loop->next_head = now + (may_rest(loop) ? HEAD_REST_MS : HEAD_MS);
	if (pace_is_idle(&loop->pace, now))
		loop->next_head = now + PACE_IDLE_MS;
}

static void send_due_requests(struct loop *loop, int64_t now)
{
	if (loop->feed_since > now) /* the clock was set back */
		loop->feed_since = now;
	if (!loop->is_dozing || !may_rest(loop) ||
		core_weather_is_due(&loop->core))
		stir(loop);
	if (loop->is_dozing && !may_doze(loop))
		end_dozing(loop, now);

	ask_head(loop, now);
	rule_reader_step(
		&loop->rule_reader, loop->client, loop->core.config.port, now);
	if (!pace_is_idle(&loop->pace, now) || loop->head_request != 0)
		key_watch_step(&loop->key_watch, loop->client, now);

	if ((loop->timetable_outdated || lacks_proof(loop)) &&
		loop->next_timetable > now + TIMETABLE_SOON_MS)
		loop->next_timetable = now + TIMETABLE_SOON_MS;
	limit_reading(loop);
	if (now >= loop->next_timetable) {
		if (loop->port_reader.request == 0)
			begin_reading(loop, now);
		loop->next_timetable = now + TIMETABLE_SOON_MS;
	}
}

/* Write the ports of the genesis that are nearest to --port. Return `out`. */
static const char *suggest_port(
	char out[NEAREST_TEXT_SIZE], const struct loop *loop)
{
	static struct genesis genesis; /* too large for the stack */
	struct nearest nearest = {.typed = loop->core.config.port};
	char why[GENESIS_WHY];

	if (genesis_load(&genesis, perch_network_of(loop->client)->genesis,
		    why) == ERR_OK) {
		for (size_t i = 0; i < genesis.port_count; i++)
			nearest_offer(&nearest, genesis.ports[i].name);
	}
	genesis_free(&genesis);
	return nearest_text(out, &nearest, false);
}

/* Report why there is no timetable. Called once for each cause. */
static void print_failure(struct loop *loop, const struct perch_event *event)
{
	char text[256 + NEAREST_TEXT_SIZE], hint[NEAREST_TEXT_SIZE];

	if (event->err != PERCH_ERR_NOT_FOUND) {
		print_event(loop, "evaluator", event->failure->text);
		return;
	}
	snprintf(text, sizeof(text),
		"the ledger has no block or no port %s yet; wait for the first "
		"block, register the port (perch-wallet register port), or "
		"correct --port%s",
		loop->core.config.port, suggest_port(hint, loop));
	print_event(loop, "port", text);
}

static void on_failed(struct loop *loop, const struct perch_event *event)
{
	if (event->request == loop->head_request) {
		loop->head_request = 0;
		loop->is_unadmitted |= event->err == PERCH_ERR_ROLE;
	}
	if (event->request != loop->port_reader.request)
		return;
	loop->port_reader.request = 0;
	loop->next_timetable = clock_wall() + HEAD_MS;
	if (event->node != PERCH_EVALUATOR) /* no node has the proof's block */
		(void)perch_switch_evaluator(loop->client);
	if (loop->core.has_ledger)
		mark_outdated(loop);
	else if (event->failure != NULL && event->err != loop->last_failure)
		print_failure(loop, event);
	loop->last_failure = event->err;
}

static void on_members(struct loop *loop)
{
	const char *unkept = perch_network_of(loop->client)->unkept;

	if (unkept[0] != '\0')
		print_event(loop, "members", unkept);
}

static void on_event(struct loop *loop, const struct perch_event *event)
{
	if (other_halves_on_event(&loop->other_halves, loop->client, event,
		    loop->controller) ||
		key_watch_on_event(&loop->key_watch, loop->client, event,
			loop->core.config.port, clock_wall()))
		return;

	if (event->request != 0 && event->request == loop->rule_reader.request)
		on_rules(loop, event);
	else if (event->type == PERCH_EVENT_TX_STATUS)
		on_tx_status(loop, event);
	else if (event->type == PERCH_EVENT_HEAD)
		on_head(loop, event->head);
	else if (event->type == PERCH_EVENT_PROOF ||
		 event->type == PERCH_EVENT_TIMETABLE)
		on_answer(loop, event);
	else if (event->type == PERCH_EVENT_CERTIFICATE)
		on_certificate(loop, event);
	else if (event->type == PERCH_EVENT_NODE)
		on_node(loop, event);
	else if (event->type == PERCH_EVENT_MEMBERS)
		on_members(loop);
	else if (event->type == PERCH_EVENT_BLOCK)
		on_block(loop, event->block);
	else if (event->type == PERCH_EVENT_FEED_BLOCK)
		on_feed_block(loop, event->block);
	else if (event->type == PERCH_EVENT_FEED_STATE)
		on_feed_state(loop, event);
	else if (event->type == PERCH_EVENT_FAILED)
		on_failed(loop, event);
	else if (event->type == PERCH_EVENT_STALLED)
		on_stalled(loop, event);
}

/* Return how long the pads need no poll unless the device has news, in ms. 0 or
 * less: poll every POLL_MS. */
static time_ms rest_ms(struct loop *loop, int64_t now)
{
	const struct controller *controller = loop->controller;
	int fd = -1;

	if (controller->driver->rest == NULL || !may_rest(loop))
		return 0;

	int64_t until = controller->driver->rest(controller->device, &fd);
	if (until != 0 && loop->rest_fd == 0)
		loop->rest_fd = signals_join(controller->signals, fd);

	if (!loop->core.is_excused &&
		until > loop->core.synced_at + CORE_SYNCED_MS)
		until = loop->core.synced_at + CORE_SYNCED_MS + 1;
	if (loop->head_request == 0 && until > loop->next_head)
		until = loop->next_head;
	if (loop->port_reader.request == 0 && until > loop->next_timetable)
		until = loop->next_timetable;
	/* The limit matters if the clock was set back. */
	return until - now < TIMETABLE_MS ? until - now : TIMETABLE_MS;
}

/* Send a heartbeat, and renew the time of the health file. After an error, they
 * stay old, which is the right answer for a health check. */
static void show_health(struct loop *loop, time_ms now)
{
	uint64_t request;

	if (!loop->reported_synced || loop->key_fault != KEY_IN_ORDER)
		return;

	if (now >= loop->heartbeat_at) {
		loop->heartbeat_at = now + PERCH_HEARTBEAT_MS;
		(void)perch_ask_heartbeat(loop->client, loop->evaluator,
			loop->core.config.port, true, &request);
	}

	if (loop->health_fd < 0 || now < loop->health_at)
		return;
	loop->health_at = now + HEALTH_MS;
	(void)futimens(loop->health_fd, NULL);
}

int loop_run(struct loop *loop)
{
	struct perch_event event;
	while (signals_take(loop->controller->signals) == 0 &&
		!ferror(stdout)) {
		int64_t now = clock_wall(), mono = clock_monotonic();

		send_due_requests(loop, now);
		other_halves_step(&loop->other_halves, loop->client,
			&loop->core, loop->controller);
		if (loop->has_driver && mono >= loop->poll_at)
			measure(loop);
		report_key(loop, now);
		show_health(loop, mono);
		time_ms wait_ms = rest_ms(loop, now);
		bool rests = wait_ms > 0;
		if (!rests)
			wait_ms = loop->has_driver ? loop->poll_at - mono
						   : loop->next_timetable - now;
		perch_wake_on(loop->client,
			rests ? loop->rest_fd : loop->controller->signals);
		bool has_event = perch_next(loop->client, &event, wait_ms);
		/* After a rest, measure before any decision. */
		if (rests && (clock_monotonic() >= loop->poll_at ||
				     event.type == PERCH_EVENT_WAKE))
			measure(loop);
		if (has_event)
			on_event(loop, &event);
	}
	if (loop->has_driver)
		controller_close(loop->controller);
	return 0;
}
