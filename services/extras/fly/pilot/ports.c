/* fly/pilot/ports.c -- see ports.h. */
#include "ports.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "client/history.h"
#include "contract/limits.h"
#include "internal.h"

enum {
	PROOF_MS = 10000,
	/* The list of a large network is long, and a link may be slow. It is
	 * read more often only while a mission waits for a port's set-pad. */
	LIST_MS = 300000,
	LIST_AGAIN_MS = 10000,
	BEHIND_AGAIN_MS = 500, /* an evaluator may lack a block's certificate */
	/* GNSS errs by less in height. In Japan, the ellipsoid is 26 m or more
	 * below the sea. */
	ELEVATION_M = 25,
	JUMP_M = 100, /* a parked aircraft's position may jump this far */
	USED_MAX = 2 * MISSION_LEGS_MAX + 3,
};

/* ---- the route ---- */

static const struct site *booked_pad(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];

	if (!leg->exists || leg_is_over(leg) || leg->was_on_pad)
		return NULL;
	return sites_find(&pilot->settings.sites, leg->reservation.port,
		leg->reservation.pad);
}

/* Set a fault if the position of a parked aircraft has left its pad. As at the
 * port (rule 11), a position alone takes no aircraft off a pad. After a GNSS
 * error, the start could count as one from a declared field, which needs no
 * clearance. After the aircraft's restart, only its first position counts. */
static void keep_on_pad(struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	struct trip_route *route = &pilot->route;
	const struct site *pad =
		sites_pad(&pilot->settings.sites, is->position);

	if (pad != NULL || is->restarts != pilot->stood.restarts)
		pilot->stood = (struct pilot_stand){pad, is->restarts};

	const struct site *stood = pilot->stood.pad;
	if (pad != NULL || stood == NULL ||
		(route->fault.fit != SITE_PAD &&
			route->fault.fit != SITE_UNKNOWN) ||
		position_distance(is->position, stood->position) > JUMP_M)
		return;
	route->fault = (struct site_match){SITE_LEFT, stood};
	route->is_fault_at_start = true;
}

void pilot_plan_route(struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	bool is_on_ground = pilot_is_on_ground(pilot);

	/* A mission that has ended would start from its beginning. */
	route_plan(&pilot->route, &pilot->settings.sites, is,
		is_on_ground && is->leg >= is->mission.leg_count ? 0 : is->leg);
	if (is_on_ground)
		keep_on_pad(pilot);
	else if (is->landed != UNDEFINED)
		pilot->stood.pad = NULL;
}

/* List the pads that the aircraft may use, the next ones first. Some entries
 * are NULL. Return their number. */
static size_t list_used(
	const struct pilot *pilot, const struct site *out[USED_MAX])
{
	size_t count = 0;

	out[count++] = pilot->flight.goal.site;
	out[count++] = booked_pad(pilot);
	for (size_t i = 0; i < 2 * pilot->route.count; i++)
		out[count++] = pilot->route.hops[i / 2].sites[i % 2];
	out[count++] = pilot->route.fault.site;
	return count;
}

/* Return the used pad whose proof is the oldest, or NULL. */
static const struct site *find_oldest(const struct pilot *pilot)
{
	const struct site *used[USED_MAX], *oldest = NULL;
	size_t count = list_used(pilot, used);

	for (size_t i = 0; i < count; i++) {
		if (used[i] != NULL &&
			(oldest == NULL ||
				used[i]->proved_at < oldest->proved_at))
			oldest = used[i];
	}
	return oldest;
}

static bool is_in_mission(const struct pilot *pilot, const struct site *site)
{
	for (size_t i = 0; i < 2 * pilot->route.count; i++) {
		if (pilot->route.hops[i / 2].sites[i % 2] == site)
			return true;
	}
	return false;
}

/* ---- a port's record ---- */

static struct site **bucket_of(struct pilot *pilot, const char *port)
{
	struct pilot_ports *ports = &pilot->ports;
	size_t hash = 0;

	for (; *port != '\0'; port++)
		hash = 31 * hash + (unsigned char)*port;
	return &ports->buckets[hash % (sizeof(ports->buckets) /
					      sizeof(*ports->buckets))];
}

/* Only an evaluator that invents pads can use up the room. */
static void add_site_if_new(
	struct pilot *pilot, const char *port, const char *pad)
{
	struct sites *sites = &pilot->settings.sites;
	struct site **bucket = bucket_of(pilot, port);

	for (const struct site *old = *bucket; old != NULL; old = old->next) {
		if (strcmp(old->port, port) == 0 && strcmp(old->pad, pad) == 0)
			return;
	}
	if (sites->count == sites->room)
		return;

	struct site *site = &sites->all[sites->count++];
	*site = (struct site){.is_unproved = true, .next = *bucket};
	*bucket = site;
	snprintf(site->port, sizeof(site->port), "%s", port);
	snprintf(site->pad, sizeof(site->pad), "%s", pad);
	snprintf(site->name, sizeof(site->name), "%s/%s", port, pad);
}

