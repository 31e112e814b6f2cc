/* sim/audit/queries.c -- "Who is trusted" and "On a metered link": the view is
 * current exactly when its answers prove that, and it asks only with a cause.
 */
#include "audit_state.h"

enum { SOON_MS = 100, SETTLE_MS = 10 * SECONDS, IDLE_MS = 30 * SECONDS };

static const struct port_action *find_note(
	const struct audit *audit, enum port_note note)
{
	for (size_t i = 0; i < audit->actions->count; i++) {
		const struct port_action *action = &audit->actions->items[i];

		if (action->type == PORT_LOG && action->note == note)
			return action;
	}
	return NULL;
}

bool audit_has_skipped(const struct audit *audit)
{
	return find_note(audit, NOTE_SKIPPED) != NULL;
}

static const struct audit_head *last_head(const struct audit_view *view)
{
	return &view->heads[(view->head_count - 1) % AUDIT_HEADS_MAX];
}

/* ---- events ---- */

/* Note that the timetable may lack a change, and does below this height. */
static void outdate(struct audit_view *view, uint64_t height)
{
	view->is_hinted = true;
	view->hinted_height = view->newest;
	raise_height(&view->owed_height, height);
}

static void on_certified(struct audit *audit, const struct port_block *block)
{
	struct audit_view *view = &audit->view;

	raise_height(&view->newest, block->height);
	if (block->height <= view->block_height)
		return;
	view->ledger_offset = later_time(
		view->block_height == 0 ? INT64_MIN : view->ledger_offset,
		block->time - audit->now);
	view->block_height = block->height;
}

static bool names_flight(
	const struct audit *audit, const struct port_event *event)
{
	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (same_id(&r->id, &event->op->reservation) ||
			(r->has_pair &&
				same_id(&r->pair, &event->op->reservation)) ||
			same_name(r->aircraft, event->op->aircraft) ||
			same_name(r->aircraft, event->outcome->aircraft))
			return true;
	}
	return false;
}

static void on_op(struct audit *audit, const struct port_event *event)
{
	struct audit_view *view = &audit->view;
	const char *port = audit->station->config.port;
	uint64_t height = event->block.height;
	unsigned kind = event->op->kind;
	bool is_here = same_name(event->op->port, port) ||
		       same_name(event->outcome->port, port);
	bool is_known = names_flight(audit, event);
	bool diverts = kind == PERCH_OP_GO_AROUND ||
		       kind == PERCH_OP_DECLARE_EMERGENCY;
	bool moves = diverts || kind == PERCH_OP_CLOSE_PAD ||
		     kind == PERCH_OP_STAYED;
	bool flies = kind == PERCH_OP_REQUEST_CLEARANCE ||
		     kind == PERCH_OP_CLEAR || kind == PERCH_OP_DEPARTED ||
		     kind == PERCH_OP_LANDED;
	bool is_local =
		kind == PERCH_OP_RESERVE || kind == PERCH_OP_REPORT_WEATHER;

	/* The flight may be beyond the part of the timetable that is read. */
	if (event->is_from_feed && !is_known && (flies || diverts)) {
		view->is_far_owed |= is_here && height > view->far_height &&
				     audit->count == view->table_count;
		view->may_read_far = true;
		raise_height(&view->far_height, height);
		outdate(view, 0);
	}
	if (is_here && kind == PERCH_OP_SET_PORT_RULE &&
		height > view->rule_height)
		view->rules_height = view->rule_height = height;
	if (height <= view->table_height)
		return;

	if (is_here || moves || (is_known && !is_local))
		outdate(view, height);
	else if (!is_local &&
		 (!flies || view->is_hinted || event->outcome->incursion ||
			 audit->count < view->table_count))
		outdate(view, 0);
}

static void on_block(struct audit *audit, const struct port_event *event)
{
	struct audit_view *view = &audit->view;

	view->stirred_at = audit->now;
	if (!event->is_from_feed)
		raise_height(&view->covered_height, event->block.height);
	else if (event->block.height > view->table_height)
		outdate(view, event->is_alone ? 0 : event->block.height);
}

