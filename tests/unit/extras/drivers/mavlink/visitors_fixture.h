/* tests/unit/extras/drivers/mavlink/visitors_fixture.h -- the driver `mavlink`
 * with four pads, a folder for its marks, and two aircraft that report over
 * UDP.
 */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_VISITORS_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTROLLER_VISITORS_FIXTURE_H

#include "unit/unit.h"

#include <dirent.h>
#include <fcntl.h>
#include <perch/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "controller/io/marks.h"
#include "drivers/mavlink/mavlink_send.h"
#include "crypto/crypto.h"
#include "disk/directory.h"
#include "support/reserved_port.h"

enum { STEP_MS = 100, SOON_MS = 8000, NO_ANSWER = -1, ARM_AUTH = 3001 };
/* Latitudes */
enum { ON_A = 355000000, ON_B = 355010000, IN_FIELD = 356000000 };

#define FIRST "JA01\n    key = one\n"
#define SECOND "JA02\n    key = two\n"

static struct visitor {
	int fd;
	uint16_t port; /* the target port; 0: switched off */
	const char *secret;
	uint8_t system;
	time_ms skew;    /* by so much, its clock is ahead */
	uint64_t stamp;  /* time in its last frame */
	bool takes_time; /* from the frames that it gets, as autopilots do */
	int32_t latitude;
	enum landed landed;
	struct mavlink_frame answer, text; /* the last ones that it got */
} crafts[2], *const first = &crafts[0], *const second = &crafts[1];

static const struct driver *driver;
static struct mav mav;
static char path[64];
static struct directory data;
static char data_path[64];
static time_ms now;

static inline uint16_t port_of(int fd)
{
	union socket_address address;
	socklen_t size = sizeof(address);

	assert_int_equal(getsockname(fd, &address.any, &size), 0);
	return socket_address_port(&address.any);
}

static inline void send_frame(struct visitor *craft, struct mavlink_frame frame)
{
	uint64_t stamp = mavlink_stamp(now + craft->skew);
	union socket_address to =
		socket_address_of(ip_loopback_v4, craft->port);
	struct hash key = signing_key_of(craft->secret);
	uint8_t bytes[MAVLINK_FRAME_MAX];

	frame.version = 2;
	frame.system = craft->system;
	frame.component = 1;
	frame.stamp = craft->stamp =
		stamp > craft->stamp ? stamp : craft->stamp + 1;
	size_t size = mavlink_write(
		bytes, &frame, craft->secret[0] != '\0' ? &key : NULL);
	assert_int_equal(sendto(craft->fd, bytes, size, 0, &to.any,
				 socket_address_size(&to.any)),
		size);
}

static inline void report(struct visitor *craft)
{
	struct mavlink_frame position = {
		.message = MAVLINK_GLOBAL_POSITION_INT};
	struct mavlink_frame state = {.message = MAVLINK_EXTENDED_SYS_STATE};

	mavlink_put_i32(position.payload + 4, craft->latitude);
	mavlink_put_i32(position.payload + 8, 1390000000);
	state.payload[1] = (uint8_t)craft->landed;
	send_frame(craft, position);
	send_frame(craft, state);
}

static inline void read_frames(struct visitor *craft)
{
	struct hash key = signing_key_of(craft->secret);
	uint8_t bytes[MAVLINK_FRAME_MAX];
	ssize_t size;

	while ((size = recv(craft->fd, bytes, sizeof(bytes), 0)) > 0) {
		struct mavlink_frame frame;
		size_t at = 0;

		assert_int_equal(mavlink_read(&frame, &at,
					 view_of(bytes, (size_t)size), &key),
			ERR_OK);
		if (craft->takes_time && frame.stamp > craft->stamp)
			craft->stamp = frame.stamp;
		if (frame.message == MAVLINK_COMMAND_ACK)
			craft->answer = frame;
		if (frame.message == MAVLINK_STATUSTEXT)
			craft->text = frame;
	}
}

static inline void advance(time_ms span)
{
	for (time_ms i = 0; i < span; i += STEP_MS) {
		now += STEP_MS;
		for (size_t j = 0; j < 2; j++) {
			if (crafts[j].port != 0)
				report(&crafts[j]);
		}
		driver->poll(&mav, now);
		read_frames(first);
		read_frames(second);
	}
}

