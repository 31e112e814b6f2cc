/* client/retry.c -- retry requests that were refused or not answered in time,
 * and end them if that is of no use.
 */
#include "client/retry.h"

#include <stdio.h>

#include "client/answer.h"
#include "client/confirm.h"
#include "client/missing.h"

/* Explain a time-out: report the last temporary refusal, if there was one. */
static void explain_timeout(const struct perch *client,
	const struct request *request, struct perch_failure *failure)
{
	const char *signers = members_explain(client, ERR_SIGNERS);
	enum err err = ERR_TIMEOUT;

	if (client->member_search.reset_at != 0)
		err = ERR_RESET;
	else if (request->last_refusal != 0)
		err = (enum err)request->last_refusal;
	snprintf(failure->code, sizeof(failure->code), "%s", err_name(err));
	snprintf(failure->text, sizeof(failure->text), "%s", err_text(err));
	/* A busy node may have said why. */
	if (err == ERR_BUSY)
		*failure = client->refusal;
	else if (err != ERR_RESET && request->has_unknown_signers &&
		 signers != NULL)
		snprintf(failure->text, sizeof(failure->text), "%s", signers);
	else if (err == ERR_TIMEOUT)
		confirm_explain(client, request, failure);
}

/* End a failed request of the client itself. The user gets no event. */
static void request_fail_own(struct perch *client, struct request *request,
	enum err err, time_ms now)
{
	enum request_purpose purpose = request->purpose;
	int node = request->node;

	request_end(client, request);
	if (purpose == REQUEST_WATCH)
		watch_on_failure(client, now);
	else if (purpose == REQUEST_MEMBERS)
		members_on_failure(client, node, err == ERR_NOT_FOUND, now);
	else if (purpose != REQUEST_LEADER && purpose != REQUEST_FEED &&
		 purpose != REQUEST_DIRECTORY)
		stream_on_failure(client, err, now);
}

/* True if a node may have acted on a request. A lying node can refuse hello,
 * and still pass on the transaction that followed it. */
static bool may_have_arrived(
	const struct perch *client, const struct request *request)
{
	if (request->query.type == MESSAGE_SUBMIT &&
		confirm_is_needed(client, request) &&
		!conns_all_reject(client, request))
		return request->sent > 0;
	return request->sent > request->in_vain;
}

/* End a request that no node has answered in time, or that all would refuse.
 * Return true if `event` was filled. */
static bool request_time_out(struct perch *client, struct request *request,
	struct perch_event *event, time_ms now)
{
	struct perch_failure failure = {.code = "timeout"};
	enum err err = may_have_arrived(client, request) ? ERR_TIMEOUT
							 : ERR_UNREACHABLE;

	if (request->purpose == REQUEST_MEMBERS) {
		members_on_timeout(client, request, now);
		return false;
	}
	if (request->purpose != REQUEST_USER) {
		request_fail_own(client, request, err, now);
		return false;
	}
	if (request_is_tx(request) && missing_report(client, request, event))
		return true;
	if (request->pinned && request->pin < 0)
		failure = (struct perch_failure){
			"unreachable", "the node has left the network"};
	else if (request->query.evaluator && client->failover.count == 0)
		err = directory_explain(client, &failure);
	else if (err == ERR_UNREACHABLE)
		conns_explain_unreachable(client,
			request->pinned            ? (size_t)request->pin
			: request->query.evaluator ? client->net.node_count
						   : client->prefer,
			&failure);
	else
		explain_timeout(client, request, &failure);
	request_fail(client, request, err, &failure, false, event);
	return true;
}

/* Handle a node that has not answered in time. Drop the connection if the node
 * answers no request at all. Otherwise, send only this request to another node,
 * if others may answer it. */
static void request_overdue(
	struct perch *client, struct request *request, time_ms now)
{
	struct conn *conn = &client->conns[request->node];

	/* Changes of members are not urgent: a late answer about them is no
	 * reason to drop the connection. */
	if (conn->received_at <= request->sent_at &&
		request->purpose != REQUEST_MEMBERS) {
		conn_distrust(client, conn, ERR_TIMEOUT,
			"the server does not answer; trying the next node");
		return;
	}
	if (failover_on_refusal(client, request, ERR_TIMEOUT, now))
		return;
	/* A faulty node may answer all queries, but withhold a proof or drop
	 * each transaction. */
	if (confirm_is_needed(client, request)) {
		conn_avoid(conn, now + CLIENT_AVOID_MS);
		request_requeue(client, request, now);
		return;
	}
	if (request->pinned || request->query.evaluator)
		request->attempt_deadline = now + client->attempt_timeout_ms;
	else
		request_requeue(client, request, now);
}

