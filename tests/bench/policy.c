/* tests/bench/policy.c -- the cost of the rules of ports: instructions for a
 * reservation, and memory. policy.sh runs it.
 *
 *   perch-bench-policy none LIVE     execute blocks at a port without a policy,
 *   perch-bench-policy rules LIVE    with 8 rules,
 *   perch-bench-policy all LIVE      or with hours, daylight and these 8 rules
 *   perch-bench-policy memory        give 4,096 ports 8 rules each
 *
 * The 8 rules read every field but the weather, and permit each request, so all
 * of them are evaluated. The port has 4 pads, and LIVE reservations in 28 days.
 * With `all`, the authority has set the daylight rule, and hours that use the
 * sun and holidays; the 8 rules are the controller's.
 */
#include <stdio.h>

#include "contract/policy/policy.h"
#include "gen/table.h"
#include "ledger_copy.h"

enum { PORT_RULES_MAX = 8 }; /* that a controller has in force at one time */
enum { OPERATORS = 20, BLOCKS = 4, BLOCK_TXS = 50, PORTS = 4096 };
#define T0 INT64_C(1700000000000)

static const char *const rules[PORT_RULES_MAX] = {
	"tier < 6 and (minute >= 1320 or minute < 360)",
	"tier < 6 and (per_hour > 60 or per_day > 800)",
	"pad_per_hour > 20 or pad_per_day > 200",
	"week_hours > 100",
	"mass > 25000 or movement == departure and length > 30",
	"class == 1 and gap < 2 or class == 2 and gap < 1",
	"month == 1 and day <= 3 and weekday != sun",
	"lead < 30 or start > 21:55",
};

enum { AUTHORITY = OPERATORS, CONTROLLER };

static struct genesis genesis;
static struct keypair keys[CONTROLLER + 1];
static struct ledger_copy maker, checker;
static struct mempool *pool;
static struct tx_view txs[BLOCK_TXS];
static size_t tx_count;

static void make_genesis(void)
{
	static const char *const pads[] = {"a", "b", "c", "d"};
	genesis.time = T0;
	for (int i = 0; i <= CONTROLLER; i++) {
		keypair_from_seed(&keys[i], (uint8_t[32]){(uint8_t)(i + 1)});
		genesis.parties[genesis.party_count++] =
			(struct record_party){keys[i].key, view_text("party"),
				i < OPERATORS    ? ROLE_OPERATOR
				: i == AUTHORITY ? ROLE_AUTHORITY
						 : ROLE_CONTROLLER,
				1000000, .up = 1};
	}
	genesis.port_count = 1;
	genesis.ports[0] = (struct record_port){view_text("port"),
		.controller = keys[CONTROLLER].key, .pads_count = 4};
	for (int i = 0; i < 4; i++)
		genesis.ports[0].pads[i] = (struct record_pad){
			view_text(pads[i]), view_text(pads[i]), .open = 1};
}

static void add_tx(size_t signer, uint64_t kind, struct view body)
{
	static uint8_t bytes[BLOCK_TXS][2048], one[TX_BYTES_MAX];
	static uint64_t number;
	struct tx tx = {
		.wallet = keys[signer].key,
		.valid_until = T0 + 60000,
		.ops_count = 1,
		.ops = {{kind, body}},
	};
	number++;
	memcpy(&tx.id, &number, sizeof(number));
	size_t size = tx_sign(one, &tx, &keys[signer], &genesis.network);
	memcpy(bytes[tx_count], one, size);
	CHECK(tx_open(&txs[tx_count], view_of(bytes[tx_count], size)) ==
		ERR_OK);
	const struct tx_view *added = &txs[tx_count++];
	CHECK(mempool_put(pool, added, &added->body.wallet, false) == ERR_OK);
}

#define ADD(signer, kind, rule, ...)                                           \
	do {                                                                   \
		uint8_t body[OP_BODY_BYTES_MAX];                               \
		size_t size = rule##_encode(                                   \
			body, sizeof(body), &(struct rule){__VA_ARGS__});      \
		add_tx(signer, kind, view_of(body, size));                     \
	} while (0)

/* callgrind counts what these two functions do. */
void measured_signatures(void);
void measured_block(const struct block_ref *block);

