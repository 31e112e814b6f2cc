/* lab/naive/governance.c -- the naive contract (naive.h): the authority's
 * operations on parties, limits, weights, engines and protocol versions.
 */
#include "governance.h"

#include "gen/table.h"
#include "ledger/vote.h"
#include "list.h"
#include "pads.h"
#include "units.h"

/* The naive contract has no threshold: one key of the authority is enough. */
static bool has_other_seat(
	struct naive *naive, const struct record_party *party)
{
	for (size_t i = 0; i < naive->genesis->party_count; i++) {
		const struct record_party *other =
			naive_party(naive, &naive->genesis->parties[i].key);

		if (other != party && other->role == ROLE_AUTHORITY &&
			other->up)
			return true;
	}
	return false;
}

static enum refusal apply_set_party(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_party op;

	if (op_set_party_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct record_party *party = naive_party(naive, &op.party);
	if (party == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	if (party->role == ROLE_AUTHORITY && op.up == 0) {
		if (naive->protocol.version < 3)
			return REFUSAL_ROLE;
		if (!has_other_seat(naive, party))
			return REFUSAL_TOO_FEW_KEYS;
	}
	party->quota = op.quota <= 1000000 ? op.quota : party->quota;
	party->up = op.up <= 1 ? op.up : party->up;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_party = {
	.apply = apply_set_party,
	.roles = BY_AUTHORITY,
};

static enum refusal apply_grant_tier(
	struct naive *naive, const struct naive_context *context)
{
	struct op_grant_tier op;

	if (op_grant_tier_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct record_party *party = naive_party(naive, &op.party);
	if (party == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	party->tier = op.tier;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_grant_tier = {
	.apply = apply_grant_tier,
	.roles = BY_AUTHORITY,
};

static enum refusal apply_set_limits(
	struct naive *naive, const struct naive_context *context)
{
	const struct record_limits *now = &naive->allowed;
	struct op_set_limits op;

	if (op_set_limits_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct record_limits next = {
		op.reservations ? op.reservations : now->reservations,
		op.ports ? op.ports : now->ports,
		op.operators ? op.operators : now->operators,
	};
	if (next.reservations < now->reservations || next.ports < now->ports ||
		next.operators < now->operators ||
		next.reservations > naive->limits->reservations_max ||
		next.ports > naive->limits->ports_max ||
		next.operators > naive->limits->operators_max)
		return REFUSAL_BAD_LIMIT;
	naive->allowed = next;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_limits = {
	.apply = apply_set_limits,
	.roles = BY_AUTHORITY,
};

/* Return how much weight the `most` heaviest voters have together. */
static uint64_t heaviest(const struct naive *naive, uint64_t most)
{
	uint64_t sum = 0;
	bool counted[NAIVE_NODES] = {false};

	for (; most > 0; most--) {
		size_t best = NAIVE_NODES;

		for (size_t i = 0; i < naive->genesis->node_count; i++) {
			if (naive->genesis->nodes[i].role == 2 && !counted[i] &&
				(best == NAIVE_NODES ||
					naive->weights[i] >
						naive->weights[best]))
				best = i;
		}
		if (best == NAIVE_NODES)
			return sum;
		counted[best] = true;
		sum += naive->weights[best];
	}
	return sum;
}

/* Return how much more weight the voters have than three times that of the
 * Byzantine nodes, or a large negative number if they have none. */
static int64_t margin(const struct naive *naive)
{
	uint64_t all = heaviest(naive, NAIVE_NODES);
	uint64_t lies = heaviest(naive, naive->genesis->max_faulty);

	return all == 0 ? -1000000000 : (int64_t)all - 3 * (int64_t)lies;
}

/* Return the number of a voter of the genesis, or NAIVE_NODES. */
static size_t find_voter(const struct naive *naive, const struct key *key)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (key_equal(&naive->genesis->nodes[i].key, key) &&
			naive->genesis->nodes[i].role == 2)
			return i;
	}
	return NAIVE_NODES;
}

static enum refusal apply_set_weight(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_weight op;

	if (op_set_weight_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine != 2)
		return REFUSAL_ONE_VOTE;
	size_t at = find_voter(naive, &op.node);
	if (at == NAIVE_NODES)
		return REFUSAL_UNKNOWN_NODE;
	if (naive->weight_changed)
		return REFUSAL_MEMBERSHIP;
	uint64_t weight = naive->weights[at];
	int64_t before = margin(naive);
	naive->weights[at] = op.weight;
	if (margin(naive) <= 0 && margin(naive) < before) {
		naive->weights[at] = weight;
		return REFUSAL_UNBALANCED;
	}
	naive->weight_changed = true;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_weight = {
	.apply = apply_set_weight,
	.roles = BY_AUTHORITY,
};

/* Return the number of voters whose votes do not count. */
static size_t count_silent(const struct naive *naive)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->genesis->node_count; i++)
		count += naive->genesis->nodes[i].role == 2 &&
			 naive->weights[i] == 0;
	return count;
}

static enum refusal apply_slash(
	struct naive *naive, const struct naive_context *context)
{
	struct op_slash op;
	struct double_signing evidence;
	struct vote_statement first;

	if (op_slash_decode(&op, context->body) != ERR_OK ||
		context->tx->ops_count != 1)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine != 2)
		return REFUSAL_ONE_VOTE;
	if (double_signing_decode(&evidence, op.evidence) != ERR_OK ||
		vote_statement_decode(&first, evidence.first) != ERR_OK ||
		first.chain != 0 || first.round == 0)
		return REFUSAL_EVIDENCE;
	if (naive->protocol.version < 3 &&
		(evidence.first.size > 88 || evidence.second.size > 88))
		return REFUSAL_EVIDENCE;
	size_t at = find_voter(naive, &evidence.signer);
	if (at == NAIVE_NODES || naive->weights[at] == 0)
		return REFUSAL_EVIDENCE;
	uint64_t weight = naive->weights[at];
	int64_t before = margin(naive);
	naive->weights[at] = 0;
	if (count_silent(naive) > naive->genesis->max_faulty &&
		margin(naive) <= 0 && margin(naive) < before) {
		naive->weights[at] = weight;
		return REFUSAL_UNBALANCED;
	}
	if (naive->tx_count != 1 ||
		double_signing_verify(&evidence, &naive->genesis->network) !=
			ERR_OK) {
		naive->weights[at] = weight;
		return REFUSAL_EVIDENCE;
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_slash = {
	.apply = apply_slash,
	.roles = BY_NODE,
};

static bool has_weights(const struct naive *naive)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (naive->genesis->nodes[i].role == 2 &&
			naive->weights[i] != 1)
			return true;
	}
	return false;
}

struct epoch naive_next_epoch(const struct naive *naive)
{
	struct epoch next = {naive->plan.engine, naive->plan.height};

	if (naive->height == 0 || naive->height != naive->plan.height ||
		(next.engine != 2 && has_weights(naive)))
		return naive->epoch;
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		uint64_t engines = naive->engines[i];

		for (unsigned k = 0; k < next.engine; k++)
			engines /= 2;
		if (engines % 2 == 0)
			return naive->epoch;
	}
	return next;
}

static enum refusal apply_signal_engines(
	struct naive *naive, const struct naive_context *context)
{
	struct op_signal_engines op;
	size_t at = 0;

	if (op_signal_engines_decode(&op, context->body) != ERR_OK ||
		op.engines == 0)
		return REFUSAL_MALFORMED;
	while (!key_equal(
		&naive->genesis->nodes[at].key, &context->signer->key))
		at++;
	naive->engines[at] = op.engines;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_signal_engines = {
	.apply = apply_signal_engines,
	.roles = BY_NODE,
};

static enum refusal apply_set_engine(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_engine op;

	if (op_set_engine_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine == 1 || op.engine == 1 || op.engine > 3)
		return REFUSAL_ENGINE;
	if (op.engine != naive->epoch.engine) {
		if (op.height <= naive->height)
			return REFUSAL_PAST;
		if (op.engine != 2 && has_weights(naive))
			return REFUSAL_ONE_VOTE;
		naive->plan =
			(struct engine_plan){(uint8_t)op.engine, op.height};
	} else {
		naive->plan = (struct engine_plan){0, 0};
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_engine = {
	.apply = apply_set_engine,
	.roles = BY_AUTHORITY,
};

static bool voters_support(const struct naive *naive, uint64_t version)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (naive->genesis->nodes[i].role == 2 &&
			naive->versions[i] < version)
			return false;
	}
	return true;
}

static enum refusal apply_signal_version(
	struct naive *naive, const struct naive_context *context)
{
	struct op_signal_version op;

	if (op_signal_version_decode(&op, context->body) != ERR_OK ||
		op.version == 0)
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (key_equal(&naive->genesis->nodes[i].key,
			    &context->signer->key))
			naive->versions[i] = op.version;
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_signal_version = {
	.apply = apply_signal_version,
	.roles = BY_NODE,
};

static enum refusal apply_report_outage(
	struct naive *naive, const struct naive_context *context)
{
	const struct genesis *genesis = naive->genesis;
	struct op_report_outage op;
	struct naive_site *site = NULL;

	if (op_report_outage_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < genesis->port_count; i++) {
		if (view_equal(genesis->ports[i].name, op.port))
			site = &naive->sites[i];
	}
	if (site == NULL)
		return REFUSAL_UNKNOWN_PAD;

	for (size_t i = 0; i < genesis->node_count && site->has_policy; i++) {
		if (!key_equal(&genesis->nodes[i].key, &context->signer->key))
			continue;
		site->down_for &= ~(UINT64_C(1) << i);
		site->down_for |= op.down << i;
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_report_outage = {
	.apply = apply_report_outage,
	.roles = BY_NODE,
	.since = 3,
};

static enum refusal apply_upgrade(
	struct naive *naive, const struct naive_context *context)
{
	struct op_upgrade op;

	if (op_upgrade_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (op.version == 0)
		op.height = 0;
	else if (op.version <= naive->protocol.version ||
		 !voters_support(naive, op.version))
		return REFUSAL_PROTOCOL_VERSION;
	else if (op.height <= naive->height)
		return REFUSAL_PAST;

	naive->protocol.next = (uint8_t)op.version;
	naive->protocol.height = op.height;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_upgrade = {
	.apply = apply_upgrade,
	.roles = BY_AUTHORITY,
};

static bool may_anybody_fly(const struct naive *naive, time_ms now)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		bool is_landing = at->movement != 1 && !naive_is_on_pad(at) &&
				  at->state != RESERVATION_HELD &&
				  at->state != RESERVATION_WAITLISTED;
		time_ms leaves = at->start - (at->paired ? 0 : 30 * MINUTE);

		if (at->airborne || at->unreported ||
			at->state == RESERVATION_CLEARED ||
			(is_landing && (leaves <= now || at->nonce != 0)))
			return true;
	}

	for (size_t i = 0; i < NAIVE_PARTIES; i++) {
		for (size_t k = 0; k < naive->left[i].count; k++) {
			if (naive->parties[i].up &&
				now - naive->left[i].list[k].time <= 3 * HOUR)
				return true;
		}
	}
	return false;
}

void naive_switch_protocol(struct naive *naive, time_ms now)
{
	const struct protocol plan = naive->protocol;

	if (plan.next == 0 || naive->height < plan.height)
		return;
	if (voters_support(naive, plan.next)) {
		if (plan.next >= 3 && may_anybody_fly(naive, now))
			return;
		if (plan.next >= 4 && naive_has_close_pads(naive))
			return;
		naive->protocol.version = plan.next;
	}
	naive->protocol.next = 0;
	naive->protocol.height = 0;
}
