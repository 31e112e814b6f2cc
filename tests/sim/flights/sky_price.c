/* sim/flights/sky_price.c -- prices in the sky's day, and a naive account of
 * them.
 *
 * Ports change their prices at any moment. An operator signs the quote of the
 * moment, and sometimes nothing for a go-around. The account has what each one
 * has signed, and compares the ledger's lines with it. Prices have random
 * numbers of their own, and refuse nothing, so they change no flight.
 */
#include "sky_price.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "sky_mail.h"
#include "lab/world/world.h"

#define YEN view_text("JPY")

static uint64_t draw(struct sky *sky, uint64_t bound)
{
	return random_below(&sky->prices.random, bound);
}

bool sky_draw_prices(struct sky *sky, struct sky_price_change *out)
{
	if (!sky->prices.is_on || draw(sky, 30) != 0)
		return false;

	size_t port = (size_t)draw(sky, ALL_PORTS);
	struct apron_letter letter =
		sky_letter(sky, &sky->setup->controllers[port].key);
	uint64_t greed = draw(sky, 5) == 0 ? 1000 : 1;
	struct sky_tariff tariff = {greed * (1 + draw(sky, 500)),
		greed * draw(sky, 50),
		(time_ms)(draw(sky, 2) * draw(sky, SKY_HOUR_MS))};
	char formula[64];

	snprintf(formula, sizeof(formula), "%" PRIu64 " + %" PRIu64 " * length",
		tariff.base, tariff.per_minute);
	struct op_set_price price = {.port = sky_port_name(sky, port),
		.name = view_text("fee"),
		.formula = view_text(formula),
		.currency = YEN};
	struct op_set_notice notice = {price.port, (uint64_t)tariff.notice};

	LEDGER_OP(&letter, OP_SET_PRICE, op_set_price, &price);
	LEDGER_OP(&letter, OP_SET_NOTICE, op_set_notice, &notice);
	*out = (struct sky_price_change){letter, port, tariff};
	return true;
}

/* ---- signing ---- */

#define AGREE(op, quote)                                                       \
	((op).price_max = (quote).price, (op).hourly_max = (quote).hourly,     \
		(op).alternate_price_max = (quote).alternate_price,            \
		(op).alternate_hourly_max = (quote).alternate_hourly,          \
		(op).notice_max = (quote).notice,                              \
		(op).currency = (op).alternate_currency = YEN)

