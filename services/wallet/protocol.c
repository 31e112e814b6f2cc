/* wallet/protocol.c -- see protocol.h. */
#include "protocol.h"

#include <stdio.h>
#include <string.h>

#include "lookup.h"

enum { STATUS_MS = 2000 };

const char *protocol_advice(struct wallet *wallet)
{
	const struct perch_chain_status *chain = NULL;
	size_t count = wallet->network->node_count;

	perch_set_timeout(wallet->client, STATUS_MS);
	for (size_t i = 0; chain == NULL && i < count; i++)
		chain = lookup_status(wallet, (wallet->head.node + i) % count);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	return chain != NULL
		       ? perch_protocol_advice(chain, wallet_language(wallet))
		       : NULL;
}

void protocol_warn(struct wallet *wallet)
{
	const char *advice =
		wallet->has_asked_protocol ? NULL : protocol_advice(wallet);

	wallet->has_asked_protocol = true;
	if (advice != NULL)
		fprintf(stderr, "%s: %s: %s\n", wallet->program,
			wallet_localize(wallet, "warning"), advice);
}

struct result protocol_explain(struct wallet *wallet, struct result result)
{
	if (result.tx_status == NULL || strcmp(result.reason, "malformed") != 0)
		return result;

	const char *advice = protocol_advice(wallet);
	if (advice != NULL) {
		result.reason = OLD_PROTOCOL;
		result.text = advice;
	}
	return result;
}
