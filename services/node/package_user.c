/* node/package_user.c -- see package_user.h. */
#include "package_user.h"

#include <errno.h>
#include <grp.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <spawn.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "store/file_user.h"

#define USER "perch-node"

/* True if this path leads through the user's home folder. The user controls
 * all names there, so it does not matter where they lead. */
static bool is_at_home(const char *path)
{
	const struct passwd *user = getpwnam(USER);
	char *home = user == NULL ? NULL : realpath(user->pw_dir, NULL);
	char copy[PATH_MAX], real[PATH_MAX];
	char *folder = copy;
	bool is_inside = false, is_last = home == NULL;

	snprintf(copy, sizeof(copy), "%s", path);
	while (!is_inside && !is_last) {
		folder = dirname(folder);
		is_last = strcmp(folder, ".") == 0 ||
			  folder[strspn(folder, "/")] == '\0';
		is_inside = realpath(folder, real) != NULL &&
			    strcmp(real, home) == 0;
	}
	free(home);
	return is_inside;
}

/* Do what the node's unit does before a start. If that fails, the command
 * names the file that it cannot use. */
static void give_files(void)
{
	char *arguments[] = {
		"/usr/libexec/perch/give-files", USER, "/var/lib/" USER, NULL};
	char *environment[] = {"PATH=/usr/bin:/bin", NULL};
	pid_t child;

	if (posix_spawn(&child, arguments[0], NULL, NULL, arguments,
		    environment) == 0)
		waitpid(child, NULL, 0);
}

static _Noreturn void fail_to_change(void)
{
	fprintf(stderr,
		"perch-node: cannot change to the user " USER
		": %s. Run the command as that user\n",
		strerror(errno));
	exit(EXIT_FAILURE);
}

void package_user_become(const char *genesis)
{
	if (geteuid() != 0 || !is_at_home(genesis))
		return;

	const struct passwd *user = getpwnam(USER);
	if (user == NULL || initgroups(USER, user->pw_gid) != 0 ||
		setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0)
		fail_to_change();
}

void package_user_read_as(const char *genesis)
{
	if (geteuid() != 0 || !is_at_home(genesis))
		return;

	give_files();
	const struct passwd *user = getpwnam(USER);
	if (user == NULL || initgroups(USER, user->pw_gid) != 0 ||
		setresgid(getgid(), getegid(), user->pw_gid) != 0 ||
		setresuid(getuid(), geteuid(), user->pw_uid) != 0)
		fail_to_change();
	file_user_service();
}

void package_user_write_to(const char *genesis, const char *data)
{
	if (geteuid() != 0 || !is_at_home(genesis))
		return;

	give_files();
	package_user_become(genesis);
	if (access(data, R_OK | W_OK) != 0 && errno == EACCES) {
		fprintf(stderr,
			"perch-node: the node's user cannot use %s, so nothing "
			"was changed. First run: chown -R " USER ": %s\n",
			data, data);
		exit(EXIT_FAILURE);
	}
}
