/* tests/bench/day.c -- writes a city's day of transactions as a node's files.
 *
 *     perch-bench-day [--out DIR] [--hours N] [--port N]
 *
 * day.py measures the real programs with these files.
 */
#include "city.h"
#include "service/options.h"

static struct setting settings[] = {
	{"hours", "N", "length of the day (24)", "24"},
	{"out", "DIR", "folder for the genesis, keys and log", "."},
	{"port", "N", "first TCP port of the nodes in that genesis", "7000"},
	{0},
};

int main(int argc, char **argv)
{
	struct options options = {
		.program = "perch-bench-day",
		.doc = "Write a city's day: 1.15 million transactions.",
		.settings = settings,
	};

	options_read(&options, argc, argv);
	int64_t seconds =
		3600 * (int64_t)options_number(&options, "hours", 1, 240);
	unsigned port = (unsigned)options_number(&options, "port", 1, 65000);

	crypto_start();
	city_write(city_open(), options_text(&options, "out"), port, seconds);
	return 0;
}
