/* controller/io/orders.c -- see orders.h.
 *
 * One file holds the open orders, and another one the journal. Each begins with
 * its name and version, and ends with a hash. A change is written to a new
 * file, which replaces the old one when it is durable. So a power cut leaves
 * one complete file, the old or the new one.
 */
#include "orders.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/format.h"
#include "crypto/crypto.h"
#include "service/log.h"

enum {
	MAGIC_SIZE = 16,
	CONTENT_BYTES_MAX = 40000, /* also of an earlier release's journal */
};

struct file_kind {
	const char *name, *draft;
	char magic[MAGIC_SIZE + 1];
	size_t size; /* bytes between magic and hash */
	bool (*is_valid)(const void *content);
	const char *meaning; /* completes "the controller cannot tell ..." */
};

/* Room for any of the files, and one byte more to detect a longer one. */
struct image {
	uint8_t bytes[MAGIC_SIZE + CONTENT_BYTES_MAX + HASH_SIZE + 1];
};

_Static_assert(sizeof(struct orders_saved) <= CONTENT_BYTES_MAX,
	"an image must hold each file");

static bool is_text(const char *text, size_t size)
{
	return memchr(text, '\0', size) != NULL;
}

static bool is_valid_record(const void *content)
{
	const struct interlock_record *record = content;

	if (record->count > INTERLOCK_ORDERS_MAX)
		return false;
	for (size_t i = 0; i < record->count; i++) {
		const struct interlock_order *order = &record->orders[i];

		if (!is_text(order->pad, DRIVER_NAME_SIZE) ||
			!is_text(order->movement.aircraft, DRIVER_NAME_SIZE))
			return false;
	}
	return true;
}

static bool is_valid_journal(const void *content)
{
	const struct journal *journal = content;

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		const struct journal_pad *pad = &journal->pads[i];

		if (pad->count > JOURNAL_PAD_MOVEMENTS_MAX ||
			!is_text(pad->name, sizeof(pad->name)) ||
			!is_text(pad->press, sizeof(pad->press)))
			return false;
		for (size_t j = 0; j < pad->count; j++) {
			if (!is_text(pad->movements[j].aircraft,
				    DRIVER_NAME_SIZE))
				return false;
		}
	}
	return true;
}

static const struct file_kind orders_file = {"orders", "orders.new",
	"perch-orders 2\n", sizeof(struct interlock_record), is_valid_record,
	"which aircraft are cleared"};
static const struct file_kind journal_file = {"journal", "journal.new",
	"perch-journal7\n", sizeof(struct journal), is_valid_journal,
	"which buttons were pressed and which movements are unreported"};

/* ---- reading the files ---- */

static bool ends_with_hash(struct view file)
{
	if (file.size < MAGIC_SIZE + HASH_SIZE)
		return false;

	size_t size = file.size - HASH_SIZE;
	struct hash hash = hash_bytes(view_of(file.data, size));
	return memcmp(&hash, file.data + size, HASH_SIZE) == 0;
}

static enum err decode(
	void *content, const struct file_kind *kind, struct view file)
{
	if (!ends_with_hash(file))
		return ERR_DAMAGED;

	struct view body = view_of(
		file.data + MAGIC_SIZE, file.size - MAGIC_SIZE - HASH_SIZE);
	if (memcmp(file.data, kind->magic, MAGIC_SIZE) != 0)
		return ERR_VERSION;
	if (body.size != kind->size)
		return ERR_DAMAGED;
	memcpy(content, body.data, body.size);
	return kind->is_valid(content) ? ERR_OK : ERR_DAMAGED;
}

/* The reports in an earlier release's journal name no lock, so the ledger could
 * not use them. Keep that file for people, and begin a new one. */
static bool set_aside(const struct orders *orders, const struct image *image)
{
	int fd = orders->directory.fd;

	if (memcmp(image->bytes, journal_file.magic, MAGIC_SIZE) > 0 ||
		renameat(fd, journal_file.name, fd, "journal.old") != 0)
		return false;

	log_warn("journal",
		"%s/journal is from an earlier release, so it was not read, "
		"and was renamed to journal.old. Stops and movements that were "
		"recorded only in this file are missing from the ledger; "
		"inspect the pads, and report them with perch-wallet stop-pad, "
		"landed or departed",
		orders->path);
	return true;
}

