/* wallet/commands/set_local_time.c -- `set-local-time`: set the clock that a
 * port's rules and prices use.
 *
 * Only the wallet reads the time zone database. It puts the offset and its next
 * changes on the ledger, so that all nodes have the same ones.
 */
#include "wallet/policy.h"

#include <stdio.h>

#include "config/duration.h"
#include "wallet/location.h"
#include "wallet/zone.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"zone", "ZONE",
		"time zone, like Asia/Tokyo or Europe/Berlin, or a fixed "
		"offset like +09:00",
		NULL, true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	static char granted[400];
	struct zone zone;
	char offset[16], last[32];

	if (!zone_read(&zone, wallet_text(wallet, "zone")))
		zone_refuse(wallet, "--zone", wallet_text(wallet, "zone"),
			"+09:00");

	if (perch_tx_set_local_time(tx, wallet_text(wallet, "port"),
		    zone.offset, zone.changes, zone.count) != PERCH_OK)
		wallet_refuse_values(wallet, "--port");

	int size = snprintf(granted, sizeof(granted),
		wallet_localize(wallet, "the port's local time is UTC%s"),
		policy_format_offset(offset, zone.offset));
	if (zone.count > 0)
		snprintf(granted + size, sizeof(granted) - (size_t)size,
			wallet_localize(wallet,
				", including its clock changes until %.10s; "
				"run this command again before that date, and "
				"whenever the time zone's rules change"),
			utc_format(last, zone.changes[zone.count - 1].at));

	wallet->granted = granted;
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	location_check_offset(wallet, wallet_text(wallet, "port"), zone.offset);
	return wallet_check_signal(wallet);
}

const struct command command_set_local_time = {
	.name = "set-local-time",
	.group = GROUP_CONTROL,
	.summary = "set the time zone of a port's rules",
	.doc = "Set the local time that the rules and prices of a port use. By "
	       "default, they use UTC. The ledger stores the UTC offset and "
	       "its next 16 changes, which cover 8 years in a zone with "
	       "daylight-saving time. The port's controller or the authority "
	       "must sign this. If the authority has set hours, a rule or a "
	       "price at the port, only the authority can sign it.",
	.examples = "  perch-wallet set-local-time --port haneda --zone "
		    "Asia/Tokyo \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.write_tx = write_tx,
};
