/* client/watch.c -- report when the block of an ordered transaction is
 * reverted.
 *
 * Messages that a node publishes only show when to check: a block was reverted
 * or is final, or a message was lost. Then the client asks the node for the
 * outcome of each transaction that this may affect. So a lost message causes
 * only a delay.
 */
#include "client/watch.h"

#include <string.h>

#include "base/check.h"
#include "client/confirm.h"
#include "client/internal.h"
#include "client/prove.h"
#include "client/subscription.h"
#include "client/tx_status.h"
#include "clock/clock.h"

enum { CHECK_MS = 10000, RETRY_MS = 300 };

bool watch_has_room(const struct perch *client)
{
	return client->watched_count + client->in_flight < CLIENT_WATCHED_MAX;
}

static struct watched_tx *find(struct perch *client, uint64_t request)
{
	for (size_t i = 0; i < client->watched_count; i++) {
		if (client->watched[i].request_number == request)
			return &client->watched[i];
	}
	return NULL;
}

static void drop(struct perch *client, struct watched_tx *watched)
{
	*watched = client->watched[--client->watched_count];
}

/* Subscribe to the node that answered last, for the changes of its chain. */
static void subscribe(struct perch *client, const struct conn *conn)
{
	int before = client->watch_publisher;

	client->watch_publisher = conn->index;
	if (before == conn->index)
		return;
	if (topics_update(client, &client->conns[conn->index]) != ERR_OK)
		return; /* not subscribed: check every CHECK_MS */
	if (before >= 0 &&
		topics_update(client, &client->conns[before]) != ERR_OK)
		return;
}

static void watch_start(struct perch *client, const struct request *request,
	const struct conn *conn, const struct tx_status *tx_status)
{
	struct watched_tx *watched = find(client, request->number);

	if (watched == NULL && client->watched_count == CLIENT_WATCHED_MAX)
		return; /* table full: the transaction is not watched */
	if (watched == NULL)
		watched = &client->watched[client->watched_count++];
	*watched = (struct watched_tx){
		.request_number = request->number,
		.tx = request->tx,
		.node = conn->index,
		.height = tx_status->height,
		.block = tx_status->block,
		.ask_at = clock_monotonic() + CHECK_MS,
	};
	subscribe(client, conn);
}

enum err watch_report(struct perch *client, struct request *request,
	const struct conn *conn, const struct tx_status *tx_status,
	struct perch_event *event)
{
	enum err err = tx_status_convert(client, request, tx_status, false);

	if (err != ERR_OK)
		return err;
	if (tx_status->status == PERCH_ORDERED && request->tx.has_content)
		watch_start(client, request, conn, tx_status);
	request_report(client, request, conn, PERCH_EVENT_TX_STATUS, event);
	return ERR_OK;
}

/* ---- when to check a transaction ---- */

void watch_on_chain(struct perch *client, const struct conn *conn,
	const struct topic_chain *change, time_ms now)
{
	enum { DISCONNECTED = 2, FINAL = 3 };

	if (change->chain != client->chain)
		return;
	for (size_t i = 0; i < client->watched_count; i++) {
		struct watched_tx *watched = &client->watched[i];
		bool gone = change->event == DISCONNECTED &&
			    change->height <= watched->height;
		bool final = change->event == FINAL &&
			     change->height >= watched->height;

		if (watched->node == conn->index && (gone || final))
			watched->ask_at = now;
	}
}

void watch_check_soon(
	struct perch *client, const struct conn *conn, time_ms now)
{
	for (size_t i = 0; i < client->watched_count; i++) {
		if (client->watched[i].node == conn->index)
			client->watched[i].ask_at = now;
	}
}

time_ms watch_deadline(const struct perch *client)
{
	time_ms at = INT64_MAX;

	if (client->watch_request != 0 || client->watch_paused)
		return at;
	for (size_t i = 0; i < client->watched_count; i++)
		at = earliest(at, client->watched[i].ask_at);
	return at;
}

/* ---- asking for a transaction's outcome ---- */

static void ask(
	struct perch *client, const struct watched_tx *watched, time_ms now)
{
	struct request *request;