/* Requests that are due. Batch-signed transactions are sent again together, so
 * that the next node, too, verifies and charges their signature once. */
enum { DUE_GROUPS_MAX = 64 };
struct due_requests {
	size_t count;
	struct due_group {
		size_t count;
		struct request *requests[SIGNED_BATCH_MAX];
	} groups[DUE_GROUPS_MAX];
};

static void send_due(
	struct perch *client, struct due_requests *due, time_ms now)
{
	for (size_t i = 0; i < due->count; i++)
		conns_send_together(client, due->groups[i].requests,
			due->groups[i].count, now);
	due->count = 0;
}

static bool is_same_batch(const struct request *a, const struct request *b)
{
	return a->group != 0 && a->group == b->group && a->tried == b->tried &&
	       !a->checking && !b->checking;
}

/* The requests of several wallets' groups lie mixed in the table. */
static void add_due(struct perch *client, struct due_requests *due,
	struct request *request, time_ms now)
{
	for (size_t i = 0; i < due->count; i++) {
		struct due_group *group = &due->groups[i];

		if (is_same_batch(group->requests[0], request)) {
			group->requests[group->count++] = request;
			return;
		}
	}

	if (due->count == DUE_GROUPS_MAX)
		send_due(client, due, now);
	due->groups[due->count].count = 1;
	due->groups[due->count++].requests[0] = request;
}

/* True if no node listens at the address of a pinned request's node. A
 * forwarder accepts the connection for a stopped node, and then closes it. */
static bool is_absent(const struct perch *client, const struct request *request)
{
	if (request->pin < 0)
		return true;

	const struct conn *conn = &client->conns[request->pin];
	return conn->is_turned_away ||
	       (conn->state == PERCH_DOWN && conn->err == ERR_KEY);
}

static bool request_tick(struct perch *client, struct request *request,
	struct due_requests *due, struct perch_event *event, time_ms now)
{
	if (request->query.frame == NULL) { /* the transaction is unsigned */
		requests_check_by(client, request->deadline);
		return false;
	}
	if (now >= request->deadline ||
		(request->fails_if_absent && is_absent(client, request)) ||
		(request->sent == request->in_vain &&
			conns_all_reject(client, request)))
		return request_time_out(client, request, event, now);
	if (request->node >= 0 && now >= request->attempt_deadline)
		request_overdue(client, request, now);
	if (request->node < 0 && now >= request->not_before)
		add_due(client, due, request, now);
	if (request->node >= 0)
		requests_check_by(client, request->attempt_deadline);
	else if (request->not_before > now)
		requests_check_by(client, request->not_before);
	requests_check_by(client, request->deadline);
	return false;
}

bool requests_tick(struct perch *client, struct perch_event *event, time_ms now)
{
	struct due_requests due;
	bool filled = false;

	if (now < client->check_at && client->check_from == 0)
		return false;
	if (client->check_from == 0)
		client->check_at = INT64_MAX;

	due.count = 0;
	while (!filled && client->check_from < client->table_size) {
		struct request *request =
			&client->requests[client->check_from++];

		filled = request->id != 0 &&
			 request_tick(client, request, &due, event, now);
	}
	send_due(client, &due, now);
	if (!filled)
		client->check_from = 0;
	return filled;
}

/* True if a refusal is temporary, so that the request should be sent again. */
static bool refusal_is_temporary(enum err err)
{
	enum again again = err_again(err);

	return again == AGAIN_LATER || again == AGAIN_OTHER_OR_LATER;
}

/* Return the delay that the node asked for, up to 5 s; 50 ms if it did not. */
static time_ms retry_delay(const struct refused *refused)
{
	struct wire_reader reader = wire_reader_of(refused->details);
	uint64_t wait = wire_read_uint(&reader, UINT64_MAX);

	if (wire_read_end(&reader) != ERR_OK || wait == 0)
		return CLIENT_RETRY_MS;
	return wait < CLIENT_BACKOFF_MAX_MS ? (time_ms)wait
					    : CLIENT_BACKOFF_MAX_MS;
}

/* Return the delay after a temporary refusal. One node must not hold a request
 * back, so a long delay needs as many nodes as any other claim. */
static time_ms agreed_delay(const struct perch *client, struct request *request,
	const struct conn *conn, time_ms delay_ms)
{
	if (request->query.evaluator || (request->pinned && !request->checking))
		return delay_ms;

	if (request->delaying == 0 || delay_ms < request->delay_ms)
		request->delay_ms = delay_ms;
	request->delaying |= UINT64_C(1) << conn->index;
	if (!confirm_has_honest(client, request->delaying))
		return earliest(delay_ms, CLIENT_RETRY_MS);
	request->delaying = 0;
	return request->delay_ms;
}

