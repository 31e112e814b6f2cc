/* corpus/replay.c -- executes histories of a ledger, and prints their results.
 *
 *	corpus_replay < HISTORIES
 *
 * A line at the margin is input, and is printed again. The indented lines below
 * it are its results. Indented input is skipped, so a recorded history must
 * give itself. run/docs/internals/testing.md has the format, which must not
 * change.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "contract/chain.h"
#include "history.h"
#include "service/memory.h"
#include "variants.h"

/* Hashes do not compress, so the results have only their first bytes. */
enum { ROOT_BYTES = 6, ID_BYTES = 3 };

static struct genesis genesis;
static struct arena arena;
static struct state *state;
static struct transitions transitions;

/* A ring of the last transactions whose variants were run. */
enum { EARLIER_MAX = 12 };
static struct tx earlier[EARLIER_MAX];
static size_t earlier_count;

/* Decoded input. The genesis and the earlier transactions borrow from it. */
static uint8_t input[1 << 22];
static size_t input_used;

static struct view from_hex(const char *text)
{
	struct view bytes = view_of(input + input_used, strlen(text) / 2);

	CHECK(bytes.size <= sizeof(input) - input_used);
	CHECK(hex_decode(input + input_used, bytes.size, text) == ERR_OK);
	input_used += bytes.size;
	return bytes;
}

#define DECODE(rule, out, text)                                                \
	CHECK(rule##_decode(out, from_hex(text)) == ERR_OK)

/* ---- results ---- */

static void print_hex(const void *bytes, size_t size)
{
	char text[2 * RECEIPT_BYTES_MAX + 1];

	if (size > 0)
		printf(" %s", hex_encode(text, view_of(bytes, size)));
}

static void print_receipt(const struct tx *tx, const struct receipt *receipt)
{
	if (receipt->code != REFUSAL_GRANTED)
		printf(" refused %s\n",
			refusal_name((enum refusal)receipt->code));

	for (size_t i = 0; i < receipt->ops_count; i++) {
		const struct op_receipt *op = &receipt->ops[i];

		printf(" op %" PRIu64 " %s", tx->ops[i].kind,
			refusal_name((enum refusal)op->code));
		print_hex(op->reservation.data,
			op->reservation.size > 0 ? ID_BYTES : 0);
		print_hex(op->details.data, op->details.size);
		putchar('\n');
	}
}

/* Print the changes of reservations and the lines of statements, which are in
 * no block: each reader computes them. */
static void print_changes(void)
{
	for (size_t i = 0; i < transitions.count; i++) {
		const struct transition *change = &transitions.items[i];

		printf(" change %d>%d by %d", change->from, change->to,
			change->cause);
		print_hex(&change->record.id, ID_BYTES);
		putchar('\n');
	}

	for (size_t i = 0; i < transitions.due_count; i++) {
		const struct due *due = &transitions.dues[i];

		printf(" due %d %d %" PRIu64 "/%" PRIu64 "%s %s %" PRId64 "ms",
			due->kind, due->reason, due->amount, due->limit,
			due->currency, due->port, due->until - due->from);
		print_hex(&due->reservation, ID_BYTES);
		if (due->waiver != DUE_FINAL)
			printf(" waiver %d of window %" PRIu64, due->waiver,
				due->window);
		putchar('\n');
	}
	transitions_rollback(&transitions, (struct transitions_mark){0});
}

/* ---- input ---- */

static void on_genesis(const char *text)
{
	genesis.port_count = genesis.party_count = genesis.node_count = 0;
	genesis.approvals = 0;
	input_used = earlier_count = 0;
	CHECK(sscanf(text, GENESIS_FORMAT, &genesis.protocol_version,
		      &genesis.time, &genesis.max_faulty) == 3);
}

static void on_network(const char *text)
{
	CHECK(hex_decode(genesis.network.bytes, HASH_SIZE, text) == ERR_OK);
}

static void on_limits(const char *text)
{
	DECODE(record_limits, &genesis.limits, text);
}

static void on_approvals(const char *text)
{
	genesis.approvals = (uint32_t)strtoul(text, NULL, 10);
}

static void on_port(const char *text)
{
	genesis.locations[genesis.port_count] = (struct record_location){0};
	DECODE(record_port, &genesis.ports[genesis.port_count++], text);
}

static void on_location(const char *text)
{
	DECODE(record_location, &genesis.locations[genesis.port_count - 1],
		text);
}

static void on_party(const char *text)
{
	DECODE(record_party, &genesis.parties[genesis.party_count++], text);
}

static void on_node(const char *text)
{
	DECODE(record_node, &genesis.nodes[genesis.node_count++], text);
}

static void on_start(const char *text)
{
	static uint8_t journal[CHAIN_JOURNAL_BYTES_MIN];
	struct state_limits limits = state_limits_default;

	CHECK(sscanf(text, CAPACITIES_FORMAT, CAPACITIES(&limits.)) == 8);
	if (state != NULL)
		memory_free(arena.memory, arena.size);

	size_t size = state_bytes(&limits);
	arena_init(&arena, memory_new(size), size, journal, sizeof(journal));
	CHECK(state_init(&state, &arena, &limits, &genesis) == ERR_OK);
}

static void on_chain(const char *text)
{
	state_set_chain(state, (uint8_t)strtoul(text, NULL, 10));
}

static void on_block(const char *text)
{
	arena_keep(&arena, arena_now(&arena));
	contract_begin(state, state_height(state) + 1,
		state_time(state) + strtoll(text, NULL, 10), &transitions);
	CHECK(state_protocol(state).version <= protocol_supported());
	print_changes();
}

static void on_tx(const char *text)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	struct receipt receipt;
	char *rest;
	uint16_t index = (uint16_t)strtoul(text, &rest, 10);
	bool was_free = strtoul(rest, &rest, 10) != 0, is_free = was_free;
	struct tx_view tx = {.signed_bytes = from_hex(rest + 1)};

	CHECK(tx_decode(&tx.body, tx.signed_bytes) == ERR_OK);
	tx.hash = hash_bytes(tx.signed_bytes);

	/* No valid block has such a transaction. The files of version 1 lack
	 * this line. */
	if (state_protocol(state).version > 1 &&
		!state_may_send(state, &tx.body.wallet))
		puts(" unknown signer");

	if (contract_execute(state, &tx, index, &is_free, &receipt, scratch,
		    &transitions))
		print_receipt(&tx.body, &receipt);
	else
		puts(" duplicate");
	if (is_free != was_free)
		puts(" nodes changed");
	print_changes();
	input_used -= tx.signed_bytes.size;
}