	if (request_new(client, &request, REQUEST_WATCH, MESSAGE_TX_QUERY,
		    MESSAGE_TX_STATUS,
		    ENCODE(client, tx_query, .chain = client->chain,
			    .wallet = watched->tx.wallet,
			    .id = watched->tx.id)) != ERR_OK)
		return;
	request->number = watched->request_number;
	request->tx = watched->tx;
	/* Ask the node that reported the block, if it is connected: another
	 * node may be on another branch. If nodes may lie, several must agree
	 * instead. */
	if (!confirm_is_needed(client, request) &&
		client->conns[watched->node].state == PERCH_UP) {
		request->pinned = true;
		request->pin = watched->node;
	}
	client->watch_request = watched->request_number;
	conns_send(client, request, now);
}

void watch_check_due(struct perch *client, time_ms now)
{
	if (client->watch_request != 0 || client->watch_paused)
		return;
	for (size_t i = 0; i < client->watched_count; i++) {
		if (client->watched[i].ask_at > now)
			continue;
		ask(client, &client->watched[i], now);
		return;
	}
}

void watch_on_failure(struct perch *client, time_ms now)
{
	struct watched_tx *watched = find(client, client->watch_request);

	client->watch_request = 0;
	if (watched != NULL)
		watched->ask_at = now + RETRY_MS;
}

/* ---- handling the answer ---- */

static void report_reverted(struct perch *client,
	const struct watched_tx *watched, const struct conn *conn,
	struct perch_event *event)
{
	struct perch_tx_status *tx_status = &client->answer->tx_status;

	memset(tx_status, 0, sizeof(*tx_status));
	convert_id(&tx_status->id, &watched->tx.id);
	convert_key(&tx_status->wallet, &watched->tx.wallet);
	tx_status->status = PERCH_RECEIVED;
	tx_status->chain = client->chain;
	tx_status->height = watched->height;
	convert_hash(&tx_status->block, &watched->block);
	event->type = PERCH_EVENT_REVERTED;
	event->request = watched->request_number;
	event->node = conn->index;
	event->tx_status = tx_status;
}

/* Report the new outcome of a reverted transaction when it is known. */
static enum err report_new_tx_status(struct perch *client,
	struct request *request, struct watched_tx *watched, struct conn *conn,
	const struct tx_status *tx_status, struct perch_event *event,
	time_ms now)
{
	bool expired = tx_status->status == PERCH_UNKNOWN &&
		       tx_status->as_of_time > watched->tx.valid_until &&
		       tx_status_since(&watched->tx, tx_status) == SEARCHED_ALL;

	if (tx_status->status < PERCH_ORDERED && !expired) {
		watched->ask_at = now + RETRY_MS;
		request_end(client, request);
		return ERR_OK;
	}
	if (tx_status->status != PERCH_ORDERED)
		drop(client, watched);
	if (tx_status->status == PERCH_FINAL && client->prove) {
		/* Verify this report like the answer to a user's request. */
		request->purpose = REQUEST_USER;
		client->in_flight++;
		return prove_start(client, request, tx_status);
	}
	return watch_report(client, request, conn, tx_status, event);
}

enum err watch_on_answer(struct perch *client, struct request *request,
	struct conn *conn, struct view body, struct perch_event *event,
	time_ms now)
{
	struct watched_tx *watched = find(client, request->number);
	struct tx_status tx_status;
	enum err err = tx_status_decode(&tx_status, body);

	if (err == ERR_OK)
		err = tx_status_check(
			client, request, &tx_status, &client->decoded->receipt);
	if (err != ERR_OK)
		return err;
	if (confirm_is_needed(client, request) &&
		!confirm_tx_status(client, request, conn, &tx_status))
		return ERR_OK;

	client->watch_request = 0;
	CHECK(watched != NULL);     /* watched txs are removed only here */
	if (client->watch_paused) { /* perch_wait would drop the event */
		watched->ask_at = now;
		request_end(client, request);
		return ERR_OK;
	}
	if (watched->reverted)
		return report_new_tx_status(
			client, request, watched, conn, &tx_status, event, now);
	if (tx_status.status < PERCH_ORDERED ||
		!hash_equal(&tx_status.block, &watched->block)) {
		watched->reverted = true;
		watched->ask_at = now;
		report_reverted(client, watched, conn, event);
	} else if (tx_status.status == PERCH_FINAL) {
		drop(client, watched);
	} else {
		watched->ask_at = now + CHECK_MS;
	}
	request_end(client, request);
	return ERR_OK;
}
