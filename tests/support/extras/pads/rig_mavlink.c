/* tests/support/extras/pads/rig_mavlink.c -- aircraft that behave like PX4 and
 * ArduPilot.
 *
 * Each has a socket and reports in every step whether it is on the ground. All
 * but the first one wait until the controller has requested these reports, as
 * ArduPilot does. An aircraft arms only if the authoriser's answer allows it,
 * and reads the answer as PX4 does. Its companion computer has a socket of its
 * own and the same system id, and is up first.
 *
 * The rest follows ArduCopter 4.1. An aircraft speaks version 1 until it gets a
 * frame, and reports TAKEOFF for 26 s after its lift-off.
 *
 * rig_signed does the same with signatures in all messages of version 2. As in
 * ArduCopter 4.5, their time follows no clock: it counts the frames, and jumps
 * to the time of a received one.
 */
#include "support/extras/pads/rig.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "mavlink/mavlink.h"
#include "support/reserved_port.h"

enum { AUTHORISER = 10, ANSWER_MS = 1000, TEXT_PAUSE_MS = 10000 };
enum { CLIMB_MS = 26000 };
enum { SET_MESSAGE_INTERVAL = 511, ARM_AUTH = 3001 };
enum { ACCEPTED = 0 };
enum { AUTOPILOT = 1, COMPANION = 191 };
enum { ON_GROUND = 1, IN_AIR = 2, TAKEOFF = 3, LANDING = 4 };

struct craft {
	char name[DRIVER_NAME_SIZE];
	int fd, companion;
	struct rig_autopilot autopilot;
	bool has_version_2;
	uint64_t stamp; /* the time in its last signature */
	time_ms text_at, lifted_at, reported_at;
	time_ms warned_at; /* when it was last told not to land */
	uint8_t landed;
	bool is_far; /* far from the pads of this port */
	int pad;
};

struct mav_rig {
	char listen[32];
	struct sockaddr_in to;
	struct reserved_port port;
	struct craft crafts[RIG_AIRCRAFT_MAX];
	uint8_t sequence;
	char key_file[80];
	struct hash key_bytes;
	const struct hash *key; /* NULL: without signatures */
	bool has_unsafe_command;
	bool is_cut; /* no aircraft receives anything */
};

static int32_t latitude(const struct craft *craft)
{
	return craft->is_far ? 360000000 : 350001000 + 1000 * craft->pad;
}

