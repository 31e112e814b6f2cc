/* drivers/mavlink/mavlink_receive.c -- see mavlink_receive.h.
 */
#include "mavlink_receive.h"

#include <stdio.h>
#include <stdlib.h>

#include "service/log.h"

enum {
	DATAGRAM_MAX = 2048,
	DATAGRAMS_MAX = 256, /* most datagrams of one socket in a poll */
	BYTES_MAX = 65536,   /* and most bytes, which bounds the time */
	/* Keys that a poll tries for new addresses at one socket. Aircraft that
	   are heard already need none of these. */
	GUESSES_MAX = 2048,
	ADVICE_MS = 20000, /* pause between two texts to an unknown sender */
};

/* The reading of one socket in a poll. */
struct reception {
	uint16_t port; /* as in listed_aircraft.listen */
	unsigned guesses;
	struct udp_route from;
	struct mavlink_frame frame;
	struct view bytes; /* the same frame, as it came */
};

static const char *address_text(
	char out[ENDPOINT_SIZE], const union socket_address *address)
{
	struct endpoint endpoint = endpoint_of(socket_address_ip(&address->any),
		socket_address_port(&address->any));

	return endpoint_print_bare(out, &endpoint);
}

/* Log why the messages of an aircraft do not count. */
static void log_fault(const struct vehicle *vehicle,
	const struct senders *senders, enum claim fault,
	const union socket_address *from)
{
	char address[ENDPOINT_SIZE], other[ENDPOINT_SIZE];

	if (fault == CLAIM_UNSIGNED)
		log_warn("mavlink",
			"messages of %s from %s have no valid signature, so "
			"they are ignored. If the sender really is this "
			"aircraft, give its autopilot the key that this port "
			"has for the aircraft. If the sender is another "
			"aircraft, add that aircraft to the mavlink-aircraft "
			"file",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_LATE)
		log_warn("mavlink",
			"messages of %s from %s were signed more than a minute "
			"ago, more than 2 s before the messages on the "
			"aircraft's other link, or before this controller had "
			"the aircraft's key, so they are ignored. The sender "
			"must either receive this controller's heartbeat, from "
			"which it takes the time, or read its clock for each "
			"signature. If the sender already does so, a clock is "
			"wrong, or this is a replay attack",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_REPEATED)
		log_warn("mavlink",
			"signatures of %s from %s have a timestamp that is not "
			"later than the previous timestamp, so these messages "
			"are ignored. The sender must increase the timestamp "
			"with each message, and use a single route. If the "
			"sender already does so, this is a replay attack",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_DISPUTED)
		log_warn("mavlink",
			"%s and %s both send as %s (system id %u), so the "
			"state of every pad on which that aircraft could be is "
			"unknown. Give each aircraft a single link, and its "
			"own key or UDP port in the mavlink-aircraft file. "
			"Only a key protects against unauthenticated senders",
			address_text(address, &senders->last[0].address),
			address_text(other, &senders->last[1].address),
			vehicle->aircraft, vehicle->system);
}

/* True if a sender that does not count needs a signed frame from us. An
 * autopilot without a clock takes the time from it. ArduPilot with a new key
 * goes on in version 1, which has no signatures, until it gets version 2. */
static bool needs_greeting(const struct mavlink_frame *frame, enum claim claim)
{
	return claim == CLAIM_LATE ||
	       (claim == CLAIM_UNSIGNED && frame->version == 1);
}

static bool is_candidate(
	const struct mav *mav, size_t index, const struct reception *in)
{
	const struct listed_aircraft *listed = &mav->links[index].listed;

	return mav->lookout.fleet.vehicles[index].is_listed &&
	       listed->listen.port == in->port &&
	       listed->system == in->frame.system &&
	       (ip_is_any(listed->from) ||
		       ip_equal(listed->from,
			       socket_address_ip(&in->from.remote.any)));
}

/* True if the aircraft needs no signature, or the frame has its signature. */
static bool fits_key(struct reception *in, const struct listed_aircraft *listed)
{
	size_t at = 0;

	return !listed->has_key || (mavlink_read(&in->frame, &at, in->bytes,
					    &listed->key) == ERR_OK &&
					   in->frame.is_signed);
}

/* Return the aircraft whose key fits. Otherwise return the only candidate, so
 * that the log can name it, or NULL. */
static struct vehicle *identify(struct mav *mav, struct reception *in)
{
	struct vehicle *candidate = NULL;
	size_t count = 0;

	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		if (is_candidate(mav, i, in) &&
			senders_has_address(
				&mav->links[i].senders, &in->from.remote) &&
			fits_key(in, &mav->links[i].listed))
			return &mav->lookout.fleet.vehicles[i];
	}

	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		if (!is_candidate(mav, i, in))
			continue;
		if (in->guesses++ >= GUESSES_MAX)
			return NULL;
		candidate = &mav->lookout.fleet.vehicles[i];
		if (fits_key(in, &mav->links[i].listed))
			return candidate;
		count++;
	}
	return count == 1 ? candidate : NULL;
}

