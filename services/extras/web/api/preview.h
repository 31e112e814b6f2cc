/* web/api/preview.h -- the coming week of a port, and what a transaction of its
 * owner would change.
 */
#ifndef PERCH_WEB_PREVIEW_H
#define PERCH_WEB_PREVIEW_H

#include "contract/policy/policy.h"
#include "web/web.h"

/* True if a preview can try the transaction: it has one operation, which closes
 * or opens a pad, or sets hours, a price or holidays. */
bool preview_admits(const struct tx *tx);
/* Add the week of `slot` (week.h) as a block of the time `now` would find it.
 * With a `tx` that is admitted (CHECK), add also the week after it, its receipt
 * and the reservations that it concerns. The state of the monitor's replay is
 * the same afterwards. */
void put_preview(struct json *json, const struct monitor *monitor,
	const struct price_question *slot, const struct tx_view *tx,
	time_ms now);

#endif
