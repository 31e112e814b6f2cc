/* sim/flights/sky_mail.c -- carries the sky's transactions, and answers the
 * questions that all of its parties have. */
#include "sky_mail.h"

#include <string.h>

#include "base/check.h"
#include "contract/invariants.h"
#include "sky.h"
#include "sim/world.h"

size_t sky_random(struct sky *sky, size_t bound)
{
	return (size_t)random_below(&sky->random, bound);
}

bool sky_chance(struct sky *sky, unsigned permille)
{
	return random_chance(&sky->random, permille);
}

time_ms sky_later(struct sky *sky, time_ms low, time_ms high)
{
	time_ms tenth = sky->pace_ms / 10;
	return sky->now + low * tenth +
	       (time_ms)sky_random(sky, (size_t)((high - low) * tenth + 1));
}

/* ---- transactions on their way ---- */

/* A transaction for which there is no room is lost. */
void sky_post(struct sky *sky, const struct sky_letter *letter, time_ms due)
{
	if (sky->letter_count == SKY_LETTERS_MAX)
		return;
	sky->letters[sky->letter_count] = *letter;
	sky->letters[sky->letter_count++].due = due;
}

static bool is_report(enum op_number kind)
{
	return kind == OP_DEPARTED || kind == OP_LANDED || kind == OP_VACATED ||
	       kind == OP_STAYED || kind == OP_UNUSED;
}

/* A report can take longer than the flight, and overtake another one. */
static time_ms report_due(struct sky *sky)
{
	if (sky_chance(sky, 600))
		return sky->now;
	return sky_later(sky, 1, sky_chance(sky, 700) ? 100 : 900);
}

void sky_send(struct sky *sky, const struct sky_letter *letter)
{
	for (size_t i = 0; i < letter->count; i++)
		CHECK(letter->ops[i].size > 0);

	if (!is_report(letter->ops[0].kind)) {
		sky_post(sky, letter,
			sky_chance(sky, 100) ? sky_later(sky, 0, 3) : sky->now);
		return;
	}
	if (sky_chance(sky, 880))
		sky_post(sky, letter, report_due(sky));
	if (sky_chance(sky, 150))
		sky_post(sky, letter, report_due(sky));
}

bool sky_take(struct sky *sky, struct sky_letter *out)
{
	for (;;) {
		struct sky_letter *first = NULL;
		for (size_t i = 0; i < sky->letter_count; i++) {
			if (!first || sky->letters[i].due < first->due)
				first = &sky->letters[i];
		}
		if (!first || first->due > sky->now)
			return false;

		*out = *first;
		*first = sky->letters[--sky->letter_count];
		if (sky->now < (out->is_of_station ? out->valid_until
						   : out->due + SKY_VALID_MS))
			return true;
	}
}

bool sky_has_station_mail(const struct sky *sky)
{
	for (size_t i = 0; i < sky->letter_count; i++) {
		if (sky->letters[i].is_of_station &&
			sky->letters[i].due <= sky->now)
			return true;
	}
	return false;
}

/* ---- ports, pads and reservations ---- */

struct view sky_port_name(const struct sky *sky, size_t port)
{
	return sky->setup->genesis->ports[port].name;
}

struct view sky_pad_name(const struct sky *sky, size_t port, size_t pad)
{
	return sky->setup->genesis->ports[port].pads[pad].name;
}

size_t sky_any_pad(struct sky *sky, size_t port)
{
	return sky_random(sky, sky->setup->genesis->ports[port].pads_count);
}

size_t sky_honest_port(struct sky *sky)
{
	return SIM_PORTS + sky_random(sky, ALL_PORTS - SIM_PORTS);
}

void sky_locate(const struct sky *sky, struct view port_name,
	struct view pad_name, size_t *port, size_t *pad)
{
	for (*port = 0; !view_equal(sky_port_name(sky, *port), port_name);
		++*port)
		CHECK(*port + 1 < ALL_PORTS);
	for (*pad = 0; !view_equal(sky_pad_name(sky, *port, *pad), pad_name);
		++*pad)
		CHECK(*pad + 1 < SKY_PADS);
}

const struct record_reservation *sky_any_record(struct sky *sky)
{
	if (sky->record_count == 0)
		return NULL;
	return &sky->records[sky_random(sky, sky->record_count)];
}

const struct sky_aircraft *sky_on_pad(
	const struct sky *sky, size_t port, size_t pad)
{
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		const struct sky_aircraft *one = &sky->aircraft[i];
		if (one->is_on_pad && one->port == port && one->pad == pad)
			return one;
	}
	return NULL;
}

/* One dock shares its approach, and the other one's port has buffers. */
bool sky_is_dock(const struct sky *sky, size_t port, size_t pad)
{
	return sky->is_day && pad == SKY_PADS - 1 &&
	       (port == SIM_PORTS || port == SIM_PORTS + 1);
}

