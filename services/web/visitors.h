/* web/visitors.h -- decide which clients may keep a connection. */
#ifndef PERCH_WEB_VISITORS_H
#define PERCH_WEB_VISITORS_H

#include "web.h"

/* Called by libmicrohttpd for each connection that begins or ends. */
void visitors_notify(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_ConnectionNotificationCode code);
struct visitor *visitors_find(struct MHD_Connection *connection);
/* Return the address at the other end of the connection. */
struct ip visitors_peer(const struct visitor *visitor);
/* Count the connection for this client: a proxy uses it for one after another.
 */
void visitors_set_client(
	struct web *web, struct visitor *visitor, struct ip client);
/* Find memory for an answer of this size. If there is too little, a client with
 * more unread answers may lose connections. False: there is no room. */
bool visitors_make_room(
	struct web *web, const struct visitor *visitor, size_t size);
/* Stop counting the memory of the visitor's answer. */
void visitors_drop_answer(struct web *web, struct visitor *visitor);
/* Make this client a reader of the event stream. If there are too many, another
 * client may lose one. False: there is no place. */
bool visitors_take_reader(struct web *web, struct visitor *visitor);

#endif
