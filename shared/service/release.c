/* service/release.c -- see release.h. */
#include "service/release.h"

#include <string.h>

#include "contract/rule_changes.h"

bool release_lacks(const char *release, uint64_t version)
{
	static const char *const first[] = {
		"", [1] = "1.0", [2] = "1.1", [3] = "2.0", [4] = "2.0.0-rc.2"};
	_Static_assert(sizeof(first) / sizeof(first[0]) == PROTOCOL_NEWEST + 1,
		"name the first release of each protocol version");

	if (version > PROTOCOL_NEWEST)
		version = PROTOCOL_NEWEST;

	/* strverscmp sorts a release before its own candidates. */
	const char *needed = first[version];
	size_t size = strlen(release);
	if (strncmp(release, needed, size) == 0 && needed[size] == '-')
		return false;
	return strverscmp(release, needed) < 0;
}
