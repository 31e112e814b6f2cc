/* tests/unit/service/machine.c -- the memory that a process may use, and the
 * warning that a limit of the network is near. */
/* test: short sanitized */
#include "unit/unit.h"

#include <sys/stat.h>

#include "unit/fixtures/directory.h"
#include "service/limit_use.h"
#include "service/machine.h"

AROUND_EACH(make_top, remove_top);

/* Write a file below `top`, with the folders that it needs. */
static void put(const char *name, const char *text)
{
	char path[2 * PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", top, name);
	for (char *at = path + 1; (at = strchr(at, '/')) != NULL; *at++ = '/') {
		*at = '\0';
		(void)mkdir(path, 0700);
	}
	FILE *file = fopen(path, "w");
	assert_non_null(file);
	fputs(text, file);
	assert_int_equal(fclose(file), 0);
}

TEST(the_lowest_limit_of_the_groups_counts)
{
	uint64_t all = machine_memory(top);

	assert_true(all > 100000000);
	put("proc/self/cgroup", "0::/a.slice/b.service\n");
	put("sys/fs/cgroup/a.slice/b.service/memory.max", "max\n");
	assert_int_equal(machine_memory(top), all);

	put("sys/fs/cgroup/a.slice/b.service/memory.max", "9000\n");
	assert_int_equal(machine_memory(top), 9000);
	put("sys/fs/cgroup/a.slice/memory.max", "8000\n");
	assert_int_equal(machine_memory(top), 8000);
}

/* A container sees its own group as the top one. */
TEST(containers)
{
	put("proc/self/cgroup", "0::/\n");
	put("sys/fs/cgroup/memory.max", "7000\n");
	assert_int_equal(machine_memory(top), 7000);

	put("proc/self/cgroup", "5:cpu:/other\n4:memory:/docker/1f\n");
	put("sys/fs/cgroup/memory/memory.limit_in_bytes", "6000\n");
	assert_int_equal(machine_memory(top), 6000);
}

TEST(a_limit_is_near_from_80_percent_on)
{
	const struct limit_kind *ports = &limit_kinds[1];
	char text[LIMIT_TEXT_SIZE];

	assert_false(limit_is_near((struct limit_use){ports, 0, 0}));
	assert_false(limit_is_near((struct limit_use){ports, 799, 1000}));
	assert_true(limit_is_near((struct limit_use){ports, 800, 1000}));

	limit_text(text, (struct limit_use){ports, 9000, 10000});
	assert_non_null(strstr(text, "set-limits --ports 16384"));
	limit_text(text, (struct limit_use){ports, 16000, 16384});
	assert_null(strstr(text, "set-limits"));
}
