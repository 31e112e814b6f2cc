/* tests/unit/store/snapshot_file.c -- snapshots as files: a power failure, a
 * full disk or a changed byte never gives a wrong state. */
/* test: short sanitized */
#include "unit/unit.h"

#include <sys/stat.h>
#include <unistd.h>

#include "unit/fixtures/directory.h"
#include "sim/fake_disk.h"
#include "store/snapshot_file.h"

enum { SIZE = 2 * SNAPSHOT_PIECE + 1000 };

static const struct signature signature = {{7}};

static uint8_t byte_at(uint64_t height, uint64_t offset)
{
	return (uint8_t)(height + offset + offset / 251);
}

/* Write a snapshot in parts that do not fit the pieces. */
static int store(const struct disk *disk, uint64_t height, uint64_t size)
{
	static struct snapshot_draft draft;
	uint8_t part[10000];

	snapshot_draft_begin(&draft, disk, "own.draft", height);
	for (uint64_t at = 0; at < size; at += sizeof(part)) {
		size_t count = 0;

		for (; count < sizeof(part) && at + count < size; count++)
			part[count] = byte_at(height, at + count);
		snapshot_draft_write(&draft, view_of(part, count));
	}

	int error =
		snapshot_draft_finish(&draft, view_text("header"), &signature);
	if (error == 0)
		error = snapshot_draft_publish(&draft);
	snapshot_draft_drop(&draft);
	return error;
}

static void assert_whole(const struct disk *disk, uint64_t height, size_t size)
{
	struct snapshot_file file;
	uint8_t room[40000];
	struct view bytes;

	assert_int_equal(snapshot_file_open(&file, disk, height), ERR_OK);
	assert_int_equal(file.size, size);
	assert_true(view_equal(
		view_of(file.header, file.header_size), view_text("header")));
	assert_memory_equal(&file.signature, &signature, sizeof(signature));

	for (uint64_t at = 0; at < size; at += bytes.size) {
		assert_int_equal(snapshot_file_read(
					 &file, &bytes, at, room, sizeof(room)),
			ERR_OK);
		assert_true(
			bytes.size == sizeof(room) || at + bytes.size == size);
		for (size_t i = 0; i < bytes.size; i++)
			assert_true(room[i] == byte_at(height, at + i));
	}
	assert_int_equal(snapshot_file_read(&file, &bytes, size + 1, room, 1),
		ERR_NOT_FOUND);
	snapshot_file_close(&file);
}

TEST(sizes_around_a_piece)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct disk disk = fake_disk_of(fake);

	fake->short_writes = true;
	for (size_t i = 1; i <= 3; i++) {
		assert_int_equal(store(&disk, i, SNAPSHOT_PIECE - 2 + i), 0);
		assert_whole(&disk, i, SNAPSHOT_PIECE - 2 + i);
	}
	assert_int_equal(snapshot_file_newest(&disk, UINT64_MAX), 3);
	snapshot_file_remove(&disk, 2);
	assert_int_equal(snapshot_file_newest(&disk, 2), 1);
	assert_int_equal(snapshot_file_newest(&disk, 0), 0);
	assert_int_equal(fake->names.count, 2);
	fake_disk_free(fake);
}

/* Replace the snapshot at height 1 by one at height 2. */
static int replace(const struct disk *disk)
{
	int error = store(disk, 2, SIZE);

	if (error == 0)
		snapshot_file_remove(disk, 1);
	return error;
}

/* Check that a snapshot is left, that each one is whole, and that a sweep
 * leaves nothing else. */
static void assert_usable(struct fake_disk *fake)
{
	struct disk disk = fake_disk_of(fake);
	uint64_t height = UINT64_MAX;
	size_t count = 0;

	snapshot_file_sweep(&disk);
	while ((height = snapshot_file_newest(&disk, height - 1)) != 0) {
		assert_whole(&disk, height, SIZE);
		count++;
	}
	assert_true(count > 0);
	assert_int_equal(fake->names.count, count);
}

