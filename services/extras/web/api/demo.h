/* web/api/demo.h -- cut links and stop nodes. */
#ifndef PERCH_WEB_DEMO_H
#define PERCH_WEB_DEMO_H

#include "web/web.h"

void demo_work(struct web *web);

#endif
