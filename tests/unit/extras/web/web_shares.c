/* tests/unit/extras/web/web_shares.c -- each client's share of perch-web, also
 * behind a proxy. */
/* test: short sanitized version_1 needs=web */
#include "unit/fixtures/ledger_fixture.h"

#include <stdio.h>
#include <string.h>

#include "contract/keys.h"
#include "http/proxies.h"
#include "web/rates.h"

enum { SECOND = 1000000, NOW = 1000 * SECOND };

static struct web_rates rates;

static void setup(void)
{
	crypto_start();
}

static void teardown(void)
{
	memset(&rates, 0, sizeof(rates));
}

AROUND_EACH(setup, teardown);

static struct ip ip_of(const char *text)
{
	struct ip ip;
	assert_true(ip_parse(&ip, view_text(text)));
	return ip;
}

static struct http_client at(const char *address)
{
	return web_client_of_address(&rates, ip_of(address), false);
}

static struct http_client numbered(const char *prefix, unsigned number)
{
	char text[IP_TEXT_SIZE];
	snprintf(text, sizeof(text), "%s%x::1", prefix, number);
	return at(text);
}

static bool may(struct http_client client, enum concurrency kind, uint64_t now)
{
	struct http_ticket ticket = {.client = client, .step = kind};
	return web_http_rates.ready_at(&rates, &ticket, now) <= now;
}

/* Open requests while that is allowed, and return their number. */
static unsigned take_all(struct http_client client, enum concurrency kind)
{
	unsigned count = 0;
	for (; may(client, kind, NOW); count++)
		web_rates_acquire(&rates, &client, kind);
	return count;
}

TEST(all_addresses_rest_after_a_long_turn)
{
	struct http_client fresh = at("192.0.2.1");

	assert_true(may(fresh, CONCURRENCY_LONG_TURN, NOW));
	web_rates_rest(&rates, 400000, NOW);
	assert_true(may(fresh, CONCURRENCY_NONE, NOW));
	assert_false(may(fresh, CONCURRENCY_LONG_TURN, NOW + 790000));
	assert_true(may(fresh, CONCURRENCY_LONG_TURN, NOW + 810000));
}

TEST(a_flood_gets_half_of_the_thread_and_delays_nobody_else)
{
	struct http_client flood = at("192.0.2.1");
	uint64_t now = NOW, used = 0;

	for (; now < NOW + 100 * SECOND; now += 1000) {
		if (!may(flood, CONCURRENCY_NONE, now))
			continue;
		web_http_rates.charge(
			&rates, &(struct http_ticket){flood}, 1000, now + 1000);
		used += 1000;
		assert_true(may(at("192.0.2.2"), CONCURRENCY_NONE, now));
		assert_true(may(
			web_client_of_address(&rates, ip_of("192.0.2.1"), true),
			CONCURRENCY_NONE, now));
	}
	assert_in_range(used, 50 * SECOND, 50 * SECOND + WEB_BURST_US);

	/* The bucket fills by itself. */
	struct http_client rested = at("192.0.2.2");
	assert_true(http_client_used_less(&rested, &flood, now));
	assert_false(http_client_used_less(&rested, &flood, now + 10 * SECOND));
}

TEST(a_client_holds_as_many_places_as_are_free)
{
	struct http_client request = at("192.0.2.3");

	assert_int_equal(take_all(at("192.0.2.1"), CONCURRENCY_QUESTION), 32);
	assert_int_equal(take_all(at("192.0.2.2"), CONCURRENCY_QUESTION), 16);
	assert_int_equal(take_all(at("192.0.2.1"), CONCURRENCY_ARCHIVE), 2);

	web_rates_acquire(&rates, &request, CONCURRENCY_ARCHIVE);
	assert_false(may(request, CONCURRENCY_ARCHIVE, NOW));
	web_rates_release(&rates, &request, CONCURRENCY_ARCHIVE);
	assert_true(may(request, CONCURRENCY_ARCHIVE, NOW));
}

TEST(one_ipv6_site_is_not_many_clients)
{
	unsigned count = 0;

	for (unsigned i = 0; i < 200; i++)
		count += take_all(
			numbered("2001:db8:1:", 256 * i), CONCURRENCY_QUESTION);
	assert_int_equal(count, 52); /* four times as many as are free */
	assert_true(may(at("2001:db8:2::1"), CONCURRENCY_QUESTION, NOW));
}

