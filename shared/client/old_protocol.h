/* client/old_protocol.h -- the message of each client on an older network. */
#ifndef PERCH_CLIENT_OLD_PROTOCOL_H
#define PERCH_CLIENT_OLD_PROTOCOL_H

#include "po/po.h"

#define OLD_PROTOCOL_TEXT                                                      \
	N_("this network has an older protocol version, on which this "        \
	   "release cannot fly; the authority must "                           \
	   "run `perch-wallet upgrade --protocol-version 4`: see "             \
	   "run/docs/operating/upgrade.md")

#endif
