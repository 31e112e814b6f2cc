/* wallet/commands/notify.c -- `notify`, which is the separate program
 * perch-notify.
 */
#include "wallet/command.h"

const struct command command_notify = {
	.name = "notify",
	.group = GROUP_ASK,
	.summary = "send a message for each lost flight, closure or emergency",
	.program = "perch-notify",
};
