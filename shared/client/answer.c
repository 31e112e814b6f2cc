/* client/answer.c -- decode answers and check them against their request.
 */
#include "client/answer.h"

#include <string.h>

#include "client/confirm.h"
#include "client/missing.h"
#include "client/prove.h"
#include "client/tx_status.h"
#include "clock/clock.h"
#include "ledger/vote.h"

/* ---- the outcome of a transaction ---- */

/* Report a final transaction, whose block has this header. */
static enum err report_proved(struct perch *client, struct request *request,
	const struct conn *conn, struct tx_status tx_status,
	const struct header *header, struct perch_event *event)
{
	if (confirm_is_needed(client, request)) { /* no later block is proved */
		tx_status.as_of = header->height;
		tx_status.as_of_time = header->time;
	}
	return tx_status_report(client, request, conn, &tx_status, true, event);
}

/* Verify the proof that came with a final status, or ask for its block. A
 * receipt names only its transaction's hash. So a request that has only a
 * wallet and an id needs the block. */
static enum err answer_final(struct perch *client, struct request *request,
	const struct conn *conn, const struct tx_status *tx_status,
	const struct proved_status *proof, struct perch_event *event)
{
	struct header header;

	request_assign(client, request, conn);
	enum err err = tx_status_check(
		client, request, tx_status, &client->decoded->receipt);
	if (err != ERR_OK)
		return err;
	if (proof == NULL || !request->tx.has_content)
		return prove_start(client, request, tx_status);

	request->checked |= UINT64_C(1) << conn->index;
	err = prove_receipt(
		client, &header, tx_status, proof, &client->inbox.proofs);
	if (err != ERR_OK)
		return err;
	return report_proved(client, request, conn, *tx_status, &header, event);
}

static enum err answer_tx_status(struct perch *client, struct request *request,
	const struct conn *conn, struct view body, struct perch_event *event)
{
	struct tx_status tx_status;
	enum err err = tx_status_decode(&tx_status, body);

	if (err != ERR_OK)
		return err;
	/* The user waits for a later status: ask again. A node answers early if
	 * the same transaction was submitted twice. */
	if (request->query.type == MESSAGE_SUBMIT &&
		tx_status.status > PERCH_UNKNOWN &&
		tx_status.status < request->tx.wait) {
		if (request->node == conn->index)
			request_requeue(client, request,
				clock_monotonic() + CLIENT_TX_RETRY_MS);
		return ERR_OK;
	}
	if ((client->prove || request->turn != NULL) &&
		tx_status.status == PERCH_FINAL)
		return answer_final(client, request, conn, &tx_status,
			inbox_proof_of(&client->inbox, body), event);

	if (confirm_is_needed(client, request)) {
		err = tx_status_check(
			client, request, &tx_status, &client->decoded->receipt);
		if (err != ERR_OK ||
			!confirm_tx_status(client, request, conn, &tx_status))
			return err;
	} else if (tx_status.status == PERCH_UNKNOWN) {
		return missing_on_tx_status(
			client, request, conn, &tx_status, event);
	}
	return watch_report(client, request, conn, &tx_status, event);
}

static enum err answer_proof_of_tx_status(struct perch *client,
	struct request *request, const struct conn *conn, struct view body,
	struct perch_event *event)
{
	struct certified *certified = &client->decoded->certified;
	struct header header;
	enum err err = certified_decode(certified, body);

	if (err == ERR_OK)
		err = prove_finish(client, request, certified);
	if (err == ERR_OK)
		err = header_decode(&header, client->block->header);
	if (err != ERR_OK)
		return err;
	return report_proved(
		client, request, conn, request->tx.tx_status, &header, event);
}

bool answer_unproved(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_event *event)
{
	struct tx_status tx_status = request->tx.tx_status;

	return !request->tx.has_content &&
	       tx_status_report(client, request, conn, &tx_status, false,
		       event) == ERR_OK;
}

/* ---- certificates and evidence of double signing ---- */

static enum err answer_certificate(struct perch *client, struct view body)
{
	struct certificate *in = &client->decoded->certificate;
	struct vote_statement statement;
	enum err err = certificate_open(in, &statement, body);
	if (err == ERR_OK && confirm_count(client) > 1)
		err = certificate_verify(
			&statement, in, &client->network, &client->signers);
	if (err == ERR_OK && statement.chain != client->chain)
		err = ERR_NETWORK;
	if (err == ERR_OK)
		convert_certificate(
			&client->answer->certificate, in, &statement, body);
	return err;
}

