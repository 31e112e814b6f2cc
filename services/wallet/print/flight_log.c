/* wallet/print/flight_log.c -- see flight_log.h.
 *
 * The lines come from the evaluator. Each names a transaction and its signer,
 * so the nodes can prove it. A gap of the evaluator is a line, too: the file
 * must show it to a reader who has not seen the exit code.
 */
#include "flight_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "config/duration.h"
#include "contract/policy/local_time.h"
#include "wallet/gaps.h"
#include "wallet/policy.h"

/* The bound of `time` in common.cddl. */
#define TIME_MAX INT64_C(4102444800000)

static const char header[] =
	"state,start,end,port,pad,movement,aircraft,operator_name,lent_by,"
	"planned_start,planned_end,planned_port,planned_pad,"
	"cleared,cleared_until,departed,landed,vacated,"
	"reservation,pair,operator,clearance_transaction,transaction,signer,"
	"height,note\r\n";
enum { COLUMNS = 26 };

/* The local days of the log, as the times of their midnights in UTC. */
struct log_days {
	int64_t from, until;
};

/* ---- cells ---- */

/* Spreadsheets for Japanese also take the signs of full width. */
static bool is_formula(const char *text)
{
	static const char *const signs[] = {
		"=", "+", "-", "@", "\uff1d", "\uff0b", "\uff0d", "\uff20"};

	text += strspn(text, " \"\t\r");
	for (size_t i = 0; i < sizeof(signs) / sizeof(*signs); i++) {
		if (strncmp(text, signs[i], strlen(signs[i])) == 0)
			return true;
	}
	return false;
}

/* A spreadsheet would compute a cell that begins like a formula, so an
 * apostrophe stands before that. In many countries, a semicolon begins a cell,
 * too. A port can report any text as an aircraft. */
void wallet_print_cell(const char *text)
{
	bool quoted = strpbrk(text, ",\"\r\n") != NULL;

	fputs(quoted ? "\"" : "", stdout);
	for (const char *at = text; *at != '\0'; at++) {
		if ((at == text || at[-1] == ';') && is_formula(at))
			putchar('\'');
		if (*at == '"')
			putchar('"');
		putchar(*at);
	}
	fputs(quoted ? "\"," : ",", stdout);
}

/* Print a time of RFC 3339. `offset`: minutes east of UTC. */
static void print_time(int64_t time, int offset)
{
	time_t seconds = (time_t)(time / 1000) + offset * 60;
	struct tm local;
	char text[32];

	gmtime_r(&seconds, &local);
	strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &local);
	if (time != 0)
		printf("%s.%03d%c%02d:%02d", text, (int)(time % 1000),
			offset < 0 ? '-' : '+', abs(offset) / 60,
			abs(offset) % 60);
	putchar(',');
}

static void print_hex(bool is_set, const void *bytes, size_t size)
{
	char text[2 * sizeof(struct perch_key) + 1];
	printf("%s,", is_set ? perch_hex(text, bytes, size) : "");
}

/* ---- lines ---- */

static int offset_of(const struct perch_logged_flight *line)
{
	return (int)line->offset - OFFSET_UTC;
}

static void print_ids(const struct perch_logged_flight *line)
{
	size_t id = sizeof(struct perch_id), key = sizeof(struct perch_key);

	print_hex(line->has_reservation, &line->reservation, id);
	print_hex(line->has_pair, &line->pair, id);
	print_hex(line->has_operator_key, &line->operator_key, key);
	print_hex(line->has_clearance_tx, &line->clearance_tx, id);
	print_hex(line->has_tx, &line->tx, id);
	print_hex(line->has_signer, &line->signer, key);
	if (line->has_tx)
		printf("%" PRIu64, line->height);
	putchar(',');
}

static void print_note(const struct perch_logged_flight *line)
{
	const char *words[] = {"emergency", "go-around", "diverted",
		"withdrawn", "incursion", "overstay", "incomplete"};
	bool applies[] = {line->emergency, line->go_around,
		line->has_reservation &&
			(strcmp(line->port, line->planned_port) != 0 ||
				strcmp(line->pad, line->planned_pad) != 0),
		line->withdrawn, line->incursion, line->overstay,
		line->partial};
	const char *space = "";

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
		if (!applies[i])
			continue;
		printf("%s%s", space, words[i]);
		space = " ";
	}
	fputs("\r\n", stdout);
}

