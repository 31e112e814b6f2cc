/* fly/pilot/restore.c -- see restore.h. */
#include "restore.h"

#include <string.h>

#include "contract/policy/local_time.h"
#include "internal.h"

enum { REPEAT_MS = 30000 };

bool pilot_has_diversions_pad(const struct pilot_leg *leg)
{
	const struct pilot_pad *to = &leg->diversion.to;

	return to->port[0] != '\0' &&
	       strcmp(to->port, leg->reservation.port) == 0 &&
	       strcmp(to->pad, leg->reservation.pad) == 0;
}

/* True if the policy's last diversion has given the landing its pad. The
 * history may not have shown that yet. A diversion that has expired without a
 * receipt does not count: the crew was never sent there. */
static bool is_diverted(const struct pilot *pilot, const struct pilot_leg *leg)
{
	const struct pilot_move *move = &leg->move;
	bool may_count = move->height != 0 || pilot->now <= move->valid_until;

	return pilot->now < leg->repeat_until ||
	       (move->arrives_at != 0 && may_count) ||
	       pilot_has_diversions_pad(leg);
}

/* A leg keeps its last state until its history is read again. A person's stop
 * stays, even if the ledger has lost it. */
static void read_legs_anew(struct pilot *pilot)
{
	for (size_t i = 0; i < 2; i++) {
		struct pilot_leg *leg = &pilot->flight.legs[i];

		if (!leg->exists)
			continue;
		if (leg->cursor.time > leg->old_time)
			leg->old_time = leg->cursor.time;
		history_rewind(&leg->cursor);

		time_ms repeat_until =
			is_diverted(pilot, leg) ? pilot->now + REPEAT_MS : 0;
		*leg = (struct pilot_leg){
			.exists = true,
			.may_be_lost = true,
			.reservation = leg->reservation,
			.cursor = leg->cursor,
			.has_requested = leg->has_requested,
			.awaits_person = leg->awaits_person,
			.stopped_at = leg->stopped_at,
			.stopped_nonce = leg->stopped_nonce,
			.move = leg->move,
			.diversion = leg->diversion,
			.sent_away_at = leg->sent_away_at,
			.repeat_until = repeat_until,
			.old_version = leg->reservation.version,
			.old_time = leg->old_time,
		};
	}
}

static void read_anew(struct pilot *pilot, time_ms restored_at)
{
	struct sites *sites = &pilot->settings.sites;

	pilot->read_since = restored_at;
	/* A time in the future would make the pilot ignore every evaluator. */
	pilot->restored_at = earlier_of(restored_at, pilot->now);
	pilot->own_height = pilot->closure_height = 0;
	pilot->head_height = pilot->head_call = 0;
	pilot->head_at = 0;
	for (size_t i = 0; i < sites->count; i++)
		sites->all[i].proved_height = 0;

	pilot_drop_survey(pilot);
	for (size_t i = 0; i < pilot->entry_count; i++) {
		history_rewind(&pilot->entries[i].cursor);
		pilot->entries[i].is_new = false;
	}
	read_legs_anew(pilot);
	pilot_report(pilot, "restored",
		N_("ledger restored from a backup: reading it again"));
	pilot->status[0] = '\0'; /* show the state again, after that text */
}

bool pilot_begin_page(struct pilot *pilot, struct history_cursor *cursor,
	const struct pilot_answer *answer, uint64_t head)
{
	const struct perch_as_of *as_of = &answer->history->as_of;
	time_ms restored_at = history_restored_at(answer->history);
	/* After a faked restore, an idle ledger has no later block. */
	bool is_old = as_of->time < pilot->restored_at && as_of->height != head;

	if (is_old || !history_begin_page(cursor, answer->evaluator))
		return false;

	if (restored_at > pilot->read_since) {
		read_anew(pilot, restored_at);
		return false;
	}

	/* Discard a future time that no page lists any more, because it would
	 * hide a real restore. After `set_time`, every page lists such a time.
	 */
	pilot->read_since = earlier_of(pilot->read_since, as_of->time);
	if (pilot->read_since < restored_at)
		pilot->read_since = restored_at;
	return true;
}

struct perch_transition restore_loss_of(const struct perch_reservation *r)
{
	struct perch_transition loss = {
		.from = r->state, .to = PERCH_CANCELLED, .reservation = *r};

	loss.reservation.state = PERCH_CANCELLED;
	loss.reservation.flags = 0;
	loss.reservation.terms_count = 0;
	return loss;
}