static inline void write_list(const char *text)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fputs(text, file);
	fclose(file);
}

/* Start a port. The first aircraft stands on A, and the second on B. */
static inline void begin(const char *port, const char *list)
{
	static struct setting settings[16];
	static struct options options = {
		.program = "unit_visitors", .settings = settings};
	struct driver_setup setup = {.port = port,
		.pad_count = 4,
		.pads = {"A", "B", "C", "D"},
		.data = &data,
		.options = &options,
		.positions = {{ON_A, 1390000000}, {ON_B, 1390000000},
			{ON_A, 1390010000}, {ON_B, 1390010000}}};

	snprintf(data_path, sizeof(data_path), "/tmp/perch-marks-XXXXXX");
	assert_non_null(mkdtemp(data_path));
	data.fd = open(data_path, O_RDONLY | O_DIRECTORY);
	snprintf(path, sizeof(path), "/tmp/perch-visitors-XXXXXX");
	close(mkstemp(path));
	write_list(list);

	driver = driver_find("mavlink");
	for (size_t i = 0; driver->settings[i].name != NULL; i++) {
		settings[i] = driver->settings[i];
		if (strcmp(settings[i].name, "mavlink-listen") == 0)
			settings[i].value = "127.0.0.1:0";
		if (strcmp(settings[i].name, "mavlink-aircraft") == 0)
			settings[i].value = path;
	}
	now = 1800000000000;
	memset(&mav, 0, sizeof(mav));
	driver->open(&mav, &setup, now);

	for (size_t i = 0; i < 2; i++)
		crafts[i] = (struct visitor){
			.fd = ip_bind(ip_loopback_v4, 0, SOCK_DGRAM),
			.port = port_of(mav.listener.fds[0]),
			.system = 1,
			.secret = i == 0 ? "one" : "two",
			.latitude = i == 0 ? ON_A : ON_B,
			.landed = ON_GROUND};
	advance(FLEET_POSITION_MS);
}

static inline void restart(void)
{
	struct driver_setup setup = mav.setup;

	driver->end(&mav);
	memset(&mav, 0, sizeof(mav));
	driver->open(&mav, &setup, now);
	first->port = second->port = port_of(mav.listener.fds[0]);
}

static inline void finish(void)
{
	DIR *marks = fdopendir(data.fd);

	for (struct dirent *mark; (mark = readdir(marks)) != NULL;)
		unlinkat(data.fd, mark->d_name, 0);
	closedir(marks);
	rmdir(data_path);

	driver->end(&mav);
	close(first->fd);
	close(second->fd);
	unlink(path);
}

/* Return the aircraft on a pad, or "empty" or "unknown". */
static inline const char *on_pad(size_t pad)
{
	static struct pad_state state;

	driver->pad_state(&mav, pad, &state);
	return state.is == PAD_OCCUPIED ? state.aircraft
					: pad_is_name(state.is);
}

static inline void first_is_undisturbed(void)
{
	for (time_ms i = 0; i < SOON_MS; i += STEP_MS) {
		advance(STEP_MS);
		assert_string_equal(on_pad(0), "JA01");
	}
}

static inline void move(
	struct visitor *craft, enum landed landed, int32_t latitude)
{
	/* An aircraft first lifts off where it stands. */
	bool lifts_off = craft->landed == ON_GROUND && landed == IN_AIR;

	craft->landed = landed;
	if (lifts_off)
		advance(FLEET_SETTLE_MS + 1000);
	craft->latitude = latitude;
	advance(SOON_MS);
}

/* Ask to arm, and return the result that comes within `span`. */
static inline int ask(struct visitor *craft, time_ms span)
{
	struct mavlink_frame frame = {.message = MAVLINK_COMMAND_LONG};

	mavlink_put_u16(frame.payload + 28, ARM_AUTH);
	frame.payload[30] = 10;
	craft->answer.version = 0;
	send_frame(craft, frame);
	advance(span);
	return craft->answer.version == 0 ? NO_ANSWER
					  : craft->answer.payload[2];
}

#endif
