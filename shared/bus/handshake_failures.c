/* bus/handshake_failures.c -- see handshake_failures.h. */
#include "bus/handshake_failures.h"

#include <stdio.h>
#include <string.h>

static const char *const texts[] = {
	[FAILURE_CLIENT_KEY] = "its key is not enrolled here; enrol it, or "
			       "correct its settings",
	[FAILURE_SERVER_KEY] = "it expects another key of this server, or is "
			       "no client of Perch; correct its settings",
	[FAILURE_PLACES] = "too many clients without an enrolled key are "
			   "connected; it tries again",
	[FAILURE_CONNECTIONS] = "its key has too many connections. Let its "
				"program keep one",
	[FAILURE_FRAMES] = "it sends messages of many frames, as no node does. "
			   "If it is a node of this network, replace it",
};

void failures_outer_address(
	struct proxy *proxy, char address[FAILURE_ADDRESS_SIZE])
{
	char outer[PROXY_ADDRESS_SIZE] = "";

	if (proxy != NULL)
		proxy_client_address(proxy, proxy_client_id(address), outer);
	if (outer[0] != '\0')
		snprintf(address, FAILURE_ADDRESS_SIZE, "%s", outer);
}

void failures_add(struct handshake_failures *failures, struct proxy *proxy,
	struct view reported, enum failure_reason why)
{
	char address[FAILURE_ADDRESS_SIZE] = "";
	time_ms now = clock_monotonic();
	size_t free = FAILURES_LOGGED_MAX;

	if (reported.size >= sizeof(address))
		return;
	memcpy(address, reported.data, reported.size);
	failures_outer_address(proxy, address);
	for (size_t i = 0; i < FAILURES_LOGGED_MAX; i++) {
		if (failures->entries[i].until <= now)
			free = i;
		else if (failures->entries[i].why == why &&
			 strcmp(failures->entries[i].address, address) == 0)
			return;
	}
	if (free == FAILURES_LOGGED_MAX)
		return;
	snprintf(failures->entries[free].address, FAILURE_ADDRESS_SIZE, "%s",
		address);
	failures->entries[free].why = why;
	failures->entries[free].pending = true;
	failures->entries[free].until = now + FAILURE_REPEAT_MS;
}

bool failures_next_notice(
	struct handshake_failures *failures, char text[BUS_TEXT_SIZE])
{
	for (size_t i = 0; i < FAILURES_LOGGED_MAX; i++) {
		if (!failures->entries[i].pending)
			continue;
		failures->entries[i].pending = false;
		snprintf(text, BUS_TEXT_SIZE, "%s is refused: %s",
			failures->entries[i].address,
			texts[failures->entries[i].why]);
		return true;
	}
	return false;
}
