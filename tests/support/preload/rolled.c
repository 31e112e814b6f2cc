/* tests/support/preload/rolled.c -- hides the creation time and the inode
 * number of files from one program (LD_PRELOAD).
 *
 * A test can restore the old content of files, but not these numbers, which
 * would show that the files are new. After a real rollback of a whole disk, by
 * a snapshot of a virtual machine, these numbers are old, too.
 */
#include <dlfcn.h>
#include <stddef.h>
#include <sys/stat.h>

int statx(int at, const char *restrict path, int flags, unsigned mask,
	struct statx *restrict out)
{
	int (*real)(int, const char *, int, unsigned, struct statx *);

	*(void **)&real = dlsym(RTLD_NEXT, "statx");
	int rc = real(at, path, flags, mask, out);
	out->stx_mask &= ~(unsigned)STATX_BTIME;
	out->stx_ino = 1;
	return rc;
}