__attribute__((noinline)) void measured_signatures(void)
{
	for (size_t i = 0; i < tx_count; i++)
		CHECK(tx_verify(&txs[i], &genesis.network) == ERR_OK);
}

__attribute__((noinline)) void measured_block(const struct block_ref *block)
{
	CHECK(chain_connect(checker.chain, block, NULL) == ERR_OK);
}

static void make_block(bool is_measured)
{
	static uint8_t out[BLOCK_BYTES_MAX];
	struct chain_template template = {
		.now = chain_tip(maker.chain).time + 1,
		.proposer = &keys[0],
		.txs_max = BLOCK_TXS_MAX};
	struct block_ref block;
	chain_build(maker.chain, pool, &template, out, &block, NULL);
	if (is_measured) {
		measured_signatures();
		measured_block(&block);
	} else {
		CHECK(chain_connect(checker.chain, &block, NULL) == ERR_OK);
	}
	empty_pool(pool);
	tx_count = 0;
}

/* Reserve the next of all windows of 5 minutes from 06:00 to 22:00, which come
 * in a scattered order. */
static void add_reservation(char serials[OPERATORS][8])
{
	enum { OF_DAY = 16 * 10, ALL = 28 * OF_DAY * 4 };
	static size_t count;
	size_t place = count++ * 7919 % ALL, window = place / 4;
	size_t who = (window * 4 + place % 4) % OPERATORS;
	time_ms start =
		(T0 / LOCAL_DAY_MS + 1 + (time_ms)(window / OF_DAY)) *
			LOCAL_DAY_MS +
		(6 * 60 + (time_ms)(window % OF_DAY) * 6) * LOCAL_MINUTE_MS;
	ADD(who, OP_RESERVE, op_reserve, view_text("port"),
		genesis.ports[0].pads[place % 4].name, (uint64_t)start,
		(uint64_t)(start + 5 * LOCAL_MINUTE_MS),
		view_text(serials[who]), .movement = MOVEMENT_ARRIVAL);
}

/* At 60 degrees south, the November sun is up in all windows. */
static void add_hours_and_daylight(void)
{
	const struct view port = view_text("port"), no = view_text("no");

	ADD(AUTHORITY, OP_SET_LOCATION, op_set_location, port, 300000000,
		1450000000);
	ADD(AUTHORITY, OP_SET_HOLIDAYS, op_set_holidays, port, .added_count = 3,
		.added = {20231103, 20231123, 20240101});
	make_block(false);

	ADD(AUTHORITY, OP_SET_HOURS, op_set_hours, port, view_text("hours"),
		.hours = view_text("Mo-Fr 05:00-22:00,22:30-23:30; Sa,Su,PH "
				   "sunrise-sunset; Dec 29-Jan 03 off"),
		.text = no);
	ADD(AUTHORITY, OP_SET_PORT_RULE, op_set_port_rule, port,
		view_text("daylight"),
		.when = view_text("not daylight and tier < 3"), .text = no);
	make_block(false);
}

static void reserve(size_t rule_count, bool has_hours, size_t live)
{
	char serials[OPERATORS][8], name[2] = "0";

	ledger_open(&maker, &genesis);
	ledger_open(&checker, &genesis);
	pool = open_pool();

	for (size_t i = 0; i < OPERATORS; i++) {
		snprintf(serials[i], sizeof(serials[i]), "JA%zu", i);
		ADD(i, OP_REGISTER_AIRCRAFT, op_register_aircraft,
			view_text(serials[i]), view_of(&keys[i].key, KEY_SIZE));
		ADD(i, OP_DESCRIBE_AIRCRAFT, op_describe_aircraft,
			view_text(serials[i]), 2, 4000);
	}

	for (size_t i = 0; i < rule_count; i++, name[0]++)
		ADD(CONTROLLER, OP_SET_PORT_RULE, op_set_port_rule,
			view_text("port"), view_text(name),
			.when = view_text(rules[i]), .text = view_text("no"));
	make_block(false);
	if (has_hours)
		add_hours_and_daylight();

	for (size_t done = 0; done < live + BLOCKS * BLOCK_TXS;
		done += BLOCK_TXS) {
		for (size_t i = 0; i < BLOCK_TXS; i++)
			add_reservation(serials);
		make_block(done >= live);
	}

	struct policy_record policy;
	state_policy_at(checker.state, 0, &policy);
	CHECK(policy.rules_count == rule_count + has_hours &&
		policy.hours_count == has_hours);
	CHECK(state_live_count(checker.state) == live + BLOCKS * BLOCK_TXS);
	printf("%d\n", BLOCKS * BLOCK_TXS);
}

