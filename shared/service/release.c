/* service/release.c -- see release.h. */
#include "service/release.h"

#include <string.h>

#include "contract/rule_changes.h"

bool release_lacks(const char *release, uint64_t version)
{
	static const char *const first[] = {
		"", [1] = "1.0", [2] = "1.1", [3] = "2.0"};
	_Static_assert(sizeof(first) / sizeof(first[0]) == PROTOCOL_NEWEST + 1,
		"name the first release of each protocol version");

	if (version > PROTOCOL_NEWEST)
		version = PROTOCOL_NEWEST;
	return strverscmp(release, first[version]) < 0;
}
