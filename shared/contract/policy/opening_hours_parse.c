/* contract/policy/opening_hours_parse.c -- compiles the text of opening hours.
 *
 * The parser descends without recursion, and looks at most two tokens ahead.
 * Each function returns false after the first fault, which is the one reported.
 */
#include "contract/policy/opening_hours_parts.h"

#include <string.h>

#include "po/po.h"

const struct fault_words opening_faults[OPENING_FAULT_COUNT] = {
	[OPENING_UNEXPECTED] = {"unexpected",
		N_("this does not belong here; write dates, weekdays and times "
		   "in this order, as in Mo-Fr 08:00-12:00,13:00-sunset; PH "
		   "off")},
	[OPENING_UNSUPPORTED] = {"unsupported",
		N_("Perch does not support this part of OpenStreetMap's "
		   "notation; write it with dates, weekdays and times")},
	[OPENING_BAD_TIME] = {"bad_time",
		N_("this is not a valid time; write 00:00 to 23:59, an end up "
		   "to 48:00, or an offset such as (sunset-00:30) up to "
		   "12:00")},
	[OPENING_BAD_DATE] = {"bad_date",
		N_("this date does not exist, or its year is unclear; write "
		   "Dec 29-Jan 03, or give each date its year")},
	[OPENING_TOO_LONG] = {"too_many",
		N_("the hours have more than 512 bytes, 24 rules, 32 times or "
		   "32 dates; join days that have the same times")},
	[OPENING_REPLACES_ALL] = {"replaces_all",
		N_("after ';' a rule without days replaces all rules before "
		   "it; give the rule its days, put it first, or add it with "
		   "','")},
	[OPENING_NEVER_OPEN] = {"never_open",
		N_("these hours are never open; begin with the open times, as "
		   "in 24/7; Su off, or write only off to close permanently")},
};

/* ---- tokens ---- */

enum hours_token_kind {
	T_END,
	T_SIGN,    /* the value is its byte */
	T_NUMBER,  /* one or two digits */
	T_YEAR,    /* four digits */
	T_CLOCK,   /* the value is in minutes */
	T_WEEKDAY, /* 0 is Monday */
	T_MONTH,   /* 1 is January */
	T_EVENT,
	T_STATE, /* 1 closes */
	T_HOLIDAY,
	T_DAILY,
	T_ALWAYS,
	T_UNSUPPORTED,
	T_UNKNOWN,
};

struct hours_token {
	enum hours_token_kind kind;
	int value;
	size_t at, end;
};

/* A word's value is `first` plus its place in the list. */
static const struct {
	const char *words;
	enum hours_token_kind kind;
	int first;
} vocabulary[] = {
	{"mo tu we th fr sa su", T_WEEKDAY, 0},
	{"mon tue wed thu fri sat sun", T_WEEKDAY, 0},
	{"jan feb mar apr may jun jul aug sep oct nov dec", T_MONTH, 1},
	{"dawn sunrise sunset dusk", T_EVENT, SUN_DAWN},
	{"open off", T_STATE, 0},
	{"closed", T_STATE, 1},
	{"ph", T_HOLIDAY, 0},
	{"daily", T_DAILY, 0},
	{"sh week easter unknown day days", T_UNSUPPORTED, 0},
};

/* Return a byte in lower case, or -1 beyond the end. */
static int byte_at(struct view text, size_t at)
{
	int byte = at < text.size ? text.data[at] : -1;
	return byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte;
}

static bool is_digit_at(struct view text, size_t at)
{
	return byte_at(text, at) >= '0' && byte_at(text, at) <= '9';
}

/* Bytes beyond ASCII count as letters, so a fault marks whole characters. */
static bool is_letter_at(struct view text, size_t at)
{
	int byte = byte_at(text, at);
	return (byte >= 'a' && byte <= 'z') || byte >= 0x80;
}

static void read_word(struct hours_token *token, struct view text)
{
	while (is_letter_at(text, token->end))
		token->end++;
	size_t size = token->end - token->at;

	for (size_t i = 0; i < sizeof(vocabulary) / sizeof(vocabulary[0]);
		i++) {
		int value = vocabulary[i].first;
		for (const char *word = vocabulary[i].words; *word; value++) {
			size_t same = 0;
			while (same < size &&
				word[same] == byte_at(text, token->at + same))
				same++;
			if (same == size && word[same] <= ' ') {
				token->kind = vocabulary[i].kind;
				token->value = value;
				return;
			}
			while (*word && *word++ != ' ')
				continue;
		}
	}
}

