/* tests/unit/extras/fly/tracker_udp.c -- the wallet's UDP connection to an
 * autopilot: who may send as the aircraft, and who gets the texts. */
/* test: short sanitized threads seconds=15 */
#include "unit/unit.h"

#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clock/clock.h"
#include "mavlink/signing.h"
#include "support/reserved_port.h"
#include "fly/autopilot.h"

enum { COPTER = 2, GROUND_STATION = 6, WAIT_MS = 20000 };

static struct sockaddr_in address;
static struct hash key;

static struct autopilot *open_link(bool has_key)
{
	char listen[32], path[32];
	struct setting settings[] = {{"mavlink", .value = listen},
		{"mavlink-key", .value = has_key ? path : NULL},
		{"mavlink-system"}, {"lang", .value = "en"}, {"hold"}, {0}};
	int file = memfd_create("key", 0);
	uint16_t port = reserved_port_take().number;

	address = (struct sockaddr_in){
		AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
	snprintf(listen, sizeof(listen), "127.0.0.1:%u", port);

	key = signing_key_of("secret");
	assert_int_equal(fchmod(file, 0600), 0);
	assert_int_equal(write(file, "secret\n", 7), 7);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
	return autopilot_open(&(struct options){"test", .settings = settings});
}

static void beat(int fd, uint8_t type, uint8_t flags, const struct hash *with)
{
	static struct signing signing;
	struct mavlink_frame frame = {2, 0, 7, type == COPTER ? 1 : 190,
		.stamp = signing_next_stamp(&signing, clock_wall()),
		.payload = {[4] = type, AUTOPILOT_PX4, flags}};
	uint8_t bytes[MAVLINK_FRAME_MAX];

	sendto(fd, bytes, mavlink_write(bytes, &frame, with), 0,
		(struct sockaddr *)&address, sizeof(address));
}

static bool receives(int fd, uint32_t message, int timeout_ms)
{
	while (poll(&(struct pollfd){fd, POLLIN}, 1, timeout_ms) > 0) {
		uint8_t bytes[MAVLINK_FRAME_MAX];
		size_t size = (size_t)read(fd, bytes, sizeof(bytes)), at = 0;
		struct mavlink_frame frame;

		assert_int_equal(
			mavlink_read(&frame, &at, view_of(bytes, size), &key),
			ERR_OK);
		assert_true(frame.is_signed && frame.system == 7 &&
			    frame.component != 1);
		assert_int_not_equal(frame.message, MAVLINK_HEARTBEAT);
		if (frame.message == message)
			return true;
	}
	return false;
}

TEST(only_the_first_sender_with_the_key_is_the_aircraft)
{
	struct autopilot *autopilot = open_link(true);
	int aircraft = socket(AF_INET, SOCK_DGRAM, 0);
	int other = socket(AF_INET, SOCK_DGRAM, 0);
	int screen = socket(AF_INET, SOCK_DGRAM, 0);
	time_ms end = clock_monotonic() + WAIT_MS;
	struct aircraft_status status;

	do {
		assert_true(clock_monotonic() < end);
		beat(other, COPTER, MODE_ARMED, NULL);
		beat(aircraft, COPTER, 0, &key);
		beat(other, COPTER, MODE_ARMED, &key);
		beat(screen, GROUND_STATION, 0, &key);
		beat(other, GROUND_STATION, 0, NULL);
	} while (!receives(aircraft, MAVLINK_MISSION_REQUEST_LIST, 100));
	autopilot_status(autopilot, &status);
	assert_false(status.is_armed);

	autopilot_show(autopilot, SEVERITY_NOTICE, "cleared");
	autopilot_close(&autopilot);
	assert_true(receives(aircraft, MAVLINK_STATUSTEXT, WAIT_MS));
	assert_true(receives(screen, MAVLINK_STATUSTEXT, WAIT_MS));
	assert_false(receives(other, MAVLINK_STATUSTEXT, 0));
}

/* Send heartbeats for longer than a silent sender keeps its place. */
static void beat_long(int disarmed_fd, int armed_fd)
{
	for (int i = 0; i < 40; i++) {
		beat(disarmed_fd, COPTER, 0, NULL);
		beat(armed_fd, COPTER, MODE_ARMED, NULL);
		(void)poll(NULL, 0, 100);
	}
}

TEST(a_restarted_router_replaces_a_silent_aircraft_but_a_second_one_does_not)
{
	struct autopilot *autopilot = open_link(false);
	int aircraft = socket(AF_INET, SOCK_DGRAM, 0);
	int other = socket(AF_INET, SOCK_DGRAM, 0);
	int restarted = socket(AF_INET, SOCK_DGRAM, 0);
	struct aircraft_status status;

	beat_long(aircraft, other);
	beat_long(-1, other);
	autopilot_status(autopilot, &status);
	assert_false(status.is_armed);
	assert_false(autopilot_is_armed(autopilot));

	beat(aircraft, COPTER, 0, NULL);
	for (int i = 0; i < 5 && !status.is_armed; i++) {
		beat_long(-1, restarted);
		autopilot_status(autopilot, &status);
	}
	assert_true(status.is_armed);
	assert_true(autopilot_is_armed(autopilot));
	autopilot_close(&autopilot);
}
