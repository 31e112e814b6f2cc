/* controller/view/coverage.c -- see coverage.h. */
#include "coverage.h"

#include "controller/core/operations.h"
#include "freshness.h"
#include "port_clock.h"
#include "view.h"

/* Return the height that must be covered before a head counts. With a feed, a
 * timetable stands in for the newest blocks: the feed is silent about those of
 * other ports. */
static uint64_t needed_for(const struct coverage *self, uint64_t head)
{
	return self->feed == FEED_STALLED ? head : self->needed;
}

bool coverage_suffices(const struct coverage *self, uint64_t height)
{
	return self->feed != FEED_OFF &&
	       self->covered.height >= needed_for(self, height);
}

static void cover(const struct step *step, const struct port_block *block)
{
	struct coverage *self = &step->view->coverage;

	if (block->height <= self->covered.height)
		return;
	self->covered = *block;
	if (block->height >= self->gap_height)
		self->gap_height = 0;
	step_to_core(step, (struct core_event){.type = CORE_COVERED,
				   .height = block->height});
}

/* The feed goes on from here, because nodes have none for old blocks. */
static void cover_without_feed(
	const struct step *step, const struct port_block *block)
{
	cover(step, block);
	if (step->view->coverage.feed != FEED_SERVED)
		step_add(step, PORT_SKIP_FEED)->block = *block;
}

static void start_feed(const struct step *step)
{
	struct port_action *action = step_add(step, PORT_START_FEED);
	time_ms proved = port_clock_proved(step->clock);

	action->block.height = step->view->coverage.covered.height + 1;
	action->time = proved > step->clock->now ? proved : step->clock->now;
}

static void follow(const struct step *step)
{
	struct coverage *self = &step->view->coverage;

	self->is_following = true;
	step_add(step, PORT_FOLLOW)->block = self->covered;
}

/* Give up the blocks up to this one. */
static void skip_to(const struct step *step, const struct port_block *block)
{
	struct coverage *self = &step->view->coverage;

	if (block->height <= self->covered.height)
		return;

	struct port_action *note = step_log(step, NOTE_SKIPPED);
	note->block = *block;
	note->count = (size_t)(block->height - self->covered.height);
	self->gap_height = 0;
	cover_without_feed(step, block);
	rules_read_again(step, block->height);
	if (self->is_following)
		follow(step);
}

void coverage_on_timetable(const struct step *step)
{
	struct coverage *self = &step->view->coverage;
	const struct port_block *proved = &step->view->reading.proved;

	if (self->feed == FEED_OFF) {
		self->feed = FEED_STARTING;
		if (self->resume_height == 0)
			self->resume_height = core_emergency_height(step->core);
		if (self->needed < proved->height)
			self->needed = proved->height;
		if (self->resume_height == 0 ||
			self->resume_height > proved->height)
			cover(step, proved);
		else
			cover(step, &(struct port_block){
					    .height = self->resume_height - 1});
		start_feed(step);
	} else if (self->is_following && self->stall == PERCH_ERR_NOT_FOUND) {
		skip_to(step, proved); /* the next block is deleted */
	}
}

void coverage_renew(struct coverage *self)
{
	self->head_at = 0;
}

void coverage_on_head(const struct step *step, uint64_t height)
{
	struct coverage *self = &step->view->coverage;
	bool was_cut_off = step->now - self->head_at > CORE_SYNCED_MS;

	/* The first timetable may be old. Only a new feed says at once how far
	 * it has come. */
	if (self->head_at == 0 && self->needed < height) {
		self->needed = height;
		if (self->feed != FEED_OFF && self->covered.height < height)
			start_feed(step);
	}

	self->head_at = step->now;
	if (self->feed == FEED_OFF)
		return;

	/* After an outage, the feed is the short way through the gap. A new one
	 * does not avoid the nodes that have failed meanwhile. */
	if (was_cut_off && self->feed == FEED_STALLED) {
		self->needed = height;
		start_feed(step);
	}

	if (was_cut_off || coverage_suffices(self, height))
		self->gap_height = 0;
	if (self->gap_height == 0 && !coverage_suffices(self, height)) {
		self->gap_height = needed_for(self, height);
		self->gap_at = step->now;
	}
	if (self->gap_height != 0 &&
		step->now - self->gap_at >= COVERAGE_GAP_MS)
		skip_to(step, &step->view->reading.proved);
}

/* ---- blocks ---- */

/* A block that one node alone has sent may be one that a restore has lost. It
 * can stop a movement, because that node may be the only honest one. */
