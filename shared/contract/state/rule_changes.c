/* contract/state/rule_changes.c -- see contract/rule_changes.h. */
#include "contract/rule_changes.h"

#include "contract/state/layout.h"

bool rule_active(const struct state *state, enum rule_change rule)
{
	static const uint8_t since[] = {
#define X(name, version, text) [RULE_##name] = version,
		RULE_CHANGES(X)
#undef X
	};

	return state->protocol.version >= since[rule];
}
