/* sim/apron/ledger.c -- see ledger.h.
 *
 * The state is always that of the last final block. During a stall it stands
 * still. If the nodes go on ordering meanwhile, the blocks are executed at the
 * stall's end, with the times at which they were made.
 */
#include "ledger.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/rule_changes.h"
#include "facts.h"
#include "story.h"

enum { JOURNAL_BYTES = 1 << 20, VALID_MS = MINUTE_MS };

static const struct state_limits own_limits = {
	.ports_max = APRON_PORTS,
	.parties_max = 8,
	.operators_max = APRON_COMPANIES,
	.nodes_max = 1,
	.reservations_max = APRON_BOOKINGS_MAX,
	.group_max = 64,
	.port_max = APRON_BOOKINGS_MAX,
	.replay_cache_max = 8192,
};

/* ---- the genesis ---- */

static void add_party(struct genesis *genesis, struct key *key,
	enum party_role role, const char *name)
{
	*key = (struct key){{(uint8_t)(genesis->party_count + 1)}};
	genesis->parties[genesis->party_count++] =
		(struct record_party){.key = *key,
			.name = view_text(name),
			.role = role,
			.quota = role == ROLE_OPERATOR ? 1000 : 0,
			.up = 1};
}

/* The ports are 600 to 760 m apart, as on the map of sim/island. */
static struct record_location location_of(const struct apron_port *port)
{
	static const uint64_t north[APRON_PORTS] = {0, 53959, 26979};
	static const uint64_t east[APRON_PORTS] = {0, 0, 77373};

	return (struct record_location){view_text(port->name),
		UINT64_C(1255494000) + north[port->index],
		UINT64_C(3197798000) + east[port->index]};
}

static void add_port(struct genesis *genesis, struct apron_port *port)
{
	struct record_port *record = &genesis->ports[genesis->port_count++];

	genesis->locations[port->index] = location_of(port);
	add_party(genesis, &port->key, ROLE_CONTROLLER, port->name);
	*record = (struct record_port){.name = view_text(port->name),
		.controller = port->key,
		.before = (uint64_t)port->buffers / 2,
		.after = (uint64_t)port->buffers / 2,
		.duration = MINUTE_MS,
		.pads_count = port->pad_count};
	for (size_t i = 0; i < port->pad_count; i++)
		record->pads[i] = (struct record_pad){
			.name = view_text(apron_pad_name(&port->pads[i])),
			.group = view_of(&port->pads[i].group, 1),
			.open = 1};
}

void ledger_open(struct apron *apron)
{
	static const char *const companies[APRON_COMPANIES] = {
		"fay", "gus", "hal"};
	static struct genesis genesis; /* too large for the stack */

	genesis.port_count = genesis.party_count = 0;
	genesis.protocol_version = PROTOCOL_NEWEST;
	genesis.time = apron->now - 1;
	for (size_t i = 0; i < APRON_PORTS; i++)
		add_port(&genesis, &apron->ports[i]);
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		struct key *key = &apron->aircraft[i].company;

		if (i < APRON_COMPANIES)
			add_party(&genesis, key, ROLE_OPERATOR, companies[i]);
		else
			*key = apron->aircraft[i < APRON_REAL_AIRCRAFT
						       ? i % APRON_COMPANIES
						       : 0]
				       .company;
	}
	add_party(&genesis, &apron->authority, ROLE_AUTHORITY, "office");
	ledger_open_with(apron, &genesis, &own_limits);
}

void ledger_open_with(struct apron *apron, const struct genesis *genesis,
	const struct state_limits *limits)
{
	/* This keeps its memory for the next seed. */
	static struct sim_archive archive;
	void *memory = calloc(1, state_bytes(limits));
	void *journal = malloc(JOURNAL_BYTES);

	CHECK(memory != NULL && journal != NULL);
	arena_init(&apron->arena, memory, state_bytes(limits), journal,
		JOURNAL_BYTES);
	enum err err =
		state_init(&apron->state, &apron->arena, limits, genesis);
	CHECK(err == ERR_OK);

	apron->network = genesis->network;
	apron->archive = &archive;
	archive_start(&archive, apron->state);
	apron->block_at = apron->now;
}

void ledger_close(struct apron *apron)
{
	free(apron->arena.memory);
	free(apron->arena.journal);
}

/* ---- letters ---- */

