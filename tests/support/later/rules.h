/* tests/support/later/rules.h -- how version 2 of the rules differs; see
 * rules.c.
 */
#ifndef PERCH_TESTS_SUPPORT_LATER_RULES_H
#define PERCH_TESTS_SUPPORT_LATER_RULES_H

enum {
	OP_LATER = 250,
	LATER_WINDOW_MS_MAX = 12 * 60 * 60 * 1000,
};

#endif
