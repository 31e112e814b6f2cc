/* wallet/commands/fly.c -- `fly`, which is the separate program perch-fly.
 */
#include "wallet/command.h"

const struct command command_fly = {
	.name = "fly",
	.group = GROUP_FLY,
	.summary = "reserve a flight, request its clearances and follow it",
	.program = "perch-fly",
};
