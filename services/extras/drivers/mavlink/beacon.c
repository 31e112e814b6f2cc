/* drivers/mavlink/beacon.c -- see beacon.h.
 */
#include "beacon.h"

#include <stdlib.h>

#include "service/log.h"

static const char setting[] = "mavlink-beacon";

void beacon_open(struct beacon *beacon, const struct driver_setup *setup,
	uint8_t own, time_ms now)
{
	*beacon = (struct beacon){.opened_at = now};
	if (options_text(setup->options, setting) == NULL)
		return;

	beacon->system =
		(uint8_t)options_number(setup->options, setting, 1, 255);

	/* A router may pass one computer's heartbeats to its standby. */
	if (beacon->system == own)
		options_refuse(setup->options, setting,
			"is this controller's own system id; give the beacon a "
			"different system id");
}

bool beacon_is_silent(const struct beacon *beacon, time_ms now)
{
	return beacon->system != 0 &&
	       llabs(now - beacon->received_at) >= BEACON_SILENT_MS;
}

void beacon_poll(struct beacon *beacon, time_ms now)
{
	bool is_missed = beacon_is_silent(beacon, now) &&
			 llabs(now - beacon->opened_at) >= BEACON_SILENT_MS;

	if (is_missed && !beacon->is_missed)
		log_warn("mavlink",
			"no message from the beacon (system %u) or an aircraft "
			"has arrived for %d s, so the port is not ready. Check "
			"the radio, its router and the beacon",
			beacon->system, BEACON_SILENT_MS / 1000);
	if (!is_missed && beacon->is_missed)
		log_info("mavlink", "the radio works again");
	beacon->is_missed = is_missed;
}
