/* plan/bounds/read.c -- decode a plan, and apply it to the company's flights.
 */
#include "plan/bounds/internal.h"

#define SET_NAME(array, view) set_name(array, sizeof(array), view)

/* The decoders have checked the sizes. False: the text has a NUL, so its copy
 * would pass for a shorter name. */
static bool set_name(char *out, size_t size, struct view text)
{
	CHECK(text.size < size);
	if (text.size > 0)
		memcpy(out, text.data, text.size);
	return strlen(out) == text.size;
}

static struct bounds_rate rate_of(const struct perch_rate *agreed)
{
	struct bounds_rate rate = {.price = agreed->price,
		.hourly = agreed->hourly,
		.notice = agreed->notice};

	memcpy(rate.currency, agreed->currency, sizeof(rate.currency));
	return rate;
}

struct bounds_row bounds_row_of(const struct perch_reservation *record)
{
	const struct perch_terms *terms = record->terms;
	struct bounds_row row = {
		.window = {record->id, .start = record->start,
			.end = record->end, .movement = record->movement},
		.has_pair = record->has_pair,
		.pair = record->pair,
		.state = record->state,
		.version = record->version,
		.tier = record->tier,
		.is_airborne = (record->flags & PERCH_AIRBORNE) != 0,
		.is_on_pad = (record->flags & PERCH_ON_PAD) != 0,
	};

	memcpy(row.window.aircraft, record->aircraft, PLAN_NAME_SIZE);
	memcpy(row.window.port, record->port, PLAN_NAME_SIZE);
	memcpy(row.window.pad, record->pad, PLAN_NAME_SIZE);
	memcpy(row.alternate_port, record->alternate_port, PLAN_NAME_SIZE);

	if (record->terms_count > 0 && terms->rate_count > 0) {
		row.rate = rate_of(terms->rate);
		row.rate.price = terms->due + terms->added;
		row.paid_until = terms->until;
	}
	if (record->terms_count > 0 && terms->alternate_count > 0)
		row.alternate_rate = rate_of(terms->alternate);
	return row;
}

/* ---- operations ---- */

/* `op` is an op_reserve or an op_amend. */
#define READ_WINDOW_AND_LIMITS(step, op)                                       \
	((step)->window.start = (time_ms)(op).start,                           \
		(step)->window.end = (time_ms)(op).end,                        \
		(step)->limit = (struct bounds_rate){"", (op).price_max,       \
			(op).hourly_max, (time_ms)(op).notice_max},            \
		(step)->alternate_limit = (struct bounds_rate){"",             \
			(op).alternate_price_max, (op).alternate_hourly_max,   \
			(time_ms)(op).notice_max},                             \
		SET_NAME((step)->window.pad, (op).pad) &&                      \
			SET_NAME((step)->limit.currency, (op).currency) &&     \
			SET_NAME((step)->alternate_limit.currency,             \
				(op).alternate_currency))

static void set_id(struct perch_id *out, const struct id *id)
{
	memcpy(out, id, sizeof(*out));
}

static bool read_reserve(struct bounds_step *step, struct view body)
{
	struct op_reserve *op = &step->reserve;

	if (op_reserve_decode(op, body) != ERR_OK)
		return false;
	step->window.movement = (unsigned)op->movement;
	return READ_WINDOW_AND_LIMITS(step, *op) &&
	       SET_NAME(step->window.port, op->port) &&
	       SET_NAME(step->window.aircraft, op->aircraft);
}

static bool read_amend(struct bounds_step *step, struct view body)
{
	struct op_amend op;

	if (op_amend_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.reservation);
	return READ_WINDOW_AND_LIMITS(step, op);
}

static bool read_extend(struct bounds_step *step, struct view body)
{
	struct op_extend op;

	if (op_extend_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.reservation);
	step->window.end = (time_ms)op.end;
	step->limit.price = op.price_max;
	return SET_NAME(step->limit.currency, op.currency);
}

static bool read_cancel(struct bounds_step *step, struct view body)
{
	struct op_cancel op;

	if (op_cancel_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.reservation);
	return true;
}

static bool read_reassign(struct bounds_step *step, struct view body)
{
	struct op_reassign op;

	if (op_reassign_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.reservation);
	return SET_NAME(step->window.aircraft, op.aircraft);
}

static bool read_split(struct bounds_step *step, struct view body)
{
	struct op_split op;

	if (op_split_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.reservation);
	return true;
}

static bool read_join(struct bounds_step *step, struct view body)
{
	struct op_join op;

	if (op_join_decode(&op, body) != ERR_OK)
		return false;
	set_id(&step->window.id, &op.first);
	set_id(&step->second, &op.second);
	return true;
}

