/* fly/booking.c -- agree to a booking's prices, record it, and send it.
 *
 * The id of each transaction that books is saved in KEY.SERIAL.booked, beside
 * the key file, before it is sent: a block can take it after a time-out, or
 * after a crash.
 */
#include "fly.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "plan/plan.h"
#include "wallet/policy.h"

enum { REMIND_MS = 20000 };

_Static_assert(sizeof(struct pilot_bookings) <= 512,
	"one sector is written as a whole");
_Static_assert(
	(int)PILOT_BOOKING_OPS_MAX <= QUOTES_MAX, "each operation has a price");

/* ---- the file ---- */

static int open_file(const struct fly *fly, int flags)
{
	char path[PERCH_PATH_MAX + PERCH_NAME_MAX + sizeof("..booked")];

	snprintf(path, sizeof(path), "%s.%s.booked",
		wallet_text(fly->wallet, "key"), fly->settings.aircraft);
	return open(path, flags | O_CLOEXEC | O_NOFOLLOW, 0600);
}

void fly_load_bookings(struct fly *fly)
{
	int fd = open_file(fly, O_RDONLY);

	fly->settings.bookings = &fly->bookings;
	if (fd < 0)
		return;
	if (read(fd, &fly->bookings, sizeof(fly->bookings)) !=
		sizeof(fly->bookings))
		fly->bookings = (struct pilot_bookings){0};
	close(fd);
}

/* Return 0, or an errno. */
static int save_bookings(const struct fly *fly)
{
	int fd = open_file(fly, O_WRONLY | O_CREAT);

	if (fd < 0)
		return errno;

	errno = ENOSPC; /* a short write sets none */
	bool is_saved = write(fd, &fly->bookings, sizeof(fly->bookings)) ==
				sizeof(fly->bookings) &&
			fsync(fd) == 0;
	int error = is_saved ? 0 : errno;
	close(fd);
	return error;
}

/* Most transactions get only a quote or another refusal, so the next one takes
 * their place. */
static void on_send(void *context, const struct perch_tx *tx)
{
	struct fly *fly = context;
	struct perch_id *ids = fly->bookings.ids;

	if (!fly->is_last_void)
		memmove(ids + 1, ids, (PILOT_BOOKINGS_MAX - 1) * sizeof(*ids));
	ids[0] = tx->id;
	fly->is_last_void = true;
	(void)save_bookings(fly);
}

/* After a restart, a booking without a record would count as the desk's, and
 * would not be given back. */
static bool can_record(const struct fly *fly)
{
	int error = save_bookings(fly);

	if (error != 0)
		fprintf(stderr,
			wallet_localize(fly->wallet,
				"%s.%s.booked: %s, so the mission is not "
				"booked; put "
				"the key file, or a link to it, into a folder "
				"that "
				"you can write to\n"),
			wallet_text(fly->wallet, "key"), fly->settings.aircraft,
			strerror(error));
	return error == 0;
}

/* ---- prices ---- */

/* The crew looks at the ground station, and may take off without an answer. */
static bool on_question(void *context)
{
	struct fly *fly = context;

	if (perch_now() >= fly->remind_at) {
		fly->remind_at = perch_now() + REMIND_MS;
		autopilot_show(fly->autopilot, SEVERITY_WARNING,
			"NOT cleared: sign the price in the terminal");
	}
	return !autopilot_is_armed(fly->autopilot);
}

void fly_reset_limits(struct fly *fly)
{
	fly->limits = quotes_read(fly->wallet);
	fly->limits.has_max_price = true;
}

/* An aircraft in the air must land. So a landing that replaces another one may
 * cost what the operator has signed for that, even above the limit. */
static void raise_to_signed(
	struct quotes *quotes, const struct pilot_signed *replaced)
{
	bool applies = plan_limit_applies(quotes->currency, replaced->currency);
	bool covers_price =
		applies && replaced->price + quotes->spent < quotes->max_price;
	/* Without --max-hourly, the hourly limit is at least --max-price. */
	uint64_t hourly = !applies                 ? 0
			  : quotes->has_max_hourly ? quotes->max_hourly
						   : quotes->max_price;

	if (replaced->price + replaced->hourly == 0 ||
		(covers_price && hourly >= replaced->hourly))
		return;

	quotes->has_max_price = quotes->has_max_hourly = true;
	quotes->max_hourly =
		hourly > replaced->hourly ? hourly : replaced->hourly;
	if (!covers_price) {
		quotes->max_price = replaced->price;
		quotes->spent = 0;
	}
	memcpy(quotes->currency, replaced->currency, sizeof(quotes->currency));
}

