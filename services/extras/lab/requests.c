/* lab/requests.c -- operators who reserve slots and cancel some of them.
 *
 * They never look at an answer, so the seed and the clashes alone decide what
 * they ask for. Each wallet repeats its request until it is final or expired.
 */
#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "lab.h"
#include "lab/world/registry.h"

enum {
	MINUTE_MS = 60000,
	SLOTS = LAB_GROUPS * LAB_TIMES,
	BOOKED_MAX = 20, /* with so many slots booked, operators cancel one */
	VALID_MS = 90000,
	REPEAT_US = 5000000,
	NEW_REQUEST = LAB_REQUESTS_MAX, /* a plan for no earlier request */
};

static uint32_t draw(struct lab *lab, uint32_t bound)
{
	return (uint32_t)random_below(&lab->requests.random, bound);
}

static void plan_new_request(struct lab *lab)
{
	world_plan(&lab->world, 1000000 + draw(lab, 2000000), PLAN_CLIENT,
		NEW_REQUEST, 0);
}

void lab_begin_requests(struct lab *lab)
{
	memset(&lab->requests, 0, sizeof(lab->requests));
	random_seed(&lab->requests.random, ~(uint64_t)lab->link.seed);
	client_clear(&lab->world.clients);
	plan_new_request(lab);
}

bool lab_is_expired(const struct lab *lab, const struct lab_request *request)
{
	return !request->tx->final &&
	       (time_ms)request->tx->view.body.valid_until + SKEW_MS <=
		       world_wall(&lab->world);
}

static void ask(struct lab *lab, uint32_t number)
{
	client_ask(&lab->world, number % CLIENT_REQUESTS,
		lab->requests.items[number].tx);
	world_plan(&lab->world, REPEAT_US, PLAN_CLIENT, number, 0);
}

/* Sign a request with its one operation, and send it. */
static const struct lab_request *send_new(struct lab *lab,
	struct lab_request request, uint32_t owner, struct op op)
{
	struct sim_world *world = &lab->world;
	struct lab_requests *requests = &lab->requests;
	struct tx body = {
		.valid_until = (uint64_t)(world_wall(world) + VALID_MS),
		.ops_count = 1,
		.ops[0] = op,
	};
	CHECK(requests->count < LAB_REQUESTS_MAX && op.body.size > 0);
	request.tx = registry_sign(
		world, &lab->setup.operators[owner], owner, &body, NULL);
	request.sent_us = world->now_us;
	if (!request.is_cancel)
		request.reservation =
			reservation_id_of(&body.wallet, &body.id, 0);
	requests->items[requests->count] = request;
	ask(lab, (uint32_t)requests->count);
	return &requests->items[requests->count++];
}

static time_ms start_of(const struct lab *lab, uint32_t slot)
{
	return lab->setup.genesis->time +
	       (time_ms)(2 + 5 * (slot % LAB_TIMES)) * MINUTE_MS;
}

/* Draw a booked or a free slot that begins after a request has expired. If
 * there is none, return any slot. */
static uint32_t draw_slot(struct lab *lab, bool is_booked)
{
	uint32_t slots[SLOTS], count = 0;
	for (uint32_t slot = 0; slot < SLOTS; slot++) {
		if ((lab->requests.booked[slot] != NULL) == is_booked &&
			start_of(lab, slot) >
				world_wall(&lab->world) + VALID_MS)
			slots[count++] = slot;
	}
	return count > 0 ? slots[draw(lab, count)] : SLOTS - 1;
}

/* Draw the pad and the length of a reservation. The first two pads of the first
 * port are one group (world/setup.c). */
static struct lab_request draw_window(struct lab *lab, uint32_t slot)
{
	uint32_t group = slot / LAB_TIMES;
	struct lab_request request = {
		.port = group / 2, .start = start_of(lab, slot)};
	request.pad = group == 0 ? draw(lab, 2) : group == 1 ? 2 : group - 2;
	request.end = request.start + (3 + draw(lab, 2)) * MINUTE_MS;
	return request;
}

static void reserve(struct lab *lab, uint32_t slot, struct lab_request request,
	uint32_t owner)
{
	const struct record_port *port =
		&lab->setup.genesis->ports[request.port];
	uint8_t bytes[OP_RESERVE_BYTES_MAX];
	struct op_reserve op = {
		.port = port->name,
		.pad = port->pads[request.pad].name,
		.start = (uint64_t)request.start,
		.end = (uint64_t)request.end,
	};
	size_t size = op_reserve_encode(bytes, sizeof(bytes), &op);
	const struct lab_request *sent = send_new(lab, request, owner,
		(struct op){.kind = OP_RESERVE, .body = view_of(bytes, size)});
	if (!lab->requests.booked[slot])
		lab->requests.booked[slot] = sent;
}

static void cancel(struct lab *lab, uint32_t slot)
{
	struct lab_request request = *lab->requests.booked[slot];
	uint8_t bytes[OP_CANCEL_BYTES_MAX];
	struct op_cancel op = {request.reservation};
	size_t size = op_cancel_encode(bytes, sizeof(bytes), &op);
	request.is_cancel = true;
	request.is_clash = false;
	request.took_us = 0;
	lab->requests.booked[slot] = NULL;
	send_new(lab, request, request.tx->owner,
		(struct op){.kind = OP_CANCEL, .body = view_of(bytes, size)});
}

static void new_request(struct lab *lab)
{
	size_t booked = 0;
	for (size_t slot = 0; slot < SLOTS; slot++)
		booked += lab->requests.booked[slot] != NULL;
	uint32_t slot = draw_slot(lab, booked >= BOOKED_MAX);
	if (lab->requests.booked[slot]) {
		/* Nobody knows who has won a clash, so it is not cancelled. */
		if (!lab->requests.booked[slot]->is_clash)
			cancel(lab, slot);
		return;
	}
	struct lab_request request = draw_window(lab, slot);
	reserve(lab, slot, request, draw(lab, OPERATORS));
}

void lab_clash(struct lab *lab)
{
	uint32_t slot = draw_slot(lab, false);
	struct lab_request request = draw_window(lab, slot);
	request.is_clash = true;
	reserve(lab, slot, request, 0);
	reserve(lab, slot, request, 1);
}

void lab_request(struct lab *lab, const struct sim_plan *plan)
{
	lab->world.now_us = plan->at_us;
	if (plan->who == NEW_REQUEST) {
		new_request(lab);
		plan_new_request(lab);
		return;
	}
	const struct lab_request *request = &lab->requests.items[plan->who];
	if (lab_is_expired(lab, request))
		lab->watch.is_step = true;
	else if (!request->tx->final)
		ask(lab, plan->who);
}