/* Read digits, and return how many there are. */
static size_t read_digits(
	struct hours_token *token, int *value, struct view text)
{
	size_t count = 0;
	for (*value = 0; is_digit_at(text, token->end); token->end++) {
		if (count++ < 4)
			*value = *value * 10 + byte_at(text, token->end) - '0';
	}
	return count;
}

static void read_number(struct hours_token *token, struct view text)
{
	size_t digits = read_digits(token, &token->value, text);
	int sign = byte_at(text, token->end), second;
	if (digits > 2) {
		token->kind = digits == 4 ? T_YEAR : T_UNKNOWN;
		return;
	}
	if ((sign != ':' && sign != '/') ||
		!is_digit_at(text, token->end + 1)) {
		token->kind = T_NUMBER;
		return;
	}

	token->end++;
	digits = read_digits(token, &second, text);
	if (sign == '/') {
		bool is_always =
			token->value == 24 && second == 7 && digits == 1;
		token->kind = is_always ? T_ALWAYS : T_UNSUPPORTED;
	} else {
		token->kind = T_CLOCK;
		token->value = digits == 2 && second < 60
				       ? token->value * 60 + second
				       : INT16_MAX;
	}
}

static struct hours_token token_from(struct view text, size_t at)
{
	while (byte_at(text, at) == ' ')
		at++;
	struct hours_token token = {.kind = T_UNKNOWN, .at = at, .end = at};

	if (at == text.size)
		token.kind = T_END;
	else if (is_letter_at(text, at))
		read_word(&token, text);
	else if (is_digit_at(text, at))
		read_number(&token, text);
	else
		token = (struct hours_token){T_SIGN, text.data[at], at, at + 1};
	return token;
}

/* ---- the parser's steps ---- */

struct hours_parser {
	struct view text;
	struct hours_token token; /* the next one */
	size_t taken;             /* the end of the token before it */
	struct opening_hours hours;
	struct opening_error error;

	/* These describe the list of dates that is being read. */
	unsigned forms; /* a set of FORM_ bits */
	bool has_day, ends_with_month;
};
enum { FORM_YEAR = 1, FORM_YEARLY = 2, FORM_ONCE = 4 };

static int take(struct hours_parser *self)
{
	int value = self->token.value;
	self->taken = self->token.end;
	self->token = token_from(self->text, self->taken);
	return value;
}

static bool is_sign(struct hours_token token, int sign)
{
	return token.kind == T_SIGN && token.value == sign;
}

static bool take_sign(struct hours_parser *self, int sign)
{
	if (!is_sign(self->token, sign))
		return false;
	take(self);
	return true;
}

/* Take a comma, if the list goes on after it. */
static bool take_comma(
	struct hours_parser *self, bool (*begins_item)(struct hours_token))
{
	return is_sign(self->token, ',') &&
	       begins_item(token_from(self->text, self->token.end)) &&
	       take_sign(self, ',');
}

/* Refuse the tokens that were taken from the byte `at` on. */
static bool refuse_from(
	struct hours_parser *self, size_t at, enum opening_fault fault)
{
	self->error = (struct opening_error){
		fault, {(uint16_t)at, (uint16_t)(self->taken - at)}};
	return false;
}

static bool refuse_next(struct hours_parser *self)
{
	struct hours_token token = self->token;
	bool is_known = token.kind == T_UNSUPPORTED || is_sign(token, '+') ||
			is_sign(token, '/') || is_sign(token, '|') ||
			is_sign(token, '"');

	take(self);
	return refuse_from(self, token.at,
		is_known ? OPENING_UNSUPPORTED : OPENING_UNEXPECTED);
}

static bool expect(
	struct hours_parser *self, int *value, enum hours_token_kind kind)
{
	if (self->token.kind != kind)
		return refuse_next(self);
	*value = take(self);
	return true;
}

/* ---- dates ---- */

/* A part that the text leaves out is ABSENT. */
struct written_date {
	int year, month, day;
};
enum { ABSENT = -1, YEAR_MIN = 1970 };

