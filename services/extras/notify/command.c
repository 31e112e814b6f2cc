/* notify/command.c -- `notify`: send a message for each event that a
 * dispatcher or a port's owner must know. This file reads the settings, and
 * notify/notifier.h does the rest.
 */
#include "command.h"

#include "wallet/wallet.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "config/secret.h"
#include "service/log.h"
#include "service/process.h"
#include "wallet/names.h"
#include "notify/notifier.h"
#include "wire/wire.h"

enum { ADDRESS_BYTES_MAX = 600 };

static const struct setting own[] = {
	{"company", "NAME", "send the messages for this operator"},
	{"port", "NAME", "send the messages for the owner of this port"},
	{"data", "DIR",
		"folder for the undelivered messages and a copy of the "
		"ledger's state",
		NULL, true},
	{"receiver", "COMMAND",
		"run this command for each message, without a shell. Its "
		"standard input is the message's text and link, or with --json "
		"one JSON object. The word {title} in the command is replaced "
		"by the message's title. Exit code 0 means that the message "
		"was delivered"},
	{"webhook", "URL",
		"POST each message as JSON to this address, with curl. A 2xx "
		"status means that the message was delivered"},
	{"desk", "URL",
		"address of the booking desk, which is used for the links in "
		"messages, like https://perch.example.com/desk/"},
	{"waits", "DURATION",
		"report an aircraft that has waited this long for a clearance "
		"(default: 2m)",
		"2m"},
	{"lost-after", "DURATION",
		"report the ledger as unreachable when this program has had no "
		"confirmed current state for this long (default: 60s)",
		"60s"},
	{"skip", "ID",
		"drop the message with this id, for example because the "
		"receiver refuses it"},
	{0},
};

static const char *read_address(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);

	if (text != NULL && ((strncmp(text, "https://", 8) != 0 &&
				     strncmp(text, "http://", 7) != 0) ||
				    strlen(text) > ADDRESS_BYTES_MAX ||
				    strpbrk(text, " #") != NULL ||
				    !text_is_plain(view_text(text))))
		wallet_refuse_option(wallet, name,
			N_("expected an address that begins with https:// or "
			   "http://, without spaces and without #"));
	return text;
}

/* A webhook's address is a secret, and can contain a password. */
static const char *read_webhook(const struct wallet *wallet)
{
	const char *url = read_address(wallet, "webhook"), *why;

	if (url == NULL)
		return NULL;
	const char *host = strstr(url, "://") + 3;
	if (host[strcspn(host, "@/?")] == '@' && !secret_may_send(url))
		wallet_refuse_option(wallet, "webhook",
			N_("http:// would send the password to another machine "
			   "unencrypted; use https://"));
	if (!options_was_given(&wallet->options, "webhook") &&
		(why = secret_check_file(wallet->options.config)) != NULL)
		wallet_refuse_option(wallet, "webhook", why);
	return url;
}

static void read_settings(
	struct notifier *notifier, const struct wallet *wallet)
{
	const char *company = wallet_text(wallet, "company");
	const char *port = wallet_text(wallet, "port");

	if ((company == NULL) == (port == NULL))
		wallet_refuse(wallet, "--company --port",
			"give only one of these two options");
	notifier->options = (struct message_options){
		.reader = port != NULL ? port : company,
		.is_port = port != NULL,
		.is_japanese = wallet->japanese,
		.desk = read_address(wallet, "desk"),
	};
	if (strlen(notifier->options.reader) > PERCH_NAME_MAX)
		wallet_refuse_value(wallet, port != NULL ? "port" : "company",
			N_("the ledger has no such operator or port; give its "
			   "unique name, not its display name"));

	notifier->courier = (struct courier){
		.program = wallet_text(wallet, "receiver"),
		.webhook = read_webhook(wallet),
		.settings = options_was_given(&wallet->options, "receiver")
				    ? NULL
				    : wallet->options.config,
		.skipped = wallet_text(wallet, "skip"),
		.is_json = wallet->json,
		.is_japanese = wallet->japanese,
	};
	if (notifier->courier.program != NULL &&
		notifier->courier.webhook != NULL)
		wallet_refuse(wallet, "--receiver --webhook",
			"give only one of these two options");

