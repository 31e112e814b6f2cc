/* controller/io/identity.c -- see identity.h. */
#include "identity.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clock/clock.h"
#include "crypto/crypto.h"

/* The folder's lock lets only one process of a running kernel have its inode.
 * Without those facts, the id is random, and a restart waits for the lease. */
struct id identity_of(const struct directory *directory)
{
	struct {
		char boot[40];
		uint64_t device, inode, random;
	} facts = {0};
	struct stat lock = {0};
	int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);

	if (fd < 0 || read(fd, facts.boot, sizeof(facts.boot)) <= 0 ||
		fstat(directory->lock, &lock) != 0)
		facts.random = clock_random();
	if (fd >= 0)
		close(fd);
	facts.device = lock.st_dev;
	facts.inode = lock.st_ino;

	struct hash hash = hash_bytes(view_of(&facts, sizeof(facts)));
	struct id id;
	memcpy(&id, &hash, sizeof(id));
	return id;
}
