/* port/duty/tenure.c -- see tenure.h. */
#include "tenure.h"

#include <string.h>

#include "port/view/port_clock.h"

/* A dead controller's last heartbeat may still have been on its way. */
enum { DELAY_MS = 2000 };

/* The recent answers. */
struct tenure_tally {
	size_t all, granted, renewed, free; /* weights */
	unsigned grants, refused, opposed, serving, overdue, standby, second;
	time_ms other_at;
};

static bool is_recent(const struct tenure_vote *vote, time_ms now)
{
	return now - vote->answer.sent_at < TENURE_MS;
}

static void store(struct tenure *self, const struct port_lease_answer *answer,
	time_ms now)
{
	size_t i = 0;

	while (i < self->count &&
		memcmp(&self->votes[i].answer.node, &answer->node,
			sizeof(answer->node)) != 0)
		i++;
	if (i == PERCH_NODES_MAX ||
		(i < self->count &&
			answer->sent_at < self->votes[i].answer.sent_at))
		return;

	self->count += i == self->count;
	self->votes[i] = (struct tenure_vote){*answer, now};
	self->quorum = answer->quorum;
}

static void drop_old_votes(struct tenure *self, time_ms now)
{
	for (size_t i = self->count; i-- > 0;) {
		if (!is_recent(&self->votes[i], now))
			self->votes[i] = self->votes[--self->count];
	}
}

/* ---- the nodes' clocks ---- */

/* The node has read its clock between question and answer. Return the lowest
 * offset that this allows, or with `sign` -1, the negated highest one. */
static time_ms offset_of(const struct tenure_vote *vote, int sign)
{
	return sign *
	       (vote->answer.lease.time -
		       (sign > 0 ? vote->received_at : vote->answer.sent_at));
}

/* Return the highest such value that voters of this weight reach. They exist.
 */
static time_ms agreed_offset(const struct tenure *self, size_t needed, int sign)
{
	time_ms best = INT64_MIN;

	for (size_t i = 0; i < self->count; i++) {
		time_ms offset = offset_of(&self->votes[i], sign);
		size_t weight = 0;

		for (size_t k = 0; k < self->count; k++) {
			const struct tenure_vote *vote = &self->votes[k];

			if (offset_of(vote, sign) >= offset)
				weight += vote->answer.weight;
		}
		if (weight >= needed && offset > best)
			best = offset;
	}
	return best;
}

/* A port that has never reached a quorum takes the range of all the clocks that
 * it reaches. One of those is honest, so a liar can only widen the range. */
static void bound_clock(struct tenure *self, struct port_clock *clock)
{
	size_t weight = 0;

	for (size_t i = 0; i < self->count; i++)
		weight += self->votes[i].answer.weight;
	if (weight >= self->quorum.weight) {
		weight = self->quorum.weight;
		self->had_quorum = true;
	} else if (self->had_quorum || self->count < 2) {
		return;
	}

	port_clock_bound(clock, agreed_offset(self, weight, 1),
		-agreed_offset(self, weight, -1));
}

/* ---- the lease ---- */

static bool is_grant(const struct tenure *self, const struct tenure_vote *vote)
{
	return self->claims_since != 0 &&
	       vote->answer.sent_at >= self->claims_since &&
	       vote->answer.lease.holder == HOLDER_SENDER;
}

static void count_other(struct tenure_tally *tally, const struct tenure *self,
	const struct tenure_vote *vote, time_ms now)
{
	const struct perch_lease *lease = &vote->answer.lease;
	time_ms latest = vote->received_at - lease->other_age;
	time_ms earliest = vote->answer.sent_at - lease->other_age;

	if (lease->other_age < LEASE_NEVER_MS && latest > tally->other_at)
		tally->other_at = latest;
	if (lease->holder < HOLDER_OTHER)
		return;

	tally->opposed++;
	tally->serving += lease->holder == HOLDER_SERVING &&
			  earliest > self->answered_since + DELAY_MS;
	tally->overdue += !self->is_second || lease->holder != HOLDER_SERVING ||
			  now - latest >= LEASE_MS;
}

static struct tenure_tally count_votes(const struct tenure *self, time_ms now)
{
	struct tenure_tally tally = {.other_at = INT64_MIN};

	for (size_t i = 0; i < self->count; i++) {
		const struct tenure_vote *vote = &self->votes[i];
		const struct port_lease_answer *answer = &vote->answer;

		tally.granted += is_grant(self, vote) ? answer->weight : 0;
		tally.grants += is_grant(self, vote);
		tally.free += answer->lease.holder < HOLDER_OTHER
				      ? answer->weight
				      : 0;
		tally.all += answer->weight;
		tally.refused += answer->lease.holder == HOLDER_NOBODY &&
				 self->claims_since != 0 &&
				 answer->sent_at >= self->claims_since;
		if (now - vote->received_at <
			LEASE_HEARTBEAT_MS + TENURE_RETRY_MS)
			tally.renewed += answer->weight;
		/* A node that grants nothing may mean this controller itself.
		 */
		if (answer->lease.holder == HOLDER_SENDER) {
			tally.standby += answer->lease.standby != 0;
			tally.second += answer->lease.second != 0;
		}
		count_other(&tally, self, vote, now);
	}
	return tally;
}

/* Without any sign of another controller, a port need not reach more nodes than
 * it needs to read the ledger. But an honest one must grant the lease, or a
 * spare with any key would serve whenever the port is silent. */