static enum err answer_certified(struct perch *client, struct request *request,
	const struct conn *conn, struct view body, struct perch_event *event)
{
	struct certified *in = &client->decoded->certified;
	enum err err = certified_decode(in, body);

	if (err == ERR_OK)
		err = prove_block(client, request->height, in);
	if (err != ERR_OK)
		return err;
	client->answer->certified = (struct perch_bytes){body.data, body.size};
	request_report(client, request, conn, PERCH_EVENT_CERTIFIED, event);
	return ERR_OK;
}

static enum err read_double_signing(const struct perch *client,
	struct perch_double_signing *out, const struct double_signing *in)
{
	struct vote_statement first, second;
	enum err err = double_signing_verify(in, &client->network);

	if (err == ERR_OK)
		err = vote_statement_decode(&first, in->first);
	if (err == ERR_OK)
		err = vote_statement_decode(&second, in->second);
	if (err != ERR_OK)
		return err;
	convert_key(&out->signer, &in->signer);
	out->chain = (unsigned)first.chain;
	out->height = first.height;
	out->round = first.round;
	convert_hash(&out->first, &first.hash);
	convert_hash(&out->second, &second.hash);
	return ERR_OK;
}

static enum err answer_evidence(struct perch *client, struct view body)
{
	struct evidence *in = &client->decoded->evidence;
	struct perch_evidence *out = &client->answer->evidence;
	enum err err = evidence_decode(in, body);

	if (err != ERR_OK)
		return err;
	memset(out, 0, sizeof(*out));
	out->total = in->count;
	for (size_t i = 0; i < in->items_count && err == ERR_OK; i++)
		err = read_double_signing(
			client, &out->items[out->count++], &in->items[i]);
	return err;
}

/* Report a simulated result: the receipt that the transaction would get. */
static enum err answer_simulate(struct perch *client, struct view body)
{
	struct simulate in;
	struct receipt *receipt = &client->decoded->receipt;
	struct perch_tx_status *out = &client->answer->tx_status;
	enum err err = simulate_decode(&in, body);

	if (err == ERR_OK)
		err = receipt_decode(receipt, in.receipt);
	if (err != ERR_OK)
		return err;
	memset(out, 0, sizeof(*out));
	out->chain = (unsigned)in.as_of.chain;
	out->as_of = in.as_of.height;
	out->as_of_time = (int64_t)in.as_of.time;
	out->receipt = (struct perch_bytes){in.receipt.data, in.receipt.size};
	return convert_receipt(out, receipt);
}

/* ---- the head of the chain ---- */

/* Report the head in client->answer if enough nodes have confirmed it. */
static enum err answer_head(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_event *event)
{
	struct perch_head *head = &client->answer->message.head;
	enum head_verdict verdict = HEAD_CONFIRMED;

	if (confirm_is_needed(client, request) && !request->takes_any_head)
		verdict = confirm_head(client, request, conn, head);
	if (verdict == HEAD_CONFIRMED)
		request_report(client, request, conn, PERCH_EVENT_HEAD, event);
	if (verdict != HEAD_NEEDS_CERTIFICATE)
		return ERR_OK;

	enum err err = request_start_check(client, request,
		MESSAGE_CERTIFICATE_QUERY, MESSAGE_CERTIFICATE,
		ENCODE(client, certificate_query, .chain = client->chain,
			.height = head->final_height),
		view_of(head, sizeof(*head)));
	if (err == ERR_OK)
		conns_send(client, request, clock_monotonic());
	return err;
}

/* Report the head in request->kept, with the hashes of its certificate. */
static enum err answer_head_certified(struct perch *client,
	struct request *request, const struct conn *conn, struct view body,
	struct perch_event *event)
{
	const struct perch_certificate *proved = &client->answer->certificate;
	struct perch_head head;
	enum err err = answer_certificate(client, body);

	if (err != ERR_OK)
		return err;
	memcpy(&head, request->kept.data, sizeof(head));
	if (proved->height != head.final_height)
		return ERR_NOT_FOUND;

