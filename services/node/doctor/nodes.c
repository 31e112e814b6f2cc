/* node/doctor/nodes.c -- asks all nodes for their status, and compares them. */
#include "doctor_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock/clock.h"
#include "monitor/ahead.h"
#include "monitor/replay_cache.h"
#include "service/limit_use.h"

enum {
	ANSWER_MS = 5000,  /* longest wait for the nodes' answers */
	MEMBERS_MS = 1000, /* longest wait for the current list of members */
	FOLLOWER = 0,      /* roles in a status: request.cddl */
	CANDIDATE = 1,
	LEADER = 2,
};

bool doctor_is_self(
	const struct diagnosis *diagnosis, const struct perch_key *key)
{
	return memcmp(key, &diagnosis->self.key, sizeof(*key)) == 0;
}

const struct perch_node_status *doctor_answer(
	const struct diagnosis *diagnosis, const struct perch_key *key)
{
	const struct perch_network *network = diagnosis->network;
	for (size_t i = 0; i < network->node_count; i++) {
		if (memcmp(&network->nodes[i].key, key, sizeof(*key)) == 0 &&
			diagnosis->answered[i])
			return &diagnosis->answers[i];
	}
	return NULL;
}

bool doctor_recovers(const struct perch_node_status *status)
{
	bool recovers = false;
	for (size_t i = 0; i < status->chains_count; i++)
		recovers |= perch_status_number(
				    &status->chains[i], "recovering") != 0;
	return recovers;
}

static void take_answer(
	struct diagnosis *diagnosis, const struct perch_event *event)
{
	if (event->type != PERCH_EVENT_STATUS || event->node < 0)
		return;
	diagnosis->answers[event->node] = *event->status;
	diagnosis->clock_ahead[event->node] =
		clock_wall() - event->status->time;
	diagnosis->answered[event->node] = true;
}

/* Count the nodes that may still answer. */
static size_t count_open(const struct diagnosis *diagnosis)
{
	struct perch_node_info info;
	size_t open = 0;
	for (size_t i = 0; perch_node_at(diagnosis->client, (int)i, &info); i++)
		open += !diagnosis->answered[i] &&
			diagnosis->attempts[i].error == 0 &&
			info.link != PERCH_DOWN;
	return open;
}

static void query_nodes(struct diagnosis *diagnosis)
{
	const struct perch_network *network = diagnosis->network;
	struct perch_event event;
	uint64_t request;

	for (size_t i = 0; i < network->node_count; i++)
		diagnosis->attempts[i] =
			doctor_connect(network->nodes[i].request);

	time_ms until = clock_monotonic() + ANSWER_MS, now;
	memset(diagnosis->answered, 0, sizeof(diagnosis->answered));
	for (size_t i = 0;
		perch_ask_status(diagnosis->client, i, &request) == PERCH_OK;
		i++)
		continue;

	while (count_open(diagnosis) > 0 && (now = clock_monotonic()) < until) {
		perch_next(diagnosis->client, &event, until - now);
		take_answer(diagnosis, &event);
	}
}

/* Wait until the client has the current list of members. */
static void wait_for_members(struct diagnosis *diagnosis)
{
	time_ms until = clock_monotonic() + MEMBERS_MS, now;
	struct perch_event event;
	while (!diagnosis->network->settled &&
		(now = clock_monotonic()) < until)
		perch_next(diagnosis->client, &event, until - now);
}

static int compare_times(const void *one, const void *other)
{
	time_ms a = *(const time_ms *)one, b = *(const time_ms *)other;
	return (a > b) - (a < b);
}

static void check_clock(struct diagnosis *diagnosis, size_t self)
{
	time_ms ahead[PERCH_NODES_MAX];
	size_t count = 0;

	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		if (diagnosis->answered[i] && i != self)
			ahead[count++] = diagnosis->clock_ahead[i];
	}
	if (count == 0)
		return;

	qsort(ahead, count, sizeof(ahead[0]), compare_times);
	time_ms median = ahead[count / 2];
	if (llabs(median) > diagnosis->config->skew_ms)
		doctor_fault(diagnosis,
			"the clock of this machine is %lld s %s the clocks of "
			"the other nodes. Synchronise the clock (timedatectl)",
			llabs(median) / 1000,
			median > 0 ? "ahead of" : "behind");
	else
		doctor_good(
			"the clock agrees with the clocks of the other nodes");
}

