/* client/inbox.c -- see inbox.h. */
#include "client/inbox.h"

#include <string.h>

#include "base/check.h"
#include "gen/request.h"

struct view inbox_start(
	struct inbox *inbox, const struct key *sender, struct view bytes)
{
	CHECK(bytes.size <= sizeof(inbox->bytes));
	inbox->sender = *sender;
	inbox->count = inbox->taken = 0;
	inbox->has_proofs = false;
	inbox->whole_block = view_of(NULL, 0);
	memcpy(inbox->bytes, bytes.data, bytes.size);
	return view_of(inbox->bytes, bytes.size);
}

void inbox_add(struct inbox *inbox, uint64_t request, struct view envelope)
{
	CHECK(inbox->count < INBOX_ANSWERS_MAX);
	inbox->answers[inbox->count++] =
		(struct inbox_answer){request, envelope};
}

enum err inbox_open_bundle(
	struct inbox *inbox, const struct key *sender, struct view body)
{
	struct bundle bundle;
	enum err err = bundle_decode(&bundle, inbox_start(inbox, sender, body));

	for (size_t i = 0; err == ERR_OK && i < bundle.items_count; i++) {
		uint64_t request;

		memcpy(&request, bundle.items[i].request.data, sizeof(request));
		inbox_add(inbox, request, bundle.items[i].envelope);
	}
	return err;
}

enum err inbox_open_proofs(
	struct inbox *inbox, const struct key *sender, struct view body)
{
	struct tx_proofs *proofs = &inbox->proofs;
	enum err err =
		tx_proofs_decode(proofs, inbox_start(inbox, sender, body));

	inbox->has_proofs = err == ERR_OK;
	for (size_t i = 0; err == ERR_OK && i < proofs->answers_count; i++) {
		uint64_t request;

		memcpy(&request, proofs->answers[i].request.data,
			sizeof(request));
		inbox_add(inbox, request, proofs->answers[i].status);
	}
	return err;
}

const struct proved_status *inbox_proof_of(
	const struct inbox *inbox, struct view status)
{
	if (!inbox->has_proofs || inbox->taken == 0)
		return NULL;

	const struct proved_status *last =
		&inbox->proofs.answers[inbox->taken - 1];
	return last->status.data == status.data ? last : NULL;
}
