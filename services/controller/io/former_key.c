/* controller/io/former_key.c -- see former_key.h.
 *
 * The file is not synced, and errors are ignored: without it, a pilot must only
 * ask again when the clearance has ended.
 */
#include "former_key.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "contract/contract.h"

static const char FILE_NAME[] = "signer";

void former_key_open(struct former_key *former,
	const struct directory *directory, const struct perch_key *self,
	int64_t now)
{
	int fd = openat(directory->fd, FILE_NAME, O_RDONLY | O_CLOEXEC);
	bool is_read = fd >= 0 && read(fd, &former->key, sizeof(former->key)) ==
					  (ssize_t)sizeof(former->key);

	if (fd >= 0)
		close(fd);
	if (!is_read)
		former->key = *self;

	bool is_same = memcmp(&former->key, self, sizeof(*self)) == 0;
	former->until = is_same ? 0 : now + CLEARANCE_MS_MAX;
	former->is_saved = is_same && is_read;
}

void former_key_inherit(struct former_key *former, const struct core *core)
{
	if (core->predecessor_height == 0 ||
		memcmp(&core->predecessor_key, &core->config.key,
			sizeof(former->key)) == 0)
		return;
	former->key = core->predecessor_key;
	former->until = core->now + CLEARANCE_MS_MAX;
}

void former_key_replace(struct former_key *former,
	const struct directory *directory, const struct perch_key *self)
{
	if (former->is_saved)
		return;
	int fd = openat(
		directory->fd, FILE_NAME, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return;

	former->is_saved =
		write(fd, self, sizeof(*self)) == (ssize_t)sizeof(*self);
	close(fd);
}
