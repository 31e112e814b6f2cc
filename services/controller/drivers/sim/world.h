/* controller/drivers/sim/world.h -- a simulated world: pads of many ports, and
 *the drones that stand on them or fly between them.
 *
 * The world is a plain value, and world_step() moves it on to a given time. The
 * same seed and the same calls give the same flights. The controllers of all
 * ports share one file with the world (driver.c), so that it outlives any
 * of them, as a real device does. All durations are divided by the speed.
 *
 *	hangar --prepare--> rolling --> parked --cleared--> starting --> flying
 *	   ^                                                               |
 *	   +--rolling off--- landed <-- landing <--cleared-- holding <-----+
 *	                                   +---- broken off ---^
 */
#ifndef PERCH_CONTROLLER_DRIVERS_SIM_WORLD_H
#define PERCH_CONTROLLER_DRIVERS_SIM_WORLD_H

#include "base/random.h"
#include "controller/driver.h"

enum { WORLD_PADS_MAX = 128, WORLD_DRONES_MAX = 256, WORLD_SPEED_MAX = 1000 };

enum drone_phase {
	DRONE_NONE, /* free slot in drones[] */
	DRONE_HANGAR,
	DRONE_ROLLING,
	DRONE_PARKED,
	DRONE_STARTING,
	DRONE_FLYING,
	DRONE_HOLDING,
	DRONE_LANDING,
	DRONE_LANDED,
	DRONE_LEAVING,
};

struct drone {
	char name[DRIVER_NAME_SIZE];
	char port[DRIVER_NAME_SIZE]; /* port that has or expects the drone */
	uint32_t phase;              /* enum drone_phase */
	int32_t pad;                 /* index into pads; -1: none */
	time_ms until; /* end of the phase, if it ends by itself */
};

enum fault {
	FAULT_LOST,     /* the pad's device is silent */
	FAULT_GOAROUND, /* the next approach is broken off */
	FAULT_STUCK,    /* a drone that is cleared does not take off */
	FAULT_OVERSTAY, /* a drone that has landed stays too long */
	FAULT_INTRUDER, /* a drone lands without a clearance */
	FAULTS,
};

struct world_pad {
	char port[DRIVER_NAME_SIZE], name[DRIVER_NAME_SIZE];
	char cleared[DRIVER_NAME_SIZE]; /* drone that is cleared to move until
					   cleared_until */
	uint32_t is_arrival, closed, by_air, broken_off;
	time_ms cleared_until;
	time_ms faults[FAULTS]; /* end of each fault */
};

struct world {
	struct random random;
	uint32_t speed;
	uint32_t permille[FAULTS]; /* chance of each fault per movement */
	/* Drones whose name begins with this text use a clearance only in its
	 * last seconds, so that a person can look at it. Empty: none. */
	char late[DRIVER_NAME_SIZE];
	uint32_t pad_count, drone_count, intruders;
	struct world_pad pads[WORLD_PADS_MAX];
	struct drone drones[WORLD_DRONES_MAX];
};

void world_start(struct world *world, uint64_t seed, unsigned speed);
/* Return the index of a pad; a new pad is added. -1: the table is full. */
int world_pad(struct world *world, const char *port, const char *name);
/* Advance the world to the time `now`. */
void world_step(struct world *world, time_ms now);
/* Cause a fault on a pad for how_long ms. */
void world_fault(struct world *world, int pad, enum fault fault, time_ms now,
	time_ms how_long);
/* Write a pad's state, as its device measures it, to `out`. */
void world_pad_state(
	const struct world *world, int pad, time_ms now, struct pad_state *out);
/* Bring a drone to the pad, or expect its landing. An unknown drone comes from
 * this port's hangar. ERR_NOT_FOUND: the drone is at another port, or not where
 * the movement begins. */
enum err world_prepare(struct world *world, int pad,
	const struct movement *movement, time_ms now);
void world_clear(struct world *world, int pad, const struct movement *movement,
	time_ms now);
void world_abort(struct world *world, int pad, time_ms now);
void world_close(struct world *world, int pad, time_ms now);
/* Remove the drones that another controller of this port may have moved: those
 * at the port, and those that no port expects. A drone that is cleared or moves
 * stays. The others return with their next take-off or landing. */
void world_forget(struct world *world, const char *port, time_ms now);
/* Remove a drone that is parked at another port than this pad's. If it is about
 * to land here, another controller of that port has started it. */
void world_forget_elsewhere(struct world *world, int pad, const char *name);

/* Return the fault with this name, such as "goaround"; FAULTS: none. */
enum fault fault_find(const char *name);

#endif
