/* tests/unit/contract/domain.c -- random operations of every kind, checked
 * against contract/invariants.h and the model of the timetable (tests/model).
 *
 * There are few pads, wallets and aircraft, so nearly all operations conflict.
 * Every transaction goes through a block. Each refusal must be one that the
 * schema declares, and each operation must be granted. Now and then a block
 * is reverted, the state root is computed again from all records, or the state
 * is replaced by its snapshot. PERCH_OPS: number of operations.
 */
/* test: short sanitized optimised version_2 version_3 seconds=15 */
#include "contract/upgrade.h"
#include "domain_fixture.h"
#include "domain_queries.h"
#include "domain_scenarios.h"

/* Refusals that must occur in every run, because a run without them would test
 * too little. They are so frequent that they occur with every seed. */
static const enum refusal frequent[] = {REFUSAL_ROLE,
	REFUSAL_UNKNOWN_RESERVATION, REFUSAL_UNKNOWN_PAD, REFUSAL_PAST,
	REFUSAL_BAD_WINDOW, REFUSAL_HORIZON, REFUSAL_SLOT_TAKEN,
	REFUSAL_AIRCRAFT_BUSY, REFUSAL_PAIR_TIME, REFUSAL_FULL,
	REFUSAL_NOT_OWNER, REFUSAL_VERSION, REFUSAL_QUOTA, REFUSAL_ROLLED_BACK,
	REFUSAL_AIRCRAFT_TAKEN, REFUSAL_PORT_RULE, REFUSAL_BAD_RULE,
	REFUSAL_UNKNOWN_RULE, REFUSAL_AUTHORITY_RULE, REFUSAL_CURRENCY,
	REFUSAL_MEASURED, REFUSAL_DEVICE_ROLE};

static const struct state_limits limits = {
	.ports_max = 8,
	.parties_max = 24,
	.operators_max = 8,
	.nodes_max = 16,
	.reservations_max = RESERVATIONS_MAX,
	.group_max = 8,
	.port_max = 12,
	.replay_cache_max = 4096,
};

__typeof__(signature_make) __real_signature_make, __wrap_signature_make;

/* The contract verifies only the votes in a `slash`, and a device's consent.
 * Signing transactions and blocks, too, would take a third of the time. */
void __wrap_signature_make(struct signature *out, const struct keypair *pair,
	const char *type, const struct hash *network, struct view body)
{
	*out = (struct signature){{0}};
	if (strcmp(type, message_name(MESSAGE_PRECOMMIT)) == 0 ||
		strcmp(type, "consent") == 0)
		__real_signature_make(out, pair, type, network, body);
}

static struct test_run *test_run_new(uint64_t seed, uint8_t protocol,
	enum who (*write_tx)(struct test_run *t))
{
	struct test_run *t = calloc(1, sizeof(*t));

	t->genesis = genesis_new();
	t->genesis->protocol_version = protocol;
	add_port(t->genesis, "wide", "aabc", MINUTE, 0, MINUTE);
	for (size_t i = 0; i < t->genesis->port_count; i++) {
		struct record_port *port = &t->genesis->ports[i];

		if (view_equal(port->name, view_text("north")))
			port->hold = 3 * (uint64_t)MINUTE;
		if (view_equal(port->name, view_text("wide")))
			port->no_show = 2 * (uint64_t)MINUTE;
	}
	t->genesis->locations[1] = (struct record_location){
		.port = t->genesis->ports[1].name, .latitude = 1};
	t->genesis->limits = (struct record_limits){33, 5, 5};
	t->genesis->parties[1].quota = 12;
	t->genesis->parties[1].tier = 2;
	for (int i = NODES; i < VOTERS; i++) {
		const struct key *key = &node_keys(i)->key;

		t->genesis->nodes[i] = t->genesis->nodes[0];
		t->genesis->nodes[i].key = *key;
		t->genesis->parties[t->genesis->party_count++] =
			(struct record_party){
				.key = *key,
				.name = view_text("voter"),
				.role = ROLE_NODE,
				.up = 1,
			};
	}
	t->genesis->node_count = VOTERS;
	t->genesis->max_faulty = 1;
	chain_fixture_open(&t->fixture, t->genesis, &limits);
	random_seed(&t->random, seed);
	t->now = T0;
	t->write_tx = write_tx;
	t->upgrade_from = SIZE_MAX;
	return t;
}

