/* sim/apron/phantom.c -- see phantom.h. */
#include "phantom.h"

#include "flyer.h"
#include "ledger.h"
#include "plan.h"
#include "story.h"

enum { LOOK_MS = 4 * SECOND_MS };

bool phantom_invent(struct apron *apron, struct apron_pad *pad)
{
	struct apron_port *port = pad->port;
	time_ms ends_at = apron_later(apron, 60, 300);
	bool has_booked = false;

	if (apron->options->has_rogues)
		return false;
	for (size_t i = APRON_REAL_AIRCRAFT; i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *phantom = &apron->aircraft[i];
		struct apron_pad *to =
			&port->pads[(pad->index + i) % port->pad_count];

		if (phantom->next_at != APRON_NEVER ||
			!plan_book_landing(apron, phantom, to))
			continue;
		story_add(apron, to, phantom,
			"%s is booked, but does not exist", phantom->name);
		phantom->record = (struct apron_record){0};
		phantom->is_in_emergency = false;
		phantom->tidy_at = ends_at;
		phantom->next_at = phantom->flight.lands_at + SECOND_MS;
		has_booked = true;
	}
	return has_booked;
}

static void claim_pad(struct apron *apron, struct apron_aircraft *phantom,
	const struct apron_booking *landing)
{
	struct op_request_clearance op = {landing->id, MOVEMENT_ARRIVAL,
		APRON_NAMES(landing->pad), landing->version};

	if (landing->nonce == 0) {
		LEDGER_SEND(apron, ledger_by_pilot(apron, phantom),
			OP_REQUEST_CLEARANCE, op_request_clearance, &op);
	} else if (!phantom->record.has_emergency) {
		flyer_declare(apron, phantom, landing->pad);
		apron_invite_trouble(apron, landing->pad, 50);
	}
}

/* The port's staff end the emergency, or the company gives up. */
static void end(struct apron *apron, struct apron_aircraft *phantom,
	const struct apron_booking *landing)
{
	if (landing != NULL && (landing->flags & RECORD_EMERGENCY) != 0 &&
		apron_chance(apron, 50)) {
		struct op_end_emergency op = {landing->id, landing->nonce};

		LEDGER_SEND(apron, ledger_by_staff(apron, landing->pad->port),
			OP_END_EMERGENCY, op_end_emergency, &op);
	} else if (plan_tidy(apron, phantom)) {
		phantom->next_at = APRON_NEVER;
	}
}

void phantom_step(struct apron *apron, struct apron_aircraft *phantom)
{
	const struct apron_booking *landing =
		ledger_find(apron, &phantom->flight.landing);

	phantom->next_at = apron->now + LOOK_MS;
	if (apron->now >= phantom->tidy_at)
		end(apron, phantom, landing);
	else if (landing != NULL)
		claim_pad(apron, phantom, landing);
}