/* Without a file, nothing was ever saved, and `content` stays as it is. */
static enum err load(struct orders *orders, const struct file_kind *kind,
	void *content, char *why)
{
	struct image image;
	int fd = openat(orders->directory.fd, kind->name, O_RDONLY | O_CLOEXEC);

	if (fd < 0 && errno == ENOENT)
		return ERR_OK;

	ssize_t got = fd < 0 ? -1 : read(fd, image.bytes, sizeof(image.bytes));
	if (got < 0)
		snprintf(why, ORDERS_WHY,
			"%s/%s cannot be read (%s), so the controller cannot "
			"determine %s; make the file readable",
			orders->path, kind->name, strerror(errno),
			kind->meaning);
	if (fd >= 0)
		close(fd);
	if (got < 0)
		return ERR_IO;

	enum err err = decode(content, kind, view_of(image.bytes, (size_t)got));
	if (err == ERR_VERSION && kind == &journal_file &&
		set_aside(orders, &image))
		return ERR_OK;
	if (err == ERR_VERSION)
		snprintf(why, ORDERS_WHY,
			"%s/%s %s, when nothing moves on any pad of this port",
			orders->path, kind->name, FORMAT_REFUSAL);
	if (err == ERR_DAMAGED)
		snprintf(why, ORDERS_WHY,
			"%s/%s is damaged, so the controller cannot determine "
			"%s; check on site that nothing moves on any pad of "
			"this port, then remove that file and start again",
			orders->path, kind->name, kind->meaning);
	return err;
}

enum err orders_open(
	struct orders *orders, const char *folder, const char *port, char *why)
{
	char cause[200], subfolder[DRIVER_NAME_SIZE + 8];
	enum err err;

	crypto_start();
	memset(orders, 0, sizeof(*orders));
	orders->directory = (struct directory){.fd = -1, .lock = -1};
	if (folder == NULL)
		return ERR_OK;
	snprintf(subfolder, sizeof(subfolder), "%.32s.pads", port);
	err = directory_lock(&orders->directory, folder, subfolder, cause);
	if (err != ERR_OK) {
		/* Do not suggest another folder: with two folders, neither
		 * controller would see the other one's orders. */
		if (err == ERR_IN_USE)
			snprintf(why, ORDERS_WHY,
				"another controller of %s is running, and "
				"stores its orders in %s; stop that controller "
				"first",
				port, folder);
		else
			snprintf(why, ORDERS_WHY,
				"%s; the controller stores its orders there, "
				"so specify a writable folder with --data",
				cause);
		return err;
	}
	snprintf(orders->path, sizeof(orders->path), "%.250s/%s", folder,
		subfolder);
	err = load(orders, &orders_file, &orders->saved.record, why);
	if (err == ERR_OK)
		err = load(orders, &journal_file, &orders->saved.journal, why);
	if (err != ERR_OK)
		orders_close(orders);
	else
		orders_resume(orders, &orders->saved);
	return err;
}

void orders_resume(struct orders *orders, const struct orders_saved *saved)
{
	interlock_start(&orders->interlock, &saved->record);
	orders->journal = saved->journal;
	memset(orders->must_abort, 0, sizeof(orders->must_abort));
	memset(orders->has_failed, 0, sizeof(orders->has_failed));
	if (saved != &orders->saved)
		orders->saved = *saved;
}

void orders_close(struct orders *orders)
{
	directory_unlock(&orders->directory);
}

/* ---- writing the files ---- */

static bool write_draft(
	int directory, const struct file_kind *kind, const void *content)
{
	struct image image;
	size_t size = MAGIC_SIZE + kind->size;

	memcpy(image.bytes, kind->magic, MAGIC_SIZE);
	memcpy(image.bytes + MAGIC_SIZE, content, kind->size);
	struct hash hash = hash_bytes(view_of(image.bytes, size));
	memcpy(image.bytes + size, &hash, HASH_SIZE);
	size += HASH_SIZE;

	int fd = openat(directory, kind->draft,
		O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	errno = ENOSPC; /* a short write sets no errno */
	bool good =
		write(fd, image.bytes, size) == (ssize_t)size && fsync(fd) == 0;
	return close(fd) == 0 && good;
}

static bool replace(const struct orders *orders, const struct file_kind *kind,
	const void *content)
{
	int directory = orders->directory.fd;

	return directory < 0 || (write_draft(directory, kind, content) &&
					renameat(directory, kind->draft,
						directory, kind->name) == 0 &&
					fsync(directory) == 0);
}

static bool save(struct orders *orders)
{
	orders->saved.record = orders->interlock.record;
	orders->is_unsaved =
		!replace(orders, &orders_file, &orders->saved.record);
	return !orders->is_unsaved;
}

void orders_save(struct orders *orders)
{
	/* Padding that differs only causes a needless write. */
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison) */
	if (memcmp(&orders->saved.record, &orders->interlock.record,
		    sizeof(orders->saved.record)) != 0)
		(void)save(orders);
}

/* A real write decides, because the superuser has a reserve, and some file
 * systems count nothing. */
