/* web/api/dry_run.h -- try a transaction before it is signed. */
#ifndef PERCH_WEB_DRY_RUN_H
#define PERCH_WEB_DRY_RUN_H

#include "web/web.h"

/* Read the body: a `tx` of an operator or a controller, without an envelope.
 * Return false after an answer with an error. */
bool dry_run_read(struct http_request *request, struct tx_view *out);

#endif
