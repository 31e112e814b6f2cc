/* fly/autopilot.c -- see autopilot.h.
 *
 * The wallet sends no heartbeat. So it cannot hide the loss of the ground
 * station from a failsafe, and its own end starts none.
 */
#include "autopilot.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "mavlink/signing.h"
#include "mavlink/udp.h"
#include "po/po.h"
#include "sockets/listener.h"
#include "fly/pilot/autopilot/tracker.h"

enum {
	STEP_MS = 100,
	ASLEEP_MS =
		2000, /* after such a pause, waiting datagrams are too old */
	GREET_MS = 1000,
	BATCH = 1024, /* datagrams of one socket in a step */
	DATAGRAM_SIZE = 2048,
	TYPE_GROUND_STATION = 6, /* MAV_TYPE */
};

struct autopilot_peer {
	struct udp_route route;
	struct signing signing;
	time_ms at; /* its last valid frame; 0: none */
};

struct autopilot {
	struct service_listener listener;
	struct hash key_bytes;
	const struct hash *key; /* NULL: no signatures */
	bool is_japanese;
	pthread_t thread;
	/* The caller's thread reads this copy without the lock. */
	struct mission items;
	unsigned items_generation;

	pthread_mutex_t lock; /* for all below */
	bool must_end;
	struct autopilot_peer aircraft;
	/* MAVProxy shows no text that it forwards. It can connect here as well,
	 * and then gets a copy of each. */
	struct autopilot_peer screen;
	uint8_t sequence;
	time_ms greeted_at;
	unsigned greetings;          /* since the last valid frame */
	struct autopilot_peer other; /* `at` is its first frame */
	struct flight_tracker tracker;
};

/* ---- sending ---- */

static void send_frame(struct autopilot *self, const struct udp_route *to,
	uint8_t system, struct mavlink_frame frame)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];

	frame.version = 2;
	frame.sequence = self->sequence++;
	frame.system = system;
	frame.component = frame.link = COMPONENT_WALLET;
	frame.stamp = signing_next_stamp(&self->aircraft.signing, clock_wall());

	struct view datagram =
		view_of(bytes, mavlink_write(bytes, &frame, self->key));
	udp_send(to, datagram);
	if (frame.message == MAVLINK_STATUSTEXT &&
		reports_is_fresh(self->screen.at, clock_uptime()))
		udp_send(&self->screen.route, datagram);
}

static void flush(struct autopilot *self)
{
	struct autopilot_outbox *out = &self->tracker.out;

	for (size_t i = 0; i < out->frame_count; i++)
		send_frame(self, &self->aircraft.route,
			self->tracker.reports.status.system, out->frames[i]);
	out->frame_count = 0;
}

/* An autopilot may need a signed frame before it signs with the right time. */
static void greet(struct autopilot *self, const struct udp_route *to,
	uint8_t system, time_ms now)
{
	if (reports_is_fresh(self->aircraft.at, now) ||
		now - self->greeted_at < GREET_MS)
		return;

	self->greeted_at = now;
	send_frame(self, to, system,
		mavlink_command(system, CMD_REQUEST_MESSAGE,
			(float[7]){MAVLINK_HEARTBEAT}, 0));
	if (++self->greetings == 3)
		outbox_note(&self->tracker.out,
			N_("The aircraft's messages have no valid signature. "
			   "Give its autopilot the key of --mavlink-key, and "
			   "check the clocks of both."));
}

/* ---- receiving ---- */

static bool is_from(
	const struct autopilot_peer *peer, const struct udp_route *from)
{
	return memcmp(&peer->route.remote, &from->remote,
		       socket_address_size(&from->remote.any)) == 0;
}

/* Take a frame's address as the peer's, unless its signature is wrong. */
static bool admit(const struct autopilot *self, struct autopilot_peer *peer,
	const struct mavlink_frame *frame, const struct udp_route *from,
	time_ms now)
{
	if (self->key != NULL && signing_check(&peer->signing, frame,
					 clock_wall()) != SIGNING_VALID)
		return false;
	peer->route = *from;
	peer->at = now;
	return true;
}

/* A router that restarts has a new address. But an address that has sent beside
 * the aircraft's for some time is another aircraft, unless it has the key. */
static bool has_second_aircraft(const struct autopilot *self)
{
	return self->key == NULL && self->other.at != 0 &&
	       !is_from(&self->aircraft, &self->other.route) &&
	       !reports_is_fresh(self->other.at, self->aircraft.at);
}

static bool is_other_sender(
	const struct autopilot *self, const struct udp_route *from, time_ms now)
{
	if (is_from(&self->aircraft, from))
		return false;
	return reports_is_fresh(self->aircraft.at, now) ||
	       (has_second_aircraft(self) && is_from(&self->other, from));
}

static void on_frame(struct autopilot *self, const struct mavlink_frame *frame,
	const struct udp_route *from, time_ms now)
{
	bool is_other = is_other_sender(self, from, now);

	if (is_other && frame->message == MAVLINK_HEARTBEAT &&
		mavlink_unpack_heartbeat(frame).type == TYPE_GROUND_STATION)
		admit(self, &self->screen, frame, from, now);
	if (!tracker_wants(&self->tracker, frame))
		return;

	if (is_other) {
		if (self->other.at == 0)
			outbox_note(&self->tracker.out,
				N_("A second autopilot is sending from another "
				   "address, and is ignored. Give each "
				   "aircraft its own address in --mavlink."));
		if (!has_second_aircraft(self) && !is_from(&self->other, from))
			self->other = (struct autopilot_peer){*from, .at = now};
	} else if (admit(self, &self->aircraft, frame, from, now)) {
		self->greetings = 0;
		tracker_read(&self->tracker, frame, now);
	} else {
		greet(self, from, frame->system, now);
	}
}

