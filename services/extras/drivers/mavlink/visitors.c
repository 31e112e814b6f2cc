/* drivers/mavlink/visitors.c -- see visitors.h.
 */
#include "visitors.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text_file.h"
#include "config/secret.h"
#include "controller/io/marks.h"
#include "crypto/crypto.h"
#include "memory.h"
#include "service/log.h"

enum { READ_MS = 500, SKEW_MS = 2000, GROUND_STATION_PORT = 14550 };
/* A clock that was far off must not set the autopilot's after its repair. */
enum { LEAD_MS_MAX = 10 * 60000 };
/* A stored lead is lowered when it is too large by LEAD_SLACK_MS. */
enum { LEAD_SLACK_MS = 5000, LEAD_KIND_SIZE = 16 };

/* ---- the times of signatures across a restart ---- */

/* The mark belongs to the key, so a new key starts without a lead. */
static struct pad_mark lead_mark(
	char kind[LEAD_KIND_SIZE], const struct vehicle_link *link)
{
	struct hash print = hash_bytes(
		view_of(&link->listed.key, sizeof(link->listed.key)));

	snprintf(kind, LEAD_KIND_SIZE, "lead%02x%02x%02x", print.bytes[0],
		print.bytes[1], print.bytes[2]);
	return (struct pad_mark){kind, "", link->listed.serial};
}

/* Store how far an autopilot's clock is ahead of ours. That bounds the times of
 * all its signatures so far, and unlike them it seldom changes. Write one
 * change at most, so that a poll stays short. */
static void save_leads(struct mav *mav)
{
	int64_t now = (int64_t)mavlink_stamp(mav->lookout.fleet.now);

	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		struct vehicle_link *link = &mav->links[i];
		time_ms lead =
			((int64_t)link->senders.signing.newest - now) / 100;

		if (lead > LEAD_MS_MAX)
			lead = LEAD_MS_MAX;
		if (lead <= link->lead &&
			(link->lead == 0 || lead >= link->lead - LEAD_SLACK_MS))
			continue;

		char kind[LEAD_KIND_SIZE];
		link->lead = lead > -SKEW_MS ? lead + SKEW_MS : 0;
		marks_put_number(
			mav->setup.data, lead_mark(kind, link), link->lead);
		return;
	}
}

/* Refuse signatures from before this start. Otherwise somebody could replay a
 * recording of the aircraft's approach, and free the pad on which it stands. If
 * the autopilot's clock is behind this limit, as after a reboot, the port's
 * greeting sets it. */
static void load_lead(const struct mav *mav, struct vehicle_link *link)
{
	struct signing *signing = &link->senders.signing;
	char kind[LEAD_KIND_SIZE];

	link->lead = marks_number(mav->setup.data, lead_mark(kind, link));
	if (link->lead < 0 || link->lead > LEAD_MS_MAX + SKEW_MS)
		link->lead = LEAD_MS_MAX;
	signing->oldest =
		mavlink_stamp(mav->lookout.fleet.now + link->lead - SKEW_MS);
	signing->newest = signing->oldest;
}

/* ---- the list ---- */

static bool is_same_link(
	const struct listed_aircraft *a, const struct listed_aircraft *b)
{
	return a->system == b->system && a->has_key == b->has_key &&
	       memcmp(&a->key, &b->key, sizeof(a->key)) == 0 &&
	       endpoint_equal(&a->listen, &b->listen) &&
	       ip_equal(a->from, b->from);
}

static void close_link(struct vehicle_link *link)
{
	if (link->listed.listen.port != 0)
		close(link->fd);
	*link = (struct vehicle_link){0};
}

/* Remove the aircraft that are no longer listed, or whose link has changed. The
 * fleet treats such an aircraft as silent, so its pad stays unknown. */
static void remove_outdated(struct mav *mav)
{
	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		struct vehicle *vehicle = &mav->lookout.fleet.vehicles[i];
		const struct listed_aircraft *listed =
			aircraft_list_find(&mav->list, vehicle->aircraft);

		if (!vehicle->is_listed)
			continue;
		if (listed != NULL &&
			is_same_link(listed, &mav->links[i].listed)) {
			/* Its home may have changed. */
			(void)memory_add(&mav->lookout.fleet, &mav->setup,
				listed->serial, listed->home);
			continue;
		}

		if (listed == NULL)
			log_each(LOG_LEVEL_INFO, "mavlink",
				"%s is no longer listed", vehicle->aircraft);
		close_link(&mav->links[i]);
		mav->lookout.contacts[i] = (struct lookout_contact){0};
		fleet_remove(vehicle);
	}
}

