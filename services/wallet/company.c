/* wallet/company.c -- see company.h. */
#include "company.h"

#include <string.h>

#include "devices.h"
#include "names.h"

static bool is_self(const struct wallet *wallet, const void *key)
{
	struct perch_key self = perch_self(wallet->client);

	return memcmp(&self, key, sizeof(self)) == 0;
}

static bool is_in_genesis(const struct wallet *wallet)
{
	const struct genesis *genesis = names_genesis(wallet);

	for (size_t i = 0; genesis != NULL && i < genesis->party_count; i++) {
		if (is_self(wallet, &genesis->parties[i].key))
			return true;
	}
	return false;
}

bool company_ask(struct wallet *wallet)
{
	struct perch_event event;
	uint64_t request;

	wallet->has_own_key = wallet->has_own_key || is_in_genesis(wallet);
	if (wallet->has_own_key)
		return true;
	if (perch_ask_party(wallet->client, NULL, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_PARTY)
		return false;

	wallet->company = *event.party;
	wallet->has_own_key = is_self(wallet, &event.party->party);
	return true;
}

struct perch_key company_key(const struct wallet *wallet)
{
	return wallet->company.has_party ? wallet->company.party
					 : perch_self(wallet->client);
}

bool company_has_key(const struct wallet *wallet, const struct perch_key *key)
{
	const struct perch_party_key *former =
		devices_with_key(&wallet->company, key);
	struct perch_key own = company_key(wallet);

	return memcmp(key, &own, sizeof(own)) == 0 ||
	       (former != NULL && former->role == PERCH_DEVICE_REPLACED);
}

const struct perch_party_key *company_device(const struct wallet *wallet)
{
	struct perch_key self = perch_self(wallet->client);

	return devices_with_key(&wallet->company, &self);
}
