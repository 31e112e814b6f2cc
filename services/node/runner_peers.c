/* node/runner_peers.c -- follow the members, their addresses and clocks. */
#include "runner_state.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "gen/peer.h"
#include "gen/request.h"
#include "service/log.h"

enum {
	ENTRY_BYTES_MAX = 512,
	STUCK_MS = 3000, /* by then, each connected node has sent a hello */
};

/* ---- members named in the settings ---- */

static bool is_self(
	const struct runner *runner, const struct address_member *member)
{
	const struct key *self = &runner->config.self->key;
	struct record_node node;
	if (member->has_key)
		return key_equal(&member->key, self);
	return state_node(runner_ledger(runner), self, &node) &&
	       view_equal(node.name, view_text(member->name));
}

static bool is_member(
	const struct runner *runner, const struct address_member *member)
{
	for (size_t i = 0; i < runner->links->count; i++) {
		const struct peer *peer = runner->links->items[i];
		if (member->has_key ? key_equal(&member->key, &peer->key)
				    : strcmp(member->name, peer->name) == 0)
			return true;
	}
	return false;
}

/* Warn at the start if the setting `peer` names this node itself or an unknown
 * node. */
static void check_peer_setting(const struct runner *runner)
{
	const struct address_book *book = &runner->links->finder->address_book;
	for (size_t i = 0; i < book->counts[ADDRESS_COMMAND]; i++) {
		const struct peer_address *address =
			&book->addresses[ADDRESS_COMMAND][i];
		const struct address_member *member = &address->member;
		const char *name =
			member->has_key ? "of this key" : member->name;

		if (is_self(runner, member))
			log_warn("discover",
				"peer: %s at %s is this node itself; it is "
				"passed over",
				name, address->endpoint.host);
		else if (!is_member(runner, member))
			log_warn("discover",
				"peer: no node %s is in the ledger (yet); "
				"check the name, or enrol it (perch-wallet "
				"set-node)",
				name);
	}
}

/* ---- saved peers ---- */

static void remove_saved(struct runner *runner, const struct key *key)
{
	struct index_job *job = index_job_new(INDEX_PEER, 0, view_of(NULL, 0));
	job->key = *key;
	runner_index(runner, job);
}

/* Use a saved address. Remove it if its node is no longer a member, so that the
 * table stays bounded. */
static void take_saved(struct runner *runner, struct view bytes)
{
	struct links *links = runner->links;
	struct peer_entry entry;
	char why[200];

	enum err err = peer_entry_decode(&entry, bytes);
	if (err != ERR_OK) {
		log_warn("discover", "a saved peer cannot be read: %s",
			err_text(err));
		return;
	}

	/* A joining node's ledger may lack members, so it accepts saved
	 * ones. */
	if (links_add_vouched(links, "the index", &runner->config.self->key,
		    &entry) == NULL) {
		if (!links->joining)
			remove_saved(runner, &entry.key);
		return;
	}

	err = finder_add_address(
		links->finder, ADDRESS_SAVED, &entry.key, entry.peer, why);
	if (err == ERR_CONFIG)
		log_warn("discover", "a saved peer is passed over: %s", why);
}

void runner_peers_start(struct runner *runner)
{
	uint8_t bytes[ENTRY_BYTES_MAX];
	uint64_t cursor = 0;
	size_t size;
	links_update(runner->links, runner_ledger(runner));
	if (runner->links->joining)
		log_info("node",
			"this key is not in the ledger yet; the authority adds "
			"it (perch-wallet set-node)");
	check_peer_setting(runner);
	if (!runner->links->finder->uses[ADDRESS_SAVED])
		return;
	while (index_next(runner->index, INDEX_PEER, &cursor, bytes, &size,
		sizeof(bytes)))
		take_saved(runner, view_of(bytes, size));
}

static void save(struct runner *runner, struct peer *peer)
{
	uint8_t bytes[ENTRY_BYTES_MAX];
	struct peer_entry entry = {
		.key = peer->key,
		.name = view_text(peer->name),
		.role = peer->role,
		.request = view_text(peer->request),
		.publish = view_text(peer->publish),
		.peer = view_text(peer->address),
		.up = 1,
	};

	size_t size = peer_entry_encode(bytes, sizeof(bytes), &entry);
	CHECK(size > 0);

	struct index_job *job =
		index_job_new(INDEX_PEER, 0, view_of(bytes, size));
	job->key = peer->key;
	runner_index(runner, job);
	peer->unsaved = false;
}

