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