/* Return the aircraft's own socket, or -1. */
static int open_socket(const struct listed_aircraft *listed, bool logs_faults)
{
	char address[ENDPOINT_SIZE];

	endpoint_print_bare(address, &listed->listen);
	int fd = ip_bind(listed->listen.ip, listed->listen.port, SOCK_DGRAM);
	if (fd < 0 && logs_faults)
		log_warn("mavlink",
			"%s is not served until %s can be opened (%s). Give "
			"the aircraft a free UDP port at an address of this "
			"machine",
			listed->serial, address, strerror(errno));
	if (fd < 0)
		return -1;

	udp_prepare(fd);
	return fd;
}

static void add(
	struct mav *mav, const struct listed_aircraft *listed, bool logs_faults)
{
	struct vehicle_link link = {.listed = *listed};

	if (listed->listen.port != 0)
		link.fd = open_socket(listed, logs_faults);
	if (link.fd < 0)
		return;

	struct vehicle *vehicle = memory_add(
		&mav->lookout.fleet, &mav->setup, listed->serial, listed->home);
	if (vehicle == NULL) {
		if (logs_faults)
			log_warn("mavlink",
				"%s is not served yet: aircraft that were "
				"removed from the list, but may still be on a "
				"pad, count towards the limit of %d. If their "
				"pads are empty, report that with perch-wallet "
				"vacated",
				listed->serial, FLEET_VEHICLES_MAX);
		close_link(&link);
		return;
	}

	load_lead(mav, &link);
	vehicle->system = listed->system;
	*mav_link(mav, vehicle) = link;
	if (listed >= mav->list.items + mav->list.fixed_count)
		log_each(LOG_LEVEL_INFO, "mavlink", "%s is listed",
			listed->serial);
}

/* An aircraft that gets no socket or no room is tried again at each call. */
static void add_missing(struct mav *mav, bool logs_faults)
{
	for (size_t i = 0; i < mav->list.count; i++) {
		if (fleet_find(&mav->lookout.fleet,
			    mav->list.items[i].serial) == NULL)
			add(mav, &mav->list.items[i], logs_faults);
	}
}

/* Replace the list by that of the file. `exposure` is the result of
 * secret_check_file: with it, the file must contain no key. */
static enum err take_list(struct mav *mav, char why[ZPL_WHY], const char *path,
	struct view text, const char *exposure)
{
	struct aircraft_list list = mav->list;
	enum err err = aircraft_list_parse(&list, why, &mav->setup, path, text);

	if (err != ERR_OK)
		return err;
	for (size_t i = list.fixed_count; i < list.count; i++) {
		if (list.items[i].has_key && exposure != NULL) {
			snprintf(why, ZPL_WHY, "%.90s: %s", path, exposure);
			return ERR_MODE;
		}
	}
	mav->list = list;
	return ERR_OK;
}

/* Like zpl_read, but the caller frees `out` also after an error. A slow copy
 * or a full disk leaves no bytes, and that must not remove all aircraft. */
static enum err read_text(struct view *out, char why[ZPL_WHY],
	const struct aircraft_list *list, const char *path)
{
	enum err err = zpl_read(out, path, why);

	if (err != ERR_OK)
		return err;
	if (out->size == 0 && list->count > list->fixed_count) {
		snprintf(why, ZPL_WHY,
			"%.120s has become empty; to remove all aircraft, "
			"write a line with only # into the file",
			path);
		return ERR_CONFIG;
	}
	if (text_file_clean((char *)out->data, &out->size))
		return ERR_OK;
	snprintf(why, ZPL_WHY, "%.120s: %s", path, TEXT_FILE_NOT_UTF8);
	return ERR_CONFIG;
}

