/* tests/unit/extras/drivers/mqtt/mqtt_fixture.h -- two controllers with the pad
 * driver `mqtt`, and their simulated devices, on a clock that the test moves.
 */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_MQTT_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTROLLER_MQTT_FIXTURE_H

#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "drivers/mqtt/dialect.h"
#include "support/extras/broker/memory_broker.h"
#include "demo/ports/settings.h"
#include "demo/ports/device.h"

enum { HANEDA, KANSAI, RIVAL, SIDES };
enum { STEP_MS = 100, SOON_MS = 20000, MINUTE = 60000, SENT_MAX = 16384 };

struct port_side {
	struct setting settings[11];
	struct options options;
	struct driver_setup setup;
	const struct directory *data; /* NULL: it has no disk */
	void *device;                 /* NULL: this controller does not run */
};

static const struct driver *driver;
static struct port_side sides[SIDES];
static struct simulated_ports ports;
static struct perch_reservation flight[2]; /* from haneda to kansai */
static time_ms now;
static struct {
	char topic[100], *text;
	time_ms due; /* not 0: it is delivered then */
} sent[SENT_MAX];
static size_t sent_count;
static const char *lost;    /* messages whose topic ends so are lost */
static time_ms claim_delay; /* a claim needs so long to come back */

static bool ends_with(const char *text, const char *end)
{
	return strlen(text) >= strlen(end) &&
	       strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static bool passes(const char *topic, const char *text)
{
	assert_true(sent_count < SENT_MAX);
	snprintf(sent[sent_count].topic, sizeof(sent[0].topic), "%s", topic);
	bool is_late = claim_delay != 0 && strstr(text, "\"online\"") != NULL;
	sent[sent_count].due = is_late ? now + claim_delay : 0;
	sent[sent_count++].text = strdup(text);
	return !is_late && (lost == NULL || !ends_with(topic, lost));
}

static void deliver_late(void)
{
	for (size_t i = 0; claim_delay != 0 && i < sent_count; i++) {
		if (sent[i].due == now)
			memory_broker_deliver(
				sent[i].topic, sent[i].text, false);
	}
}

static void forget_sent(void)
{
	while (sent_count > 0)
		free(sent[--sent_count].text);
}

/* Count the messages with these parts in topic and text. `last`: may be NULL.
 */
static size_t find_sent(const char *topic, const char *text, char **last)
{
	size_t count = 0;
	for (size_t i = 0; i < sent_count; i++) {
		if (!ends_with(sent[i].topic, topic) ||
			strstr(sent[i].text, text) == NULL)
			continue;
		count++;
		if (last != NULL)
			*last = sent[i].text;
	}
	return count;
}

static size_t count_sent(const char *topic, const char *text)
{
	return find_sent(topic, text, NULL);
}

static void configure(size_t index)
{
	static const struct setting all[] = {{"dialect"}, PORTS_SETTINGS, {0}};
	struct port_side *side = &sides[index];
	bool is_kansai = index == KANSAI;
	memcpy(side->settings, all, sizeof(all));
	side->settings[0].value = ports.list[0].is_dock ? "dji" : "iso5491";
	side->settings[1].value = is_kansai ? "A:kansai-A" : "A:haneda-A";
	side->options.settings = side->settings;
	side->setup = (struct driver_setup){.port = flight[is_kansai].port,
		.pad_count = 1,
		.pads = {"A"},
		.data = side->data,
		.options = &side->options};
	side->device = calloc(1, driver->size);
}

static void start(size_t index)
{
	struct port_side *side = &sides[index];
	bool is_kansai = index == KANSAI;

	configure(index);
	driver->open(side->device, &side->setup, now);
	driver->timetable(side->device, &flight[is_kansai], 1);
	driver->destination(side->device, 0, is_kansai ? NULL : &flight[1]);
	if (is_kansai)
		driver->origin(side->device, 0, &flight[0]);
}

static void stop(size_t side)
{
	if (sides[side].device != NULL)
		driver->end(sides[side].device);
	free(sides[side].device);
	sides[side].device = NULL;
}

/* End a controller without a last word. */
static void kill_side(size_t side)
{
	lost = "";
	stop(side);
	lost = NULL;
}

static struct pad_state pad_of(size_t side)
{
	struct pad_state state;
	driver->pad_state(sides[side].device, 0, &state);
	return state;
}

static void advance(time_ms how_long)
{
	for (time_ms end = now + how_long; now < end;) {
		ports_step(&ports, now += STEP_MS);
		deliver_late();
		for (size_t i = 0; i < SIDES; i++) {
			if (sides[i].device != NULL)
				driver->poll(sides[i].device, now);
		}
	}
}

#define WAIT_UNTIL(condition)                                                  \
	for (time_ms waited = 0; !(condition); waited += STEP_MS) {            \
		assert_true(waited < SOON_MS);                                 \
		advance(STEP_MS);                                              \
	}

__attribute__((unused)) static void wait_refusal(
	size_t side, const char *reason)
{
	WAIT_UNTIL(pad_of(side).refusal[0] != '\0');
	assert_string_equal(pad_of(side).refusal, reason);
}

static struct movement movement_of(size_t side, time_ms for_ms)
{
	return (struct movement){"JA01", side == KANSAI, now + for_ms};
}

static void prepare(size_t side)
{
	struct movement movement = movement_of(side, 2 * MINUTE);
	assert_int_equal(
		driver->prepare(sides[side].device, 0, &movement), ERR_OK);
}

static enum err order(size_t side, const struct movement *movement)
{
	return (side == KANSAI ? driver->clear_arrival
			       : driver->clear_departure)(
		sides[side].device, 0, movement);
}

static struct movement clear(size_t side)
{
	struct movement movement = movement_of(side, MINUTE);
	assert_int_equal(order(side, &movement), ERR_OK);
	return movement;
}

__attribute__((unused)) static void fault(size_t side, enum port_fault which)
{
	ports.list[side].faults[which] = INT64_MAX;
}

/* Begin with the aircraft at haneda, and an empty pad at kansai. */
static void begin(bool are_docks)
{
	driver = driver_find("mqtt");
	now = 1800000000000;
	memory_broker = (struct memory_broker){.session = 1, .passes = passes};
	lost = NULL;
	claim_delay = 0;

	ports = (struct simulated_ports){.now = now, .checks_bookings = true};
	assert_true(ports_add(&ports, "haneda-A,kansai-A", are_docks));
	ports_connect(&ports, NULL);
	/* The settings spell this serial number in another way. */
	ports_put(&ports, &ports.list[HANEDA], "1581f6q8d245pOOeks87");
	for (uint8_t i = 0; i < 2; i++) {
		flight[i] = (struct perch_reservation){.id = {{1 + i}},
			.pad = "A",
			.aircraft = "JA01",
			.start = now,
			.end = now + 10 * MINUTE,
			.state = are_docks && i == 0 ? PERCH_CLEARED
						     : PERCH_CONFIRMED,
			.has_pair = true,
			.pair = {{2 - i}},
			.movement = i == 0 ? PERCH_DEPARTURE : PERCH_ARRIVAL};
		snprintf(flight[i].port, sizeof(flight[i].port),
			i == 0 ? "haneda" : "kansai");
	}

	start(HANEDA);
	start(KANSAI);
	/* A longer time would close the pads at each start of a controller. */
	advance(4000);
	assert_int_equal(pad_of(HANEDA).is, PAD_OCCUPIED);
	assert_int_equal(pad_of(KANSAI).is, PAD_EMPTY);
}

static void finish(void)
{
	for (size_t i = 0; i < SIDES; i++)
		stop(i);
	ports_close(&ports);
	forget_sent();
}

#define TAKE_OFF "01000000-0000-0000-0000-000000000000"

static void nothing(void)
{
}

__attribute__((unused)) static void again(bool are_docks)
{
	finish();
	begin(are_docks);
}

__attribute__((unused)) static void take_off(void)
{
	if (pad_of(HANEDA).must_be_ready) {
		prepare(HANEDA);
		WAIT_UNTIL(pad_of(HANEDA).aircraft[0] != '\0');
	}
	clear(HANEDA);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
	assert_true(pad_of(HANEDA).by_air);
}

__attribute__((unused)) static void land(void)
{
	clear(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
	assert_true(pad_of(KANSAI).by_air);
	assert_string_equal(pad_of(KANSAI).aircraft, "JA01");
}

__attribute__((unused)) static void assert_stays(void)
{
	advance(2 * MINUTE);
	assert_string_not_equal(ports.list[HANEDA].aircraft, "");
}

#endif
