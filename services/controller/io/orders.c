/* controller/io/orders.c -- see orders.h.
 *
 * The file holds the open orders and a hash over them. Each change is written
 * to a new file, which replaces the old one when it is durable. So a power cut
 * leaves one complete file, the old or the new one.
 */
#include "orders.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/format.h"
#include "crypto/crypto.h"

#define NAME "perch-orders "
static const char magic[16] = NAME "2\n";

struct image {
	char magic[16];
	struct interlock_record record;
	struct hash hash; /* hash of the members above */
};

static struct hash hash_of(const struct image *image)
{
	return hash_bytes(view_of(image, offsetof(struct image, hash)));
}

/* ---- reading the file of orders ---- */

static bool is_name(const char name[DRIVER_NAME_SIZE])
{
	return memchr(name, '\0', DRIVER_NAME_SIZE) != NULL;
}

static bool is_whole(const struct image *image)
{
	const struct interlock_record *record = &image->record;
	struct hash hash = hash_of(image);

	if (memcmp(image->magic, magic, sizeof(magic)) != 0 ||
		!hash_equal(&hash, &image->hash) ||
		record->count > INTERLOCK_ORDERS_MAX)
		return false;
	for (size_t i = 0; i < record->count; i++) {
		if (!is_name(record->orders[i].pad) ||
			!is_name(record->orders[i].movement.aircraft))
			return false;
	}
	return true;
}

/* Return the version of a file that ends with its hash; 0: it is damaged. */
static unsigned version_of(struct view file)
{
	if (file.size < sizeof(magic) + HASH_SIZE)
		return 0;
	size_t size = file.size - HASH_SIZE;
	struct hash hash = hash_bytes(view_of(file.data, size));

	return memcmp(&hash, file.data + size, HASH_SIZE) == 0
		       ? (unsigned)(file.data[strlen(NAME)] - '0')
		       : 0;
}

/* Load the orders. The buffer is one byte too long, to detect a longer file. */
static enum err load(struct orders *orders, char *why)
{
	union {
		struct image image;
		uint8_t bytes[sizeof(struct image) + 1];
	} file = {0};
	int fd = openat(orders->directory.fd, "orders", O_RDONLY | O_CLOEXEC);
	ssize_t got;

	if (fd < 0 && errno == ENOENT)
		return ERR_OK; /* no file: nothing was ever ordered */
	got = fd < 0 ? -1 : read(fd, file.bytes, sizeof(file.bytes));
	if (got < 0)
		snprintf(why, ORDERS_WHY,
			"%s cannot be read (%s), so the controller cannot tell "
			"which aircraft are cleared; make it readable",
			orders->path, strerror(errno));
	if (fd >= 0)
		close(fd);
	if (got < 0)
		return ERR_IO;
	if (got == (ssize_t)sizeof(struct image) && is_whole(&file.image)) {
		orders->saved.record = file.image.record;
		return ERR_OK;
	}

	unsigned version = version_of(view_of(file.bytes, (size_t)got));
	if (version != 0 && memcmp(file.bytes, magic, sizeof(magic)) != 0) {
		snprintf(why, ORDERS_WHY,
			"%s %s, when nothing moves on any pad of this port",
			orders->path, FORMAT_REFUSAL);
		return ERR_VERSION;
	}

	snprintf(why, ORDERS_WHY,
		"%s is damaged, so the controller cannot tell which aircraft "
		"are cleared; check on site that nothing moves on any pad of "
		"this port, then remove that file and start again",
		orders->path);
	return ERR_DAMAGED;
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
				"another controller of %s runs, and keeps its "
				"orders in %s; stop that one first",
				port, folder);
		else
			snprintf(why, ORDERS_WHY,
				"%s; orders are kept there: name a folder that "
				"can be written to (--data)",
				cause);
		return err;
	}
	snprintf(orders->path, sizeof(orders->path), "%.250s/%s/orders", folder,
		subfolder);
	err = load(orders, why);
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
	if (saved != &orders->saved)
		orders->saved = *saved;
}

void orders_close(struct orders *orders)
{
	directory_unlock(&orders->directory);
}

/* ---- writing the file of orders ---- */