uint64_t sky_buffers(const struct sky *sky, size_t port)
{
	const struct record_port *record = &sky->setup->genesis->ports[port];
	return record->before + record->after;
}

bool sky_is_of(const struct record_reservation *record,
	const struct sky_aircraft *aircraft)
{
	return view_equal(record->aircraft, view_text(aircraft->name));
}

bool sky_is_at(const struct sky *sky, const struct record_reservation *record,
	size_t port, size_t pad)
{
	return view_equal(record->port, sky_port_name(sky, port)) &&
	       view_equal(record->pad, sky_pad_name(sky, port, pad));
}

struct record_lock sky_lock(const struct sky *sky, size_t port, size_t pad)
{
	struct record_port record;

	state_port_at(sky->state, port, &record);
	return record.pads[pad].lock_count > 0 ? record.pads[pad].lock[0]
					       : (struct record_lock){0};
}

uint64_t sky_lock_for(const struct sky *sky, size_t port, size_t pad,
	const struct id *reservation)
{
	struct record_lock lock = sky_lock(sky, port, pad);

	return id_equal(&lock.reservation, reservation) ? lock.number : 0;
}

struct op_request_clearance sky_request(
	const struct record_reservation *record, uint64_t movement)
{
	return (struct op_request_clearance){record->id, movement, record->port,
		record->pad, record->version};
}

bool sky_is_stay(const struct record_reservation *record)
{
	return record->state == RESERVATION_OCCUPIED ||
	       record->state == RESERVATION_OVERSTAY ||
	       (record->flags & RECORD_ON_PAD) != 0;
}

/* ---- events ---- */

const char *sky_event_name(enum sky_event event)
{
	static const char *const names[] = {
#define X(name, word) word,
		SKY_EVENT_LIST(X)
#undef X
	};
	return names[event];
}

void sky_note(const struct sky *sky, const struct sky_aircraft *aircraft,
	const char *what)
{
	trace_remark(&sky->world->trace, "%.3f TRUTH %s %s",
		(double)(sky->now - sky->setup->start) / 1e3, aircraft->name,
		what);
}

void sky_count(struct sky *sky, const struct sky_aircraft *aircraft,
	enum sky_event event)
{
	if (!sky->is_day || sky->step)
		return;
	sky->world->totals.day_events[event]++;
	sky_note(sky, aircraft, sky_event_name(event));
}

/* ---- transactions and receipts ---- */

enum refusal sky_code_of(const struct receipt *receipt)
{
	return (enum refusal)(
		receipt->ops_count > 0 ? receipt->ops[0].code : receipt->code);
}

void sky_fill_body(struct tx *body, const struct sky_letter *letter)
{
	body->mode = TX_MODE_ALL;
	if (letter->is_of_station) {
		body->id = letter->id;
		body->valid_until = (uint64_t)letter->valid_until;
		body->mode = letter->mode;
	}

	body->ops_count = letter->count;
	for (size_t i = 0; i < letter->count; i++)
		body->ops[i] = (struct op){letter->ops[i].kind,
			view_of(letter->ops[i].body, letter->ops[i].size)};
}

const struct tx_view *sky_unsigned_tx(
	struct sky *sky, const struct sky_letter *letter)
{
	static uint8_t bytes[TX_BYTES_MAX];
	static struct tx_view tx;

	sky->serial++;
	memset(&tx.body.id, 0, sizeof(tx.body.id));
	memset(&tx.hash, 0, sizeof(tx.hash));
	tx.body.wallet = letter->signer->key;
	tx.body.valid_until = (uint64_t)(state_time(sky->state) + SKY_VALID_MS);
	memcpy(tx.body.id.bytes, &sky->serial, sizeof(sky->serial));
	memcpy(tx.hash.bytes, &sky->serial, sizeof(sky->serial));
	sky_fill_body(&tx.body, letter);

	/* A station knows its transaction by the true hash. */
	if (letter->is_of_station)
		tx.hash = hash_bytes(view_of(
			bytes, tx_encode(bytes, sizeof(bytes), &tx.body)));
	return &tx;
}

enum refusal sky_try(struct sky *sky, const struct sky_letter *letter)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	const struct tx_view *tx = sky_unsigned_tx(sky, letter);
	arena_mark mark = arena_now(&sky->arena);
	struct receipt receipt;
	bool member_free = true;

	contract_execute(sky->state, tx,
		(uint16_t)(sky->serial % BLOCK_TXS_MAX), &member_free, &receipt,
		scratch, NULL);
	arena_rollback(&sky->arena, mark);
	return sky_code_of(&receipt);
}
