/* port/io/key_watch.c -- see key_watch.h. */
#include "key_watch.h"

#include <string.h>

#include "contract/refusal.h"
#include "contract/state.h"
#include "po/po.h"

enum {
	QUERY_MS = 5000,
	/* Each probe takes a block, and an evaluator can lie for ever. */
	PAUSE_MS_MIN = 1000,
	PAUSE_MS_MAX = 64000,
	WARN_AGAIN_MS = 60 * 60000,
	WARN_BEFORE_MS = 24 * 60 * 60000,
};

static bool is_same(const struct perch_key *a, const struct perch_key *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* A longer wait than `ms_max` shows that the clock was set back. */
static bool is_waiting(int64_t until, int64_t now, int64_t ms_max)
{
	return now < until && until - now <= ms_max;
}

void key_watch_on_port(struct key_watch *watch, const struct perch_port *port)
{
	watch->controller = port->controller;
	watch->is_needed = !is_same(&watch->self, &port->controller);
	if (!watch->is_needed) {
		watch->verdict = KEY_IN_ORDER;
		watch->until = 0;
		watch->is_unwired = false;
	}
}

bool key_watch_step(struct key_watch *watch, struct perch *client, int64_t now)
{
	if (!watch->is_needed || watch->query != 0 ||
		is_waiting(watch->query_at, now, QUERY_MS))
		return false;
	watch->query_at = now + QUERY_MS;
	if (perch_ask_party(client, NULL, &watch->query) != PERCH_OK)
		watch->query = 0;
	return true;
}

/* ---- the evaluator's hint ---- */

static enum key_fault fault_of(const struct perch_party_key *key, int64_t now)
{
	if (key->role == DEVICE_REPLACED)
		return KEY_REPLACED;
	if (key->role == DEVICE_REMOVED)
		return KEY_REMOVED;
	if (key->until != 0 && key->until <= now)
		return KEY_ENDED;
	return key->role == DEVICE_MANAGE ? KEY_MANAGES : KEY_IN_ORDER;
}

static void take_hint(struct key_watch *watch,
	const struct perch_party_info *info, int64_t now)
{
	watch->has_hint = true;
	watch->hint = KEY_FOREIGN;
	watch->until = 0;
	watch->is_unwired = false;
	if (!info->has_party || !is_same(&info->party, &watch->controller))
		return;

	for (size_t i = 0; i < info->keys_count; i++) {
		if (!is_same(&info->keys[i].key, &watch->self))
			continue;
		watch->hint = fault_of(&info->keys[i], now);
		watch->until = info->keys[i].until;
		watch->is_unwired = info->keys[i].role == DEVICE_CONTROL;
	}
}

/* ---- the ledger's verdict ---- */

/* Send a report of the weather from 1970. The ledger checks its signer as that
 * of a `clear`, and then refuses it with `measured`. */
static void try_if_contradicted(struct key_watch *watch, struct perch *client,
	const char *port, int64_t now)
{
	const struct perch_report_weather report = {port, .measured = 1};
	struct perch_tx tx;

	if (watch->hint == watch->verdict && !watch->is_contradicted) {
		watch->pause_ms = 0;
		return;
	}
	if (watch->probe != 0 || is_waiting(watch->probe_at, now, PAUSE_MS_MAX))
		return;

	watch->pause_ms =
		watch->pause_ms == 0 ? PAUSE_MS_MIN : 2 * watch->pause_ms;
	if (watch->pause_ms > PAUSE_MS_MAX)
		watch->pause_ms = PAUSE_MS_MAX;
	watch->probe_at = now + watch->pause_ms;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_report_weather(&tx, &report) != PERCH_OK ||
		perch_submit(client, &tx, PERCH_FINAL, &watch->probe) !=
			PERCH_OK)
		watch->probe = 0;
}

/* Read the result of a transaction's last operation. False: there is none. */
static bool read_code(const struct perch_event *event, unsigned *out)
{
	const struct perch_tx_status *status = event->tx_status;

	if (status->refused && event->err == PERCH_ERR_ROLE)
		*out = REFUSAL_ROLE;
	else if (status->status != PERCH_FINAL || !status->has_receipt)
		return false;
	else if (status->op_count > 0)
		*out = status->ops[status->op_count - 1].code;
	else
		*out = status->code;
	return true;
}

