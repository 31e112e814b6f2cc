/* airway/ledger/dispatch.c -- run the handlers of requests: at first, and again
 * when the ledger has what they wait for (ledger.c).
 */
#include "dispatch.h"

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "service/log.h"
#include "service/suspensions.h"
#include "airway/api/bookings.h"
#include "airway/request.h"
#include "airway/api/fleet.h"
#include "groups.h"
#include "identity.h"
#include "ledger.h"
#include "names.h"
#include "airway/store/list.h"

/* A request that needs the state executes the blocks of other companies first.
 * So they are fetched when there are this many. */
enum { BEHIND_BLOCKS_MAX = 4 };

/* ---- handlers ---- */

/* Without its key, a company's reservations would look like those of others,
 * and a DELETE would find nothing to cancel. */
static void refuse_key(struct airway_request *request)
{
	struct record_key key;
	uint32_t party;

	if (state_device(ledger_state(request->airway),
		    &request->company->pair.key, &party, &key)) {
		log_warn("key",
			"the device key of %s was removed, or has expired; set "
			"--company to a valid key",
			request->company->id);
		airway_refuse(request, HTTP_FORBIDDEN,
			TEXT(request, "this service signs with a device of "
				      "this company that was removed, or has "
				      "expired; ask a manager of the company "
				      "to add a device for this service"));
		return;
	}

	log_warn("key",
		"the ledger does not have the key of %s; if the key was "
		"replaced, set --company to the new key",
		request->company->id);
	airway_refuse(request, HTTP_FORBIDDEN,
		TEXT(request,
			"the ledger does not have this company's key: it was "
			"replaced, or never enrolled; ask the authority, and "
			"give the valid key to this service's administrator"));
}

/* False: the request is refused, or waits. A reservation can belong to only one
 * company, so two of them cannot be the same party. */
static bool check_key(struct airway_request *request)
{
	const struct key *key = &request->company->pair.key;
	struct record_key record;
	uint32_t party;

	if (!key_can_sign(request->airway, key, &party, &record)) {
		if (ledger_is_fresh(request))
			refuse_key(request);
		return false;
	}

	const struct company *first = company_of(request->airway, key);
	if (first != request->company)
		airway_refuse(request, HTTP_FORBIDDEN,
			TEXT(request, "this company's key belongs to the same "
				      "party as %s; ask this service's "
				      "administrator to configure this company "
				      "with --user instead of --company"),
			first->id);
	return first == request->company;
}

static void refuse_suspended(struct airway_request *request)
{
	airway_refuse(
		request, HTTP_FORBIDDEN, "%s", TEXT(request, SUSPENSION_TEXT));
}

/* False: the request is refused, or waits. This service carries no clearance,
 * so unlike a node, it makes no exception for a company with an aircraft in the
 * air. */
static bool check_suspension(struct airway_request *request)
{
	const struct airway *airway = request->airway;
	const struct state *state = ledger_state(airway);
	uint32_t party;

	if (airway->replay.genesis->observers_anyone || request->has_sent ||
		request->company == &airway->open_data ||
		!state_key(state, &request->company->pair.key, &party, NULL) ||
		!state_party_is_suspended(state, party))
		return true;

	if (ledger_is_fresh(request))
		refuse_suspended(request);
	return false;
}

static void run_handler(struct airway_request *request)
{
	if (!airway_route_of(request)->ignores_alarms &&
		monitor_distrusts_ledger(&request->airway->monitor,
			request->airway->monitor.replay->genesis->max_faulty)) {
		airway_refuse(request, HTTP_SERVICE_UNAVAILABLE,
			TEXT(request,
				"the ledger has raised an alarm; ask this "
				"service's administrator"));
		return;
	}

	if (request->list != NULL) {
		list_go_on(request);
		return;
	}

	/* Many requests can be admitted before the first one has its answer. A
	 * proxy may send a health check on any company's connection. */
	if (airway_route_of(request)->access != FOR_ANYBODY &&
		http_pool_of(&request->http)->unread_bytes > UNREAD_BYTES_MAX &&
		!request->has_sent) {
		airway_refuse_busy(request);
		return;
	}

	if (request->needs_key && !check_key(request))
		return;
	if (!check_suspension(request))
		return;

	cJSON_Delete(request->values);
	request->values = cJSON_CreateObject();
	cJSON_AddNumberToObject(request->values, "now", (double)clock_wall());
	cJSON_AddStringToObject(
		request->values, "company", request->company->id);
	cJSON_AddBoolToObject(request->values, "is_owner",
		request->company == request->airway->owner);

	airway_route_of(request)->serve(request);
	CHECK(request->http.status != 0 || request->http.waits);
}

/* Run the handler after a wait, at its company's cost. */
static void serve_again(struct airway_request *request)
{
	uint64_t begun = clock_monotonic_us();
	run_handler(request);
	http_charge(&request->http, clock_monotonic_us() - begun);
}

void dispatch_turn(struct airway_request *request)
{
	request->deadline = clock_monotonic() + request->airway->timeout_ms;
	run_handler(request);
}

time_ms dispatch_expire(struct airway *airway, time_ms now)
{
	struct monitor *monitor = &airway->monitor;
	time_ms next = INT64_MAX;
	bool has_expired = false;

	for (struct airway_request *at = airway_first_waiting(airway), *later;
		at != NULL; at = later) {
		later = airway_next_waiting(at);
		if (at->http.ticket.is_queued)
			continue;
		if (at->deadline > now) {
			next = at->deadline < next ? at->deadline : next;
			continue;
		}
		ledger_give_up(at, PERCH_ERR_TIMEOUT,
			"timed out waiting for a final block; see "
			"perch-observer --status");
		has_expired = true;
	}

	/* The node may have named a newest block that does not exist. */
	if (has_expired && monitor->model.node_count > 0)
		perch_prefer(monitor->client,
			monitor->state_node++ % monitor->model.node_count);

	return next;
}

