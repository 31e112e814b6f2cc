/* tests/fuzz/script.c -- turns bytes into operations, transactions and blocks.
 */
#include "fuzz/script.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/random.h"
#include "contract/invariants.h"
#include "contract/keys.h"
#include "contract/rule_changes.h"
#include "crypto/merkle.h"
#include "gen/table.h"
#include "model/random_op.h"

enum { JOURNAL_BYTES = 1 << 26, MINUTE_MS = 60 * 1000 };

static uint8_t next(struct script *script)
{
	if (script->rest.size == 0)
		return 0;
	script->rest.size--;
	return *script->rest.data++;
}

/* ---- the genesis and its states ---- */

/* Return the key with this number. Keys are kept, because making one is
 * slow. */
static struct key key_of(uint8_t number)
{
	static struct keypair pairs[32];
	static bool made[32];
	uint8_t seed[32] = {number};

	CHECK(number < 32);
	if (!made[number])
		keypair_from_seed(&pairs[number], seed);
	made[number] = true;
	return pairs[number].key;
}

enum { AUTHORITY = 3, NODE = 20, KEYS = 24 };

static const char *const port_names[] = {"east", "north", "west", "nowhere"};
static const char *const pad_names[] = {"a", "b", "c", "d"};

static void fill_genesis(struct genesis *genesis)
{
	genesis->time = INT64_C(1700000000000);
	for (uint8_t i = 0; i < 3; i++) {
		struct record_port *port = &genesis->ports[i];

		*port = (struct record_port){
			.name = view_text(port_names[i]),
			.controller = key_of(5 + i),
			.lead = i * (uint64_t)MINUTE_MS,
			.before = i * (uint64_t)MINUTE_MS,
			.after = i * (uint64_t)MINUTE_MS,
			.duration = 5 * MINUTE_MS,
			.hold = i == 1 ? 3 * MINUTE_MS : 0,
			.no_show = i == 2 ? 2 * MINUTE_MS : 0,
			.pads_count = 3,
		};
		for (uint8_t k = 0; k < 3; k++)
			port->pads[k] = (struct record_pad){
				.name = view_text(pad_names[k]),
				.group = view_text(pad_names[k / 2]),
				.open = k < 2 || i > 0,
			};
	}
	genesis->port_count = 3;

	for (uint8_t i = 0; i < 9; i++) /* the last party controls no port */
		genesis->parties[i] = (struct record_party){
			.key = key_of(i),
			.name = view_text("party"),
			.role = i == AUTHORITY ? ROLE_AUTHORITY
				: i == 4       ? ROLE_OBSERVER
				: i > 4        ? ROLE_CONTROLLER
					       : ROLE_OPERATOR,
			.quota = i == 1 ? 2 : 100,
			.tier = i == 0 ? 2 : 0,
			.up = i != 2,
		};
	genesis->party_count = 9;

	genesis->nodes[0] = (struct record_node){.key = key_of(NODE),
		.name = view_text("node"),
		.role = 2,
		.request = view_text(""),
		.publish = view_text(""),
		.peer = view_text("")};
	genesis->node_count = 1;
}

const struct genesis *script_genesis(void)
{
	static struct genesis *genesis;

	if (genesis == NULL) {
		crypto_start();
		genesis = calloc(1, sizeof(*genesis));
		CHECK(genesis != NULL);
		fill_genesis(genesis);
	}
	return genesis;
}

struct state *script_state(size_t number)
{
	static struct state *states[2];
	static struct arena arenas[2];

	if (states[number] != NULL)
		return states[number];
	size_t size = state_bytes(&state_limits_small);
	void *memory = aligned_alloc(64, (size + 63) / 64 * 64);
	void *journal = malloc(JOURNAL_BYTES);
	CHECK(memory != NULL && journal != NULL);
	memset(memory, 0, size);
	arena_init(&arenas[number], memory, size, journal, JOURNAL_BYTES);
	enum err err = state_init(&states[number], &arenas[number],
		&state_limits_small, script_genesis());
	CHECK(err == ERR_OK);
	state_set_chain(states[number], CHAIN_BFT); /* votes have weights */
	return states[number];
}

/* ---- operations ---- */

static struct id next_reservation(struct script *script)
{
	struct id id = {{0}};
	size_t index = next(script), count = script->reservation_count;

	if (count > SCRIPT_RESERVATIONS_MAX)
		count = SCRIPT_RESERVATIONS_MAX;
	if (count > 0)
		id = script->reservations[index % count];
	return id;
}

static uint64_t draw(void *random, uint64_t bound)
{
	return random_below(random, bound);
}

/* Write an operation of this kind. If `kind` is 0, write the operation that
 * usually comes next for a reservation. Three bytes of the script determine the
 * whole operation, so a short script has many operations. */
static struct op write_likely(struct script *script, uint8_t kind, uint8_t *out)
{
	static struct key keys[KEYS];
	struct random random;
	struct op_source source = {
		.state = script->state,
		.now = state_time(script->state),
		.keys = keys,
		.key_count = KEYS,
		.network = &script_genesis()->network,
		.party_name = view_text("party"),
		.draw = draw,
		.context = &random,
	};
	struct id id = next_reservation(script);
	uint64_t seed = next(script);

