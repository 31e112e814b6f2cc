/* tests/unit/config/keyfile.c -- keys in files: a stored key is read back
 * unchanged, a file that other users may access is refused, and no key is
 * overwritten. */
/* test: short sanitized */
#include "unit/unit.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "base/random.h"
#include "config/keyfile.h"
#include "crypto/crypto.h"
#include "unit/fixtures/directory.h"
#include "support/keys.h"

AROUND_ALL(make_top, remove_top);

static char why[KEYFILE_WHY];
static bool directories_fail;

/* Replace libc's fsync, so that a test can make it fail for directories. */
int fsync(int fd)
{
	struct stat status;

	if (directories_fail && fstat(fd, &status) == 0 &&
		S_ISDIR(status.st_mode)) {
		errno = EIO;
		return -1;
	}
	return (int)syscall(SYS_fsync, fd);
}

static const char *file(const char *name)
{
	static char path[PATH_SIZE];

	return path_of(path, top, name);
}

static void assert_pair(const struct keypair *got, const struct keypair *want)
{
	assert_memory_equal(got->key.bytes, want->key.bytes, KEY_SIZE);
	assert_memory_equal(got->secret, want->secret, sizeof(want->secret));
}

static size_t read_file(const char *name, char out[2048])
{
	FILE *stream = fopen(file(name), "rb");
	size_t size;

	CHECK(stream);
	size = fread(out, 1, 2047, stream);
	out[size] = '\0';
	fclose(stream);
	return size;
}

static void write_file(const char *name, const char *bytes, size_t size)
{
	FILE *stream = fopen(file(name), "wb");

	CHECK(stream);
	CHECK(size == 0 || fwrite(bytes, size, 1, stream) == 1);
	CHECK(fclose(stream) == 0);
	CHECK(chmod(file(name), 0600) == 0);
}

TEST(a_key_comes_back)
{
	struct keypair pair = pair_of(1);
	struct keypair got;
	struct stat status;

	umask(0);
	assert_int_equal(keyfile_save(file("a"), &pair, NULL, why), ERR_OK);
	umask(022);
	assert_int_equal(stat(file("a"), &status), 0);
	assert_int_equal(status.st_mode & 07777, 0600);
	assert_int_equal(keyfile_load(file("a"), NULL, &got, why), ERR_OK);
	assert_pair(&got, &pair);
}

/* A user who copies the wrong line of a key file must not publish the secret.
 * With seeds that are merely random, this fails in 998 of 1000 runs. */
TEST(a_seed_is_no_public_key)
{
	for (int i = 0; i < 100; i++) {
		struct keypair pair;
		struct key seed;

		assert_int_equal(
			keyfile_create(file("s"), NULL, &pair, why), ERR_OK);
		assert_int_equal(remove(file("s")), 0);
		memcpy(seed.bytes, pair.secret, KEY_SIZE);
		assert_false(key_is_valid(&seed));
	}
}

TEST(a_new_key_is_random)
{
	struct keypair made[2];
	struct keypair got;

	assert_int_equal(
		keyfile_create(file("b"), NULL, &made[0], why), ERR_OK);
	assert_int_equal(
		keyfile_create(file("c"), NULL, &made[1], why), ERR_OK);
	assert_false(key_equal(&made[0].key, &made[1].key));
	assert_true(key_is_valid(&made[0].key));
	assert_int_equal(keyfile_load(file("b"), NULL, &got, why), ERR_OK);
	assert_pair(&got, &made[0]);
}

TEST(a_key_is_never_overwritten)
{
	struct keypair first = pair_of(2);
	struct keypair second = pair_of(3);
	struct keypair got;
	const struct dirent *entry;
	DIR *stream;

	assert_int_equal(keyfile_save(file("d"), &first, NULL, why), ERR_OK);
	assert_int_equal(
		keyfile_save(file("d"), &second, NULL, why), ERR_EXISTS);
	assert_non_null(strstr(why, file("d")));
	assert_int_equal(keyfile_load(file("d"), NULL, &got, why), ERR_OK);
	assert_pair(&got, &first);
	/* keyfile_save has left no temporary file. */
	stream = opendir(top);
	assert_non_null(stream);
	while ((entry = readdir(stream)))
		assert_true(
			strlen(entry->d_name) == 1 || entry->d_name[0] == '.');
	closedir(stream);
}

