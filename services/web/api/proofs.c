/* web/api/proofs.c -- the bytes with which a client verifies the ledger itself.
 *
 * The genesis names the first voters, each change of the members is signed by
 * the voters before it, and each block by the present ones (protocol.md,
 * section 8). So a client needs to trust none of these answers.
 */
#include "proofs.h"

#include "client/host.h"
#include "web/http.h"
#include "web/shares.h"

#define BYTES "application/octet-stream"
#define HEIGHT_MAX ((UINT64_C(1) << 53) - 1)

void serve_genesis(struct exchange *exchange)
{
	const struct web *web = exchange->web;

	http_constant(exchange, BYTES, web->genesis_text,
		&web->monitor.genesis->network);
}

void serve_members(struct exchange *exchange)
{
	struct perch_bytes changes =
		perch_member_changes(exchange->web->monitor.client);

	http_bytes(exchange, MHD_HTTP_OK, BYTES,
		view_of(changes.data, changes.size));
}

/* libperch would ask the nodes for a future block again and again, at the cost
 * of all clients. A transaction's answer can come before its block. */
static bool check_height(struct exchange *exchange, uint64_t height)
{
	const struct web *web = exchange->web;

	if (height <= chain_tip(web->replay.chain).height ||
		height <= web->answered_height)
		return true;
	http_refuse(exchange, MHD_HTTP_NOT_FOUND, "not_found",
		"this server has no final block %llu yet; ask again later",
		(unsigned long long)height);
	return false;
}

void serve_certified(struct exchange *exchange)
{
	uint64_t height;

	if (!http_parse_number(
		    exchange, "height", exchange->rest, HEIGHT_MAX, &height) ||
		!check_height(exchange, height) ||
		!shares_take(exchange, PLACE_QUESTION))
		return;

	enum perch_err err = perch_ask_certified(
		exchange->web->monitor.client, height, &exchange->request);
	if (err == PERCH_OK)
		http_wait(exchange);
	else
		http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "busy",
			"%s", perch_err_text(err));
}

void proofs_take(struct web *web, const struct perch_event *event)
{
	struct exchange *exchange =
		event->request == 0 ? NULL : http_waiting(web, event->request);

	if (event->type == PERCH_EVENT_TX_STATUS &&
		event->tx_status->status == PERCH_FINAL &&
		event->tx_status->height > web->answered_height)
		web->answered_height = event->tx_status->height;

	if (exchange == NULL || exchange->route->serve != serve_certified)
		return;
	if (event->failure == NULL)
		http_bytes(exchange, MHD_HTTP_OK, BYTES,
			view_of(event->certified->data,
				event->certified->size));
	else if (event->err == PERCH_ERR_NOT_FOUND)
		http_refuse(exchange, MHD_HTTP_NOT_FOUND, "not_found",
			"no node that answers has this block; ask again when a "
			"node that keeps old blocks is up");
	else
		http_refuse(exchange, MHD_HTTP_GATEWAY_TIMEOUT,
			event->failure->code, "%s", event->failure->text);
}
