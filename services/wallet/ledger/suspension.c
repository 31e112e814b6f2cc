/* wallet/ledger/suspension.c -- see suspension.h. */
#include "suspension.h"

#include <stdio.h>
#include <string.h>

#include "contract/limits.h"
#include "contract/suspension.h"
#include "gen/contract.h"
#include "wallet/policy.h"

static const char RULE_NAME[] = "suspended";
static const char RULE_TEXT[] = N_("The authority has suspended this port");
/* The ledger takes no rule that is plainly always true. No booking begins 30
 * days ahead, and `tier` lets timetables show the port as closed. */
static const char RULE_CONDITION[] = "tier < 7 or lead < 43200";

/* Only the genesis can give a controller several ports. */
struct controlled_ports {
	size_t count;
	char names[PERCH_OPS_MAX - 2][PERCH_NAME_MAX + 1];
};

/* Queries about a party's ports. */
struct party_survey {
	struct wallet *wallet;
	bool has_failed; /* a query has had no answer */
};

/* False: the query has no answer, or the thing does not exist. */
static bool await_answer(struct party_survey *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	bool has_ended =
		err == PERCH_OK && wallet_wait(self->wallet, *request, event);

	if (has_ended && event->failure == NULL)
		return true;
	self->has_failed |= !has_ended || event->err != PERCH_ERR_NOT_FOUND;
	return false;
}

static void find_ports(struct party_survey *survey,
	struct controlled_ports *out, const struct perch_key *party)
{
	const size_t count_max = sizeof(out->names) / sizeof(out->names[0]);
	struct perch_event event;
	uint64_t request;

	for (unsigned skip = 0; skip < LIMIT_PORTS_MAX;) {
		enum perch_err err = perch_ports_after(
			survey->wallet->client, NULL, skip, &request);
		if (!await_answer(survey, err, &request, &event))
			return;

		for (size_t i = 0; i < event.ports->ports_count; i++, skip++) {
			const struct perch_port *port = &event.ports->ports[i];

			if (memcmp(&port->controller, party, sizeof(*party)) ==
					0 &&
				out->count < count_max)
				memcpy(out->names[out->count++], port->name,
					sizeof(out->names[0]));
		}
		if (!event.ports->more || event.ports->ports_count == 0)
			return;
	}
}

/* Return a reservation whose aircraft may be in the air, or NULL. It is valid
 * until the next request. */
static const struct perch_reservation *find_flight(
	struct party_survey *survey, const char *port)
{
	struct perch_event event;
	uint64_t request;

	for (int64_t from = 0, before = -1; from > before;) {
		enum perch_err err = perch_timetable(
			survey->wallet->client, port, from, &request);
		if (!await_answer(survey, err, &request, &event))
			break;

		before = from;
		for (size_t i = 0; i < event.timetable->reservations_count;
			i++) {
			const struct perch_reservation *one =
				&event.timetable->reservations[i];

			if (reservation_may_be_flying(one->state, one->flags))
				return one;
			from = one->start;
		}
		if (!event.timetable->more)
			break;
	}
	return NULL;
}

static int refuse_flight(
	const struct wallet *wallet, const struct perch_reservation *flight)
{
	char text[600];

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"aircraft %s may be in the air, and needs the "
			"port %s; repeat the command after its "
			"landing, or call its pilot and have each "
			"authority key run set-party with --force"),
		flight->aircraft, flight->port);
	return wallet_print_error(wallet, EXIT_REFUSED, "airborne", text);
}

static bool has_rule(struct party_survey *survey, const char *port)
{
	struct perch_event event;
	uint64_t request;
	enum perch_err err =
		perch_ask_policy(survey->wallet->client, port, &request);

	if (!await_answer(survey, err, &request, &event))
		return false;

	const struct perch_policy *policy = &event.policy->policy;
	for (size_t i = 0; i < policy->rules_count; i++) {
		if (strcmp(policy->rules[i].name, RULE_NAME) == 0)
			return true;
	}
	return false;
}

static int write_port(struct party_survey *survey, struct perch_tx *tx,
	const char *port, enum suspension_change change)
{
	struct perch_set_port_rule rule = {.port = port, .name = RULE_NAME};
	const struct perch_reservation *flight =
		change == SUSPENSION_BEGIN ? find_flight(survey, port) : NULL;

	if (flight != NULL)
		return refuse_flight(survey->wallet, flight);
	if (change == SUSPENSION_END && !has_rule(survey, port))
		return EXIT_GRANTED;

	if (change != SUSPENSION_END) {
		rule.when = RULE_CONDITION;
		rule.text = RULE_TEXT;
		rule.text_ja = po_text(true, RULE_TEXT);
	}
	/* A port that has no room for the rule is suspended all the same. */
	if (change == SUSPENSION_FORCE)
		tx->mode = PERCH_EACH;
	survey->has_failed |= perch_tx_set_port_rule(tx, &rule) != PERCH_OK;
	return EXIT_GRANTED;
}

int suspension_write_ports(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_key *party, enum suspension_change change)
{
	struct party_survey survey = {
		wallet, .has_failed = !lookup_can_ask(wallet)};
	struct controlled_ports ports = {0};

	if (!survey.has_failed)
		find_ports(&survey, &ports, party);
	for (size_t i = 0; i < ports.count; i++) {
		int code = write_port(&survey, tx, ports.names[i], change);
		if (code != EXIT_GRANTED)
			return code;
	}

	if (survey.has_failed)
		fprintf(stderr, "%s: %s\n", wallet->program,
			wallet_localize(wallet,
				"warning: no evaluator answers. If this party "
				"is a port, call the pilots who fly there, and "
				"repeat the command with an evaluator, to stop "
				"or resume its bookings"));
	return wallet_check_signal(wallet);
}

/* True if a transaction suspends a party. */
static bool find_suspended(struct perch_key *party, const struct perch_tx *tx)
{
	struct op_set_party op;

	for (size_t i = 0; i < tx->op_count; i++) {
		struct view body = view_of(tx->ops[i].body, tx->ops[i].size);

		if (tx->ops[i].kind == PERCH_OP_SET_PARTY &&
			op_set_party_decode(&op, body) == ERR_OK &&
			op.up == 0) {
			memcpy(party, &op.party, sizeof(*party));
			return true;
		}
	}
	return false;
}

/* As find_flight, for all ports of a party. */
static const struct perch_reservation *find_flight_to(
	struct wallet *wallet, const struct perch_key *party)
{
	struct party_survey survey = {.wallet = wallet};
	struct controlled_ports ports = {0};
	const struct perch_reservation *flight = NULL;

	find_ports(&survey, &ports, party);
	for (size_t i = 0; flight == NULL && i < ports.count; i++)
		flight = find_flight(&survey, ports.names[i]);
	return flight;
}

int suspension_check_proposal(struct wallet *wallet, const struct perch_tx *tx)
{
	struct perch_key party;

	/* PERCH_EACH: it was proposed with --force. */
	if (tx->mode == PERCH_EACH || !find_suspended(&party, tx))
		return EXIT_GRANTED;

	const struct perch_reservation *flight = find_flight_to(wallet, &party);
	return flight != NULL ? refuse_flight(wallet, flight)
			      : wallet_check_signal(wallet);
}
