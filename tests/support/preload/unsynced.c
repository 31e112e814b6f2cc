/* tests/support/preload/unsynced.c -- lets a test take back the unsynced writes
 * of one program (LD_PRELOAD), as a power cut does.
 *
 * Before each write to a file of a log, the bytes that it replaces are saved in
 * a file of the directory PERCH_UNSYNCED. The name of that file is the path of
 * the log file, with % for /. It has a record for each write: offset and size,
 * of 8 bytes each, and the replaced bytes. A sync takes SYNC_US, and then
 * empties the file.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SYNC_US = 100000 };

/* Open the file that saves the replaced bytes of a log file. Return -1 if the
 * file belongs to no log. */
static int open_replaced(int file)
{
	char link[64], path[PATH_MAX], name[2 * PATH_MAX];
	const char *directory = getenv("PERCH_UNSYNCED");

	snprintf(link, sizeof(link), "/proc/self/fd/%d", file);
	ssize_t size = readlink(link, path, sizeof(path) - 1);
	if (directory == NULL || size < 0)
		return -1;
	path[size] = '\0';
	if (strstr(path, "/log/") == NULL)
		return -1;
	for (char *at = path; *at != '\0'; at++)
		*at = *at == '/' ? '%' : *at;
	snprintf(name, sizeof(name), "%s/%s", directory, path);
	int replaced =
		open(name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (replaced < 0)
		abort();
	return replaced;
}

ssize_t pwrite(int file, const void *from, size_t size, off_t offset)
{
	int replaced = open_replaced(file);

	if (replaced >= 0) {
		uint64_t head[] = {(uint64_t)offset, size};
		uint8_t *bytes = calloc(1, size);
		if (bytes == NULL ||
			syscall(SYS_pread64, file, bytes, size, offset) < 0 ||
			write(replaced, head, sizeof(head)) != sizeof(head) ||
			write(replaced, bytes, size) != (ssize_t)size)
			abort();
		free(bytes);
		close(replaced);
	}
	return syscall(SYS_pwrite64, file, from, size, offset);
}

int fdatasync(int file)
{
	int replaced = open_replaced(file);

	if (replaced >= 0)
		usleep(SYNC_US);
	int result = (int)syscall(SYS_fdatasync, file);
	if (replaced >= 0) {
		if (result == 0 && ftruncate(replaced, 0) != 0)
			abort();
		close(replaced);
	}
	return result;
}
