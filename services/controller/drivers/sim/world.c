/* controller/drivers/sim/world.c -- simulated pads, and drones that fly between
 * them. */
#include "world.h"

#include <stdio.h>
#include <string.h>

/* Durations in ms at real-time speed, and limits. */
enum {
	ROLL_MS = 20000,
	START_MS = 15000,
	FLIGHT_MS = 600000,
	LANDING_MS = 30000,
	STAY_MS = 60000,
	OVERSTAY_TIMES = 30,
	LOST_MS = 120000,
	LATE_MS = 15000, /* at any speed: the last part of a clearance */
	STEPS_MAX = 64,  /* maximum phase changes of a drone per world_step() */
};

void world_start(struct world *world, uint64_t seed, unsigned speed)
{
	memset(world, 0, sizeof(*world));
	random_seed(&world->random, seed);
	world->speed = speed;
}

static void copy_name(char out[DRIVER_NAME_SIZE], const char *name)
{
	snprintf(out, DRIVER_NAME_SIZE, "%s", name);
}

int world_pad(struct world *world, const char *port, const char *name)
{
	struct world_pad *pad;

	for (uint32_t i = 0; i < world->pad_count; i++) {
		if (strcmp(world->pads[i].port, port) == 0 &&
			strcmp(world->pads[i].name, name) == 0)
			return (int)i;
	}
	if (world->pad_count == WORLD_PADS_MAX)
		return -1;
	pad = &world->pads[world->pad_count];
	copy_name(pad->port, port);
	copy_name(pad->name, name);
	return (int)world->pad_count++;
}

static struct drone *find(struct world *world, const char *name)
{
	for (uint32_t i = 0; i < world->drone_count; i++) {
		struct drone *drone = &world->drones[i];

		if (drone->phase != DRONE_NONE &&
			strcmp(drone->name, name) == 0)
			return drone;
	}
	return NULL;
}

/* Return a free entry for a drone. If there is none, reuse the entry of a drone
 * in a hangar, or of the one that no port has expected for the longest time:
 * both can be added again later. */
static struct drone *find_free_entry(struct world *world)
{
	struct drone *oldest = NULL;

	for (uint32_t i = 0; i < world->drone_count; i++) {
		if (world->drones[i].phase == DRONE_NONE)
			return &world->drones[i];
	}
	if (world->drone_count < WORLD_DRONES_MAX)
		return &world->drones[world->drone_count++];
	for (uint32_t i = 0; i < world->drone_count; i++) {
		struct drone *drone = &world->drones[i];

		if (drone->phase == DRONE_HANGAR)
			return drone;
		if (drone->phase == DRONE_FLYING && drone->port[0] == '\0' &&
			(oldest == NULL || drone->until < oldest->until))
			oldest = drone;
	}
	return oldest;
}

static struct drone *add_drone(
	struct world *world, const char *name, const char *port)
{
	struct drone *drone = find_free_entry(world);

	if (drone == NULL)
		return NULL;
	*drone = (struct drone){.phase = DRONE_HANGAR, .pad = -1};
	copy_name(drone->name, name);
	copy_name(drone->port, port);
	return drone;
}

static bool stands_on(const struct drone *drone, int pad)
{
	return drone->pad == pad && (drone->phase == DRONE_PARKED ||
					    drone->phase == DRONE_STARTING ||
					    drone->phase == DRONE_LANDED ||
					    drone->phase == DRONE_LEAVING);
}

static const struct drone *who_is_on(const struct world *world, int pad)
{
	for (uint32_t i = 0; i < world->drone_count; i++) {
		if (stands_on(&world->drones[i], pad))
			return &world->drones[i];
	}
	return NULL;
}

/* ---- simulated faults ---- */

enum fault fault_find(const char *name)
{
	static const char *const names[FAULTS] = {
		"lost", "goaround", "stuck", "overstay", "intruder"};
	unsigned i = 0;

	while (i < FAULTS && strcmp(names[i], name) != 0)
		i++;
	return (enum fault)i;
}

static bool has_fault(
	const struct world *world, int pad, enum fault fault, time_ms now)
{
	return pad >= 0 && now < world->pads[pad].faults[fault];
}

static time_ms scale_duration(const struct world *world, time_ms at_speed_1)
{
	return at_speed_1 / world->speed;
}

