/* drivers/mavlink/senders.c -- see senders.h.
 */
#include "senders.h"

/* The same link-local address can exist on each interface. */
static uint32_t zone_of(const union socket_address *address)
{
	return address->any.sa_family == AF_INET6 ? address->v6.sin6_scope_id
						  : 0;
}

static bool is_from(
	const struct sender_seen *seen, const union socket_address *from)
{
	const union socket_address *known = &seen->address;

	return known->any.sa_family != AF_UNSPEC &&
	       ip_equal(socket_address_ip(&known->any),
		       socket_address_ip(&from->any)) &&
	       socket_address_port(&known->any) ==
		       socket_address_port(&from->any) &&
	       zone_of(known) == zone_of(from);
}

bool senders_has_address(
	const struct senders *senders, const union socket_address *address)
{
	return is_from(&senders->last[0], address) ||
	       is_from(&senders->last[1], address);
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
	const struct mavlink_frame *frame, const union socket_address *from,
	time_ms now, bool needs_signature)
{
	struct sender_seen *self = &senders->last[0],
			   *other = &senders->last[1];

	if (needs_signature) {
		enum claim claim = (enum claim)signing_check(
			&senders->signing, frame, now);

		if (claim != CLAIM_VALID)
			return claim;
	}

	/* The aircraft has got the key, so another wrong one is a new fault. */
	if (is_silent(senders, now))
		senders->faults[CLAIM_UNSIGNED].at = 0;

	/* A third sender takes the place of the one that was silent longer. */
	if (is_from(other, from) ||
		(!is_from(self, from) && other->at < self->at)) {
		self = &senders->last[1];
		other = &senders->last[0];
	}
	*self = (struct sender_seen){*from, now};
	return other->at <= now && now - other->at < SENDERS_SILENT_MS
		       ? CLAIM_DISPUTED
		       : CLAIM_VALID;
}

bool senders_may_greet(
	struct senders *senders, const union socket_address *to, time_ms now)
{
	struct sender_seen *unused = NULL;

	if (!is_silent(senders, now))
		return false;

	for (size_t i = 0; i < SENDERS_GREETED_MAX; i++) {
		struct sender_seen *seen = &senders->greeted[i];

		if (!is_within(seen, now, SENDERS_GREET_MS))
			unused = seen;
		else if (is_from(seen, to))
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
	bool must_last = fault == CLAIM_LATE || fault == CLAIM_REPEATED;

	if (seen->at == 0 || now - seen->at > SENDERS_QUIET_MS)
		*seen = (struct sender_fault){.since = now};
	if (fault == CLAIM_REPEATED && !senders_has_fault(senders, fault, now))
		seen->since = now;
	seen->at = now;

	if (seen->is_logged ||
		(must_last && now - seen->since < SENDERS_SILENT_MS))
		return false;
	seen->is_logged = true;
	return true;
}

bool senders_has_fault(
	const struct senders *senders, enum claim fault, time_ms now)
{
	time_ms at = senders->faults[fault].at;

	return at != 0 && now - at < SENDERS_SILENT_MS;
}
