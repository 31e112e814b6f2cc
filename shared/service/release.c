/* service/release.c -- see release.h. */
#include "service/release.h"

#include <string.h>

#include "contract/rule_changes.h"

bool release_lacks(const char *release, uint64_t version)
{
	static const char *const first[] = {
		"", [1] = "1.0", [2] = "1.1", [3] = "2.0", [4] = "2.0.0"};
	_Static_assert(sizeof(first) / sizeof(first[0]) == PROTOCOL_NEWEST + 1,
		"name the first release of each protocol version");

	if (version > PROTOCOL_NEWEST)
		version = PROTOCOL_NEWEST;

	/* A candidate, like 2.0.0-rc.2, may have only a draft of its release's
	 * rules. strverscmp would sort it after that release. */
	const char *needed = first[version];
	size_t size = strlen(needed);
	if (strncmp(release, needed, size) == 0 && release[size] == '-')
		return true;
	return strverscmp(release, needed) < 0;
}
