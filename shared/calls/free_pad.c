/* calls/free_pad.c -- see free_pad.h. */
#include "calls/free_pad.h"

#include <perch/policy.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/call.h"
#include "po/po.h"

bool port_has_rules(struct perch_call *call, const char *port)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	return call_await(call, perch_ask_policy(call->client, port, &request),
		       &request, &event) &&
	       event.policy->policy.rules_count +
			       event.policy->policy.hours_count >
		       0;
}

/* True if the pad is open in the window, and the answer has no reservation of
 * its group. */
static bool is_unused(const struct perch_port *port,
	const struct perch_pad *pad, const struct perch_inquire *found,
	int64_t start, int64_t end)
{
	for (size_t i = 0; i < found->reservations_count; i++) {
		for (size_t k = 0; k < port->pads_count; k++) {
			if (strcmp(port->pads[k].group, pad->group) == 0 &&
				strcmp(port->pads[k].name,
					found->reservations[i].pad) == 0)
				return false;
		}
	}
	return pad->open && perch_pad_closure(pad, start, end) == NULL;
}

/* The evaluator calls no pad free that a rule forbids for tier 0. Add these, so
 * that a higher tier gets one, and others read the rule. */
static void add_forbidden(struct perch_call *call, const char *port,
	int64_t start, int64_t end, struct perch_inquire *found)
{
	struct perch_event event;
	uint64_t request;

	if (!port_has_rules(call, port) ||
		!call_await(call,
			perch_timetable(call->client, port, end, &request),
			&request, &event))
		return;

	const struct perch_port *record = &event.timetable->port;
	for (size_t i = 0; i < record->pads_count; i++) {
		if (is_unused(record, &record->pads[i], found, start, end))
			memcpy(found->free[found->free_count++],
				record->pads[i].name, PERCH_NAME_MAX + 1);
	}
}

bool free_pad_choose(struct perch_call *call, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1], bool *is_free)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	if (!call_await(call,
		    perch_inquire(
			    call->client, port, NULL, start, end, &request),
		    &request, &event))
		return false;

	/* The answer is large, and must outlast the next queries. */
	struct perch_inquire *found = malloc(sizeof(*found));
	CHECK(found != NULL);
	*found = *event.inquire;
	*is_free = found->free_count > 0;
	if (!*is_free)
		add_forbidden(call, port, start, end, found);

	bool has_pad = found->free_count + found->reservations_count > 0;
	if (has_pad)
		memcpy(pad,
			found->free_count > 0
				? found->free[pick % found->free_count]
				: found->reservations[0].pad,
			PERCH_NAME_MAX + 1);
	free(found);

	return has_pad || call_fail(call, PERCH_REFUSED, "not_found",
				  N_("no pad of this port is open at that "
				     "time; choose another time"));
}