static void test_run_free(struct test_run *t)
{
	chain_fixture_close(&t->fixture);
	free(t->genesis);
	free(t);
}

/* ---- building and checking blocks ---- */

static void check_ledger(struct test_run *t)
{
	if (!t->breaks_flights)
		assert_invariants(state_in(t));
	assert_model(model_check(&t->model, state_in(t)), state_in(t));
}

/* Count the rare situations that some runs must reach. */
static void count_cases(struct test_run *t)
{
	const struct transitions *changes = t->fixture.transitions;

	for (size_t i = 0; i < t->model.count; i++) {
		struct record_reservation at =
			record_in(state_in(t), &t->model.list[i]);

		t->disputed += has_flag(&at, RECORD_DISPUTED);
		t->overlaps += has_flag(&at, RECORD_OVERLAPS);
		t->cleared_emergencies += has_flag(&at, RECORD_EMERGENCY) &&
					  at.state == RESERVATION_CLEARED;
		t->recallable +=
			has_flag(&at, RECORD_UNIDENTIFIED) && !is_on_pad(&at);
	}
	for (size_t i = 0; i < changes->due_count; i++) {
		const struct due *line = &changes->dues[i];

		t->recalled_bills +=
			line->kind == DUE_RECALLED && line->amount > 0;
		t->waivers += line->waiver == DUE_WAIVING;
	}
	t->shared_stops +=
		port_of(t, view_text("east")).pads[0].stops_count == 8;
}

static void check_block(struct test_run *t, const struct block_ref *block)
{
	struct violation found = {0};
	struct block body;
	struct tx_view tx;
	struct receipt receipt;

	assert_int_equal(block_decode(&body, block->bytes), ERR_OK);
	for (size_t i = 0; i < body.txs_count; i++) {
		read_tx(&body, i, &tx, &receipt);
		for (size_t k = 0; k < receipt.ops_count; k++) {
			uint64_t code = receipt.ops[k].code;
			uint64_t kind = tx.body.ops[k].kind;

			assert_true(code_is_declared(kind, code));
			t->ops++;
			t->codes[code]++;
			t->kinds[kind] += code == REFUSAL_GRANTED;
		}
	}
	if (!t->breaks_flights &&
		violation_in_block(&t->watch, t->fixture.memory.state, block,
			t->fixture.transitions, &found))
		fail_msg("must never happen: %s", found.what);
	assert_model(
		model_follow(&t->model, t->fixture.transitions, state_in(t)),
		state_in(t));
	if (!t->breaks_flights)
		assert_invariants(state_in(t));
	count_cases(t);
}

/* Compute the state root from all records, without the hashes that the state
 * keeps. */
static void check_root(struct test_run *t)
{
	static struct proof proof;
	uint8_t port_bytes[RECORD_PORT_BYTES_MAX];
	struct record_reservation records[RESERVATIONS_MAX + 1];
	struct state *state = t->fixture.memory.state;
	struct hash root = state_root(state);

	for (size_t port = 0; port < state_port_count(state); port++) {
		uint64_t cursor = 0;
		size_t count = 0;

		while (state_timetable_next(
			state, port, 0, &cursor, &records[count]))
			count++;
		sort_for_proof(records, count);
		state_proof(state, port, &proof, port_bytes);
		assert_int_equal(proof_check(&proof, &root), ERR_OK);
		assert_int_equal(
			proof_first(&proof, NULL, 0, records, count), ERR_OK);
	}
}

/* Continue with a state that was loaded from a snapshot. Its records can have
 * other indexes than before. */