	head.hash = head.final_hash = proved->hash;
	head.state_root = proved->state_root;
	client->answer->message.head = head;
	request_report(client, request, conn, PERCH_EVENT_HEAD, event);
	return ERR_OK;
}

/* ---- converting an answer to an event ---- */

/* The event and the decoder for each type of answer. NULL: message_read. */
static const struct {
	uint8_t answer_type;
	enum perch_event_type type;
	enum err (*read)(struct perch *client, struct view body);
} answers[] = {
	{MESSAGE_HEAD, PERCH_EVENT_HEAD, NULL},
	{MESSAGE_BLOCKS, PERCH_EVENT_BLOCKS, NULL},
	{MESSAGE_PEERS, PERCH_EVENT_PEERS, NULL},
	{MESSAGE_STATUS, PERCH_EVENT_STATUS, NULL},
	{MESSAGE_STATE_CHUNK, PERCH_EVENT_STATE, NULL},
	{MESSAGE_INQUIRE, PERCH_EVENT_INQUIRE, NULL},
	{MESSAGE_TIMETABLE, PERCH_EVENT_TIMETABLE, NULL},
	{MESSAGE_HISTORY, PERCH_EVENT_HISTORY, NULL},
	{MESSAGE_FLIGHT_LOG, PERCH_EVENT_FLIGHT_LOG, NULL},
	{MESSAGE_PORTS, PERCH_EVENT_PORTS, NULL},
	{MESSAGE_PROFILES, PERCH_EVENT_PROFILES, NULL},
	{MESSAGE_NAME_HINTS, PERCH_EVENT_NAMES, NULL},
	{MESSAGE_AIRCRAFT_OWNER, PERCH_EVENT_AIRCRAFT, NULL},
	{MESSAGE_PARTY_INFO, PERCH_EVENT_PARTY, NULL},
	{MESSAGE_LEASE, PERCH_EVENT_LEASE, NULL},
	{MESSAGE_READINESS, PERCH_EVENT_READINESS, NULL},
	{MESSAGE_POLICY_ANSWER, PERCH_EVENT_POLICY, NULL},
	{MESSAGE_WEEK, PERCH_EVENT_WEEK, NULL},
	{MESSAGE_RULE_TRIAL, PERCH_EVENT_RULE_TRIAL, NULL},
	{MESSAGE_QUOTE_ANSWER, PERCH_EVENT_QUOTE, NULL},
	{MESSAGE_STATEMENT, PERCH_EVENT_STATEMENT, NULL},
	{MESSAGE_PROPOSALS, PERCH_EVENT_PROPOSALS, NULL},
	{MESSAGE_SIMULATE, PERCH_EVENT_SIMULATE, answer_simulate},
	{MESSAGE_CERTIFICATE, PERCH_EVENT_CERTIFICATE, answer_certificate},
	{MESSAGE_EVIDENCE, PERCH_EVENT_EVIDENCE, answer_evidence},
};

/* Check that an answer is about the request's chain and height. */
static enum err check_subject(
	const struct perch *client, const struct request *request)
{
	const union answer *answer = client->answer;

	if (request->query.answer_type == MESSAGE_HEAD &&
		answer->message.head.chain != client->chain)
		return ERR_NETWORK;
	if (request->query.answer_type == MESSAGE_BLOCKS &&
		answer->message.blocks.chain != client->chain)
		return ERR_NETWORK;
	if (request->query.answer_type == MESSAGE_CERTIFICATE &&
		answer->certificate.height != request->height)
		return ERR_NOT_FOUND;
	return ERR_OK;
}

/* Check that lists which describe the same lines have the same length. */
static enum err check_lists(
	const struct perch *client, const struct request *request)
{
	const struct perch_flight_log *log =
		&client->answer->message.flight_log;
	const struct perch_statement *part = &client->answer->message.statement;

	if (request->query.answer_type == MESSAGE_FLIGHT_LOG &&
		(log->booked_by_count != log->flights_count ||
			log->requested_by_count != log->flights_count ||
			log->took_off_count != log->flights_count))
		return ERR_LENGTH;
	if (request->query.answer_type == MESSAGE_STATEMENT &&
		part->signers_count != part->charges_count)
		return ERR_LENGTH;
	return ERR_OK;
}

