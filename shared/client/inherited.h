/* client/inherited.h -- a client in a child of fork, which the parent has
 * opened. perch/client.h says how it behaves.
 */
#ifndef PERCH_CLIENT_INHERITED_H
#define PERCH_CLIENT_INHERITED_H

#include <perch/client.h>

/* Do the work of perch_next, without waiting: report the failure of an open
 * request or of the stream, or else return false. */
bool inherited_next(struct perch *client, struct perch_event *event);

#endif