static bool counts(const struct step *step, const struct port_event *event)
{
	if (step->view->coverage.feed == FEED_OFF || event->outcome->code != 0)
		return false;
	return !event->is_alone ||
	       (op_only_stops(event->op) &&
		       event->block.height <= step->view->newest);
}

/* Note whether an operation may be of a flight beyond the timetable. */
static void note_unlisted(
	const struct step *step, const struct port_event *event)
{
	struct coverage *self = &step->view->coverage;
	const struct known_flights *known = &step->view->reading.known;
	bool names_port = op_names_port(known, event->op, event->outcome);
	bool is_known = op_names_flight(known, event->op, event->outcome);

	self->names_port |= names_port || is_known;
	if (is_known || !op_may_fly(event->op))
		return;
	self->has_unlisted = true;
	if (names_port)
		reading_look_far(step, event->block.height);
}

/* An operation can come twice, and after those of later blocks. */
void coverage_on_op(const struct step *step, const struct port_event *event)
{
	const struct reading *reading = &step->view->reading;
	uint64_t height = event->block.height;

	if (!counts(step, event))
		return;
	if (!event->is_alone && !restore_accepts_block(step, &event->block))
		return;
	if (!event->is_alone)
		freshness_on_certified(step, &event->block);

	step_to_core(step, (struct core_event){.type = CORE_OP,
				   .height = height,
				   .as_of = event->block.time,
				   .signer = event->signer,
				   .op = event->op,
				   .outcome = event->outcome});
	rules_on_op(step, event);
	if (event->is_from_feed)
		note_unlisted(step, event);

	if (height > reading->proved.height &&
		op_concerns(&reading->known, !reading->is_outdated, event->op,
			event->outcome))
		reading_outdate(step);
}

/* A block of the feed concerns this port, but has the operations of others,
 * too. A take-off does not name its destination. So if nothing else in the
 * block explains it, a flight from beyond the timetable may have begun. */
static void on_feed_block(
	const struct step *step, const struct port_event *event)
{
	struct coverage *self = &step->view->coverage;

	freshness_stir(step);
	if (event->block.height > step->view->reading.proved.height)
		reading_outdate(step);
	if (event->is_alone)
		return;

	if (self->has_unlisted && !self->names_port)
		reading_look_far(step, event->block.height);
	if (!self->may_lie) /* each node sends its blocks in order */
		cover(step, &event->block);
}

static void on_followed(const struct step *step, const struct port_block *block)
{
	step->view->coverage.stall = PERCH_OK;
	cover_without_feed(step, block);
}

void coverage_on_block(const struct step *step, const struct port_event *event)
{
	struct coverage *self = &step->view->coverage;

	if (self->feed == FEED_OFF ||
		(!event->is_alone &&
			!restore_accepts_block(step, &event->block)))
		return;
	if (!event->is_alone)
		freshness_on_certified(step, &event->block);

	if (event->is_from_feed)
		on_feed_block(step, event);
	else
		on_followed(step, &event->block);
	self->names_port = self->has_unlisted = false;
}

/* ---- the feed and the stream of all blocks ---- */

void coverage_on_feed(const struct step *step, uint64_t height)
{
	if (step->view->coverage.feed != FEED_OFF)
		cover(step, &(struct port_block){.height = height});
}

void coverage_on_feed_state(const struct step *step, enum perch_err err)
{
	struct coverage *self = &step->view->coverage;
	uint64_t proved = step->view->reading.proved.height;

	freshness_stir(step);
	if (self->feed == FEED_OFF)
		return;
	self->feed = err == PERCH_OK ? FEED_SERVED : FEED_STALLED;
	if (err == PERCH_ERR_NOT_FOUND && proved > COVERAGE_GAP_BLOCKS)
		skip_to(step,
			&(struct port_block){proved - COVERAGE_GAP_BLOCKS});
}

void coverage_on_stall(const struct step *step, const struct port_event *event)
{
	struct coverage *self = &step->view->coverage;

	if (event->err == PERCH_ERR_RESTORED) {
		restore_begin_anew(step, 0);
		return;
	}

	if (event->err != self->stall)
		step_log(step, NOTE_STALLED)->text = event->text;
	self->stall = event->err;
	if (event->err == PERCH_ERR_NOT_FOUND)
		reading_outdate(step);
}

void coverage_ask(const struct step *step)
{
	struct coverage *self = &step->view->coverage;
	bool has_no_feed = self->feed == FEED_STALLED;

	if (has_no_feed && !self->is_following) {
		follow(step);
	} else if (!has_no_feed && self->is_following &&
		   self->covered.height >= self->needed) {
		self->is_following = false;
		step_add(step, PORT_UNFOLLOW);
	}
}
