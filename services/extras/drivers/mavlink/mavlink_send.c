/* drivers/mavlink/mavlink_send.c -- see mavlink_send.h.
 */
#include "mavlink_send.h"

#include "contact.h"
#include "service/log.h"

enum { HEARTBEAT_MS = 1000 };
enum { ORDER_MS_MAX = 6 * 60000 }; /* the longest clearance, and a minute */

struct vehicle_link *mav_link(struct mav *mav, const struct vehicle *vehicle)
{
	return &mav->links[vehicle - mav->lookout.fleet.vehicles];
}

/* An autopilot demands rising times for each system, component and link id. All
 * ports share the first two, but no clock. The id must outlast a restart,
 * because an autopilot has room for 16 such streams. */
static uint8_t link_id(const struct mav *mav)
{
	struct view name = view_text(mav->setup.port);

	return sha256_parts(&name, 1).bytes[0];
}

void mav_unmute(struct mav *mav, const char *aircraft)
{
	const struct vehicle *vehicle =
		fleet_find(&mav->lookout.fleet, aircraft);

	if (vehicle == NULL)
		return;
	mav_link(mav, vehicle)->is_unmuted = true;
	/* The next text is no repetition of one that was never sent. */
	contact_of(&mav->lookout, vehicle)->text[0] = '\0';
}

static void send_to(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route, struct mavlink_frame *frame)
{
	struct vehicle_link *link = mav_link(mav, to);
	bool is_text = frame->message == MAVLINK_STATUSTEXT;
	uint8_t bytes[MAVLINK_FRAME_MAX];
	size_t size;

	const struct fleet *fleet = &mav->lookout.fleet;
	if (mav->only_holds &&
		!(is_text && link->is_unmuted &&
			fleet->now - fleet->opened_at < ORDER_MS_MAX))
		return;

	frame->sequence = is_text ? link->text_sequence++ : link->sequence++;
	frame->link = link_id(mav);
	frame->stamp = signing_next_stamp(
		&link->senders.signing, mav->lookout.fleet.now);
	size = mavlink_write(
		bytes, frame, link->listed.has_key ? &link->listed.key : NULL);
	udp_send(route, view_of(bytes, size));
}

void mav_send_outbox(struct mav *mav)
{
	for (size_t i = 0; i < mav->lookout.outbox_count; i++) {
		struct lookout_message *message = &mav->lookout.outbox[i];

		send_to(mav, &mav->lookout.fleet.vehicles[message->vehicle],
			&mav->links[message->vehicle].route, &message->frame);
	}
	mav->lookout.outbox_count = 0;
}

void mav_send_heartbeat(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route)
{
	struct mavlink_frame frame = mavlink_heartbeat();

	frame.version = 2;
	frame.system = mav->lookout.system;
	frame.component = COMPONENT_ONBOARD;
	send_to(mav, to, route, &frame);
}

void mav_send_heartbeats(struct mav *mav)
{
	time_ms wait = mav->beat_at - mav->lookout.fleet.now;

	/* A longer wait comes from a clock that was set back. */
	if (wait > 0 && wait <= HEARTBEAT_MS)
		return;
	mav->beat_at = mav->lookout.fleet.now + HEARTBEAT_MS;
	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		if (mav->lookout.contacts[i].at != 0)
			mav_send_heartbeat(mav, &mav->lookout.fleet.vehicles[i],
				&mav->links[i].route);
	}
}

void mav_send_unsigned_text(
	const struct udp_route *to, uint8_t system, const char *text)
{
	struct mavlink_frame frame = mavlink_text(SEVERITY_WARNING, text);
	uint8_t bytes[MAVLINK_FRAME_MAX];

	frame.version = 2;
	frame.system = system;
	frame.component = COMPONENT_PORT_TEXT;
	udp_send(to, view_of(bytes, mavlink_write(bytes, &frame, NULL)));
}

/* ---- the log ---- */

static const char *result_name(uint8_t result)
{
	static const char *const names[] = {"accepted", "temporarily rejected",
		"denied", "unsupported", "failed", "in progress", "cancelled"};

	return result < sizeof(names) / sizeof(names[0]) ? names[result]
							 : "not understood";
}

static void log_notes(
	const struct lookout_contact *contact, const char *aircraft)
{
	if ((contact->notes & LOOKOUT_CUT_SHORT) != 0)
		log_warn("mavlink",
			"a HEARTBEAT of %s lacks system_status and "
			"mavlink_version, so the aircraft is treated as armed. "
			"Configure its autopilot to fill in all fields",
			aircraft);

	if ((contact->notes & LOOKOUT_ARDUPILOT) != 0)
		log_info("mavlink",
			"%s has ArduPilot, which arms without a clearance "
			"unless it runs the script perch-arming.lua",
			aircraft);

	if ((contact->notes & LOOKOUT_ARMED_UNCLEARED) != 0)
		log_info("mavlink", "%s has armed on a pad without a clearance",
			aircraft);

	if ((contact->notes & LOOKOUT_NO_REPORTS) != 0)
		log_warn("mavlink",
			"%s does not report whether it is on the ground, so "
			"the state of its pad is unknown. Configure its "
			"autopilot to send EXTENDED_SYS_STATE to this "
			"controller every second",
			aircraft);

	if ((contact->notes & LOOKOUT_FAILSAFE) != 0)
		log_warn("mavlink",
			"%s is in a failsafe and must land. Keep people and "
			"other "
			"aircraft away from the pads",
			aircraft);

	if ((contact->notes & LOOKOUT_LANDS_UNCLEARED) != 0)
		log_warn("mavlink",
			"%s is landing on a pad without a clearance. Keep the "
			"pad free, and tell the pilot to abort the landing",
			aircraft);

	if ((contact->notes & LOOKOUT_REPORTS_REFUSED) != 0)
		log_warn("mavlink",
			"%s has refused the request for reports (result %u: "
			"%s). Configure its autopilot to send "
			"EXTENDED_SYS_STATE and GLOBAL_POSITION_INT to this "
			"controller every second",
			aircraft, contact->refusal,
			result_name(contact->refusal));
}

void mav_log_notes(struct mav *mav)
{
	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		log_notes(&mav->lookout.contacts[i],
			mav->lookout.fleet.vehicles[i].aircraft);
		mav->lookout.contacts[i].notes = 0;
	}
}
