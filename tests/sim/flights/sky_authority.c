/* sim/flights/sky_authority.c -- see sky_authority.h. */
#include "sky_authority.h"

#include "base/check.h"
#include "contract/rule_changes.h"
#include "lab/world/world.h"
#include "sky_block.h"
#include "sky_check.h"
#include "sky_mail.h"

enum { VOTES_MAX = 3 };

/* Return the same operations as a new transaction of this key. */
static struct apron_letter signed_by(struct sky *sky,
	const struct apron_letter *letter, const struct key *key)
{
	struct apron_letter fresh = sky_letter(sky, key), copy = *letter;

	copy.tx.wallet = *key;
	copy.tx.id = fresh.tx.id;
	copy.tx.valid_until = fresh.tx.valid_until;
	return copy;
}

/* ---- during the day ---- */

void sky_second(struct sky *sky, const struct apron_letter *letter)
{
	if (!key_equal(&letter->tx.wallet, &sky->apron.authority))
		return;

	struct apron_letter vote =
		signed_by(sky, letter, &sky->setup->deputy.key);
	vote.due = apron_later(&sky->apron, 0, 3);
	ledger_post(&sky->apron, &vote);
}

static void terminate(struct sky *sky, const struct id *id)
{
	struct op_terminate op = {*id, view_text("by order")};

	SKY_SEND(sky, &sky->apron.authority, OP_TERMINATE, op_terminate, &op);
}

/* Suspend a party now and then, and let it come back soon. */
static void review(struct sky *sky, const struct key *key, unsigned percent)
{
	struct record_party party;
	if (!state_party(sky->apron.state, key, &party) ||
		!apron_chance(&sky->apron, party.up ? percent : 30))
		return;
	struct op_set_party op = {party.key, party.quota, !party.up};
	SKY_SEND(sky, &sky->apron.authority, OP_SET_PARTY, op_set_party, &op);
}

void sky_govern(struct sky *sky)
{
	const struct setup *setup = sky->setup;
	const struct key *honest = sky_present_key(sky, &setup->pilots[0].key);
	struct apron *apron = &sky->apron;
	if (apron->now < sky->authority_at)
		return;
	sky->authority_at = apron_later(apron, 20, 60);

	review(sky, &setup->rogue.key, 4);
	review(sky, &setup->operators[0].key, 4);
	review(sky, &setup->controllers[0].key, 4);
	review(sky, honest, 1);

	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++) {
		if (ledger_find(apron, &sky->flights[i].lost))
			terminate(sky, &sky->flights[i].lost);
	}
	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		struct record_party party;
		if (!key_equal(&at->operator_key, honest) &&
			state_party(apron->state, &at->operator_key, &party) &&
			!party.up && apron_chance(apron, 40))
			terminate(sky, &at->id);
	}
}

/* ---- before and after it ---- */

/* A key with too many open proposals can still sign that of the other key. */
static void decide_now(struct sky *sky, const struct apron_letter *letter)
{
	for (int i = 0; i < VOTES_MAX; i++) {
		struct apron_letter vote = signed_by(sky, letter,
			i == 1 ? &sky->setup->deputy.key
			       : &sky->apron.authority);

		sky_execute(sky, &vote);
		if (sky_code_of(&sky->receipt) == REFUSAL_GRANTED)
			return;
	}
	/* Votes that never met have used up the proposals of both keys. */
	if (sky_code_of(&sky->receipt) == REFUSAL_PROPOSALS)
		world_fail(sky->world, RESULT_VOID, "the authority must wait");
	else
		sky_fail(sky, "the authority is refused `%s` (%d)",
			op_find(letter->tx.ops[0].kind)->name,
			sky_code_of(&sky->receipt));
}

static void upgrade(struct sky *sky)
{
	const struct state *state = sky->apron.state;
	struct op_signal_version signal = {protocol_supported()};
	struct apron_letter letter;

	for (size_t i = 0; i < sky->setup->genesis->node_count; i++) {
		letter = sky_letter(sky, &sky->setup->nodes[i].key);
		LEDGER_OP(
			&letter, OP_SIGNAL_VERSION, op_signal_version, &signal);
		sky_execute(sky, &letter);
	}

	/* The votes take a block each. */
	struct op_upgrade op = {
		protocol_supported(), state_height(state) + VOTES_MAX + 1};
	letter = sky_letter(sky, &sky->apron.authority);
	LEDGER_OP(&letter, OP_UPGRADE, op_upgrade, &op);
	decide_now(sky, &letter);
	while (state_height(state) < op.height &&
		sky->world->result == RESULT_PASSED)
		sky_wait(sky, sky->apron.now + 1);
}

void sky_begin_governing(struct sky *sky)
{
	struct apron_letter letter = sky_letter(sky, &sky->apron.authority);
	struct op_register_aircraft whose = {view_text(SKY_WEIGHED),
		view_of(&sky->setup->rogue.key, KEY_SIZE)};
	struct op_describe_aircraft mass = {
		.aircraft = whose.aircraft, .mass = SKY_SIGNED_MASS};
	struct op_set_approvals approvals = {.needed = 2};

	LEDGER_OP(&letter, OP_REGISTER_AIRCRAFT, op_register_aircraft, &whose);
	LEDGER_OP(&letter, OP_DESCRIBE_AIRCRAFT, op_describe_aircraft, &mass);
	decide_now(sky, &letter);

	letter = sky_letter(sky, &sky->apron.authority);
	LEDGER_OP(&letter, OP_SET_APPROVALS, op_set_approvals, &approvals);
	decide_now(sky, &letter);

	if (state_protocol(sky->apron.state).version < PROTOCOL_NEWEST)
		upgrade(sky);
}

static void readmit(struct sky *sky, const struct key *key)
{
	struct apron_letter letter = sky_letter(sky, &sky->apron.authority);
	struct record_party party;

	if (!state_party(sky->apron.state, key, &party) || party.up)
		return;
	struct op_set_party op = {party.key, party.quota, true};
	LEDGER_OP(&letter, OP_SET_PARTY, op_set_party, &op);
	decide_now(sky, &letter);
}

void sky_end_suspensions(struct sky *sky)
{
	readmit(sky, sky_present_key(sky, &sky->setup->pilots[0].key));
	for (size_t i = 0; i < APRON_PORTS; i++)
		readmit(sky, &sky->apron.ports[i].key);
}
