/* store/file_user.c -- see file_user.h. */
#include "store/file_user.h"

#include <stdbool.h>
#include <sys/fsuid.h>
#include <unistd.h>

#include "base/check.h"

static void use_ids(bool is_saved)
{
	uid_t real_user, user, saved_user;
	gid_t real_group, group, saved_group;

	CHECK(getresuid(&real_user, &user, &saved_user) == 0);
	if (saved_user == user)
		return;

	CHECK(getresgid(&real_group, &group, &saved_group) == 0);
	setfsgid(is_saved ? saved_group : group);
	setfsuid(is_saved ? saved_user : user);
}

void file_user_service(void)
{
	use_ids(true);
}

void file_user_own(void)
{
	use_ids(false);
}
