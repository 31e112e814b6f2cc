/* wallet/shown.c -- keep the quotes that `inquire` and `--dry-run` have shown.
 *
 * A port can change its currency between such a command and the booking, and a
 * limit need not name one. So the quotes are kept in KEY.quotes, beside the
 * key file, as an array of struct shown.
 */
#include "quote.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

enum {
	SHOWN_MAX = 1024,
	KEPT_MS = 24 * 60 * 60 * 1000,
	/* For so long, two commands with --from +10m mean the same window. */
	RELATIVE_MS = 60 * 60 * 1000,
	LEAD_SLACK_MS = 60 * 1000,
};

/* The quotes of the open file. */
static struct shown kept[SHOWN_MAX];
static size_t kept_count;

/* Lock and read the file. Return its descriptor, or -1. */
static int open_kept(const struct wallet *wallet, int flags)
{
	char path[PERCH_PATH_MAX + sizeof(".quotes")];

	snprintf(path, sizeof(path), "%s.quotes", wallet_text(wallet, "key"));
	int fd = open(path, flags | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return -1;

	ssize_t size =
		flock(fd, LOCK_EX) == 0 ? read(fd, kept, sizeof(kept)) : -1;
	kept_count = size > 0 ? (size_t)size / sizeof(*kept) : 0;
	return fd;
}

/* True if a kept quote is about this window, on any pad of its port. */
static bool is_about(
	const struct shown *old, const struct perch_outcome *quote, int64_t now)
{
	int64_t age = now - old->time;

	return strncmp(old->port, quote->port, sizeof(old->port)) == 0 &&
	       old->length == quote->end - quote->start && age < KEPT_MS &&
	       (old->start == quote->start ||
		       (age < RELATIVE_MS && llabs(quote->start - old->start -
						     age) < LEAD_SLACK_MS));
}

static bool has_pad(const struct shown *old, const struct perch_outcome *quote)
{
	return strncmp(old->pad, quote->pad, sizeof(old->pad)) == 0;
}

/* Return the place for a quote: that of the same question, a new one, or that
 * of the oldest quote. */
static size_t place_for(const struct perch_outcome *quote, int64_t now)
{
	size_t oldest = 0;

	for (size_t i = 0; i < kept_count; i++) {
		if (kept[i].start == quote->start && has_pad(&kept[i], quote) &&
			is_about(&kept[i], quote, now))
			return i;
		if (kept[i].time < kept[oldest].time)
			oldest = i;
	}
	return kept_count < SHOWN_MAX ? kept_count : oldest;
}

struct shown shown_of(const struct perch_outcome *quote)
{
	struct shown self = {.time = perch_now(),
		.start = quote->start,
		.length = quote->end - quote->start,
		.notice = quote->notice,
		.amounts = {{quote->price, quote->hourly},
			{quote->alternate_price, quote->alternate_hourly}},
		.has_alternate = true};

	memcpy(self.port, quote->port, sizeof(self.port));
	memcpy(self.pad, quote->pad, sizeof(self.pad));
	memcpy(self.amounts[0].currency, quote->currency, CURRENCY_SIZE);
	memcpy(self.amounts[1].currency, quote->alternate_currency,
		CURRENCY_SIZE);
	return self;
}

void shown_keep(const struct wallet *wallet, const struct perch_outcome *quote,
	bool has_alternate)
{
	struct shown next = shown_of(quote);

	if (!wallet->has_key)
		return;
	next.has_alternate = has_alternate;

	int fd = open_kept(wallet, O_RDWR | O_CREAT);
	bool is_kept =
		fd >= 0 &&
		pwrite(fd, &next, sizeof(next),
			(off_t)(place_for(quote, next.time) * sizeof(next))) ==
			sizeof(next);
	if (!is_kept && quote->price + quote->hourly > 0)
		fprintf(stderr,
			wallet_localize(wallet,
				"%s.quotes: %s, so this quote is not "
				"kept; give --max-price with a currency\n"),
			wallet_text(wallet, "key"), strerror(errno));
	if (fd >= 0)
		close(fd);
}

bool shown_find(const struct wallet *wallet, const struct perch_outcome *quote,
	struct shown *out)
{
	const struct shown *best = NULL;
	int64_t now = perch_now();
	int fd = open_kept(wallet, O_RDONLY);

	if (fd < 0)
		return false;
	close(fd);

	/* The port could close the pad that was quoted, and offer another. */
	for (const struct shown *at = kept; at < kept + kept_count; at++) {
		if (is_about(at, quote, now) &&
			(best == NULL ||
				(has_pad(at, quote) == has_pad(best, quote)
						? at->time >= best->time
						: has_pad(at, quote))))
			best = at;
	}

	if (best != NULL)
		*out = *best;
	return best != NULL;
}
