/* sim/flights/sky_mail.c -- see sky_mail.h. */
#include "sky_mail.h"

#include "base/check.h"

/* ---- transactions ---- */

struct apron_letter sky_letter(struct sky *sky, const struct key *signer)
{
	return ledger_by_other(&sky->apron, signer);
}

static bool is_report(enum op_number kind)
{
	return kind == OP_DEPARTED || kind == OP_LANDED || kind == OP_VACATED ||
	       kind == OP_STAYED || kind == OP_UNUSED;
}

/* A report can take longer than the flight, and overtake another one. It is
 * signed only then. */
static void post_report(struct sky *sky, const struct apron_letter *report)
{
	struct apron *apron = &sky->apron;
	struct apron_letter letter = *report;

	letter.tx.id = sky_letter(sky, &report->tx.wallet).tx.id;
	letter.due = apron->now;
	if (apron_chance(apron, 40))
		letter.due = apron_later(
			apron, 5, apron_chance(apron, 70) ? 180 : 1800);
	letter.tx.valid_until = letter.due + MINUTE_MS;
	ledger_post(apron, &letter);
}

void sky_send(struct sky *sky, const struct apron_letter *letter)
{
	if (!is_report(letter->tx.ops[0].kind)) {
		ledger_send(&sky->apron, letter);
		return;
	}
	if (apron_chance(&sky->apron, 88))
		post_report(sky, letter);
	if (apron_chance(&sky->apron, 15))
		post_report(sky, letter);
}

enum refusal sky_try(struct sky *sky, const struct apron_letter *letter)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	struct apron *apron = &sky->apron;
	arena_mark mark = arena_now(&apron->arena);
	struct receipt receipt;
	struct tx_view tx;
	bool member_free = true;

	/* A cluster's time can be far from the true one. */
	station_tx_open(&tx, &letter->tx);
	tx.body.valid_until = (uint64_t)(state_time(apron->state) + MINUTE_MS);
	contract_execute(
		apron->state, &tx, 0, &member_free, &receipt, scratch, NULL);
	arena_rollback(&apron->arena, mark);
	return sky_code_of(&receipt);
}

enum refusal sky_code_of(const struct receipt *receipt)
{
	return (enum refusal)(
		receipt->ops_count > 0 ? receipt->ops[0].code : receipt->code);
}

/* ---- ports, pads and reservations ---- */

/* Only the honest companies get new keys. Company i owns aircraft i. */
const struct key *sky_present_key(
	const struct sky *sky, const struct key *first)
{
	for (size_t i = 0; i < PILOTS; i++) {
		if (key_equal(first, &sky->setup->pilots[i].key))
			return &sky->apron.aircraft[i].company;
	}
	return first;
}

size_t sky_random(struct sky *sky, size_t bound)
{
	return (size_t)random_below(&sky->apron.random, bound);
}

struct view sky_port_name(const struct sky *sky, size_t port)
{
	return sky->setup->genesis->ports[port].name;
}

struct view sky_any_pad(struct sky *sky, size_t port)
{
	const struct record_port *record = &sky->setup->genesis->ports[port];

	return record->pads[sky_random(sky, record->pads_count)].name;
}

size_t sky_port_number(const struct sky *sky, struct view name)
{
	uint32_t number;
	bool is_found = state_port_number(sky->apron.state, name, &number);

	CHECK(is_found);
	return number;
}

struct record_pad sky_read_pad(
	const struct sky *sky, struct view port, struct view pad)
{
	struct record_port record;
	size_t i = 0;

	state_port_at(sky->apron.state, sky_port_number(sky, port), &record);
	for (; !view_equal(record.pads[i].name, pad); i++)
		CHECK(i + 1 < record.pads_count);
	return record.pads[i];
}

const struct record_reservation *sky_any_record(struct sky *sky)
{
	if (sky->record_count == 0)
		return NULL;
	return &sky->records[sky_random(sky, sky->record_count)];
}

bool sky_is_of(const struct record_reservation *record,
	const struct apron_aircraft *aircraft)
{
	return view_equal(record->aircraft, view_text(aircraft->name));
}

bool sky_is_stay(const struct record_reservation *record)
{
	return record->state == RESERVATION_OCCUPIED ||
	       record->state == RESERVATION_OVERSTAY ||
	       (record->flags & RECORD_ON_PAD) != 0;
}
