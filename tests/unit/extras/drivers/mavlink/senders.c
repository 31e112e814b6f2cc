/* tests/unit/extras/drivers/mavlink/senders.c -- which messages count if
 * several senders use the system id of one aircraft, or repeat its signed
 * messages. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "drivers/mavlink/senders.h"
#include "support/ips.h"

enum { SECOND = 1000, MINUTE = 60000 };

static struct senders senders;
static time_ms now;

static void set_up(void)
{
	senders = (struct senders){0};
	now = 1797901323456; /* 2026-12-22 */
}

AROUND_EACH(set_up, NULL);

static union socket_address address_at(const char *text, uint16_t port)
{
	return socket_address_of(ip_of(text), port);
}

static union socket_address address(uint16_t port)
{
	return address_at("192.0.2.1", port);
}

static enum claim send_from(uint16_t port)
{
	const struct mavlink_frame frame = {.version = 2};
	const union socket_address from = address(port);

	return senders_check(&senders, &frame, &from, now, false);
}

static enum claim send_signed(uint8_t link, time_ms signed_at)
{
	const struct mavlink_frame frame = {.version = 2,
		.is_signed = true,
		.link = link,
		.stamp = mavlink_stamp(signed_at)};
	const union socket_address from = address(1);

	return senders_check(&senders, &frame, &from, now, true);
}

/* Return whether a message from `second` counts after one from `first`. */
static enum claim after(union socket_address first, union socket_address second)
{
	const struct mavlink_frame frame = {.version = 2};

	set_up();
	assert_int_equal(senders_check(&senders, &frame, &first, now, false),
		CLAIM_VALID);
	return senders_check(&senders, &frame, &second, now, false);
}

TEST(each_bit_of_an_ipv6_address_counts)
{
	const union socket_address own = address_at("2001:db8::1", 1);

	assert_int_equal(after(own, own), CLAIM_VALID);
	assert_int_equal(
		after(own, address_at("2001:db8::1", 2)), CLAIM_DISPUTED);
	for (size_t bit = 0; bit < 128; bit++) {
		union socket_address other = own;

		other.v6.sin6_addr.s6_addr[bit / 8] ^= (uint8_t)(1 << bit % 8);
		assert_int_equal(after(own, other), CLAIM_DISPUTED);
	}
}

TEST(a_link_local_address_counts_with_its_interface)
{
	union socket_address own = address_at("fe80::1", 1), other = own;

	own.v6.sin6_scope_id = 2;
	other.v6.sin6_scope_id = 3;
	assert_int_equal(after(own, own), CLAIM_VALID);
	assert_int_equal(after(own, other), CLAIM_DISPUTED);
}

TEST(only_a_mapped_address_equals_one_of_ipv4)
{
	union socket_address mapped = address_at("::192.0.2.1", 1);

	assert_int_equal(after(address(1), mapped), CLAIM_DISPUTED);
	assert_int_equal(after(address(1), address_at("64:ff9b::192.0.2.1", 1)),
		CLAIM_DISPUTED);
	mapped.v6.sin6_addr.s6_addr[10] = mapped.v6.sin6_addr.s6_addr[11] =
		0xff;
	assert_int_equal(after(address(1), mapped), CLAIM_VALID);
}

/* Two or three senders take turns. None of them counts until the others have
 * been silent. */
TEST(several_senders)
{
	for (uint16_t count = 2; count <= 3; count++) {
		set_up();
		assert_int_equal(send_from(1), CLAIM_VALID);
		for (int i = 1; i < 100; i++) {
			now += SECOND;
			assert_int_equal(send_from((uint16_t)(1 + i % count)),
				CLAIM_DISPUTED);
		}
		for (int i = 0; i < 2; i++) {
			now += SECOND;
			assert_int_equal(send_from(9), CLAIM_DISPUTED);
		}
		now += SECOND;
		assert_int_equal(send_from(9), CLAIM_VALID);
	}
}

TEST(one_sender)
{
	for (int i = 0; i < 100; i++) {
		now += i * SECOND;
		assert_int_equal(send_from(1), CLAIM_VALID);
	}
}

TEST(repeated_signatures)
{
	assert_int_equal(send_signed(0, now), CLAIM_VALID);
	assert_int_equal(send_signed(0, now), CLAIM_REPEATED);
	assert_int_equal(send_signed(0, now - 1), CLAIM_REPEATED);
	assert_int_equal(send_signed(0, now + 1), CLAIM_VALID);
	/* Another link of the same aircraft has its own order. */
	assert_int_equal(send_signed(255, now - SECOND), CLAIM_VALID);
	assert_int_equal(send_signed(255, now - SECOND), CLAIM_REPEATED);
}

