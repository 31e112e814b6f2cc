/* port/view/port_clock.c -- see port_clock.h. */
#include "port_clock.h"

#include <stdlib.h>

void port_clock_start(struct port_clock *clock, struct clocks clocks)
{
	time_ms offset = clocks.wall - clocks.monotonic;

	*clock = (struct port_clock){.read = clocks,
		.now = clocks.wall,
		.offset = offset,
		.former_offset = offset,
		.disk_offset = -clocks.monotonic};
}

void port_clock_resume(struct port_clock *clock, time_ms seen)
{
	time_ms offset = seen - clock->read.monotonic;

	if (offset > clock->disk_offset)
		clock->disk_offset = offset;
}

static bool is_closer(const struct port_clock *clock, time_ms a, time_ms b)
{
	return llabs(a - clock->ledger_offset) <
	       llabs(b - clock->ledger_offset);
}

/* Choose the offset that is closest to the ledger's time: the present one, the
 * one before the last step, or that of a wall clock which has stepped. Before
 * the first block, follow the wall clock. */
static time_ms choose_offset(const struct port_clock *clock, time_ms wall)
{
	time_ms best = clock->offset;
	bool has_stepped = llabs(wall - best) > PORT_CLOCK_STEP_MS;

	if (clock->newest.height == 0)
		return has_stepped ? wall : best;
	if (is_closer(clock, clock->former_offset, best))
		best = clock->former_offset;
	return has_stepped && is_closer(clock, wall, best) ? wall : best;
}

void port_clock_bound(struct port_clock *clock, time_ms low, time_ms high)
{
	clock->is_bounded = true;
	clock->low = low;
	clock->high = high;

	/* The proved time counts on with the monotonic clock. If that clock
	 * runs fast, the proved time gets ever further ahead, until the core
	 * gives no more orders (may_begin). So pull it back to the nodes'
	 * clocks. */
	time_ms shown = clock->newest.time - clock->read.monotonic;
	if (clock->ledger_offset > high + PORT_CLOCK_NEAR_MS)
		clock->ledger_offset = shown > high ? shown : high;
	if (clock->disk_offset > high + PORT_CLOCK_NEAR_MS)
		clock->disk_offset = high;
}

static bool is_near_nodes(const struct port_clock *clock, time_ms offset)
{
	return !clock->is_bounded ||
	       (offset >= clock->low - PORT_CLOCK_NEAR_MS &&
		       offset <= clock->high + PORT_CLOCK_NEAR_MS);
}

static time_ms bounded_offset(const struct port_clock *clock, time_ms wall)
{
	const time_ms choices[] = {
		choose_offset(clock, wall), clock->offset, wall};

	for (size_t i = 0; i < sizeof(choices) / sizeof(choices[0]); i++) {
		if (is_near_nodes(clock, choices[i]))
			return choices[i];
	}
	return clock->offset < clock->low ? clock->low : clock->high;
}

time_ms port_clock_read(struct port_clock *clock, struct clocks clocks)
{
	time_ms offset = bounded_offset(clock, clocks.wall - clocks.monotonic);
	time_ms step = offset - clock->offset;

	if (step != 0)
		clock->former_offset = clock->offset;
	clock->offset = offset;
	clock->read = clocks;
	clock->now = clocks.monotonic + offset;
	return step;
}

void port_clock_on_block(
	struct port_clock *clock, const struct port_block *block)
{
	time_ms offset = block->time - clock->read.monotonic;

	if (block->time == 0 || block->height <= clock->newest.height)
		return;
	/* The ledger's time goes back only if the authority corrects it. */
	if (clock->newest.height == 0 || block->time < clock->newest.time ||
		offset > clock->ledger_offset)
		clock->ledger_offset = offset;
	clock->newest = *block;
}

void port_clock_forget(struct port_clock *clock)
{
	clock->newest = (struct port_block){0};
}

time_ms port_clock_proved(const struct port_clock *clock)
{
	bool has_block = clock->newest.height != 0 &&
			 clock->ledger_offset > clock->disk_offset;

	return clock->read.monotonic +
	       (has_block ? clock->ledger_offset : clock->disk_offset);
}

bool port_clock_differs(const struct port_clock *clock)
{
	return llabs(clock->read.wall - clock->now) > PORT_CLOCK_STEP_MS;
}
