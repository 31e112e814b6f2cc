/* airway/ledger/dispatch.c -- run the handlers of calls: at first, and again
 * when the ledger has what they wait for (ledger.c).
 */
#include "dispatch.h"

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "service/log.h"
#include "airway/api/bookings.h"
#include "airway/call.h"
#include "airway/api/fleet.h"
#include "groups.h"
#include "ledger.h"
#include "airway/store/list.h"

/* A call that needs the state executes the blocks of other companies first. So
 * they are fetched when there are this many. */
enum { BEHIND_BLOCKS_MAX = 4 };

/* ---- handlers ---- */

/* Hand the calls that have an answer back to libmicrohttpd. */
static void release_answered(struct airway *airway)
{
	for (struct api_call **at = &airway->waiting; *at != NULL;) {
		struct api_call *call = *at;
		if (call->status == 0) {
			at = &call->next;
			continue;
		}
		*at = call->next;
		call->waits = false;
		airway->has_answers = true;
		MHD_resume_connection(call->connection);
	}
}

/* Without its key, a company's reservations would look like those of others,
 * and a DELETE would find nothing to cancel. */
static void refuse_key(struct api_call *call)
{
	log_warn("key",
		"the ledger does not have the key of %s; if it was replaced, "
		"give the new one to --company",
		call->company->id);
	call_refuse(call, MHD_HTTP_FORBIDDEN,
		TEXT(call,
			"the ledger does not have this company's key: it was "
			"replaced, or never enrolled; ask the authority, and "
			"give the valid key to this service's administrator"));
}

void dispatch_call(struct api_call *call)
{
	struct record_party party;

	if (monitor_distrusts_ledger(&call->airway->monitor,
		    call->airway->monitor.replay->genesis->max_faulty)) {
		call_refuse(call, MHD_HTTP_SERVICE_UNAVAILABLE,
			TEXT(call, "the ledger has raised an alarm; ask this "
				   "service's administrator"));
		return;
	}

	if (call->list != NULL) {
		list_go_on(call);
		return;
	}

	/* Many calls can be admitted before the first one has its answer. */
	if (call->company->unread_bytes > UNREAD_BYTES_MAX && !call->has_sent) {
		call_refuse_busy(call);
		return;
	}

	if (call->needs_key && !state_party(ledger_state(call->airway),
				       &call->company->pair.key, &party)) {
		if (ledger_is_fresh(call))
			refuse_key(call);
		return;
	}

	cJSON_Delete(call->values);
	call->values = cJSON_CreateObject();
	cJSON_AddNumberToObject(call->values, "now", (double)clock_wall());
	cJSON_AddStringToObject(call->values, "company", call->company->id);
	cJSON_AddBoolToObject(
		call->values, "is_owner", call->company == call->airway->owner);

	call->serve(call);
	CHECK(call->status != 0 || call->waits);
}

/* Run the handler after a wait, at its company's cost. */
static void serve_again(struct api_call *call)
{
	uint64_t begun = clock_monotonic_us();
	dispatch_call(call);
	call_charge(call, clock_monotonic_us() - begun);
}

void dispatch_resume(struct api_call *call)
{
	call->deadline = clock_monotonic() + call->airway->timeout_ms;
	if (call->status == 0)
		serve_again(call);
	release_answered(call->airway);
}

time_ms dispatch_expire(struct airway *airway, time_ms now)
{
	struct monitor *monitor = &airway->monitor;
	time_ms next = INT64_MAX;
	bool has_expired = false;

	for (struct api_call *at = airway->waiting; at != NULL; at = at->next) {
		if (at->ticket.is_queued)
			continue;
		if (at->deadline > now) {
			next = at->deadline < next ? at->deadline : next;
			continue;
		}
		ledger_give_up(at, PERCH_ERR_TIMEOUT,
			"no final block came in time; see perch-observer "
			"--status");
		has_expired = true;
	}

	/* The node may have named a newest block that does not exist. */
	if (has_expired && monitor->model.node_count > 0)
		perch_prefer(monitor->client,
			monitor->state_node++ % monitor->model.node_count);

	release_answered(airway);
	return next;
}

/* ---- answers and blocks ---- */

/* Store the outcome of a call's transaction. */
static void read_receipt(struct api_call *call, struct view bytes)
{
	struct receipt receipt;
	enum err err = receipt_decode(&receipt, bytes);
	CHECK(err == ERR_OK); /* the replay has made the same one */
	call->refusal = (struct perch_outcome){.code = (unsigned)receipt.code};
	call->refused_op = 0;
	for (size_t i = 0; i < receipt.ops_count; i++) {
		if (receipt.ops[i].code == REFUSAL_GRANTED ||
			receipt.ops[i].code == REFUSAL_ROLLED_BACK)
			continue;
		err = convert_outcome(&call->refusal, &receipt.ops[i]);
		CHECK(err == ERR_OK);
		call->refused_op = i;
	}
	call->is_granted = call->refusal.code == REFUSAL_GRANTED;
}

