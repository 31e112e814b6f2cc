/* wallet/commands/pair.c -- `pair`: reserve a take-off and its landing, both or
 * neither.
 */
#include "wallet/ledger/single.h"

#include <string.h>

#include "clock/clock.h"

enum { TRIES = 8 };

static const struct setting own[] = {
	{"port", "NAME", "port of the take-off", NULL, true},
	{"pad", "NAME",
		"pad of the take-off (default: the pad of the aircraft's last "
		"landing, or a free pad)"},
	{"from", "TIME",
		"start of the take-off's window: +10m (default) or "
		"2026-01-31T08:30:00Z",
		"+10m"},
	{"to-port", "NAME", "port of the landing", NULL, true},
	{"to-pad", "NAME",
		"pad of the landing (default: the pad of the aircraft's next "
		"take-off, or a free pad)"},
	{"arrive", "TIME",
		"start of the landing's window; at least 60s after --from",
		NULL, true},
	{"for", "DURATION", "length of each window, up to 24h (default: 5m)",
		"5m"},
	{"aircraft", "SERIAL",
		"serial number of the aircraft (ASTM F3411); without it, the "
		"flight gets no clearance"},
	{"alternate", "PLACE",
		"PORT or PORT/PAD to land on if --to-pad is closed or taken by "
		"a reservation of a higher tier"},
	{"tier", "N",
		"priority tier from 0 (default) to 7, as granted by the "
		"authority; a higher tier displaces a lower tier",
		"0"},
	{"first-free", NULL,
		"if these times are taken, book the first free times after "
		"them"},
	SETTINGS_STOPS,
	SETTING_DRY_RUN,
	SETTINGS_PRICE,
	{0},
};

static void read_alternate(const struct wallet *wallet, struct plan_wish *wish)
{
	const char *text = wallet_text(wallet, "alternate");

	if (text == NULL || strchr(text, '/') == NULL) {
		planning_read_name(wallet, wish->alternate_port, "alternate");
		return;
	}

	struct wallet_place place = wallet_place(wallet, "alternate");
	memcpy(wish->alternate_port, place.port, sizeof(place.port));
	memcpy(wish->alternate_pad, place.pad, sizeof(place.pad));
}

static struct plan_wish read_wish(const struct wallet *wallet)
{
	const char *aircraft =
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	struct plan_wish wish = {.tier = (unsigned)options_number(
					 &wallet->options, "tier", 0, 7)};

	if (aircraft != NULL)
		snprintf(wish.aircraft, sizeof(wish.aircraft), "%s", aircraft);
	read_alternate(wallet, &wish);

	for (size_t i = 0; i < 2; i++) {
		struct plan_slot *half = &wish.halves[i];

		planning_read_name(
			wallet, half->port, i == 0 ? "port" : "to-port");
		planning_read_name(
			wallet, half->pad, i == 0 ? "pad" : "to-pad");
		half->start = wallet_start(wallet, i == 0 ? "from" : "arrive");
		half->length_ms = wallet_duration(wallet, "for");
	}
	return wish;
}

static int run_command(struct wallet *wallet)
{
	struct plan_wish wish = read_wish(wallet);
	struct single single = {
		{wallet, {PLAN_BOOK, &wish, 1}, .limits = quotes_read(wallet)}};
	struct plan_request *request = &single.planning.request;
	int code = EXIT_GRANTED;

	planning_read_stops(&single.planning);
	request->searches = options_flag(&wallet->options, "first-free");
	bool has_choice = single_has_choice(request);
	wallet_open(wallet,
		NEED_NODES | NEED_KEY | (has_choice ? NEED_EVALUATOR : 0u));

	/* Wallets that book at the same moment choose the same pad at first. */
	for (int i = 0; i < TRIES; i++) {
		code = single_book(&single, "--from --arrive --for");
		if (code != EXIT_GRANTED)
			break;
		single_send(&single);
		if (!has_choice || !single.may_retry ||
			strcmp(single.result.reason, "slot_taken") != 0)
			break;
		request->first_pad = (unsigned)(clock_random() % UINT16_MAX);
	}
	return single_finish(&single, code);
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
	.examples = "  perch-wallet pair --port haneda --pad A --from +10m \\\n"
		    "      --to-port kansai --to-pad B --arrive +70m \\\n"
		    "      --aircraft JA01XY",
	.settings = own,
	.granted = N_("both reserved"),
	.run = run_command,
};