bool orders_can_save(struct orders *orders)
{
	int fd = orders->directory.fd;
	struct statvfs disk;

	if (orders->is_unsaved || faccessat(fd, ".", W_OK, 0) != 0 ||
		fstatvfs(fd, &disk) != 0 || disk.f_bavail == 0 ||
		(disk.f_files != 0 && disk.f_favail == 0))
		orders->is_unsaved =
			!replace(orders, &orders_file, &orders->saved.record);
	return !orders->is_unsaved;
}

/* A full disk must not keep a report or a stop from the ledger. */
static void save_journal(struct orders *orders, char *why)
{
	orders->saved.journal = orders->journal;
	if (!replace(orders, &journal_file, &orders->saved.journal))
		snprintf(why, ORDERS_WHY,
			"%s/journal cannot be written (%s), so a restart may "
			"lose a "
			"measured movement; free disk space, or make the "
			"folder "
			"writable",
			orders->path, strerror(errno));
}

static enum err disk_error(const struct orders *orders, char *why)
{
	snprintf(why, ORDERS_WHY,
		"%s/orders cannot be written (%s), and no aircraft may move "
		"until its "
		"order is on disk; free disk space, or make the file writable",
		orders->path, strerror(errno));
	return ERR_DISK;
}

/* ---- giving and removing orders ---- */

enum err orders_submit(struct orders *orders, size_t pad,
	const struct movement *movement, time_ms now, char *why)
{
	struct interlock *interlock = &orders->interlock;
	bool is_new;

	why[0] = '\0';
	orders->has_failed[pad] = true;
	if (!interlock_order(interlock, pad, movement, now, &is_new)) {
		const char *other = interlock_find_blocking(
			interlock, pad, movement->aircraft);

		snprintf(why, ORDERS_WHY,
			"pad %s cannot be assigned to %s: %s %s",
			interlock->pads[pad].name, movement->aircraft,
			other == NULL ? "the pad has not been measured as empty"
				      : "first wait for",
			other == NULL ? "" : other);
		return ERR_BUSY;
	}
	if ((is_new || orders->is_unsaved) && !save(orders))
		return disk_error(orders, why);
	orders->must_abort[pad] = orders->has_failed[pad] = false;
	return (movement->is_arrival ? orders->driver->clear_arrival
				     : orders->driver->clear_departure)(
		orders->device, pad, movement);
}

enum err orders_abort(struct orders *orders, size_t pad, time_ms now)
{
	enum err err = orders->driver->abort(orders->device, pad);

	orders->must_abort[pad] =
		err != ERR_OK &&
		interlock_has_order(&orders->interlock, pad, false);
	if (err == ERR_OK)
		interlock_aborted(&orders->interlock, pad, now);
	return err;
}

/* If a measurement ends an order, abort the order on the device, too: the order
 * was possibly sent again after the device had carried it out. If the file
 * cannot be written, the old order only blocks the pads for longer after a
 * restart. */
bool orders_measured(
	struct orders *orders, size_t pad, const struct pad_state *state)
{
	enum interlock_end end =
		interlock_measured(&orders->interlock, pad, state);

	/* An abort would also end the pad's next order. */
	bool has_next = interlock_has_order(&orders->interlock, pad, true) ||
			interlock_has_order(&orders->interlock, pad, false);

	bool aborts = end == INTERLOCK_DONE ||
		      (end == INTERLOCK_EXPIRED && !has_next) ||
		      (orders->must_abort[pad] && state->is != PAD_UNKNOWN);

	if (aborts)
		(void)orders_abort(orders, pad, state->measured);
	if (end != INTERLOCK_GOES_ON)
		(void)save(orders);
	return aborts;
}

enum err orders_remove(struct orders *orders, const char *pad, char *why)
{
	if (!interlock_remove_orders(&orders->interlock, pad))
		return ERR_NOT_FOUND;
	return save(orders) ? ERR_OK : disk_error(orders, why);
}

void orders_carry_out(struct orders *orders, const struct core_action *action,
	time_ms now, char *why)
{
	enum core_action_type type = action->type;

	/* The driver's errors are ignored: a silent device's pad is unknown. */
	why[0] = '\0';
	if (type == ACTION_SAVE)
		save_journal(orders, why);
	else if (type == ACTION_PREPARE)
		(void)driver_prepare(orders->driver, orders->device,
			action->pad, &action->movement);
	else if (type == ACTION_MOVE)
		(void)orders_submit(
			orders, action->pad, &action->movement, now, why);
	else if (type == ACTION_ABORT)
		(void)orders_abort(orders, action->pad, now);
	else if (type == ACTION_BAR && orders->driver->bar != NULL)
		orders->driver->bar(
			orders->device, action->pad, action->code != 0);
	else if (type == ACTION_CLOSE)
		(void)orders->driver->close(orders->device, action->pad);
}
