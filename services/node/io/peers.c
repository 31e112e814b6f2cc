/* node/io/peers.c -- follow the members, their addresses and clocks. */
#include "io_state.h"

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
	REMOVAL_WARN_MS = 30000, /* a removed node stops long before */
};

/* ---- members named in the settings ---- */

static bool is_self(const struct io *io, const struct address_member *member)
{
	const struct key *self = &io->config.self->key;
	struct record_node node;
	if (member->has_key)
		return key_equal(&member->key, self);
	return state_node(io_ledger(io), self, &node) &&
	       view_equal(node.name, view_text(member->name));
}

static bool is_member(const struct io *io, const struct address_member *member)
{
	for (size_t i = 0; i < io->links->count; i++) {
		const struct peer *peer = io->links->items[i];
		if (member->has_key ? key_equal(&member->key, &peer->key)
				    : strcmp(member->name, peer->name) == 0)
			return true;
	}
	return false;
}

/* Warn at the start if the setting `peer` names this node itself or an unknown
 * node. */
static void check_peer_setting(const struct io *io)
{
	const struct address_book *book = &io->links->finder->address_book;
	char text[ENDPOINT_SIZE];

	for (size_t i = 0; i < book->counts[ADDRESS_COMMAND]; i++) {
		const struct peer_address *address =
			&book->addresses[ADDRESS_COMMAND][i];
		const struct address_member *member = &address->member;
		const char *name =
			member->has_key ? "of this key" : member->name;

		if (is_self(io, member))
			log_warn("discover",
				"peer: %s at %s is this node itself; ignoring "
				"that address",
				name, endpoint_print(text, &address->endpoint));
		else if (!is_member(io, member))
			log_warn("discover",
				"peer: no node %s is in the ledger (yet); "
				"check the name, or enrol it (perch-wallet "
				"set-node)",
				name);
	}
}

/* ---- saved peers ---- */

static void remove_saved(struct io *io, const struct key *key)
{
	struct index_job *job = index_job_new(INDEX_PEER, 0, view_of(NULL, 0));
	job->key = *key;
	io_index(io, job);
}

/* Use a saved address. Remove it if its node is no longer a member, so that the
 * table stays bounded. */
static void take_saved(struct io *io, struct view bytes)
{
	struct links *links = io->links;
	struct peer_entry entry;
	char why[200];

	enum err err = peer_entry_decode(&entry, bytes);
	if (err != ERR_OK) {
		log_warn("discover",
			"ignoring a saved peer address that cannot be decoded: "
			"%s",
			err_text(err));
		return;
	}

	/* A joining node's ledger may lack members, so it accepts saved
	 * ones. */
	if (links_add_vouched(links, "the index", &io->config.self->key,
		    &entry) == NULL) {
		if (!links->joining)
			remove_saved(io, &entry.key);
		return;
	}

	err = finder_add_address(
		links->finder, ADDRESS_SAVED, &entry.key, entry.peer, why);
	if (err == ERR_CONFIG)
		log_warn("discover", "ignoring a saved peer address: %s", why);
}

void io_peers_start(struct io *io)
{
	uint8_t bytes[ENTRY_BYTES_MAX];
	uint64_t cursor = 0;
	size_t size;
	links_update(io->links, io_ledger(io));
	if (io->links->joining)
		log_info("node", "this key is not in the ledger yet; ask the "
				 "authority to add it (perch-wallet set-node)");
	check_peer_setting(io);
	if (!io->links->finder->uses[ADDRESS_SAVED])
		return;
	while (index_next(
		io->index, INDEX_PEER, &cursor, bytes, &size, sizeof(bytes)))
		take_saved(io, view_of(bytes, size));
}

static void save(struct io *io, struct peer *peer)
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
	io_index(io, job);
	peer->unsaved = false;
}

