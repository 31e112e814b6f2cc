/* sim/apron/station_link.c -- a station's nodes, evaluator and libperch.
 *
 * A query is answered from the ledger as it is when the query is sent, and the
 * answer arrives later. So a block can overtake an answer, as on a real link.
 */
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "contract/policy/policy.h"
#include "station_state.h"

enum {
	TIMEOUT_MS = 5000,     /* libperch gives up a query */
	UNCONFIRMED_MS = 2000, /* a node waits so long for a majority */
	FEED_WAIT_MS = 600000, /* a feed without news answers after this */
};

static time_ms cut_until(const struct station *station)
{
	time_ms parted = station->process->is_struck
				 ? station->until[STATION_PARTED]
				 : 0;

	return parted > station->until[STATION_CUT]
		       ? parted
		       : station->until[STATION_CUT];
}

static bool has(const struct station *station, enum station_trouble trouble)
{
	return station->now < (trouble == STATION_CUT
					      ? cut_until(station)
					      : station->until[trouble]);
}

static time_ms draw(struct station *station, time_ms low, time_ms high)
{
	return low + (time_ms)random_below(
			     &station->random, (uint64_t)(high - low + 1));
}

static bool is_flaky(struct station *station, unsigned permille)
{
	return has(station, STATION_FLAKY) &&
	       random_chance(&station->random, permille);
}

static time_ms slowness(const struct station *station)
{
	return has(station, STATION_SLOW) ? station->round_trip_ms : 0;
}

/* Return when the answer to a query arrives. */
static time_ms arrival(struct station *station)
{
	return station->now + slowness(station) +
	       draw(station, 20, is_flaky(station, 400) ? 4000 : 200);
}

/* The same for a transaction, or a block of the feed. */
static time_ms one_way_arrival(struct station *station)
{
	return arrival(station) - slowness(station) / 2;
}

static struct port_block block_at(
	const struct station *station, uint64_t height)
{
	struct port_block block = {
		height, .time = station->config.archive->blocks[height].time};

	memset(&block.hash, 0xb1, sizeof(block.hash));
	memcpy(&block.hash, &height, sizeof(height));
	return block;
}

static bool concerns(const struct station *station, uint64_t height)
{
	return archive_concerns(
		station->config.archive, station->config.number, height);
}

/* ---- answers ---- */

static void remove_message(struct station_link *link, size_t index)
{
	link->messages[index] = link->messages[--link->count];
}

/* The controller repeats heartbeats and questions about a transaction, so
 * such an answer can be lost. Every other query ends with an error then. A
 * message that has no `due` takes a round trip. */
static void post(struct station *station, struct station_message message)
{
	struct station_link *link = &station->process->link;
	bool is_repeated =
		message.type == PORT_TX_STATUS || message.type == PORT_LEASE;
	bool is_lost = has(station, STATION_CUT) || is_flaky(station, 150);

	if (is_repeated && (is_lost || link->count >= STATION_MESSAGES_MAX / 2))
		return;
	for (size_t i = link->count; !is_repeated && i-- > 0;) {
		if (link->messages[i].type == message.type &&
			link->messages[i].pad == message.pad)
			remove_message(link, i);
	}

	if (message.due == 0)
		message.due = arrival(station);
	if (is_lost || message.err == PERCH_ERR_TIMEOUT) {
		message.err = PERCH_ERR_TIMEOUT;
		message.due = station->now + TIMEOUT_MS;
	}
	link->messages[link->count++] = message;
	if (is_repeated && is_flaky(station, 200)) {
		message.due += draw(station, 0, 500);
		link->messages[link->count++] = message;
	}
}

