/* wallet/network.c -- read the wallet's key, and connect to the network.
 */
#include "wallet.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/check.h"
#include "client/call.h"
#include "client/host.h"
#include "config/secret.h"
#include "inet/endpoint.h"
#include "monitor/node_names.h"
#include "service/process.h"

enum { PASSPHRASE_MAX = 256 };
enum { CATCH_UP_MS = 1000, CATCH_UP_PART = 10 };

static _Noreturn void refuse(const struct wallet *wallet, const char *why)
{
	fprintf(stderr, "%s: %s\n", wallet->program, why);
	exit(EXIT_USAGE);
}

/* ---- reading keys and passphrases ---- */

const char *wallet_passphrase(const struct wallet *wallet)
{
	static char passphrase[PASSPHRASE_MAX];
	const char *path = wallet_text(wallet, "passphrase-file");

	if (path == NULL)
		return getenv("PERCH_PASSPHRASE");

	const char *why =
		secret_read_file(path, passphrase, sizeof(passphrase));
	if (why != NULL)
		wallet_refuse_value(wallet, "passphrase-file", why);
	return passphrase;
}

/* Read the passphrase from the terminal, without echo. Return NULL if there is
 * no terminal. */
static const char *ask_passphrase(const struct wallet *wallet)
{
	static char passphrase[PASSPHRASE_MAX];
	struct termios echo_on, echo_off;

	if (!isatty(STDIN_FILENO) || tcgetattr(STDIN_FILENO, &echo_on) != 0)
		return NULL;
	echo_off = echo_on;
	echo_off.c_lflag &= ~(tcflag_t)ECHO;
	fprintf(stderr, "%s ", wallet_localize(wallet, "passphrase:"));
	tcsetattr(STDIN_FILENO, TCSAFLUSH, &echo_off);
	const char *why = secret_read(stdin, passphrase, sizeof(passphrase));
	tcsetattr(STDIN_FILENO, TCSAFLUSH, &echo_on);
	fprintf(stderr, "\n");
	if (why != NULL)
		refuse(wallet, wallet_localize(wallet, why));
	return passphrase;
}

void wallet_seed(
	const struct wallet *wallet, const char *path, uint8_t seed[32])
{
	char why[PERCH_WHY_MAX];
	const char *passphrase = wallet_passphrase(wallet);
	enum perch_err err = perch_key_read(path, passphrase, seed, why);

	if (err == PERCH_ERR_PASSPHRASE && passphrase == NULL) {
		passphrase = ask_passphrase(wallet);
		if (passphrase != NULL)
			err = perch_key_read(path, passphrase, seed, why);
	}
	if (err == PERCH_ERR_NOT_FOUND)
		wallet_refuse(wallet,
			wallet_localize(wallet, "cannot read the key file"),
			why);
	if (err != PERCH_OK)
		refuse(wallet, why);
}

/* ---- connecting to the network ---- */

/* True after --evaluator "". */
static bool wants_no_evaluator(const struct wallet *wallet)
{
	return wallet_text(wallet, "evaluator") == NULL &&
	       options_was_given(&wallet->options, "evaluator");
}

static void check_needs(const struct wallet *wallet, unsigned needs)
{
	wallet_check_genesis(wallet);

	if ((needs & NEED_EVALUATOR) && wants_no_evaluator(wallet))
		wallet_refuse(wallet, "--evaluator",
			"this command needs the evaluator; give its "
			"KEY@tcp://host:port");

	if ((needs & NEED_KEY) && wallet_text(wallet, "key") == NULL)
		wallet_refuse(wallet, "--key",
			"this command needs a key; give the wallet's key file "
			"(perch-wallet key new)");
}

void wallet_read_genesis(
	const struct wallet *wallet, struct perch_network *out, unsigned needs)
{
	char why[PERCH_WHY_MAX];

	check_needs(wallet, needs);
	if (perch_genesis_read(wallet_text(wallet, "genesis"), out, why) !=
		PERCH_OK)
		wallet_refuse(wallet, "--genesis", why);
}

size_t wallet_node(const struct wallet *wallet, const char *name)
{
	return node_names_find(
		&wallet->options, wallet->network, name, wallet->japanese);
}

void wallet_endpoint(const struct wallet *wallet, const char *name, char *out)
{
	const char *text = wallet_text(wallet, name);
	struct endpoint endpoint;

	if (text == NULL)
		return;
	const char *why =
		endpoint_parse(&endpoint, view_text(text), ENDPOINT_CONNECT);
	if (why != NULL)
		wallet_refuse_option(wallet, name, why);
	endpoint_print(out, &endpoint);
}

void wallet_prefer(struct wallet *wallet)
{
	const char *name = wallet_text(wallet, "node");

	if (name != NULL)
		perch_prefer(wallet->client, wallet_node(wallet, name));
}

void wallet_select_chain(
	const struct wallet *wallet, struct perch_network *network)
{
	char why[PERCH_WHY_MAX];

	if (perch_chain_select(network, wallet_text(wallet, "chain"), why) ==
		PERCH_OK)
		return;

	bool has_two = network->chain_count > 1;
	snprintf(why, sizeof(why),
		wallet_localize(wallet,
			"the genesis has no such chain; use %s%s%s, or leave "
			"this setting out"),
		network->chains[0].name, has_two ? " / " : "",
		has_two ? network->chains[1].name : "");
	wallet_refuse(wallet, "--chain", why);
}

