/* contract/readiness/lease_book.c -- see lease_book.h. */
#include "contract/readiness/lease_book.h"

#include <string.h>

#include "base/check.h"
#include "crypto/crypto.h"

void aircraft_tags_add(struct aircraft_tags *tags, struct view aircraft)
{
	struct hash hash = hash_bytes(aircraft);

	CHECK(tags->size + AIRCRAFT_TAG_SIZE <= sizeof(tags->bytes));
	memcpy(tags->bytes + tags->size, &hash, AIRCRAFT_TAG_SIZE);
	tags->size += AIRCRAFT_TAG_SIZE;
}

static bool is_unlisted(const struct aircraft_tags *tags, struct view aircraft)
{
	if (tags->size == 0 || aircraft.size == 0)
		return false;

	struct hash hash = hash_bytes(aircraft);
	for (size_t i = 0; i < tags->size / AIRCRAFT_TAG_SIZE; i++) {
		if (memcmp(tags->bytes + i * AIRCRAFT_TAG_SIZE, &hash,
			    AIRCRAFT_TAG_SIZE) == 0)
			return false;
	}
	return true;
}

static bool is_recent(time_ms at, time_ms now)
{
	return at != 0 && now - at < LEASE_MS;
}

static bool is_held(const struct lease_book *book, time_ms now)
{
	return book->claim != LEASE_DECLINES &&
	       is_recent(book->granted_at, now);
}

static bool is_holder(
	const struct lease_book *book, const struct heartbeat *beat)
{
	return memcmp(&book->holder, &beat->controller, sizeof(struct id)) == 0;
}

struct lease_book lease_book_resume(const struct id *holder, time_ms now)
{
	return (struct lease_book){.holder = *holder,
		.state = READINESS_SILENT,
		.claim = LEASE_ASKS,
		.granted_at = now};
}

static void grant(
	struct lease_book *book, const struct heartbeat *beat, time_ms now)
{
	if (!is_holder(book, beat)) {
		book->former_at = book->granted_at;
		book->standby_at = book->second_at = 0;
	}
	book->holder = beat->controller;
	book->sequence = beat->sequence;
	book->state = beat->state;
	book->claim = beat->claim;
	book->granted_at = now;

	CHECK(beat->aircraft.size <= sizeof(book->aircraft.bytes));
	book->aircraft.size = beat->aircraft.size;
	if (beat->aircraft.size > 0)
		memcpy(book->aircraft.bytes, beat->aircraft.data,
			beat->aircraft.size);
}

bool lease_book_record(
	struct lease_book *book, const struct heartbeat *beat, time_ms now)
{
	bool has_lease = is_held(book, now) && is_holder(book, beat);
	bool is_taken = is_held(book, now) && !has_lease;

	/* A heartbeat on an old connection can come after a later one. */
	if (has_lease && beat->sequence < book->sequence)
		return false;

	if (beat->state == READINESS_UNKNOWN) {
		if (!is_taken) {
			book->state = READINESS_UNKNOWN;
			book->claim = LEASE_DECLINES;
		}
		return false;
	}
	if (!is_taken && beat->claim != LEASE_DECLINES) {
		grant(book, beat, now);
		return true;
	}

	if (has_lease)
		book->claim = LEASE_DECLINES;
	else if (beat->standby != 0)
		book->standby_at =
			beat->state == READINESS_WAITING ||
					beat->state == READINESS_READY
				? now
				: 0;
	else
		book->second_at = now;
	return false;
}

struct lease lease_book_answer(const struct lease_book *book,
	const struct heartbeat *beat, bool is_granted, time_ms now)
{
	bool is_own = is_holder(book, beat);
	time_ms other_at = is_own ? book->former_at : book->granted_at;
	struct lease out = {
		.holder = is_granted ? HOLDER_SENDER : HOLDER_NOBODY,
		.other_age = LEASE_NEVER_MS,
		.standby = is_recent(book->standby_at, now),
		.second = is_recent(book->second_at, now),
	};

	if (other_at != 0 && now - other_at < LEASE_NEVER_MS)
		out.other_age = (uint64_t)(now - other_at);
	if (!is_own && is_held(book, now))
		out.holder = book->claim == LEASE_SERVES ? HOLDER_SERVING
							 : HOLDER_OTHER;
	return out;
}

struct port_readiness lease_book_read(
	const struct lease_book *book, struct view aircraft, time_ms now)
{
	uint64_t state = book->state;

	if (state != READINESS_UNKNOWN && !is_held(book, now))
		state = READINESS_SILENT;
	if (state == READINESS_READY && is_unlisted(&book->aircraft, aircraft))
		state = READINESS_UNLISTED;

	return (struct port_readiness){
		.state = state,
		.standby = is_recent(book->standby_at, now),
		.second = is_recent(book->second_at, now),
	};
}