void station_link_evaluate(struct station *station)
{
	struct station_timetable *table = &station->process->evaluator;
	const struct sim_archive *archive = station->config.archive;
	struct record_reservation record;
	struct record_port port;
	uint64_t cursor = 0;
	size_t index;

	if (has(station, STATION_LAGGING))
		return;
	table->height = archive->height;
	if (!table->is_outdated)
		return;

	bool is_found = state_port_find(
		archive->state, view_text(station->config.port), &index);
	CHECK(is_found);
	state_port_at(archive->state, index, &port);
	memset(&table->port, 0, sizeof(table->port));
	record_port_export(&table->port, &port);
	table->is_outdated = false;
	table->count = 0;
	while (state_timetable_next(
		archive->state, index, 0, &cursor, &record)) {
		CHECK(table->count < STATION_RECORDS_MAX);
		memset(&table->list[table->count], 0, sizeof(table->list[0]));
		record_reservation_export(
			&table->list[table->count++], &record);
	}
}

static void post_result(struct station *station, const struct id *tx,
	const struct archive_op *op, enum perch_err err)
{
	const struct sim_archive *archive = station->config.archive;

	post(station,
		(struct station_message){.type = PORT_TX_STATUS,
			.err = err,
			.height = archive->height,
			.tx = *tx,
			.op = op == NULL ? 0
					 : (size_t)(op - archive->ops) + 1});
}

/* A node knows only final transactions: one that is ordered at another node is
 * unknown to it. */
static void ask_tx(struct station *station, const struct perch_id *id)
{
	struct id tx = write_id(id);

	post_result(station, &tx,
		archive_find_tx(
			station->config.archive, &station->config.key, &tx),
		PERCH_OK);
}

/* ---- transactions ---- */

void station_tx_open(struct tx_view *out, const struct station_tx *tx)
{
	static uint8_t bytes[TX_BYTES_MAX];

	out->body.id = tx->id;
	out->body.wallet = tx->wallet;
	out->body.valid_until = (uint64_t)tx->valid_until;
	out->body.mode = tx->mode;
	out->body.ops_count = tx->count;
	for (size_t i = 0; i < tx->count; i++)
		out->body.ops[i] = (struct op){tx->ops[i].kind,
			view_of(tx->ops[i].body, tx->ops[i].size)};
	out->hash = hash_bytes(
		view_of(bytes, tx_encode(bytes, sizeof(bytes), &out->body)));
}

void station_tx_copy(struct station_tx *out, const struct perch_tx *tx)
{
	CHECK(tx->op_count <= STATION_OPS_MAX);
	out->mode = tx->mode == PERCH_ALL ? TX_MODE_ALL : TX_MODE_EACH;
	out->count = tx->op_count;
	for (size_t i = 0; i < tx->op_count; i++) {
		CHECK(tx->ops[i].size <= STATION_BODY_MAX);
		out->ops[i].kind = (enum op_number)tx->ops[i].kind;
		out->ops[i].size = tx->ops[i].size;
		memcpy(out->ops[i].body, tx->ops[i].body, tx->ops[i].size);
	}
}

static void make_tx(struct station_tx *out, const struct station *station,
	const struct core_tx *wanted)
{
	static struct perch_tx tx; /* too large for the stack */
	enum perch_err err = port_make_tx(&tx, &station->process->port, wanted);

	CHECK(err == PERCH_OK);
	*out = (struct station_tx){
		station->config.key, write_id(&tx.id), tx.valid_until};
	station_tx_copy(out, &tx);
}

static void submit(struct station *station, const struct core_tx *wanted)
{
	const struct station_config *config = &station->config;
	struct station_link *link = &station->process->link;
	struct record_executed_tx executed;
	struct station_tx tx;
	struct tx_view view;

	if (has(station, STATION_CUT) || is_flaky(station, 150))
		return;
	make_tx(&tx, station, wanted);

	if (state_executed_tx(
		    config->archive->state, &tx.wallet, &tx.id, &executed)) {
		station_tx_open(&view, &tx);
		if (hash_equal(&executed.tx, &view.hash))
			ask_tx(station, &wanted->id);
		else
			post_result(station, &tx.id, NULL, PERCH_ERR_REPLAY);
	} else if (tx.valid_until <= station->now ||
		   tx.valid_until > station->now + TX_VALID_MS_MAX) {
		post_result(station, &tx.id, NULL, PERCH_ERR_EXPIRED);
	} else {
		link->sent[link->sent_count++ % STATION_RECENT] = tx.id;
		config->host.on_tx(config->host.self, station, &tx,
			one_way_arrival(station));
	}
}