/* `pad` is NULL if the port has no pad of this name. */
static void take_pad(struct pilot *pilot, struct site *site,
	const struct perch_port *port, const struct perch_pad *pad)
{
	struct position position = {0};
	double elevation_m = 0;

	if (pad != NULL && pad->position_count > 0) {
		position = position_of_degrees(
			pad->position->latitude, pad->position->longitude);
		elevation_m = pad->position->elevation;
	}

	bool has_moved = !position_equals(position, site->position);
	if (has_moved || elevation_m != site->elevation_m) {
		site->is_unproved = true;
		site->proved_at = 0;
	}
	if (has_moved && position_is_valid(position) &&
		is_in_mission(pilot, site))
		pilot_report(pilot, "pad_moved", N_("%s has moved by %.0f m"),
			site->name,
			position_distance(site->position, position));
	site->position = position;
	site->elevation_m = elevation_m;
	site->lead_ms = port->lead;
	site->buffers_ms = port->before + port->after;
}

/* True if a block is older than the site's last proof: a page of the list can
 * be late, and a proof can be replayed. The height alone does not order blocks,
 * because a restored ledger uses its heights again. The time alone does not
 * either, because the authority can correct a time that was ahead. */
static bool is_outdated(const struct pilot *pilot, const struct site *site,
	uint64_t height, time_ms time)
{
	return height < site->proved_height &&
	       (time <= site->proved_time || time > pilot->now);
}

/* Take a record of the block with this height and time. A list gives the port's
 * `location`, and a proof gives NULL. */
static void take_port(struct pilot *pilot, const struct perch_port *port,
	uint64_t height, time_ms time, const struct position *location)
{
	for (size_t i = 0; i < port->pads_count; i++)
		add_site_if_new(pilot, port->name, port->pads[i].name);

	for (struct site *site = *bucket_of(pilot, port->name); site != NULL;
		site = site->next) {
		if (strcmp(site->port, port->name) != 0 ||
			is_outdated(pilot, site, height, time))
			continue;

		take_pad(pilot, site, port, port_pad_named(port, site->pad));
		if (location != NULL) {
			site->location = *location;
		} else {
			site->is_unproved = false;
			site->proved_height = height;
			site->proved_time = time;
			site->proved_at = pilot->ports.proof_began;
		}
	}
}

/* ---- clearances ---- */

/* True if the pad's position is proved at this height or later. A clearance
 * keeps its pad from being moved, but only from its own block on. An older
 * proof could miss a move just before that block. */
static bool is_proved_since(
	const struct pilot *pilot, const struct site *site, uint64_t height)
{
	return pilot->settings.sites.room == 0 ||
	       (site != NULL && site->proved_height >= height);
}

const struct perch_clearance *pilot_placed_clearance(
	const struct pilot *pilot, enum leg_end end)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct site *site = sites_find(
		&pilot->settings.sites, leg->proof.port, leg->proof.pad);

	return is_proved_since(pilot, site, leg->proof.height) ? &leg->proof
							       : &leg->renewed;
}

/* The history names a clearance's block before its proof has come. */
static uint64_t clearance_height(const struct pilot_leg *leg)
{
	return leg->cleared_height != 0 ? leg->cleared_height
					: leg->proof.height;
}

const struct site *pilot_awaited_site(
	const struct pilot *pilot, enum leg_end end)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_reservation *r = &leg->reservation;

	if (r->state != PERCH_CLEARED)
		return NULL;

	const struct site *site =
		sites_find(&pilot->settings.sites, r->port, r->pad);
	return is_proved_since(pilot, site, clearance_height(leg)) ? NULL
								   : site;
}

/* Return the leg whose clearance is the next to need a proof of its port. */
static enum leg_end awaiting_end(const struct pilot *pilot)
{
	return pilot_awaited_site(pilot, LEG_LANDING) != NULL ? LEG_LANDING
							      : LEG_TAKE_OFF;
}

static bool is_proof_awaited(const struct pilot *pilot)
{
	return pilot_awaited_site(pilot, awaiting_end(pilot)) != NULL;
}

/* ---- calls ---- */

static void prove(struct pilot *pilot, const struct site *site)
{
	struct pilot_action *call =
		pilot_call(pilot, PILOT_PROVE_PORT, &pilot->ports.proof_call);

	memcpy(call->port, site->port, sizeof(call->port));
	pilot->ports.proof_began = pilot->now;
}

void pilot_prove_cleared_port(struct pilot *pilot)
{
	struct pilot_ports *ports = &pilot->ports;
	enum leg_end end = awaiting_end(pilot);
	const struct site *site = pilot_awaited_site(pilot, end);
	uint64_t height = clearance_height(&pilot->flight.legs[end]);

	/* A new clearance does not wait for an older call. */
	if (site != NULL &&
		(height != ports->proof_for ||
			(ports->proof_call == 0 &&
				pilot->now >= ports->proof_after))) {
		ports->proof_for = height;
		prove(pilot, site);
	}
}

static struct position location_of(
	const struct perch_ports *page, const char *port)
{
	for (size_t i = 0; i < page->locations_count; i++) {
		const struct perch_location *at = &page->locations[i];

		if (strcmp(at->port, port) == 0)
			return position_of_degrees(at->latitude, at->longitude);
	}
	return (struct position){0};
}

