/* node/io/report.c -- a node's own reports on the ledger.
 *
 * A node announces which protocol version its release supports as soon as it is
 * later than the one in force, and again after a downgrade.
 */
#include "io_state.h"
#include "verify.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "clock/clock.h"
#include "contract/readiness/outage.h"
#include "contract/restores.h"
#include "contract/upgrade.h"
#include "gen/table.h"
#include "monitor/replay_cache.h"
#include "service/limit_use.h"
#include "service/log.h"
#include "service/machine.h"
#include "service/options.h"
#include "config/engine_names.h"

enum {
	CHECK_MS = 2000,
	VALID_MS = 60000, /* time until an announcement expires */
	BUSY_MS = 100,    /* pause if the node was too busy to take one */
	WARN_MS = 60 * 60 * 1000,
	REPLAY_CACHE_WARN_MS = 5 * 60 * 1000,
	ETCD_WARN_MS = 60000,
	FLIGHTS_WARN_MS = 30000,
	FLIGHTS_LOGGED_MAX = 16,
	SLASH_AGAIN_MS = 5000,
};

/* True if this node must announce which protocol version it supports: the
 * ledger has another version for it. A lower version matters only if this
 * release supports a newer version than the one in force. */
static bool must_announce(const struct io *io)
{
	const struct state *state = io_ledger(io);
	uint8_t supported = protocol_supported();
	uint8_t announced = state_node_protocol(state, &io->config.self->key);

	/* `bft` and `etcd` make no block without a transaction. Nothing can be
	 * proved before the first block, so no port would become ready. */
	if (state_height(state) == 0 &&
		(replica_epoch(io->replica).engine == CHAIN_BFT ||
			replica_epoch(io->replica).engine == CHAIN_ETCD))
		return true;
	return announced != supported &&
	       (supported > state_protocol(state).version ||
		       announced > supported);
}

/* Submit a transaction of this node with one operation. False: the node is too
 * busy to take it. */
static bool submit(struct io *io, enum op_number kind, struct view operation)
{
	uint8_t bytes[1024];
	uint64_t random[2] = {clock_random(), clock_random()};
	struct tx tx = {
		.wallet = io->config.self->key,
		.valid_until = (uint64_t)(clock_wall() + VALID_MS),
		.ops_count = 1,
		.ops[0] = {.kind = kind, .body = operation},
	};
	memcpy(tx.id.bytes, random, sizeof(random));
	size_t size = tx_sign(
		bytes, &tx, io->config.self, &io->config.genesis->network);
	CHECK(size > 0);
	return io_queue_tx(io, NULL, view_of(bytes, size), 0) == ERR_OK;
}

static void announce(struct io *io, time_ms now)
{
	uint8_t bytes[OP_SIGNAL_VERSION_BYTES_MAX];
	struct op_signal_version op = {.version = protocol_supported()};
	size_t size = op_signal_version_encode(bytes, sizeof(bytes), &op);
	/* Without success, this is repeated after CHECK_MS. */
	if (submit(io, OP_SIGNAL_VERSION, view_of(bytes, size)))
		io->reports.announce_at = now + VALID_MS;
}

/* Return the time of a block in the log, or 0. */
static uint64_t logged_time(const struct io *io, uint64_t height)
{
	uint8_t bytes[LOG_BLOCK_MAX];
	struct block_ref block;
	size_t size;

	return block_log_read(io->log, height, bytes, &size) == ERR_OK &&
			       block_open(&block, view_of(bytes, size),
				       &io->config.genesis->network) == ERR_OK
		       ? block.header.time
		       : 0;
}

/* Repeat the report until it is on the ledger: this node accepts no clearance
 * before then. */
static void report_restore(struct io *io, time_ms now)
{
	uint64_t next = io->reports.restored_next;
	uint8_t bytes[OP_REPORT_RESTORE_BYTES_MAX];

	if (next == 0 || now < io->reports.restore_at || io->recovers ||
		!state_lacks_restore_report(
			io_ledger(io), &io->config.self->key, next - 1))
		return;

	if (!state_records_restores(io_ledger(io))) {
		if (now < io->reports.restore_warn_at)
			return;
		log_warn("restore",
			"this node accepts no clearance, because the restore "
			"may have lost stops of pads, and the ledger's "
			"protocol version cannot record a restore. The "
			"authority must run perch-wallet upgrade "
			"--protocol-version %u. If only this node was "
			"restored, stop it, and run perch-node rejoin",
			protocol_supported());
		io->reports.restore_warn_at = now + FLIGHTS_WARN_MS;
		return;
	}

	struct op_report_restore op = {next - 1, io->reports.restored_time};
	size_t size = op_report_restore_encode(bytes, sizeof(bytes), &op);
	bool sent = submit(io, OP_REPORT_RESTORE, view_of(bytes, size));
	io->reports.restore_at = now + (sent ? CHECK_MS : BUSY_MS);
}

