/* tests/unit/consensus/raft/raft_reset.c -- most voters are lost, and the
 * authority lets a remaining one go on alone. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 0, 0);
	start_led_by_a();
	net_run(&net, 200);
}

AROUND_EACH(setup, teardown);

/* The remaining node leads alone at once. But it makes no block final before
 * its log has the authority's operation. */
TEST(one_is_left_alone)
{
	net.certificates = NET_SIGNED;
	assert_true(net_propose(&net, A));
	net_run(&net, 200);
	uint64_t final = net.nodes[A].final;
	assert_int_equal(final, 2);
	net_crash(&net, B, 0);
	net_crash(&net, C, 0);
	/* Without the other voters, A cannot make this block final. */
	assert_true(net_propose(&net, A));
	net_run(&net, 5000);
	assert_int_not_equal(net_leader(&net), A);
	assert_int_equal(net.nodes[A].final, final);

	net_lead_alone(&net, A);
	net_run(&net, 100);
	assert_int_equal(net_leader(&net), A);
	add_block(A);
	assert_int_equal(net.nodes[A].final, final); /* A signs nothing yet */
	add_change(A, MEMBER_ALONE);
	assert_int_equal(engine(A)->members.count, 1);
	assert_int_equal(net.nodes[A].final, net_log_tip(&net.nodes[A].chain));
	assert_true(net.nodes[A].final >= final + 2);

	/* From now on A needs no other node, until another voter is added. */
	restart(A);
	net_run(&net, 5000);
	assert_int_equal(net_leader(&net), A);
	assert_true(net_propose_change(&net, A, B, MEMBER_VOTER));
	final = net.nodes[A].final;
	assert_true(net_propose(&net, A));
	net_run(&net, 5000);
	assert_int_equal(net.nodes[A].final, final);
}

/* If the authority's operation does not arrive, the node stops leading. */
TEST(alone_for_a_while)
{
	net_crash(&net, B, 0);
	net_crash(&net, C, 0);
	net_run(&net, 5000);
	net_lead_alone(&net, A);
	net_run(&net, 100);
	assert_int_equal(net_leader(&net), A);
	uint64_t term = engine(A)->term;
	net_run(&net, 30 * net.election_ms);
	assert_int_not_equal(net_leader(&net), A);
	assert_int_equal(engine(A)->term, term);
	net_start(&net, B);
	net_run(&net, 5000);
	assert_true(net_leader(&net) < net.node_count);
}