	random_seed(&random, seed << 8 | next(script));
	for (uint8_t i = 0; i < KEYS; i++)
		keys[i] = key_of(i);
	if (kind == 0)
		kind = next_op(script->state, &id);
	kind = op_in_force(script->state, kind);
	size_t size = random_op(&source, kind, &id, out);
	return (struct op){.kind = kind, .body = view_of(out, size)};
}

static struct op write_any(struct script *script, uint8_t *out)
{
	uint8_t kind = next(script);
	size_t size = next(script);

	if (size > script->rest.size)
		size = script->rest.size;
	if (size > 0)
		memcpy(out, script->rest.data, size);
	script->rest.data += size;
	script->rest.size -= size;
	return (struct op){.kind = kind, .body = view_of(out, size)};
}

/* Return the operation that a byte selects. A new operation takes the next
 * byte. All other bytes keep their meaning for the inputs of corpus.txt, so the
 * spare ones are not divided by OP_LAST. */
static uint8_t kind_of(uint8_t byte)
{
	enum { SPARE_KINDS = 54 }; /* never changes */

	return 1 + (byte < OP_LAST ? byte : byte % SPARE_KINDS);
}

/* Most operations are about reservations. Many others, such as changes of
 * parties, would soon leave no party that may reserve. */
static void add_op(struct script *script, uint8_t what)
{
	size_t index = script->tx.ops_count++;
	uint8_t *out = script->bodies[index];
	struct op *op = &script->tx.ops[index];

	if (what < 32)
		*op = write_likely(script, OP_RESERVE, out);
	else if (what < 96)
		*op = write_likely(script, 0, out);
	else if (what < 120)
		*op = write_likely(script, kind_of(next(script)), out);
	else
		*op = write_any(script, out);
}

/* ---- blocks and transactions ---- */

static void check_invariants(const struct script *script)
{
	struct violation found = {.rule = 0};
	bool bad = violation_in_state(script->state, &found);

	if (bad)
		fprintf(stderr, "must never happen: %s\n", found.what);
	CHECK(!bad);
}

static void begin_block(struct script *script)
{
	uint8_t minutes = next(script);
	time_ms step = (minutes < 240 ? minutes % 4 : minutes) * MINUTE_MS;

	contract_begin(script->state, state_height(script->state) + 1,
		state_time(script->state) + 1 + step, NULL);
	check_invariants(script);
	script->tx_index = 0;
	script->member_free = true;
	script->blocks++;
}

static void add_reservations(
	struct script *script, const struct receipt *receipt)
{
	for (size_t i = 0; i < receipt->ops_count; i++) {
		const struct view *id = &receipt->ops[i].reservation;

		if (id->size == ID_SIZE)
			memcpy(&script->reservations
					[script->reservation_count++ %
						SCRIPT_RESERVATIONS_MAX],
				id->data, ID_SIZE);
	}
}

/* Return a key that, in most cases, may sign the first operation. */
static uint8_t likely_signer(const struct script *script)
{
	const struct op *op = &script->tx.ops[0];
	const struct op_kind *kind = op_find(op->kind);
	struct op_vacated fact;

	if (kind == NULL || (kind->roles >> ROLE_OPERATOR & 1) != 0)
		return 0;
	if (kind->roles == 1u << ROLE_NODE)
		return NODE;
	if ((kind->roles >> ROLE_AUTHORITY & 1) != 0)
		return AUTHORITY;
	if (op_vacated_decode(&fact, op->body) == ERR_OK &&
		view_equal(fact.port, view_text(port_names[1])))
		return 6;
	return script->serial % 2 == 0 ? 5 : 6;
}

/* Return the key of a party's device, valid or not, or its own if it has none.
 */
static struct key some_device(const struct script *script, struct key own)
{
	static struct record_account account;
	uint32_t party;

	if (!state_party_number(script->state, &own, &party))
		return own;
	state_account(script->state, party, &account);
	if (account.keys_count == 0)
		return own;
	return account.keys[script->serial % account.keys_count].key;
}

static void count_applied(struct script *script, const struct tx *tx,
	const struct receipt *receipt)
{
	for (size_t i = 0; i < receipt->ops_count; i++) {
		uint64_t code = receipt->ops[i].code;

		script->applied[tx->ops[i].kind] += code != REFUSAL_MALFORMED &&
						    code != REFUSAL_ROLE &&
						    code != REFUSAL_ROLLED_BACK;
	}
}