void io_note_restore(struct io *io)
{
	uint64_t next = block_log_restored_next(io->log);

	io->reports.restored_next = next;
	if (next > 1)
		io->reports.restored_time = logged_time(io, next - 1);
}

static void warn(struct io *io, time_ms now)
{
	struct protocol protocol = state_protocol(io_ledger(io));
	if (protocol.next <= protocol_supported() ||
		now < io->reports.protocol_warn_at)
		return;
	io->reports.protocol_warn_at = now + WARN_MS;
	log_warn("upgrade",
		"starting at block %llu, the ledger uses protocol version %u, "
		"but this release supports only versions up to %u. This node "
		"will stop at that block. Install a newer release before then",
		(unsigned long long)protocol.height, protocol.next,
		protocol_supported());
}

static void log_flight(const struct upgrade_flight *flight)
{
	char id[2 * ID_SIZE + 1];

	hex_encode(id, view_of(&flight->reservation, ID_SIZE));
	log_warn("upgrade",
		"the planned protocol version waits for the aircraft \"%.*s\" "
		"of %.*s, which may be in the air %s%s",
		(int)flight->aircraft.size, (const char *)flight->aircraft.data,
		(int)flight->operator_name.size,
		(const char *)flight->operator_name.data,
		flight->has_reservation ? "with the reservation "
					: "without a landing",
		flight->has_reservation ? id : "");
}

static void log_close_pads(const struct upgrade_pads *close)
{
	log_warn("upgrade",
		"the planned protocol version waits for the pads %.*s/%.*s and "
		"%.*s/%.*s, which belong to different ports and are less than "
		"10 m apart. "
		"Move one pad, or take it out of use, and record that with "
		"perch-wallet set-pad",
		(int)close->ports[0].size, (const char *)close->ports[0].data,
		(int)close->pads[0].size, (const char *)close->pads[0].data,
		(int)close->ports[1].size, (const char *)close->ports[1].data,
		(int)close->pads[1].size, (const char *)close->pads[1].data);
}

static void warn_of_waiting(struct io *io, time_ms now)
{
	struct upgrade_flight flights[FLIGHTS_LOGGED_MAX];
	struct upgrade_pads close;

	if (now < io->reports.flights_warn_at)
		return;

	size_t count = upgrade_list_flights(
		io_ledger(io), flights, FLIGHTS_LOGGED_MAX);
	for (size_t i = 0; i < count; i++)
		log_flight(&flights[i]);

	bool has_close_pads = upgrade_find_close_pads(io_ledger(io), &close);
	if (has_close_pads)
		log_close_pads(&close);
	if (count > 0 || has_close_pads)
		io->reports.flights_warn_at = now + FLIGHTS_WARN_MS;
}

/* Return the engines that this node can run, as the ledger stores them: the sum
 * of 2^n for the number n of each. */
static uint8_t engines_of(const struct io *io)
{
	unsigned sum = 1u << CHAIN_RAFT | 1u << CHAIN_BFT;

	if (io->config.etcd != NULL)
		sum |= 1u << CHAIN_ETCD;
	return (uint8_t)sum;
}

/* Report the engines as soon as a change is planned: it may be only a few
 * blocks away. */
static void report_engines(struct io *io, time_ms now)
{
	const struct state *state = io_ledger(io);
	uint8_t bytes[OP_SIGNAL_ENGINES_BYTES_MAX];
	struct op_signal_engines op = {.engines = engines_of(io)};
	if (state_engine_plan(state).height == 0 ||
		now < io->reports.engines_at ||
		state_node_engines(state, &io->config.self->key) ==
			op.engines ||
		!io_is_member(io) || io->recovers)
		return;
	size_t size = op_signal_engines_encode(bytes, sizeof(bytes), &op);
	bool sent = submit(io, OP_SIGNAL_ENGINES, view_of(bytes, size));
	io->reports.engines_at = now + (sent ? VALID_MS : BUSY_MS);
}

