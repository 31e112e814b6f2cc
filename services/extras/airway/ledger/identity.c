/* airway/ledger/identity.c -- choose the key with which the service connects.
 *
 * One connection to each node serves all companies. It has the service's own
 * key, or else that of a company. The authority can replace any of them: then
 * the nodes refuse that key, or its thief shares their time with this service.
 * So the service goes on with another one.
 */
#include "identity.h"

#include "client/host.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "monitor/admission.h"
#include "service/log.h"
#include "ledger.h"

enum { ALL_REFUSED_MS = 5000 }; /* pause after every key has been refused */

/* The keys are numbered: first the own one, if there is one. */
static size_t key_count(const struct airway *airway)
{
	return airway->identity.has_own + airway->company_count;
}

static const struct company *company_at(const struct airway *airway, size_t n)
{
	size_t own = airway->identity.has_own;
	return n < own ? NULL : &airway->companies[n - own];
}

static const struct keypair *key_at(const struct airway *airway, size_t n)
{
	const struct company *company = company_at(airway, n);
	return company == NULL ? &airway->identity.own : &company->pair;
}

static const char *name_at(const struct airway *airway, size_t n)
{
	const struct company *company = company_at(airway, n);
	return company == NULL ? "--key" : company->id;
}

const struct keypair *identity_key(const struct airway *airway)
{
	return key_at(airway, airway->identity.index);
}

static void change(struct airway *airway, size_t n, const char *why)
{
	log_warn("key", "the key of %s %s; connecting with the key of %s",
		name_at(airway, airway->identity.index), why,
		name_at(airway, n));
	airway->identity.index = n;
	perch_change_key(airway->monitor.client, identity_key(airway));
}

bool key_can_sign(const struct airway *airway, const struct key *key,
	uint32_t *party, struct record_key *out)
{
	const struct state *state = ledger_state(airway);

	return state_key(state, key, party, out) &&
	       key_record_is_valid(out, state_time(state)) &&
	       key_record_is_valid(out, clock_wall());
}

bool key_is_in_force(const struct airway *airway, const struct key *key)
{
	struct record_party party;
	struct record_key record;
	uint32_t number;

	return key_can_sign(airway, key, &number, &record) &&
	       state_party(ledger_state(airway), key, &party) && party.up == 1;
}

static void follow_ledger(struct airway *airway)
{
	if (key_is_in_force(airway, &identity_key(airway)->key))
		return;
	for (size_t n = 0; n < key_count(airway); n++) {
		if (key_is_in_force(airway, &key_at(airway, n)->key)) {
			change(airway, n,
				"is not on the ledger, or is suspended");
			return;
		}
	}
}

bool identity_refused(struct airway *airway)
{
	struct identity *identity = &airway->identity;
	size_t next = (identity->index + 1) % key_count(airway);

	if (clock_monotonic() < identity->paused_until)
		return false;

	if (++identity->refusals % key_count(airway) == 0) {
		identity->paused_until = clock_monotonic() + ALL_REFUSED_MS;
		log_error("key", "the nodes admit no key of this service; ask "
				 "the authority to enrol the key given in "
				 "--key, or a key given in --company");
	}
	if (next == identity->index)
		return false;
	change(airway, next, "is refused by the nodes");
	return true;
}

void identity_tick(struct airway *airway)
{
	if (admission_is_refused(airway->monitor.client))
		(void)identity_refused(airway);
}

void identity_take(struct airway *airway, const struct perch_event *event)
{
	if (event->type == PERCH_EVENT_NODE && event->err == PERCH_OK)
		airway->identity.refusals = 0;
	else if (event->type == PERCH_EVENT_NODE)
		identity_tick(airway);
	else if (event->type == PERCH_EVENT_BLOCK &&
		 !perch_is_fetching(airway->monitor.client))
		follow_ledger(airway);
}