/* Read the file. Return true if the list was replaced. */
static bool read_file(struct mav *mav, const char *path, bool is_start)
{
	char why[ZPL_WHY] = "";
	struct view text = {0};
	enum err err = read_text(&text, why, &mav->list, path);
	const char *exposure = secret_check_file(path);
	struct view outcome[] = {err == ERR_OK ? text : view_text(why),
		view_text(exposure != NULL ? exposure : "")};
	struct hash hash = hash_parts(outcome, 2);
	bool is_stable = memcmp(&hash, &mav->file.read, sizeof(hash)) == 0;
	bool is_due = is_start || (is_stable && !mav->file.is_handled);

	mav->file.read = hash;
	mav->file.is_handled = is_start || is_stable;
	if (is_due && err == ERR_OK)
		err = take_list(mav, why, path, text, exposure);
	free((void *)text.data);
	if (!is_due || err == ERR_OK)
		return is_due;

	if (is_start)
		options_refuse(mav->setup.options, "mavlink-aircraft", why);
	log_warn("mavlink",
		"%s. The previous list of aircraft stays in use. "
		"Correct the file before the next start",
		why);
	return false;
}

void visitors_poll(struct mav *mav)
{
	save_leads(mav);
	if (llabs(mav->lookout.fleet.now - mav->file.read_at) < READ_MS)
		return;
	mav->file.read_at = mav->lookout.fleet.now;

	bool is_new =
		mav->file.path != NULL && read_file(mav, mav->file.path, false);
	if (is_new) {
		remove_outdated(mav);
		mav->logged_height = 0;
	}
	add_missing(mav, is_new);
}

void visitors_log_unlisted(
	struct mav *mav, const struct perch_reservation *list, size_t count)
{
	uint64_t logged_height = mav->logged_height;

	for (size_t i = 0; i < count; i++) {
		const struct perch_reservation *r = &list[i];

		if (r->aircraft[0] == '\0' ||
			driver_pad(&mav->setup, r->pad) < 0 ||
			fleet_find(&mav->lookout.fleet, r->aircraft) != NULL)
			continue;
		if (r->height > logged_height)
			log_warn("mavlink",
				"%s has booked pad %s, but is not listed, so "
				"it will get no clearance. Add the aircraft to "
				"the mavlink-aircraft file, or ask its "
				"operator to cancel",
				r->aircraft, r->pad);
		if (r->height > mav->logged_height)
			mav->logged_height = r->height;
	}
}

/* Open the sockets of the setting mavlink-listen. */
static void listen_on(struct mav *mav)
{
	const struct options *options = mav->setup.options;
	struct endpoint at;

	/* With mavlink-vehicles, the default is where autopilots send. */
	options_set_default(options, "mavlink-listen",
		mav->list.fixed_count > 0 ? "127.0.0.1:14550"
					  : "127.0.0.1:14560");
	mav->listener = listener_open(options, "mavlink-listen", SOCK_DGRAM);
	for (size_t i = 0; i < mav->listener.count; i++)
		udp_prepare(mav->listener.fds[i]);

	if (mav->list.fixed_count > 0 && !mav->list.items[0].has_key &&
		mav->listener.is_public)
		options_refuse(options, "mavlink-listen",
			"without a signature, any machine could impersonate an "
			"aircraft of mavlink-vehicles; set mavlink-key, or "
			"list the aircraft in the mavlink-aircraft file, with "
			"the settings listen and from");
	if (endpoint_parse_bare(&at, view_text(mav->listener.address),
		    ENDPOINT_LISTEN) == NULL &&
		at.port == GROUND_STATION_PORT)
		log_warn("mavlink",
			"a ground station on this machine needs port 14550. "
			"Set mavlink-listen to port 14560, and configure the "
			"aircraft to send to that port");
}

void visitors_open(struct mav *mav)
{
	aircraft_list_read_settings(&mav->list, &mav->setup);
	mav->file.path = options_text(mav->setup.options, "mavlink-aircraft");
	if (mav->file.path != NULL)
		read_file(mav, mav->file.path, true);
	else if (mav->list.count == 0)
		options_refuse(mav->setup.options, "mavlink-vehicles",
			"list the aircraft, like 1:JA01XY:A, or set "
			"mavlink-aircraft to a file that lists them");

	listen_on(mav);
	add_missing(mav, true);
}

void visitors_close(struct mav *mav)
{
	listener_close(&mav->listener);
	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++)
		close_link(&mav->links[i]);
}
