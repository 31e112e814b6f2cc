/* wallet/destination.c -- see destination.h. */
#include "destination.h"

#include <stdio.h>

enum { READ_MS = 2000, WARNING_SIZE = 300 };

bool destination_await(struct wallet *wallet, struct readiness_reader *reader)
{
	int64_t until = perch_now() + READ_MS, left;
	struct perch_event event = {0};

	while (reader->round.open > 0 && event.type != PERCH_EVENT_WAKE &&
		(left = until - perch_now()) > 0) {
		if (wallet_next(wallet, &event, left))
			readiness_on_event(reader, wallet->client, &event);
	}

	bool has_ended = reader->round.open == 0;
	voters_cancel(&reader->round, wallet->client);
	return has_ended;
}

static bool read_flight(struct wallet *wallet, struct readiness_reader *reader,
	const struct perch_id *id, uint64_t height)
{
	readiness_read_flight(reader, wallet->client, id, height);
	return destination_await(wallet, reader);
}

static bool write_cause(const struct wallet *wallet,
	const struct readiness_reader *reader, size_t index, char *out,
	size_t size)
{
	struct readiness_verdict verdict =
		readiness_verdict(reader, wallet->client, index);

	if (!verdict.is_known || !readiness_grounds(verdict.state))
		return false;
	snprintf(out, size,
		wallet_localize(wallet, "the destination is not ready: %s"),
		wallet_localize(wallet, readiness_text(verdict.state)));
	return true;
}

bool destination_explain(struct wallet *wallet,
	const struct perch_reservation *take_off, char *out, size_t size)
{
	struct readiness_reader reader = {0};

	return take_off->movement != PERCH_ARRIVAL &&
	       (take_off->flags & PERCH_AIRBORNE) == 0 &&
	       read_flight(wallet, &reader, &take_off->id, take_off->height) &&
	       write_cause(wallet, &reader, READINESS_TAKE_OFF, out, size);
}

void destination_warn(
	struct wallet *wallet, const struct perch_id *id, uint64_t height)
{
	struct readiness_reader reader = {0};
	char text[WARNING_SIZE];

	if (wallet->json || !read_flight(wallet, &reader, id, height))
		return;

	/* The destination of a flight to a field is unknown, too. */
	struct readiness_verdict port = readiness_verdict(
		&reader, wallet->client, READINESS_DESTINATION);
	size_t index = readiness_is_fault(port.state) ? READINESS_DESTINATION
						      : READINESS_TAKE_OFF;
	if (write_cause(wallet, &reader, index, text, sizeof(text)))
		fprintf(stderr, "%s: %s\n", wallet->program, text);
}