static void on_head(struct audit *audit, const struct port_event *event)
{
	struct audit_view *view = &audit->view;

	view->head.is_open = false;
	if (event->err != PERCH_OK)
		return;
	if (audit->now - view->head_at > 4 * SECONDS)
		view->heads_since = audit->now;
	view->head_at = audit->now;
	view->heads[view->head_count++ % AUDIT_HEADS_MAX] =
		(struct audit_head){event->block.height, view->head.asked_at};
	raise_height(&view->newest, event->block.height);
}

static void on_table(struct audit *audit, const struct port_event *event)
{
	struct audit_view *view = &audit->view;

	if (event->type == PORT_TIMETABLE && event->read == PORT_READ_PARTIAL) {
		view->pages_at = audit->now;
		return;
	}
	view->table.is_open = view->has_cause = false;
	view->has_restarted &= event->type != PORT_TIMETABLE;
	view->table.answered_at = audit->now;
	view->table.is_idle = audit->now - view->stirred_at >= SETTLE_MS;
	view->wanted_at = view->pages_at = 0;
	if (!audit->has_new_table) {
		outdate(view, view->has_feed ? view->table_height : 0);
		view->has_failed = view->has_feed;
		return;
	}

	view->has_failed = false;
	view->table_count = event->timetable.count;
	view->is_hinted &= view->table_height < view->hinted_height;
	view->may_read_far &= view->table_height < view->far_height;
	view->is_far_owed = false;
	if (!view->has_feed)
		view->rule_height = view->table_height;
	if (!view->has_feed ||
		(!view->is_following &&
			audit->now - view->rules_wanted_at > 15 * SECONDS)) {
		raise_height(&view->rules_height, view->table_height);
		view->rules_wanted_at = audit->now;
	}
}

static void on_event(struct audit *audit, const struct port_event *event)
{
	struct audit_view *view = &audit->view;
	enum port_event_type type = event->type;

	if (((audit->op_counts || type == PORT_BLOCK) && !event->is_alone) ||
		(type == PORT_TIMETABLE && event->read == PORT_READ_PROVED))
		on_certified(audit, &event->block);
	raise_height(&view->newest, view->receipt_height);
	if (type == PORT_LINK || type == PORT_FEED_STATE)
		view->stirred_at = audit->now;

	if (audit->op_counts) {
		on_op(audit, event);
	} else if (audit->answered != NULL) {
		outdate(view, view->receipt_height);
	} else if (type == PORT_BLOCK) {
		on_block(audit, event);
	} else if (type == PORT_HEAD) {
		on_head(audit, event);
	} else if (type == PORT_TIMETABLE || type == PORT_NO_TIMETABLE) {
		on_table(audit, event);
	} else if (type == PORT_FEED_COVERED) {
		raise_height(&view->covered_height, event->block.height);
	} else if (type == PORT_FEED_STATE) {
		view->is_served = event->err == PERCH_OK;
		view->is_stalled = !view->is_served;
	} else if (type == PORT_RULES) {
		view->rules.is_open = false;
		view->rules.answered_at = audit->now;
		if (event->err == PERCH_OK &&
			event->block.height >= view->rules_height)
			view->rules_height = 0;
	}
}

/* ---- the feed ---- */

/* Without a journal, an emergency is read from its landing's booking on. */
static uint64_t first_needed(const struct audit *audit)
{
	uint64_t height = audit->resume_height;

	for (size_t i = 0; i < audit->count && audit->resume_height == 0; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (r->state == PERCH_CONTINGENT &&
			(r->flags & PERCH_AIRBORNE) != 0 &&
			audit->clock < r->end &&
			(height == 0 || r->height < height))
			height = r->height;
	}
	return height;
}