TEST(a_passphrase_is_needed)
{
	struct keypair pair = pair_of(4);
	struct keypair got;
	char text[2048];

	assert_int_equal(
		keyfile_save(file("e"), &pair, "open sesame", why), ERR_OK);
	read_file("e", text);
	assert_null(strstr(text, "seed"));
	assert_int_equal(
		keyfile_load(file("e"), NULL, &got, why), ERR_PASSPHRASE);
	assert_non_null(strstr(why, "PERCH_PASSPHRASE"));
	assert_int_equal(keyfile_load(file("e"), "open barley", &got, why),
		ERR_PASSPHRASE);
	assert_non_null(strstr(why, "wrong"));
	assert_null(strstr(why, "Unicode"));
	assert_int_equal(
		keyfile_load(file("e"), "ouvre-toi, sésame", &got, why),
		ERR_PASSPHRASE);
	assert_non_null(strstr(why, "two Unicode forms"));
	assert_non_null(strstr(why, "uconv -x nfd"));
	assert_int_equal(
		keyfile_load(file("e"), "open sesame", &got, why), ERR_OK);
	assert_pair(&got, &pair);
}

TEST(others_must_not_read_it)
{
	static const mode_t modes[] = {0640, 0604, 0620, 0602, 0610, 0601};
	struct keypair pair = pair_of(5);
	struct keypair got;

	assert_int_equal(keyfile_save(file("f"), &pair, NULL, why), ERR_OK);
	for (size_t i = 0; i < sizeof(modes) / sizeof(modes[0]); i++) {
		assert_int_equal(chmod(file("f"), modes[i]), 0);
		assert_int_equal(
			keyfile_load(file("f"), NULL, &got, why), ERR_MODE);
		assert_non_null(strstr(why, "chmod 600"));
	}
	assert_int_equal(chmod(file("f"), 0400), 0);
	assert_int_equal(keyfile_load(file("f"), NULL, &got, why), ERR_OK);
}

/* systemd and Kubernetes give a service keys that belong to root, and that a
 * group may read. The service cannot change their mode. */
TEST_APART(root_gives_a_key_to_a_group) /* test: ci */
{
	const uid_t nobody = 65534;
	struct keypair pair = pair_of(5);
	struct keypair got;

	if (geteuid() != 0)
		unit_skip("only root can give a file to another group");
	assert_int_equal(keyfile_save(file("l"), &pair, NULL, why), ERR_OK);
	assert_int_equal(chown(file("l"), 0, nobody), 0);
	assert_int_equal(chmod(top, 0755), 0);
	assert_int_equal(chmod(file("l"), 0440), 0);
	assert_int_equal(keyfile_load(file("l"), NULL, &got, why), ERR_MODE);
	assert_int_equal(setegid(nobody), 0);
	assert_int_equal(seteuid(nobody), 0);
	enum err given = keyfile_load(file("l"), NULL, &got, why);
	assert_int_equal(seteuid(0), 0);
	assert_int_equal(chmod(file("l"), 0444), 0);
	assert_int_equal(seteuid(nobody), 0);
	enum err open_to_all = keyfile_load(file("l"), NULL, &got, why);
	assert_int_equal(seteuid(0), 0);
	assert_int_equal(setegid(0), 0);
	assert_int_equal(given, ERR_OK);
	assert_int_equal(open_to_all, ERR_MODE);
	assert_non_null(strstr(why, "mode 0440"));
}

/* A copied key may have other line ends, or none at the end. */
TEST(copied_keys)
{
	struct keypair pair = pair_of(5);
	struct keypair got;
	char text[2048], copy[2048] = "\xef\xbb\xbf";
	size_t used = 3;

	assert_int_equal(keyfile_save(file("m"), &pair, NULL, why), ERR_OK);
	size_t size = read_file("m", text);
	write_file("m", text, size - 1);
	assert_int_equal(keyfile_load(file("m"), NULL, &got, why), ERR_OK);
	assert_pair(&got, &pair);
	for (size_t i = 0; i < size; i++) {
		if (text[i] == '\n')
			copy[used++] = '\r';
		copy[used++] = text[i];
	}
	copy[used++] = 0x1a; /* Ctrl-Z */
	write_file("m", copy, used);
	assert_int_equal(keyfile_load(file("m"), NULL, &got, why), ERR_OK);
	assert_pair(&got, &pair);
	write_file("m", "\xff\xfep\0e\0", 6);
	assert_int_equal(
		keyfile_load(file("m"), NULL, &got, why), ERR_ENCODING);
	assert_non_null(strstr(why, "UTF-16"));
}

