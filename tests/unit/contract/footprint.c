/* tests/unit/contract/footprint.c -- how much memory a state takes for what it
 * holds.
 *
 * The state has the capacities of a real node. The kernel says which of its
 * pages were ever used, so a write anywhere is counted.
 */
/* test: short */
#include "unit/fixtures/policy_ops.h"

#include <sys/mman.h>
#include <unistd.h>

#include "contract/booking/reservation.h"
#include "contract/prices/terms.h"
#include "contract/state/fill.h"
#include "contract/state/timetable.h"

enum { PAGE = 4096, PORTS = 300, PADS = 4, LIVE = PORTS * PADS * 50 };

static struct state *state;
static uint32_t first_port;
static size_t counted;

static size_t resident(struct view bytes)
{
	size_t before = (uintptr_t)bytes.data % PAGE;
	size_t pages = (before + bytes.size + PAGE - 1) / PAGE, count = 0;
	unsigned char *is_resident = malloc(pages);

	assert_int_equal(mincore((void *)(uintptr_t)(bytes.data - before),
				 before + bytes.size, is_resident),
		0);
	for (size_t i = 0; i < pages; i++)
		count += is_resident[i] & 1;
	free(is_resident);
	return count * PAGE;
}

/* Return the bytes that the state has taken since the last call, for each of so
 * many things. */
static size_t growth(const char *what, size_t count)
{
	size_t before = counted;

	(void)state_root(state);
	counted = resident(view_of(f->memory.bytes, f->memory.arena.size));
	printf("%s: %zu bytes\n", what, (counted - before) / count);
	return (counted - before) / count;
}

static void begin(void)
{
	if (sysconf(_SC_PAGESIZE) != PAGE)
		skip();
	ledger_open();
	ledger_restart(&state_limits_default);
	state = f->memory.state;
	first_port = state->port_count;
	counted = 0;
	assert_true(growth("an empty state", 1) <= 1500000);
}

static const char *port_name(uint32_t number)
{
	static char name[16];

	snprintf(name, sizeof(name), "p%u", number);
	return name;
}

/* Add ports, each with its own controller. */
static void add_ports(void)
{
	struct record_port port = {.duration = MINUTE, .pads_count = PADS};
	struct record_party controller = {.role = ROLE_CONTROLLER, .up = 1};

	for (size_t i = 0; i < PADS; i++)
		port.pads[i] = (struct record_pad){
			.name = view_of(&"abcd"[i], 1),
			.group = view_of(&"abcd"[i], 1),
			.open = 1,
		};
	for (uint32_t i = 0; i < PORTS; i++) {
		memcpy(&controller.key, &i, sizeof(i));
		port.controller = controller.key;
		port.name = controller.name = view_text(port_name(i));
		assert_int_equal(state_add_party(state, &controller), ERR_OK);
		assert_int_equal(state_add_port(state, &port), ERR_OK);
	}
}

/* Add 50 reservations to each pad. Each aircraft has 20. */
static void add_reservations(struct view commitment)
{
	for (uint32_t i = 0; i < LIVE; i++) {
		struct reservation draft = {
			.state = RESERVATION_CONFIRMED,
			.port = first_port + i % PORTS,
			.pad = (uint8_t)(i / PORTS % PADS),
			.start = T0 + HOUR + i * MINUTE / 10,
			.end = T0 + HOUR + i * MINUTE / 10 + MINUTE,
			.alternate_port = TABLE_NONE,
		};
		struct hash id = hash_bytes(view_of(&i, sizeof(i)));
		char serial[32];

		memcpy(&draft.id, &id, sizeof(draft.id));
		snprintf(serial, sizeof(serial), "1581F%015u", i % (LIVE / 20));
		reservation_insert(
			state, &draft, view_text(serial), commitment);
	}
}

static size_t table_resident(const struct table *table)
{
	struct view parts[TABLE_PARTS];
	size_t sum = 0;

	table_parts(table, parts);
	for (size_t i = 0; i < TABLE_PARTS; i++)
		sum += resident(parts[i]);
	return sum;
}

TEST(ports)
{
	begin();
	add_ports();
	size_t port = growth("an empty port", PORTS);
	assert_true(port <= 3500);

	for (uint32_t i = 0; i < PORTS; i++) {
		next_block(1);
		assert_int_equal(
			set_price(AUTHORITY, port_name(i), "p", "20 * length"),
			REFUSAL_GRANTED);
	}
	assert_true(port + growth("a price", PORTS) <= 6000);

	for (uint32_t i = 0; i < PORTS; i++) {
		next_block(1);
		assert_int_equal(
			set_rule(AUTHORITY, port_name(i), "r", "length > 30"),
			REFUSAL_GRANTED);
	}
	assert_true(growth("a further rule", PORTS) <= 1450);
	ledger_close();
}

TEST(reservations)
{
	begin();
	add_ports();
	(void)growth("an empty port", PORTS);
	add_reservations(view_of(NULL, 0));
	assert_true(growth("a reservation with its hashes", LIVE) <= 235);

	size_t indexed = table_resident(&state->reservations) +
			 table_resident(&state->aircraft) +
			 state->group_nodes_used +
			 state->reservations.count * sizeof(struct deadline);
	printf("without its hashes: %zu bytes\n", indexed / LIVE);
	assert_true(indexed / LIVE <= 182);

	/* A state that is cleared uses the same memory again. */
	assert_int_equal(state_fill(state, f->genesis), ERR_OK);
	add_ports();
	add_reservations(view_of(&(struct hash){{1}}, HASH_SIZE));
	assert_true(growth("a commitment", LIVE) <= 45);
	ledger_close();
}

TEST(terms)
{
	begin();
	add_ports();
	add_reservations(view_of(NULL, 0));
	next_block(1);
	assert_int_equal(set_price(TOWER, "east", "p", "3000 + 200 * length"),
		REFUSAL_GRANTED);
	assert_int_equal(set_notice(TOWER, "east", 24 * HOUR), REFUSAL_GRANTED);
	assert_int_equal(reserve(BOB, "east", "a", T0 + HOUR, T0 + 2 * HOUR),
		REFUSAL_GRANTED);
	struct id id = granted_id();
	struct record_terms terms =
		terms_of(state, reservation_find(state, &id));
	assert_int_equal(terms.rate_count, 1);
	(void)growth("before the terms", 1);

	for (uint32_t i = 0; i < LIVE; i++)
		terms_store(state, i, &terms);
	assert_true(growth("terms", LIVE) <= 57);

	/* A window of any length, 30 days ahead, for which any price is signed.
	 */
	terms.rate->start += 29 * 24 * HOUR + 1;
	terms.booked = terms.until = terms.rate->start + HOUR - 12345;
	terms.rate->price_max = terms.rate->hourly_max = terms.limit =
		PRICE_ANY;
	terms_store(state, 0, &terms);
	assert_int_equal(state->terms_pieces.count, 0);

	terms.alternate_count = 1;
	terms.alternate[0] = terms.rate[0];
	for (uint32_t i = 0; i < LIVE; i++)
		terms_store(state, i, &terms);
	assert_true(growth("an alternate's terms", LIVE) <= 73);
	ledger_close();
}