/* A new feed reads the operations that a restart or an outage has missed. */
static void check_feed_start(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	const struct port_action *start = audit_asked(audit, PORT_START_FEED);
	struct ruling ruling = FORBID("it has a feed");

	if (audit->has_new_table && !view->has_feed) {
		uint64_t first = first_needed(audit);
		bool resumes = first != 0 && first <= view->table_height;

		view->has_feed = true;
		view->covered_height = resumes ? first - 1 : view->table_height;
		raise_height(&view->needed_height, view->table_height);
		ruling = DEMAND("it has its first timetable");
	} else if (audit->event->type == PORT_HEAD &&
		   audit->event->err == PERCH_OK) {
		uint64_t head = last_head(view)->height;

		if (view->head_count == 1 && head > view->needed_height) {
			view->needed_height = head;
			if (view->has_feed && head > view->covered_height)
				ruling = DEMAND("its first timetable was old");
		}
		if (view->heads_since == audit->now && view->is_stalled &&
			view->is_following) {
			view->needed_height = head;
			ruling = DEMAND("an outage has ended");
		}
	}

	audit_compare(audit, NULL, "feed", start != NULL, ruling);
	if (start != NULL)
		audit_require(audit, NULL,
			start->block.height == view->covered_height + 1,
			"starts its feed at a wrong block");
}

static bool is_covered(const struct audit_view *view, uint64_t head)
{
	return view->has_feed &&
	       view->covered_height >=
		       (view->is_stalled ? head : view->needed_height);
}

/* A gap that cannot be read within 6 s is skipped. */
static void check_coverage(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	bool is_skipped = audit_has_skipped(audit);

	if (is_skipped) {
		audit_require(audit, NULL,
			audit->now >= later_time(view->heads_since,
					      view->covered_at) +
						6 * SECONDS ||
				view->table_height >
					view->covered_height +
						COVERAGE_GAP_BLOCKS,
			"skips blocks too soon");
		raise_height(&view->rules_height, audit->core->covered_height);
		view->rules_wanted_at = audit->now;
		view->covered_height = audit->core->covered_height;
	}
	audit_require(audit, NULL,
		audit->core->covered_height == view->covered_height,
		"is wrong about which operations it has read");
	if (audit->event->type == PORT_HEAD && audit->event->err == PERCH_OK &&
		is_covered(view, last_head(view)->height))
		view->covered_at = audit->now;
}

static void check_following(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	const struct port_action *follow = audit_asked(audit, PORT_FOLLOW);
	bool needs_blocks = view->is_stalled ||
			    (view->is_following &&
				    view->covered_height < view->needed_height);

	if (follow != NULL) {
		audit_require(audit, NULL,
			follow->block.height == view->covered_height &&
				(!view->is_following ||
					audit_has_skipped(audit)),
			"asks for blocks again");
		view->is_following = true;
	}
	if (audit_asked(audit, PORT_UNFOLLOW) != NULL) {
		audit_require(audit, NULL, view->is_following,
			"ends a stream that it does not have");
		view->is_following = false;
	}
	audit_require(audit, NULL, needs_blocks == view->is_following,
		needs_blocks ? "reads no blocks, although it has no feed"
			     : "reads all blocks beside its feed");
	if (audit->event->type == PORT_BLOCK && !audit->event->is_from_feed)
		audit_require(audit, NULL,
			view->is_served ==
				(audit_asked(audit, PORT_SKIP_FEED) == NULL),
			"leaves its feed at a wrong block");
}

/* ---- freshness ---- */

/* Without a feed, all blocks up to a head stand in for its timetable. That may
 * lack one of their changes for 3 s. */
static void check_freshness(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	time_ms least = view->synced_at, most = least;
	time_ms claimed =
		audit->core->synced_at == 0
			? 0
			: audit->core->synced_at - audit->clock + audit->now;

	if (view->table_height >= view->owed_height ||
		view->table_height > view->lacking_height)
		view->complete_at = audit->now;
	view->lacking_height = view->table_height;
	for (size_t i = 0; i < AUDIT_HEADS_MAX && view->rules.answered_at != 0;
		i++) {
		const struct audit_head *head = &view->heads[i];
		bool is_proved = view->table_height >= head->height;
		bool is_read = view->is_following &&
			       view->covered_height >= head->height;

		if (!is_covered(view, head->height))
			continue;
		if (is_proved || (is_read && !view->is_hinted))
			least = later_time(least, head->asked_at);
		if (is_proved || (is_read && audit->now - view->complete_at <=
						     5 * SECONDS))
			most = later_time(most, head->asked_at);
	}

	audit_require(audit, NULL, claimed >= least,
		"does not use a proof that its view is current");
	audit_require(audit, NULL, claimed <= most,
		"counts as current without a proof");
	view->synced_at = claimed;
	if (audit->is_synced || audit->now - view->calm_at > SETTLE_MS)
		audit_require(audit, NULL,
			audit->port->is_synced == audit->is_synced,
			"logs a wrong state of its view");
}

