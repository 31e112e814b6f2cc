/* controller/drivers/mavlink/senders.c -- see senders.h.
 */
#include "senders.h"

enum { LATE_MS = 60000 };

/* Check the time in a valid signature. Each link has its own order. */
static enum claim check_stamp(
	struct senders *senders, const struct mavlink_frame *frame, time_ms now)
{
	uint64_t newest = mavlink_stamp(now);

	if (newest < senders->newest)
		newest = senders->newest;
	if (frame->stamp + 100 * LATE_MS < newest)
		return CLAIM_LATE;
	if (frame->stamp <= senders->stamps[frame->link])
		return CLAIM_REPEATED;
	senders->stamps[frame->link] = frame->stamp;
	if (senders->newest < frame->stamp)
		senders->newest = frame->stamp;
	return CLAIM_VALID;
}

static bool is_same(const struct sockaddr_in *a, const struct sockaddr_in *b)
{
	return a->sin_addr.s_addr == b->sin_addr.s_addr &&
	       a->sin_port == b->sin_port;
}

static bool is_within(const struct sender_seen *seen, time_ms now, time_ms span)
{
	return seen->at != 0 && seen->at <= now && now - seen->at < span;
}

/* True if no message has counted for some seconds. */
static bool is_silent(const struct senders *senders, time_ms now)
{
	return !is_within(&senders->last[0], now, SENDERS_SILENT_MS) &&
	       !is_within(&senders->last[1], now, SENDERS_SILENT_MS);
}

enum claim senders_check(struct senders *senders,
	const struct mavlink_frame *frame, const struct sockaddr_in *from,
	time_ms now, bool needs_signature)
{
	struct sender_seen *self = &senders->last[0],
			   *other = &senders->last[1];

	if (needs_signature) {
		enum claim claim = frame->is_signed
					   ? check_stamp(senders, frame, now)
					   : CLAIM_UNSIGNED;

		if (claim != CLAIM_VALID)
			return claim;
	}

	/* The aircraft has got the key, so another wrong one is a new fault. */
	if (is_silent(senders, now))
		senders->faults[CLAIM_UNSIGNED].at = 0;

	/* A third sender takes the place of the one that was silent longer. */
	if (is_same(&other->address, from) ||
		(!is_same(&self->address, from) && other->at < self->at)) {
		self = &senders->last[1];
		other = &senders->last[0];
	}
	*self = (struct sender_seen){*from, now};
	return other->at <= now && now - other->at < SENDERS_SILENT_MS
		       ? CLAIM_DISPUTED
		       : CLAIM_VALID;
}

bool senders_may_greet(
	struct senders *senders, const struct sockaddr_in *to, time_ms now)
{
	struct sender_seen *unused = NULL;

	if (!is_silent(senders, now))
		return false;

	for (size_t i = 0; i < SENDERS_GREETED_MAX; i++) {
		struct sender_seen *seen = &senders->greeted[i];

		if (!is_within(seen, now, SENDERS_GREET_MS))
			unused = seen;
		else if (is_same(&seen->address, to))
			return false;
	}
	if (unused != NULL)
		*unused = (struct sender_seen){*to, now};
	return unused != NULL;
}

bool senders_is_new_fault(
	struct senders *senders, enum claim fault, time_ms now)
{
	struct sender_fault *seen = &senders->faults[fault];

	if (seen->at == 0 || now - seen->at > SENDERS_QUIET_MS)
		*seen = (struct sender_fault){.since = now};
	seen->at = now;

	if (seen->is_logged ||
		(fault == CLAIM_LATE && now - seen->since < SENDERS_SILENT_MS))
		return false;
	seen->is_logged = true;
	return true;
}