static bool write_new(int directory, const struct image *image)
{
	int fd = openat(directory, "orders.new",
		O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	bool good;

	if (fd < 0)
		return false;
	errno = ENOSPC; /* a short write sets no errno */
	good = write(fd, image, sizeof(*image)) == (ssize_t)sizeof(*image) &&
	       fsync(fd) == 0;
	return close(fd) == 0 && good;
}

static bool save(struct orders *orders)
{
	struct image image;
	int directory = orders->directory.fd;

	orders->saved.record = orders->interlock.record;
	if (directory < 0)
		return true;
	memset(&image, 0, sizeof(image));
	memcpy(image.magic, magic, sizeof(magic));
	image.record = orders->interlock.record;
	image.hash = hash_of(&image);
	orders->is_unsaved =
		!write_new(directory, &image) ||
		renameat(directory, "orders.new", directory, "orders") != 0 ||
		fsync(directory) != 0;
	return !orders->is_unsaved;
}

static enum err disk_error(const struct orders *orders, char *why)
{
	snprintf(why, ORDERS_WHY,
		"%s cannot be written (%s), and no aircraft may move until its "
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
	if (!interlock_order(interlock, pad, movement, now, &is_new)) {
		const char *other = interlock_find_blocking(
			interlock, pad, movement->aircraft);

		snprintf(why, ORDERS_WHY, "pad %s is not given to %s: %s %s",
			interlock->pads[pad].name, movement->aircraft,
			other == NULL ? "it was not measured empty"
				      : "first wait for",
			other == NULL ? "" : other);
		return ERR_BUSY;
	}
	if ((is_new || orders->is_unsaved) && !save(orders))
		return disk_error(orders, why);
	orders->must_abort[pad] = false;
	return (movement->is_arrival ? orders->driver->clear_arrival
				     : orders->driver->clear_departure)(
		orders->device, pad, movement);
}

enum err orders_abort(struct orders *orders, size_t pad, time_ms now)
{
	enum err err = orders->driver->abort(orders->device, pad);

	orders->must_abort[pad] =
		err != ERR_OK && interlock_may_depart(&orders->interlock, pad);
	if (err == ERR_OK)
		interlock_aborted(&orders->interlock, pad, now);
	return err;
}

/* If a measurement ends an order, abort the order on the device, too: the order
 * was possibly sent again after the device had carried it out. If the file
 * cannot be written, the old order only blocks the pads for longer after a
 * restart. Keep a flight in the file until the ledger has it (orders_save):
 * after a restart, perhaps nothing else shows how the aircraft came or left. */
void orders_measured(
	struct orders *orders, size_t pad, const struct pad_state *state)
{
	enum interlock_end end =
		interlock_measured(&orders->interlock, pad, state);

	if (end != INTERLOCK_GOES_ON ||
		(orders->must_abort[pad] && state->is != PAD_UNKNOWN))
		(void)orders_abort(orders, pad, state->measured);
	if (end == INTERLOCK_GOES_ON)
		return;
	if (end == INTERLOCK_EXPIRED || !state->by_air)
		(void)save(orders);
}

void orders_save(struct orders *orders)
{
	(void)save(orders);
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
	enum core_tx_kind kind = action->tx.kind;

	/* The driver's errors are ignored: a silent device's pad is unknown. */
	why[0] = '\0';
	if (type == ACTION_SAVE)
		orders->saved.journal = orders->journal;
	else if (type == ACTION_PREPARE)
		(void)driver_prepare(orders->driver, orders->device,
			action->pad, &action->movement);
	else if (type == ACTION_MOVE)
		(void)orders_submit(
			orders, action->pad, &action->movement, now, why);
	else if (type == ACTION_ABORT)
		(void)orders_abort(orders, action->pad, now);
	else if (type == ACTION_CLOSE)
		(void)orders->driver->close(orders->device, action->pad);
	else if (type == ACTION_SHORTEN) {
		interlock_shorten(&orders->interlock, action->pad,
			action->movement.until);
		orders_save(orders);
	} else if (type == ACTION_DONE &&
		   (kind == CORE_TX_DEPARTED || kind == CORE_TX_LANDED ||
			   kind == CORE_TX_VACATED))
		orders_save(orders);
}
