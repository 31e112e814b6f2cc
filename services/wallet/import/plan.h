/* wallet/import/plan.h -- turns the rows of a schedule into legs that can be
 * booked one by one, in order of departure.
 *
 * The functions are the steps, in their order. They send no transaction, and
 * report mistakes to the import's sheet.
 */
#ifndef PERCH_WALLET_IMPORT_PLAN_H
#define PERCH_WALLET_IMPORT_PLAN_H

#include "import.h"
#include "sheet/schedule.h"
#include "wallet/turnaround.h"

/* Shorten a stop, take off, land, and lengthen a stop. */
enum { LEG_OPS_MAX = 4 };

struct import_leg {
	struct schedule_flight *flight; /* plan_pads fills in its pads */
	const struct schedule_port *ports[2];
	const struct perch_logged_flight *booked[2]; /* before; or NULL */
	bool is_wrong;

	/* A neighbour is either on the ledger, or a new leg of the file. */
	struct stops stops;
	struct import_leg *previous, *next;
	struct period held[2]; /* each slot with the stop that it holds */

	/* The results of the dry run. */
	size_t first_op; /* position of the take-off */
	unsigned state;  /* the landing's state */
	bool holds_stop; /* the leg lengthens the landing before it */
	struct perch_outcome quotes[LEG_OPS_MAX];
	/* An `amend` quotes the whole stop. This much of it was due before. */
	uint64_t paid[LEG_OPS_MAX];
	int64_t pad_hours; /* change in the use of the quota */
};

struct import_plan {
	struct import import;
	struct import_leg *legs;
	size_t count;
};

/* existing.c: remove the legs that were booked before. */
void plan_drop_existing(struct import_plan *self);
/* pads.c: find each leg's neighbours, and choose the missing pads. */
void plan_pads(struct import_plan *self);
/* trial.c: make a dry run of each leg, and print it. */
void plan_try(struct import_plan *self);

/* Return the request for a leg, without its stops. */
struct planned_flight plan_flight_of(const struct import_leg *leg);

/* Format a flight between the ports of this leg, on their clocks. */
enum { ROUTE_TEXT_SIZE = 400 };
const char *plan_format_route(char out[ROUTE_TEXT_SIZE],
	const struct import_leg *leg, const struct schedule_flight *flight);

#endif