static bool is_alone(const struct tenure *self,
	const struct tenure_tally *tally, time_ms now)
{
	if (self->is_standby || self->had_standby ||
		tally->grants < self->quorum.honest || tally->opposed > 0)
		return false;
	return self->is_held || tally->free >= self->quorum.weight ||
	       now - self->answered_since >= TENURE_ALONE_MS;
}

void tenure_update(const struct step *step, struct tenure *self,
	const struct port_event *event)
{
	time_ms now = step->now;

	if (event->type == PORT_LEASE)
		store(self, event->lease, now);
	if (event->type == PORT_LINK && !event->is_evaluator)
		self->has_new_link = true;
	drop_old_votes(self, now);
	if (self->count == 0 || self->count < self->quorum.honest) {
		self->answered_since = 0;
		self->is_held = self->is_opposed = self->is_refused = false;
		return;
	}

	if (self->answered_since == 0)
		self->answered_since = now;
	if (event->type == PORT_LEASE)
		bound_clock(self, step->clock);

	struct tenure_tally tally = count_votes(self, now);
	unsigned honest = self->quorum.honest;
	self->is_refused = tally.refused >= honest;
	self->has_standby = tally.standby >= honest;
	self->has_second = tally.second >= honest;
	self->had_standby |= self->has_standby;
	self->other_at = tally.other_at;

	self->is_held = tally.granted >= self->quorum.weight ||
			is_alone(self, &tally, now);
	self->is_opposed = !self->is_held && tally.opposed >= honest;
	self->is_second |= self->is_opposed && tally.serving >= honest;
}

/* ---- heartbeats ---- */

void tenure_resign(struct tenure *self, time_ms now)
{
	self->resigned_at = now;
	self->claims_since = 0;
	self->is_held = false;
}

static bool has_resigned(const struct tenure *self, time_ms within, time_ms now)
{
	return self->resigned_at != 0 && now - self->resigned_at < within;
}

/* A controller that cannot win a quorum gives its grants back, or two could
 * block each other for ever. */
static enum lease_claim choose_claim(const struct tenure *self,
	const struct tenure_tally *tally, enum readiness_state state,
	time_ms now)
{
	time_ms answered_ms =
		self->answered_since != 0 ? now - self->answered_since : 0;
	bool has_deferred = answered_ms >= TENURE_DEFER_MS;

	if (self->is_absent)
		return LEASE_DECLINES;
	if (self->is_held)
		return LEASE_SERVES;
	if (has_resigned(self, LEASE_MS, now) ||
		(self->is_second && state != READINESS_WAITING))
		return LEASE_DECLINES;
	/* Heartbeats get through seconds before the view is current again. A
	 * standby that was not cut off can serve at once, so it asks first. */
	if (self->has_left && self->is_standby && state == READINESS_LEDGER &&
		answered_ms < TENURE_DEFER_MS / 2)
		return LEASE_DECLINES;
	if (self->is_second && !(self->is_standby && has_deferred))
		return LEASE_DECLINES;
	return tally->opposed == 0 || tally->free >= self->quorum.weight
		       ? LEASE_ASKS
		       : LEASE_DECLINES;
}

/* Return the time from the last heartbeat to this one. Rivals take different
 * times, so that one of them is first. `wanted_ms`: the view's interval. */
static time_ms interval_of(const struct tenure *self,
	const struct tenure_tally *tally, const struct heartbeat *beat,
	time_ms wanted_ms)
{
	time_ms offset = self->is_held ? 0 : 2 * (time_ms)self->self.bytes[0];

	if (beat->state != self->sent.state ||
		beat->claim != self->sent.claim || wanted_ms < TENURE_GAP_MS)
		return TENURE_GAP_MS + offset;
	if (self->has_new_link || self->answered_since == 0 ||
		beat->claim == LEASE_ASKS ||
		(tally->renewed < self->quorum.weight &&
			tally->renewed < tally->all) ||
		(!self->is_held && tally->overdue >= self->quorum.honest))
		return TENURE_RETRY_MS + offset;
	return wanted_ms + offset < LEASE_HEARTBEAT_MS ? wanted_ms + offset
						       : LEASE_HEARTBEAT_MS;
}

bool tenure_send(const struct step *step, struct tenure *self,
	enum readiness_state state, time_ms wanted_at)
{
	struct tenure_tally tally = count_votes(self, step->now);
	struct heartbeat beat = {.controller = self->self,
		.sequence = (uint64_t)step->now,
		.state = state,
		.claim = choose_claim(self, &tally, state, step->now),
		.standby = self->is_standby};

	self->due_at = self->sent_at + interval_of(self, &tally, &beat,
					       wanted_at - self->sent_at);
	/* A node takes any further heartbeat for that of a second controller.
	 */
	if (self->is_absent && self->claims_since == 0)
		return false;
	if ((self->sent_at != 0 && step->now < self->due_at) ||
		step->now < self->paused_until ||
		has_resigned(self, TENURE_CLOSE_MS, step->now))
		return false;

	if (beat.claim == LEASE_DECLINES)
		self->claims_since = 0;
	else if (self->claims_since == 0)
		self->claims_since = step->now;
	beat.port = view_text(step->core->config.port);
	self->sent = beat;
	self->sent_at = step->now;
	self->due_at = step->now + TENURE_RETRY_MS;
	self->has_new_link = false;
	step_add(step, PORT_SEND_HEARTBEAT)->heartbeat = &self->sent;
	return true;
}
