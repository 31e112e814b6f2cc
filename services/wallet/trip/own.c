/* wallet/trip/own.c -- tell the bookings of `fly --mavlink` from the desk's.
 *
 * Both have the same key, so the ledger cannot. The id of each transaction that
 * books is therefore saved in KEY.SERIAL.booked, beside the key file, before it
 * is sent: a block can take it after a time-out, or after a crash.
 */
#include "trip.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "contract/contract.h"

_Static_assert(sizeof(((struct trip *)0)->own) <= 512,
	"one sector is written as a whole");

static int open_file(const struct trip *trip, int flags)
{
	char path[PERCH_PATH_MAX + PERCH_NAME_MAX + sizeof("..booked")];

	snprintf(path, sizeof(path), "%s.%s.booked",
		wallet_text(trip->wallet, "key"), trip->flight.aircraft);
	return open(path, flags | O_CLOEXEC | O_NOFOLLOW, 0600);
}

void trip_load_own(struct trip *trip)
{
	int fd = open_file(trip, O_RDONLY);

	if (fd < 0)
		return;
	if (read(fd, trip->own, sizeof(trip->own)) != sizeof(trip->own))
		memset(trip->own, 0, sizeof(trip->own));
	close(fd);
}

int trip_save_own(const struct trip *trip)
{
	int fd = open_file(trip, O_WRONLY | O_CREAT);

	if (fd < 0)
		return errno;

	errno = ENOSPC; /* a short write sets none */
	bool is_saved =
		write(fd, trip->own, sizeof(trip->own)) == sizeof(trip->own) &&
		fsync(fd) == 0;
	int error = is_saved ? 0 : errno;
	close(fd);
	return error;
}

void trip_add_own(struct trip *trip, const struct perch_id *tx)
{
	if (!trip->is_last_own_void)
		memmove(trip->own + 1, trip->own,
			sizeof(trip->own) - sizeof(*tx));
	trip->own[0] = *tx;
	trip->is_last_own_void = true;
	(void)trip_save_own(trip);
}

void trip_keep_own(struct trip *trip)
{
	trip->is_last_own_void = false;
}

bool trip_is_own(const struct trip *trip, const struct perch_id *reservation)
{
	struct perch_key self = perch_self(trip->wallet->client);
	struct key wallet;
	struct id tx;

	memcpy(&wallet, &self, sizeof(wallet));
	for (size_t i = 0; i < TRIP_OWN_MAX; i++) {
		memcpy(&tx, &trip->own[i], sizeof(tx));
		for (size_t op = 0; op < QUOTES_MAX; op++) {
			struct id id = reservation_id_of(&wallet, &tx, op);

			if (memcmp(&id, reservation, sizeof(id)) == 0)
				return true;
		}
	}
	return false;
}
