/* wallet/locks.c -- see locks.h. */
#include "locks.h"

#include <stdio.h>
#include <string.h>

#include "client/history.h"
#include "plan/locked.h"
#include "service/output.h"
#include "values.h"

int lock_read(struct wallet *wallet, struct perch_lock *out, const char *port,
	const char *pad)
{
	struct perch_event event;
	uint64_t request;

	if (perch_timetable(wallet->client, port, perch_now(), &request) !=
		PERCH_OK)
		wallet_refuse_values(wallet, "PORT/PAD");
	if (!wallet_wait(wallet, request, &event))
		return EXIT_UNKNOWN;
	if (event.type != PERCH_EVENT_TIMETABLE)
		return wallet_print_failure(wallet, &event);

	const struct perch_pad *found =
		port_pad_named(&event.timetable->port, pad);
	if (found == NULL)
		return wallet_print_not_found(wallet,
			"this port has no such pad; see `perch-wallet "
			"inquire`");
	*out = found->lock_count > 0 ? found->lock[0] : (struct perch_lock){0};
	return EXIT_GRANTED;
}

bool lock_belongs_to(const struct perch_lock *lock,
	const struct perch_reservation *reservation, unsigned movement)
{
	return lock->number != 0 && lock->movement == movement &&
	       memcmp(&lock->reservation, &reservation->id,
		       sizeof(reservation->id)) == 0;
}

/* ---- printing ---- */

static const char *state_format(const struct perch_lock *lock)
{
	if (locked_is_overdue(lock, perch_now()))
		return N_("the clearance ended at %s, and the port's report is "
			  "overdue; the staff must look at the pad");
	return lock->withdrawn == 0
		       ? N_("it is cleared until %s")
		       : N_("its clearance ended at %s, but the aircraft may "
			    "still be moving");
}

const char *lock_text(const struct wallet *wallet, char out[LOCK_TEXT_SIZE],
	const char *port, const struct perch_pad *pad)
{
	const struct perch_lock *lock = pad->lock;
	char when[64];

	snprintf(out, LOCK_TEXT_SIZE,
		wallet_localize(
			wallet, lock->movement == PERCH_DEPARTURE
					? N_("lock %u: %s/%s is locked for the "
					     "take-off of %s: ")
					: N_("lock %u: %s/%s is locked for the "
					     "landing of %s: ")),
		lock->number, port, pad->name, lock->aircraft);

	size_t used = strlen(out);
	snprintf(out + used, LOCK_TEXT_SIZE - used,
		wallet_localize(wallet, state_format(lock)),
		wallet_format_time(when,
			lock->withdrawn != 0 ? lock->withdrawn : lock->until));
	return out;
}

static void put_lock(struct json *json, const struct perch_pad *pad)
{
	const struct perch_lock *lock = pad->lock;

	json_object(json, NULL);
	json_number(json, "number", lock->number);
	json_text(json, "pad", pad->name);
	json_text(json, "group", pad->group);
	json_hex(json, "reservation",
		view_of(&lock->reservation, sizeof(lock->reservation)));
	json_text(json, "aircraft", lock->aircraft);
	json_text(json, "movement",
		lock->movement == PERCH_DEPARTURE ? "departure" : "arrival");
	json_number(json, "from", lock->from);
	json_number(json, "until", lock->until);
	json_number(json, "withdrawn", lock->withdrawn);
	json_end(json);
}

void locks_print(const struct wallet *wallet, struct json *json,
	const struct perch_port *port, const char *only)
{
	const struct perch_pad *wanted = port_pad_named(port, only);
	char text[LOCK_TEXT_SIZE];

	json_array(json, "locks");
	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		if (pad->lock_count == 0 ||
			(wanted != NULL &&
				strcmp(pad->group, wanted->group) != 0))
			continue;
		put_lock(json, pad);
		if (!wallet->json)
			output_line("  %s",
				lock_text(wallet, text, port->name, pad));
	}
	json_end(json);
}