TEST(a_power_failure_before_each_call)
{
	for (uint64_t seed = 0; seed < 8; seed++) {
		bool has_cut = true;

		for (uint64_t call = 1; has_cut; call++) {
			struct fake_disk *fake = fake_disk_new(seed);
			struct fake_disk *image = fake_disk_new(seed);
			struct disk disk = fake_disk_of(fake);

			assert_int_equal(store(&disk, 1, SIZE), 0);
			fake->tears = true;
			fake->image = image;
			fake->cut_at = fake->calls + call;
			assert_int_equal(replace(&disk), 0);
			has_cut = fake->calls >= fake->cut_at;
			if (has_cut)
				assert_usable(image);
			fake_disk_free(image);
			fake_disk_free(fake);
		}
	}
}

TEST(a_failure_of_each_call)
{
	size_t failures = 0;

	for (uint64_t call = 1; call < 16; call++) {
		struct fake_disk *fake = fake_disk_new(call);
		struct disk disk = fake_disk_of(fake);

		assert_int_equal(store(&disk, 1, SIZE), 0);
		fake->fail_at = fake->calls + call;
		fake->fail_with = -ENOSPC;
		failures += replace(&disk) == -ENOSPC;
		fake->fail_at = 0;
		assert_usable(fake);
		fake_disk_free(fake);
	}
	assert_true(failures >= 7);
}

static int nearly_full(void *context, struct disk_space *out)
{
	(void)context;
	*out = (struct disk_space){.size = 1000000000, .free = 19000000};
	return 0;
}

TEST(the_last_room_is_left_to_the_log)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct disk disk = fake_disk_of(fake);
	struct disk_ops ops = *disk.ops;

	ops.space = nearly_full;
	disk.ops = &ops;
	assert_int_equal(store(&disk, 1, SIZE), -ENOSPC);
	assert_int_equal(fake->names.count, 0);
	fake_disk_free(fake);
}

TEST(damage_is_found)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct disk disk = fake_disk_of(fake);
	char name[DISK_NAME_MAX];

	assert_int_equal(store(&disk, 1, SIZE), 0);
	struct fake_file *file = &fake->files[fake->names.items[0].file];
	for (size_t at = 0; at < file->size; at += at < 600 ? 1 : 331) {
		file->now[at] ^= 4;
		assert_int_equal(snapshot_file_verify(&disk, 1), ERR_DAMAGED);
		file->now[at] ^= 4;
	}

	file->size--;
	assert_int_equal(snapshot_file_verify(&disk, 1), ERR_DAMAGED);
	file->size++;
	assert_int_equal(snapshot_file_verify(&disk, 1), ERR_OK);

	snapshot_file_name(name, 2);
	memcpy(fake->names.items[0].text, name, sizeof(name));
	assert_int_equal(snapshot_file_verify(&disk, 2), ERR_DAMAGED);
	assert_int_equal(snapshot_file_verify(&disk, 1), ERR_NOT_FOUND);
	fake_disk_free(fake);
}

/* A large file is shortened before it is deleted, unless a backup has it. */
TEST(a_linked_file_stays_whole)
{
	enum { LARGE = 17 << 20 };
	char from[PATH_SIZE], to[PATH_SIZE], why[200];
	struct disk disk;

	directory_make(top);
	assert_int_equal(disk_open(&disk, top, "s", why), ERR_OK);
	assert_int_equal(store(&disk, 1, LARGE), 0);
	path_of(from, top, "s/0000000000000001.snapshot");
	path_of(to, top, "kept");
	assert_int_equal(link(from, to), 0);

	snapshot_file_remove(&disk, 1);
	assert_int_equal(snapshot_file_newest(&disk, 1), 0);
	assert_int_equal(rename(to, from), 0);
	assert_int_equal(snapshot_file_verify(&disk, 1), ERR_OK);

	snapshot_file_remove(&disk, 1);
	assert_int_equal(snapshot_file_verify(&disk, 1), ERR_NOT_FOUND);
	disk.ops->shut(disk.context);
	directory_remove(top);
}
