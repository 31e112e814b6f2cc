/* wallet/commands/key.c -- `key`: create a key file, or print the public key of
 * one.
 */
#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>

#include "crypto/crypto.h"

static const struct setting own[] = {
	{"out", "FILE", "with `key new`: the key file to create"},
	{0},
};

static void print_key(const struct wallet *wallet, const struct perch_key *key,
	const char *path)
{
	char hex[65];
	struct key identity;
	uint8_t curve[32];
	struct json json;

	perch_hex(hex, key, sizeof(*key));
	memcpy(identity.bytes, key->bytes, sizeof(identity.bytes));
	if (!wallet->json) {
		printf("%s %s\n%s %s\n", wallet_localize(wallet, "key "), hex,
			wallet_localize(wallet, "file"), path);
		return;
	}
	json = wallet_json();
	json_text(&json, "key", hex);
	if (curve_from_key(curve, &identity) == ERR_OK)
		json_hex(&json, "curve", view_of(curve, sizeof(curve)));
	json_text(&json, "file", path);
	wallet_json_print(&json);
}

static int run_command(struct wallet *wallet)
{
	struct perch_key key;
	uint8_t seed[32];
	char why[PERCH_WHY_MAX];
	const char *path = NULL;
	bool is_new;

	is_new = strcmp(wallet->options.args[0], "new") == 0;
	if (!is_new && strcmp(wallet->options.args[0], "show") != 0)
		wallet_refuse(wallet, wallet->options.args[0],
			"use `key new` or `key show`");
	if (wallet->options.arg_count == 2)
		path = wallet->options.args[1];
	if (path == NULL && is_new)
		path = wallet_text(wallet, "out");
	if (path == NULL)
		path = wallet_text(wallet, "key");
	if (path == NULL)
		wallet_refuse(wallet, is_new ? "--out" : "--key",
			"missing; give the path of the key file");
	if (!is_new) {
		wallet_seed(wallet, path, seed);
		key = perch_key_of(seed);
		explicit_bzero(seed, sizeof(seed));
	} else if (perch_key_new(path, wallet_passphrase(wallet), &key, why) !=
		   PERCH_OK) {
		fprintf(stderr, "%s: %s\n", wallet->program, why);
		return EXIT_USAGE;
	}
	print_key(wallet, &key, path);
	return EXIT_GRANTED;
}

/* The default settings have the path and the passphrase of another key. */
static bool is_about_other_key(const struct wallet *wallet)
{
	const struct options *options = &wallet->options;

	return options->arg_count != 1 ||
	       strcmp(options->args[0], "show") != 0 ||
	       options_was_given(options, "key");
}

const struct command command_key = {
	.name = "key",
	.group = GROUP_KEYS,
	.summary = "create a key file, or print its public key",
	.doc = "new: create a key file. show: print the public key of a key "
	       "file; by default, of the key in the wallet's settings.\n"
	       "The authority enrols the public key. The file contains the "
	       "secret signing key, so keep the file safe.",
	.words = "new|show [FILE]",
	.examples = "  perch-wallet key new --out alice.key\n"
		    "  perch-wallet key new alice.key --passphrase-file "
		    "secret\n"
		    "  perch-wallet key show --key alice.key --json",
	.settings = own,
	.ignores_default_config = is_about_other_key,
	.run = run_command,
};