void station_link_send(
	struct station *station, const struct core_action *action)
{
	if (action->type == ACTION_SUBMIT || action->type == ACTION_RESEND)
		submit(station, &action->tx);
	else if (action->type == ACTION_ASK_DESTINATION)
		post(station, (struct station_message){.type = PORT_DESTINATION,
				      .pad = action->pad,
				      .verdict = station_voters_read(station,
					      &action->tx.reservation)});
}

/* ---- queries ---- */

/* A cheat sends a false timetable, or a first page and no more. */
static enum port_read_result next_read(const struct station *station)
{
	if (!has(station, STATION_CHEATED) ||
		station->process->link.evaluator != station->cheat)
		return PORT_READ_PROVED;
	return station->until[STATION_CHEATED] % 2 == 0 ? PORT_READ_FALSE
							: PORT_READ_PARTIAL;
}

static void start_feed(struct station *station, uint64_t from)
{
	struct station_link *link = &station->process->link;

	link->has_feed = true;
	link->feed_began = station->now;
	memset(link->recent, 0, sizeof(link->recent));
	for (size_t i = 0; i < STATION_FEEDS; i++)
		link->feeds[i] = (struct station_feed){from, arrival(station)};
	if (!has(station, STATION_CUT))
		post(station,
			(struct station_message){.type = PORT_FEED_STATE});
}

/* A voter reads its height at some time before its answer arrives. `due`: the
 * arrival if a majority confirms at once. */
static void ask_voter(struct station *station, size_t node,
	const struct heartbeat *beat, time_ms due)
{
	struct station_message message = {due, PORT_LEASE,
		.lease = station_voter_answer(station, node, beat)};
	time_ms wait_ms =
		station_voter_confirmed_from(station, node) - station->now;

	if (wait_ms < 0)
		wait_ms = 0;
	if (wait_ms < UNCONFIRMED_MS)
		message.read_at =
			wait_ms + draw(station, station->now,
					  due - slowness(station) / 2);
	message.due += earlier_of(wait_ms, UNCONFIRMED_MS);
	post(station, message);
}

/* Most answers arrive together, because each further step costs time. */
static void send_heartbeat(
	struct station *station, const struct heartbeat *beat)
{
	time_ms common = arrival(station);

	for (size_t node = 0; node < ARCHIVE_VOTERS; node++) {
		time_ms due = common;

		if (has(station, STATION_CUT) || is_flaky(station, 150) ||
			!station_voter_is_reached(station, node))
			continue;
		if (station_voter_lies(station, node) && station->is_liar_fast)
			due = station->now + slowness(station) + 1;
		else if (has(station, STATION_FLAKY) ||
			 random_chance(&station->random, 100))
			due = arrival(station);
		ask_voter(station, node, beat, due);
	}
}

static bool lacks_news(const struct station *station)
{
	const struct station_process *process = station->process;
	uint64_t height = process->port.core.read_height;

	return height < process->link.receipt_height ||
	       height <
		       station->config.archive->changed[station->config.number];
}