/* Log why the ledger did not change to the planned engine. */
static void log_dropped(const struct io *io, struct engine_plan plan)
{
	const struct state *state = io_ledger(io);
	char why[100] = "the nodes were not ready for the change in time";

	for (size_t i = 0; i < state_node_count(state); i++) {
		struct record_node node;
		state_node_at(state, i, &node);
		if (plan.engine != CHAIN_BFT && node.role == MEMBER_VOTER &&
			state_node_weight(state, &node.key) != 1)
			snprintf(why, sizeof(why),
				"the weight of %.*s is not 1",
				(int)node.name.size,
				(const char *)node.name.data);
		if ((state_node_engines(state, &node.key) >> plan.engine & 1) ==
			0)
			snprintf(why, sizeof(why),
				"%.*s has not reported that it supports that "
				"engine",
				(int)node.name.size,
				(const char *)node.name.data);
	}

	log_warn("engine",
		"after block %llu, the engine should have changed to %s, but "
		"%s. The current engine stays in use. Fix the cause, and run "
		"perch-wallet set-engine again",
		(unsigned long long)plan.height, engine_name(plan.engine), why);
}

/* Log a change of the engine, or that a planned one did not take place. */
static void log_engine(struct io *io)
{
	const struct state *state = io_ledger(io);
	struct engine_plan before = io->reports.plan;
	struct epoch epoch = replica_epoch(io->replica);
	io->reports.plan = state_engine_plan(state);
	if (epoch.since != io->reports.epoch.since)
		log_info("engine", "%s makes the blocks from %llu on",
			engine_name(epoch.engine),
			(unsigned long long)epoch.since + 1);
	else if (before.height != 0 && before.height != epoch.since &&
		 io->reports.plan.height == 0 &&
		 state_height(state) > before.height)
		log_dropped(io, before);
	io->reports.epoch = epoch;
}

/* A node can lack etcd although the ledger uses it: it has joined later, or was
 * restarted with other settings. It goes on answering, and adds no block. */
static void warn_of_etcd(struct io *io, time_ms now)
{
	if (replica_epoch(io->replica).engine != CHAIN_ETCD ||
		io->etcd != NULL || now < io->reports.etcd_warn_at)
		return;
	io->reports.etcd_warn_at = now + ETCD_WARN_MS;
	log_error("etcd", "etcd_not_set: the ledger uses the engine etcd, and "
			  "this node cannot follow the chain without access to "
			  "etcd. Restart the node with the setting etcd, using "
			  "a program that was built with PERCH_ETCD");
}

void io_protocol_work(struct io *io, time_ms now)
{
	log_engine(io);
	warn_of_etcd(io, now);
	report_engines(io, now);
	report_restore(io, now);
	if (now < io->reports.protocol_at)
		return;
	io->reports.protocol_at = now + CHECK_MS;
	warn(io, now);
	warn_of_waiting(io, now);
	io->reports.has_flights =
		upgrade_would_wait(io_ledger(io), clock_wall());
	io->reports.has_close_pads = upgrade_has_close_pads(io_ledger(io));
	if (now >= io->reports.announce_at && must_announce(io) &&
		io_is_member(io) && !io->recovers)
		announce(io, now);
}

bool io_report_outage(struct io *io, size_t port, bool is_down)
{
	const struct state *state = io_ledger(io);
	uint8_t bytes[OP_REPORT_OUTAGE_BYTES_MAX];
	struct record_port record;

	if (io->recovers || replica_is_halted(io->replica) ||
		!outage_is_news(state, port, &io->config.self->key, is_down))
		return false;

	state_port_at(state, port, &record);
	struct op_report_outage op = {record.name, is_down};
	size_t size = op_report_outage_encode(bytes, sizeof(bytes), &op);
	submit(io, OP_REPORT_OUTAGE, view_of(bytes, size));
	return true;
}

/* ---- voters that are far apart ---- */

/* Return the shortest election timeout, in ms, with which a leader can stay. 0:
 * the present one is long enough, or there are no elections. */
static time_ms election_needed(const struct io *io)
{
	const struct links *links = io->links;
	size_t voters = 1;
	for (size_t i = 0; i < links->count; i++)
		voters += links->items[i]->role == MEMBER_VOTER;
	time_ms round_trip = links_round_trip(
		links, quorum_of(voters, io->config.genesis->max_faulty) - 1);
	if (state_epoch(io_ledger(io)).engine != CHAIN_RAFT || links->learner ||
		2 * round_trip <= io->config.election_ms)
		return 0;
	return (4 * round_trip / 100 + 1) * 100;
}

void io_distance_work(struct io *io, time_ms now)
{
	struct reports *reports = &io->reports;
	time_ms needed = election_needed(io);

	if (needed == 0)
		reports->far_since = now;
	/* A busy node may have answered one ping late: wait for the next. */
	bool far = now > reports->far_since + LINKS_PING_MS + 1000;
	reports->election_needed = far ? needed : 0;

	if (!far || now < reports->far_warn_at)
		return;
	reports->far_warn_at = now + WARN_MS;
	log_warn("role",
		"the latency to the other voters exceeds what the election "
		"timeout allows, so elections fail or repeat. Set election = "
		"%lld on all nodes, instead of %lld",
		(long long)needed, (long long)io->config.election_ms);
}

