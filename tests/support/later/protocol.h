/* tests/support/later/protocol.h -- how protocol version 2 differs; see
 * protocol.c.
 */
#ifndef PERCH_TESTS_SUPPORT_LATER_PROTOCOL_H
#define PERCH_TESTS_SUPPORT_LATER_PROTOCOL_H

enum {
	OP_LATER = 250,
	LATER_WINDOW_MS_MAX = 12 * 60 * 60 * 1000,
};

#endif