#define FOR(action) (1u << PLAN_##action)

/* The operations of plans, and the actions that may use each. */
static const struct plan_operation {
	unsigned kind, actions;
	bool (*read)(struct bounds_step *step, struct view body);
} operations[] = {
	{PERCH_OP_RESERVE, FOR(BOOK) | FOR(IMPORT) | FOR(REPEAT) | FOR(REBOOK),
		read_reserve},
	{PERCH_OP_AMEND, ~0u, read_amend},
	{PERCH_OP_EXTEND, ~0u, read_extend},
	{PERCH_OP_CANCEL, FOR(CANCEL) | FOR(IMPORT), read_cancel},
	{PERCH_OP_REASSIGN, FOR(REASSIGN) | FOR(IMPORT), read_reassign},
	{PERCH_OP_SPLIT, FOR(DELAY) | FOR(IMPORT), read_split},
	{PERCH_OP_JOIN, FOR(DELAY) | FOR(IMPORT), read_join},
};

static const struct plan_operation *find_operation(unsigned kind)
{
	EACH (one, operations, sizeof(operations) / sizeof(*operations)) {
		if (one->kind == kind)
			return one;
	}
	return NULL;
}

bool bounds_has_operation(unsigned kind)
{
	return find_operation(kind) != NULL;
}

static bool read_step(struct bounds_step *step, const struct bounds_op *op,
	enum plan_action action)
{
	const struct plan_operation *found = find_operation(op->kind);

	*step = (struct bounds_step){.tx = op->tx, .kind = op->kind};
	return found != NULL && (found->actions & 1u << action) != 0 &&
	       found->read(step, op->body);
}

static void add_half(struct bounds *self, const struct bounds_step *step)
{
	struct bounds_booking *booking = self->bookings + self->booking_count;

	EACH (one, self->bookings, self->booking_count) {
		if (step->reserve.pair != 0 && one->halves[0]->tx == step->tx &&
			one->halves[0]->reserve.pair == step->reserve.pair)
			booking = one;
	}
	self->booking_count += booking->count == 0;

	const struct bounds_step *first = booking->halves[0];
	bool is_first =
		first == NULL || step->window.movement < first->window.movement;
	booking->halves[0] = is_first ? step : first;
	booking->halves[1] = is_first ? first : step;
	booking->count++;
}

static void read_steps(struct bounds *self)
{
	const struct bounds_input *input = self->input;

	self->steps = new_array(input->op_count, sizeof(*self->steps));
	self->bookings = new_array(input->op_count, sizeof(*self->bookings));
	EACH (op, input->ops, input->op_count) {
		struct bounds_step *step = &self->steps[self->step_count];

		if (!read_step(step, op, self->request->action)) {
			self->decoded = BOUNDS_OPERATION;
			return;
		}
		self->step_count++;
		if (step->kind == PERCH_OP_RESERVE)
			add_half(self, step);
	}
}

/* ---- the company's flights ---- */

static struct bounds_leg *add_leg(
	struct bounds *self, const struct bounds_row *row)
{
	static const struct bounds_port unknown;
	struct bounds_leg *leg = &self->legs[self->leg_count++];
	bool has_slot = row->state < PERCH_WAITLISTED;

	*leg = (struct bounds_leg){row, &row->window, &unknown,
		.last = row->window, .had_slot = has_slot,
		.has_slot = has_slot};
	for (size_t i = 0; i < self->input->port_count; i++) {
		if (is_same(self->input->ports[i].name, row->window.port))
			leg->port = &self->input->ports[i];
	}
	return leg;
}

/* `other` can be NULL. */
static void add_trip(
	struct bounds *self, struct bounds_leg *leg, struct bounds_leg *other)
{
	struct bounds_trip *trip = &self->trips[self->trip_count];

	*trip = (struct bounds_trip){{leg, other}, other != NULL ? 2 : 1};
	if (other != NULL && other->old->movement == PERCH_DEPARTURE)
		*trip = (struct bounds_trip){{other, leg}, 2};
	EACH (each, trip->legs, trip->count)
		(*each)->trip = trip;
	self->by_start[self->trip_count++] = trip;
}

static int by_id(const void *a, const void *b)
{
	return memcmp(&(*(struct bounds_leg *const *)a)->old->id,
		&(*(struct bounds_leg *const *)b)->old->id,
		sizeof(struct perch_id));
}

static int by_start(const void *a, const void *b)
{
	const struct bounds_trip *one = *(struct bounds_trip *const *)a,
				 *other = *(struct bounds_trip *const *)b;
	time_ms gap = first_of(one)->start - first_of(other)->start;

	return gap != 0 ? (gap > 0) - (gap < 0) : (one > other) - (one < other);
}

