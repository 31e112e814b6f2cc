/* web/api/archive.h -- blocks, also old ones. */
#ifndef PERCH_WEB_ARCHIVE_H
#define PERCH_WEB_ARCHIVE_H

#include "web/web.h"

void archive_work(struct web *web);
bool archive_is_busy(const struct web *web);

#endif
