/* wallet/commands/pair.c -- `pair`: reserve a take-off and its landing, both or
 * neither.
 */
#include "wallet/quote.h"
#include "wallet/turnaround.h"

static const struct setting own[] = {
	{"port", "NAME", "port of the take-off", NULL, true},
	{"pad", "NAME",
		"pad of the take-off (default: that of the aircraft's last "
		"landing, or a free one)"},
	{"from", "TIME",
		"start of the take-off's window: +10m (default) or "
		"2026-01-31T08:30:00Z",
		"+10m"},
	{"to-port", "NAME", "port of the landing", NULL, true},
	{"to-pad", "NAME",
		"pad of the landing (default: that of the aircraft's next "
		"take-off, or a free one)"},
	{"arrive", "TIME",
		"start of the landing's window; the earliest is 60s after "
		"--from",
		NULL, true},
	{"for", "DURATION", "length of each window, up to 24h (default: 5m)",
		"5m"},
	{"aircraft", "SERIAL",
		"serial number of the aircraft (ASTM F3411); without it, a "
		"pair gets no clearance"},
	{"alternate", "PLACE",
		"PORT/PAD to land on if --to-pad is closed or taken by a "
		"higher tier"},
	{"tier", "N",
		"priority tier from 0 (default) to 7, as granted by the "
		"authority; a higher tier displaces a lower tier",
		"0"},
	SETTING_CARRIED_AWAY,
	SETTING_DRY_RUN,
	SETTINGS_PRICE,
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_reserve departure = {0}, arrival = {0};
	struct wallet_place alternate;
	int64_t duration = wallet_duration(wallet, "for");

	departure.port = wallet_text(wallet, "port");
	departure.pad = wallet_text(wallet, "pad");
	departure.aircraft =
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	departure.start = wallet_time(wallet, "from");
	departure.end = departure.start + duration;
	arrival.port = wallet_text(wallet, "to-port");
	arrival.pad = wallet_text(wallet, "to-pad");
	arrival.aircraft = departure.aircraft;
	departure.tier = arrival.tier =
		(unsigned)options_number(&wallet->options, "tier", 0, 7);
	alternate = wallet_place(wallet, "alternate");
	arrival.alternate_port = alternate.port;
	arrival.alternate_pad = alternate.pad;
	arrival.start = wallet_time(wallet, "arrive");
	arrival.end = arrival.start + duration;

	struct planned_flight flight = {.halves = {departure, arrival}};
	bool has_pads = departure.pad != NULL && arrival.pad != NULL;
	wallet_open(wallet,
		NEED_NODES | NEED_KEY | (has_pads ? 0u : NEED_EVALUATOR));
	turnaround_find(wallet, &flight);
	return turnaround_book(wallet, tx, &flight);
}

const struct command command_pair = {
	.name = "pair",
	.group = GROUP_RESERVE,
	.summary = "reserve a take-off and its landing together",
	.doc = "Reserve a take-off and its landing together: both are granted, "
	       "or neither. Cancelling one of them later cancels both. The "
	       "aircraft's next leg starts on the pad of the aircraft's last "
	       "landing, and that pad is booked for the turnaround between the "
	       "legs.",
	.examples = "  perch-wallet pair --port haneda --pad A --from +10m "
		    "\\\n"
		    "      --to-port kansai --to-pad B --arrive +70m \\\n"
		    "      --aircraft JA01XY --config alice.conf",
	.settings = own,
	.granted = N_("both reserved"),
	.submit = turnaround_submit,
	.write_tx = write_tx,
};
