/* contract/readiness/readiness.c -- see readiness.h. */
#include "contract/readiness/readiness.h"

#include "po/po.h"

static const struct {
	const char *name, *text;
} states[READINESS_STATES] = {
	{"unknown", N_("its controller does not report whether it is ready")},
	{"ready", N_("its controller is ready")},
	{"silent", N_("its controller is silent")},
	{"ledger", N_("its controller cannot read the current bookings")},
	{"clock", N_("its controller's clock is wrong")},
	{"key", N_("it is suspended and clears only landings, or its "
		   "controller's key may not clear aircraft")},
	{"disk", N_("its controller cannot write to its disk")},
	{"pads", N_("the devices of all its pads are silent or refuse")},
	{"waiting", N_("its controller is not in service")},
	{"unlisted", N_("its staff must first set it up for this aircraft")},
	{"other", N_("its controller reports a fault")},
};

void readiness_vote(struct readiness_votes *votes, uint64_t state)
{
	votes->states[state < READINESS_OTHER ? state : READINESS_OTHER]++;
}

bool readiness_count(const struct readiness_votes *votes, unsigned honest,
	enum readiness_state *out)
{
	const unsigned *count = votes->states;
	enum readiness_state cause = READINESS_SILENT;
	unsigned against = 0, ready = count[READINESS_READY];

	for (enum readiness_state i = cause; i < READINESS_STATES; i++) {
		against += count[i];
		if (count[i] >= count[cause])
			cause = i;
	}

	if (ready >= honest)
		*out = READINESS_READY;
	else if (against >= honest)
		*out = cause;
	else
		*out = READINESS_UNKNOWN;
	return against >= honest || ready + count[READINESS_UNKNOWN] >= honest;
}

bool readiness_grounds(uint64_t state)
{
	return state != READINESS_READY;
}

bool readiness_is_fault(uint64_t state)
{
	return state > READINESS_READY;
}

uint64_t readiness_of_flight(uint64_t destination, uint64_t alternate)
{
	return alternate == READINESS_READY ? alternate : destination;
}

const char *readiness_name(enum readiness_state state)
{
	return states[state].name;
}

const char *readiness_text(enum readiness_state state)
{
	return states[state].text;
}