/* ---- answers and blocks ---- */

static void read_closure(
	struct airway_request *request, const struct op_receipt *receipt)
{
	struct perch_outcome outcome;

	if (convert_outcome(&outcome, receipt) == ERR_OK && outcome.has_closure)
		request->closure = outcome.closure.number;
}

/* Store the outcome of a request's transaction. */
static void read_receipt(struct airway_request *request, struct view signed_tx,
	struct view bytes)
{
	struct tx_view tx;
	struct receipt receipt;
	enum err err = receipt_decode(&receipt, bytes);
	CHECK(err == ERR_OK); /* the replay has made the same one */
	request->refusal =
		(struct perch_outcome){.code = (unsigned)receipt.code};
	request->refused_op = 0;
	request->refused_kind = 0;
	for (size_t i = 0; i < receipt.ops_count; i++) {
		read_closure(request, &receipt.ops[i]);
		if (receipt.ops[i].code == REFUSAL_GRANTED ||
			receipt.ops[i].code == REFUSAL_ROLLED_BACK)
			continue;
		err = convert_outcome(&request->refusal, &receipt.ops[i]);
		CHECK(err == ERR_OK);
		request->refused_op = i;
		if (tx_open(&tx, signed_tx) == ERR_OK)
			request->refused_kind = (unsigned)tx.body.ops[i].kind;
	}
	request->is_granted = request->refusal.code == REFUSAL_GRANTED;
}

/* An earlier attempt of the same request has used the transaction's id. Its
 * reservations may be cancelled since, so the request needs the newest state.
 */
static void start_again(struct airway_request *request)
{
	request->has_tx = request->is_fresh = false;
	(void)ledger_is_fresh(request);
}

/* Continue a request if its transaction is in this block, the last one. */
static void find_tx(
	struct airway_request *request, const struct perch_block *block)
{
	static struct block decoded;
	struct record_executed_tx executed;

	if (!state_executed_tx(ledger_state(request->airway), &request->wallet,
		    &request->tx_id, &executed))
		return;
	if (executed.height != block->height ||
		!hash_equal(&executed.tx, &request->tx_hash)) {
		start_again(request);
		return;
	}

	enum err err =
		block_decode(&decoded, view_of(block->bytes, block->size));
	CHECK(err == ERR_OK && executed.index < decoded.receipts_count);
	read_receipt(request, decoded.txs[executed.index],
		decoded.receipts[executed.index]);

	request->has_tx = request->needs_no_state = false;
	request->is_fresh = true;
	request->ledger_request = 0;
	serve_again(request);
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
	const struct airway_request *request, const struct perch_head *head)
{
	struct chain_tip tip = chain_tip(request->airway->replay.chain);
	struct hash newest = write_hash(&head->hash);

	return head->height < request->had_height ||
	       (head->height == tip.height && tip.height > 0 &&
		       !hash_equal(&newest, &tip.hash));
}

/* A new reservation is answered from its proof. All else needs the block. After
 * `replay`, that is the block of an earlier attempt. */
static void on_answer(
	struct airway_request *request, const struct perch_event *event)
{
	struct perch *client = request->airway->monitor.client;
	request->ledger_request = 0;

	if (event->type == PERCH_EVENT_HEAD &&
		lacks_ours(request, event->head)) {
		ledger_give_up(request, PERCH_ERR_RESTORED,
			"the ledger lacks blocks that were final. If it was "
			"restored from a backup, restart this service");
	} else if (event->type == PERCH_EVENT_HEAD) {
		request->height = event->head->final_height;
		perch_follow_to(client, event->node, request->height);
	} else if (event->err == PERCH_ERR_REPLAY ||
		   (event->err == PERCH_ERR_ROLE && !request->has_tx &&
			   identity_refused(request->airway))) {
		start_again(request);
	} else if (event->err == PERCH_ERR_ROLE && request->needs_key &&
		   event->type == PERCH_EVENT_TX_STATUS &&
		   event->tx_status->refused) {
		/* A key that is locked out does not get the block that says
		 * why. */
		if (strstr(event->failure->text, SUSPENSION_TEXT) != NULL)
			refuse_suspended(request);
		else
			refuse_key(request);
	} else if (event->err != PERCH_OK) {
		ledger_give_up(request, event->err,
			event->failure != NULL ? event->failure->text
					       : perch_err_text(event->err));
	} else if (request->needs_no_state && is_granted(event->tx_status)) {
		request->is_granted = true;
		serve_again(request);
		if (event->tx_status->height >=
			state_height(ledger_state(request->airway)) +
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
	if (height != before && companies_find_parties(airway))
		groups_forget();

	bool is_block = event->type == PERCH_EVENT_BLOCK &&
			event->block->height == height;
	if (is_block) {
		groups_follow(airway);
		fleet_follow(airway, event->block);
		bookings_keep_ended(airway, event->block);
	}

	for (struct airway_request *at = airway_first_waiting(airway), *later;
		at != NULL; at = later) {
		later = airway_next_waiting(at);
		if (event->request != 0 && event->request == at->ledger_request)
			on_answer(at, event);
		else if (is_block && at->has_tx)
			find_tx(at, event->block);
		if (at->http.status == 0 && at->height <= height) {
			if (!airway->was_fresh)
				bookings_mark_missing();
			at->is_fresh = airway->was_fresh = true;
			at->height = UINT64_MAX;
			if (http_admit(&at->http))
				serve_again(at);
		}
	}
}
