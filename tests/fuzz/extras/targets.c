/* tests/fuzz/extras/targets.c -- the list of the extras' targets, and the code
 * of the short ones.
 */
#include "fuzz/extras/targets.h"

#include <string.h>

#include "base/check.h"
#include "drivers/mavlink/aircraft_list.h"
#include "lab/link.h"
#include "mavlink/mavlink.h"

/* Read a datagram as a controller does. Each frame must be the same after it is
 * written and read again, with its signature if it has a valid one. */
static void fuzz_mavlink(struct view bytes)
{
	static const struct hash key = {{1}};
	struct mavlink_frame frame, again;
	uint8_t written[MAVLINK_FRAME_MAX];
	size_t at = 0;

	while (mavlink_read(&frame, &at, bytes, &key) == ERR_OK) {
		const struct hash *signs = frame.version == 2 ? &key : NULL;
		size_t size = mavlink_write(written, &frame, signs), begin = 0;

		CHECK(mavlink_read(&again, &begin, view_of(written, size),
			      &key) == ERR_OK);
		CHECK(begin == size && memcmp(frame.payload, again.payload,
					       sizeof(frame.payload)) == 0);
		CHECK(again.is_signed == (signs != NULL) &&
			again.link == frame.link && again.stamp == frame.stamp);
	}
}

/* Each aircraft of an accepted file can be told from the others. */
static void fuzz_aircraft_list(struct view bytes)
{
	static const struct driver_setup setup = {
		.pad_count = 1, .pads = {"A"}};
	struct aircraft_list list = {0};
	char why[ZPL_WHY];

	if (aircraft_list_parse(&list, why, &setup, "file", bytes) != ERR_OK)
		CHECK(list.count == 0);
	for (size_t i = 0; i < list.count; i++) {
		const struct listed_aircraft *one = &list.items[i];

		CHECK(aircraft_list_find(&list, one->serial) == one);
		CHECK(one->has_key || one->listen.port != 0);
	}
}

static void fuzz_lab_link(struct view input)
{
	static struct lab_link link;
	char error[LAB_ERROR_MAX] = "";
	if (!lab_link_read(&link, error, input)) {
		CHECK(error[0] != '\0' && error[strlen(error) - 1] == '.');
		return;
	}
	CHECK(link.engine != NULL && link.nodes > 3 * link.max_faulty);
	CHECK(link.nodes <= LAB_NODES_MAX &&
		link.click_count <= LAB_CLICKS_MAX);
	for (size_t i = 0; i < link.click_count; i++) {
		const struct click *click = &link.clicks[i];
		CHECK(click->at_us >= (i > 0 ? click[-1].at_us : 0));
		bool has_node = click->command >= CLICK_KILL &&
				click->command != CLICK_SLOW &&
				click->command != CLICK_CLASH;
		CHECK(!has_node || (uint32_t)click->arguments[0] < link.nodes);
	}
}

const struct fuzz_target fuzz_extras[] = {
	{"airway_request", fuzz_airway_request},
	{"airway_token", fuzz_airway_token},
	{"mavlink", fuzz_mavlink},
	{"aircraft_list", fuzz_aircraft_list},
	{"tracker", fuzz_tracker},
	{"forwarded", fuzz_forwarded},
	{"lab_link", fuzz_lab_link},
	{"plan_body", fuzz_plan_body},
	{"desk_lines", fuzz_desk_lines},
	{"preview", fuzz_preview, .is_slow = true},
	{"mqtt", fuzz_mqtt, .is_slow = true},
	{NULL, NULL},
};
