/* wallet/commands/verify.c -- `verify`: check a clearance without a network.
 *
 * The genesis file, the file GENESIS.members if nodes have changed, and the
 * local clock are enough.
 */
#include "wallet/print/clearance_file.h"

#include <stdio.h>
#include <string.h>

#include "base/text_file.h"

/* The text of a QR code has up to twice the bytes of a clearance file. */
enum { INPUT_MAX = 3 * PERCH_CLEARANCE_BYTES_MAX };

static const struct setting own[] = {
	{"at", "TIME",
		"check whether the clearance is valid at this time: +10m or "
		"2026-01-31T08:30:00Z (default: now)"},
	{"port", "NAME", "refuse a clearance for another port"},
	{"pad", "NAME", "refuse a clearance for another pad"},
	{"aircraft", "SERIAL", "refuse a clearance for another aircraft"},
	{"movement", "KIND",
		"refuse a clearance for another movement: departure or "
		"arrival"},
	{"reservation", NULL,
		"also accept a reservation that has no clearance; the result "
		"permits no take-off or landing"},
	{0},
};

static unsigned movement_of(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "movement");

	if (text == NULL)
		return 0;
	if (strcmp(text, "departure") == 0)
		return 1;
	if (strcmp(text, "arrival") == 0)
		return 2;
	wallet_refuse(wallet, "--movement", "expected departure or arrival");
}

/* True if the input is neither a clearance file, which begins with an array of
 * msgpack, nor text. Only the first character counts, because a file that was
 * read as text may have any bytes later. */
static bool has_wrong_encoding(struct view given)
{
	struct view start = view_of(given.data, 2);

	return given.size >= 2 && (given.data[0] & 0xf0) != 0x90 &&
	       !text_file_decode(&start);
}

static int run_command(struct wallet *wallet)
{
	uint8_t bytes[INPUT_MAX];
	static struct perch_network network;
	struct perch_expected expected;
	struct perch_clearance clearance;
	char why[PERCH_WHY_MAX];

	wallet_check_genesis(wallet);
	expected = (struct perch_expected){
		.port = wallet_text(wallet, "port"),
		.pad = wallet_text(wallet, "pad"),
		.aircraft = wallet_aircraft(
			wallet, wallet_text(wallet, "aircraft")),
		.movement = movement_of(wallet),
		.at = wallet_time(wallet, "at"),
		.reservation_will_do =
			options_flag(&wallet->options, "reservation"),
	};
	if (expected.at < 0)
		expected.at = perch_now();
	if (perch_genesis_read(wallet_text(wallet, "genesis"), &network, why) !=
		PERCH_OK) {
		fprintf(stderr, "%s: %s\n", wallet->program, why);
		return EXIT_USAGE;
	}
	wallet_select_chain(wallet, &network);
	perch_members_read(&network);
	/* A longer file fails the check all the same. */
	size_t size = wallet_read_file(
		wallet, wallet->options.args[0], bytes, INPUT_MAX);
	if (has_wrong_encoding(view_of(bytes, size)))
		wallet_refuse(
			wallet, wallet->options.args[0], TEXT_FILE_NOT_UTF8);
	enum perch_verdict verdict = perch_clearance_check(
		&network, bytes, size, &expected, &clearance);
	bool proved = verdict == PERCH_VERDICT_VALID ||
		      verdict >= PERCH_VERDICT_NOT_CLEARANCE;
	return clearance_print(
		wallet, verdict, proved ? &clearance : NULL, NULL, NULL);
}

const struct command command_verify = {
	.name = "verify",
	.group = GROUP_FLY,
	.summary = "verify a saved clearance without a network",
	.doc = "Verify a clearance offline. FILE is a file from `perch-wallet "
	       "clearance`, or the text that a QR reader or a phone returns "
	       "for its code. If FILE is -, read standard input. The clearance "
	       "is valid if enough nodes have signed its block, and the "
	       "present time (or --at) is within its validity period. An "
	       "offline check cannot detect that a clearance was revoked.",
	.words = "FILE",
	.examples =
		"  perch-wallet verify landing.clearance --genesis demo.zpl "
		"\\\n"
		"      --port haneda --pad A --aircraft JA001P\n"
		"  zbarimg -q --raw -Sdisable -Sqrcode.enable landing.png |\n"
		"      perch-wallet verify - --genesis demo.zpl",
	.settings = own,
	.run = run_command,
};
