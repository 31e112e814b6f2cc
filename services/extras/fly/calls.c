/* fly/calls.c -- answer the pilot's calls with libperch. */
#include "fly.h"

#include <perch/policy.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "gen/vote.h"
#include "wallet/destination.h"
#include "wallet/ledger/diversion.h"
#include "wallet/print/clearance_file.h"
#include "wallet/refused.h"
#include "wallet/lookup.h"

/* ---- requests ---- */

static enum perch_err send_request(struct fly *fly, struct fly_call *call)
{
	const struct pilot_action *action = &call->action;
	struct perch *client = fly->wallet->client;
	uint64_t *request = &call->request;

	switch ((unsigned)action->kind) {
	case PILOT_READ_HEAD:
		return perch_ask_head(client, false, request);
	case PILOT_READ_LOG:
		return perch_ask_flight_log(client, NULL,
			fly->settings.aircraft, NULL, action->from,
			action->until, action->next, request);
	case PILOT_READ_HISTORY:
		return perch_history(client, &action->id, NULL, NULL,
			action->number, request);
	case PILOT_READ_TIMETABLE:
		return perch_timetable(
			client, action->port, action->from, request);
	case PILOT_READ_PORTS:
		return perch_ports_after(
			client, NULL, (unsigned)action->number, request);
	case PILOT_PROVE_PORT:
		return perch_prove_first(
			client, action->port, 1, NULL, request);
	case PILOT_READ_QUOTE:
		return perch_ask_quote(
			client, &fly->settings.key, call->tx, 0, request);
	case PILOT_READ_PROOF:
		return call->block == NULL ? perch_ask_certified(client,
						     action->number, request)
					   : perch_ask_certificate(client,
						     action->number, request);
	case PILOT_DRY_RUN:
		return perch_simulate(client, call->tx, request);
	case PILOT_SUBMIT:
		wallet_extend_validity(fly->wallet, call->tx);
		return perch_submit(client, call->tx, PERCH_FINAL, request);
	default:
		call->state = CALL_JOB;
		return PERCH_OK;
	}
}

/* A job that is waiting may have set a timeout of its own. */
void fly_begin_call(struct fly *fly, struct fly_call *call)
{
	struct perch *client = fly->wallet->client;
	time_ms before = perch_timeout_of(client),
		own = call->action.timeout_ms;

	perch_set_timeout(client, own != 0 ? own : fly->wallet->tx_timeout_ms);
	call->state = CALL_SENT;
	if (send_request(fly, call) != PERCH_OK)
		call->state = CALL_FAILED;
	perch_set_timeout(client, before);
}

/* ---- replies ---- */

static void keep_block(struct fly_call *call, const struct perch_bytes *bytes)
{
	struct certified certified;
	enum err err =
		certified_decode(&certified, view_of(bytes->data, bytes->size));

	CHECK(err == ERR_OK); /* libperch has verified it */
	call->block_size = certified.block.size;
	call->block = malloc(call->block_size);
	CHECK(call->block != NULL);
	memcpy(call->block, certified.block.data, call->block_size);
}

/* Check the clearance, and write it to the file of --clearance-out. The pilot
 * itself watches its end. */
static bool prove(const struct fly *fly, struct perch_clearance *out,
	const struct fly_call *call,
	const struct perch_certificate *certificate)
{
	const char *path = wallet_text(fly->wallet, "clearance-out");
	const struct perch_expected expected = {
		.aircraft = fly->settings.aircraft,
		.movement = call->action.end == LEG_LANDING ? PERCH_ARRIVAL
							    : PERCH_DEPARTURE,
		.at = perch_now(),
	};
	uint8_t bytes[PERCH_CLEARANCE_BYTES_MAX];
	size_t size = 0;

	if (perch_clearance_make(call->block, call->block_size,
		    &call->action.id, certificate->bytes, certificate->size,
		    bytes, &size) != PERCH_OK)
		return false;

	enum perch_verdict verdict = perch_clearance_check(
		fly->wallet->network, bytes, size, &expected, out);
	if (verdict != PERCH_VERDICT_VALID && verdict != PERCH_VERDICT_EXPIRED)
		return false;

	/* A full disk must not keep an autopilot from its clearance. */
	return path == NULL || clearance_save(fly->wallet, path, bytes, size) ||
	       fly->autopilot != NULL;
}

static struct pilot_answer answer_of(const struct result *result)
{