static void load_snapshot(struct test_run *t)
{
	struct state *state = t->fixture.memory.state;
	struct hash root = state_root(state);
	uint8_t *bytes = malloc(state_save_bytes(state));
	size_t size = state_save(state, bytes);

	assert_int_equal(
		state_load(state, t->genesis, view_of(bytes, size), &root),
		ERR_OK);
	chain_reset(t->fixture.chain, chain_tip(t->fixture.chain));
	check_ledger(t);
	free(bytes);
}

/* Let a node prove that another one has signed twice. Now and then, the proof
 * is false or about no vote. */
static void put_slash(struct test_run *t)
{
	struct vote_statement vote = {
		.chain = 0, /* the first engine of this ledger */
		.height = draw(t, 9),
		.round = draw(t, 4),
	};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, draw(t, 2));
	pool_put_slash(&t->fixture, &t->builder, (int)draw(t, VOTERS), &vote,
		draw(t, 4) != 0, t->genesis);
}

/* Let a node report the engines that it can run: usually all but `pow`. */
static void put_report(struct test_run *t)
{
	const struct keypair *node = node_keys((int)draw(t, VOTERS));
	struct op_signal_engines op = {draw(t, 10) ? 13 : draw(t, 16)};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, draw(t, 2));
	t->builder.tx.wallet = node->key;
	ADD_OP(&t->builder, op_signal_engines, &op);
	assert_int_equal(
		pool_put_signed(&t->fixture, &t->builder, node, t->genesis),
		ERR_OK);
}

/* Give a voter the weight 1 again. Otherwise no other engine could follow
 * `bft`. */
static void put_weight(struct test_run *t)
{
	struct op_set_weight op = {node_keys((int)draw(t, VOTERS))->key, 1};

	start_tx(&t->builder, AUTHORITY, ++t->number, t->now + MINUTE, 0);
	ADD_OP(&t->builder, op_set_weight, &op);
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, AUTHORITY, t->genesis),
		ERR_OK);
}

/* Let a node signal the next protocol version, and the authority plan it.
 * That is refused until all voters have signalled it. */
static void put_upgrade(struct test_run *t)
{
	const struct keypair *node = node_keys((int)draw(t, VOTERS));
	uint64_t next = t->upgrade_step != 0 ? protocol_of(t).version + 1u
					     : test_protocol();
	struct op_signal_version signal = {draw(t, 10) ? next : 1};
	struct op_upgrade plan = {next, height_of(t) + draw(t, 6)};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, 0);
	t->builder.tx.wallet = node->key;
	ADD_OP(&t->builder, op_signal_version, &signal);
	assert_int_equal(
		pool_put_signed(&t->fixture, &t->builder, node, t->genesis),
		ERR_OK);

	start_tx(&t->builder, AUTHORITY, ++t->number, t->now + MINUTE, 0);
	ADD_OP(&t->builder, op_upgrade, &plan);
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, AUTHORITY, t->genesis),
		ERR_OK);
}

static void put_operators(struct test_run *t, bool is_up)
{
	start_tx(&t->builder, AUTHORITY, ++t->number, t->now + MINUTE,
		TX_MODE_EACH);
	for (enum who who = ALICE; who <= CAROL; who++) {
		const struct key *key = &keys_of(who)->key;
		struct op_set_party op = {*key, party_of(t, who).quota, is_up};

		ADD_OP(&t->builder, op_set_party, &op);
	}
}

static void submit_as_authority(struct test_run *t)
{
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, AUTHORITY, t->genesis),
		ERR_OK);
}

/* Random operators never stop flying. So if the upgrade waits, the authority
 * soon suspends them for a block, and terminates the flights. True: this is
 * such a block. */
