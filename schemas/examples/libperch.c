/* schemas/examples/libperch.c -- a first program with libperch: reserve a pad,
 * and print the verified result. It is built with pkg-config alone.
 *
 *     cc libperch.c $(pkg-config --cflags --libs perch) -o example
 *     ./example genesis.zpl wallet.key haneda A
 */
#include <perch/booking.h>

#include <stdio.h>

int main(int argc, char **argv)
{
	struct perch_call call = {.timeout_ms = 10000};

	if (argc != 5 || !perch_connect(&call, argv[1], argv[2], NULL)) {
		fprintf(stderr, "%s\n",
			argc != 5 ? "usage: example GENESIS KEY PORT PAD"
				  : call.error.text);
		return 2;
	}

	struct perch_reserve slot = {.port = argv[3], .pad = argv[4]};
	struct perch_reservation made;

	slot.start = perch_now() + 600000;
	slot.end = slot.start + 300000;
	bool is_booked = perch_book(&call, &slot, &made);
	if (is_booked)
		printf("reserved %s %s at height %llu\n", made.port, made.pad,
			(unsigned long long)made.height);
	else
		printf("%s: %s\n", call.error.code, call.error.text);

	perch_close(&call.client);
	return is_booked ? 0 : 1;
}
