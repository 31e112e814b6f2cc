/* tests/support/fake/request.h -- the answers of a fake node. */
#ifndef PERCH_TESTS_SUPPORT_FAKE_REQUEST_H
#define PERCH_TESTS_SUPPORT_FAKE_REQUEST_H

#include "support/fake/fake.h"
#include "gen/common.h"
#include "gen/table.h"

void fake_answer(struct fake *fake, const struct bus_message *to,
	enum message_type type, struct view body);
void fake_refuse(struct fake *fake, const struct bus_message *to,
	const char *code, const char *text);
void fake_answer_request(struct fake *fake, const struct bus_message *to,
	const struct envelope *envelope);
/* Put the new transactions of a bundle into one block. */
void fake_order_bundle(struct fake *fake, const struct bundle *bundle);
void fake_inquire(
	struct fake *fake, const struct bus_message *to, struct view request);
void fake_status(const struct fake *fake, struct status *out);

#endif