/* An earlier attempt of the same request has used the transaction's id. Its
 * reservations may be cancelled since, so the call needs the newest state. */
static void start_again(struct api_call *call)
{
	call->has_tx = call->is_fresh = false;
	(void)ledger_is_fresh(call);
}

/* Continue a call if its transaction is in this block, the last one. */
static void find_tx(struct api_call *call, const struct perch_block *block)
{
	static struct block decoded;
	struct record_executed_tx executed;

	if (!state_executed_tx(ledger_state(call->airway), &call->wallet,
		    &call->tx_id, &executed))
		return;
	if (executed.height != block->height ||
		!hash_equal(&executed.tx, &call->tx_hash)) {
		start_again(call);
		return;
	}

	enum err err =
		block_decode(&decoded, view_of(block->bytes, block->size));
	CHECK(err == ERR_OK && executed.index < decoded.receipts_count);
	read_receipt(call, decoded.receipts[executed.index]);

	call->has_tx = call->needs_no_state = false;
	call->is_fresh = true;
	call->request = 0;
	serve_again(call);
}

/* True if a quorum has signed that all operations are granted, and that no
 * reservation is only held. */
static bool is_granted(const struct perch_tx_status *tx_status)
{
	for (size_t i = 0; i < tx_status->op_count; i++) {
		if (tx_status->ops[i].code != REFUSAL_GRANTED ||
			tx_status->ops[i].state == PERCH_HELD)
			return false;
	}
	return tx_status->proved && tx_status->status == PERCH_FINAL &&
	       tx_status->has_receipt && tx_status->code == REFUSAL_GRANTED;
}

/* True if the newest block does not continue this service's state. A
 * longer chain shows that when its blocks arrive. */
static bool lacks_ours(
	const struct api_call *call, const struct perch_head *head)
{
	struct chain_tip tip = chain_tip(call->airway->replay.chain);
	struct hash newest = write_hash(&head->hash);

	return head->height < call->had_height ||
	       (head->height == tip.height && tip.height > 0 &&
		       !hash_equal(&newest, &tip.hash));
}

/* A new reservation is answered from its proof. All else needs the block. After
 * `replay`, that is the block of an earlier attempt. */
static void on_answer(struct api_call *call, const struct perch_event *event)
{
	struct perch *client = call->airway->monitor.client;
	call->request = 0;

	if (event->type == PERCH_EVENT_HEAD && lacks_ours(call, event->head)) {
		ledger_give_up(call, PERCH_ERR_RESTORED,
			"the ledger lacks blocks that were final. If it was "
			"restored from a backup, restart this service");
	} else if (event->type == PERCH_EVENT_HEAD) {
		call->height = event->head->final_height;
		perch_follow_to(client, event->node, call->height);
	} else if (event->err == PERCH_ERR_REPLAY) {
		start_again(call);
	} else if (event->err == PERCH_ERR_ROLE && call->needs_key &&
		   event->type == PERCH_EVENT_TX_STATUS &&
		   event->tx_status->refused) {
		refuse_key(call);
	} else if (event->err != PERCH_OK) {
		ledger_give_up(call, event->err,
			event->failure != NULL ? event->failure->text
					       : perch_err_text(event->err));
	} else if (call->needs_no_state && is_granted(event->tx_status)) {
		call->is_granted = true;
		serve_again(call);
		if (event->tx_status->height >=
			state_height(ledger_state(call->airway)) +
				BEHIND_BLOCKS_MAX)
			perch_follow_to(
				client, event->node, event->tx_status->height);
	} else {
		perch_follow_to(client, event->node, event->tx_status->height);
	}
}

void dispatch_event(struct airway *airway, const struct perch_event *event)
{
	uint64_t before = state_height(ledger_state(airway));
	monitor_event(&airway->monitor, event);

	/* A downloaded state skips blocks, which may have ended bookings. */
	uint64_t height = state_height(ledger_state(airway));
	if (event->type == PERCH_EVENT_CERTIFICATE && height != before)
		airway->was_fresh = false;

	bool is_block = event->type == PERCH_EVENT_BLOCK &&
			event->block->height == height;
	if (is_block) {
		groups_follow(airway);
		fleet_follow(airway, event->block);
		bookings_keep_ended(airway, event->block);
	}

	for (struct api_call *at = airway->waiting; at != NULL; at = at->next) {
		if (event->request != 0 && event->request == at->request)
			on_answer(at, event);
		else if (is_block && at->has_tx)
			find_tx(at, event->block);
		if (at->status == 0 && at->height <= height) {
			if (!airway->was_fresh)
				bookings_mark_missing();
			at->is_fresh = airway->was_fresh = true;
			at->height = UINT64_MAX;
			if (call_admit(at))
				serve_again(at);
		}
	}

	release_answered(airway);
}