static bool put_grounding(struct test_run *t)
{
	struct upgrade_flight flights[4];
	size_t count =
		upgrade_list_flights(chain_state(t->fixture.chain), flights, 4);

	if (count == 0 || draw(t, 4) == 0)
		return false;

	put_operators(t, false);
	for (size_t i = 0; i < count; i++) {
		struct op_terminate op = {
			flights[i].reservation, view_text("upgrade")};

		ADD_OP(&t->builder, op_terminate, &op);
	}
	submit_as_authority(t);
	t->grounded_height = height_of(t) + 1;
	return true;
}

/* Change the policy of a port. Now and then, a second operation follows, whose
 * refusal can revert the first one. */
static void put_policy(struct test_run *t)
{
	static const uint8_t kinds[] = {OP_SET_PORT_RULE, OP_SET_PORT_RULE,
		OP_SET_PORT_RULE, OP_SET_PORT_RULE, OP_SET_PRICE, OP_SET_PRICE,
		OP_SET_NOTICE, OP_SET_LOCAL_TIME, OP_REPORT_WEATHER,
		OP_REPORT_WEATHER, OP_REPORT_WEATHER_BY_HAND, OP_SET_HOURS,
		OP_SET_HOURS, OP_SET_HOLIDAYS, OP_SET_LOCATION};
	struct record_reservation at = some_entry(t);
	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, draw(t, 2));
	enum who who = add_op_on(t, &at, kinds[draw(t, sizeof(kinds))]);
	while (draw(t, 4) == 0 && t->builder.tx.ops_count < 4)
		add_op_on(t, &at, kinds[draw(t, sizeof(kinds))]);
	t->builder.tx.wallet = keys_of(who)->key;
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, who, t->genesis), ERR_OK);
}

/* Let an operator or a port add a device, or change one. */
static void put_device(struct test_run *t, enum who who)
{
	struct op_source source = source_of(t);
	struct id none = {{0}};

	source.network = &t->genesis->network;
	source.party_name = party_of(t, who).name;
	start_tx(&t->builder, who, ++t->number, t->now + MINUTE, 0);
	uint8_t body[OP_BODY_BYTES_MAX];
	size_t size = random_op(&source, OP_ADD_DEVICE, &none, body);
	memcpy(t->builder.bodies[0], body, size);
	add_encoded_op(&t->builder, OP_ADD_DEVICE, size);
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, who, t->genesis), ERR_OK);
}

/* Return the party's own key or, now and then, that of one of its devices. A
 * block must leave out a device that was removed or has ended. */
static const struct keypair *some_key_of(struct test_run *t, enum who who)
{
	const struct keypair *pair = random_device(draw(t, RANDOM_DEVICES));
	uint32_t party;

	if (!state_device(state_in(t), &pair->key, &party, NULL))
		return keys_of(who);

	struct key owner = state_party_key(state_in(t), party);
	return key_equal(&owner, &keys_of(who)->key) ? pair : keys_of(who);
}

static void put_outage(struct test_run *t)
{
	const struct keypair *node = node_keys((int)draw(t, VOTERS));
	struct op_report_outage op = {
		t->genesis->ports[draw(t, t->genesis->port_count)].name,
		draw(t, 2)};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, 0);
	t->builder.tx.wallet = node->key;
	ADD_OP(&t->builder, op_report_outage, &op);
	assert_int_equal(
		pool_put_signed(&t->fixture, &t->builder, node, t->genesis),
		ERR_OK);
}

static void put_restore(struct test_run *t)
{
	const struct keypair *node = node_keys((int)draw(t, VOTERS));
	struct op_report_restore op = {draw(t, height_of(t) + 1)};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, 0);
	t->builder.tx.wallet = node->key;
	ADD_OP(&t->builder, op_report_restore, &op);
	assert_int_equal(
		pool_put_signed(&t->fixture, &t->builder, node, t->genesis),
		ERR_OK);
}

