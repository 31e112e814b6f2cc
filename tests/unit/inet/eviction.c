/* tests/unit/inet/eviction.c -- which connection is evicted. */
/* test: short sanitized */
#include "unit/unit.h"

#include "inet/eviction.h"

static struct eviction_candidate candidates[16];
static size_t count;

static void set_up(void)
{
	count = 0;
}

AROUND_EACH(set_up, NULL);

static struct ip ip_of(const char *text)
{
	struct ip ip;
	assert_true(ip_parse(&ip, view_text(text)));
	return ip;
}

/* Add a candidate that is newer than all others, and return its id. */
static size_t add(const char *address, uint64_t weight)
{
	candidates[count] = (struct eviction_candidate){.id = count,
		.address = ip_of(address),
		.weight = weight,
		.rank = (int64_t)count};
	return count++;
}

static size_t victim(int level)
{
	return eviction_choose(candidates, count, level)->id;
}

TEST(the_fullest_address_loses_its_oldest_connection)
{
	add("192.0.2.1", 1);
	size_t oldest = add("192.0.2.3", 1);
	add("192.0.2.2", 1);
	add("64:ff9b::192.0.2.3", 1); /* the same address, through NAT64 */
	assert_int_equal(victim(IP_SITE), oldest);
}

TEST(weights_count_and_the_rank_breaks_a_tie)
{
	add("192.0.2.1", 1);
	add("192.0.2.1", 1);
	size_t older = add("192.0.2.9", 3);
	add("192.0.2.2", 3);
	assert_int_equal(victim(IP_SITE), older);
}

TEST(the_widest_network_is_chosen_first)
{
	size_t of_address = add("192.0.2.1", 4);
	add("2001:db8:1:100::1", 1);
	add("2001:db8:1:201::1", 1);
	size_t of_site = add("2001:db8:1:202::1", 1);
	add("2001:db8:1:202::2", 1);
	add("2001:db8:1:300::1", 1);
	assert_int_equal(victim(IP_SITE), of_site);
	assert_int_equal(victim(IP_SUBNET), of_address);
}

TEST(a_provider_counts_only_if_the_caller_begins_there)
{
	size_t of_address = add("192.0.2.1", 2);
	size_t of_provider = add("2001:db8:1::1", 1);
	add("2001:db8:2::1", 1);
	add("2001:db8:3::1", 1);
	assert_int_equal(victim(IP_SITE), of_address);
	assert_int_equal(victim(EVICTION_PROVIDER), of_provider);

	assert_int_equal(
		eviction_narrow(candidates, count, EVICTION_PROVIDER), 3);
	assert_int_equal(candidates[3].id, of_address);
}

TEST(measured_loads_replace_the_weights)
{
	static const uint32_t quiet[IP_LEVELS] = {1, 1, 1};
	static const uint32_t busy[IP_LEVELS] = {9, 9, 9};

	candidates[add("192.0.2.1", 50)].loads = quiet;
	size_t busiest = add("192.0.2.2", 1);
	candidates[busiest].loads = busy;
	assert_int_equal(victim(IP_SITE), busiest);
}

static bool is_fair(const char *loser, const char *claimant, uint64_t wanted)
{
	return eviction_is_fair(
		candidates, count, ip_of(loser), ip_of(claimant), wanted);
}

TEST(a_client_evicts_only_a_client_that_has_more)
{
	add("2001:db8:1:100::1", 3);
	add("2001:db8:1:200::1", 1);
	add("192.0.2.1", 2);

	assert_true(is_fair("2001:db8:1:100::1", "192.0.2.1", 1));
	assert_false(is_fair("2001:db8:1:100::1", "192.0.2.1", 2));
	assert_true(is_fair("2001:db8:1:100::1", "2001:db8:1:200::1", 1));
	assert_false(is_fair("2001:db8:1:100::1", "2001:db8:1:100::2", 1));
}
