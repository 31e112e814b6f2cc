/* fly/pilot/company.c -- the company's keys, and the end of the pilot's device.
 */
#include "internal.h"

#include <perch/device.h>
#include <string.h>

bool pilot_device_lasts(time_ms until, time_ms landing_end)
{
	/* A late aircraft must still be able to ask for its landing. */
	enum { SPARE_MS = 3600000 };

	return until == 0 || until >= landing_end + SPARE_MS;
}

static void take_key(struct pilot *pilot, const struct perch_party_key *key)
{
	struct pilot_company *company = &pilot->company;

	if (key->role == PERCH_DEVICE_REPLACED &&
		company->key_count < PILOT_KEYS_MAX)
		company->keys[company->key_count++] = key->key;
	if (memcmp(&key->key, &pilot->settings.key, sizeof(key->key)) == 0) {
		company->is_removed = key->role == PERCH_DEVICE_REMOVED ||
				      key->role == PERCH_DEVICE_REPLACED;
		company->until = key->until;
	}
}

/* If the call has failed, the keys of the last answer stay in use. */
void pilot_on_party(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_company *company = &pilot->company;
	const struct perch_party_info *party = answer->party;

	company->ask_at = pilot->now + PILOT_AGAIN_MS;
	if (answer->outcome != PILOT_GRANTED)
		return;
	company->has_own_key = party == NULL;
	if (party == NULL || !party->has_party)
		return;

	company->has_own_key = memcmp(&party->party, &pilot->settings.key,
				       sizeof(party->party)) == 0;
	company->keys[0] = party->party;
	company->key_count = 1;
	for (size_t i = party->keys_count; i-- > 0;)
		take_key(pilot, &party->keys[i]);
}

bool pilot_has_key(const struct pilot *pilot, const struct perch_key *key)
{
	for (size_t i = 0; i < pilot->company.key_count; i++) {
		if (memcmp(key, &pilot->company.keys[i], sizeof(*key)) == 0)
			return true;
	}
	return false;
}

static void lock_out(struct pilot *pilot)
{
	if (!pilot->company.is_locked_out)
		pilot_act(pilot, PILOT_SHOW_LOCKOUT)->reservation =
			pilot->flight.legs[LEG_LANDING].reservation;
	pilot->company.is_locked_out = true;
}

/* The nodes, the evaluator and the ledger all refuse a key without rights with
 * the reason "role". */
void pilot_check_key(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome == PILOT_GRANTED)
		pilot->company.is_locked_out = false;
	else if (answer->reason != NULL && strcmp(answer->reason, "role") == 0)
		lock_out(pilot);
}

enum pilot_outcome pilot_check_device(struct pilot *pilot, time_ms end)
{
	struct pilot_company *company = &pilot->company;

	if (company->has_own_key)
		return PILOT_GRANTED;
	if (company->call == 0 && pilot->now >= company->ask_at)
		pilot_call(pilot, PILOT_READ_PARTY, &company->call);
	if (pilot->now >= company->ask_at + PILOT_AGAIN_MS)
		return PILOT_UNKNOWN;

	if (company->is_removed)
		lock_out(pilot);
	return !company->is_removed && pilot_device_lasts(company->until, end)
		       ? PILOT_GRANTED
		       : PILOT_REFUSED;
}
