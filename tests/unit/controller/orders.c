/* tests/unit/controller/orders.c -- an order that lets an aircraft take off or
 * land is on disk before the pad driver receives it. The order blocks all pads
 * with the same approach until the pad's device shows that the movement has
 * ended, or the order has expired. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "controller/io/orders.h"
#include "crypto/crypto.h"
#include "unit/fixtures/directory.h"

#define BEGIN INT64_C(1800000000000)

enum { MINUTE = 60000 };

/* ---- a pad driver that reads the orders file at each call ---- */

struct device {
	const char *folder;
	unsigned orders, aborts;
	bool is_silent;
	size_t on_disk; /* number of orders in the file at the last call */
};

static size_t count_kept(const char *folder)
{
	static struct interlock_record record;
	char path[PATH_SIZE], magic[16];
	FILE *file = fopen(path_of(path, folder, "haneda.pads/orders"), "rb");
	size_t got;

	if (file == NULL)
		return 0;
	got = fread(magic, sizeof(magic), 1, file) +
	      fread(&record, sizeof(record), 1, file);
	fclose(file);
	assert_int_equal(got, 2);
	return record.count;
}

static enum err clear_pad(
	void *self, size_t pad, const struct movement *movement)
{
	struct device *device = self;

	(void)pad;
	(void)movement;
	device->orders++;
	device->on_disk = count_kept(device->folder);
	return ERR_OK;
}

static enum err abort_pad(void *self, size_t pad)
{
	(void)pad;
	((struct device *)self)->aborts++;
	return ((struct device *)self)->is_silent ? ERR_UNREACHABLE : ERR_OK;
}

static const struct driver driver = {.name = "test",
	.clear_departure = clear_pad,
	.clear_arrival = clear_pad,
	.abort = abort_pad};

/* ---- a port with two pads of one group ---- */

struct bench {
	char folder[PATH_SIZE];
	struct device device;
	struct orders orders;
	char why[ORDERS_WHY];
};

static enum err try_open(struct bench *bench)
{
	enum err err = orders_open(
		&bench->orders, bench->folder, "haneda", bench->why);

	if (err != ERR_OK)
		return err;
	interlock_add_pad(&bench->orders.interlock, "A", "near");
	interlock_add_pad(&bench->orders.interlock, "B", "near");
	bench->orders.driver = &driver;
	bench->orders.device = &bench->device;
	return ERR_OK;
}

static void measure(
	struct bench *bench, size_t pad, const char *aircraft, time_ms now)
{
	struct pad_state state = {
		.is = aircraft == NULL ? PAD_EMPTY : PAD_OCCUPIED,
		.by_air = true,
		.measured = now};

	snprintf(state.aircraft, sizeof(state.aircraft), "%s",
		aircraft == NULL ? "" : aircraft);
	orders_measured(&bench->orders, pad, &state);
}

static struct bench *begin(void)
{
	static struct bench bench;

	memset(&bench, 0, sizeof(bench));
	directory_make(bench.folder);
	bench.device.folder = bench.folder;
	assert_int_equal(try_open(&bench), ERR_OK);
	measure(&bench, 0, NULL, BEGIN);
	measure(&bench, 1, NULL, BEGIN);
	return &bench;
}

static void finish(struct bench *bench)
{
	orders_close(&bench->orders);
	directory_remove(bench->folder);
}

static enum err land(
	struct bench *bench, size_t pad, const char *aircraft, time_ms now)
{
	struct movement movement = {.is_arrival = true, .until = now + MINUTE};

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	return orders_submit(&bench->orders, pad, &movement, now, bench->why);
}

static void carry_out(struct bench *bench, struct core_action action)
{
	orders_carry_out(&bench->orders, &action, BEGIN, bench->why);
}

/* ---- the tests ---- */

TEST(the_journal_outlasts_the_process_and_its_damage_is_named)
{
	struct bench *bench = begin();
	struct journal_pad *pad = &bench->orders.journal.pads[1];
	char path[PATH_SIZE];

	memcpy(pad->press, "a crate", sizeof("a crate"));
	pad->count = 1;
	pad->movements[0] = (struct measured_movement){
		"JA01", .time = BEGIN, .lock = 3, .sequence = 5};
	bench->orders.journal.seen_height = 7;
	carry_out(bench, (struct core_action){ACTION_SAVE});
	assert_string_equal(bench->why, "");
	orders_close(&bench->orders);
	assert_int_equal(try_open(bench), ERR_OK);
	assert_string_equal(pad->press, "a crate");
	assert_int_equal(pad->movements[0].time, BEGIN);
	assert_int_equal(pad->movements[0].lock, 3);
	assert_int_equal(pad->movements[0].sequence, 5);
	assert_int_equal(bench->orders.journal.seen_height, 7);

	pad->count = JOURNAL_PAD_MOVEMENTS_MAX + 1;
	carry_out(bench, (struct core_action){ACTION_SAVE});
	orders_close(&bench->orders);
	assert_int_equal(try_open(bench), ERR_DAMAGED);
	assert_non_null(strstr(bench->why, "haneda.pads/journal is damaged"));

	assert_int_equal(
		remove(path_of(path, bench->folder, "haneda.pads/journal")), 0);
	assert_int_equal(try_open(bench), ERR_OK);
	finish(bench);
}

