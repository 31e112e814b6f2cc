/* contract/work.c -- see work.h. */
#include "contract/work.h"

#include <string.h>

#include "contract/keys.h"
#include "contract/state/node.h"

static const struct token_rate WHOLE_RATE = {
	.tokens = WORK_PERCENT,
	.period = 100,
	.burst = 1000 * WORK_BURST_MS * 100 / WORK_PERCENT,
	.wait_max = 1000 * WORK_WAIT_MS_MAX,
};
static const struct token_rate HALF_RATE = {
	.tokens = WORK_PERCENT,
	.period = 200,
	.burst = 1000 * WORK_BURST_MS * 200 / WORK_PERCENT,
	.wait_max = 1000 * WORK_WAIT_MS_MAX,
};

static size_t account_of(const struct state *state, const struct key *wallet)
{
	uint32_t index;

	if (!state_key(state, wallet, &index, NULL))
		index = state->limits.parties_max +
			state_node_place(state, wallet);
	return index % WORK_ACCOUNTS_MAX;
}

/* Return the work of a transaction's signature, unless the account has just
 * paid for it. The end of a signature depends on a hash of the signed bytes, so
 * a wallet cannot make two that end alike. */
static size_t signature_steps(
	struct work_account *account, const struct tx_view *tx)
{
	const uint8_t *end =
		tx->signature.bytes + SIGNATURE_SIZE - sizeof(account->paid);
	bool is_paid = tx->path.size > 0 &&
		       memcmp(account->paid, end, sizeof(account->paid)) == 0;

	memcpy(account->paid, end, sizeof(account->paid));
	return is_paid ? 0 : WORK_SIGNATURE;
}

size_t work_of_operations(const struct state *state)
{
	/* After each evaluation of a rule, the search for the next moment at
	 * which its value changes takes as long again. */
	return state->work + 2 * state->rules_work;
}

void work_charge(struct work_shares *shares, const struct state *state,
	const struct tx_view *tx, size_t receipt_size)
{
	struct work_account *account = &shares->accounts[account_of(
		state, &tx->body.wallet)][tx_is_emergency(tx)];
	size_t steps = WORK_TX + signature_steps(account, tx) +
		       WORK_BYTE * (tx->bytes.size + receipt_size) +
		       work_of_operations(state);
	uint64_t work_us = steps * WORK_STEP_NS / 1000;
	uint64_t now_us = 1000 * (uint64_t)shares->now;

	token_bucket_charge(&account->whole, &WHOLE_RATE, work_us, now_us);
	token_bucket_charge(&account->half, &HALF_RATE, work_us, now_us);
}

time_ms work_free_at(const struct work_shares *shares,
	const struct state *state, const struct key *wallet, bool is_emergency)
{
	const struct work_account *account =
		&shares->accounts[account_of(state, wallet)][is_emergency];

	return (time_ms)(token_bucket_ready_at(&account->whole, &WHOLE_RATE) /
			 1000);
}

bool work_is_heavy(const struct work_shares *shares, const struct state *state,
	const struct key *wallet, bool is_emergency)
{
	const struct work_account *account =
		&shares->accounts[account_of(state, wallet)][is_emergency];

	return (time_ms)(token_bucket_ready_at(&account->half, &HALF_RATE) /
			 1000) > shares->now;
}
