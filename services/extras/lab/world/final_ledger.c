/* lab/world/final_ledger.c -- executes the final blocks, and checks the
 * contract's invariants. */
#include "final_ledger.h"

#include "base/check.h"
#include "pages.h"

static size_t aligned(size_t size)
{
	return (size + 63) / 64 * 64;
}

/* Return the next `size` bytes of the ledger's memory. */
static void *take(uint8_t **next, size_t size)
{
	void *taken = *next;

	*next += aligned(size);
	return taken;
}

void final_ledger_start(struct final_ledger *ledger,
	const struct genesis *genesis, const struct replica_limits *limits,
	uint8_t engine)
{
	size_t state_size = state_bytes(limits->state);
	size_t size = aligned(state_size) + aligned(limits->journal_bytes) +
		      aligned(chain_bytes()) +
		      aligned(sizeof(*ledger->transitions)) +
		      aligned(sizeof(*ledger->recent));

	final_ledger_free(ledger);
	ledger->memory = pages_new(size);
	ledger->memory_size = size;

	uint8_t *next = ledger->memory;
	void *state_memory = take(&next, state_size);
	arena_init(&ledger->arena, state_memory, state_size,
		take(&next, limits->journal_bytes), limits->journal_bytes);
	enum err err = state_init(
		&ledger->state, &ledger->arena, limits->state, genesis);
	CHECK(err == ERR_OK);

	ledger->chain = chain_init(
		take(&next, chain_bytes()), ledger->state, genesis, engine);
	ledger->transitions = take(&next, sizeof(*ledger->transitions));
	ledger->recent = take(&next, sizeof(*ledger->recent));
}

void final_ledger_free(struct final_ledger *ledger)
{
	pages_free(ledger->memory, ledger->memory_size);
	*ledger = (struct final_ledger){};
}

enum err final_ledger_append(
	struct final_ledger *ledger, const struct block_ref *block)
{
	transitions_rollback(ledger->transitions, (struct transitions_mark){});

	enum err err = chain_connect(ledger->chain, block, ledger->transitions);
	if (err == ERR_OK)
		chain_set_final(ledger->chain, block->header.height);
	return err;
}

const char *final_ledger_violation(
	struct final_ledger *ledger, const struct block_ref *block)
{
	if (violation_in_block(ledger->recent, ledger->state, block,
		    ledger->transitions, &ledger->violation) ||
		violation_in_state(ledger->state, &ledger->violation))
		return ledger->violation.what;
	return NULL;
}