#define ENCODE(op, rule, in)                                                   \
	((op)->size = rule##_encode((op)->body, STATION_BODY_MAX, in))

static void sign_op(
	struct sky *sky, const struct key *signer, struct station_op *op)
{
	const struct station_op old = *op;
	const struct op asked = {old.kind, view_of(old.body, old.size)};
	struct detail_quote quote;
	struct op_reserve reserve;
	struct op_amend amend;
	struct op_extend extend;
	struct op_go_around around;

	if (state_quote(sky->apron.state, signer, &asked,
		    state_time(sky->apron.state), &quote) != REFUSAL_GRANTED)
		return;

	if (old.kind == OP_RESERVE &&
		op_reserve_decode(&reserve, asked.body) == ERR_OK) {
		AGREE(reserve, quote);
		ENCODE(op, op_reserve, &reserve);
	} else if (old.kind == OP_AMEND &&
		   op_amend_decode(&amend, asked.body) == ERR_OK) {
		AGREE(amend, quote);
		ENCODE(op, op_amend, &amend);
	} else if (old.kind == OP_EXTEND &&
		   op_extend_decode(&extend, asked.body) == ERR_OK) {
		extend.price_max = quote.price;
		extend.currency = YEN;
		ENCODE(op, op_extend, &extend);
	} else if (old.kind == OP_GO_AROUND &&
		   op_go_around_decode(&around, asked.body) == ERR_OK) {
		if (draw(sky, 3) == 0)
			quote.price = quote.hourly = 0;
		around.price_max = quote.price;
		around.hourly_max = quote.hourly;
		around.currency = YEN;
		ENCODE(op, op_go_around, &around);
	}
}

void sky_sign_prices(struct sky *sky, struct apron_letter *letter)
{
	for (size_t i = 0; sky->prices.is_on && i < letter->tx.count; i++)
		sign_op(sky, &letter->tx.wallet, &letter->tx.ops[i]);
}

/* ---- the account ---- */

static struct sky_account *find_account(struct sky *sky, const struct id *id)
{
	for (size_t i = 0; i < sky->prices.count; i++) {
		if (id_equal(&sky->prices.accounts[i].id, id))
			return &sky->prices.accounts[i];
	}
	return NULL;
}

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static void open_account(struct sky *sky, const struct id *id,
	const struct key *owner, const struct op_reserve *op)
{
	size_t port = sky_port_number(sky, op->port);

	CHECK(sky->prices.count < SKY_RECORDS_MAX);
	sky->prices.accounts[sky->prices.count++] = (struct sky_account){
		.id = *id,
		.owner = *owner,
		.tariff = sky->prices.tariffs[port],
		.start = (time_ms)op->start,
		.end = (time_ms)op->end,
		.signed_length = (time_ms)(op->end - op->start),
		.alternate = op->alternate_price_max,
		.left = op->price_max + op->alternate_price_max,
		.price = larger(op->price_max, op->alternate_price_max),
		.hourly = larger(op->hourly_max, op->alternate_hourly_max),
	};
}

/* Note what the owner has signed with a granted change. */
static void note_change(
	struct sky_account *account, const struct op *op, bool has_left)
{
	struct op_amend amend;
	struct op_extend extend;
	struct op_go_around around;

	if (op->kind == OP_AMEND &&
		op_amend_decode(&amend, op->body) == ERR_OK) {
		time_ms length = (time_ms)(amend.end - amend.start);

		/* An amend signs the alternate's price for its whole window. It
		 * may not if that window was extended or moved before. */
		if (!account->is_altered || length < account->signed_length)
			account->signed_length = length;
		/* A delay keeps the rates that the booking has signed. */
		account->alternate =
			larger(account->alternate, amend.alternate_price_max);
		account->left = larger(has_left ? 0 : account->left,
			amend.price_max + account->alternate);
		account->price = larger(account->price,
			larger(amend.price_max, amend.alternate_price_max));
		account->hourly = larger(account->hourly,
			larger(amend.hourly_max, amend.alternate_hourly_max));
		account->is_changed = true;
	} else if (op->kind == OP_EXTEND &&
		   op_extend_decode(&extend, op->body) == ERR_OK) {
		account->left += extend.price_max;
		account->is_changed = true;
	} else if (op->kind == OP_GO_AROUND &&
		   op_go_around_decode(&around, op->body) == ERR_OK) {
		account->left += around.price_max;
		account->hourly = larger(account->hourly, around.hourly_max);
	}
}

/* Return what the minutes cost for which the window of the booking has blocked
 * its pad. */
static uint64_t blocked_cost(
	const struct sky_account *account, const struct due *line, time_ms now)
{
	/* The ledger ends the window of a take-off whose aircraft flies. A stay
	 * pays until its aircraft leaves, also if the port revokes its window.
	 */
	if (!account->has_landed)
		now = earlier_of(now, line->end);

	time_ms until = line->state == RESERVATION_NO_SHOW
				? account->end
				: now + account->tariff.notice;
	uint64_t sum = account->tariff.base + account->tariff.per_minute;

	for (time_ms at = account->start + MINUTE_MS;
		at < account->end && at < until; at += MINUTE_MS)
		sum += account->tariff.per_minute;
	return sum;
}

/* Return what the signed hourly rate permits for this time. */
static uint64_t hourly_limit(const struct sky_account *account, time_ms length)
{
	uint64_t minutes = (uint64_t)length / MINUTE_MS + 1;

	return (account->hourly * minutes + 59) / 60;
}

/* The booking signs for a window that its operator takes in the air: the price
 * for one at another port, and the hourly rate for the time. If others divert
 * a window, that rate covers only the time that the operator has added. */
static void note_transition(struct sky_account *account, const struct due *line)
{
	bool is_own = line->cause == OP_GO_AROUND ||
		      line->cause == OP_DECLARE_EMERGENCY ||
		      (line->cause == OP_REQUEST_CLEARANCE &&
			      line->kind != DUE_EXTENSION);
	bool is_early = line->cause == OP_LEAVE_EARLY ||
			line->cause == OP_REQUEST_CLEARANCE;
	bool is_elsewhere = strcmp(line->port, account->port) != 0;
	time_ms length = line->until - line->from;

	if (line->reason == DUE_OPEN && is_early && line->kind == DUE_EXTENSION)
		account->left += hourly_limit(account, length);
	if (line->reason == DUE_OPEN && is_own) {
		account->left += hourly_limit(account, length);
		if (is_elsewhere)
			account->left += account->price;
	}
	if (line->reason == DUE_OPEN && !is_own && is_elsewhere &&
		line->kind != DUE_BOOKED && length > account->signed_length)
		account->left +=
			hourly_limit(account, length - account->signed_length);
	memcpy(account->port, line->port, sizeof(account->port));
}

/* A line of the first window is exact if its operator has ended that, by using
 * it, by staying away or by a `cancel`; a dispute changes no amount. Any other
 * one has that as its bound. */
static void check_line(
	struct sky *sky, struct sky_account *account, const struct due *line)
{
	bool is_first = line->window == 0 && line->kind == DUE_BOOKED &&
			!account->is_changed;
	bool is_exact =
		line->reason == DUE_NO_SHOW || line->reason == DUE_USED ||
		(due_is_disputed(line->reason) &&
			line->state >= RESERVATION_RELEASED &&
			line->state != RESERVATION_EXPIRED) ||
		(line->reason == DUE_GIVEN_BACK && line->cause == OP_CANCEL);
	uint64_t cost =
		blocked_cost(account, line, state_time(sky->apron.state));
	uint64_t signed_price =
		line->kind == DUE_OVERSTAY
			? hourly_limit(account, line->until - line->from)
			: account->left;

	if (line->amount > signed_price ||
		(is_first && (is_exact ? line->amount != cost
				       : line->amount > cost)))
		world_fail(sky->world, RESULT_WRONG,
			"day: %02x%02x%02x pays %" PRIu64
			" (kind %d, reason %d); it has signed %" PRIu64
			", and its first window costs %" PRIu64,
			line->reservation.bytes[0], line->reservation.bytes[1],
			line->reservation.bytes[2], line->amount, line->kind,
			line->reason, signed_price, cost);
	else if (line->kind != DUE_OVERSTAY)
		account->left -= line->amount;
}

/* A half that is given back in time does not show its closure as the reason. */
static bool has_met_closure(const struct sky *sky, const struct due *line)
{
	struct record_pad pad =
		sky_read_pad(sky, view_text(line->port), view_text(line->pad));

	for (size_t i = 0; i < pad.closures_count; i++) {
		if (line->start < (time_ms)pad.closures[i].until)
			return true;
	}
	return line->reason == DUE_TAKEN_AWAY || line->waiver == DUE_WAIVING;
}

void sky_read_lines(struct sky *sky, const struct sky_changes *changes)
{
	for (size_t i = 0; sky->prices.is_on && i < changes->count; i++) {
		const struct transition *change = &changes->items[i];
		struct sky_account *account =
			find_account(sky, &change->record.id);

		if (account && change->cause != OP_RESERVE &&
			change->cause != OP_AMEND)
			account->is_altered = true;
	}

	for (size_t i = 0; sky->prices.is_on && i < changes->due_count; i++) {
		const struct due *line = &changes->dues[i];
		struct sky_account *account =
			find_account(sky, &line->reservation);

		/* This bill can outlast its reservation, and pays for no
		 * window.
		 */
		if (line->kind == DUE_RECALLED) {
			if (line->amount > 0 && !due_is_disputed(line->reason))
				world_fail(sky->world, RESULT_WRONG,
					"day: the time after a recall is due");
			continue;
		}

		CHECK(account);
		/* A window at a port without prices has left no line. */
		if (!account->is_open &&
			(i == 0 || !id_equal(&line[-1].reservation,
					   &line->reservation)))
			account->port[0] = '\0';

		/* A closure at one half of a flight makes the other free, too.
		 */
		if (line->cause == OP_CANCEL &&
			has_met_closure(sky, changes->dues) &&
			line->amount == 0)
			account->is_changed = true;
		if (line->kind != DUE_OVERSTAY && line->kind != DUE_EXTENSION)
			account->is_open = line->reason == DUE_OPEN;
		if (line->reason != DUE_OPEN)
			check_line(sky, account, line);
		note_transition(account, line);
	}
}

/* An operator with a new key still signs for its earlier reservations. */
static void note_new_key(struct sky *sky, const struct op *op)
{
	struct op_replace_key change;

	if (op->kind != OP_REPLACE_KEY ||
		op_replace_key_decode(&change, op->body) != ERR_OK)
		return;
	for (size_t i = 0; i < sky->prices.count; i++) {
		if (key_equal(&sky->prices.accounts[i].owner, &change.party))
			sky->prices.accounts[i].owner = change.by;
	}
}

void sky_read_prices(struct sky *sky, const struct tx *tx,
	const struct receipt *receipt, const struct sky_changes *changes)
{
	struct op_reserve reserve;
	struct id id;

	for (size_t i = 0; sky->prices.is_on && i < receipt->ops_count; i++) {
		if (receipt->ops[i].code == REFUSAL_PRICE)
			world_fail(sky->world, RESULT_WRONG,
				"day: the ledger refuses its own quote");
		if (receipt->ops[i].code != REFUSAL_GRANTED)
			continue;
		note_new_key(sky, &tx->ops[i]);
		if (tx->ops[i].kind != OP_RESERVE ||
			op_reserve_decode(&reserve, tx->ops[i].body) != ERR_OK)
			continue;
		memcpy(&id, receipt->ops[i].reservation.data, ID_SIZE);
		open_account(sky, &id, &tx->wallet, &reserve);
	}
	sky_read_lines(sky, changes);

	/* Leaving early also shortens the window of the aircraft's stay. */
	for (size_t i = 0; sky->prices.is_on && i < changes->count; i++) {
		const struct transition *change = &changes->items[i];
		if (!sky_is_stay(&change->record))
			continue;

		struct sky_account *stay =
			find_account(sky, &change->record.id);
		stay->is_changed |= change->cause == OP_LEAVE_EARLY;
		stay->has_landed |= change->record.movement == MOVEMENT_ARRIVAL;
	}

	/* A change is the first operation of its transaction. */
	if (!sky->prices.is_on || receipt->ops_count == 0 ||
		receipt->ops[0].code != REFUSAL_GRANTED ||
		receipt->ops[0].reservation.size != ID_SIZE)
		return;
	memcpy(&id, receipt->ops[0].reservation.data, ID_SIZE);
	struct sky_account *account = find_account(sky, &id);
	if (account && key_equal(&account->owner, &tx->wallet))
		note_change(account, &tx->ops[0],
			changes->due_count > 0 &&
				changes->dues[0].reason != DUE_OPEN);
}

void sky_close_accounts(struct sky *sky)
{
	struct record_reservation record;

	for (size_t i = sky->prices.count; i-- > 0;) {
		struct sky_account *account = &sky->prices.accounts[i];

		if (state_reservation(sky->apron.state, &account->id, &record))
			continue;
		if (account->is_open)
			world_fail(sky->world, RESULT_WRONG,
				"day: a reservation has ended, and its line is "
				"open");
		*account = sky->prices.accounts[--sky->prices.count];
	}
}