static struct apron_letter letter_of(struct apron *apron, const struct key *key)
{
	struct apron_letter letter = {
		.tx = {*key, .valid_until = apron->now + VALID_MS},
		.made_at = apron->now};

	apron->serial++;
	memcpy(&letter.tx.id, &apron->serial, sizeof(apron->serial));
	return letter;
}

struct apron_letter ledger_by_pilot(
	struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_letter letter = letter_of(apron, &aircraft->company);

	letter.by = BY_PILOT;
	letter.aircraft = aircraft;
	letter.is_in_air = apron_is_in_air(aircraft);
	return letter;
}

struct apron_letter ledger_by_staff(
	struct apron *apron, const struct apron_port *port)
{
	struct apron_letter letter = letter_of(apron, &port->key);

	letter.by = BY_STAFF;
	letter.worker = APRON_BUTTON;
	return letter;
}

struct apron_letter ledger_by_authority(struct apron *apron)
{
	struct apron_letter letter = letter_of(apron, &apron->authority);

	letter.by = BY_AUTHORITY;
	return letter;
}

struct apron_letter ledger_by_other(struct apron *apron, const struct key *key)
{
	struct apron_letter letter = letter_of(apron, key);

	letter.by = BY_OTHER;
	return letter;
}

/* A node refuses transactions when its pool is full. */
void ledger_post(struct apron *apron, const struct apron_letter *letter)
{
	for (size_t i = 0; i < letter->tx.count; i++)
		CHECK(letter->tx.ops[i].size > 0);
	if (apron->letter_count == APRON_LETTERS_MAX)
		return;

	apron->letters[apron->letter_count++] = *letter;
	if (letter->due < apron->block_at)
		apron->block_at = latest(letter->due, apron->stalled_until);
}

bool ledger_send(struct apron *apron, const struct apron_letter *letter)
{
	struct apron_letter copy = *letter;
	bool is_bad = apron->has_late_mail && apron_chance(apron, 12);

	copy.due = is_bad ? apron_later(apron, 1, 25)
			  : apron->now + apron_draw(apron, 50, 400);
	if (!is_bad || apron_chance(apron, 70))
		ledger_post(apron, &copy);
	if (is_bad && apron_chance(apron, 30)) {
		copy.due = apron_later(apron, 0, 70);
		ledger_post(apron, &copy);
	}
	return !is_bad;
}

/* ---- reservations ---- */

static struct apron_booking booking_of(
	struct apron *apron, const struct record_reservation *record)
{
	return (struct apron_booking){record->id,
		apron_aircraft_named(apron, record->aircraft),
		apron_pad_named(apron, record->port, record->pad),
		apron_pad_named(
			apron, record->alternate_port, record->alternate_pad),
		(enum reservation_state)record->state, record->flags,
		record->movement, record->nonce, record->version,
		(time_ms)record->start, (time_ms)record->end,
		(time_ms)record->until, (time_ms)record->asked,
		record->terms_count > 0 && record->terms->rate_count > 0};
}

struct apron_booking ledger_read(struct apron *apron, const struct id *id)
{
	struct record_reservation record;

	return state_reservation(apron->state, id, &record)
		       ? booking_of(apron, &record)
		       : (struct apron_booking){.pad = NULL};
}

const struct apron_booking *ledger_find(
	const struct apron *apron, const struct id *id)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		if (memcmp(&apron->bookings[i].id, id, sizeof(*id)) == 0)
			return &apron->bookings[i];
	}
	return NULL;
}

static void read_bookings(struct apron *apron)
{
	struct record_reservation record;
	uint32_t cursor = 0;

	apron->booking_count = 0;
	while (state_reservation_next(apron->state, &cursor, &record)) {
		struct apron_booking booking = booking_of(apron, &record);

		if (booking.pad == NULL || booking.aircraft == NULL)
			continue;
		CHECK(apron->booking_count < APRON_BOOKINGS_MAX);
		apron->bookings[apron->booking_count++] = booking;
	}
}

/* ---- blocks ---- */

static struct transitions block_transitions;

void ledger_begin_block(struct apron *apron, time_ms time)
{
	block_transitions.count = 0;
	apron->transitions = &block_transitions;
	arena_keep(&apron->arena, arena_now(&apron->arena));
	contract_begin(apron->state, state_height(apron->state) + 1, time,
		&block_transitions);
}