static bool begins_date(struct hours_token token)
{
	return token.kind == T_YEAR || token.kind == T_MONTH;
}

static struct written_date take_date(struct hours_parser *self)
{
	struct written_date date = {ABSENT, ABSENT, ABSENT};
	if (self->token.kind == T_YEAR)
		date.year = take(self);
	if (self->token.kind == T_MONTH)
		date.month = take(self);
	if (self->token.kind == T_NUMBER &&
		(date.month != ABSENT || date.year == ABSENT))
		date.day = take(self);
	return date;
}

/* Find the key of the first or the last day that a date names. False: there is
 * no such day. */
static bool key_of(uint32_t *key, struct written_date date, bool is_last)
{
	int year = date.year != ABSENT ? date.year : 0;
	int month = date.month != ABSENT ? date.month : is_last ? 12 : 1;
	int64_t days = days_of_month(year, month);
	int64_t day = date.day != ABSENT ? date.day : is_last ? days : 1;

	*key = date_key(year, month, day);
	return (date.year == ABSENT || year >= YEAR_MIN) && day >= 1 &&
	       day <= days;
}

static bool parse_date_range(struct hours_parser *self)
{
	struct opening_hours *hours = &self->hours;
	size_t at = self->token.at;
	struct written_date first = take_date(self), last = first;
	bool may_wrap = first.year == ABSENT;

	if (take_sign(self, '-')) {
		if (!begins_date(self->token) && self->token.kind != T_NUMBER)
			return refuse_next(self);
		last = take_date(self);
		if (last.year == ABSENT && last.month == ABSENT) {
			last.month = first.month;
			may_wrap = false;
		}
		if (last.year == ABSENT)
			last.year = first.year;
	}

	struct opening_dates dates;
	if ((first.year == ABSENT) != (last.year == ABSENT) ||
		(first.month == ABSENT) != (last.month == ABSENT) ||
		(first.day == ABSENT) != (last.day == ABSENT) ||
		!key_of(&dates.first, first, false) ||
		!key_of(&dates.last, last, true) ||
		(dates.first > dates.last && !may_wrap))
		return refuse_from(self, at, OPENING_BAD_DATE);

	/* The year of "2027 Jan 01,Dec 25" may belong to both dates, and the
	 * month of "2027,2028 Jun" to both years. */
	self->forms |= first.month == ABSENT  ? FORM_YEAR
		       : first.year == ABSENT ? FORM_YEARLY
					      : FORM_ONCE;
	if (self->forms & (self->forms - 1))
		return refuse_from(self, at, OPENING_BAD_DATE);
	self->has_day |= first.day != ABSENT;
	self->ends_with_month = first.month != ABSENT && first.day == ABSENT;
	if (hours->dates_count == OPENING_DATES_MAX)
		return refuse_from(self, at, OPENING_TOO_LONG);

	hours->dates[hours->dates_count++] = dates;
	hours->uses_dates = true;
	return true;
}

static bool parse_dates(struct hours_parser *self, struct opening_rule *rule)
{
	self->forms = 0;
	self->has_day = false;
	do {
		if (!parse_date_range(self))
			return false;
	} while (take_comma(self, begins_date));

	rule->dates_until = self->hours.dates_count;
	if (take_sign(self, ':') || !self->has_day || !self->ends_with_month)
		return true;

	/* OpenStreetMap reads "Jan 01,Jun We[2]" as two dates. */
	if (self->token.kind != T_WEEKDAY ||
		!is_sign(token_from(self->text, self->token.end), '['))
		return true;
	size_t at = self->token.at;
	take(self);
	take(self);
	return refuse_from(self, at, OPENING_UNSUPPORTED);
}

/* ---- weekdays ---- */

static bool begins_weekday(struct hours_token token)
{
	return token.kind == T_WEEKDAY || token.kind == T_HOLIDAY ||
	       token.kind == T_DAILY;
}

