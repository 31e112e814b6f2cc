/* base/format.h -- the sentence with which a program refuses data of another
 * release.
 *
 * Each format of data on a disk has a version. Perch 0.16 and earlier wrote
 * version 1 of the log, the evaluator's archive, the controller's orders and
 * the airway's database.
 */
#ifndef PERCH_BASE_FORMAT_H
#define PERCH_BASE_FORMAT_H

/* Return the words that follow the name of data whose format has the version
 * `found`, and not the one of this release. */
static inline const char *format_refusal(unsigned long long found)
{
	return found <= 1 ? "was written by Perch 0.16 or earlier, whose data "
			    "this release cannot read: move it away, and begin "
			    "a new network"
			  : "was written by another release of Perch, in a "
			    "format that this one cannot read: start that "
			    "release";
}

#endif