/* Execute a transaction, with the script's serial number as its id. */
static void execute_tx(struct script *script, const struct tx *content)
{
	static uint8_t body[TX_BYTES_MAX], encoded[TX_BYTES_MAX];
	static uint8_t scratch[RECEIPT_SCRATCH];
	static struct receipt receipt;
	struct tx_view tx = {.body = *content};

	memcpy(&tx.body.id, &script->serial, sizeof(script->serial));
	size_t size = tx_encode(body, sizeof(body), &tx.body);
	CHECK(size > 0);
	tx.signed_bytes = view_of(body, size);
	tx.hash = hash_bytes(tx.signed_bytes);
	if (!contract_execute(script->state, &tx, script->tx_index,
		    &script->member_free, &receipt, scratch, NULL))
		return;
	size = receipt_encode(encoded, sizeof(encoded), &receipt);
	CHECK(size > 0);
	struct hash hash = hash_bytes(view_of(encoded, size));
	script->receipts = merkle_node(&script->receipts, &hash);
	CHECK(receipt.ops_count == 0 || receipt.ops_count == tx.body.ops_count);
	script->tx_index++;
	add_reservations(script, &receipt);
	count_applied(script, content, &receipt);
	check_invariants(script);
}

/* Return the pair number of a `reserve`, or 0. */
static uint64_t pair_number(const struct op *op)
{
	struct op_reserve reserve;

	if (op->kind != OP_RESERVE ||
		op_reserve_decode(&reserve, op->body) != ERR_OK)
		return 0;
	return reserve.pair;
}

/* True if another operation is between the two halves of a flight. */
static bool has_split_flight(const struct tx *tx)
{
	for (size_t first = 0; first < tx->ops_count; first++) {
		uint64_t pair = pair_number(&tx->ops[first]);

		for (size_t i = first + 2; pair != 0 && i < tx->ops_count;
			i++) {
			if (pair_number(&tx->ops[i]) == pair)
				return true;
		}
	}
	return false;
}

/* Execute the operations that the script has added. */
static void execute(struct script *script)
{
	uint8_t who = next(script);
	struct tx tx = script->tx;

	script->tx.ops_count = 0;
	if (tx.ops_count == 0)
		return;
	/* Version 1 can grant half of such a flight, which breaks an invariant.
	 * That rule is frozen, and unit_domain tests it. */
	if (!rule_active(script->state, RULE_WHOLE_FLIGHT) &&
		has_split_flight(&tx))
		return;

	script->serial++;
	tx.wallet = key_of(who & 0x70 ? likely_signer(script) : who % 9);
	if (who % 4 == 3)
		tx.wallet = some_device(script, tx.wallet);
	tx.mode = who / 8 % 2;
	tx.valid_until =
		(uint64_t)state_time(script->state) + (who < 0xf0 ? 1000 : 0);
	execute_tx(script, &tx);
}

static void execute_op(struct script *script, uint8_t signer, struct op op)
{
	struct tx tx = {
		.wallet = key_of(signer),
		.valid_until = (uint64_t)state_time(script->state) + 1000,
		.ops_count = 1,
		.ops = {op},
	};

	script->serial++;
	execute_tx(script, &tx);
}

/* Plan a protocol version for the next block, and begin that block.
 * The genesis has version 1, which refuses later operations as malformed. */
static void upgrade(struct script *script, uint8_t version)
{
	struct op_signal_version signal = {version};
	struct op_upgrade plan = {version, state_height(script->state) + 1};
	uint8_t body[OP_BODY_BYTES_MAX];

	size_t size = op_signal_version_encode(body, sizeof(body), &signal);
	execute_op(script, NODE,
		(struct op){OP_SIGNAL_VERSION, view_of(body, size)});

	size = op_upgrade_encode(body, sizeof(body), &plan);
	execute_op(script, AUTHORITY,
		(struct op){OP_UPGRADE, view_of(body, size)});
	begin_block(script);
}

void script_start(struct script *script, struct state *state)
{
	memset(script, 0, sizeof(*script));
	script->state = state;
	begin_block(script);
}

void script_run(struct script *script, struct view bytes)
{
	script->rest = bytes;
	while (script->rest.size > 0 && script->blocks < SCRIPT_BLOCKS_MAX) {
		uint8_t what = next(script);

		if (what < 128 && script->tx.ops_count < TX_OPS_MAX)
			add_op(script, what);
		else if (what < 232)
			execute(script);
		else if (what < 254)
			begin_block(script);
		else
			upgrade(script, what == 254 ? 2 : PROTOCOL_NEWEST);
	}
	execute(script);
}

void script_run_block(struct script *script, struct view bytes)
{
	script->rest = bytes;
	script->blocks = 0;
	begin_block(script);
	script_run(script, script->rest);
}

struct hash script_fingerprint(struct state *state)
{
	struct hash root = state_root(state);
	struct hasher hasher;

	hash_start(&hasher);
	hash_add(&hasher, view_of(&root, sizeof(root)));
	for (size_t i = 0; i < state_port_count(state); i++) {
		struct record_reservation record;
		uint8_t bytes[RECORD_RESERVATION_BYTES_MAX];
		uint64_t cursor = 0;

		while (state_timetable_next(state, i, 0, &cursor, &record)) {
			size_t size = record_reservation_encode(
				bytes, sizeof(bytes), &record);

			CHECK(size > 0);
			hash_add(&hasher, view_of(bytes, size));
		}
	}
	return hash_end(&hasher);
}