static void fill_block(struct test_run *t)
{
	static const enum who with_devices[] = {ALICE, BOB, TOWER, WEST_TOWER};
	size_t later = (protocol_of(t).version - 1u) * t->upgrade_step;
	bool has_few_rules = t->write_tx == write_locked_pad_tx ||
			     t->write_tx == write_uneven_price_tx;

	if (put_grounding(t))
		return;
	if (t->grounded_height != 0 && t->grounded_height == height_of(t)) {
		put_operators(t, true);
		submit_as_authority(t);
	}
	if (t->ops >= t->upgrade_from + later && protocol_of(t).next < 3 &&
		protocol_of(t).version < test_protocol())
		put_upgrade(t);
	if (draw(t, has_few_rules ? 40 : 4) == 0)
		put_policy(t);
	if (draw(t, 50) == 0)
		put_slash(t);
	if (draw(t, 15) == 0)
		put_weight(t);
	if (draw(t, 10) == 0)
		put_report(t);
	if (draw(t, 10) == 0)
		put_device(t, with_devices[draw(t, 4)]);
	if (protocol_of(t).version >= 3 && draw(t, 10) == 0)
		put_outage(t);
	/* A restore stops every pad, which would starve the other scenarios. */
	if (t->write_tx == write_random_tx && draw(t, 100) == 0 &&
		protocol_of(t).version >= 4)
		put_restore(t);
	for (uint64_t i = draw(t, TXS); i > 0; i--) {
		enum who who = t->write_tx(t);
		const struct keypair *signer = some_key_of(t, who);

		t->builder.tx.wallet = signer->key;
		while (who <= CAROL && t->builder.tx.ops_count < 8 &&
			draw(t, 2))
			insert_own_op(t);
		assert_int_equal(pool_put_signed(&t->fixture, &t->builder,
					 signer, t->genesis),
			ERR_OK);
	}
}

static void one_block(struct test_run *t)
{
	bool is_reverted = draw(t, 10) == 0;
	struct hash root = root_of(&t->fixture);
	time_ms then = t->now;
	uint64_t epoch = state_epoch(state_in(t)).since;
	uint64_t height = chain_tip(t->fixture.chain).height;

	if (is_reverted) {
		model_copy(&t->before, &t->model);
		t->watch_before = t->watch;
	}

	/* Set the block's time first: the random operations depend on it. */
	t->now = state_time_floor(state_in(t));
	t->now += 1 + (time_ms)draw(t, 25000);
	if (draw(t, 300) == 0)
		t->now += 2 * HOUR;
	if (draw(t, 1000) == 0) /* to reach the ends of weeks and months */
		t->now += (time_ms)draw(t, 5 * 24) * HOUR;
	fill_block(t);
	struct block_ref block = build(&t->fixture, t->now, true);
	check_block(t, &block);
	empty_pool(t->fixture.pool);
	t->epochs += state_epoch(state_in(t)).since != epoch;
	if (is_reverted) {
		chain_disconnect(t->fixture.chain, height);
		model_copy(&t->model, &t->before);
		t->watch = t->watch_before;
		t->now = then;
		t->reverted++;
		struct hash back = root_of(&t->fixture);
		assert_true(hash_equal(&root, &back));
		check_ledger(t);
	}
	if (draw(t, 10) == 0)
		check_queries(t);
	if (draw(t, 20) == 0)
		check_root(t);
	if (draw(t, 100) == 0)
		load_snapshot(t);
}

static bool was_never_granted(const struct test_run *t, uint64_t kind)
{
	return is_sent(kind) &&
	       op_is_in_version(op_find(kind), test_protocol()) &&
	       t->kinds[kind] == 0;
}

/* True if the run has not yet seen everything that it must see. */
static bool lacks_a_case(const struct test_run *t)
{
	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		if (was_never_granted(t, kind))
			return true;
	}
	for (size_t i = 0; i < sizeof(frequent) / sizeof(frequent[0]); i++) {
		if (t->codes[frequent[i]] == 0)
			return true;
	}
	return t->epochs == 0 || t->disputed == 0;
}

static size_t ops_wanted(size_t usual)
{
	const char *given = getenv("PERCH_OPS");

	return given != NULL ? strtoul(given, NULL, 10) : usual;
}

