/* sim/flights/sky_block.c -- executes, traces and checks the blocks of a sky.
 */
#include "sky_block.h"

#include <inttypes.h>

#include "contract/invariants.h"
#include "sky_check.h"
#include "sky_flight.h"
#include "sky_mail.h"
#include "sky_order.h"
#include "sky_price.h"
#include "sky_station.h"
#include "sim/world.h"

static struct transitions *new_transitions(const struct sky *sky)
{
	static struct transitions transitions;
	transitions.count = transitions.due_count = 0;
	return sky->world->trace.out || sky->is_day ? &transitions : NULL;
}

static double seconds_of(const struct sky *sky, uint64_t time)
{
	return time == 0 ? 0
			 : (double)((time_ms)time - sky->setup->start) / 1e3;
}

static void trace_transitions(
	const struct sky *sky, const struct transitions *transitions)
{
	for (size_t i = 0; sky->world->trace.out && i < transitions->count;
		i++) {
		const struct record_reservation *at =
			&transitions->items[i].record;
		trace_remark(&sky->world->trace,
			"  %02x%02x%02x %.*s at %.*s %.*s, movement %" PRIu64
			", %.0f to %.0f: state %d -> %d, flags %" PRIu64
			", until %.0f",
			at->id.bytes[0], at->id.bytes[1], at->id.bytes[2],
			(int)at->aircraft.size, (const char *)at->aircraft.data,
			(int)at->port.size, (const char *)at->port.data,
			(int)at->pad.size, (const char *)at->pad.data,
			at->movement, seconds_of(sky, at->start),
			seconds_of(sky, at->end), transitions->items[i].from,
			transitions->items[i].to, at->flags,
			seconds_of(sky, at->until));
	}
}

static void trace_tx(const struct sky *sky, const struct tx *tx,
	const struct receipt *receipt)
{
	struct sim_trace *trace = &sky->world->trace;
	enum refusal code = sky_code_of(receipt);
	struct record_party party;

	trace_bytes(trace, &code, sizeof(code));
	if (trace->out && state_party(sky->state, &tx->wallet, &party))
		trace_remark(trace, "%.3f %.*s: %s, code %d",
			seconds_of(sky, (uint64_t)state_time(sky->state)),
			(int)party.name.size, (const char *)party.name.data,
			op_find(tx->ops[0].kind)
				? op_find(tx->ops[0].kind)->name
				: "?",
			code);
}

enum refusal sky_execute_tx(
	struct sky *sky, const struct tx_view *tx, size_t index)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	struct transitions *transitions = new_transitions(sky);
	struct receipt receipt;
	bool member_free = true;

	sky_expect(sky, &tx->body);
	contract_execute(sky->state, tx, (uint16_t)index, &member_free,
		&receipt, scratch, transitions);

	if (sky->has_stations)
		archive_add_tx(&sky->archive, tx, &receipt);
	trace_tx(sky, &tx->body, &receipt);
	trace_transitions(sky, transitions);
	sky_check_receipt(sky, &tx->body, &receipt);
	sky_read_prices(sky, &tx->body, &receipt, transitions);
	sky_read_grants(sky, &tx->body, &receipt);
	sky_read_receipt(sky, &tx->body, &receipt);
	if (sky->is_day)
		sky_read_transitions(sky, transitions);
	sky->receipt = receipt;
	return sky_code_of(&receipt);
}

enum refusal sky_execute_letter(
	struct sky *sky, const struct sky_letter *letter)
{
	const struct tx_view *tx = sky_unsigned_tx(sky, letter);
	struct record_executed_tx executed;

	/* A builder leaves out what a controller has sent again. */
	if (letter->is_of_station &&
		state_executed_tx(
			sky->state, &tx->body.wallet, &tx->body.id, &executed))
		return REFUSAL_REPLAY;
	return sky_execute_tx(sky, tx, sky->serial % BLOCK_TXS_MAX);
}

void sky_begin_block(struct sky *sky, time_ms time)
{
	struct transitions *transitions = new_transitions(sky);

	arena_keep(&sky->arena, arena_now(&sky->arena));
	contract_begin(
		sky->state, state_height(sky->state) + 1, time, transitions);
	trace_transitions(sky, transitions);
	sky_read_lines(sky, transitions);
}

void sky_end_block(struct sky *sky)
{
	sky->record_count = 0;
	for (size_t port = 0; port < ALL_PORTS; port++) {
		uint64_t cursor = 0;
		while (sky->record_count < SKY_RECORDS_MAX &&
			state_timetable_next(sky->state, port, 0, &cursor,
				&sky->records[sky->record_count]))
			sky->record_count++;
	}
	sky_check(sky);
	sky_close_accounts(sky);
	sky_publish_block(sky);
}

void sky_execute(struct sky *sky, struct sky_letter *letter)
{
	if (sky->world->result != RESULT_PASSED)
		return;

	sky_begin_block(sky, ++sky->now);
	sky_sign_prices(sky, letter);
	sky_execute_letter(sky, letter);
	sky_end_block(sky);
}

void sky_wait(struct sky *sky, time_ms until)
{
	while (sky->now < until && sky->world->result == RESULT_PASSED) {
		time_ms due = state_block_due(sky->state);
		sky->now = due <= sky->now ? sky->now + 1
			   : due < until   ? due
					   : until;
		sky_begin_block(sky, sky->now);
		sky_end_block(sky);
	}
}