static void print_line(const struct perch_logged_flight *line)
{
	static const char *const movements[] = {"any", "departure", "arrival"};
	const int64_t events[] = {line->cleared, line->cleared_until,
		line->departed, line->landed, line->vacated};
	int offset = offset_of(line);

	wallet_print_cell(line->has_reservation ? wallet_state_name(line->state)
						: "unreserved");
	print_time(line->start, offset);
	print_time(line->end, offset);
	wallet_print_cell(line->port);
	wallet_print_cell(line->pad);
	wallet_print_cell(movements[line->movement]);
	wallet_print_cell(line->aircraft);
	wallet_print_cell(line->operator_name);
	wallet_print_cell(line->lender_name);

	print_time(line->planned_start, offset);
	print_time(line->planned_end, offset);
	wallet_print_cell(line->planned_port);
	wallet_print_cell(line->planned_pad);
	for (size_t i = 0; i < sizeof(events) / sizeof(*events); i++)
		print_time(events[i], offset);

	print_ids(line);
	print_note(line);
}

static void print_gap(const struct perch_gap *gap)
{
	wallet_print_cell("gap");
	print_time(gap->from, 0);
	print_time(gap->until, 0);
	for (int column = 3; column < COLUMNS - 1; column++)
		putchar(',');
	printf("blocks %" PRIu64 " to %" PRIu64 " are missing\r\n", gap->first,
		gap->last);
}

/* ---- the log ---- */

static int64_t read_date(
	const struct wallet *wallet, const char *name, const char *text)
{
	char midnight[32];
	time_ms at;

	snprintf(midnight, sizeof(midnight), "%.10sT00:00:00Z", text);
	if (strlen(text) != strlen("2027-01-31") ||
		utc_parse(midnight, &at) != ERR_OK)
		wallet_refuse(wallet, name, "a date is like 2027-01-31");
	return at;
}

static struct log_days read_days(
	const struct wallet *wallet, const struct flight_log_request *request)
{
	struct log_days days = {-LOCAL_DAY_MS, TIME_MAX + LOCAL_DAY_MS};

	if (request->from != NULL)
		days.from = read_date(wallet, "--from", request->from);
	if (request->to != NULL)
		days.until =
			read_date(wallet, "--to", request->to) + LOCAL_DAY_MS;
	if (days.until <= days.from)
		wallet_refuse(wallet, "--from --to",
			"the last day is before the first one");
	return days;
}

static int64_t clamp_time(int64_t time)
{
	return time < 0 ? 0 : time > TIME_MAX ? TIME_MAX : time;
}

static void print_lines(
	const struct perch_flight_log *part, struct log_days days)
{
	for (size_t i = 0; i < part->flights_count; i++) {
		const struct perch_logged_flight *line = &part->flights[i];
		int64_t local =
			line->listed + offset_of(line) * LOCAL_MINUTE_MS;

		if (local >= days.from && local < days.until)
			print_line(line);
	}
}

static int print_end(const struct wallet *wallet,
	const struct perch_flight_log *last, struct log_days days)
{
	for (size_t i = 0; i < last->gaps_count; i++) {
		if (gap_matters(&last->gaps[i], days.from, days.until))
			print_gap(&last->gaps[i]);
	}

	if (fflush(stdout) != 0 || ferror(stdout))
		return wallet_print_error(wallet, EXIT_UNKNOWN, "io",
			wallet_localize(wallet,
				"the log is not written completely; make room "
				"on the disk, and try again"));
	return gaps_check(
		wallet, last->gaps, last->gaps_count, days.from, days.until);
}

int flight_log_print(
	struct wallet *wallet, const struct flight_log_request *request)
{
	struct log_days days = read_days(wallet, request);
	uint8_t place[32];
	struct perch_bytes next = {place, 0};

	for (;;) {
		struct perch_event event;
		uint64_t number;
		int code = policy_await(wallet,
			perch_ask_flight_log(wallet->client, request->wallet,
				request->aircraft, request->port,
				clamp_time(days.from - LOCAL_DAY_MS),
				clamp_time(days.until + LOCAL_DAY_MS), next,
				&number),
			&number, &event);
		if (code != EXIT_GRANTED)
			return code;

		const struct perch_flight_log *part = event.flight_log;
		if (next.size == 0)
			fputs(header, stdout);
		print_lines(part, days);

		if (part->next.size != sizeof(place) ||
			(next.size > 0 &&
				memcmp(part->next.data, place, next.size) <= 0))
			return print_end(wallet, part, days);
		next.size = sizeof(place);
		memcpy(place, part->next.data, next.size);
	}
}