static void log_clock(enum clock_fault fault, time_ms ahead)
{
	switch (fault) {
	case CLOCK_RIGHT:
		log_info("clock", "this node may become the leader again");
		return;
	case CLOCK_DIFFERS:
		log_error("clock",
			"this clock is %lld s %s the clocks of the other "
			"nodes. This node does not lead until its clock is "
			"correct: set the clock, and check that it is "
			"synchronised (timedatectl)",
			llabs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind");
		return;
	case CLOCK_UNCONFIRMED:
		log_warn("clock",
			"this clock may be far ahead: it has jumped, or the "
			"last block is over an hour old. This node does not "
			"lead until the clock is synchronised or %d s have "
			"passed. Check that a time service is running "
			"(timedatectl)",
			CLOCK_WAIT_MS / 1000);
		return;
	}
}

/* Do not lead while this node's clock is unconfirmed, or differs from the
 * others. They refuse blocks whose time is more than skew_ms ahead. The limit
 * here is half of that, so that this node stops leading in time. */
static void watch_clock(struct io *io, time_ms now)
{
	if (now < io->clock_at)
		return;
	io->clock_at = now + CLOCK_CHECK_MS;

	time_ms ahead = links_clock_ahead(io->links, now);
	enum clock_fault fault = CLOCK_RIGHT, before = io->clock_fault;
	if (llabs(ahead) > io->config.skew_ms / 2)
		fault = CLOCK_DIFFERS;
	else if (io->clock_guard.since != 0)
		fault = CLOCK_UNCONFIRMED;

	if (fault != before && io->config.first == NULL)
		log_clock(fault, ahead);
	if (fault != CLOCK_RIGHT || before != CLOCK_RIGHT)
		io_later(io,
			(struct replica_event){.type = REPLICA_EVENT_ABSTAIN,
				.abstain.on = fault != CLOCK_RIGHT});

	io->clock_fault = fault;
}

/* True if this node has to recover, but so many others have to, too, that none
 * ever can. */
static bool is_stuck(const struct io *io, time_ms now)
{
	struct signers signers;
	uint64_t voting = 0;
	if (!io->links->recovers)
		return false;
	io_signers(io, &signers);
	for (size_t i = 0; i < signers.count; i++) {
		const struct key *key = &signers.keys[i];
		const struct peer *peer = links_find(io->links, key);
		bool recovers = peer != NULL && peer->recovers &&
				links_is_up(peer, now);
		if (!recovers && !key_equal(key, &io->config.self->key))
			voting += signers.weights[i];
	}
	return voting < signers.needed;
}

static void watch_recovery(struct io *io, time_ms now)
{
	if (!is_stuck(io, now))
		io->stuck_at = now + STUCK_MS;
	if (now < io->stuck_at)
		return;
	io->stuck_at = INT64_MAX;
	log_error("recover",
		"most nodes have to recover, so too few nodes are left to "
		"recover from. %s",
		block_log_is_copy(io->log)
			? "If all nodes were started from copies of data "
			  "directories, stop them, and run perch-node restore "
			  "for each node. Use perch-node moved instead only if "
			  "no node has run since the copies were made"
			: "If the network is new, stop all nodes, delete the "
			  "data directory of each, and run perch-node init for "
			  "each. If their disks were lost, restore a backup: "
			  "see run/docs/operating/recover.md");
}

bool io_is_member(const struct io *io)
{
	return !io->links->joining && !links_all_refuse(io->links);
}

bool io_is_connected(const struct io *io)
{
	return links_any_reached(io->links);
}

bool io_was_removed(const struct io *io)
{
	const struct members *members = io_newest_members(io);
	const struct state *state = io_ledger(io);
	struct record_node self;

	/* A node with an empty disk waits to be added, even if its key was a
	 * member's once. */
	if (state_height(state) == 0)
		return false;

	/* A member change that is newer than this node's ledger may have
	 * removed this node while it was down. If the members have added it
	 * again since, they accept its connections. After a reset to one voter,
	 * this node's ledger may even be longer than theirs, so its height
	 * proves nothing. */
	if ((members->reset.height != 0 ||
		    members->height > state_height(state)) &&
		state_node(state, &io->config.self->key, &self))
		return !members_has_key(members, &self.key) &&
		       links_all_refuse(io->links);

	/* A node that was added again executes its old removal when it catches
	 * up. Its ledger does not show yet that the removal is over, but its
	 * peers do. */
	return io->removed_height != 0 &&
	       io->removed_height <= replica_final(io->replica) &&
	       !links_any_greets(io->links, clock_monotonic());
}

/* Warn once if this node may be a removed one that does not stop. Members send
 * the removal only to a node that they reach, and keep its connections open. */
static void watch_removal(struct io *io, time_ms now)
{
	const struct links *links = io->links;
	bool is_greeted = links_any_greets(links, now);
	bool is_kept = is_greeted && io->removed_height != 0;
	bool is_ignored =
		!is_greeted && !links->joining && links_any_reached(links);

	if (!is_kept && !is_ignored)
		io->warn_at = 0;
	else if (io->warn_at == 0)
		io->warn_at = now + REMOVAL_WARN_MS;
	if (io->warn_at == 0 || now < io->warn_at)
		return;

	io->warn_at = INT64_MAX;
	if (is_kept)
		log_warn("members", "this node was removed, but another node "
				    "treats it as a member. Stop this node, "
				    "unless the authority has added it again");
	else
		log_warn("members",
			"this node reaches other nodes, but receives nothing "
			"from them. If the authority has removed this node, "
			"stop it; otherwise check that the other nodes can "
			"connect to its peer port (setting listen)");
}

static void update_members(struct io *io)
{
	bool was_member = !io->links->joining;
	links_update(io->links, io_ledger(io));
	if (!io->links->joining)
		io->removed_height = 0;
	else if (was_member)
		io->removed_height = replica_members_height(io->replica);
}

void io_peers_work(struct io *io, time_ms now)
{
	struct links *links = io->links;
	struct engine_status engine;

	replica_status(io->replica, &engine);
	if (engine.has_leader)
		links_keep(links, &engine.leader, now);
	io->recovers = engine.sign_above == UINT64_MAX;
	watch_clock(io, now);

	if (io->config.first != NULL)
		return;

	links->recovers = false;
	for (const struct io *at = io; at != NULL; at = at->second)
		links->recovers |= at->recovers;
	if (io->members_changed) {
		io->members_changed = false;
		update_members(io);
	}

	links_work(links, now);
	watch_recovery(io, now);
	watch_removal(io, now);

	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		if (peer->unsaved && links->finder->uses[ADDRESS_SAVED] &&
			worker_load(io->index_worker) < WORKER_JOBS_MAX / 2)
			save(io, peer);
	}
}