bool ledger_execute(struct apron *apron, struct receipt *out,
	const struct apron_letter *letter, const struct tx_view *tx)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	const struct op *op = &tx->body.ops[tx->body.ops_count - 1];
	struct apron_booking before = {.pad = NULL};
	bool member_free = true;
	struct id id;

	if (op_read_reservation(op, &id))
		before = ledger_read(apron, &id);

	if (!contract_execute(apron->state, tx,
		    (uint16_t)apron->archive->next.count, &member_free, out,
		    scratch, &block_transitions) ||
		out->code == REFUSAL_REPLAY || out->code == REFUSAL_EXPIRED ||
		out->code == REFUSAL_FULL)
		return false;

	archive_add_tx(apron->archive, tx, out);
	if (letter->by == BY_OTHER)
		return true;
	if (out->ops_count == tx->body.ops_count)
		apron->on_op(
			apron, &(struct apron_fact){letter, op,
				       &out->ops[out->ops_count - 1], before});
	else if (letter->by == BY_STAFF) /* refused for its signer */
		apron->on_op(apron,
			&(struct apron_fact){letter, op,
				&(struct op_receipt){out->code}, before});
	return true;
}

void ledger_end_block(struct apron *apron)
{
	archive_end_block(apron->archive, &block_transitions, apron->now);
	apron->tally.blocks++;

	uint32_t ports = apron->archive->blocks[apron->archive->height].ports;
	if (ports != 0) {
		read_bookings(apron);
		apron->on_block(apron, ports);
	}
	for (size_t i = 0; i < APRON_PORTS; i++)
		station_on_block(&apron->ports[i].station, apron->now);
}

static struct apron_letter *first_letter(struct apron *apron)
{
	struct apron_letter *first = NULL;

	for (size_t i = 0; i < apron->letter_count; i++) {
		if (first == NULL || apron->letters[i].due < first->due)
			first = &apron->letters[i];
	}
	return first;
}

bool ledger_take(struct apron *apron, struct apron_letter *out, time_ms time)
{
	struct apron_letter *first = first_letter(apron);

	if (first == NULL || first->due > time)
		return false;
	*out = *first;
	*first = apron->letters[--apron->letter_count];
	return true;
}

static void make_block(struct apron *apron, time_ms time)
{
	struct apron_letter letter;
	struct receipt receipt;
	struct tx_view tx;

	ledger_begin_block(apron, time);
	while (apron->archive->next.count < BLOCK_TXS_MAX &&
		ledger_take(apron, &letter, time)) {
		station_tx_open(&tx, &letter.tx);
		(void)ledger_execute(apron, &receipt, &letter, &tx);
	}
	ledger_end_block(apron);
}

static time_ms next_block_time(struct apron *apron)
{
	const struct apron_letter *letter = first_letter(apron);
	time_ms time = state_height(apron->state) == 0
			       ? apron->now
			       : state_block_due(apron->state);

	if (letter != NULL && letter->due < time)
		time = letter->due;
	if (!apron->orders_in_stall)
		time = latest(time, apron->stalled_until);
	return latest(time, state_time(apron->state) + 1);
}

bool ledger_is_due(struct apron *apron)
{
	apron->block_at = next_block_time(apron);
	return apron->block_at <= apron->now;
}

void ledger_step(struct apron *apron)
{
	while (ledger_is_due(apron))
		make_block(apron, apron->block_at);
}

arena_mark ledger_begin_trial(struct apron *apron)
{
	arena_mark mark = arena_now(&apron->arena);

	contract_begin(apron->state, state_height(apron->state) + 1,
		latest(apron->now, state_time(apron->state) + 1), NULL);
	return mark;
}

void ledger_dry_run(
	struct apron *apron, struct receipt *out, const struct station_tx *tx)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	arena_mark mark = ledger_begin_trial(apron);
	bool member_free = false;
	struct tx_view view;

	station_tx_open(&view, tx);
	(void)contract_execute(
		apron->state, &view, 0, &member_free, out, scratch, NULL);
	arena_rollback(&apron->arena, mark);
}

void ledger_stall(struct apron *apron, time_ms until, bool goes_on_ordering)
{
	apron->stalled_until = until;
	apron->orders_in_stall = goes_on_ordering;
	apron->block_at = until;
}
