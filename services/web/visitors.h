/* web/visitors.h -- decide which clients may keep a connection. */
#ifndef PERCH_WEB_VISITORS_H
#define PERCH_WEB_VISITORS_H

#include "web.h"

/* Called by libmicrohttpd for each connection that begins or ends. */
void visitors_notify(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_ConnectionNotificationCode code);
struct visitor *visitors_find(struct MHD_Connection *connection);
/* Make this client a reader of the event stream. If there are too many, another
 * client may lose one. False: there is no place. */
bool visitors_take_reader(struct web *web, struct visitor *visitor);

#endif
