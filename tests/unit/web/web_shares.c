/* tests/unit/web/web_shares.c -- each client's share of perch-web, also behind
 * a proxy. */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "web/accounts.h"
#include "web/proxies.h"

enum { SECOND = 1000000, NOW = 1000 * SECOND };

static struct accounts accounts;

static void setup(void)
{
	crypto_start();
}

static void teardown(void)
{
	memset(&accounts, 0, sizeof(accounts));
}

AROUND_EACH(setup, teardown);

static struct ip ip_of(const char *text)
{
	struct ip ip;
	assert_true(ip_parse(&ip, view_text(text)));
	return ip;
}

static struct payer at(const char *address)
{
	return payer_of_address(&accounts, ip_of(address), false);
}

static struct payer numbered(const char *prefix, unsigned number)
{
	char text[IP_TEXT_SIZE];
	snprintf(text, sizeof(text), "%s%x::1", prefix, number);
	return at(text);
}

static bool may(struct payer payer, enum place_kind place, uint64_t now)
{
	return accounts_turn_at(&accounts, &payer, place, now) <= now;
}

/* Take places while that is allowed, and return their number. */
static unsigned take_all(struct payer payer, enum place_kind place)
{
	unsigned count = 0;
	for (; may(payer, place, NOW); count++) {
		struct payer request = payer;
		accounts_hold(&accounts, &request, place);
	}
	return count;
}

TEST(a_flood_gets_half_of_the_thread_and_delays_nobody_else)
{
	struct payer flood = at("192.0.2.1");
	uint64_t now = NOW, used = 0;

	for (; now < NOW + 100 * SECOND; now += 1000) {
		if (!may(flood, PLACE_NONE, now))
			continue;
		accounts_charge(&accounts, &flood, 1000, now + 1000);
		used += 1000;
		assert_true(may(at("192.0.2.2"), PLACE_NONE, now));
		assert_true(may(
			payer_of_address(&accounts, ip_of("192.0.2.1"), true),
			PLACE_NONE, now));
	}
	assert_in_range(used, 50 * SECOND, 50 * SECOND + ACCOUNT_BURST_US);

	/* The debt ends by itself. */
	struct payer rested = at("192.0.2.2");
	assert_true(payer_owes_less(&rested, &flood, now));
	assert_false(payer_owes_less(&rested, &flood, now + 10 * SECOND));
}

TEST(a_client_holds_as_many_places_as_are_free)
{
	struct payer request = at("192.0.2.3");

	assert_int_equal(take_all(at("192.0.2.1"), PLACE_QUESTION), 32);
	assert_int_equal(take_all(at("192.0.2.2"), PLACE_QUESTION), 16);
	assert_int_equal(take_all(at("192.0.2.1"), PLACE_ARCHIVE), 2);

	accounts_hold(&accounts, &request, PLACE_ARCHIVE);
	assert_false(may(request, PLACE_ARCHIVE, NOW));
	accounts_hold(&accounts, &request, PLACE_NONE);
	assert_true(may(request, PLACE_ARCHIVE, NOW));
}

TEST(one_ipv6_site_is_not_many_clients)
{
	unsigned count = 0;

	for (unsigned i = 0; i < 200; i++)
		count += take_all(
			numbered("2001:db8:1:", 256 * i), PLACE_QUESTION);
	assert_int_equal(count, 52); /* four times as many as are free */
	assert_true(may(at("2001:db8:2::1"), PLACE_QUESTION, NOW));
}

TEST(many_addresses_neither_flood_the_nodes_nor_stop_a_wallet)
{
	struct payer wallet = payer_of_wallet(&accounts, &(struct key){{1}});
	unsigned count = 0;

	for (uint64_t now = NOW; now < NOW + SECOND; now += 1000) {
		struct payer fresh = numbered("2001:db8:", count);

		assert_true(may(wallet, PLACE_SUBMIT, now));
		if (!may(fresh, PLACE_QUESTION, now))
			continue;
		accounts_charge_nodes(
			&accounts, &fresh, ACCOUNT_QUESTION_US, now);
		count++;
	}
	assert_int_equal(count, 100 + 16);
}

TEST(only_trusted_proxies_name_the_client)
{
	static const char *const cases[][3] = {
		/* the peer, X-Forwarded-For, the client */
		{"192.0.2.9", "192.0.2.1", "192.0.2.9"},
		{"127.0.0.1", "192.0.2.1", "192.0.2.1"},
		{"::ffff:127.0.0.1", "2001:db8::1", "2001:db8::1"},
		{"127.0.0.1", "192.0.2.66, 192.0.2.1", "192.0.2.1"},
		{"127.0.0.1", "192.0.2.66,192.0.2.1 ,\t10.0.0.1 ", "192.0.2.1"},
		{"127.0.0.1", "10.0.0.1, 192.0.2.1", "192.0.2.1"},
		{"127.0.0.1", "10.0.0.1", "10.0.0.1"},
		{"127.0.0.1", "192.0.2.66, unknown", "127.0.0.1"},
		{"127.0.0.1", " , ", "127.0.0.1"},
		{"127.0.0.1", "", "127.0.0.1"},
	};
	struct proxies proxies;

	assert_false(proxies_parse(&proxies, "127.0.0.1:80"));
	assert_true(proxies_parse(&proxies, " 127.0.0.1  10.0.0.1 "));
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
		assert_true(
			ip_equal(proxies_client(&proxies, ip_of(cases[i][0]),
					 view_text(cases[i][1])),
				ip_of(cases[i][2])));
}