static struct bounds_leg *other_half(
	const struct bounds *self, const struct bounds_leg *leg)
{
	struct bounds_leg *other =
		leg->row->has_pair ? bounds_find_leg(self, &leg->row->pair)
				   : NULL;
	bool is_mutual = other != NULL && other != leg && other->trip == NULL &&
			 other->row->has_pair &&
			 is_same_id(&other->row->pair, &leg->old->id);

	return is_mutual ? other : NULL;
}

/* The planner has all ended flights, so it can book some again that the rows
 * lack. Add an ended flight for each new one; the selection then decides
 * whether the request covers it. */
static void add_unlisted(struct bounds *self)
{
	struct bounds_row *row = self->unlisted =
		new_array(2 * self->booking_count, sizeof(*row));

	EACH (booking, self->bookings, self->booking_count) {
		struct bounds_leg *legs[2] = {};

		for (size_t i = 0; i < 2 && i < booking->count; i++, row++) {
			const struct bounds_step *half = booking->halves[i];

			*row = (struct bounds_row){half->window,
				.state = PERCH_CANCELLED, .version = 2};
			row->window.end = 0;
			row->window.movement = PERCH_ANY;
			SET_NAME(row->alternate_port,
				half->reserve.alternate_port);
			legs[i] = add_leg(self, row);
		}
		add_trip(self, legs[0], legs[1]);
	}
}

static void read_trips(struct bounds *self)
{
	const struct bounds_input *input = self->input;
	size_t most = input->row_count + self->step_count;

	self->legs = new_array(most, sizeof(*self->legs));
	self->by_id = new_array(most, sizeof(*self->by_id));
	self->trips = new_array(most, sizeof(*self->trips));
	self->by_start = new_array(most, sizeof(*self->by_start));

	for (size_t i = 0; i < input->row_count; i++)
		self->by_id[i] = add_leg(self, &input->rows[i]);
	qsort(self->by_id, input->row_count, sizeof(*self->by_id), by_id);

	EACH (leg, self->legs, self->leg_count) {
		if (leg->trip == NULL)
			add_trip(self, leg, other_half(self, leg));
	}
	if (input->lacks_ended && self->request->action == PLAN_REBOOK)
		add_unlisted(self);
	qsort(self->by_start, self->trip_count, sizeof(*self->by_start),
		by_start);
}

/* ---- the plan's effect ---- */

static void apply_resize(const struct bounds_step *step)
{
	struct bounds_leg *leg = step->leg;

	leg->is_resized = true;
	leg->last.end = step->window.end;
	if (step->kind == PERCH_OP_EXTEND)
		return;

	leg->last.start = step->window.start;
	memcpy(leg->last.pad, step->window.pad, PLAN_NAME_SIZE);
	leg->trip->is_moved |= step->window.start != leg->old->start;
	leg->repriced = step;
}

static void apply_to_both_halves(const struct bounds_step *step)
{
	struct bounds_trip *trip = step->leg->trip;

	EACH (leg, trip->legs, trip->count) {
		if (step->kind == PERCH_OP_REASSIGN) {
			trip->is_reassigned = true;
			memcpy((*leg)->last.aircraft, step->window.aircraft,
				PLAN_NAME_SIZE);
		} else if (step->kind == PERCH_OP_CANCEL) {
			trip->is_cancelled = true;
			(*leg)->has_slot = false;
			(*leg)->repriced = step;
		}
	}
}

static void apply_steps(struct bounds *self)
{
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_RESERVE)
			continue;

		step->leg = bounds_find_leg(self, &step->window.id);
		if (step->leg == NULL || !is_live(step->leg->row)) {
			self->decoded = BOUNDS_UNKNOWN;
			return;
		}
		if (is_resize(step))
			apply_resize(step);
		else
			apply_to_both_halves(step);
	}
}

struct bounds *bounds_new(const struct bounds_input *input)
{
	struct bounds *self = new_array(0, sizeof(*self));

	*self = (struct bounds){input, input->request};
	read_steps(self);
	read_trips(self);
	if (self->decoded == BOUNDS_KEPT)
		apply_steps(self);
	bounds_select(self);
	return self;
}

void bounds_free(struct bounds **taken)
{
	struct bounds *self = *taken;

	if (self == NULL)
		return;
	free(self->steps);
	free(self->bookings);
	free(self->unlisted);
	free(self->legs);
	free(self->by_id);
	free(self->trips);
	free(self->by_start);
	free(self->wishes);
	free(self);
	*taken = NULL;
}