/* Parse the rest of "Su[1,3-4,-1]" after its bracket. */
static bool parse_weeks(struct hours_parser *self, uint16_t *weeks)
{
	do {
		size_t at = self->token.at;
		bool from_end = take_sign(self, '-');
		int first = 0;
		if (!expect(self, &first, T_NUMBER))
			return false;
		int last = first;
		if (!from_end && take_sign(self, '-') &&
			!expect(self, &last, T_NUMBER))
			return false;
		if (first < 1 || first > last || last > 5)
			return refuse_from(self, at, OPENING_BAD_DATE);

		for (int week = first; week <= last; week++)
			*weeks |= (uint16_t)((from_end ? WEEK_LAST : WEEK_FIRST)
					     << (week - 1));
	} while (take_sign(self, ','));

	self->hours.uses_dates = true;
	return take_sign(self, ']') || refuse_next(self);
}

static void select_weekdays(struct opening_rule *rule, int first, int last)
{
	for (int day = first; day != last; day = (day + 1) % 7)
		rule->weeks[day] = WEEK_EVERY;
	rule->weeks[last] = WEEK_EVERY;
}

static bool parse_weekdays(struct hours_parser *self, struct opening_rule *rule)
{
	do {
		enum hours_token_kind kind = self->token.kind;
		int first = take(self), last = first;
		if (kind == T_HOLIDAY) {
			rule->on_holidays = self->hours.uses_holidays = true;
		} else if (kind == T_DAILY) {
			select_weekdays(rule, 0, 6);
		} else if (take_sign(self, '[')) {
			if (!parse_weeks(self, &rule->weeks[first]))
				return false;
		} else {
			if (take_sign(self, '-') &&
				!expect(self, &last, T_WEEKDAY))
				return false;
			select_weekdays(rule, first, last);
		}
	} while (take_comma(self, begins_weekday));
	return true;
}

/* ---- times ---- */

enum { NOON = 12 * 60, SMALL_HOURS_END = 4 * 60, SUN_OFFSET_MAX = 12 * 60 };

static bool begins_time(struct hours_token token)
{
	return token.kind == T_CLOCK || token.kind == T_EVENT ||
	       is_sign(token, '(');
}

static bool parse_clock(struct hours_parser *self, int *minutes, int most)
{
	size_t at = self->token.at;
	if (self->token.kind == T_NUMBER || self->token.kind == T_YEAR) {
		take(self);
		return refuse_from(self, at, OPENING_BAD_TIME);
	}
	return expect(self, minutes, T_CLOCK) &&
	       (*minutes <= most || refuse_from(self, at, OPENING_BAD_TIME));
}

static bool parse_time(
	struct hours_parser *self, struct opening_time *out, int most)
{
	int event = BY_CLOCK, minutes = 0;
	if (self->token.kind == T_EVENT) {
		event = take(self);
	} else if (take_sign(self, '(')) {
		if (!expect(self, &event, T_EVENT))
			return false;
		bool is_before = take_sign(self, '-');
		if (!is_before && !take_sign(self, '+'))
			return refuse_next(self);
		if (!parse_clock(self, &minutes, SUN_OFFSET_MAX))
			return false;
		if (!take_sign(self, ')'))
			return refuse_next(self);
		minutes = is_before ? -minutes : minutes;
	} else if (!parse_clock(self, &minutes, most)) {
		return false;
	}

	*out = (struct opening_time){(int16_t)minutes, (uint8_t)event, 0};
	return true;
}

/* The text alone decides this. If the sun did, "17:00-sunset" would be open
 * all night in winter. */
static bool ends_next_day(struct opening_time from, struct opening_time until)
{
	if (from.event == BY_CLOCK && until.event == BY_CLOCK)
		return until.minutes <= from.minutes;
	if (from.event == BY_CLOCK)
		return sun_is_morning(until.event) && from.minutes >= NOON;
	if (until.event != BY_CLOCK)
		return !sun_is_morning(from.event) &&
		       sun_is_morning(until.event);
	return sun_is_morning(from.event) ? until.minutes < SMALL_HOURS_END
					  : until.minutes <= NOON;
}

static void widen_reach(struct opening_rule *rule, struct opening_time time)
{
	int reach = SUN_REACH_MINUTES + time.days * MINUTES_A_DAY +
		    (time.minutes < 0 ? -time.minutes : time.minutes);

	if (time.event == BY_CLOCK && time.minutes > rule->clock_end)
		rule->clock_end = time.minutes;
	if (time.event != BY_CLOCK && reach > rule->sun_reach)
		rule->sun_reach = (int16_t)reach;
}