void station_link_ask(struct station *station, const struct port_action *action)
{
	const struct sim_archive *archive = station->config.archive;
	struct station_link *link = &station->process->link;
	struct station_message answer = {.height = archive->height};

	station->queries += action->type == PORT_SEND_HEARTBEAT ||
			    action->type == PORT_PROBE_EVALUATOR ||
			    action->type == PORT_READ_TIMETABLE ||
			    action->type == PORT_READ_RULES;
	if (action->type == PORT_PROBE_EVALUATOR) {
		station_link_evaluate(station);
		answer.type = PORT_PROBE;
		answer.height = station->process->evaluator.height;
		if (has(station, STATION_MOVED))
			answer.err = PERCH_ERR_TIMEOUT;
		post(station, answer);
	} else if (action->type == PORT_READ_TIMETABLE) {
		station_link_evaluate(station);
		station->idle_reads += !lacks_news(station);
		answer.type = PORT_TIMETABLE;
		answer.read = next_read(station);
		if (answer.read != PORT_READ_PROVED && !link->is_deceived) {
			link->is_deceived = true;
			station->deceived_at = station->now;
		}
		if (has(station, STATION_MOVED))
			answer.err = PERCH_ERR_TIMEOUT;
		post(station, answer);
	} else if (action->type == PORT_SEND_HEARTBEAT) {
		station->heartbeats++;
		send_heartbeat(station, action->heartbeat);
	} else if (action->type == PORT_SWITCH_EVALUATOR) {
		link->evaluator = !link->evaluator;
		/* A bad link makes the honest evaluator look slow, too. */
		link->is_deceived &= station->now >=
				     station->until[STATION_FLAKY] + TIMEOUT_MS;
	} else if (action->type == PORT_READ_RULES) {
		answer.type = PORT_RULES;
		post(station, answer);
	} else if (action->type == PORT_START_FEED) {
		start_feed(station, action->block.height);
	} else if (action->type == PORT_SKIP_FEED) {
		for (size_t i = 0; i < STATION_FEEDS; i++) {
			if (link->feeds[i].next <= action->block.height)
				link->feeds[i].next = action->block.height + 1;
		}
	}
}

/* ---- delivering answers ---- */

static void read_receipt(struct perch_tx_status *out,
	const struct station *station, const struct archive_op *first)
{
	const struct sim_archive *archive = station->config.archive;
	const struct archive_op *op = first;

	out->status = PERCH_FINAL;
	out->has_receipt = out->proved = true;
	out->height = first->height;
	out->block = block_at(station, first->height).hash;
	out->code = first->has_run ? 0 : (unsigned)first->code;
	for (; op < archive->ops + archive->op_count && op->has_run &&
		op->index == out->op_count;
		op++) {
		struct op_receipt receipt = archive_receipt_of(archive, op);
		enum err err =
			convert_outcome(&out->ops[out->op_count++], &receipt);
		CHECK(err == ERR_OK);
	}
}

static const struct perch_tx_status *status_of(
	const struct station *station, const struct station_message *message)
{
	static struct perch_tx_status status; /* too large to clear each time */

	convert_id(&status.id, &message->tx);
	convert_key(&status.wallet, &station->config.key);
	status.status = PERCH_UNKNOWN;
	status.refused = message->err != PERCH_OK;
	status.has_receipt = status.proved = false;
	status.code = 0;
	status.op_count = status.height = 0;
	status.as_of = message->height;
	status.as_of_time = block_at(station, message->height).time;
	status.since = 1;
	if (message->op != 0)
		read_receipt(&status, station,
			&station->config.archive->ops[message->op - 1]);
	return &status;
}

static void read_rules(struct port_event *out, const struct station *station)
{
	static struct policy_record record; /* too large for the stack */
	static struct perch_policy policy;

	(void)state_policy_at(station->config.archive->state,
		station->config.number, &record);
	policy_record_export(&policy, &record);
	rules_read_policy(out, &policy);
}

static enum perch_err feed_state(const struct station_link *link)
{
	if (link->is_down)
		return PERCH_ERR_TIMEOUT;
	return link->is_unfed ? PERCH_ERR_NOT_FOUND : PERCH_OK;
}

static void wake(struct station_feed *feed, time_ms due)
{
	if (due < feed->due)
		feed->due = due;
}

/* libperch's feed leaves a voter whose lease is unconfirmed, if it reaches
 * another. */
