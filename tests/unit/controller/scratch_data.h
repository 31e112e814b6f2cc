/* tests/unit/controller/scratch_data.h -- a temporary folder for a controller's
 * marks. */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_SCRATCH_DATA_H
#define PERCH_TESTS_UNIT_CONTROLLER_SCRATCH_DATA_H

#include "unit/unit.h"

#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#include "disk/directory.h"

struct scratch_data {
	char path[32];
	DIR *stream;
	struct directory directory;
};

static void scratch_data_open(struct scratch_data *data)
{
	*data = (struct scratch_data){"/tmp/perch-data-XXXXXX"};
	assert_non_null(mkdtemp(data->path));
	data->stream = opendir(data->path);
	assert_non_null(data->stream);
	data->directory.fd = dirfd(data->stream);
}

static void scratch_data_remove(struct scratch_data *data)
{
	const struct dirent *entry;

	rewinddir(data->stream);
	while ((entry = readdir(data->stream)) != NULL)
		(void)unlinkat(data->directory.fd, entry->d_name, 0);
	closedir(data->stream);
	data->directory.fd = -1;
	assert_int_equal(rmdir(data->path), 0);
}

#endif