/* ---- queries ---- */

/* A busy port needs a proof each second. An idle one has had nothing to do for
 * 10 s. The manual leaves the states in between open. */
static void note_activity(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	bool is_stirred = view->is_hinted || !view->is_served ||
			  audit->weather.is_needed ||
			  (!audit->is_synced &&
				  (audit->now - view->stirred_at < SETTLE_MS ||
					  audit->now - view->synced_at >
						  IDLE_MS + 4 * SECONDS));

	if (!view->is_busy)
		view->calm_at = audit->now;
	view->is_busy = false;
	for (size_t i = 0; i < audit->count; i++) {
		view->is_busy |= audit->listed[i]->r->start <
				 audit->clock + 10 * MINUTES;
		is_stirred |=
			(audit->listed[i]->r->flags & PERCH_AIRBORNE) != 0;
	}
	for (size_t i = 0; i < audit->pad_count; i++) {
		const struct audit_pad *pad = &audit->pads[i];

		view->is_busy |= pad->state.is == PAD_UNKNOWN ||
				 pad->state.refusal[0] != '\0' ||
				 pad->journal->press[0] != '\0' ||
				 pad->ledger->unusable[0] != '\0' ||
				 pad->journal->count > 0;
		is_stirred |= pad->has_order || pad->outage.is_open ||
			      pad->report.is_open ||
			      audit->now < pad->report.again_at;
	}

	if (is_stirred || view->is_busy || audit->actions->core.count > 0)
		view->stirred_at = audit->now;
	if (view->stirred_at == audit->now)
		view->head.is_idle = view->table.is_idle = false;
	if (!view->is_busy)
		view->calm_at = audit->now;
	else
		audit_require(audit, NULL, port_rests_until(audit->port) == 0,
			"rests, although it has work");
}

static struct ruling rule_on_head(const struct audit *audit)
{
	const struct audit_view *view = &audit->view;
	time_ms age = audit->now - view->head.asked_at;
	bool was_busy = view->calm_at < view->head.asked_at;

	if (view->head.is_open)
		return FORBID("its last query has no answer");
	if (age >= (was_busy ? SECONDS : view->is_busy ? 1500 : IDLE_MS))
		return DEMAND("its last proof is old");
	return was_busy || view->head.is_idle ? FORBID("it has just asked")
					      : ALLOW;
}

/* True if the open query may be repeated, because a receipt has come since. */
static bool is_overtaken(const struct audit_view *view)
{
	return view->table.is_open && !view->has_restarted &&
	       view->receipt_height > view->asked_receipt;
}

static bool has_slow_pages(const struct audit *audit)
{
	const struct audit_view *view = &audit->view;

	return view->table.is_open && view->pages_at != 0 &&
	       audit->now >= view->pages_at + 3 * SECONDS;
}

static struct ruling rule_on_table(struct audit *audit)
{
	struct audit_view *view = &audit->view;
	time_ms age = audit->now - view->table.answered_at;
	bool is_behind = view->has_feed && !view->is_following &&
			 last_head(view)->height > view->table_height;
	bool lacks_proof =
		is_behind && view->synced_at < last_head(view)->asked_at;

	view->has_cause |= is_behind || view->is_hinted || view->may_read_far;
	if (has_slow_pages(audit))
		return view->has_had_slow_pages
			       ? ALLOW
			       : DEMAND("the evaluator does not finish");
	if (is_overtaken(view))
		return audit->is_synced &&
				       view->receipt_height > view->asked_newest
			       ? DEMAND("the answer will lack its receipt")
			       : ALLOW;
	if (view->table.is_open)
		return FORBID("its last query has no answer");