static void read_lease(struct station *station, struct station_message *message)
{
	struct station_link *link = &station->process->link;
	bool had_left = link->has_left_first;

	if (message->read_at != 0)
		station_voter_confirm(
			station, &message->lease, message->read_at);
	if (message->lease.node.bytes[0] != STATION_FIRST_VOTER)
		return;
	link->has_left_first =
		message->read_at == 0 && !has(station, STATION_NARROWED);
	if (link->has_left_first && !had_left)
		wake(&link->feeds[0], arrival(station));
}

static void deliver_message(
	struct station *station, struct station_message *message)
{
	const struct station_timetable *table = &station->process->evaluator;
	struct station_link *link = &station->process->link;
	struct port_event event = {.type = message->type,
		.err = message->err,
		.lease = &message->lease,
		.pad = message->pad,
		.verdict = message->verdict,
		.block = block_at(station, message->height)};

	if (has(station, STATION_CUT) && message->err != PERCH_ERR_TIMEOUT) {
		post(station, *message);
		return;
	}

	if (message->err != PERCH_OK) {
		event.block = (struct port_block){0};
		event.verdict = (struct readiness_verdict){0};
		event.text = "the request has failed";
	}
	if (message->type == PORT_TX_STATUS) {
		event.tx_status = status_of(station, message);
		if (event.tx_status->height > link->receipt_height)
			link->receipt_height = event.tx_status->height;
	} else if (message->type == PORT_LEASE) {
		read_lease(station, message);
	} else if (message->type == PORT_FEED_STATE) {
		event.err = feed_state(link);
	} else if (message->type == PORT_RULES && station->has_weather) {
		read_rules(&event, station);
	} else if (message->type == PORT_TIMETABLE) {
		event.read = message->read;
		event.evaluator = link->evaluator;
		event.block = block_at(station, table->height);
		event.timetable = (struct port_timetable){
			&table->port, table->list, table->count};
		if (message->err != PERCH_OK)
			event.type = PORT_NO_TIMETABLE;
	}
	link->deliver(station, &event);
}

/* ---- blocks ---- */

static void deliver_block(
	struct station *station, uint64_t height, bool is_alone)
{
	const struct sim_archive *archive = station->config.archive;
	const struct archive_block *block = &archive->blocks[height];
	struct port_event event = {.type = PORT_OP,
		.block = block_at(station, height),
		.is_alone = is_alone};

	for (size_t i = 0; i < block->count; i++) {
		const struct archive_op *kept = &archive->ops[block->first + i];
		struct op_receipt receipt = archive_receipt_of(archive, kept);
		struct op encoded = archive_op_of(archive, kept);
		struct perch_outcome outcome;
		struct perch_op op = {0};

		op_expand(&op, &encoded);
		if (op.kind == PERCH_OP_CLOSE_PAD) {
			op.start = op.from;
			op.end = op.until;
		}
		enum err err = convert_outcome(&outcome, &receipt);
		CHECK(err == ERR_OK);
		convert_key(&event.signer, &kept->wallet);
		event.op = &op;
		event.outcome = &outcome;
		station->process->link.deliver(station, &event);
	}

	event.type = PORT_BLOCK;
	event.op = NULL;
	event.outcome = NULL;
	station->process->link.deliver(station, &event);
}

/* libperch takes each block from the first node that sends it. One that is
 * older than the feed comes again from the second. */
static void answer_feed(struct station *station, size_t node)
{
	struct station_link *link = &station->process->link;
	struct station_feed *feed = &link->feeds[node];
	bool lies = node > 0 && has(station, STATION_LIED_TO);

	if (node == 0 && has(station, STATION_ISOLATED) &&
		!link->has_left_first) {
		feed->due = station->until[STATION_ISOLATED];
		return;
	}

	feed->due = station->now + FEED_WAIT_MS;
	while (feed->next <= station->config.archive->height) {
		uint64_t height = feed->next++;
		uint64_t *recent = &link->recent[height % STATION_RECENT];

		if (!concerns(station, height) || *recent == height ||
			height < link->feed_first ||
			height < link->feeds[0].next - (node == 0) ||
			(lies && (station->lie == LIE_HIDES ||
					 random_chance(&station->random, 500))))
			continue;

		bool is_alone = node > 0 && block_at(station, height).time <
						    link->feed_began;
		if (!is_alone)
			*recent = height;
		deliver_block(station, height, is_alone);
	}
}