/* Go on with a new ledger, and keep the counts. An old ledger has so many
 * closures and rules that it grants few flights. */
static struct test_run *with_new_ledger(struct test_run *old)
{
	struct test_run *t = test_run_new(
		draw(old, UINT32_MAX), test_protocol(), old->write_tx);

	t->ops = old->ops;
	t->epochs = old->epochs;
	t->disputed = old->disputed;
	memcpy(t->codes, old->codes, sizeof(t->codes));
	memcpy(t->kinds, old->kinds, sizeof(t->kinds));
	test_run_free(old);
	return t;
}

/* The ledger begins with protocol version 1, and is upgraded on its way. */
TEST(domain)
{
	struct test_run *t =
		test_run_new(test_seed("domain"), 1, write_random_tx);
	size_t most = ops_wanted(OPS);

	t->upgrade_from = t->upgrade_step = OPS / 2 / test_protocol();
	/* Some operations are granted only in the epoch of a certain engine. */
	while (t->ops < most || (lacks_a_case(t) && t->ops < 4 * most)) {
		if (t->ops >= most && height_of(t) > 2000 &&
			protocol_of(t).version == test_protocol())
			t = with_new_ledger(t);
		one_block(t);
	}
	printf("%zu operations, %zu on their own transaction, %llu blocks, %zu "
	       "reverted, %zu epochs, %zu disputed\n",
		t->ops, t->own_ops, (unsigned long long)height_of(t),
		t->reverted, t->epochs, t->disputed);
	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++)
		printf("  %s %zu\n", op_find(kind)->name, t->kinds[kind]);
	for (int code = 0; code <= REFUSAL_LAST; code++)
		printf("  %s %zu\n", refusal_name((enum refusal)code),
			t->codes[code]);
	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		const struct op_kind *op = op_find(kind);

		if (was_never_granted(t, kind))
			fail_msg("%s was never granted", op->name);
		if (!is_sent(kind) && (op->roles >> ROLE_OPERATOR & 1) != 0)
			fail_msg("the runs must not leave out %s", op->name);
	}
	assert_int_equal(protocol_of(t).version, test_protocol());
	assert_true(t->epochs > 0);
	assert_true(t->disputed > 0);
	for (size_t i = 0; i < sizeof(frequent) / sizeof(frequent[0]); i++)
		assert_true(t->codes[frequent[i]] > 0);
	test_run_free(t);
}

/* One port has all the traffic, and most requests are valid. So its rules often
 * decide about waiting reservations and extensions, which is rare above. */
TEST(one_port)
{
	struct test_run *t = test_run_new(
		test_seed("one_port"), test_protocol(), write_east_tx);
	while (t->ops < OPS / 5)
		one_block(t);
	printf("%zu reserved, %zu extended, %zu refused by a rule\n",
		t->kinds[OP_RESERVE], t->kinds[OP_EXTEND],
		t->codes[REFUSAL_PORT_RULE]);
	assert_true(t->kinds[OP_EXTEND] > 0);
	assert_true(t->codes[REFUSAL_PORT_RULE] > 0);
	test_run_free(t);
}

TEST(bad_days)
{
	uint64_t seed = test_seed("bad_days");
	size_t ops = 0, reassigned = 0, waived = 0;

	if (test_protocol() < 3)
		skip();
	while (ops < ops_wanted(OPS / 8)) {
		struct test_run *t =
			test_run_new(seed++, test_protocol(), write_bad_day_tx);

		while (t->ops < 700)
			one_block(t);
		waived += t->waivers;
		ops += t->ops;
		reassigned += t->kinds[OP_REASSIGN];
		test_run_free(t);
	}
	printf("%zu operations, %zu reassigned, %zu waived\n", ops, reassigned,
		waived);
	assert_true(reassigned > 0 && waived > 0);
}