static void receive(struct autopilot *self, int fd, bool is_old, time_ms now)
{
	for (int i = 0; i < BATCH; i++) {
		uint8_t bytes[DATAGRAM_SIZE];
		struct udp_route from;
		struct mavlink_frame frame;
		ssize_t size = udp_receive(fd, bytes, sizeof(bytes), &from);
		size_t at = 0;

		if (size < 0)
			break;
		while (!is_old &&
			mavlink_read(&frame, &at, view_of(bytes, (size_t)size),
				self->key) == ERR_OK)
			on_frame(self, &frame, &from, now);
	}
}

static void *serve(void *context)
{
	struct autopilot *self = context;
	struct pollfd fds[LISTENER_SOCKETS_MAX];
	time_ms now = clock_uptime();

	for (size_t i = 0; i < self->listener.count; i++)
		fds[i] = (struct pollfd){self->listener.fds[i], POLLIN};

	for (bool must_end = false; !must_end;) {
		time_ms before = now;

		(void)poll(fds, self->listener.count, STEP_MS);
		pthread_mutex_lock(&self->lock);
		now = clock_uptime();
		for (size_t i = 0; i < self->listener.count; i++)
			receive(self, fds[i].fd, now - before > ASLEEP_MS, now);
		tracker_step(&self->tracker, now);
		flush(self);
		must_end = self->must_end;
		pthread_mutex_unlock(&self->lock);
	}
	return NULL;
}

/* ---- the caller's thread ---- */

static void read_settings(struct autopilot *self, const struct options *options)
{
	const char *path = options_text(options, "mavlink-key");

	if (path != NULL) {
		const char *why = signing_read_key(&self->key_bytes, path);

		if (why != NULL)
			options_refuse(options, "mavlink-key", why);
		self->key = &self->key_bytes;
	}
	if (options_text(options, "mavlink-system") != NULL)
		self->tracker.system = (uint8_t)options_number(
			options, "mavlink-system", 1, 255);
	self->tracker.may_hold = options_flag(options, "hold");
	self->is_japanese = options_japanese(options);
}

struct autopilot *autopilot_open(const struct options *options)
{
	struct autopilot *self = calloc(1, sizeof(*self));
	sigset_t all, before;

	CHECK(self != NULL);
	read_settings(self, options);
	self->listener = listener_open(options, "mavlink", SOCK_DGRAM);
	for (size_t i = 0; i < self->listener.count; i++)
		udp_prepare(self->listener.fds[i]);
	if (self->key == NULL && self->listener.is_public)
		options_refuse(options, "mavlink",
			N_("without a signature, any machine could impersonate "
			   "the aircraft; give --mavlink-key, or listen on "
			   "127.0.0.1 behind a MAVLink router"));

	/* Signals must reach the caller's thread. */
	sigfillset(&all);
	pthread_mutex_init(&self->lock, NULL);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	int failed = pthread_create(&self->thread, NULL, serve, self);
	CHECK(failed == 0);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return self;
}

void autopilot_close(struct autopilot **autopilot)
{
	struct autopilot *self = *autopilot;

	pthread_mutex_lock(&self->lock);
	self->must_end = true;
	pthread_mutex_unlock(&self->lock);
	pthread_join(self->thread, NULL);

	tracker_end(&self->tracker);
	flush(self);
	listener_close(&self->listener);
	pthread_mutex_destroy(&self->lock);
	free(self);
	*autopilot = NULL;
}

void autopilot_status(struct autopilot *self, struct aircraft_status *out)
{
	pthread_mutex_lock(&self->lock);
	*out = self->tracker.reports.status;
	if (out->mission.generation != self->items_generation) {
		self->items = *out->mission.items;
		self->items_generation = out->mission.generation;
	}
	out->mission.items = &self->items;
	/* After a freeze of the process, this thread can run first. */
	out->is_connected &= reports_is_fresh(
		self->tracker.reports.heartbeat_at, clock_uptime());
	pthread_mutex_unlock(&self->lock);
}

bool autopilot_is_armed(struct autopilot *self)
{
	pthread_mutex_lock(&self->lock);
	bool is_armed = self->tracker.reports.status.is_armed;
	pthread_mutex_unlock(&self->lock);
	return is_armed;
}

void autopilot_clear(struct autopilot *self, unsigned generation, size_t leg,
	enum leg_end end, time_ms until)
{
	time_ms now = clock_uptime();

	if (until != 0 && until != INT64_MAX)
		until = until - clock_wall() + now;
	pthread_mutex_lock(&self->lock);
	tracker_clear(&self->tracker, generation, leg, end, until, now);
	pthread_mutex_unlock(&self->lock);
}

void autopilot_set_pad(struct autopilot *self, struct next_pad pad)
{
	pthread_mutex_lock(&self->lock);
	self->tracker.pad = pad;
	pthread_mutex_unlock(&self->lock);
}

void autopilot_show(
	struct autopilot *self, enum mav_severity severity, const char *text)
{
	pthread_mutex_lock(&self->lock);
	outbox_text(&self->tracker.out, severity, text);
	flush(self);
	pthread_mutex_unlock(&self->lock);
}

bool autopilot_take_note(struct autopilot *self, char out[AUTOPILOT_NOTE_SIZE])
{
	struct autopilot_outbox *box = &self->tracker.out;

	pthread_mutex_lock(&self->lock);
	bool has_note = box->note_count > 0;
	if (has_note) {
		snprintf(out, AUTOPILOT_NOTE_SIZE, "%s",
			po_text(self->is_japanese, box->notes[0]));
		memmove(box->notes, box->notes + 1,
			--box->note_count * sizeof(*box->notes));
	}
	pthread_mutex_unlock(&self->lock);
	return has_note;
}