	if (view->wanted_at == 0 &&
		(lacks_proof || view->has_failed || view->is_far_owed ||
			view->owed_height > view->table_height))
		view->wanted_at = audit->now;
	bool was_busy = view->calm_at + SOON_MS < view->table.answered_at;
	if (view->wanted_at != 0 &&
		audit->now >=
			later_time(view->wanted_at, view->calm_at + SECONDS) +
				SOON_MS)
		return DEMAND("its timetable lacks a change");
	if (age >= (was_busy ? 2 * SECONDS : IDLE_MS))
		return was_busy || view->table.is_idle
			       ? DEMAND("its timetable is old")
			       : ALLOW;
	if (age < SOON_MS ||
		(!view->has_cause && (was_busy || view->table.is_idle)))
		return FORBID("nothing has changed");
	return ALLOW;
}

static struct ruling rule_on_rules(const struct audit *audit)
{
	const struct audit_view *view = &audit->view;

	if (view->rules.is_open || view->rules_height == 0 ||
		audit->now < view->rules.asked_at + 2 * SECONDS)
		return FORBID("it has just asked");
	return DEMAND("the rules may have changed");
}

static void check_query(struct audit *audit, struct audit_query *query,
	enum port_action_type type, const char *name, struct ruling ruling)
{
	bool is_asked = audit_asked(audit, type) != NULL;

	audit_compare(audit, NULL, name, is_asked, ruling);
	if (!is_asked)
		return;
	query->is_open = true;
	query->asked_at = audit->now;
	query->is_idle = audit->now - audit->view.stirred_at >= SETTLE_MS;
}

static void check_evaluator(struct audit *audit, const struct port_action *read)
{
	const struct port_event *event = audit->event;
	struct audit_view *view = &audit->view;
	bool is_answer = event->type == PORT_TIMETABLE;
	bool has_switched = audit_asked(audit, PORT_SWITCH_EVALUATOR) != NULL;
	bool restarts =
		is_overtaken(view) && !(has_switched && has_slow_pages(audit));
	struct ruling ruling = FORBID("its evaluator is in order");

	if ((is_answer && event->read == PORT_READ_FALSE) ||
		(read != NULL && view->table.is_open && !restarts))
		ruling = DEMAND("its evaluator proves nothing");
	else if (is_answer && audit->now > view->table.asked_at + 3 * SECONDS)
		ruling = ALLOW;
	audit_compare(audit, NULL, "failover", has_switched, ruling);

	view->has_had_slow_pages &= !audit->has_new_table;
	if (read == NULL)
		return;

	bool must_be_far =
		!view->has_feed || view->is_stalled || view->is_far_owed;
	view->has_had_slow_pages |= view->table.is_open && !restarts;
	view->has_restarted |= restarts;
	view->asked_receipt = view->receipt_height;
	view->asked_newest = view->newest;
	view->pages_at = 0;
	audit_require(audit, NULL,
		read->time >= audit->clock + 31 * MINUTES &&
			(read->count >= 512 ? must_be_far || view->may_read_far
					    : !must_be_far && read->count > 16),
		"reads too much of the timetable, or too little");
}

void audit_queries(struct audit *audit)
{
	struct audit_view *view = &audit->view;

	if (view->block_height != 0)
		audit_require(audit, NULL,
			audit->port->config.interlock->proved_time >=
				audit->now + view->ledger_offset,
			"ignores the time of a block");
	on_event(audit, audit->event);
	if (audit->event->type == PORT_OP)
		return;

	note_activity(audit);
	check_feed_start(audit);
	check_coverage(audit);
	check_freshness(audit);
	check_following(audit);

	struct ruling table = rule_on_table(audit);
	check_evaluator(audit, audit_asked(audit, PORT_READ_TIMETABLE));
	check_query(
		audit, &view->table, PORT_READ_TIMETABLE, "timetable", table);
	check_query(
		audit, &view->head, PORT_ASK_HEAD, "head", rule_on_head(audit));
	check_query(audit, &view->rules, PORT_READ_RULES, "policy",
		rule_on_rules(audit));
}