/* Check that the ledger's time is not far ahead of this machine's clock. */
static void check_time(struct diagnosis *diagnosis)
{
	int64_t times[PERCH_NODES_MAX], ahead;
	char text[AHEAD_TEXT_SIZE];
	size_t count = 0;
	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		const struct perch_node_status *answer = &diagnosis->answers[i];
		if (diagnosis->answered[i] && answer->chains_count > 0)
			times[count++] = answer->chains[0].time;
	}
	ahead = ledger_ahead(times, count, clock_wall());
	if (ahead > 0)
		doctor_fault(diagnosis, "%s", ahead_text(text, ahead));
}

/* Check that the ledger's replay cache does not fill. */
static void check_replay_cache(struct diagnosis *diagnosis)
{
	char text[REPLAY_CACHE_TEXT_SIZE];
	uint64_t most = 0;
	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		const struct perch_node_status *answer = &diagnosis->answers[i];
		if (!diagnosis->answered[i] || answer->chains_count == 0)
			continue;
		uint64_t percent = perch_status_number(
			answer->chains, "replay_cache_percent");
		most = percent > most ? percent : most;
	}
	if (replay_cache_is_full(most))
		doctor_fault(diagnosis, "%s",
			replay_cache_text(text, (unsigned)most));
}

/* Check that the network is not near a limit, and that this node has the memory
 * for them. */
static void check_limits(struct diagnosis *diagnosis, size_t self)
{
	char text[LIMIT_TEXT_SIZE];

	if (!diagnosis->runs || diagnosis->answers[self].chains_count == 0)
		return;
	const struct perch_chain_status *chain =
		diagnosis->answers[self].chains;
	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		const struct limit_kind *kind = &limit_kinds[i];
		struct limit_use use = {kind,
			perch_status_number(chain, kind->name),
			perch_status_number(chain, kind->limit_name)};

		if (limit_is_near(use))
			doctor_fault(diagnosis, "%s", limit_text(text, use));
	}

	uint64_t lacking = perch_status_number(chain, "memory_short");
	if (lacking > 0)
		doctor_fault(diagnosis,
			"this node needs %llu MB more memory for the network's "
			"limits. Add memory before the ledger fills, and "
			"restart the node",
			(unsigned long long)(lacking + 999999) / 1000000);
}

/* Report what stops a chain of this node, now or later. */
static void check_chain(
	struct diagnosis *diagnosis, const struct perch_chain_status *own)
{
	uint64_t next = perch_status_number(own, "protocol_next");

	if (next > perch_status_number(own, "protocol_supported"))
		doctor_fault(diagnosis,
			"starting at block %llu, the ledger uses a protocol "
			"version that this release does not support. Install a "
			"newer release before that block",
			(unsigned long long)perch_status_number(
				own, "protocol_from"));

	if (perch_status_number(own, "contradiction") != 0)
		doctor_fault(diagnosis,
			"this node has stopped taking part in consensus: two "
			"final blocks contradict each other at height %llu. "
			"The node's log has the recovery procedure",
			(unsigned long long)perch_status_number(
				own, "contradiction"));
}

static void check_self(struct diagnosis *diagnosis, size_t self)
{
	char hex[2 * KEY_SIZE + 1];
	if (self == diagnosis->network->node_count) {
		doctor_fault(diagnosis,
			"the ledger has no node with this key. Ask the "
			"authority to add it: perch-wallet set-node --node-key "
			"%s",
			perch_hex(hex, &diagnosis->self.key, KEY_SIZE));
		return;
	}
	for (size_t i = 0; i < diagnosis->answers[self].chains_count; i++)
		check_chain(diagnosis, &diagnosis->answers[self].chains[i]);
}

static void check_others(struct diagnosis *diagnosis, size_t self)
{
	for (size_t i = 0; i < diagnosis->network->node_count; i++) {
		struct perch_node_info info;
		if (i == self ||
			!perch_node_at(diagnosis->client, (int)i, &info))
			continue;

		if (diagnosis->answered[i]) {
			doctor_good("%s answers at %s%s", info.node.name,
				info.node.request,
				doctor_recovers(&diagnosis->answers[i])
					? ", and is recovering its lost data"
					: "");
			continue;
		}

		struct doctor_attempt attempt = diagnosis->attempts[i];
		doctor_fault(diagnosis, "%s does not answer at %s: %s",
			info.node.name, info.node.request,
			attempt.error != 0 ? attempt.why
			: info.why[0] != '\0'
				? info.why
				: "it is connected, but overloaded or stopped");
	}
}

/* ---- check that the voters can make blocks ---- */

/* The voters, each counted as often as its weight says. */
struct votes {
	size_t down, recovering, others;
	bool has_blocks; /* a voter has a final block */
};

static struct votes count_votes(const struct diagnosis *diagnosis)
{
	const struct perch_network *network = diagnosis->network;
	struct votes votes = {0};