/* The ledger grants no emergency to an aircraft from a field that has not
 * requested its landing. So that aircraft pays the port's price. */
static void lift_limits(struct quotes *quotes)
{
	quotes->has_max_price = quotes->has_max_hourly = true;
	quotes->max_price = quotes->max_hourly = PERCH_PRICE_ANY;
	memcpy(quotes->currency, PLAN_ANY_CURRENCY, sizeof(PLAN_ANY_CURRENCY));
}

/* Return the user's own limits for a booking. */
static struct quotes read_quotes(
	struct fly *fly, const struct pilot_booking *booking)
{
	struct quotes quotes = quotes_read(fly->wallet);

	if (quotes.has_max_price)
		quotes.spent = booking->spent;
	else if (booking->is_unattended && quotes_would_ask(fly->wallet))
		quotes = fly->limits;

	quotes.is_in_air = booking->is_in_air;
	return quotes;
}

static void begin_quotes(struct fly *fly, const struct pilot_booking *booking)
{
	fly->wallet->next_context = fly;
	fly->wallet->may_wait = on_question;
	fly->wallet->will_send = on_send;
	fly->quotes = read_quotes(fly, booking);
	if (booking->must_land)
		lift_limits(&fly->quotes);
	else
		raise_to_signed(&fly->quotes, &booking->replaced);
}

/* The signed terms can forbid a quote that the user's own limits allow, for
 * example in another currency. Then prepare the transaction for another try
 * with those limits, and return true. */
static bool use_own_limits(
	struct fly *fly, struct fly_call *call, const struct result *result)
{
	static const struct perch_outcome free_only = {.has_quote = true};
	const struct pilot_booking *booking = &call->action.booking;
	size_t last = call->tx->op_count - 1;

	if (!fly->quotes.was_refused || booking->must_land ||
		booking->replaced.price + booking->replaced.hourly == 0 ||
		result->tx_status == NULL ||
		last >= result->tx_status->op_count)
		return false;

	const struct perch_outcome *quote = &result->tx_status->ops[last];
	struct quotes own = read_quotes(fly, booking);
	uint64_t sum = own.spent + quote->price + quote->forfeit;

	/* perch_tx_agree gives the transaction a new id. */
	if (!quote->has_quote || !own.has_max_price ||
		quotes_check(&own, quote, sum) != QUOTE_AGREED ||
		perch_tx_agree(call->tx, last, &free_only) != PERCH_OK)
		return false;
	fly->quotes = own;
	return true;
}

/* Without --max-price, the agreed prices in the first currency become the
 * limits. */
static void keep_prices(struct fly *fly, const struct perch_tx_status *status)
{
	struct quotes *limits = &fly->limits;

	for (size_t i = 0; i < status->op_count && i < QUOTES_MAX; i++) {
		const struct perch_outcome *quote = &fly->quotes.agreed[i];

		if (!fly->wallet->json)
			policy_print_price(fly->wallet, &status->ops[i]);
		if (fly->quotes.has_max_price || !quote->has_quote)
			continue;
		if (limits->max_price + limits->max_hourly == 0)
			memcpy(limits->currency, quote->currency,
				sizeof(limits->currency));
		if (!plan_limit_applies(limits->currency, quote->currency))
			continue;

		limits->max_price += quote->price;
		if (!fly->quotes.has_max_hourly &&
			quote->hourly > limits->max_hourly) {
			limits->has_max_hourly = true;
			limits->max_hourly = quote->hourly;
		}
	}
}

struct result fly_book(struct fly *fly, struct fly_call *call)
{
	static struct perch_tx_status status;
	const struct pilot_booking *booking = &call->action.booking;
	struct result result = {
		.exit_code = EXIT_REFUSED, .reason = "see the terminal"};

	if (!booking->is_retry)
		begin_quotes(fly, booking);
	if (booking->is_in_air || can_record(fly))
		result = quotes_send(fly->wallet, &fly->quotes, call->tx);
	if (use_own_limits(fly, call, &result))
		result = quotes_send(fly->wallet, &fly->quotes, call->tx);

	if (result.exit_code != EXIT_REFUSED && !result.not_sent)
		fly->is_last_void = false;
	/* The pilot's next request overwrites the client's copy. */
	if (result.tx_status != NULL) {
		status = *result.tx_status;
		result.tx_status = &status;
	}
	if (result.exit_code == EXIT_GRANTED)
		keep_prices(fly, &status);

	return result;
}