	return (struct pilot_answer){
		.outcome = result->exit_code == EXIT_GRANTED   ? PILOT_GRANTED
			   : result->exit_code == EXIT_REFUSED ? PILOT_REFUSED
							       : PILOT_UNKNOWN,
		.reason = result->reason,
		.valid_until = result->valid_until,
		.status = result->tx_status,
	};
}

bool fly_read_reply(struct fly *fly, struct pilot_answer *out,
	struct fly_call *call, const struct perch_event *event)
{
	struct pilot_answer answer = {
		.outcome = PILOT_GRANTED, .evaluator = event->evaluator};

	if (event->failure != NULL) {
		bool is_refused = event->type == PERCH_EVENT_TX_STATUS &&
				  event->tx_status->refused;

		answer.outcome = is_refused ? PILOT_REFUSED : PILOT_UNKNOWN;
		answer.reason = event->failure->code;
	} else if (event->type == PERCH_EVENT_HEAD) {
		answer.number = event->head->final_height;
	} else if (event->type == PERCH_EVENT_FLIGHT_LOG) {
		answer.log = event->flight_log;
	} else if (event->type == PERCH_EVENT_HISTORY) {
		answer.history = event->history;
	} else if (event->type == PERCH_EVENT_TIMETABLE) {
		answer.timetable = event->timetable;
	} else if (event->type == PERCH_EVENT_PORTS) {
		answer.ports = event->ports;
	} else if (event->type == PERCH_EVENT_PROOF &&
		   strcmp(event->proof->port.name, call->action.port) == 0) {
		answer.record = event->proof;
	} else if (event->type == PERCH_EVENT_QUOTE) {
		answer.quote = event->quote->quote_count > 0
				       ? event->quote->quote
				       : NULL;
	} else if (event->type == PERCH_EVENT_CERTIFIED) {
		keep_block(call, event->certified);
		fly_begin_call(fly, call);
		return false;
	} else if (event->type == PERCH_EVENT_CERTIFICATE &&
		   prove(fly, &call->proof, call, event->certificate)) {
		answer.clearance = &call->proof;
	} else if (event->type == PERCH_EVENT_TX_STATUS ||
		   event->type == PERCH_EVENT_SIMULATE) {
		call->result = refused_result_of(
			fly->wallet, call->tx, event->tx_status);
		answer = answer_of(&call->result);
	} else {
		answer.outcome = PILOT_UNKNOWN;
	}

	*out = answer;
	return true;
}

/* ---- jobs ---- */

static unsigned explain_wait(struct fly *fly, const struct pilot_action *action)
{
	struct uncleared *search = &fly->reasons[action->end];

	if (fly->request_heights[action->end] != action->number)
		*search = (struct uncleared){action->number};
	fly->request_heights[action->end] = action->number;
	uncleared_print(fly->wallet, search, &action->reservation);
	return search->outcome.code;
}

struct pilot_answer fly_do_job(struct fly *fly, struct fly_call *call)
{
	static struct place_list places; /* too large for the stack */
	const struct pilot_action *action = &call->action;
	const struct perch_transition change = {.height = action->number,
		.cause = PERCH_OP_CLOSE_PAD,
		.reservation = action->reservation};
	struct pilot_answer answer = {.outcome = PILOT_GRANTED};
	struct wallet *wallet = fly->wallet;

	switch ((unsigned)action->kind) {
	case PILOT_READ_PARTY:
		if (!company_ask(wallet_call(wallet), wallet_company(wallet)))
			answer.outcome = PILOT_UNKNOWN;
		answer.party = wallet->company.info.has_party ||
					       !wallet->company.has_own_key
				       ? &wallet->company.info
				       : NULL;
		break;
	case PILOT_READ_PLACES:
		if (!diversion_read(wallet, &places, &action->reservation))
			answer.outcome = PILOT_UNKNOWN;
		answer.places = &places;
		answer.number = perch_evaluator_count(wallet->client);
		break;
	case PILOT_READ_REASON:
		answer.number = explain_wait(fly, action);
		break;
	case PILOT_BOOK:
		call->result = fly_book(fly, call);
		answer = answer_of(&call->result);
		answer.is_price_refused = fly->quotes.was_refused;
		for (size_t i = 0; i < QUOTES_MAX; i++)
			answer.number += fly->quotes.agreed[i].forfeit;
		break;
	case PILOT_SHOW_CLOSURE:
		lookup_print_closure(wallet, &change);
		break;
	default:
		destination_warn(
			wallet, &action->id, action->reservation.height);
	}
	return answer;
}