/* ---- parties that send too much ---- */

/* Write the name of a party, or the beginning of its key. */
static void name_party(
	const struct state *state, const struct key *key, char out[40])
{
	struct record_party party;
	char hex[2 * KEY_SIZE + 1];
	if (state_party(state, key, &party)) {
		snprintf(out, 40, "%.*s", (int)party.name.size,
			(const char *)party.name.data);
		return;
	}
	hex_encode(hex, view_of(key, KEY_SIZE));
	snprintf(out, 40, "%.16s", hex);
}

void io_replay_cache_work(struct io *io, time_ms now)
{
	struct reports *reports = &io->reports;
	char name[40];

	if (now < reports->kept_at)
		return;
	reports->kept_at = now + CHECK_MS;

	const struct state *state = io_ledger(io);
	struct replay_cache_use use = state_replay_cache_use(state);
	reports->replay_cache_percent = (uint64_t)use.count * 100 / use.max;

	if (!replay_cache_is_full(reports->replay_cache_percent) ||
		now < reports->replay_cache_warn_at)
		return;

	reports->replay_cache_warn_at = now + REPLAY_CACHE_WARN_MS;
	name_party(state, &use.most, name);
	log_warn("replay_cache",
		"%llu %% of the replay cache is used, and %u of %u entries "
		"belong to %s. That party's transactions are refused with "
		"`busy` until some entries expire. Ask the party to send fewer "
		"transactions, or suspend it: perch-wallet set-party",
		(unsigned long long)reports->replay_cache_percent,
		use.most_count, use.count, name);
}

/* ---- the limits of the network ---- */

static void check_machine(struct io *io)
{
	struct reports *reports = &io->reports;
	struct record_limits limits = limits_in_force(io_ledger(io));
	uint64_t needed = machine_memory_needed(limits);

	if (needed == reports->memory_needed)
		return;
	uint64_t memory = machine_memory("");
	reports->memory_needed = needed;
	reports->memory_short = needed > memory ? needed - memory : 0;

	if (reports->memory_short > 0)
		log_warn("memory",
			"this machine is too small for the network's limits: "
			"%llu reservations and %llu ports need about %llu MB, "
			"and this node may use %llu MB. Add memory before the "
			"ledger fills, or the operating system will kill the "
			"node",
			(unsigned long long)limits.reservations,
			(unsigned long long)limits.ports,
			(unsigned long long)needed / 1000000,
			(unsigned long long)memory / 1000000);
}

void io_limits_work(struct io *io, time_ms now)
{
	struct reports *reports = &io->reports;
	char text[LIMIT_TEXT_SIZE];

	if (now < reports->limits_at)
		return;
	reports->limits_at = now + CHECK_MS;
	check_machine(io);

	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		struct limit_use use = limit_use_of(io_ledger(io), i);

		if (!limit_is_near(use) || now < reports->limits_warn_at[i])
			continue;
		log_warn("limits", "%s", limit_text(text, use));
		reports->limits_warn_at[i] = now + WARN_MS;
	}
}

/* ---- voters that have signed twice ---- */

void io_slash(struct io *io, const struct replica_effect *effect)
{
	CHECK(effect->bytes.size <= sizeof(io->slash.evidence));
	memcpy(io->slash.evidence, effect->bytes.data, effect->bytes.size);
	io->slash.size = effect->bytes.size;
	io->slash.culprit = effect->to;
	io->slash.at = 0;
}

/* Send the evidence until the voter has no weight any more. A lying proposer
 * can put it into a block in which it does not count. */
void io_slash_work(struct io *io, time_ms now)
{
	struct slash *slash = &io->slash;
	const struct state *state = io_ledger(io);
	uint8_t bytes[OP_SLASH_BYTES_MAX];

	if (slash->size == 0 || now < slash->at ||
		state_epoch(state).engine != CHAIN_BFT)
		return;
	slash->at = now + SLASH_AGAIN_MS;
	if (io->recovers)
		return;
	if (state_node_weight(state, &slash->culprit) == 0) {
		slash->size = 0;
		return;
	}
	if (!state_can_slash(state, &slash->culprit))
		return; /* perhaps later, when there are more voters */

	struct op_slash op = {
		.evidence = view_of(slash->evidence, slash->size)};
	size_t size = op_slash_encode(bytes, sizeof(bytes), &op);
	CHECK(size > 0);
	(void)submit(io, OP_SLASH, view_of(bytes, size));
}
