/* wallet/commands/reserve.c -- `reserve`: reserve a pad for a time window.
 * Without
 * --pad the first free pad is taken.
 */
#include "calls/free_pad.h"
#include "wallet/lookup.h"
#include "wallet/quote.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

#include <perch/details.h>

enum { TRIES = 5 };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad (default: the first free one)"},
	{"from", "TIME",
		"start of the window: now, +10m, 21:00 or 2026-01-31T08:30:00Z "
		"(default: +1m)",
		"+1m"},
	{"for", "DURATION", "length of the window, up to 24h (default: 5m)",
		"5m"},
	{"aircraft", "SERIAL", "serial number of the aircraft (ASTM F3411)"},
	{"movement", "KIND",
		"departure or arrival (default: either; a port's rules may "
		"need it)"},
	{"alternate", "PLACE",
		"PORT/PAD to move to if this pad is closed or taken by a "
		"reservation of a higher tier"},
	{"tier", "N",
		"priority tier from 0 (default) to 7, as granted by the "
		"authority; a higher tier displaces a lower tier",
		"0"},
	{"details", "TEXT",
		"private text of up to 111 bytes, which only the keys given as "
		"--reader can decrypt"},
	{"reader", "KEY...",
		"public key that can decrypt --details; may be given up to 3 "
		"times"},
	{"queue", NULL, "join the waiting list if the pad is taken"},
	SETTING_DRY_RUN,
	SETTINGS_PRICE,
	{0},
};

/* Encrypt --details for the keys of --reader, and add the result to the
 * request. The result stays in static buffers. */
static void encrypt_details(struct wallet *wallet, struct perch_reserve *want)
{
	static uint8_t encrypted[PERCH_SEALED_MAX];
	static struct perch_hash commitment;
	struct perch_key readers[PERCH_READERS_MAX];
	const char *text = wallet_text(wallet, "details");
	const char *at = wallet_text(wallet, "reader");
	size_t count = 0, size = 0;

	if (text == NULL)
		return;
	while (at != NULL && *at != '\0' && count < PERCH_READERS_MAX) {
		char hex[65] = "";

		size = strcspn(at, " ");
		if (size == 64)
			memcpy(hex, at, size);
		if (perch_unhex(&readers[count++], 32, hex) != PERCH_OK)
			wallet_refuse(
				wallet, "--reader", "a key is 64 hex digits");
		at += size + (at[size] == ' ');
	}
	if ((at != NULL && *at != '\0') ||
		perch_details_seal(text, readers, count, encrypted, &size,
			&commitment) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--reader",
			"--details needs 1 to 3 readers; give a valid public "
			"key for each");
	}
	want->commitment = &commitment;
	want->sealed = (struct perch_bytes){encrypted, size};
}

/* Print the requested slot after a refusal, to compare with the free slots. */
static void print_requested(
	const struct wallet *wallet, const struct perch_reserve *want)
{
	char text[160];

	printf("  %s %s %s\n", wallet_localize(wallet, "asked for:"),
		want->port,
		wallet_format_slot(text, want->pad, want->start, want->end));
}

/* Make the transaction, or exit with an explanation. */
static void make_tx(const struct wallet *wallet,
	const struct perch_reserve *want, struct perch_tx *tx)
{
	perch_tx_start(tx, PERCH_ALL);
	if (perch_tx_reserve(tx, want) != PERCH_OK)
		wallet_refuse_values(wallet, "--from --for");
}

/* Make the transaction for a free pad, the one at *pick or a later one: a rule
 * of the port can refuse one pad and permit the next. If it refuses all, take
 * the first. Return as lookup_pad does. */
static int choose_pad(struct wallet *wallet, struct perch_reserve *want,
	unsigned *pick, bool *is_free, struct perch_tx *tx)
{
	static char pad[PERCH_NAME_MAX + 1];
	char first[PERCH_NAME_MAX + 1] = "";
	bool has_rules = port_has_rules(wallet_call(wallet), want->port);

	want->pad = pad;
	for (unsigned i = 0;; i++, (*pick)++) {
		int code = lookup_pad(wallet, want->port, want->start,
			want->end, *pick, pad, is_free);
		if (code != EXIT_GRANTED)
			return code;

		make_tx(wallet, want, tx);
		if (!has_rules || i == PERCH_PADS_MAX ||
			strcmp(pad, first) == 0 ||
			strcmp(wallet_simulate(wallet, tx).reason,
				"port_rule") != 0)
			return EXIT_GRANTED;
		if (i == 0)
			memcpy(first, pad, sizeof(first));
	}
}

/* Reserve a pad that is free now. If somebody else is faster, try the next
 * one. */
static int reserve_any(struct wallet *wallet, struct perch_reserve *want)
{
	struct perch_tx tx;
	struct result result;
	struct quotes quotes = quotes_read(wallet);
	unsigned pick = 0;
	bool is_free;

	wallet_await_evaluator(wallet);
	for (unsigned i = 0; i < TRIES; i++, pick++) {
		int code = choose_pad(wallet, want, &pick, &is_free, &tx);
		if (code != EXIT_GRANTED)
			return wallet_close(wallet, code);
		result = quotes_send(wallet, &quotes, &tx);
		if (!is_free || strcmp(result.reason, "slot_taken") != 0)
			break;
	}
	int code = wallet_finish(wallet, &tx, &result);
	if (code == EXIT_REFUSED && !wallet->json)
		print_requested(wallet, want);
	return code;
}

static unsigned read_movement(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "movement");
	if (text != NULL && strcmp(text, "departure") != 0 &&
		strcmp(text, "arrival") != 0)
		wallet_refuse(
			wallet, "--movement", "expected departure or arrival");
	return text == NULL     ? PERCH_ANY
	       : text[0] == 'd' ? PERCH_DEPARTURE
				: PERCH_ARRIVAL;
}

static int run_command(struct wallet *wallet)
{
	struct perch_reserve want = {0};
	struct wallet_place alternate;
	struct perch_tx tx;

	want.port = wallet_text(wallet, "port");
	want.pad = wallet_text(wallet, "pad");
	want.aircraft =
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	want.movement = read_movement(wallet);
	want.wait = options_flag(&wallet->options, "queue");
	want.tier = (unsigned)options_number(&wallet->options, "tier", 0, 7);
	alternate = wallet_place(wallet, "alternate");
	encrypt_details(wallet, &want);
	want.alternate_port = alternate.port;
	want.alternate_pad = alternate.pad;
	want.start = wallet_start(wallet, "from");
	want.end = want.start + wallet_duration(wallet, "for");
	wallet_open(wallet,
		NEED_NODES | NEED_KEY |
			(want.pad == NULL ? (unsigned)NEED_EVALUATOR : 0));
	if (want.pad == NULL)
		return reserve_any(wallet, &want);
	make_tx(wallet, &want, &tx);
	int code = quotes_submit(wallet, &tx);
	if (code == EXIT_REFUSED && !wallet->json)
		print_requested(wallet, &want);
	return code;
}

const struct command command_reserve = {
	.name = "reserve",
	.group = GROUP_RESERVE,
	.summary = "reserve a pad for a time window",
	.doc = "Reserve a pad of a port for a time window. If the pad is "
	       "taken, the command lists the conflicting reservations and the "
	       "next free slots.",
	.examples = "  perch-wallet reserve --port haneda --pad A --from +10m "
		    "--for 5m\n"
		    "  perch-wallet reserve --port haneda --from "
		    "2026-01-31T08:30:00Z \\\n"
		    "      --aircraft JA01XY",
	.settings = own,
	.granted = N_("reserved"),
	.run = run_command,
};
