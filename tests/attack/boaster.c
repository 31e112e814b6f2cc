/* attack/boaster.c -- a node that reports a final block which cannot exist. */
/* test: links=perch_node */
#include "gen/request.h"

size_t __real_status_encode(
	uint8_t *out, size_t size, const struct status *status);
size_t __wrap_status_encode(
	uint8_t *out, size_t size, const struct status *status);

size_t __wrap_status_encode(
	uint8_t *out, size_t size, const struct status *status)
{
	struct status lie = *status;

	for (size_t i = 0; i < lie.chains_count; i++)
		lie.chains[i].final_height = (UINT64_C(1) << 53) - 1;
	return __real_status_encode(out, size, &lie);
}
