/* tests/support/later/protocol.h -- how the later version differs; see
 * protocol.c.
 */
#ifndef PERCH_TESTS_SUPPORT_LATER_PROTOCOL_H
#define PERCH_TESTS_SUPPORT_LATER_PROTOCOL_H

#include "contract/rule_changes.h"

enum {
	PROTOCOL_LATER = PROTOCOL_NEWEST + 1,
	OP_LATER = 250,
	LATER_WINDOW_MS_MAX = 12 * 60 * 60 * 1000,
};

#endif
