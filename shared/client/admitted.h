/* client/admitted.h -- whether the nodes admit a client's key. */
#ifndef PERCH_CLIENT_ADMITTED_H
#define PERCH_CLIENT_ADMITTED_H

#include <perch/client.h>

/* True if a node refuses the key, and none has accepted it. */
bool admission_is_refused(const struct perch *client);

#endif
