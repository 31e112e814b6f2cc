/* wallet/destination.c -- see destination.h. */
#include "destination.h"

#include <perch/reading.h>
#include <stdio.h>

#include "client/call.h"
#include "contract/readiness/readiness.h"

enum { READ_MS = 2000, WARNING_SIZE = 300 };

bool destination_read(struct wallet *wallet, const struct perch_id *id,
	uint64_t height, struct perch_port_verdict *out)
{
	struct perch_call *call = wallet_call_within(wallet, READ_MS);

	call_note_height(call, height);
	return perch_flight_readiness(call, id, out);
}

void destination_text(const struct wallet *wallet, enum perch_port_state state,
	char *out, size_t size)
{
	snprintf(out, size,
		wallet_localize(wallet, "the destination is not ready: %s"),
		wallet_localize(
			wallet, readiness_text((enum readiness_state)state)));
}

void destination_warn(
	struct wallet *wallet, const struct perch_id *id, uint64_t height)
{
	struct perch_port_verdict verdict;
	char text[WARNING_SIZE];

	/* The destination of a flight to a field is unknown, too. */
	if (wallet->json || !destination_read(wallet, id, height, &verdict) ||
		!(verdict.must_wait || readiness_is_fault(verdict.state)))
		return;
	destination_text(wallet, verdict.state, text, sizeof(text));
	fprintf(stderr, "%s: %s\n", wallet->program, text);
}