void answer_fail_false(struct perch *client, struct request *request,
	struct perch_event *event)
{
	static const struct perch_failure failure = {
		"root", "an answer that fails verification"};

	if (request != NULL && request->turn != NULL && !request->checking)
		request_fail(client, request, ERR_ROOT, &failure, false, event);
}

static enum perch_event_type proof_event(const struct request *request)
{
	return request->proof_type == MESSAGE_WINDOW_PROOF ? PERCH_EVENT_WINDOW
							   : PERCH_EVENT_PROOF;
}

/* Decode a proof of a port's reservations. If neither it nor an earlier answer
 * has proved that its block is final, ask a node for the certificate first. */
static enum err answer_proof(struct perch *client, struct request *request,
	struct conn *conn, struct view body, struct perch_event *event)
{
	struct vote_statement block;

	request->proof_type = request->query.answer_type;
	enum err err = prove_port(client, request->proof_type, body, &block);

	if (err != ERR_OK ||
		failover_on_answer(client, request, clock_monotonic()))
		return err;
	if (hash_equal(&block.hash, &client->certified)) {
		request_report(
			client, request, conn, proof_event(request), event);
		return ERR_OK;
	}

	err = request_start_check(client, request, MESSAGE_CERTIFICATE_QUERY,
		MESSAGE_CERTIFICATE,
		ENCODE(client, certificate_query, .chain = block.chain,
			.height = block.height),
		body);
	if (err == ERR_OK)
		conns_send(client, request, clock_monotonic());
	return err;
}

/* Check the evaluator's proof of a port's reservations against the certificate
 * of its block, which a node sent. */
static enum err answer_proof_certified(struct perch *client,
	struct request *request, struct view body, struct perch_event *event)
{
	struct conn *evaluator =
		conn_of_evaluator(client, request->round.asked);
	struct vote_statement block, signed_block;
	enum err err =
		prove_port(client, request->proof_type, request->kept, &block);

	if (err == ERR_OK)
		err = certificate_decode(&client->decoded->certificate, body);
	if (err == ERR_OK)
		err = certificate_verify(&signed_block,
			&client->decoded->certificate, &client->network,
			&client->signers);
	if (err == ERR_OK && signed_block.height != block.height)
		err = ERR_NOT_FOUND;
	if (err != ERR_OK)
		return err;
	if (!statement_same_block(&signed_block, &block)) {
		request_requeue(client, request, clock_monotonic());
		answer_fail_false(client, request, event);
		conn_distrust(client, evaluator, ERR_SIGNERS,
			"the server's proof is for a block that the members "
			"did not sign");
		return ERR_OK;
	}
	client->certified = block.hash;
	request->query.evaluator = true;
	request_report(client, request, evaluator, proof_event(request), event);
	return ERR_OK;
}

enum err answer_read(struct perch *client, struct request *request,
	struct conn *conn, struct view body, struct perch_event *event)
{
	if (is_port_proof(request->query.answer_type))
		return answer_proof(client, request, conn, body, event);
	if (request->checking && request->first.answer_type == MESSAGE_HEAD)
		return answer_head_certified(
			client, request, conn, body, event);
	if (request->checking && !request_is_tx(request))
		return answer_proof_certified(client, request, body, event);
	if (request->checking)
		return answer_proof_of_tx_status(
			client, request, conn, body, event);
	if (request->query.answer_type == MESSAGE_TX_STATUS)
		return answer_tx_status(client, request, conn, body, event);
	if (request->query.answer_type == MESSAGE_CERTIFIED)
		return answer_certified(client, request, conn, body, event);
	for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
		enum err err;

		if (answers[i].answer_type != request->query.answer_type)
			continue;
		if (answers[i].read != NULL)
			err = answers[i].read(client, body);
		else
			err = message_read(&client->answer->message,
				&client->decoded->message,
				request->query.answer_type, body);
		if (err == ERR_OK)
			err = check_subject(client, request);
		if (err == ERR_OK)
			err = check_lists(client, request);
		if (err != ERR_OK ||
			failover_on_answer(client, request, clock_monotonic()))
			return err;
		if (answers[i].type == PERCH_EVENT_HEAD)
			return answer_head(client, request, conn, event);
		request_report(client, request, conn, answers[i].type, event);
		return ERR_OK;
	}
	return ERR_TYPE;
}