	notifier->news.waits_ms = wallet_duration(wallet, "waits");
	notifier->lost_after_ms = wallet_duration(wallet, "lost-after");
	if (notifier->lost_after_ms < NOTIFIER_CURRENT_MS)
		wallet_refuse_value(
			wallet, "lost-after", N_("expected 5s or more"));
}

static void open_outbox(struct notifier *notifier, const struct wallet *wallet)
{
	char owner[sizeof(notifier->outbox.owner)], network[17], why[200];

	snprintf(owner, sizeof(owner), "%s %s in network %s, chain %u",
		notifier->options.is_port ? "port" : "company",
		notifier->options.reader,
		hex_encode(network, view_of(&notifier->genesis->network, 8)),
		wallet->network->chain);

	enum err err =
		outbox_open(&notifier->outbox, wallet_text(wallet, "data"),
			owner, &notifier->news.memory, why);
	/* These can pass, and systemd restarts no unit after EXIT_USAGE. */
	if (err == ERR_IO || err == ERR_IN_USE) {
		fprintf(stderr, "%s: --data: %s\n", wallet->program, why);
		exit(EXIT_FAILURE);
	}
	if (err != ERR_OK)
		wallet_refuse(wallet, "--data", why);
	if (why[0] != '\0')
		log_warn("notify", "%s", why);
}

/* Give the reader's name the letter case that it has on the ledger. */
static void correct_reader(struct notifier *notifier, struct wallet *wallet)
{
	static char company[NEWS_NAME_SIZE];
	const char *typed = notifier->options.reader;
	struct record_party party;

	if (notifier->options.is_port) {
		(void)names_correct(wallet);
		snprintf(notifier->news.port, NEWS_NAME_SIZE, "%s", typed);
		return;
	}

	for (size_t i = 0; i < notifier->genesis->party_count; i++) {
		if (view_equal(notifier->genesis->parties[i].name,
			    view_text(typed)))
			return;
	}
	if (names_find_party(wallet, typed, &party)) {
		memcpy(company, party.name.data, party.name.size);
		notifier->options.reader = company;
	}
}

static int run_command(struct wallet *wallet)
{
	static struct notifier notifier;

	read_settings(&notifier, wallet);
	int signals = signals_open_service();
	log_start(LOG_LEVEL_INFO, false);
	wallet_open(wallet, NEED_NODES);
	perch_wake_on(wallet->client, signals);
	unsetenv("PERCH_PASSPHRASE"); /* the receiver's program needs none */

	notifier.client = wallet->client;
	notifier.genesis = names_genesis(wallet);
	if (notifier.genesis == NULL)
		wallet_refuse_option(wallet, "genesis",
			N_("cannot read the genesis a second time; give a "
			   "file, not a pipe"));
	correct_reader(&notifier, wallet);
	open_outbox(&notifier, wallet);
	systemd_ready();

	bool has_reader = notifier_run(&notifier);
	outbox_close(&notifier.outbox);
	wallet_close(wallet, EXIT_GRANTED);
	if (!has_reader)
		wallet_refuse_value(wallet,
			notifier.options.is_port ? "port" : "company",
			N_("the ledger has no such operator or port; give its "
			   "unique name, not its display name"));
	return EXIT_GRANTED;
}

const struct command notify_command = {
	.name = "notify",
	.doc = "Send a message when a flight loses its slot or is diverted, an "
	       "aircraft waits for a clearance or has an emergency, a port "
	       "closes or opens, a pad is stopped, a controller is down, or "
	       "the ledger is unreachable. Each message is delivered at least "
	       "once, even across a restart. A message that the receiver "
	       "refuses is retried; after 10 seconds, later messages are "
	       "delivered ahead of it. Without --receiver and --webhook, the "
	       "messages are printed. An observer's key is sufficient.",
	.examples =
		"  perch-wallet notify --company alice --data news "
		"--config alice.conf\n"
		"  perch-wallet notify --data mail --config notify-mail.conf",
	.settings = own,
	.run = run_command,
};
