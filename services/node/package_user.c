/* node/package_user.c -- see package_user.h. */
#include "package_user.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define USER "perch-node"

/* True if this path exists, and is in the user's home folder. */
static bool is_at_home(const char *path)
{
	const struct passwd *user = getpwnam(USER);
	char *home = user == NULL ? NULL : realpath(user->pw_dir, NULL);
	char *real = realpath(path, NULL);
	bool is_inside = home != NULL && real != NULL &&
			 strncmp(real, home, strlen(home)) == 0 &&
			 real[strlen(home)] == '/';

	free(home);
	free(real);
	return is_inside;
}

void package_user_become(const char *genesis)
{
	if (geteuid() != 0 || !is_at_home(genesis))
		return;

	const struct passwd *user = getpwnam(USER);
	if (user == NULL || initgroups(USER, user->pw_gid) != 0 ||
		setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0) {
		fprintf(stderr,
			"perch-node: cannot change to the user " USER
			": %s. Run the command as that user\n",
			strerror(errno));
		exit(EXIT_FAILURE);
	}
}

void package_user_write_to(const char *genesis, const char *data)
{
	if (geteuid() != 0 || is_at_home(data))
		return;

	package_user_become(genesis);
	if (geteuid() != 0 && access(data, R_OK | W_OK) != 0 &&
		errno == EACCES) {
		fprintf(stderr,
			"perch-node: the node's user cannot use %s, so nothing "
			"was changed. First run: chown -R " USER ": %s\n",
			data, data);
		exit(EXIT_FAILURE);
	}
}
