/* tests/support/timeline/timeline.c -- a ledger whose time its caller sets, for
 * the examples of the manual. timelines.py drives it.
 *
 * Each line of input is "TIME MODE TX". It begins a block at TIME, after the
 * blocks that were due until then (MODE 0) or after an outage (1). TX is an
 * encoded `tx` in hex, or "-". The answer is a line for the receipt, one for
 * each changed or live reservation, and an empty line.
 */
#include "unit/fixtures/ledger_fixture.h"

enum { BYTES_MAX = 8192 };

static void print(const char *rule, const uint8_t *bytes, size_t size)
{
	printf("%s ", rule);
	for (size_t i = 0; i < size; i++)
		printf("%02x", bytes[i]);
	printf("\n");
}

static void print_reservation(const struct record_reservation *record)
{
	uint8_t bytes[BYTES_MAX];

	print("record_reservation", bytes,
		record_reservation_encode(bytes, sizeof(bytes), record));
}

static void print_reservations(void)
{
	struct record_reservation record;
	uint32_t cursor = 0;

	for (size_t i = 0; i < f->transitions->count; i++)
		print_reservation(&f->transitions->items[i].record);
	while (state_reservation_next(f->memory.state, &cursor, &record))
		print_reservation(&record);
}

static void execute(const char *hex)
{
	static uint8_t tx[BYTES_MAX], receipt[BYTES_MAX];
	size_t size = strspn(hex, "0123456789abcdef") / 2;

	if (size == 0)
		return;
	for (size_t i = 0; i < size; i++) {
		char digits[3] = {hex[2 * i], hex[2 * i + 1]};

		tx[i] = (uint8_t)strtoul(digits, NULL, 16);
	}

	assert_int_equal(tx_decode(&f->builder.tx, view_of(tx, size)), ERR_OK);
	submit();
	print("receipt", receipt,
		receipt_encode(receipt, sizeof(receipt), &f->result.receipt));
}

int main(void)
{
	static char line[2 * BYTES_MAX];

	ledger_open();
	add_party(f->genesis, AUTHORITY_2, "deputy", ROLE_AUTHORITY, 0, true);
	ledger_restart(&state_limits_small);

	while (fgets(line, sizeof(line), stdin) != NULL) {
		char *rest;
		time_ms later = strtoll(line, &rest, 10) - f->now;

		if (strtol(rest, &rest, 10) != 0)
			next_block_after_outage(later);
		else if (later != 0)
			next_block(later);
		execute(rest + 1);
		print_reservations();
		printf("\n");
		fflush(stdout);
	}

	ledger_close();
	return 0;
}