static void on_page(struct pilot *pilot, const struct perch_ports *page)
{
	struct pilot_ports *ports = &pilot->ports;

	for (size_t i = 0; i < page->ports_count; i++) {
		struct position location =
			location_of(page, page->ports[i].name);

		take_port(pilot, &page->ports[i], page->as_of.height,
			page->as_of.time, &location);
	}

	ports->skip += (unsigned)page->ports_count;
	if (!page->more || page->ports_count == 0 ||
		ports->skip >= LIMIT_PORTS_MAX) {
		ports->skip = 0;
		ports->listed_at = ports->began;
	}
}

static bool is_list_due(const struct pilot *pilot)
{
	const struct pilot_ports *ports = &pilot->ports;
	const struct site_match *fault = &pilot->route.fault;
	bool lacks_pad = (fault->site != NULL || fault->fit == SITE_UNKNOWN) &&
			 pilot_is_on_ground(pilot);

	return ports->skip > 0 || ports->listed_at < ports->needed_at ||
	       pilot->now >=
		       ports->listed_at + (lacks_pad ? LIST_AGAIN_MS : LIST_MS);
}

static bool is_proof_due(const struct pilot *pilot, const struct site *site)
{
	return site->proved_at < pilot->ports.needed_at ||
	       pilot->now >= site->proved_at + PROOF_MS;
}

static void on_proof(struct pilot *pilot, const struct perch_proof *proof)
{
	const struct site *site = sites_find(&pilot->settings.sites,
		proof->port.name, proof->port.pads->name);
	bool is_old = site != NULL && proof->height < site->proved_height;

	take_port(pilot, &proof->port, proof->height, proof->time, NULL);
	if (is_old || is_proof_awaited(pilot))
		pilot->ports.proof_after = pilot->now + BEHIND_AGAIN_MS;
}

static void ask(struct pilot *pilot)
{
	struct pilot_ports *ports = &pilot->ports;
	const struct site *oldest = find_oldest(pilot);

	if (ports->list_call == 0 && pilot->now >= ports->list_after &&
		is_list_due(pilot)) {
		if (ports->skip == 0)
			ports->began = pilot->now;
		pilot_call(pilot, PILOT_READ_PORTS, &ports->list_call)->number =
			ports->skip;
	}

	pilot_prove_cleared_port(pilot);
	if (ports->proof_call == 0 && pilot->now >= ports->proof_after &&
		oldest != NULL && is_proof_due(pilot, oldest))
		prove(pilot, oldest);
}

void pilot_poll_ports(struct pilot *pilot)
{
	struct pilot_ports *ports = &pilot->ports;
	unsigned generation = pilot->aircraft.mission.generation;

	if (pilot->settings.sites.room == 0)
		return;
	if (pilot->pause.is_on || generation != ports->generation)
		ports->needed_at = pilot->now;
	ports->generation = generation;
	if (!pilot->pause.is_on)
		ask(pilot);
}

bool pilot_on_ports(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_ports *ports = &pilot->ports;
	bool is_page = pilot_is_answer(&ports->list_call, answer);

	if (!is_page && !pilot_is_answer(&ports->proof_call, answer))
		return false;

	bool was_awaited = !is_page && is_proof_awaited(pilot);
	ports->has_failed = answer->outcome != PILOT_GRANTED;
	if (ports->has_failed && is_page)
		ports->list_after = pilot->now + PILOT_AGAIN_MS;
	else if (ports->has_failed)
		ports->proof_after = pilot->now + PILOT_AGAIN_MS;
	else if (is_page)
		on_page(pilot, answer->ports);
	else
		on_proof(pilot, answer->record);

	pilot_plan_route(pilot);
	if (!pilot->pause.is_on)
		ask(pilot);
	return !was_awaited;
}

bool pilot_has_sites(const struct pilot *pilot)
{
	return pilot->settings.sites.room == 0 || pilot->ports.listed_at != 0;
}

bool pilot_has_read_route(const struct pilot *pilot)
{
	const struct pilot_ports *ports = &pilot->ports;
	const struct site *oldest = find_oldest(pilot);

	return ports->listed_at >= ports->needed_at &&
	       (oldest == NULL || oldest->proved_at >= ports->needed_at);
}

/* ---- the elevation ---- */

void pilot_check_elevation(struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	double aircraft_m = is->home_m + is->height_m;

	if (!pilot_is_on_ground(pilot)) {
		pilot->ports.doubted = NULL;
		return;
	}

	const struct site *site =
		sites_pad(&pilot->settings.sites, is->position);
	if (!is->is_connected || site == NULL || site->is_unproved ||
		site == pilot->ports.doubted ||
		fabs(aircraft_m - site->elevation_m) <= ELEVATION_M)
		return;
	pilot->ports.doubted = site;
	pilot_report(pilot, "elevation",
		N_("%s is %.0f m above the sea, but the aircraft says %.0f m; "
		   "check both"),
		site->name, site->elevation_m, aircraft_m);
}
