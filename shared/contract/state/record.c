/* contract/state/record.c -- converts between stored structs and records.
 *
 * Records are hashed, sent and saved in snapshots. Their views borrow from the
 * state.
 */
#include "contract/state/record.h"

#include "contract/state/doubt.h"
#include "contract/state/lock.h"
#include "contract/state/party.h"
#include "contract/state/restriction.h"
#include "contract/state/standing.h"
#include "contract/state/stored_terms.h"
#include "contract/state/timetable.h"

static uint64_t flags_of(const struct reservation *self)
{
	return self->flags | (self->overlaps ? RECORD_OVERLAPS : 0u) |
	       (self->seen ? RECORD_SEEN : 0u) |
	       (self->emergency ? RECORD_EMERGENCY : 0u) |
	       (self->insists ? RECORD_INSISTS : 0u) |
	       (self->unidentified ? RECORD_UNIDENTIFIED : 0u) |
	       (self->went_around ? RECORD_WENT_AROUND : 0u) |
	       (self->unbooked ? RECORD_UNBOOKED : 0u);
}

void record_of_reservation(const struct state *state,
	const struct reservation *reservation, struct record_reservation *out)
{
	const struct port *port = &state->ports[reservation->port];
	const struct party *party = state_party_at(state, reservation->party);
	const struct port *other = NULL;

	if (reservation->alternate_port != TABLE_NONE)
		other = &state->ports[reservation->alternate_port];
	*out = (struct record_reservation){
		.id = reservation->id,
		.port = name_view(&port->name),
		.pad = name_view(&port->pads[reservation->pad].name),
		.start = (uint64_t)reservation->start,
		.end = (uint64_t)reservation->end,
		.operator_key = party->key,
		.aircraft = reservation_aircraft(state, reservation),
		.state = reservation->state,
		.version = reservation->version,
		.pair = view_of(reservation->pair.bytes,
			reservation->paired ? ID_SIZE : 0),
		.movement = reservation->movement,
		.height = reservation->height,
		.place = reservation->place,
		.until = (uint64_t)reservation->until,
		.nonce = reservation->nonce,
		.asked = (uint64_t)reservation->asked,
		.tier = reservation->tier,
		.flags = flags_of(reservation),
		.commitment = reservation_commitment(state, reservation),
	};
	if (reservation->has_terms) {
		out->terms_count = 1;
		stored_terms_get(state, reservation_index(state, reservation),
			out->terms);
	}
	if (other != NULL) {
		const struct pad *pad =
			&other->pads[reservation->alternate_pad];
		out->alternate_port = name_view(&other->name);
		out->alternate_pad = name_view(&pad->name);
	}
}

void record_of_port(const struct port *port, struct record_port *out)
{
	out->name = name_view(&port->name);
	out->controller = port->controller;
	out->lead = (uint64_t)port->lead;
	out->before = (uint64_t)port->before;
	out->after = (uint64_t)port->after;
	out->duration = (uint64_t)port->duration;
	out->hold = (uint64_t)port->hold;
	out->no_show = (uint64_t)port->no_show;
	out->next_number = port->next_number;
	out->version = port->version;
	out->pads_count = port->pad_count;
	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad *pad = &port->pads[i];

		out->pads[i] = (struct record_pad){
			.name = name_view(&pad->name),
			.group = name_view(&port->groups[pad->group].name),
			.open = pad->open,
			.blocked = pad->blocked,
			.unusable = view_of(port->restrictions[i].unusable,
				pad->unusable_size),
			.unusable_until = (uint64_t)pad->unusable_until,
			.departing_until = (uint64_t)pad->departing_until,
			.incursions = pad->incursions,
			.position_count = pad->position.is_known,
			.position = {{pad->position.latitude,
				pad->position.longitude,
				pad->position.elevation}},
		};
		restrictions_record(port, (uint8_t)i, &out->pads[i]);
		lock_record(pad, &out->pads[i]);
		standing_record(port, (uint8_t)i, &out->pads[i]);
		doubts_record(port, (uint8_t)i, &out->pads[i]);
	}
}

void record_of_party(const struct party *party, struct record_party *out)
{
	*out = (struct record_party){
		.key = party->key,
		.name = name_view(&party->name),
		.role = party->role,
		.quota = party->quota,
		.live = party->live,
		.up = party->up,
		.tier = party->tier,
		.emergencies = party->emergencies,
	};
}

static struct view address_view(const struct address *address)
{
	return view_of(address->text, address->size);
}

void record_of_node(const struct contract_node *node, struct record_node *out)
{
	*out = (struct record_node){
		.key = node->key,
		.name = name_view(&node->name),
		.role = node->role,
		.request = address_view(&node->request),
		.publish = address_view(&node->publish),
		.peer = address_view(&node->peer),
	};
}

void record_of_executed_tx(const struct state *state,
	const struct executed_tx *executed, struct record_executed_tx *out)
{
	const struct sender *sender =
		table_at(&state->senders, executed->key.sender);

	*out = (struct record_executed_tx){
		.wallet = sender->wallet,
		.id = executed->key.id,
		.tx = executed->tx,
		.height = executed->place >> 16,
		.index = executed->place & UINT16_MAX,
		.valid_until = (uint64_t)executed->valid_until,
	};
}
