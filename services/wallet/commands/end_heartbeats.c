/* wallet/commands/end_heartbeats.c -- `end-heartbeats`: tell the nodes that a
 * port no longer reports its readiness.
 *
 * This is no transaction: each voter keeps its own record. A node ignores a key
 * without a right to the port, so the command reads the result.
 */
#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>

#include "client/voters.h"
#include "clock/clock.h"
#include "contract/readiness/lease_book.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{0},
};

/* Numbers of voters. */
struct heartbeat_records {
	size_t missing; /* no answer */
	size_t kept;    /* the port still counts as one with heartbeats */
	size_t ended;
};

/* Wait for the next event of a round. False: it has ended, or a signal came. */
static bool next_answer(struct wallet *wallet, struct voters_round *round,
	struct perch_event *event)
{
	while (round->open > 0) {
		if (!perch_next(wallet->client, event, wallet->timeout_ms))
			continue;
		if (event->type == PERCH_EVENT_WAKE)
			voters_cancel(round, wallet->client);
		else if (voters_take(round, event))
			return true;
	}
	return false;
}

/* Unlike a verdict, this needs the answer of every voter. */
static struct heartbeat_records read_records(
	struct wallet *wallet, const char *port)
{
	struct readiness_reader reader = {0};
	struct heartbeat_records out = {0};
	struct perch_event event;

	readiness_read_ports(&reader, wallet->client, &port, 1);
	size_t voters = reader.round.open;
	while (next_answer(wallet, &reader.round, &event)) {
		if (event.type != PERCH_EVENT_READINESS)
			out.ended += event.err == PERCH_ERR_TYPE;
		else if (event.readiness->ports_count > 0 &&
			 event.readiness->ports[0].state != READINESS_UNKNOWN)
			out.kept++;
		else
			out.ended++;
	}
	out.missing = voters - out.kept - out.ended;
	return out;
}

/* Return true if a node has refused because a controller has the lease. */
static bool send_end(struct wallet *wallet, const char *port)
{
	struct heartbeat beat = {.port = view_text(port)};
	uint64_t random[2] = {clock_random(), clock_random()};
	struct voters_round round = {0};
	struct perch_event event;
	bool is_held = false;

	memcpy(&beat.controller, random, sizeof(beat.controller));
	voters_send_heartbeat(&round, wallet->client, beat);
	while (next_answer(wallet, &round, &event))
		is_held |= event.type == PERCH_EVENT_LEASE &&
			   event.lease->holder >= HOLDER_OTHER;
	return is_held;
}

static int finish(
	struct wallet *wallet, int code, const char *word, const char *text)
{
	text = wallet_localize(wallet, text);
	if (code != EXIT_GRANTED) {
		wallet_print_error(wallet, code, word, text);
	} else if (wallet->json) {
		struct json json = wallet_json();

		json_text(&json, "result", "granted");
		json_text(&json, "code", word);
		json_text(&json, "text", text);
		wallet_json_print(&json);
	} else {
		puts(text);
	}
	return wallet_close(wallet, code);
}

static int run_command(struct wallet *wallet)
{
	const char *port = wallet_text(wallet, "port");
	struct perch_event event;
	uint64_t request;

	if (port == NULL || strlen(port) > PERCH_NAME_MAX)
		wallet_refuse(wallet, "--port",
			"name a port; `perch-wallet inquire` lists them");
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVERY_NODE);

	/* Unlike the rounds below, this names the cause if no node answers. */
	if (perch_ask_head(wallet->client, false, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return wallet_close(wallet, EXIT_UNKNOWN);
	if (event.type != PERCH_EVENT_HEAD)
		return wallet_close(
			wallet, wallet_print_failure(wallet, &event));

	struct heartbeat_records before = read_records(wallet, port);
	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (before.ended > 0 && before.kept == 0 && before.missing == 0)
		return finish(wallet, EXIT_GRANTED, "no_heartbeats",
			N_("nothing to end: no node has heartbeats of a port "
			   "with this name"));

	bool is_held = send_end(wallet, port);
	struct heartbeat_records after = read_records(wallet, port);
	if (after.kept > 0 && is_held)
		return finish(wallet, EXIT_REFUSED, "controller_runs",
			N_("a controller still has the port's lease; stop it "
			   "and its standby, wait 15 s, and try again"));
	if (after.kept > 0 && after.ended <= before.ended)
		return finish(wallet, EXIT_REFUSED, "not_controller",
			N_("the nodes have ignored this key; use the port's "
			   "own key, or a device with the role manage or "
			   "control"));
	if (after.kept > 0 || after.missing > 0 || after.ended == 0)
		return finish(wallet, EXIT_UNKNOWN, "nodes_missing",
			N_("not all nodes have confirmed the end, and those "
			   "may still report the port as silent; repeat this "
			   "when all nodes are up"));
	return finish(wallet, EXIT_GRANTED, "granted",
		N_("the heartbeats have ended: take-offs no longer wait for "
		   "this port"));
}

const struct command command_end_heartbeats = {
	.name = "end-heartbeats",
	.group = GROUP_CONTROL,
	.summary = "stop take-offs from waiting for a port's heartbeat",
	.doc = "Tell the nodes that a port no longer sends heartbeats, because "
	       "it goes back to a controller of release 1.1, or clears by "
	       "hand. Otherwise it stays silent, and no aircraft starts "
	       "towards it. Stop its controllers first. Pilots then get only a "
	       "warning, even if the port is dead. The next heartbeat undoes "
	       "this. It needs the port's own key, or a device with the role "
	       "manage or control. The exit code is 3 if a node is down: "
	       "repeat the command when that node is back.",
	.examples = "  perch-wallet end-heartbeats --port haneda --config "
		    "haneda.conf",
	.settings = own,
	.run = run_command,
};