static void log_clock(enum clock_fault fault, time_ms ahead)
{
	switch (fault) {
	case CLOCK_RIGHT:
		log_info("clock", "this node may lead again");
		return;
	case CLOCK_DIFFERS:
		log_error("clock",
			"this clock is %lld s %s those of the other nodes. "
			"This node does not lead until that is cured: set the "
			"clock, and see that it is synchronised (timedatectl)",
			llabs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind");
		return;
	case CLOCK_UNCONFIRMED:
		log_warn("clock",
			"this clock may be far ahead: it has jumped, or the "
			"last block is over an hour old. This node does not "
			"lead until the clock is synchronised, or for %d s. "
			"See that a time service runs (timedatectl)",
			CLOCK_WAIT_MS / 1000);
		return;
	}
}

/* Do not lead while this node's clock is unconfirmed, or differs from the
 * others. They refuse blocks whose time is more than skew_ms ahead. The limit
 * here is half of that, so that this node stops leading in time. */
static void watch_clock(struct runner *runner, time_ms now)
{
	if (now < runner->clock_at)
		return;
	runner->clock_at = now + CLOCK_CHECK_MS;

	time_ms ahead = links_clock_ahead(runner->links, now);
	enum clock_fault fault = CLOCK_RIGHT, before = runner->clock_fault;
	if (llabs(ahead) > runner->config.skew_ms / 2)
		fault = CLOCK_DIFFERS;
	else if (runner->clock_guard.since != 0)
		fault = CLOCK_UNCONFIRMED;

	if (fault != before && runner->config.first == NULL)
		log_clock(fault, ahead);
	if (fault != CLOCK_RIGHT || before != CLOCK_RIGHT)
		runner_later(
			runner, (struct event){.type = EVENT_ABSTAIN,
					.abstain.on = fault != CLOCK_RIGHT});

	runner->clock_fault = fault;
}

/* True if this node has to recover, but so many others have to, too, that none
 * ever can. */
static bool is_stuck(const struct runner *runner, time_ms now)
{
	struct signers signers;
	uint64_t voting = 0;
	if (!runner->links->recovers)
		return false;
	runner_signers(runner, &signers);
	for (size_t i = 0; i < signers.count; i++) {
		const struct key *key = &signers.keys[i];
		const struct peer *peer = links_find(runner->links, key);
		bool recovers = peer != NULL && peer->recovers &&
				links_is_up(peer, now);
		if (!recovers && !key_equal(key, &runner->config.self->key))
			voting += signers.weights[i];
	}
	return voting < signers.needed;
}

static void watch_recovery(struct runner *runner, time_ms now)
{
	if (!is_stuck(runner, now))
		runner->stuck_at = now + STUCK_MS;
	if (now < runner->stuck_at)
		return;
	runner->stuck_at = INT64_MAX;
	log_error("recover", "most nodes have to recover, so none can. %s",
		block_log_is_copy(runner->log)
			? "If they were copied while they were stopped, stop "
			  "them, and run perch-node adopt for each"
			: "If the network is new, stop all nodes, delete the "
			  "data directory of each, and run perch-node init for "
			  "each. If their disks were lost, run/operating.md "
			  "has the cure: Back up, and restore");
}

bool runner_is_member(const struct runner *runner)
{
	return !runner->links->joining && !links_all_refuse(runner->links);
}

bool runner_was_removed(const struct runner *runner)
{
	const struct members *members = &runner->proved.current;
	const struct state *state = runner_ledger(runner);
	struct record_node self;

	/* A member change that is newer than this node's ledger may have
	 * removed this node while it was down. If the members have added it
	 * again since, they accept its connections. After a reset to one voter,
	 * this node's ledger may even be longer than theirs, so its height
	 * proves nothing. */
	if ((members->reset.height != 0 ||
		    members->height > state_height(state)) &&
		state_node(state, &runner->config.self->key, &self))
		return !members_has_key(members, &self.key) &&
		       links_all_refuse(runner->links);

	return runner->removed_height != 0 &&
	       runner->removed_height <= replica_final(runner->replica);
}

static void update_members(struct runner *runner)
{
	bool was_member = !runner->links->joining;
	links_update(runner->links, runner_ledger(runner));
	if (!runner->links->joining)
		runner->removed_height = 0;
	else if (was_member)
		runner->removed_height = state_height(runner_ledger(runner));
}

void runner_peers_work(struct runner *runner, time_ms now)
{
	struct links *links = runner->links;
	struct engine_status engine;

	replica_status(runner->replica, &engine);
	if (engine.has_leader)
		links_keep(links, &engine.leader, now);
	runner->recovers = engine.sign_above == UINT64_MAX;
	watch_clock(runner, now);

	if (runner->config.first != NULL)
		return;

	links->recovers = false;
	for (const struct runner *at = runner; at != NULL; at = at->second)
		links->recovers |= at->recovers;
	if (runner->members_changed) {
		runner->members_changed = false;
		update_members(runner);
	}

	links_work(links, now);
	watch_recovery(runner, now);

	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		if (peer->unsaved && links->finder->uses[ADDRESS_SAVED] &&
			worker_load(runner->index_worker) < WORKER_JOBS_MAX / 2)
			save(runner, peer);
	}
}

