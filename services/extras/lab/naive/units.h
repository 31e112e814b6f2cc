/* lab/naive/units.h -- times in milliseconds, for the naive contract. */
#ifndef PERCH_LAB_NAIVE_UNITS_H
#define PERCH_LAB_NAIVE_UNITS_H

enum {
	SECOND = 1000,
	MINUTE = 60 * SECOND,
	HOUR = 60 * MINUTE,
	DAY = 24 * HOUR
};

#endif