TEST(uneven_prices)
{
	uint64_t seed = test_seed("uneven_prices");
	size_t ops = 0, amended = 0, refused = 0;

	while (ops < ops_wanted(OPS / 8)) {
		struct test_run *t = test_run_new(
			seed++, test_protocol(), write_uneven_price_tx);

		while (t->ops < 300)
			one_block(t);
		ops += t->ops;
		amended += t->kinds[OP_AMEND];
		refused += t->codes[REFUSAL_PRICE];
		test_run_free(t);
	}
	printf("%zu operations, %zu amended, %zu refused for a price\n", ops,
		amended, refused);
	assert_true(amended > 0 && refused > 0);
}

/* Every other ledger begins with protocol version 2, which leaves closures,
 * open requests and contingent landings to version 3. */
TEST(busy_pads)
{
	static const enum refusal wanted[] = {REFUSAL_PAD_STOPPED,
		REFUSAL_MOVED, REFUSAL_UNKNOWN_STOP, REFUSAL_UNKNOWN_CLOSURE,
		REFUSAL_OTHER_CLOSURE};
	enum { WANTED = sizeof(wanted) / sizeof(wanted[0]) };
	uint64_t seed = test_seed("busy_pads");
	size_t ops = 0, overlaps = 0, counts[WANTED] = {0};

	if (test_protocol() < 3)
		skip();
	for (bool lacks = true; ops < ops_wanted(OPS / 8) || lacks; seed++) {
		struct test_run *t = test_run_new(seed,
			seed % 2 == 0 ? 2 : test_protocol(), write_busy_pad_tx);

		t->upgrade_from = 200;
		while (t->ops < 1000)
			one_block(t);
		ops += t->ops;
		overlaps += t->overlaps;
		lacks = overlaps == 0;
		for (size_t i = 0; i < WANTED; i++) {
			counts[i] += t->codes[wanted[i]];
			lacks |= counts[i] == 0;
		}
		test_run_free(t);
		assert_true(!lacks || ops < 2 * OPS);
	}
	printf("%zu operations, %zu overlaps\n", ops, overlaps);
}

/* Every fourth ledger begins with protocol version 2, which leaves clearances
 * without locks to version 3. */
TEST(locked_pads)
{
	static const enum refusal wanted[] = {REFUSAL_LOCKED,
		REFUSAL_UNKNOWN_LOCK, REFUSAL_SEQUENCE, REFUSAL_VERSION};
	enum { WANTED = sizeof(wanted) / sizeof(wanted[0]) };
	uint64_t seed = test_seed("locked_pads");
	size_t ops = 0, cleared = 0, recallable = 0, shares = 0;
	size_t counts[WANTED] = {0};

	if (test_protocol() < 3)
		skip();
	for (bool lacks = true; ops < ops_wanted(OPS / 8) || lacks; seed++) {
		struct test_run *t =
			test_run_new(seed, seed % 4 == 0 ? 2 : test_protocol(),
				write_locked_pad_tx);

		t->upgrade_from = 200;
		while (t->ops < 1000)
			one_block(t);
		ops += t->ops;
		cleared += t->cleared_emergencies;
		recallable += t->recallable;
		shares += t->codes[REFUSAL_UNSEEN_EMERGENCY];
		lacks = cleared == 0 || recallable == 0;
		for (size_t i = 0; i < WANTED; i++) {
			counts[i] += t->codes[wanted[i]];
			lacks |= counts[i] == 0;
		}
		test_run_free(t);
		assert_true(!lacks || ops < 2 * OPS);
	}
	printf("%zu operations, %zu locked, %zu beyond a share; blocks with a "
	       "cleared emergency %zu, with a vacated landing %zu\n",
		ops, counts[0], shares, cleared, recallable);
}