void world_fault(struct world *world, int pad, enum fault fault, time_ms now,
	time_ms how_long)
{
	struct drone *drone;
	char name[DRIVER_NAME_SIZE];

	world->pads[pad].faults[fault] = now + how_long;
	if (fault != FAULT_INTRUDER || who_is_on(world, pad) != NULL)
		return;
	snprintf(name, sizeof(name), "INTRUDER%u", ++world->intruders);
	drone = add_drone(world, name, world->pads[pad].port);
	if (drone == NULL)
		return;
	drone->pad = pad;
	drone->phase = DRONE_LANDED;
	drone->until = now + how_long;
	world->pads[pad].by_air = 1;
}

/* Cause a fault with the probability that is configured for a movement. */
static void cause_random_fault(
	struct world *world, int pad, enum fault fault, time_ms now)
{
	if (random_chance(&world->random, world->permille[fault]))
		world_fault(
			world, pad, fault, now, scale_duration(world, LOST_MS));
}

/* ---- phases of a drone ---- */

static void set_phase(
	struct drone *drone, enum drone_phase phase, time_ms until)
{
	drone->phase = phase;
	drone->until = until;
}

static bool is_late(const struct world *world, const char *name)
{
	size_t size = strlen(world->late);

	return size > 0 && strncmp(name, world->late, size) == 0;
}

/* Return true, and use up the clearance, if the drone is cleared for this
 * movement now. */
static bool use_clearance(struct world *world, int pad, const char *name,
	bool is_arrival, time_ms at)
{
	struct world_pad *p = &world->pads[pad];

	if (p->closed || at >= p->cleared_until ||
		p->is_arrival != is_arrival || strcmp(p->cleared, name) != 0)
		return false;
	if (!is_arrival && is_late(world, name) &&
		at < p->cleared_until - LATE_MS)
		return false;
	p->cleared_until = 0;
	return true;
}

static bool try_start(struct world *world, struct drone *drone, time_ms at)
{
	if (has_fault(world, drone->pad, FAULT_STUCK, at) ||
		!use_clearance(world, drone->pad, drone->name, false, at))
		return false;
	cause_random_fault(world, drone->pad, FAULT_STUCK, at);
	if (has_fault(world, drone->pad, FAULT_STUCK, at))
		return false;
	cause_random_fault(world, drone->pad, FAULT_LOST, at);
	set_phase(drone, DRONE_STARTING, at + scale_duration(world, START_MS));
	return true;
}

static bool try_land(struct world *world, struct drone *drone, time_ms at)
{
	for (uint32_t i = 0; i < world->pad_count; i++) {
		if (strcmp(world->pads[i].port, drone->port) != 0 ||
			who_is_on(world, (int)i) != NULL ||
			!use_clearance(world, (int)i, drone->name, true, at))
			continue;
		drone->pad = (int)i;
		cause_random_fault(world, drone->pad, FAULT_LOST, at);
		cause_random_fault(world, drone->pad, FAULT_GOAROUND, at);
		cause_random_fault(world, drone->pad, FAULT_INTRUDER, at);
		set_phase(drone, DRONE_LANDING,
			at + scale_duration(world, LANDING_MS));
		return true;
	}
	return false;
}

static void break_off(struct world *world, struct drone *drone, time_ms at)
{
	world->pads[drone->pad].broken_off++;
	world->pads[drone->pad].faults[FAULT_GOAROUND] = 0;
	drone->pad = -1;
	set_phase(drone, DRONE_HOLDING, at);
}

static void touch_down(struct world *world, struct drone *drone, time_ms at)
{
	time_ms stay = scale_duration(world, STAY_MS);

	if (has_fault(world, drone->pad, FAULT_GOAROUND, at) ||
		who_is_on(world, drone->pad) != NULL) {
		break_off(world, drone, at);
		return;
	}
	cause_random_fault(world, drone->pad, FAULT_OVERSTAY, at);
	world->pads[drone->pad].by_air = 1;
	set_phase(drone, DRONE_LANDED,
		at + stay * (has_fault(world, drone->pad, FAULT_OVERSTAY, at)
					    ? OVERSTAY_TIMES
					    : 1));
}

