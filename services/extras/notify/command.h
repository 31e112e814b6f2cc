/* notify/command.h -- the settings and the steps of `perch-wallet notify`. */
#ifndef PERCH_NOTIFY_COMMAND_H
#define PERCH_NOTIFY_COMMAND_H

#include "wallet/command.h"

extern const struct command notify_command;

#endif