/* ---- exchange of member lists ---- */

void runner_peers(struct runner *runner, struct peers *out)
{
	const struct state *state = runner_ledger(runner);
	time_ms now = clock_monotonic();

	out->peers_count = 0;
	for (size_t i = 0; i < state_node_count(state) && i < LINKS_MAX; i++) {
		struct record_node record;
		state_node_at(state, i, &record);
		const struct peer *peer =
			links_find(runner->links, &record.key);
		bool self = key_equal(&record.key, &runner->config.self->key);

		out->peers[out->peers_count++] = (struct peer_entry){
			.key = record.key,
			.name = record.name,
			.role = record.role,
			.request = record.request,
			.publish = record.publish,
			.peer = record.peer,
			/* A node that must recover counts as down: it cannot
			 * vote yet. */
			.up = self ? !runner->links->recovers
				   : peer != NULL && !peer->recovers &&
					      links_is_up(peer, now),
		};
	}
}

/* Send the list of members to a peer. For a member to which this node is
 * connected, the list has the address in use: it may work for the peer, too. */
static void answer_peers(struct runner *runner, const struct peer *peer)
{
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	struct peers answered;
	runner_peers(runner, &answered);
	for (size_t i = 0; i < answered.peers_count; i++) {
		const struct peer *other =
			links_find(runner->links, &answered.peers[i].key);
		if (other != NULL && other->reached)
			answered.peers[i].peer = view_text(other->address);
	}
	size_t size = peers_encode(body, sizeof(body), &answered);
	CHECK(size > 0);
	links_send(
		runner->links, &peer->key, MESSAGE_PEERS, view_of(body, size));
}

static enum err take_peers(
	struct runner *runner, const struct peer *by, struct view body)
{
	struct peers received;
	struct key key = by->key;
	enum err err = peers_decode(&received, body);
	for (size_t i = 0; err == ERR_OK && i < received.peers_count; i++) {
		if (!key_equal(&received.peers[i].key, &key))
			links_add_address(
				runner->links, by, &received.peers[i]);
	}
	return err;
}

void runner_peers_receive(struct runner *runner, struct peer *peer,
	enum message_type type, struct view body)
{
	struct ping ping;
	struct pong pong;
	struct peers_query query;
	enum err err = ERR_TYPE;

	if (type == MESSAGE_PING) {
		err = ping_decode(&ping, body);
		if (err == ERR_OK)
			links_send(runner->links, &peer->key, MESSAGE_PONG,
				body); /* the pong repeats the ping's number */
	} else if (type == MESSAGE_PONG) {
		err = pong_decode(&pong, body);
		if (err == ERR_OK)
			links_pong(runner->links, peer, pong.round);
	} else if (type == MESSAGE_PEERS_QUERY) {
		err = peers_query_decode(&query, body);
		if (err == ERR_OK)
			answer_peers(runner, peer);
	} else if (type == MESSAGE_PEERS) {
		err = take_peers(runner, peer, body);
	}

	if (err != ERR_OK)
		log_warn("peer", "refused a message of %s: %s", peer->name,
			err_text(err));
}