static void open_client(struct wallet *wallet, unsigned needs)
{
	static struct perch_network network;
	struct perch_config config = {.prove = true};
	struct perch_node evaluators[PERCH_EVALUATORS_MAX];
	uint8_t seed[32];
	char why[PERCH_WHY_MAX];

	wallet->has_key = wallet_text(wallet, "key") != NULL;
	wallet_read_genesis(wallet, &network, needs);
	wallet_select_chain(wallet, &network);
	if (!wallet->has_key && !network.observers_anyone)
		wallet_refuse(wallet, "--key",
			"this network admits enrolled keys only; give the key "
			"file of a registered party");

	config.network = &network;
	if (needs & NEED_EVERY_NODE)
		config.links_max = PERCH_NODES_MAX;
	config.timeout_ms = wallet->timeout_ms;

	if (!wants_no_evaluator(wallet)) {
		const char *fault = perch_evaluators_configure(
			&config, evaluators, wallet_text(wallet, "evaluator"));
		if (fault != NULL)
			wallet_refuse(wallet, "--evaluator", fault);
	}

	if (wallet->has_key) {
		wallet_seed(wallet, wallet_text(wallet, "key"), seed);
		config.seed = seed;
	}

	wallet->signals = signals_open();
	if (perch_open(&wallet->client, &config, why) != PERCH_OK)
		refuse(wallet, why);
	explicit_bzero(seed, sizeof(seed));

	wallet->network = perch_network_of(wallet->client);
	wallet->company.self = perch_self(wallet->client);
	perch_wake_on(wallet->client, wallet->signals);
	wallet_prefer(wallet);
}

void wallet_open(struct wallet *wallet, unsigned needs)
{
	needs |= wallet->is_dry_run ? NEED_EVALUATOR : 0u;
	check_needs(wallet, needs);
	if (wallet->client == NULL)
		open_client(wallet, needs);

	/* If the nodes are silent, the command's first query reports that. */
	if ((needs & NEED_EVALUATOR) && !wallet_has_evaluator(wallet) &&
		perch_why_no_evaluator(wallet->client) != NULL)
		wallet_refuse(wallet, "--evaluator",
			perch_why_no_evaluator(wallet->client));
}

bool wallet_evaluator_is_silent;

bool wallet_has_evaluator(const struct wallet *wallet)
{
	return !wallet_evaluator_is_silent &&
	       perch_await_evaluators(wallet->client);
}

struct perch_call *wallet_call_within(struct wallet *wallet, int64_t limit_ms)
{
	call_wait_with(wallet->client, wallet->next, wallet->next_context);
	wallet->call.client = wallet->client;
	wallet->call.timeout_ms = limit_ms;
	return &wallet->call;
}

struct perch_call *wallet_call(struct wallet *wallet)
{
	return wallet_call_within(wallet, wallet->timeout_ms);
}

bool wallet_next(
	struct wallet *wallet, struct perch_event *event, int64_t timeout_ms)
{
	return wallet->next != NULL
		       ? wallet->next(wallet->next_context, event, timeout_ms)
		       : perch_next(wallet->client, event, timeout_ms);
}

bool wallet_wait(
	struct wallet *wallet, uint64_t request, struct perch_event *event)
{
	while (wallet->next != NULL) {
		if (wallet_next(wallet, event, -1) &&
			(event->type == PERCH_EVENT_WAKE ||
				event->request == request))
			return event->type != PERCH_EVENT_WAKE;
	}

	enum perch_err err = perch_wait(wallet->client, request, event);

	/* After a signal, the interrupted request is still under way. */
	if (err == PERCH_ERR_IN_USE)
		*event = (struct perch_event){.type = PERCH_EVENT_WAKE};
	else
		CHECK(err == PERCH_OK || err == PERCH_ERR_TIMEOUT);
	return err == PERCH_OK;
}

static int64_t catch_up_ms(const struct wallet *wallet)
{
	int64_t part = wallet->timeout_ms / CATCH_UP_PART;

	return part > CATCH_UP_MS ? part : CATCH_UP_MS;
}

bool wallet_catch_up(struct wallet *wallet)
{
	return history_catch_up(wallet_call(wallet), &wallet->head);
}

/*~ A user who has just reserved a pad must see the reservation. But the
 * evaluator executes a final block a moment later than the nodes, so its answer
 * could be too old. Before a read, the wallet therefore asks a node for the
 * final height and waits until the evaluator has reached it. It waits for a
 * part of --timeout only, and then reads all the same: every answer names its
 * height, so an old one can be recognised. */
bool wallet_await_evaluator(struct wallet *wallet)
{
	return history_catch_up(
		wallet_call_within(wallet, catch_up_ms(wallet)), &wallet->head);
}

int wallet_close(struct wallet *wallet, int code)
{
	if (wallet->network->unkept[0] != '\0')
		fprintf(stderr, "%s: %s\n", wallet->program,
			wallet->network->unkept);
	perch_close(&wallet->client);
	return code;
}