/* A signature is at most a minute old, by our clock and by that of the
 * aircraft, which may be ahead. */
TEST(late_signatures)
{
	assert_int_equal(send_signed(0, now - MINUTE - 1), CLAIM_LATE);
	assert_int_equal(send_signed(0, now - MINUTE), CLAIM_VALID);
	assert_int_equal(send_signed(1, now + 10 * MINUTE), CLAIM_VALID);
	assert_int_equal(send_signed(1, now + 9 * MINUTE - 1), CLAIM_LATE);
}

TEST(another_link_may_lag_by_two_seconds)
{
	assert_int_equal(send_signed(1, now), CLAIM_VALID);
	assert_int_equal(send_signed(0, now - 2 * SECOND - 1), CLAIM_LATE);
	assert_int_equal(send_signed(0, now - 2 * SECOND), CLAIM_VALID);
}

/* The slow link has a delay of 5 s. The fast one fails after 10 s. */
TEST(a_slow_link_takes_over_when_it_has_news)
{
	for (int i = 0; i < 20; i++) {
		now += SECOND;
		if (i <= 10)
			assert_int_equal(send_signed(0, now), CLAIM_VALID);
		assert_int_equal(send_signed(1, now - 5 * SECOND),
			i < 13 ? CLAIM_LATE : CLAIM_VALID);
	}
}

/* Messages that do not count dispute nothing. */
TEST(unsigned_messages)
{
	const struct mavlink_frame frame = {.version = 2};
	const union socket_address from = address(2);

	for (int i = 0; i < 10; i++) {
		now += SECOND;
		assert_int_equal(send_signed(0, now), CLAIM_VALID);
		assert_int_equal(
			senders_check(&senders, &frame, &from, now, true),
			CLAIM_UNSIGNED);
	}
}

/* A fault that goes on is new only once. */
TEST(new_faults)
{
	for (int i = 0; i < 1000; i++) {
		assert_int_equal(
			senders_is_new_fault(&senders, CLAIM_DISPUTED, now),
			i == 0);
		now += SECOND;
	}
	assert_true(senders_is_new_fault(&senders, CLAIM_UNSIGNED, now));
	now += 2 * MINUTE;
	assert_true(senders_is_new_fault(&senders, CLAIM_DISPUTED, now));
}

/* Old signatures are a fault only if they outlast our greetings. */
TEST(lasting_old_signatures)
{
	for (int i = 0; i < 100; i++) {
		assert_int_equal(
			senders_is_new_fault(&senders, CLAIM_LATE, now),
			i * SECOND == SENDERS_SILENT_MS);
		now += SECOND;
	}
}

TEST(only_lasting_repeated_times_are_a_fault)
{
	for (int i = 0; i < 10; i++) {
		assert_false(
			senders_is_new_fault(&senders, CLAIM_REPEATED, now));
		now += 10 * SECOND;
	}
	for (int i = 0; i < 10; i++) {
		assert_int_equal(
			senders_is_new_fault(&senders, CLAIM_REPEATED, now),
			i * SECOND == SENDERS_SILENT_MS);
		now += SECOND;
	}
}

/* An aircraft gets the right key, and soon afterwards another one. */
TEST(a_fault_after_its_fix)
{
	assert_true(senders_is_new_fault(&senders, CLAIM_UNSIGNED, now));
	now += SECOND;
	assert_int_equal(send_signed(0, now), CLAIM_VALID);
	assert_true(senders_is_new_fault(&senders, CLAIM_UNSIGNED, now));

	now += SECOND;
	assert_int_equal(send_signed(0, now), CLAIM_VALID);
	assert_false(senders_is_new_fault(&senders, CLAIM_UNSIGNED, now));
}

static bool may_greet(uint16_t port)
{
	const union socket_address to = address(port);

	return senders_may_greet(&senders, &to, now);
}

/* A flood of unsigned messages gets a few signed frames a second, and none
 * while the aircraft itself sends. */
TEST(greetings_are_rare)
{
	for (uint16_t port = 1; port <= 2 * SENDERS_GREETED_MAX; port++) {
		assert_int_equal(may_greet(port), port <= SENDERS_GREETED_MAX);
		assert_false(may_greet(port));
	}
	now += SECOND;
	assert_true(may_greet(1));

	assert_int_equal(send_signed(0, now), CLAIM_VALID);
	assert_false(may_greet(2));
	now += SENDERS_SILENT_MS;
	assert_true(may_greet(2));
}