static bool parse_span(struct hours_parser *self, struct opening_rule *rule)
{
	struct opening_hours *hours = &self->hours;
	size_t at = self->token.at;
	struct opening_time from, until;
	if (!parse_time(self, &from, MINUTES_A_DAY - 1))
		return false;
	if (!take_sign(self, '-'))
		return refuse_next(self);
	if (!parse_time(self, &until, 2 * MINUTES_A_DAY))
		return false;

	if (!ends_next_day(from, until)) {
		if (from.event != BY_CLOCK && until.event <= from.event &&
			until.minutes <= from.minutes)
			return refuse_from(self, at, OPENING_NEVER_OPEN);
	} else if (until.event == BY_CLOCK) {
		until.minutes = (int16_t)(until.minutes + MINUTES_A_DAY);
	} else {
		until.days = 1;
	}
	if (hours->span_count == OPENING_SPANS_MAX)
		return refuse_from(self, at, OPENING_TOO_LONG);

	widen_reach(rule, from);
	widen_reach(rule, until);
	hours->uses_sun |= rule->sun_reach > 0;
	hours->spans[hours->span_count++] = (struct opening_span){from, until};
	rule->spans_until = hours->span_count;
	return true;
}

/* ---- rules ---- */

/* Parse the times and the state of a rule. Both may be missing. */
static bool parse_times(
	struct hours_parser *self, struct opening_rule *rule, bool has_days)
{
	if (!has_days && self->token.kind == T_ALWAYS) {
		take(self);
	} else if (begins_time(self->token)) {
		do {
			if (!parse_span(self, rule))
				return false;
		} while (begins_time(self->token) ||
			 take_comma(self, begins_time));
	}

	if (self->token.kind == T_STATE)
		rule->closes = take(self) == 1;
	return true;
}

static bool parse_rule(struct hours_parser *self, bool is_added)
{
	struct opening_hours *hours = &self->hours;
	size_t at = self->token.at;
	struct opening_rule rule = {
		.spans_from = hours->span_count,
		.spans_until = hours->span_count,
		.dates_from = hours->dates_count,
		.dates_until = hours->dates_count,
	};

	if (begins_date(self->token) && !parse_dates(self, &rule))
		return false;
	if (!begins_weekday(self->token))
		select_weekdays(&rule, 0, 6);
	else if (!parse_weekdays(self, &rule))
		return false;

	size_t times_at = self->token.at;
	bool has_days = times_at != at;
	if (!parse_times(self, &rule, has_days))
		return false;
	/* A comma after days alone would read as a part of their list. */
	if (self->token.at == times_at &&
		(!has_days || is_sign(self->token, ',')))
		return refuse_next(self);
	if (self->token.kind != T_END && !is_sign(self->token, ';') &&
		!is_sign(self->token, ','))
		return refuse_next(self);

	rule.replaces = !is_added && !rule.closes;
	if (rule.replaces && !has_days && hours->rule_count > 0)
		return refuse_from(self, at, OPENING_REPLACES_ALL);
	if (hours->rule_count == OPENING_RULES_MAX)
		return refuse_from(self, at, OPENING_TOO_LONG);
	hours->rules[hours->rule_count++] = rule;
	return true;
}

static bool parse_rules(struct hours_parser *self)
{
	struct hours_token first = self->token;
	bool is_added = false;
	do {
		if (!parse_rule(self, is_added))
			return false;
		is_added = take_sign(self, ',');
	} while (is_added ||
		 (take_sign(self, ';') && self->token.kind != T_END));

	bool is_one_word = first.kind == T_STATE && self->hours.rule_count == 1;
	return is_one_word || !opening_hours_never_open(&self->hours) ||
	       refuse_from(self, first.at, OPENING_NEVER_OPEN);
}

bool opening_hours_parse(struct opening_hours *out, struct opening_error *error,
	struct view text)
{
	if (text.size > OPENING_BYTES_MAX) {
		*error = (struct opening_error){
			OPENING_TOO_LONG, {0, OPENING_BYTES_MAX}};
		return false;
	}

	struct hours_parser parser;
	memset(&parser, 0, sizeof(parser));
	parser.text = text;
	parser.token = token_from(text, 0);
	if (!parse_rules(&parser)) {
		*error = parser.error;
		return false;
	}
	*out = parser.hours;
	return true;
}
