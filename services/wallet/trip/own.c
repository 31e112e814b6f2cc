/* wallet/trip/own.c -- tell the bookings of `fly --mavlink` from the desk's.
 *
 * Both have the same key, so the ledger cannot. The ids are kept in
 * KEY.SERIAL.booked, beside the key file. If that cannot be written, they count
 * as the desk's after a restart, which cancels less and never more.
 */
#include "trip.h"

#include <string.h>

static FILE *open_file(const struct trip *trip, const char *mode)
{
	char path[PERCH_PATH_MAX + PERCH_NAME_MAX + sizeof("..booked")];

	snprintf(path, sizeof(path), "%s.%s.booked",
		wallet_text(trip->wallet, "key"), trip->flight.aircraft);
	return fopen(path, mode);
}

void trip_load_own(struct trip *trip)
{
	FILE *file = open_file(trip, "rb");

	if (file == NULL)
		return;
	if (fread(trip->own, sizeof(trip->own), 1, file) != 1)
		memset(trip->own, 0, sizeof(trip->own));
	fclose(file);
}

void trip_add_own(struct trip *trip, const struct perch_id *id)
{
	memmove(trip->own + 1, trip->own, sizeof(trip->own) - sizeof(*id));
	trip->own[0] = *id;

	FILE *file = open_file(trip, "wb");
	if (file == NULL)
		return;
	fwrite(trip->own, sizeof(trip->own), 1, file);
	fclose(file);
}

bool trip_is_own(const struct trip *trip, const struct perch_id *id)
{
	for (size_t i = 0; i < sizeof(trip->own) / sizeof(*id); i++) {
		if (memcmp(&trip->own[i], id, sizeof(*id)) == 0)
			return true;
	}
	return false;
}