/* ---- memory ---- */

static double resident_mb(void)
{
	char line[128];
	FILE *file = fopen("/proc/self/statm", "r");
	CHECK(file != NULL && fgets(line, sizeof(line), file) != NULL);
	fclose(file);
	return (double)strtoul(strchr(line, ' '), NULL, 10) * 4096 / 1e6;
}

/* Let the authority send an operation in a block of its own. */
static void execute(struct state *state, uint64_t kind, struct view body)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	static struct tx_view tx;
	static struct receipt receipt;
	uint64_t height = state_height(state) + 1;
	bool member_free = false;
	contract_begin(state, height, T0 + (time_ms)height * 1000, NULL);
	tx.body = (struct tx){.wallet = keys[OPERATORS].key,
		.valid_until = (uint64_t)state_time(state) + 1,
		.ops_count = 1,
		.ops = {{kind, body}}};
	memcpy(&tx.body.id, &height, sizeof(height));
	CHECK(contract_execute(
		state, &tx, 0, &member_free, &receipt, scratch, NULL));
	CHECK(receipt.ops_count == 1 && receipt.ops[0].code == REFUSAL_GRANTED);
	arena_keep(state_arena(state), arena_now(state_arena(state)));
}

#define EXECUTE(state, kind, rule, ...)                                        \
	execute(state, kind,                                                   \
		view_of(body, rule##_encode(body, sizeof(body),                \
				      &(struct rule){__VA_ARGS__})))

static void fill_ports(void)
{
	static uint8_t journal[CHAIN_JOURNAL_BYTES_MIN];
	static char names[PORTS][8] = {"port"};
	struct state_limits limits = state_limits_default;
	uint8_t body[OP_BODY_BYTES_MAX];
	struct arena arena;
	struct state *state;

	limits.ports_max = PORTS;
	size_t size = state_bytes(&limits) + 64;
	arena_init(&arena, memory_new(size), size, journal, sizeof(journal));
	genesis.party_count = 1;
	genesis.parties[0] = genesis.parties[OPERATORS];
	CHECK(state_init(&state, &arena, &limits, &genesis) == ERR_OK);

	for (unsigned i = 1; i < PORTS; i++) {
		struct keypair tower;
		keypair_from_seed(&tower,
			(uint8_t[32]){0, (uint8_t)i, (uint8_t)(i >> 8)});
		snprintf(names[i], sizeof(names[i]), "q%04u", i);
		EXECUTE(state, OP_REGISTER_PARTY, op_register_party, tower.key,
			view_text(names[i]), ROLE_CONTROLLER);
		EXECUTE(state, OP_REGISTER_PORT, op_register_port,
			view_text(names[i]), tower.key, .duration = 60000,
			.pads_count = 1,
			.pads = {{view_text("a"), view_text("a")}});
	}

	state_root(state);
	double before = resident_mb();

	for (unsigned i = 0; i < PORTS * PORT_RULES_MAX; i++)
		EXECUTE(state, OP_SET_PORT_RULE, op_set_port_rule,
			view_text(names[i / PORT_RULES_MAX]),
			view_of(&"abcdefgh"[i % PORT_RULES_MAX], 1),
			.when = view_text(rules[i % PORT_RULES_MAX]),
			.text = view_text("no"));
	state_root(state);

	printf("%d ports: %.0f MB without rules, %.0f MB with 8 rules each\n",
		PORTS, before, resident_mb());
}

int main(int argc, char **argv)
{
	crypto_start();
	make_genesis();
	if (argc == 2 && strcmp(argv[1], "memory") == 0) {
		fill_ports();
		return 0;
	}
	CHECK(argc == 3);
	reserve(strcmp(argv[1], "none") == 0 ? 0 : PORT_RULES_MAX,
		strcmp(argv[1], "all") == 0, strtoul(argv[2], NULL, 10));
	return 0;
}
