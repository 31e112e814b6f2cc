/* bus/handshake_failures.c -- see handshake_failures.h. */
#include "bus/handshake_failures.h"

#include <stdio.h>

static const char *const texts[] = {
	[FAILURE_CLIENT_KEY] = "its key is not enrolled in this network; enrol "
			       "the key, or correct the client's settings",
	[FAILURE_SERVER_KEY] =
		"it expects another key of this server, or is not a Perch "
		"client; correct the client's settings",
	[FAILURE_NO_CURVE] = "it does not use CURVE, or closed after the "
			     "greeting; set CURVE_SERVERKEY and a key pair on "
			     "its socket (schemas/protocol.md, section 3)",
	[FAILURE_PLACES] =
		"too many clients without an enrolled key are connected; enrol "
		"this client's key, or let the client retry",
	[FAILURE_CONNECTIONS] = "its key has too many connections. Make the "
				"client reuse one connection",
	[FAILURE_FULL] = "this server has reached its connection limit; raise "
			 "its LimitNOFILE to 262144, or add a server",
	[FAILURE_FRAMES] =
		"it sends messages of many frames, which a correct node never "
		"does. If it is a node of this network, replace it",
};

void failures_add(struct handshake_failures *failures, struct ip address,
	enum failure_reason why)
{
	const struct ip site = ip_network(address, IP_SITE);
	time_ms now = clock_monotonic();
	size_t free = FAILURES_LOGGED_MAX, same_site = 0;

	for (size_t i = 0; i < FAILURES_LOGGED_MAX; i++) {
		struct ip other = failures->entries[i].address;
		if (failures->entries[i].until <= now)
			free = i;
		else if (failures->entries[i].why == why &&
			 ip_equal(other, address))
			return;
		else
			same_site += ip_equal(ip_network(other, IP_SITE), site);
	}
	if (free == FAILURES_LOGGED_MAX || same_site >= FAILURES_PER_SITE_MAX)
		return;

	failures->entries[free].address = address;
	failures->entries[free].why = why;
	failures->entries[free].pending = true;
	failures->entries[free].until = now + FAILURE_REPEAT_MS;
}

void failures_move(
	struct handshake_failures *to, struct handshake_failures *from)
{
	for (size_t i = 0; i < FAILURES_LOGGED_MAX; i++) {
		if (from->entries[i].pending)
			failures_add(to, from->entries[i].address,
				from->entries[i].why);
		from->entries[i].pending = false;
	}
}

bool failures_next_notice(
	struct handshake_failures *failures, char text[BUS_TEXT_SIZE])
{
	char address[IP_TEXT_SIZE];

	for (size_t i = 0; i < FAILURES_LOGGED_MAX; i++) {
		if (!failures->entries[i].pending)
			continue;
		failures->entries[i].pending = false;
		snprintf(text, BUS_TEXT_SIZE, "%s is refused: %s",
			ip_print(address, failures->entries[i].address),
			texts[failures->entries[i].why]);
		return true;
	}
	return false;
}
