/* fly/command.h -- the settings and the steps of `perch-wallet fly`. */
#ifndef PERCH_FLY_COMMAND_H
#define PERCH_FLY_COMMAND_H

#include "wallet/command.h"

extern const struct command fly_command;

#endif
