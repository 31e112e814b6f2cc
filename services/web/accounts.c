/* web/accounts.c -- see accounts.h. */
#include "accounts.h"

#include "base/check.h"

enum {
	/* A client may be so far ahead of the clock before it is in debt. */
	CREDIT_US = ACCOUNT_SHARE * ACCOUNT_BURST_US,
	/* A client that has stopped is out of debt after this time. */
	DEBT_US_MAX = 10000000,
	/* Clients without debt may ask the nodes so far ahead of the pace. */
	NODES_BURST_US = 16 * ACCOUNT_QUESTION_US,
};

static const unsigned places_max[PLACES] = {
	[PLACE_QUESTION] = QUESTIONS_MAX,
	[PLACE_SUBMIT] = SUBMITS_MAX,
	[PLACE_POLL] = POLLS_MAX,
	[PLACE_ARCHIVE] = ARCHIVE_READERS_MAX,
	[PLACE_DOWNLOAD] = DOWNLOADS_MAX,
};

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* A /56 has twice the share of a /64, and a /48 four times. */
static unsigned weight_of(size_t level)
{
	return 1u << (IP_SUBNET - level);
}

/* ---- payers ---- */

static size_t index_of(
	const struct accounts *accounts, struct view name, size_t tag)
{
	uint8_t bytes[sizeof(accounts->secret) + 1 + KEY_SIZE] = {0};
	size_t index;

	CHECK(name.size <= KEY_SIZE);
	memcpy(bytes, accounts->secret, sizeof(accounts->secret));
	bytes[sizeof(accounts->secret)] = (uint8_t)tag;
	memcpy(bytes + sizeof(accounts->secret) + 1, name.data, name.size);

	struct hash hash = hash_bytes(view_of(bytes, sizeof(bytes)));
	memcpy(&index, &hash, sizeof(index));
	return index % ACCOUNTS_MAX;
}

struct payer payer_of_address(
	struct accounts *accounts, struct ip address, bool is_urgent)
{
	struct payer payer = {.is_wallet = false};

	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++) {
		struct ip network = ip_network(address, level);
		size_t index =
			index_of(accounts, view_of(&network, sizeof(network)),
				2 * (size_t)level + is_urgent);
		payer.accounts[level] = &accounts->of_addresses[index];
	}
	return payer;
}

struct payer payer_of_wallet(struct accounts *accounts, const struct key *key)
{
	struct payer payer = {.is_wallet = true};

	for (size_t level = 0; level < IP_LEVELS; level++)
		payer.accounts[level] = &accounts->of_wallets[index_of(
			accounts, view_of(key, sizeof(*key)), level)];
	return payer;
}

bool payer_owes_less(const struct payer *a, const struct payer *b, uint64_t now)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		uint64_t of_a = later(a->accounts[level]->used_until, now),
			 of_b = later(b->accounts[level]->used_until, now);
		if (of_a != of_b)
			return of_a < of_b;
	}
	return false;
}

bool payer_queues_less(const struct payer *a, const struct payer *b)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		unsigned of_a = a->accounts[level]->places[PLACE_QUEUE],
			 of_b = b->accounts[level]->places[PLACE_QUEUE];
		if (of_a != of_b)
			return of_a < of_b;
	}
	return false;
}

/* ---- time ---- */

static bool is_in_debt(const struct payer *payer, uint64_t now)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		if (payer->accounts[level]->used_until > now + CREDIT_US)
			return true;
	}
	return false;
}

static void pay(const struct payer *payer, uint64_t cost_us, uint64_t now)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		struct account *account = payer->accounts[level];

		account->used_until =
			later(account->used_until, now) +
			ACCOUNT_SHARE * cost_us / weight_of(level);
		if (account->used_until > now + DEBT_US_MAX)
			account->used_until = now + DEBT_US_MAX;
	}
}

/* After work for a client in debt, all such clients rest for as long. So they
 * get half of the thread together, and the other half stays free. */
void accounts_charge(struct accounts *accounts, const struct payer *payer,
	uint64_t cost_us, uint64_t now)
{
	if (is_in_debt(payer, now))
		accounts->debtors_at =
			later(accounts->debtors_at, now) + cost_us;
	pay(payer, cost_us, now);
}

void accounts_charge_nodes(struct accounts *accounts, const struct payer *payer,
	uint64_t cost_us, uint64_t now)
{
	/* Wallets within their shares must not stop all questions. */
	if (!payer->is_wallet || is_in_debt(payer, now))
		accounts->nodes_at = later(accounts->nodes_at, now) + cost_us;
	pay(payer, cost_us, now);
}

/* ---- places ---- */

/* A client may hold as many places as are free. */
static bool has_place(const struct accounts *accounts,
	const struct payer *payer, enum place_kind place)
{
	unsigned left = places_max[place] - accounts->places[place];

	for (size_t level = 0; level < IP_LEVELS; level++) {
		if (payer->accounts[level]->places[place] >=
			left * weight_of(level))
			return false;
	}
	return true;
}

uint64_t accounts_turn_at(const struct accounts *accounts,
	const struct payer *payer, enum place_kind place, uint64_t now)
{
	bool asks = place == PLACE_QUESTION || place == PLACE_SUBMIT ||
		    place == PLACE_ARCHIVE;

	CHECK(place != PLACE_QUEUE);
	if (place != PLACE_NONE && !has_place(accounts, payer, place))
		return UINT64_MAX;
	if (is_in_debt(payer, now))
		return later(
			accounts->debtors_at, asks ? accounts->nodes_at : 0);

	/* A stranger can have any number of addresses, but no wallet. */
	if (asks && !payer->is_wallet && accounts->nodes_at > NODES_BURST_US)
		return accounts->nodes_at - NODES_BURST_US;
	return 0;
}

void accounts_hold(
	struct accounts *accounts, struct payer *payer, enum place_kind place)
{
	if (payer->place != PLACE_NONE) {
		accounts->places[payer->place]--;
		for (size_t level = 0; level < IP_LEVELS; level++)
			payer->accounts[level]->places[payer->place]--;
	}

	payer->place = place;
	if (place != PLACE_NONE) {
		accounts->places[place]++;
		for (size_t level = 0; level < IP_LEVELS; level++)
			payer->accounts[level]->places[place]++;
	}
}