/* Write a file of another release, with a valid hash. */
static void write_other(
	struct bench *bench, const char *name, const char *magic)
{
	char content[64] = "", path[PATH_SIZE];

	snprintf(content, sizeof(content), "%s", magic);
	struct hash hash = hash_bytes(view_of(content, sizeof(content)));
	FILE *file = fopen(path_of(path, bench->folder, name), "wb");
	assert_non_null(file);
	fwrite(content, sizeof(content), 1, file);
	fwrite(&hash, sizeof(hash), 1, file);
	fclose(file);
}

static bool has_file(struct bench *bench, const char *name)
{
	char path[PATH_SIZE];

	return access(path_of(path, bench->folder, name), F_OK) == 0;
}

TEST(only_the_journal_of_an_earlier_release_is_set_aside)
{
	struct bench *bench = begin();

	orders_close(&bench->orders);
	write_other(bench, "haneda.pads/journal", "perch-journal9\n");
	assert_int_equal(try_open(bench), ERR_VERSION);
	write_other(bench, "haneda.pads/journal", "perch-journal7\n");
	assert_int_equal(try_open(bench), ERR_DAMAGED);
	assert_false(has_file(bench, "haneda.pads/journal.old"));

	write_other(bench, "haneda.pads/journal", "perch-journal4\n");
	assert_int_equal(try_open(bench), ERR_OK);
	assert_true(has_file(bench, "haneda.pads/journal.old"));
	assert_false(has_file(bench, "haneda.pads/journal"));
	finish(bench);
}

TEST(a_journal_that_cannot_be_written_is_named)
{
	struct bench *bench = begin();
	char path[PATH_SIZE];

	path_of(path, bench->folder, "haneda.pads/journal.new");
	assert_int_equal(mkdir(path, 0700), 0);
	carry_out(bench, (struct core_action){ACTION_SAVE});
	assert_non_null(strstr(bench->why, "journal cannot be written"));
	assert_int_equal(rmdir(path), 0);
	finish(bench);
}

TEST(an_order_is_on_disk_first)
{
	struct bench *bench = begin();

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	assert_int_equal(bench->device.orders, 1);
	assert_int_equal(bench->device.on_disk, 1);
	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_BUSY);
	assert_non_null(strstr(bench->why, "JA01"));
	assert_int_equal(bench->device.orders, 1);
	/* The aircraft has landed, so the order ends: the driver's `abort` is
	 * called, and the next order is accepted. */
	measure(bench, 0, "JA01", BEGIN + 1000);
	assert_int_equal(bench->device.aborts, 1);
	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_OK);
	finish(bench);
}

TEST(an_order_that_expires_does_not_abort_the_next_one)
{
	struct bench *bench = begin();
	struct movement take_off = {
		.aircraft = "JA01", .until = BEGIN + MINUTE};
	time_ms end = take_off.until + INTERLOCK_SETTLE_MS;
	struct pad_state empty = {.is = PAD_EMPTY, .measured = end - 1};

	assert_int_equal(
		orders_submit(&bench->orders, 0, &take_off, BEGIN, bench->why),
		ERR_OK);
	orders_measured(&bench->orders, 0, &empty);
	assert_int_equal(land(bench, 0, "JA01", end - 1), ERR_OK);
	empty.measured = end;
	orders_measured(&bench->orders, 0, &empty);
	assert_false(interlock_has_order(&bench->orders.interlock, 0, false));
	assert_int_equal(bench->device.aborts, 0);
	finish(bench);
}

TEST(it_outlives_the_process)
{
	struct bench *bench = begin();
	time_ms end = BEGIN + MINUTE + INTERLOCK_SETTLE_MS;

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	orders_close(&bench->orders);
	assert_int_equal(try_open(bench), ERR_OK);
	measure(bench, 0, NULL, end - 1);
	measure(bench, 1, NULL, end - 1);
	assert_int_equal(land(bench, 1, "JA02", end - 1), ERR_BUSY);
	assert_int_equal(land(bench, 0, "JA01", end - 1), ERR_OK);
	finish(bench);
}

TEST(what_is_not_saved_is_not_ordered)
{
	struct bench *bench = begin();
	char path[PATH_SIZE];

	path_of(path, bench->folder, "haneda.pads/orders.new");
	/* A folder in place of the new file makes the write fail. */
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_DISK);
	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_DISK);
	assert_non_null(strstr(bench->why, "haneda.pads/orders"));
	assert_true(bench->orders.has_failed[0]);
	assert_int_equal(bench->device.orders, 0);
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	assert_int_equal(bench->device.on_disk, 1);
	finish(bench);
}

TEST(a_file_of_an_earlier_release_is_refused)
{
	struct bench *bench = begin();

	orders_close(&bench->orders);
	write_other(bench, "haneda.pads/orders", "perch-orders 1\n");
	assert_int_equal(try_open(bench), ERR_VERSION);
	assert_non_null(strstr(bench->why, "by another release"));
	finish(bench);
}