/* Send a refused request to another node, which may have the requested data, or
 * a better clock. */
static bool try_another_node(struct perch *client, struct request *request,
	enum err err, time_ms now)
{
	time_ms after;

	if (request->query.evaluator ||
		(request->pinned && !request->checking) ||
		err_again(err) != AGAIN_OTHER_NODE)
		return false;
	after = conns_next_after(client, request->tried, true);
	if (after >= 0)
		request_requeue(client, request, now + after);
	return after >= 0;
}

static void read_refusal(
	struct perch_failure *failure, const struct refused *refused)
{
	convert_printable(failure->code, sizeof(failure->code), refused->code);
	convert_printable(failure->text, sizeof(failure->text), refused->text);
}

/* True if a refusal shows that a submitted transaction has no effect: a quorum
 * rejects the transaction itself, or no other node can have accepted it. */
static bool has_no_effect(
	const struct request *request, enum err err, bool is_confirmed)
{
	return request->query.type == MESSAGE_SUBMIT &&
	       ((is_confirmed && err_again(err) == AGAIN_NEVER) ||
		       request->sent == 1 || request->sent == request->expired);
}

/* Handle the refusal of a user's request. `is_confirmed`: the other nodes were
 * asked already. Return true if `event` was filled. */
static bool user_on_refusal(struct perch *client, struct request *request,
	const struct conn *conn, const struct refused *refused,
	bool is_confirmed, struct perch_event *event, time_ms now)
{
	enum err err = err_from_name(refused->code, ERR_NOT_FOUND);
	struct perch_failure failure;
	bool is_deleted =
		request_is_tx(request) &&
		view_equal(refused->code, view_text(err_name(ERR_NOT_FOUND)));

	if (is_deleted && !request->checking) {
		request->tx.is_deleted = true;
		return is_confirmed ? missing_report(client, request, event)
				    : missing_on_deleted(
					      client, request, conn, event);
	}

	if (!is_confirmed && try_another_node(client, request, err, now))
		return false;
	if (is_deleted && answer_unproved(client, request, conn, event))
		return true;
	if (err == ERR_EXPIRED && missing_report(client, request, event))
		return true;

	read_refusal(&failure, refused);
	request_fail(client, request, err, &failure,
		has_no_effect(request, err, is_confirmed), event);
	return true;
}

/* Handle the refusal of a request of the client itself. */
static void own_on_refusal(struct perch *client, struct request *request,
	const struct conn *conn, enum err err, time_ms now)
{
	if (request->purpose == REQUEST_BLOCKS) {
		request_end(client, request);
		stream_on_refusal(client, conn, err, now);
		return;
	}

	if (request->purpose == REQUEST_PROOF) {
		bool may_lie = confirm_count(client) > 1;

		if (!may_lie && try_another_node(client, request, err, now))
			return;
		/* The stream reports this error, so one node must not choose
		 * it. */
		if (may_lie && request->pinned)
			err = ERR_SIGNERS;
	}
	request_fail_own(client, request, err, now);
}

bool request_on_refusal(struct perch *client, struct request *request,
	struct conn *conn, const struct refused *refused,
	struct perch_event *event, time_ms now)
{
	enum err err = err_from_name(refused->code, ERR_NOT_FOUND);
	bool needs_others = confirm_is_needed(client, request);

	if (failover_on_refusal(client, request, err, now))
		return false;
	if (err == ERR_BEHIND && conn->has_moved) {
		conn_fail(client, conn, err,
			"the node is behind at its old address; trying its new "
			"address");
		return false;
	}

	/* The node may be cut off or removed, have a wrong clock, or lie. */
	if (err == ERR_BEHIND || err == ERR_EXPIRED || needs_others)
		conn_avoid(conn, now + CLIENT_BACKOFF_MAX_MS);
	if (err == ERR_BEHIND && needs_others &&
		stream_lacks_proof(client, request, now)) {
		request_fail_own(client, request, ERR_SIGNERS, now);
		return false;
	}

	/* The next heartbeat is the retry, so no node can ask for more. */
	if (refusal_is_temporary(err) &&
		request->query.type != MESSAGE_HEARTBEAT) {
		request->last_refusal = (uint8_t)err;
		if (err == ERR_BUSY)
			read_refusal(&client->refusal, refused);
		request_requeue(client, request,
			now + agreed_delay(client, request, conn,
				      retry_delay(refused)));
		return false;
	}

	request->expired += err == ERR_EXPIRED;
	if (needs_others && !confirm_refusal(client, request, conn, refused))
		return false;
	if (request->purpose == REQUEST_USER)
		return user_on_refusal(client, request, conn, refused,
			needs_others, event, now);
	own_on_refusal(client, request, conn, err, now);
	return false;
}
