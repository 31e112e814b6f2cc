/* base/format.h -- the sentence with which a program refuses data of another
 * release. Each format of data on a disk has a version.
 */
#ifndef PERCH_BASE_FORMAT_H
#define PERCH_BASE_FORMAT_H

/* The words that follow the name of data with an unknown version. */
#define FORMAT_REFUSAL                                                         \
	"was written by another release of Perch, in a format that this one "  \
	"cannot read: start that release"

#endif