static void take_verdict(struct key_watch *watch, unsigned code)
{
	/* The ledger does not say why a key has no role. */
	bool is_over = watch->hint == KEY_REMOVED || watch->hint == KEY_ENDED ||
		       watch->hint == KEY_REPLACED;

	watch->is_contradicted = false;
	if (code == REFUSAL_MEASURED)
		watch->verdict = KEY_IN_ORDER;
	else if (code == REFUSAL_DEVICE_ROLE)
		watch->verdict = KEY_MANAGES;
	else if (code == REFUSAL_NOT_CONTROLLER)
		watch->verdict = KEY_FOREIGN;
	else if (code == REFUSAL_ROLE)
		watch->verdict = is_over ? watch->hint : KEY_FOREIGN;
}

/* Another transaction proves less: `manage` may sign some of them, and a
 * reservation may have moved to another port. */
static void note_result(struct key_watch *watch, unsigned code)
{
	bool is_denied = code == REFUSAL_ROLE || code == REFUSAL_DEVICE_ROLE ||
			 code == REFUSAL_NOT_CONTROLLER;

	if (watch->verdict == KEY_IN_ORDER ? is_denied
					   : code == REFUSAL_GRANTED)
		watch->is_contradicted = true;
}

bool key_watch_on_event(struct key_watch *watch, struct perch *client,
	const struct perch_event *event, const char *port, int64_t now)
{
	unsigned code;

	if (watch->query != 0 && event->request == watch->query) {
		watch->query = 0;
		if (event->type == PERCH_EVENT_PARTY)
			take_hint(watch, event->party, now);
		else if (!watch->has_hint) /* a probe must decide then */
			watch->hint = KEY_FOREIGN;
		if (watch->is_needed)
			try_if_contradicted(watch, client, port, now);
		return true;
	}
	if (event->type != PERCH_EVENT_TX_STATUS)
		return false;

	bool is_probe = watch->probe != 0 && event->request == watch->probe;
	if (is_probe)
		watch->probe = 0;
	if (watch->is_needed && read_code(event, &code))
		(is_probe ? take_verdict : note_result)(watch, code);
	return is_probe;
}

/* ---- messages ---- */

bool key_watch_must_warn(struct key_watch *watch, int64_t now)
{
	if (watch->hint != KEY_IN_ORDER || watch->until <= now ||
		watch->until - now > WARN_BEFORE_MS || now < watch->warn_at)
		return false;
	watch->warn_at = now + WARN_AGAIN_MS;
	return true;
}

const char *key_fault_text(enum key_fault fault)
{
	static const char *const texts[] = {
		[KEY_IN_ORDER] = N_("this key may clear aircraft again"),
		[KEY_FOREIGN] =
			N_("this is not the key of this port's controller or "
			   "of one of its devices, so nothing that it signs is "
			   "granted; correct --key or --port, or add the key "
			   "as a device with the role wired"),
		[KEY_MANAGES] = N_(
			"this device has the role manage, so it cannot clear "
			"aircraft; set --key to a device with the role wired"),
		[KEY_UNWIRED] = N_("this device has the role control, so it "
				   "gets no lease; if this computer is wired "
				   "to the pads, ask a manager of the port to "
				   "give the device the role wired"),
		[KEY_REMOVED] =
			N_("this device was removed, so nothing that it signs "
			   "is granted; add a new device with the role wired, "
			   "and set --key to its key file"),
		[KEY_ENDED] = N_("this device has expired, so nothing that it "
				 "signs is granted; ask a manager of the port "
				 "to extend its validity"),
		[KEY_REPLACED] =
			N_("the authority has replaced this key, so nothing "
			   "that it signs is granted; set --key to the new "
			   "key, or to a device with the role wired"),
		[KEY_UNADMITTED] =
			N_("the nodes do not admit this key: it was removed or "
			   "replaced, has expired, or was never enrolled; set "
			   "--key to a valid device of this port with the role "
			   "wired"),
	};

	return texts[fault];
}