static void on_variants(const char *text)
{
	struct tx tx;

	DECODE(tx, &tx, text);
	struct hash digest = variants_digest(state, &tx, earlier,
		earlier_count < EARLIER_MAX ? earlier_count : EARLIER_MAX);
	earlier[earlier_count++ % EARLIER_MAX] = tx;
	print_hex(&digest, ID_BYTES);
	putchar('\n');
}

/* The charges are no part of the state root, but they decide when a block is
 * full. */
static void on_root(const char *text)
{
	struct hash root = state_root(state);

	(void)text;
	print_hex(&root, ROOT_BYTES);
	printf(" %" PRIu64 "\n", contract_charged(state));
}

static void execute(const char *line)
{
	static const struct {
		const char *word;
		void (*run)(const char *text);
	} inputs[] = {
		{"block ", on_block},
		{"tx ", on_tx},
		{"root", on_root},
		{"variants ", on_variants},
		{"genesis ", on_genesis},
		{"network ", on_network},
		{"limits ", on_limits},
		{"approvals ", on_approvals},
		{"port ", on_port},
		{"location ", on_location},
		{"party ", on_party},
		{"node ", on_node},
		{"start ", on_start},
		{"chain ", on_chain},
	};
	size_t i = 0;

	while (strncmp(line, inputs[i].word, strlen(inputs[i].word)) != 0)
		CHECK(++i < sizeof(inputs) / sizeof(inputs[0]));
	inputs[i].run(line + strlen(inputs[i].word));
}

int main(void)
{
	static char line[2 * TX_BYTES_MAX + 32];

	crypto_start();
	while (fgets(line, sizeof(line), stdin) != NULL) {
		if (line[0] == ' ')
			continue;
		fputs(line, stdout);
		line[strcspn(line, "\n")] = '\0';
		execute(line);
	}
	return EXIT_SUCCESS;
}