	for (size_t i = 0; i < network->signer_count; i++) {
		const struct perch_node_status *status =
			doctor_answer(diagnosis, &network->signers[i]);
		unsigned weight = network->weights[i];
		if (status == NULL)
			votes.down += weight;
		else if (doctor_recovers(status))
			votes.recovering += weight;
		else
			votes.others += weight;

		for (size_t j = 0; status != NULL && j < status->chains_count;
			j++)
			votes.has_blocks |= status->chains[j].final_height > 0;
	}
	return votes;
}

/* Check whether nodes that have lost their votes can get them back. That needs
 * a quorum of other voters. */
static void check_recovery(struct diagnosis *diagnosis, size_t self)
{
	struct votes votes = count_votes(diagnosis);

	if (votes.recovering > 0 && votes.down == 0 &&
		votes.others < diagnosis->network->signers_needed)
		doctor_fault(diagnosis,
			votes.has_blocks
				? "%zu of %zu votes are lost, because their "
				  "nodes lost their disks or were started from "
				  "a copy of a disk. No block can become "
				  "final. Stop all nodes, give each node a "
				  "copy of the data directory with the highest "
				  "block, and run perch-node restore for each "
				  "node before you start it"
				: "%zu of %zu votes are missing, because their "
				  "nodes were started without perch-node init. "
				  "No node has a block. If the network is new, "
				  "stop all nodes, delete their data "
				  "directories, run perch-node init for each "
				  "node, and start them; otherwise restore a "
				  "backup",
			votes.recovering, votes.recovering + votes.others);
	else if (diagnosis->runs && doctor_recovers(&diagnosis->answers[self]))
		doctor_fault(diagnosis,
			"this node is recovering its lost data. It votes again "
			"when the other nodes have recorded its return in a "
			"final block%s",
			votes.down > 0 ? ". Start the nodes that are down"
				       : "");
}

/* Report that the voters are too far apart for their setting `election`. */
static void check_distance(struct diagnosis *diagnosis)
{
	uint64_t needed = 0;

	for (size_t i = 0; i < diagnosis->network->node_count; i++) {
		const struct perch_node_status *answer = &diagnosis->answers[i];
		if (!diagnosis->answered[i] || answer->chains_count == 0)
			continue;
		uint64_t number =
			perch_status_number(answer->chains, "election_needed");
		needed = number > needed ? number : needed;
	}

	if (needed > 0)
		doctor_fault(diagnosis,
			"the latency between the voters exceeds what the "
			"election timeout allows, so elections fail or repeat. "
			"Set election = %llu on all nodes",
			(unsigned long long)needed);
}

void doctor_check_leader(struct diagnosis *diagnosis)
{
	check_distance(diagnosis);
	bool leads = false, elects = false;
	for (size_t i = 0; i < diagnosis->network->node_count; i++) {
		unsigned role = diagnosis->answers[i].role;
		leads |= diagnosis->answered[i] && role == LEADER;
		elects |= diagnosis->answered[i] &&
			  (role == FOLLOWER || role == CANDIDATE);
	}
	if (diagnosis->faults == 0 && elects && !leads)
		doctor_fault(diagnosis,
			"there is no leader, so no block can become "
			"final. If this persists, run perch-node "
			"doctor on the other machines, too");
}

/* ---- all checks ---- */

bool doctor_open_client(struct diagnosis *diagnosis, char why[PERCH_WHY_MAX])
{
	static struct perch_network network;
	struct perch_config config = {
		.network = &network,
		/* An Ed25519 secret key begins with its seed (libsodium). */
		.seed = diagnosis->self.secret,
		.links_max = PERCH_NODES_MAX,
	};

	if (perch_genesis_read(diagnosis->config->genesis, &network, why) !=
			PERCH_OK ||
		perch_open(&diagnosis->client, &config, why) != PERCH_OK)
		return false;
	diagnosis->network = perch_network_of(diagnosis->client);
	return true;
}

size_t doctor_ask_nodes(struct diagnosis *diagnosis)
{
	const struct perch_network *network = diagnosis->network;
	uint64_t changed;
	size_t self = 0;
	do { /* repeat if the members have changed */
		changed = network->changed;
		query_nodes(diagnosis);
		wait_for_members(diagnosis);
	} while (network->changed != changed);
	while (self < network->node_count &&
		!doctor_is_self(diagnosis, &network->nodes[self].key))
		self++;
	return self;
}

void doctor_check_nodes(struct diagnosis *diagnosis, size_t self)
{
	check_others(diagnosis, self);
	check_self(diagnosis, self);
	check_recovery(diagnosis, self);
	check_clock(diagnosis, self);
	check_time(diagnosis);
	check_replay_cache(diagnosis);
	check_limits(diagnosis, self);
}
