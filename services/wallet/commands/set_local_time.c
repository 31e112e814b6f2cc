/* wallet/commands/set_local_time.c -- `set-local-time`: set the clock that a
 * port's rules and prices use.
 *
 * Only the wallet reads the time zone database. It puts the offset and its next
 * changes on the ledger, so that all nodes have the same ones.
 */
#include "wallet/policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "config/duration.h"
#include "wallet/zone.h"

enum { DAY = 24 * 60 * 60, DAYS_AHEAD = 20 * 366 };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"zone", "ZONE",
		"time zone, like Asia/Tokyo or Europe/Berlin, or a fixed "
		"offset like +09:00",
		NULL, true},
	{0},
};

struct zone {
	unsigned offset;
	size_t count;
	struct perch_offset_change changes[PERCH_OFFSET_CHANGES_MAX];
};

static bool is_on_earth(int64_t minutes)
{
	return minutes >= -12 * 60 && minutes <= 14 * 60;
}

/* Read an offset like +09:00. */
static bool read_fixed(struct zone *out, const char *text)
{
	char moment[48];
	time_ms at;
	snprintf(moment, sizeof(moment), "1970-01-02T00:00:00%s", text);
	if ((text[0] != '+' && text[0] != '-') ||
		rfc3339_parse(moment, &at) != ERR_OK)
		return false;
	int64_t minutes = DAY / 60 - at / 60000;
	*out = (struct zone){.offset = (unsigned)(PERCH_OFFSET_UTC + minutes)};
	return is_on_earth(minutes);
}

static unsigned offset_at(time_t moment)
{
	struct tm here;
	return (unsigned)(PERCH_OFFSET_UTC +
			  localtime_r(&moment, &here)->tm_gmtoff / 60);
}

/* Find the offsets of the process's time zone, from the start of this day on.
 * So two keys of the authority that sign on one day sign the same. */
static void read_changes(struct zone *out)
{
	time_t day = (time_t)(perch_now() / 1000 / DAY * DAY);
	*out = (struct zone){.offset = offset_at(day)};
	for (int i = 0; i < DAYS_AHEAD && out->count < PERCH_OFFSET_CHANGES_MAX;
		i++, day += DAY) {
		time_t at = day;
		if (offset_at(day) == offset_at(day + DAY))
			continue;
		while (offset_at(at) == offset_at(day))
			at += 60;
		out->changes[out->count++] = (struct perch_offset_change){
			(int64_t)at * 1000, offset_at(at)};
	}
}

static bool read_zone(struct zone *out, const char *name)
{
	/* For POSIX, UTC+9 is nine hours west. Most people mean east. */
	if (strncmp(name, "UTC+", 4) == 0 || strncmp(name, "UTC-", 4) == 0 ||
		strncmp(name, "GMT+", 4) == 0 || strncmp(name, "GMT-", 4) == 0)
		return false;
	if (!zone_is_known(name))
		return read_fixed(out, name);

	char *own_zone = zone_enter(name);
	read_changes(out);
	zone_leave(own_zone);
	return is_on_earth((int64_t)out->offset - PERCH_OFFSET_UTC);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	static char granted[400];
	struct zone zone;
	char offset[16], last[32];

	if (!read_zone(&zone, wallet_text(wallet, "zone")))
		zone_refuse(wallet, "--zone", wallet_text(wallet, "zone"),
			"+09:00");

	if (perch_tx_set_local_time(tx, wallet_text(wallet, "port"),
		    zone.offset, zone.changes, zone.count) != PERCH_OK)
		wallet_refuse(wallet, "--port",
			"a name is 1 to 32 letters, digits, _ or -");

	int size = snprintf(granted, sizeof(granted),
		wallet_localize(wallet, "the port's local time is UTC%s"),
		policy_format_offset(offset, zone.offset));
	if (zone.count > 0)
		snprintf(granted + size, sizeof(granted) - (size_t)size,
			wallet_localize(wallet,
				", with its changes until %.10s; run this "
				"again before then, and if the law changes"),
			utc_format(last, zone.changes[zone.count - 1].at));

	wallet->granted = granted;
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	return EXIT_GRANTED;
}

const struct command command_set_local_time = {
	.name = "set-local-time",
	.group = GROUP_CONTROL,
	.summary = "set the time zone of a port's rules",
	.doc = "Set the local time that the rules and prices of a port use. "
	       "Without it, they use UTC. The ledger keeps the offset and its "
	       "next 16 changes: with summer time, that is 8 years. The port's "
	       "controller or the authority must sign this; only the authority "
	       "if it has set hours, a rule or a price there.",
	.examples =
		"  perch-wallet set-local-time --port haneda --zone Asia/Tokyo",
	.settings = own,
	.write_tx = write_tx,
};
