/* web/preview.h -- tries a change of a port before it is signed. */
#ifndef PERCH_WEB_PREVIEW_H
#define PERCH_WEB_PREVIEW_H

#include "web.h"

/* Without a body, the answer has only the present week. */
void serve_preview(struct exchange *exchange);

#endif
