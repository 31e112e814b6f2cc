/* sim/flights/sky_block.c -- executes, traces and checks the blocks of a sky.
 */
#include "sky_block.h"

#include <inttypes.h>

#include "sim/apron/story.h"
#include "lab/world/world.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sky_people.h"
#include "sky_price.h"

static struct sky_changes changes_since(
	const struct sky *sky, struct transitions_mark mark)
{
	const struct transitions *all = sky->apron.transitions;

	return (struct sky_changes){all->items + mark.count,
		all->dues + mark.due_count, all->count - mark.count,
		all->due_count - mark.due_count};
}

static double seconds_of(const struct sky *sky, uint64_t time)
{
	return time == 0 ? 0
			 : (double)((time_ms)time - sky->apron.began_at) / 1e3;
}

static void trace_changes(
	const struct sky *sky, const struct sky_changes *changes)
{
	for (size_t i = 0; sky->world->trace.out && i < changes->count; i++) {
		const struct record_reservation *at = &changes->items[i].record;
		story_trace(&sky->apron, NULL,
			"  %02x%02x%02x %.*s at %.*s %.*s, movement %" PRIu64
			", %.0f to %.0f: state %d -> %d, flags %" PRIu64
			", until %.0f",
			at->id.bytes[0], at->id.bytes[1], at->id.bytes[2],
			(int)at->aircraft.size, (const char *)at->aircraft.data,
			(int)at->port.size, (const char *)at->port.data,
			(int)at->pad.size, (const char *)at->pad.data,
			at->movement, seconds_of(sky, at->start),
			seconds_of(sky, at->end), changes->items[i].from,
			changes->items[i].to, at->flags,
			seconds_of(sky, at->until));
	}
}

/* The story has the transactions of the honest parties already. */
static void trace_tx(const struct sky *sky, const struct apron_letter *letter,
	const struct tx *tx)
{
	enum refusal code = sky_code_of(&sky->receipt);
	const struct op_kind *kind = op_find(tx->ops[0].kind);
	struct record_party party;

	trace_bytes(&sky->world->trace, &code, sizeof(code));
	if (sky->options.trace && letter->by == BY_OTHER &&
		state_party(sky->apron.state, &tx->wallet, &party))
		story_trace(&sky->apron, NULL,
			"ledger: `%s` of %.*s has code %d",
			kind ? kind->name : "?", (int)party.name.size,
			(const char *)party.name.data, code);
}

void sky_begin_block(struct sky *sky, time_ms time)
{
	ledger_begin_block(&sky->apron, time);

	struct sky_changes changes =
		changes_since(sky, (struct transitions_mark){0});
	trace_changes(sky, &changes);
	sky_read_lines(sky, &changes);
}

enum refusal sky_execute_tx(struct sky *sky, const struct apron_letter *letter,
	const struct tx_view *tx)
{
	struct transitions_mark mark = transitions_now(sky->apron.transitions);

	sky_expect(sky, &tx->body);
	if (!ledger_execute(&sky->apron, &sky->receipt, letter, tx))
		return REFUSAL_REPLAY;

	struct sky_changes changes = changes_since(sky, mark);
	trace_tx(sky, letter, &tx->body);
	trace_changes(sky, &changes);
	sky_check_receipt(sky, &tx->body, &sky->receipt);
	sky_read_prices(sky, &tx->body, &sky->receipt, &changes);
	sky_count_changes(sky, &changes);
	return sky_code_of(&sky->receipt);
}

enum refusal sky_execute_letter(struct sky *sky, struct apron_letter *letter)
{
	struct tx_view tx;

	sky_sign_prices(sky, letter);
	station_tx_open(&tx, &letter->tx);
	return sky_execute_tx(sky, letter, &tx);
}

static void read_records(struct sky *sky)
{
	uint32_t cursor = 0;

	sky->record_count = 0;
	while (sky->record_count < SKY_RECORDS_MAX &&
		state_reservation_next(sky->apron.state, &cursor,
			&sky->records[sky->record_count]))
		sky->record_count++;
}

void sky_end_block(struct sky *sky)
{
	const struct sim_archive *archive = sky->apron.archive;

	ledger_end_block(&sky->apron);
	if (archive->blocks[archive->height].ports != 0)
		read_records(sky);
	sky_check(sky);
	sky_close_accounts(sky);
}

void sky_execute(struct sky *sky, struct apron_letter *letter)
{
	if (sky->world->result != RESULT_PASSED)
		return;

	sky_begin_block(sky, ++sky->apron.now);
	sky_execute_letter(sky, letter);
	sky_end_block(sky);
}

void sky_wait(struct sky *sky, time_ms until)
{
	struct apron *apron = &sky->apron;

	while (apron->now < until && sky->world->result == RESULT_PASSED) {
		time_ms due = earlier_of(state_block_due(apron->state), until);

		apron->now = latest(due, apron->now + 1);
		sky_begin_block(sky, apron->now);
		sky_end_block(sky);
	}
}
