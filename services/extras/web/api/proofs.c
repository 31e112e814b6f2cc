/* web/api/proofs.c -- the bytes with which a client verifies the ledger itself.
 *
 * The genesis names the first voters, each change of the members is signed by
 * the voters before it, and each block by the present ones (protocol.md,
 * section 8). So a client needs to trust none of these answers.
 */
#include "proofs.h"

#include "client/host.h"
#include "web/request.h"

#define BYTES "application/octet-stream"
#define HEIGHT_MAX ((UINT64_C(1) << 53) - 1)

/* Answer with the genesis file. Its hash is the network id. */
static void serve_genesis(struct http_request *request)
{
	const struct web *web = web_of(request);

	http_respond_constant(request, BYTES, web->genesis_text,
		&web->monitor.genesis->network);
}

/* Answer with all changes of the members, in the format of GENESIS.members. */
static void serve_members(struct http_request *request)
{
	struct perch_bytes changes =
		perch_member_changes(web_of(request)->monitor.client);

	http_respond(
		request, HTTP_OK, BYTES, view_of(changes.data, changes.size));
}

/* libperch would ask the nodes for a future block again and again, at the cost
 * of all clients. A transaction's answer can come before its block. */
static bool check_height(struct http_request *request, uint64_t height)
{
	const struct web *web = web_of(request);

	if (height <= chain_tip(web->replay.chain).height ||
		height <= web->answered_height)
		return true;
	web_refuse(request, HTTP_NOT_FOUND, "not_found",
		"this server has no final block %llu yet; ask again later",
		(unsigned long long)height);
	return false;
}

/* Answer with a final block and its certificate: the message `certified`. */
static void serve_certified(struct http_request *request)
{
	uint64_t height;

	if (!web_parse_number(
		    request, "height", request->rest, HEIGHT_MAX, &height) ||
		!check_height(request, height) ||
		!web_acquire(request, CONCURRENCY_QUESTION))
		return;

	enum perch_err err =
		perch_ask_certified(web_of(request)->monitor.client, height,
			&web_request_of(request)->ledger_request);
	if (err == PERCH_OK)
		http_wait(request);
	else
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy", "%s",
			perch_err_text(err));
}

void proofs_take(struct web *web, const struct perch_event *event)
{
	struct http_request *request =
		event->request == 0 ? NULL : web_waiting(web, event->request);

	if (event->type == PERCH_EVENT_TX_STATUS &&
		event->tx_status->status == PERCH_FINAL &&
		event->tx_status->height > web->answered_height)
		web->answered_height = event->tx_status->height;

	if (request == NULL ||
		((const struct web_route *)request->route)->serve !=
			serve_certified)
		return;
	if (event->failure == NULL)
		http_respond(request, HTTP_OK, BYTES,
			view_of(event->certified->data,
				event->certified->size));
	else if (event->err == PERCH_ERR_NOT_FOUND)
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"no node that responds has this block; ask again when "
			"a node that keeps old blocks is up");
	else
		web_refuse(request, HTTP_GATEWAY_TIMEOUT, event->failure->code,
			"%s", event->failure->text);
}

/* The changes of the members are whole blocks, with others' transactions. */
const struct web_route routes_proofs[] = {
	{{"GET", "/api/v1/genesis"}, serve_genesis, .is_public = true},
	{{"GET", "/api/v1/members"}, serve_members},
	{{"GET", "/api/v1/certified/"}, serve_certified, .is_urgent = true},
	{{0}},
};