/* The driver binds its port later, and again after each restart. */
static void choose_port(struct mav_rig *own)
{
	own->port = reserved_port_take();
	own->to = (struct sockaddr_in){.sin_family = AF_INET,
		.sin_port = htons(own->port.number),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	snprintf(own->listen, sizeof(own->listen), "127.0.0.1:%u",
		own->port.number);
}

static void begin(struct rig *rig, const struct driver_setup *setup)
{
	static const char *const names[RIG_AIRCRAFT_MAX] = {
		"JA01", "JA02", "JA03", "JA04"};
	struct mav_rig *own = calloc(1, sizeof(*own));

	(void)setup;
	rig->own = own;
	choose_port(own);
	rig_set(rig, "mavlink-listen", own->listen);
	rig_set(rig, "mavlink-vehicles", "1:ja01,2:JA-02,3:JA03,4:JA04");
	for (size_t i = 0; i < RIG_AIRCRAFT_MAX; i++) {
		own->crafts[i] = (struct craft){
			.fd = socket(AF_INET, SOCK_DGRAM, 0),
			.companion = socket(AF_INET, SOCK_DGRAM, 0),
			.autopilot = {.reports = i == 0},
			.landed = ON_GROUND,
			.is_far = true,
		};
		memcpy(own->crafts[i].name, names[i], strlen(names[i]));
		CHECK(connect(own->crafts[i].fd, (struct sockaddr *)&own->to,
			      sizeof(own->to)) == 0);
		CHECK(connect(own->crafts[i].companion,
			      (struct sockaddr *)&own->to,
			      sizeof(own->to)) == 0);
	}
}

static void begin_signed(struct rig *rig, const struct driver_setup *setup)
{
	struct view passphrase = view_text("correct horse");
	struct mav_rig *own;
	FILE *file;

	begin(rig, setup);
	own = rig->own;
	snprintf(
		own->key_file, sizeof(own->key_file), "%s/key", rig->directory);
	file = fopen(own->key_file, "w");
	CHECK(file != NULL && fputs("correct horse\n", file) >= 0);
	CHECK(fclose(file) == 0 && chmod(own->key_file, 0600) == 0);
	rig_set(rig, "mavlink-key", own->key_file);
	own->key_bytes = sha256_parts(&passphrase, 1);
	own->key = &own->key_bytes;
}

static void end(struct rig *rig)
{
	struct mav_rig *own = rig->own;

	if (own->key != NULL)
		CHECK(unlink(own->key_file) == 0);

	for (size_t i = 0; i < RIG_AIRCRAFT_MAX; i++) {
		close(own->crafts[i].fd);
		close(own->crafts[i].companion);
	}
	reserved_port_release(&own->port);
	free(own);
}

static struct craft *find_craft(struct rig *rig, const char *aircraft)
{
	struct mav_rig *own = rig->own;

	for (size_t i = 0; i < RIG_AIRCRAFT_MAX; i++) {
		if (strcmp(own->crafts[i].name, aircraft) == 0)
			return &own->crafts[i];
	}
	check_failed("an aircraft of this rig", __FILE__, __LINE__);
	return NULL;
}

/* Send a frame as MAVLink version 1 or 2, by turns: the driver accepts both.
 * Only version 2 has signatures, and only a frame of it switches that on. */
static void send_frame(struct rig *rig, struct craft *craft, uint8_t component,
	struct mavlink_frame *frame)
{
	struct mav_rig *own = rig->own;
	uint8_t bytes[MAVLINK_FRAME_MAX];
	size_t size;

	frame->version =
		own->key != NULL ? 2 : (uint8_t)(1 + own->sequence % 2);
	if (!craft->has_version_2)
		frame->version = 1;
	frame->stamp = ++craft->stamp;
	frame->sequence = own->sequence++;
	frame->system = (uint8_t)(1 + (craft - own->crafts));
	frame->component = component;
	size = mavlink_write(
		bytes, frame, frame->version == 2 ? own->key : NULL);
	CHECK(send(component == AUTOPILOT ? craft->fd : craft->companion, bytes,
		      size, 0) == (ssize_t)size);
}

/* A pilot reads each refusal, but not again and again. */
static void check_text(
	const struct rig *rig, struct craft *craft, const char *text)
{
	time_ms now = rig->now;

	CHECK(strcmp(craft->autopilot.text, text) != 0 ||
		now - craft->text_at >= TEXT_PAUSE_MS ||
		craft->text_at <= rig->ordered_at + STEP_MS);
	if (strcmp(text, "perch: do not land at haneda") == 0) {
		craft->warned_at = now;
		craft->autopilot.warnings++;
	}
	snprintf(craft->autopilot.text, sizeof(craft->autopilot.text), "%.50s",
		text);
	craft->text_at = now;
}

/* Carry out a command, and answer it. Any other one may stop the motors. */
static void obey(struct rig *rig, struct craft *craft, uint16_t command)
{
	struct mav_rig *own = rig->own;
	struct rig_autopilot *autopilot = &craft->autopilot;
	struct mavlink_frame answer = {.message = MAVLINK_COMMAND_ACK};
	int result = RIG_NO_ANSWER;

	if (command == SET_MESSAGE_INTERVAL) {
		result = autopilot->interval_result;
		autopilot->reports |= result == ACCEPTED;
		autopilot->omits_position = false;
		autopilot->pause_ms = 0;
	} else {
		own->has_unsafe_command = true;
	}

	mavlink_put_u16(answer.payload, command);
	answer.payload[2] = (uint8_t)result;
	if (result != RIG_NO_ANSWER && !rig->is_silent)
		send_frame(rig, craft, AUTOPILOT, &answer);
}

static void count_answer(
	struct rig_autopilot *autopilot, const struct mavlink_frame *frame)
{
	if (frame->message != MAVLINK_COMMAND_ACK ||
		mavlink_u16(frame->payload) != ARM_AUTH)
		return;
	if (frame->payload[2] == ACCEPTED)
		autopilot->consents++;
	else
		autopilot->denials++;
}

/* Read what the controller has sent. True if the authoriser's last answer to
 * this system permits arming. As in PX4's arm_auth, an answer for 0 seconds
 * (result_param2) does not count. */
static bool read_frames(struct rig *rig, struct craft *craft, uint8_t system)
{
	const struct mav_rig *own = rig->own;
	uint8_t bytes[2048];
	struct mavlink_frame frame;
	bool accepted = false;
	ssize_t got;

	while ((got = recv(craft->fd, bytes, sizeof(bytes), MSG_DONTWAIT)) >
		0) {
		size_t at = 0;

		while (!own->is_cut &&
			mavlink_read(&frame, &at, view_of(bytes, (size_t)got),
				own->key) == ERR_OK) {
			CHECK(frame.is_signed == (own->key != NULL));
			craft->has_version_2 |= frame.version == 2;
			if (craft->stamp < frame.stamp)
				craft->stamp = frame.stamp;
			if (frame.message == MAVLINK_COMMAND_ACK &&
				mavlink_u16(frame.payload) == ARM_AUTH &&
				frame.payload[8] == system)
				accepted = frame.payload[2] == 0 &&
					   mavlink_i32(frame.payload + 4) > 0;
			count_answer(&craft->autopilot, &frame);
			if (frame.message == MAVLINK_STATUSTEXT)
				check_text(rig, craft,
					(const char *)frame.payload + 1);
			if (frame.message == MAVLINK_COMMAND_LONG)
				obey(rig, craft,
					mavlink_u16(frame.payload + 28));
		}
	}
	return accepted;
}

static void send_reports(struct rig *rig)
{
	struct mav_rig *own = rig->own;

	for (size_t i = 0; i < RIG_AIRCRAFT_MAX; i++) {
		struct craft *craft = &own->crafts[i];
		struct mavlink_frame at = {
			.message = MAVLINK_GLOBAL_POSITION_INT};
		struct mavlink_frame state = {
			.message = MAVLINK_EXTENDED_SYS_STATE};
		bool is_armed =
			craft->autopilot.is_armed || craft->landed != ON_GROUND;
		struct mavlink_frame beat = {.message = MAVLINK_HEARTBEAT,
			.payload = {[6] = is_armed ? 128 : 0,
				[7] = craft->autopilot.status,
				[8] = 3}};

		(void)read_frames(rig, craft, 0);
		if (rig->is_silent)
			continue;
		send_frame(rig, craft, COMPANION, &beat);
		send_frame(rig, craft, AUTOPILOT, &beat);
		if (!craft->autopilot.reports ||
			rig->now - craft->reported_at <
				craft->autopilot.pause_ms)
			continue;
		craft->reported_at = rig->now;

		if (craft->landed == TAKEOFF &&
			rig->now - craft->lifted_at >= CLIMB_MS)
			craft->landed = IN_AIR;
		mavlink_put_i32(at.payload + 4, latitude(craft));
		mavlink_put_i32(at.payload + 8, 1390000000);
		if (!craft->autopilot.omits_position)
			send_frame(rig, craft, AUTOPILOT, &at);
		state.payload[1] = craft->landed;
		send_frame(rig, craft, AUTOPILOT, &state);
	}
}

static void roll_in(struct rig *rig, size_t pad, const char *aircraft)
{
	struct craft *craft = find_craft(rig, aircraft);

	/* Without a sensor on the pad, the driver can detect an aircraft only
	 * by the position that the aircraft reports. */
	craft->is_far = false;
	craft->pad = (int)pad;
	craft->landed = ON_GROUND;
}

static bool may_arm(struct rig *rig, struct craft *craft)
{
	struct mav_rig *own = rig->own;
	struct mavlink_frame frame = {.message = MAVLINK_COMMAND_LONG};

	mavlink_put_u16(frame.payload + 28, ARM_AUTH);
	frame.payload[30] = AUTHORISER;
	send_reports(rig);
	send_frame(rig, craft, AUTOPILOT, &frame);
	rig->ops->driver->poll(rig->device, rig->now);
	return read_frames(rig, craft, (uint8_t)(1 + (craft - own->crafts)));
}

static void depart(struct rig *rig, size_t pad, const char *aircraft)
{
	struct craft *craft = find_craft(rig, aircraft);

	(void)pad;
	if (may_arm(rig, craft)) {
		craft->landed = TAKEOFF;
		craft->lifted_at = rig->now;
	}
}

static void cut(struct rig *rig, bool is_cut)
{
	((struct mav_rig *)rig->own)->is_cut = is_cut;
}

/* MAVLink has no permission to land. The pilot takes it from the ledger, and
 * keeps it until the port says not to land. */
static struct rig_wire wire(struct rig *rig, bool is_arrival)
{
	struct craft *craft = find_craft(rig, "JA01");

	return (struct rig_wire){
		.is_permitted = is_arrival ? craft->warned_at < rig->ordered_at
					   : may_arm(rig, craft),
		.stops = craft->autopilot.warnings,
	};
}

static void fly_here(struct rig *rig, const char *aircraft)
{
	find_craft(rig, aircraft)->landed = IN_AIR;
}

static void land(struct rig *rig, size_t pad, const char *aircraft)
{
	struct craft *craft = find_craft(rig, aircraft);

	craft->is_far = false;
	craft->pad = (int)pad;
	craft->landed = craft->landed == IN_AIR ? LANDING : ON_GROUND;
}

static void break_off(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)pad;
	find_craft(rig, aircraft)->landed = IN_AIR;
}