static void free_pad(struct world *world, struct drone *drone, bool by_air)
{
	world->pads[drone->pad].by_air = by_air;
	drone->pad = -1;
}

/* Move a drone to its next phase. Return false if its phase is not over yet. */
static bool step_drone(struct world *world, struct drone *drone, time_ms now)
{
	time_ms at = drone->until;

	if (drone->phase == DRONE_PARKED)
		return try_start(world, drone, now);
	if (drone->phase == DRONE_HOLDING)
		return now >= at && try_land(world, drone, now);
	if (now < at)
		return false;

	switch ((enum drone_phase)drone->phase) {
	case DRONE_ROLLING:
		world->pads[drone->pad].by_air = 0;
		set_phase(drone, DRONE_PARKED, at);
		break;
	case DRONE_STARTING:
		free_pad(world, drone, true);
		drone->port[0] = '\0';
		set_phase(drone, DRONE_FLYING,
			at + scale_duration(world, FLIGHT_MS));
		break;
	case DRONE_FLYING: /* the drone flies on until a port expects it */
		if (drone->port[0] == '\0')
			return false;
		set_phase(drone, DRONE_HOLDING, at);
		break;
	case DRONE_LANDING:
		touch_down(world, drone, at);
		break;
	case DRONE_LANDED:
		set_phase(drone, DRONE_LEAVING,
			at + scale_duration(world, ROLL_MS));
		break;
	case DRONE_LEAVING:
		free_pad(world, drone, false);
		set_phase(drone, DRONE_HANGAR, at);
		break;
	case DRONE_NONE:
	case DRONE_HANGAR:
	case DRONE_PARKED:
	case DRONE_HOLDING:
		return false;
	}
	return true;
}

void world_step(struct world *world, time_ms now)
{
	for (uint32_t i = 0; i < world->drone_count; i++) {
		for (int steps = 0; steps < STEPS_MAX; steps++) {
			if (!step_drone(world, &world->drones[i], now))
				break;
		}
	}
}

/* ---- the simulated device at a pad ---- */

void world_pad_state(
	const struct world *world, int pad, time_ms now, struct pad_state *out)
{
	const struct drone *drone = who_is_on(world, pad);
	const struct world_pad *p = &world->pads[pad];

	*out = (struct pad_state){
		.is = drone != NULL ? PAD_OCCUPIED : PAD_EMPTY,
		.by_air = p->by_air != 0,
		.broken_off = p->broken_off,
		.is_idle = drone != NULL && drone->phase != DRONE_STARTING &&
			   now >= p->cleared_until,
		.measured = now,
	};
	if (drone != NULL)
		copy_name(out->aircraft, drone->name);
	if (has_fault(world, pad, FAULT_LOST, now))
		out->is = PAD_UNKNOWN;
}

static bool is_airborne(const struct drone *drone)
{
	return drone->phase == DRONE_FLYING || drone->phase == DRONE_HOLDING ||
	       drone->phase == DRONE_LANDING;
}

static bool is_pad_taken(const struct world *world, int pad)
{
	for (uint32_t i = 0; i < world->drone_count; i++) {
		const struct drone *drone = &world->drones[i];

		if (drone->phase != DRONE_NONE && drone->pad == pad)
			return true;
	}
	return false;
}

/* Move a parked drone without a clearance off the pad, for the next drone. */
static void make_room(
	struct world *world, int pad, const char *next, time_ms now)
{
	const struct world_pad *p = &world->pads[pad];

	for (uint32_t i = 0; i < world->drone_count; i++) {
		struct drone *drone = &world->drones[i];

		if (drone->phase == DRONE_PARKED && drone->pad == pad &&
			strcmp(drone->name, next) != 0 &&
			(now >= p->cleared_until ||
				strcmp(p->cleared, drone->name) != 0))
			set_phase(drone, DRONE_LEAVING,
				now + scale_duration(world, ROLL_MS));
	}
}