/* ---- exchange of member lists ---- */

void io_peers(struct io *io, struct peers *out)
{
	const struct state *state = io_ledger(io);
	time_ms now = clock_monotonic();

	out->peers_count = 0;
	for (size_t i = 0; i < state_node_count(state) && i < LINKS_MAX; i++) {
		struct record_node record;
		state_node_at(state, i, &record);
		const struct peer *peer = links_find(io->links, &record.key);
		bool self = key_equal(&record.key, &io->config.self->key);

		out->peers[out->peers_count++] = (struct peer_entry){
			.key = record.key,
			.name = record.name,
			.role = record.role,
			.request = record.request,
			.publish = record.publish,
			.peer = record.peer,
			/* A node that must recover counts as down: it cannot
			 * vote yet. */
			.up = self ? !io->links->recovers
				   : peer != NULL && !peer->recovers &&
					      links_is_up(peer, now),
		};
	}
}

/* Send the list of members to a peer. For a member to which this node is
 * connected, the list has the address in use: it may work for the peer, too. */
static void answer_peers(struct io *io, const struct peer *peer)
{
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	struct peers answered;
	io_peers(io, &answered);
	for (size_t i = 0; i < answered.peers_count; i++) {
		const struct peer *other =
			links_find(io->links, &answered.peers[i].key);
		if (other != NULL && other->reached)
			answered.peers[i].peer = view_text(other->address);
	}
	size_t size = peers_encode(body, sizeof(body), &answered);
	CHECK(size > 0);
	links_send(io->links, &peer->key, MESSAGE_PEERS, view_of(body, size));
}

static enum err take_peers(
	struct io *io, const struct peer *by, struct view body)
{
	struct peers received;
	struct key key = by->key;
	enum err err = peers_decode(&received, body);
	for (size_t i = 0; err == ERR_OK && i < received.peers_count; i++) {
		if (!key_equal(&received.peers[i].key, &key))
			links_add_address(io->links, by, &received.peers[i]);
	}
	return err;
}

void io_peers_receive(struct io *io, struct peer *peer, enum message_type type,
	struct view body)
{
	struct ping ping;
	struct pong pong;
	struct peers_query query;
	enum err err = ERR_TYPE;

	if (type == MESSAGE_PING) {
		err = ping_decode(&ping, body);
		if (err == ERR_OK)
			links_send(io->links, &peer->key, MESSAGE_PONG,
				body); /* the pong repeats the ping's number */
	} else if (type == MESSAGE_PONG) {
		err = pong_decode(&pong, body);
		if (err == ERR_OK)
			links_pong(io->links, peer, pong.round);
	} else if (type == MESSAGE_PEERS_QUERY) {
		err = peers_query_decode(&query, body);
		if (err == ERR_OK)
			answer_peers(io, peer);
	} else if (type == MESSAGE_PEERS) {
		err = take_peers(io, peer, body);
	}

	if (err != ERR_OK)
		log_warn("peer", "refused a message from %s: %s", peer->name,
			err_text(err));
}
