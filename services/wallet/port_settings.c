/* wallet/port_settings.c -- sends a rule, a price or hours, and signs the
 * port's clock and location for the authority if these depend on them.
 *
 * The refusal `port_setting` has the operation that the authority must sign, so
 * this needs no evaluator. Each key of the authority gets the same one, so all
 * of them agree to the same transaction.
 */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "location.h"
#include "zone.h"

enum { SETTINGS_MAX = 2 }; /* the location and the local time */

static bool accept_location(const struct wallet *wallet,
	const struct clause_change *change, struct view body)
{
	const char *port = change->port;
	struct op_set_location op;

	if (op_set_location_decode(&op, body) != ERR_OK ||
		!view_equal(op.port, view_text(port)))
		return false;

	if (change->clock.is_set &&
		!location_fits_offset((double)op.longitude / 1e7 - 180,
			(unsigned)local_date_at(&change->clock, perch_now())
				.offset)) {
		fprintf(stderr,
			wallet_localize(wallet, "%s has set a location that is "
						"far from its time zone.\n"),
			port);
		return false;
	}

	fprintf(stderr,
		wallet_localize(wallet,
			"This transaction also signs the location that "
			"%s has set: %.4f,%.4f. If the location is "
			"wrong, correct it with `set-port --at`.\n"),
		port, (double)op.latitude / 1e7 - 90,
		(double)op.longitude / 1e7 - 180);
	return true;
}

/* A port could plan a change of its clock that moves a curfew into the day. So
 * only the changes of a real time zone are signed without a question. */
static bool accept_local_time(
	const struct wallet *wallet, const char *port, struct view body)
{
	struct op_set_local_time op;
	struct local_time local;
	char offset[16];

	if (op_set_local_time_decode(&op, body) != ERR_OK ||
		!view_equal(op.port, view_text(port)) ||
		!local_time_set(
			&local, op.offset, op.changes, op.changes_count))
		return false;

	time_ms now = perch_now();
	bool has_changes = local_next_change(&local, now) != INT64_MAX;
	if (has_changes && !zone_has_clock(&local, now)) {
		fprintf(stderr,
			wallet_localize(wallet,
				"%s has daylight-saving dates that match no "
				"time zone known to this machine.\n"),
			port);
		return false;
	}

	fprintf(stderr,
		wallet_localize(wallet,
			"This transaction also signs the local time that %s "
			"has set: UTC%s%s. If the local time is wrong, correct "
			"it with `set-local-time`.\n"),
		port,
		policy_format_offset(
			offset, (unsigned)local_date_at(&local, now).offset),
		has_changes ? wallet_localize(wallet,
				      " now, with daylight-saving changes")
			    : "");
	return true;
}

/* Return the setting that a transaction was refused for, after printing it.
 * NULL: there is none, or the wallet does not sign it. A node names it, so it
 * must be a setting of this port, and no other operation. */
static const struct perch_former *lacking_setting(const struct wallet *wallet,
	const struct clause_change *change, const struct perch_tx *tx,
	const struct perch_tx_status *tx_status)
{
	if (tx_status == NULL || tx_status->op_count != tx->op_count)
		return NULL;

	const struct perch_outcome *last =
		&tx_status->ops[tx_status->op_count - 1];
	const struct perch_former *setting = &last->former;
	struct view body = view_of(setting->body.data, setting->body.size);

	if (last->code == 0 || !last->has_former)
		return NULL;
	if (setting->kind == PERCH_OP_SET_LOCATION)
		return accept_location(wallet, change, body) ? setting : NULL;
	if (setting->kind == PERCH_OP_SET_LOCAL_TIME)
		return accept_local_time(wallet, change->port, body) ? setting
								     : NULL;
	return NULL;
}

/* Make a new transaction that has the setting before the last operation. */
static void insert_setting(
	struct perch_tx *tx, const struct perch_former *setting)
{
	size_t at = tx->op_count++ - 1;

	tx->id = perch_id_random();
	tx->valid_until = 0;

	tx->ops[at + 1] = tx->ops[at];
	tx->ops[at].kind = (uint8_t)setting->kind;
	tx->ops[at].size = (uint16_t)setting->body.size;
	memcpy(tx->ops[at].body, setting->body.data, setting->body.size);
}

int policy_submit(struct wallet *wallet, const struct clause_change *change,
	struct perch_tx *tx)
{
	struct result result = proposal_send(wallet, tx);

	for (int i = 0; i < SETTINGS_MAX; i++) {
		const struct perch_former *setting =
			lacking_setting(wallet, change, tx, result.tx_status);
		if (setting == NULL)
			break;

		insert_setting(tx, setting);
		result = proposal_send(wallet, tx);
	}
	return wallet_finish(wallet, tx, &result);
}