TEST(recalls)
{
	uint64_t seed = test_seed("recalls");
	size_t ops = 0, bills = 0;

	if (test_protocol() < 4)
		skip();
	while (ops < ops_wanted(OPS / 8) || bills < 5) {
		struct test_run *t =
			test_run_new(seed++, test_protocol(), write_recall_tx);

		while (t->ops < 1000)
			one_block(t);
		ops += t->ops;
		bills += t->recalled_bills;
		test_run_free(t);
		assert_true(bills >= 5 || ops < 2 * OPS);
	}
	printf("%zu operations, %zu bills of recalled landings\n", ops, bills);
}

TEST(positions)
{
	uint64_t seed = test_seed("positions");
	size_t ops = 0, stated = 0, far = 0, taken = 0;

	if (test_protocol() < 3)
		skip();
	while (ops < ops_wanted(OPS / 30)) {
		struct test_run *t = test_run_new(
			seed++, test_protocol(), write_position_tx);

		while (t->ops < 1000)
			one_block(t);
		ops += t->ops;
		stated += t->kinds[OP_SET_PAD_POSITION];
		far += t->codes[REFUSAL_FAR_FROM_PORT];
		taken += t->codes[REFUSAL_POSITION_TAKEN];
		test_run_free(t);
	}
	printf("%zu operations, %zu granted, %zu too far, %zu taken\n", ops,
		stated, far, taken);
	assert_true(stated > 0 && far > 0 && taken > 0);
}

TEST(workers)
{
	if (test_protocol() < 3)
		skip();

	struct test_run *t = test_run_new(
		test_seed("workers"), test_protocol(), write_workers_tx);
	while (t->ops < ops_wanted(OPS / 30)) {
		put_device(t, TOWER);
		one_block(t);
	}
	printf("%zu released, %zu refused, %zu blocks with a shared stop\n",
		t->kinds[OP_RELEASE_STOP], t->codes[REFUSAL_OTHER_STOP],
		t->shared_stops);
	assert_true(t->shared_stops > 0 && t->codes[REFUSAL_OTHER_STOP] > 0);
	test_run_free(t);
}

/* Run many short ledgers, each with the next seed. An old ledger has so many
 * closures and rules that it grants few flights. */
static void run_flights(uint64_t seed, bool breaks_flights)
{
	size_t ops = 0, own_ops = 0, granted = 0, landed = 0;

	while (ops < ops_wanted(OPS / 5)) {
		struct test_run *t = test_run_new(seed++,
			breaks_flights ? 1 : test_protocol(), write_flight_tx);

		t->breaks_flights = breaks_flights;
		if (breaks_flights)
			t->upgrade_from = 500;
		while (t->ops < 1000)
			one_block(t);
		ops += t->ops;
		own_ops += t->own_ops;
		granted += t->codes[REFUSAL_GRANTED];
		landed += t->kinds[OP_LANDED] + t->kinds[OP_LANDED_V2];
		test_run_free(t);
	}

	printf("%zu operations, %zu granted, %zu on their own transaction, %zu "
	       "landings\n",
		ops, granted, own_ops, landed);
	assert_true(own_ops > 0);
}

/* Most requests are valid, so many aircraft fly. */
TEST(flights)
{
	run_flights(test_seed("flights"), false);
}

/* Protocol version 1 grants a flight whose take-off was changed before its
 * landing was reserved. That breaks invariants, but the ledger must go on, also
 * after an upgrade. */
TEST(broken_flights)
{
	run_flights(test_seed("broken_flights"), true);
}

/* The same seed gives the same blocks, with the same state roots, whatever the
 * memory contained before. */
TEST(deterministic)
{
	uint64_t seed = test_seed("deterministic");
	struct hash hashes[2];

	for (int i = 0; i < 2; i++) {
		struct test_run *t =
			test_run_new(seed, test_protocol(), write_random_tx);

		memset(t->fixture.memory.journal, i * 0x55,
			CHAIN_JOURNAL_BYTES_MIN);
		for (int block = 0; block < 200; block++)
			one_block(t);
		hashes[i] = chain_tip(t->fixture.chain).hash;
		test_run_free(t);
	}
	assert_true(hash_equal(&hashes[0], &hashes[1]));
}