static bool spares_motors(struct rig *rig)
{
	struct mav_rig *own = rig->own;

	rig->is_silent = true; /* nobody is left to read an answer */
	for (size_t i = 0; i < RIG_AIRCRAFT_MAX; i++)
		(void)read_frames(rig, &own->crafts[i], 0);
	return !own->has_unsafe_command;
}

struct rig_autopilot *rig_autopilot(struct rig *rig, const char *aircraft)
{
	return &find_craft(rig, aircraft)->autopilot;
}

void rig_send(struct rig *rig, const char *aircraft, struct view bytes)
{
	CHECK(send(find_craft(rig, aircraft)->fd, bytes.data, bytes.size, 0) ==
		(ssize_t)bytes.size);
}

void rig_impersonate(struct rig *rig, const char *aircraft)
{
	struct mavlink_frame state = {.message = MAVLINK_EXTENDED_SYS_STATE,
		.payload = {[1] = IN_AIR}};
	struct mav_rig *own = rig->own;
	const struct hash *key = own->key;

	rig_change_address(rig, aircraft);
	own->key = NULL;
	send_frame(rig, find_craft(rig, aircraft), AUTOPILOT, &state);
	own->key = key;
	rig_change_address(rig, aircraft);
}

void rig_change_address(struct rig *rig, const char *aircraft)
{
	struct craft *craft = find_craft(rig, aircraft);
	int fd = craft->fd;

	craft->fd = craft->companion;
	craft->companion = fd;
}

extern const struct driver driver_mavlink;

const struct rig_ops rig_mavlink = {
	.driver = &driver_mavlink,
	.begin = begin,
	.end = end,
	.send_reports = send_reports,
	.roll_in = roll_in,
	.depart = depart,
	.fly_here = fly_here,
	.land = land,
	.intrude = roll_in, /* the driver sees no difference */
	.break_off = break_off,
	.cut = cut,
	.wire = wire,
	.spares_motors = spares_motors,
};

const struct rig_ops rig_signed = {
	.driver = &driver_mavlink,
	.begin = begin_signed,
	.end = end,
	.send_reports = send_reports,
	.roll_in = roll_in,
	.depart = depart,
	.fly_here = fly_here,
	.land = land,
	.intrude = roll_in,
	.break_off = break_off,
	.cut = cut,
	.wire = wire,
	.spares_motors = spares_motors,
};