/* A program that is started later cannot read the standard input again. */
TEST(standard_input)
{
	struct keypair made, got;
	int before = dup(STDIN_FILENO);
	char byte;

	assert_int_equal(keyfile_create(file("n"), NULL, &made, why), ERR_OK);
	int fd = open(file("n"), O_RDONLY);
	assert_int_equal(dup2(fd, STDIN_FILENO), STDIN_FILENO);
	assert_int_equal(keyfile_load("-", NULL, &got, why), ERR_OK);
	assert_memory_equal(&got, &made, sizeof(made));
	assert_int_equal(lseek(fd, 0, SEEK_SET), 0);
	assert_int_equal(read(STDIN_FILENO, &byte, 1), 0);
	assert_int_equal(dup2(before, STDIN_FILENO), STDIN_FILENO);
	close(before);
	close(fd);
}

TEST(places_where_no_key_can_be)
{
	struct keypair pair = pair_of(6);
	struct keypair got;
	char deep[PATH_SIZE];

	assert_int_equal(
		keyfile_load(file("g"), NULL, &got, why), ERR_NOT_FOUND);
	assert_int_equal(keyfile_load(top, NULL, &got, why), ERR_ENCODING);
	assert_int_equal(mkfifo(file("p"), 0600), 0);
	assert_int_equal(
		keyfile_load(file("p"), NULL, &got, why), ERR_ENCODING);
	path_of(deep, top, "no/such");
	assert_int_equal(keyfile_save(deep, &pair, NULL, why), ERR_IO);
	assert_non_null(strstr(why, "No such file"));
}

/* If only a part of the file can be written, or its directory cannot be synced,
 * keyfile_save fails and leaves no file. */
TEST(a_bad_disk_gets_no_key)
{
	struct keypair pair = pair_of(10);
	struct rlimit before, small;
	struct keypair got;

	assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
	small = (struct rlimit){.rlim_cur = 50, .rlim_max = before.rlim_max};
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &small), 0);
	enum err err = keyfile_save(file("k"), &pair, NULL, why);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
	assert_int_equal(err, ERR_IO);
	assert_non_null(strstr(why, "No space left"));
	assert_int_equal(
		keyfile_load(file("k"), NULL, &got, why), ERR_NOT_FOUND);

	directories_fail = true;
	err = keyfile_save(file("k"), &pair, NULL, why);
	directories_fail = false;
	assert_int_equal(err, ERR_IO);
	assert_int_equal(
		keyfile_load(file("k"), NULL, &got, why), ERR_NOT_FOUND);
}

TEST(halves_that_do_not_match)
{
	struct keypair one = pair_of(7);
	struct keypair other = pair_of(8);
	struct keypair got;
	char text[2048];
	char from[2048];

	assert_int_equal(keyfile_save(file("h"), &one, NULL, why), ERR_OK);
	assert_int_equal(keyfile_save(file("i"), &other, NULL, why), ERR_OK);
	read_file("h", text);
	read_file("i", from);
	memcpy(strstr(text, "public "), strstr(from, "public "), 7 + 64);
	write_file("h", text, strlen(text));
	assert_int_equal(keyfile_load(file("h"), NULL, &got, why), ERR_KEY);
}

/* A damaged file gives the same key or an error, and never a crash. */
TEST(damaged_files_are_refused)
{
	struct keypair pair = pair_of(9);
	struct random random;
	char text[2048];
	size_t size;

	random_seed(&random, 9);
	assert_int_equal(keyfile_save(file("j"), &pair, NULL, why), ERR_OK);
	size = read_file("j", text);
	for (unsigned i = 0; i < 2000; i++) {
		struct keypair got;
		char bytes[2048];
		size_t left = size;
		enum err err;

		memcpy(bytes, text, size + 1);
		for (uint64_t n = 1 + random_below(&random, 3); n; n--)
			bytes[random_below(&random, size)] =
				(char)random_next(&random);
		if (i % 4 == 1)
			left = random_below(&random, size);
		if (i % 4 == 2)
			bytes[left++] = (char)random_next(&random);
		if (i % 4 == 3)
			for (left = 0; left < 1500; left++)
				bytes[left] = (char)random_next(&random);
		write_file("j", bytes, left);
		err = keyfile_load(file("j"), NULL, &got, why);
		if (err == ERR_OK)
			assert_pair(&got, &pair);
		else
			assert_true(err == ERR_ENCODING || err == ERR_KEY);
	}
}