/* The liar is either faster than the honest node, or very slow. */
static time_ms feed_arrival(struct station *station, size_t node)
{
	if (!has(station, STATION_LIED_TO))
		return one_way_arrival(station);
	if (node == 0)
		return one_way_arrival(station) + draw(station, 0, 1000);
	return station->now + (station->until[STATION_LIED_TO] % 2 == 0
					      ? 1
					      : draw(station, 5000, 60000));
}

static bool is_awaited(const struct station_link *link, const struct id *tx)
{
	for (size_t i = 0; i < STATION_RECENT; i++) {
		if (memcmp(&link->sent[i], tx, sizeof(*tx)) == 0)
			return true;
	}
	return false;
}

void station_link_on_block(struct station *station)
{
	const struct sim_archive *archive = station->config.archive;
	const struct archive_block *block = &archive->blocks[archive->height];
	struct station_link *link = &station->process->link;
	bool is_news = concerns(station, archive->height);

	station->process->evaluator.is_outdated |= is_news;
	if (!station->process->is_running)
		return;

	/* Nodes restart one after the other, and libperch goes on after their
	 * gaps. So only a controller without a link loses blocks. */
	if (is_news && has(station, STATION_UNFED) &&
		has(station, STATION_CUT)) {
		link->feed_first = archive->height + 1;
		station->unfed_at = station->now;
	}
	for (size_t i = 0; is_news && i < STATION_FEEDS; i++)
		wake(&link->feeds[i], feed_arrival(station, i));

	for (size_t i = 0; i < block->count; i++) {
		const struct archive_op *op = &archive->ops[block->first + i];

		if (op->index == 0 && is_awaited(link, &op->tx))
			post_result(station, &op->tx, op, PERCH_OK);
	}
}

/* ---- steps ---- */

static void note_link(struct station *station)
{
	struct station_link *link = &station->process->link;

	if (link->is_down == has(station, STATION_CUT) &&
		link->is_unfed == has(station, STATION_UNFED))
		return;
	link->is_down = has(station, STATION_CUT);
	link->is_unfed = has(station, STATION_UNFED);
	station->process->link.deliver(
		station, &(struct port_event){.type = PORT_LINK});
	if (link->has_feed)
		station->process->link.deliver(
			station, &(struct port_event){.type = PORT_FEED_STATE,
					 .err = feed_state(link)});
	for (size_t i = 0; i < STATION_FEEDS; i++)
		wake(&link->feeds[i], arrival(station));
}

void station_link_step(struct station *station)
{
	struct station_link *link = &station->process->link;

	note_link(station);
	for (size_t i = 0; i < link->count;) {
		struct station_message message = link->messages[i++];

		if (message.due > station->now)
			continue;
		remove_message(link, i - 1);
		deliver_message(station, &message);
		i = 0;
	}
	if (link->is_down)
		return;

	for (size_t i = 0; link->has_feed && i < STATION_FEEDS; i++) {
		if (link->feeds[i].due <= station->now)
			answer_feed(station, i);
	}
}

time_ms station_link_due(const struct station *station)
{
	const struct station_link *link = &station->process->link;
	struct station_feed first = {.due = INT64_MAX};

	for (size_t i = 0; i < link->count; i++)
		wake(&first, link->messages[i].due);
	if (link->is_down) {
		wake(&first, cut_until(station));
		return first.due;
	}

	for (size_t i = 0; link->has_feed && i < STATION_FEEDS; i++)
		wake(&first, link->feeds[i].due);
	return first.due;
}
