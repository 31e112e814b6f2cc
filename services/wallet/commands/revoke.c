/* wallet/commands/revoke.c -- `revoke`: withdraw a clearance, or end an
 * emergency.
 *
 * The port's controller stops the pad when it reads the operation. After an
 * outage it may read only the ledger's state, where a revoked clearance looks
 * like an expired one. So unless the controller puts its stop into the state,
 * the wallet does. That needs queries, which must not delay the `revoke`, so it
 * is a second transaction.
 */
#include "wallet/destination.h"
#include "wallet/lookup.h"

#include <stdio.h>
#include <string.h>

#define STOP_PREFIX "stop: "

enum { CONTROLLER_MS = 3000, AGAIN_MS = 100 };

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_revoke(tx, &id) != PERCH_OK)
		wallet_refuse(wallet, wallet->options.args[0],
			"this is not a valid reservation id");
	return EXIT_GRANTED;
}

/* Find the change that the `revoke` in this block has made. The reservation may
 * have moved since. */
static bool find_revoke(
	struct wallet *wallet, struct perch_transition *out, uint64_t height)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct history_reader history = {.reservation = &id};
	const struct perch_transition *one;

	if (!lookup_can_ask(wallet) || !wallet_catch_up(wallet))
		return false;
	while ((one = history_next(wallet, &history)) != NULL) {
		if (one->height == height && one->cause == PERCH_OP_REVOKE) {
			*out = *one;
			return true;
		}
	}
	return false;
}

/* A port without heartbeats has no stops, and may clear again at once. */
static bool may_have_controller(struct wallet *wallet, const char *port)
{
	struct readiness_reader reader = {0};

	readiness_read_ports(&reader, wallet->client, &port, 1);
	(void)destination_await(wallet, &reader);

	struct readiness_verdict verdict =
		readiness_verdict(&reader, wallet->client, 0);
	return !verdict.is_known || verdict.state != READINESS_UNKNOWN;
}

static bool is_stopped(const struct perch_port *port, const char *pad)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		if (strcmp(port->pads[i].name, pad) == 0)
			return strncmp(port->pads[i].unusable, STOP_PREFIX,
				       strlen(STOP_PREFIX)) == 0;
	}
	return false;
}

static bool await_stop(struct wallet *wallet, const struct perch_reservation *r)
{
	int64_t until = perch_now() + CONTROLLER_MS;
	struct perch_event event;
	uint64_t request;

	while (perch_now() < until &&
		perch_timetable(wallet->client, r->port, perch_now(),
			&request) == PERCH_OK &&
		wallet_wait(wallet, request, &event) && event.failure == NULL) {
		if (is_stopped(&event.timetable->port, r->pad))
			return true;
		wallet_next(wallet, &event, AGAIN_MS);
	}
	return false;
}

/* The ledger refuses this for the authority. */
static bool send_stop(struct wallet *wallet, const struct perch_reservation *r)
{
	static struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	return perch_tx_report_unusable(&tx, r->port, r->pad,
		       STOP_PREFIX "clearance revoked") == PERCH_OK &&
	       wallet_send(wallet, &tx, &request).exit_code == EXIT_GRANTED;
}

/* False: the pad needs a stop, or may need one, and the ledger has none. */
static bool ensure_stop(struct wallet *wallet, uint64_t height)
{
	struct perch_transition change;
	const struct perch_reservation *r = &change.reservation;

	if (!find_revoke(wallet, &change, height))
		return false;

	bool was_overdue = change.to == PERCH_REVOKED;
	if (was_overdue || !may_have_controller(wallet, r->port) ||
		await_stop(wallet, r))
		return true;
	if (!send_stop(wallet, r))
		return false;

	fprintf(stderr,
		wallet_localize(wallet,
			"warning: the controller has not answered. The stop of "
			"%s/%s now waits for it on the ledger; stop the pad's "
			"device with its own controls\n"),
		r->port, r->pad);
	return true;
}

static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t request;
	struct result result = wallet_send(wallet, tx, &request);

	if (wallet->is_dry_run || result.exit_code != EXIT_GRANTED ||
		result.status != PERCH_FINAL)
		return wallet_finish(wallet, tx, request, &result);

	uint64_t height = result.tx_status->height;
	int code = wallet_print_result(wallet, &result);
	fflush(stdout);
	if (!ensure_stop(wallet, height))
		fputs(wallet_localize(wallet,
			      "warning: the pad's stop is not "
			      "confirmed, and a controller that is cut "
			      "off may miss it; the port's staff must "
			      "run `perch-wallet stop-pad`\n"),
			stderr);
	return wallet_close(wallet, code);
}

const struct command command_revoke = {
	.name = "revoke",
	.group = GROUP_CONTROL,
	.summary = "withdraw an unused clearance, or end an emergency",
	.doc = "Withdraw a clearance that was not used yet. For a reservation "
	       "with an emergency, end its window: the aircraft keeps "
	       "its reservation, but needs another window. For a landing whose "
	       "aircraft has not arrived an hour after its window, end the "
	       "reservation. ID is the id of the reservation. The port's "
	       "controller or the authority must sign this. A running "
	       "perch-controller then keeps the pad stopped, until the port's "
	       "staff run `release-pad`. One of release 1.1 or older does not. "
	       "If the controller has not confirmed its stop after 3 s, the "
	       "wallet sends the stop itself, or warns that it cannot.",
	.words = "ID",
	.examples = "  perch-wallet revoke 5f0c... --config authority.conf",
	.granted = N_("revoked; the port's controller keeps the pad stopped "
		      "until `perch-wallet release-pad`"),
	.write_tx = write_tx,
	.submit = submit,
};
