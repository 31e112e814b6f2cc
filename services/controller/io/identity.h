/* controller/io/identity.h -- the id under which a controller holds its lease.
 */
#ifndef PERCH_CONTROLLER_IO_IDENTITY_H
#define PERCH_CONTROLLER_IO_IDENTITY_H

#include "base/view.h"
#include "disk/directory.h"

/* Return the id of the controller that has locked this folder. A restarted
 * process has the same id, and so keeps the lease. A copy of the folder, or of
 * the whole disk, has another one. */
struct id identity_of(const struct directory *directory);

#endif