/* Give an unknown sender the reason, if it may be waiting for this port. It
 * gets no denial, because another port may have cleared it. */
static void advise_unknown(struct mav *mav, const struct reception *in)
{
	char text[2 * MAVLINK_TEXT_MAX];
	time_ms *advised_at = &mav->advised_at[(uint8_t)socket_address_port(
		&in->from.remote.any)];

	if (!mav->lookout.fleet.expects_unheard ||
		llabs(mav->lookout.fleet.now - *advised_at) < ADVICE_MS)
		return;

	*advised_at = mav->lookout.fleet.now;
	snprintf(text, sizeof(text), "perch: unknown aircraft or key at %s",
		mav->setup.port);
	mav_send_unsigned_text(&in->from, in->frame.system, text);
}

static void log_unknown(struct mav *mav, const struct reception *in)
{
	char address[ENDPOINT_SIZE];

	if (llabs(mav->lookout.fleet.now - mav->unknown_at) < SENDERS_QUIET_MS)
		return;
	mav->unknown_at = mav->lookout.fleet.now;
	log_info("mavlink",
		"messages of system %u from %s match no listed aircraft, so "
		"they are ignored. To serve this aircraft, add it to the "
		"mavlink-aircraft file, with this system id and either its "
		"key, or its UDP port and address",
		in->frame.system, address_text(address, &in->from.remote));
}

static bool is_beacon(const struct mav *mav, const struct reception *in)
{
	return mav->beacon.system != 0 &&
	       in->frame.system == mav->beacon.system;
}

/* Return the aircraft that sent a message, or NULL if it does not count. */
static struct vehicle *find_sender(struct mav *mav, struct reception *in)
{
	struct vehicle *vehicle = identify(mav, in);
	const struct udp_route *from = &in->from;

	if (vehicle == NULL && is_beacon(mav, in))
		return NULL;
	if (vehicle == NULL) {
		log_unknown(mav, in);
		advise_unknown(mav, in);
		return NULL;
	}

	struct vehicle_link *link = mav_link(mav, vehicle);
	enum claim claim = senders_check(&link->senders, &in->frame,
		&from->remote, mav->lookout.fleet.now, link->listed.has_key);
	if (claim == CLAIM_DISPUTED || claim == CLAIM_LATE)
		fleet_received(&mav->lookout.fleet, vehicle);
	if (claim == CLAIM_VALID) {
		link->route = *from;
		mav->beacon.received_at = mav->lookout.fleet.now;
		return vehicle;
	}
	if (claim == CLAIM_DISPUTED)
		vehicle->reported_at = 0; /* as if it had never reported */
	if (needs_greeting(&in->frame, claim) &&
		senders_may_greet(
			&link->senders, &from->remote, mav->lookout.fleet.now))
		mav_send_heartbeat(mav, vehicle, from);
	if (claim == CLAIM_UNSIGNED)
		advise_unknown(mav, in);
	if (senders_is_new_fault(&link->senders, claim, mav->lookout.fleet.now))
		log_fault(vehicle, &link->senders, claim, &from->remote);
	return NULL;
}

static void receive(struct mav *mav, int fd, uint16_t port)
{
	struct reception in = {.port = port};
	uint8_t bytes[DATAGRAM_MAX];
	ssize_t total = 0;

	for (int i = 0; i < DATAGRAMS_MAX && total < BYTES_MAX; i++) {
		ssize_t got = udp_receive(fd, bytes, sizeof(bytes), &in.from);
		size_t at = 0;

		if (got < 0)
			break;
		total += got;
		while (mavlink_read(&in.frame, &at, view_of(bytes, (size_t)got),
			       NULL) == ERR_OK) {
			if (is_beacon(mav, &in))
				mav->beacon.received_at =
					mav->lookout.fleet.now;
			if (in.frame.component != COMPONENT_AUTOPILOT)
				continue;

			in.bytes = view_of(
				bytes + at - in.frame.size, in.frame.size);
			struct vehicle *vehicle = find_sender(mav, &in);
			if (vehicle != NULL)
				lookout_receive(
					&mav->lookout, vehicle, &in.frame);
			mav_send_outbox(mav);
		}
	}
}

void mav_receive(struct mav *mav)
{
	for (size_t i = 0; i < mav->listener.count; i++)
		receive(mav, mav->listener.fds[i], 0);
	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		const struct vehicle_link *link = &mav->links[i];

		if (link->listed.listen.port != 0)
			receive(mav, link->fd, link->listed.listen.port);
		mav->lookout.contacts[i].is_dropped = senders_has_fault(
			&link->senders, CLAIM_REPEATED, mav->lookout.fleet.now);
	}
}