/* Even root cannot read a folder like a file. */
TEST(an_unreadable_file_frees_nothing)
{
	struct bench *bench = begin();
	char path[PATH_SIZE];

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	orders_close(&bench->orders);
	path_of(path, bench->folder, "haneda.pads/orders");
	assert_int_equal(unlink(path), 0);
	assert_int_equal(mkdir(path, 0700), 0);

	assert_int_equal(try_open(bench), ERR_IO);
	assert_non_null(strstr(bench->why, "cannot be read"));

	assert_int_equal(rmdir(path), 0);
	assert_int_equal(try_open(bench), ERR_OK);
	finish(bench);
}

/* An orders file with a changed, missing or extra byte is rejected. */
TEST(a_damaged_file_frees_nothing)
{
	struct bench *bench = begin();
	char path[PATH_SIZE];
	FILE *file;
	long size;

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	orders_close(&bench->orders);
	path_of(path, bench->folder, "haneda.pads/orders");
	file = fopen(path, "r+b");
	assert_non_null(file);
	setbuf(file, NULL);
	assert_int_equal(fseek(file, 0, SEEK_END), 0);
	size = ftell(file);
	for (long at = 0; at < size; at++) {
		int byte;

		fseek(file, at, SEEK_SET);
		byte = fgetc(file);
		fseek(file, at, SEEK_SET);
		fputc(byte ^ 1, file);
		assert_int_equal(try_open(bench), ERR_DAMAGED);
		fseek(file, at, SEEK_SET);
		fputc(byte, file);
	}
	assert_non_null(strstr(bench->why, "remove that file"));
	fseek(file, 0, SEEK_END);
	fputc(0, file);
	assert_int_equal(try_open(bench), ERR_DAMAGED);
	assert_int_equal(ftruncate(fileno(file), size - 1), 0);
	assert_int_equal(try_open(bench), ERR_DAMAGED);
	assert_int_equal(ftruncate(fileno(file), 0), 0);
	assert_int_equal(try_open(bench), ERR_DAMAGED);
	fclose(file);
	finish(bench);
}

TEST(one_process_a_port)
{
	struct bench *bench = begin();
	static struct orders other;

	assert_int_equal(
		orders_open(&other, bench->folder, "haneda", bench->why),
		ERR_IN_USE);
	assert_int_equal(
		orders_open(&other, bench->folder, "naha", bench->why), ERR_OK);
	orders_close(&other);
	finish(bench);
}

TEST(an_order_leaves_the_file_when_it_is_done_or_has_expired)
{
	struct bench *bench = begin();

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	measure(bench, 0, "JA01", BEGIN + 1000);
	assert_int_equal(count_kept(bench->folder), 0);

	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_OK);
	assert_int_equal(count_kept(bench->folder), 1);
	measure(bench, 1, NULL, BEGIN + 3 * MINUTE);
	assert_int_equal(count_kept(bench->folder), 0);
	finish(bench);
}

/* The object may be a passer-by, with the aircraft still on its way. */
TEST(an_unidentified_object_ends_no_order_to_land)
{
	struct bench *bench = begin();
	struct pad_state state = {.is = PAD_OCCUPIED,
		.aircraft = "JA01",
		.by_air = true,
		.is_unidentified = true,
		.measured = BEGIN + 1000};

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	assert_false(orders_measured(&bench->orders, 0, &state));
	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_BUSY);

	state.is_unidentified = false;
	assert_true(orders_measured(&bench->orders, 0, &state));
	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_OK);
	finish(bench);
}

/* A pad can be freed by hand if its device is broken for good. */
TEST(somebody_frees_a_pad)
{
	struct bench *bench = begin();

	assert_int_equal(land(bench, 0, "JA01", BEGIN), ERR_OK);
	orders_close(&bench->orders);
	assert_int_equal(try_open(bench), ERR_OK);
	assert_int_equal(
		orders_remove(&bench->orders, "B", bench->why), ERR_NOT_FOUND);
	assert_int_equal(
		orders_remove(&bench->orders, "A", bench->why), ERR_OK);
	orders_close(&bench->orders);
	assert_int_equal(try_open(bench), ERR_OK);
	measure(bench, 1, NULL, BEGIN);
	assert_int_equal(land(bench, 1, "JA02", BEGIN), ERR_OK);
	finish(bench);
}

TEST(the_abort_of_a_take_off_is_repeated_until_it_arrives)
{
	struct bench *bench = begin();
	struct movement take_off = {"JA01", false, BEGIN + MINUTE};

	measure(bench, 0, "JA01", BEGIN);
	assert_int_equal(
		orders_submit(&bench->orders, 0, &take_off, BEGIN, bench->why),
		ERR_OK);
	bench->device.is_silent = true;
	assert_int_equal(
		orders_abort(&bench->orders, 0, BEGIN), ERR_UNREACHABLE);

	bench->device.is_silent = false;
	measure(bench, 0, "JA01", BEGIN + 1000);
	measure(bench, 0, "JA01", BEGIN + 2000);
	assert_int_equal(bench->device.aborts, 2);
	finish(bench);
}
