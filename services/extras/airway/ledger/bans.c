/* airway/ledger/bans.c -- pads that nobody may book: those for emergencies
 * only, and those that their owner has removed.
 *
 * A ban is a rule of the port on the ledger, so it binds every service and
 * every wallet. An emergency needs no rule's permission.
 */
#include "bans.h"

#include <stdio.h>

#include "base/check.h"
#include "clock/clock.h"
#include "contract/policy/policy.h"
#include "ledger.h"
#include "names.h"

/* The ledger takes no rule that refuses everybody, so the highest tier passes.
 * A rule that reads `lead` does not apply to a go-around. */
#define BAN_WHEN "tier < 7 and lead >= 0"

static const struct {
	const char *name, *text;
} bans[] = {
	[BAN_EMERGENCY] = {"emergency-only",
		N_("This pad is for emergencies only; choose another one")},
	[BAN_REMOVED] = {"removed",
		N_("Its owner has removed this pad; choose another one")},
};

/* A pad's name may be too long for that of a rule, so this has its number. */
static char *rule_name(
	char out[PERCH_NAME_MAX + 1], enum pad_ban ban, size_t pad)
{
	snprintf(out, PERCH_NAME_MAX + 1, "%s-%zu", bans[ban].name, pad + 1);
	return out;
}

/* A wallet can end a ban's rule, or plan one for later. */
static bool is_in_force(const struct clause *rule)
{
	uint64_t now = (uint64_t)clock_wall();

	return rule->from <= now && (rule->until == 0 || now < rule->until);
}

enum pad_ban ban_of(const struct state *state, size_t port, size_t pad)
{
	static struct policy_record policy;
	char name[PERCH_NAME_MAX + 1];

	if (!state_policy_at(state, port, &policy))
		return BAN_NONE;

	for (enum pad_ban ban = BAN_REMOVED; ban != BAN_NONE; ban--) {
		for (size_t i = 0; i < policy.rules_count; i++) {
			const struct clause *rule = &policy.rules[i];

			if (view_equal(rule->name,
				    view_text(rule_name(name, ban, pad))) &&
				is_in_force(rule))
				return ban;
		}
	}
	return BAN_NONE;
}

static void write_rule(struct perch_tx *tx, const struct named_pad *pad,
	enum pad_ban ban, const char *when)
{
	char name[PERCH_NAME_MAX + 1];
	const struct perch_set_port_rule rule = {
		.port = pad->port.name,
		.name = rule_name(name, ban, pad->pad),
		.pad = pad->port.pads[pad->pad].name,
		.when = when,
		.text = bans[ban].text,
		.text_ja = po_text(true, bans[ban].text),
	};
	CHECK(perch_tx_set_port_rule(tx, &rule) == PERCH_OK);
}

void ban_write(struct perch_tx *tx, const struct airway_request *request,
	const struct named_pad *pad, enum pad_ban wanted)
{
	enum pad_ban old =
		ban_of(ledger_state(request->airway), pad->index, pad->pad);

	if (request->is_granted || old == wanted)
		return;
	if (old != BAN_NONE)
		write_rule(tx, pad, old, "");
	if (wanted != BAN_NONE)
		write_rule(tx, pad, wanted, BAN_WHEN);
}
