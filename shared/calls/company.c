/* calls/company.c -- see company.h. */
#include "calls/company.h"

#include <perch/device.h>
#include <string.h>

#include "client/call.h"

const struct perch_party_key *devices_with_key(
	const struct perch_party_info *party, const struct perch_key *key)
{
	for (size_t i = 0; i < party->keys_count; i++) {
		if (memcmp(&party->keys[i].key, key, sizeof(*key)) == 0)
			return &party->keys[i];
	}
	return NULL;
}

bool company_ask(struct perch_call *call, struct own_company *company)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	if (company->has_own_key)
		return true;
	if (!call_await(call, perch_ask_party(call->client, NULL, &request),
		    &request, &event))
		return false;

	company->info = *event.party;
	company->has_own_key = memcmp(&company->self, &event.party->party,
				       sizeof(company->self)) == 0;
	return true;
}

struct perch_key company_key(const struct own_company *company)
{
	return company->info.has_party ? company->info.party : company->self;
}

bool company_has_key(
	const struct own_company *company, const struct perch_key *key)
{
	const struct perch_party_key *former =
		devices_with_key(&company->info, key);
	struct perch_key own = company_key(company);

	return memcmp(key, &own, sizeof(own)) == 0 ||
	       (former != NULL && former->role == PERCH_DEVICE_REPLACED);
}

const struct perch_party_key *company_device(const struct own_company *company)
{
	return devices_with_key(&company->info, &company->self);
}