enum err world_prepare(struct world *world, int pad,
	const struct movement *movement, time_ms now)
{
	struct drone *drone = find(world, movement->aircraft);
	const char *port = world->pads[pad].port;

	world->pads[pad].closed = 0;
	make_room(world, pad, movement->aircraft, now);
	if (movement->is_arrival) {
		if (drone == NULL || !is_airborne(drone))
			return ERR_NOT_FOUND;
		copy_name(drone->port, port);
		return ERR_OK;
	}
	if (drone == NULL)
		drone = add_drone(world, movement->aircraft, port);
	if (drone == NULL)
		return ERR_FULL;
	if (drone->pad == pad)
		return ERR_OK;
	if (drone->phase != DRONE_HANGAR || strcmp(drone->port, port) != 0)
		return ERR_NOT_FOUND;
	if (is_pad_taken(world, pad))
		return ERR_BUSY;
	drone->pad = pad;
	set_phase(drone, DRONE_ROLLING, now + scale_duration(world, ROLL_MS));
	return ERR_OK;
}

void world_forget_elsewhere(struct world *world, int pad, const char *name)
{
	struct drone *drone = find(world, name);

	if (drone == NULL || drone->phase != DRONE_PARKED ||
		strcmp(drone->port, world->pads[pad].port) == 0)
		return;
	if (drone->pad >= 0)
		free_pad(world, drone, false);
	drone->phase = DRONE_NONE;
}

static void delay_landing(struct drone *drone, time_ms until)
{
	if (drone->phase == DRONE_HOLDING ||
		(drone->phase == DRONE_FLYING && drone->until < until))
		drone->until = until;
}

/* Clear a drone for a movement, unless the movement has already begun. A drone
 * that is cleared to land is in the air. If the simulation does not have it
 * there, it has left from a port with another driver. */
void world_clear(struct world *world, int pad, const struct movement *movement,
	time_ms now)
{
	struct world_pad *p = &world->pads[pad];
	struct drone *drone = find(world, movement->aircraft);

	if (movement->is_arrival && drone == NULL)
		drone = add_drone(world, movement->aircraft, p->port);
	if (movement->is_arrival && drone != NULL &&
		drone->phase == DRONE_HANGAR) {
		copy_name(drone->port, p->port);
		set_phase(drone, DRONE_HOLDING, 0);
	}
	if (drone != NULL && drone->pad == pad &&
		(drone->phase == DRONE_STARTING ||
			drone->phase == DRONE_LANDING))
		return;

	/* A port renews an emergency's clearance before its last seconds begin.
	 * So a late drone waits only for those of its first clearance. */
	bool is_renewal = p->is_arrival && now < p->cleared_until &&
			  strcmp(p->cleared, movement->aircraft) == 0;
	if (movement->is_arrival && !is_renewal && drone != NULL &&
		is_late(world, drone->name))
		delay_landing(drone, movement->until - LATE_MS);

	copy_name(p->cleared, movement->aircraft);
	p->is_arrival = movement->is_arrival;
	p->cleared_until = movement->until;
	p->closed = 0;
}

void world_abort(struct world *world, int pad, time_ms now)
{
	world->pads[pad].cleared_until = 0;
	for (uint32_t i = 0; i < world->drone_count; i++) {
		struct drone *drone = &world->drones[i];

		if (drone->phase == DRONE_LANDING && drone->pad == pad)
			break_off(world, drone, now);
	}
}

void world_close(struct world *world, int pad, time_ms now)
{
	world_abort(world, pad, now);
	world->pads[pad].closed = 1;
}

static bool has_clearance(
	const struct world *world, const struct drone *drone, time_ms now)
{
	for (uint32_t i = 0; i < world->pad_count; i++) {
		if (now < world->pads[i].cleared_until &&
			strcmp(world->pads[i].cleared, drone->name) == 0)
			return true;
	}
	return false;
}

void world_forget(struct world *world, const char *port, time_ms now)
{
	world_step(world, now);
	for (uint32_t i = 0; i < world->drone_count; i++) {
		struct drone *drone = &world->drones[i];
		bool is_waiting = drone->phase == DRONE_HANGAR ||
				  drone->phase == DRONE_PARKED ||
				  drone->phase == DRONE_FLYING ||
				  drone->phase == DRONE_HOLDING;
		bool may_be_here = drone->port[0] == '\0' ||
				   strcmp(drone->port, port) == 0;

		if (!is_waiting || !may_be_here ||
			has_clearance(world, drone, now))
			continue;
		if (drone->pad >= 0)
			free_pad(world, drone, false);
		drone->phase = DRONE_NONE;
	}
}
