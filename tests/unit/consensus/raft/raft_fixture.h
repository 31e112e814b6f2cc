/* tests/unit/consensus/raft/raft_fixture.h -- a cluster of the engine `raft`
 * for one test, and the steps that many tests take. */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_RAFT_RAFT_FIXTURE_H
#define PERCH_TESTS_UNIT_CONSENSUS_RAFT_RAFT_FIXTURE_H

#include "unit/unit.h"

#include <string.h>

#include "consensus/raft/members.h"
#include "support/net/net.h"

enum { A, B, C, D, E, F };

static struct net net;

/* Replace the cluster by one whose nodes are not started. The arguments are
 * those of net_init(). */
static inline void renew(size_t voters, size_t learners, size_t others)
{
	net_free(&net);
	net_init(&net, voters, learners, others);
}

static inline void teardown(void)
{
	if (net.violation != NULL)
		print_message("%s\n", net.violation);
	assert_null(net.violation);
	net_free(&net);
}

static inline const struct raft *engine(size_t node)
{
	return net.nodes[node].engine;
}

static inline bool leads(size_t node)
{
	return engine(node)->role == ENGINE_LEADER;
}

/* Return up to which height `peer` has the leader's blocks, as far as `node`
 * has been told. */
static inline uint64_t disk_of(size_t peer, size_t node)
{
	struct key key = net_key(peer);
	return raft_find_peer(net.nodes[node].engine, &key)->match;
}

/* Check the terms of a node's blocks: "112" is a log of three blocks. */
static inline void assert_log(size_t node, const char *terms)
{
	char text[256];
	assert_string_equal(net_terms(&net, node, text), terms);
}

/* Start a node with this log. The node's term is that of the last block. */
static inline void start_with(size_t node, const char *terms)
{
	net_disk_write(&net, node, terms);
	net_disk_record(&net, node, (uint64_t)(terms[strlen(terms) - 1] - '0'));
	net_start(&net, node);
}

static inline void start_led_by_a(void)
{
	net_start_all(&net);
	net_elect(&net, A);
}

static inline void restart(size_t node)
{
	net_crash(&net, node, 0);
	net_start(&net, node);
}

/* Let a leader make a block, and deliver all messages. */
static inline void add_block(size_t leader)
{
	assert_true(net_propose(&net, leader));
	net_settle(&net);
}

/* Let leader A make a block that changes a member, and deliver all messages. */
static inline void add_change(size_t who, uint8_t role)
{
	assert_true(net_propose_change(&net, A, who, role));
	net_settle(&net);
}

/* Deliver the oldest message from `from` to `to`, then the oldest one back. */
static inline void exchange(size_t from, size_t to)
{
	assert_true(net_deliver(&net, from, to));
	assert_true(net_deliver(&net, to, from));
}

/* Deliver a message without blocks. */
static inline void send_as(size_t from, size_t to, struct raft_message message)
{
	net_inject(&net, from, to, &message, NULL, 0);
}

static inline void send_kind(
	size_t from, size_t to, enum raft_kind kind, uint64_t term)
{
	struct raft_message message = {.kind = kind, .term = term};
	net_inject(&net, from, to, &message, NULL, 0);
}

/* Return the newest pending message of a kind. The test fails if there is
 * none. */
static inline struct raft_message pending(
	size_t from, size_t to, enum raft_kind kind)
{
	struct raft_message message;
	assert_true(net_find_message(&net, from, to, kind, &message));
	return message;
}

#endif