static struct http_client signer(enum who who)
{
	return web_client_of_signer(
		&rates, f->memory.state, &keys_of(who)->key);
}

/* Open a ledger in which UNKNOWN_KEY is a device of ALICE. */
static void open_with_device(void)
{
	const struct keypair *device = keys_of(UNKNOWN_KEY);
	struct record_party alice;
	struct signature consent;

	if (test_protocol() < 2)
		skip();
	ledger_open();
	assert_true(state_party(f->memory.state, &keys_of(ALICE)->key, &alice));
	consent_sign(&consent, device, &f->genesis->network, alice.name);

	struct op_add_device op = {device->key, DEVICE_FLY, 0, view_text(""),
		view_of(&consent, sizeof(consent))};
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_add_device, &op);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
}

TEST(a_device_has_the_share_of_its_company)
{
	open_with_device();
	struct http_client device = signer(UNKNOWN_KEY);

	/* The nodes are busy, which only a throttled wallet notices. */
	struct http_client address = at("192.0.2.1");
	web_rates_charge_nodes(&rates, &address, SECOND, NOW);
	assert_true(may(signer(ALICE), CONCURRENCY_SUBMIT, NOW));

	web_rates_charge_nodes(&rates, &device, WEB_BURST_US * 3 / 2, NOW);
	assert_false(may(signer(ALICE), CONCURRENCY_SUBMIT, NOW));
	assert_true(may(signer(BOB), CONCURRENCY_SUBMIT, NOW));
	ledger_close();
}

TEST(a_device_that_floods_keeps_no_colleague_out)
{
	static struct http_ticket flood[QUEUE_MAX];
	struct http_queue queue = {&web_http_rates, &rates};

	open_with_device();
	struct http_client thief = signer(UNKNOWN_KEY);
	struct http_ticket emergency = {signer(ALICE), CONCURRENCY_SUBMIT};

	assert_int_equal(take_all(thief, CONCURRENCY_SUBMIT), SUBMITS_MAX / 2);
	assert_true(may(emergency.client, CONCURRENCY_SUBMIT, NOW));

	web_rates_charge_nodes(&rates, &thief, SECOND, NOW);
	for (size_t i = 0; i < QUEUE_MAX; i++) {
		flood[i] = (struct http_ticket){thief, CONCURRENCY_SUBMIT};
		http_queue_arrive(&queue, &flood[i]);
		http_queue_add(&queue, &flood[i], NOW);
	}
	http_queue_arrive(&queue, &emergency);
	http_queue_add(&queue, &emergency, NOW);
	web_rates_release(&rates, &thief, CONCURRENCY_SUBMIT);

	assert_ptr_equal(http_queue_surplus(&queue), &flood[QUEUE_MAX - 1]);
	assert_ptr_equal(http_queue_next(&queue, NOW + SECOND), &emergency);
	ledger_close();
}

TEST(many_addresses_neither_flood_the_nodes_nor_stop_a_wallet)
{
	struct http_client wallet =
		web_client_of_wallet(&rates, &(struct key){{1}});
	unsigned count = 0;

	for (uint64_t now = NOW; now < NOW + SECOND; now += 1000) {
		struct http_client fresh = numbered("2001:db8:", count);

		assert_true(may(wallet, CONCURRENCY_SUBMIT, now));
		if (!may(fresh, CONCURRENCY_QUESTION, now))
			continue;
		web_rates_charge_nodes(&rates, &fresh, WEB_QUESTION_US, now);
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
		{"127.0.0.1", "192.0.2.1:5678", "192.0.2.1"},
		{"127.0.0.1", "[2001:db8::1]:5678, 10.0.0.1:80", "2001:db8::1"},
		{"127.0.0.1", "[::1]:5678", "::1"},
		{"127.0.0.1", "[2001:db8::1]", "2001:db8::1"},
		{"127.0.0.1", "192.0.2.66, 192.0.2.1:65536", "127.0.0.1"},
		{"127.0.0.1", "192.0.2.66, client.example:80", "127.0.0.1"},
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
