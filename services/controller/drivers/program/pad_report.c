/* controller/drivers/program/pad_report.c -- see pad_report.h.
 */
#include "pad_report.h"

#include <string.h>
#include <strings.h>

#include "contract/policy/expression.h"
#include "text/number.h"
#include "wire/wire.h"
#include "wire/aircraft_id.h"

enum { STATE_WORDS_MAX = 3, WORDS_MAX = 1 + 2 * WEATHER_KINDS };

static const struct {
	const char *word;
	enum pad_is is;
	bool by_air;
} states[] = {
	{"empty", PAD_EMPTY, false},
	{"occupied", PAD_OCCUPIED, false},
	{"departed", PAD_EMPTY, true},
	{"landed", PAD_OCCUPIED, true},
	{"unknown", PAD_UNKNOWN, false},
};

bool pad_report_is_word(struct view text)
{
	return text.size > 0 && text.size < DRIVER_NAME_SIZE &&
	       memchr(text.data, ' ', text.size) == NULL && text_is_plain(text);
}

/* Split a line into words. Return their number; WORDS_MAX + 1: too many. */
static size_t split(struct view words[WORDS_MAX], struct view line)
{
	size_t count = 0, at = 0;

	while (at < line.size) {
		size_t begin = at;

		while (at < line.size &&
			memchr(" \t\r", line.data[at], 3) == NULL)
			at++;
		if (at > begin && count == WORDS_MAX)
			return WORDS_MAX + 1;
		if (at > begin)
			words[count++] = view_of(line.data + begin, at - begin);
		at++;
	}
	return count;
}

static bool read_state(struct pad_report *out, struct view word)
{
	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
		if (!view_equal(view_text(states[i].word), word))
			continue;
		out->is = states[i].is;
		out->by_air = states[i].by_air;
		return true;
	}
	return false;
}

/* Read the rest of a line after the word "refused". */
static const char *read_refusal(
	struct pad_report *out, size_t pad, struct view line, struct view first)
{
	const uint8_t *end = line.data + line.size;
	if (first.size == 0)
		return "the operator needs a reason for the refusal; print it "
		       "like \"A refused too much wind\"";
	while (memchr(" \t\r", end[-1], 3) != NULL)
		end--;
	*out = (struct pad_report){.pad = pad};
	driver_copy_reason(
		out->refusal, view_of(first.data, (size_t)(end - first.data)));
	return NULL;
}

/* Return the kind of weather with this name; WEATHER_KINDS: none. */
static size_t find_weather(struct view word)
{
	size_t kind = 0;
	while (kind < WEATHER_KINDS &&
		!view_equal(
			word, view_text(field_kinds[FIELD_WIND + kind].name)))
		kind++;
	return kind;
}

/* Read a number like 4.5 or 9e-05, or "unknown" and "nan" as -1. One failed
 * sensor must not stop the landings that need only the others. */
static bool read_measure(double *out, struct view word)
{
	char text[DRIVER_NAME_SIZE] = "";
	*out = -1;
	if (view_equal(word, view_text("unknown")))
		return true;
	if (!pad_report_is_word(word))
		return false;
	memcpy(text, word.data, word.size);
	if (strcasecmp(text + (text[0] == '-'), "nan") == 0)
		return true;
	if (number_is_hexadecimal(text) || !number_parse(out, text))
		return false;

	/* Rounding can leave a moving average just below 0, like -1e-17. */
	if (*out < 0 && *out > -1e-9)
		*out = 0;
	return *out >= 0;
}

static const char *read_weather(
	struct pad_report *out, const struct view *words, size_t count)
{
	struct pad_report report = {0};
	for (size_t i = 1; i < count; i += 2) {
		size_t kind =
			i + 1 < count ? find_weather(words[i]) : WEATHER_KINDS;
		if (kind == WEATHER_KINDS ||
			(report.has_weather >> kind & 1) != 0 ||
			!read_measure(&report.weather[kind], words[i + 1]))
			return "print each weather quantity once, followed by "
			       "a number or \"unknown\", like \"weather wind "
			       "4.5 gust 7 rain 0 visibility 5000\"";
		report.has_weather |= 1u << kind;
	}
	*out = report;
	return NULL;
}

/* Return the index of the pad with this name; pad_count: none. */
static size_t find_pad(const struct driver_setup *setup, struct view word)
{
	size_t pad = 0;
	while (pad < setup->pad_count &&
		!view_equal(view_text(setup->pads[pad]), word))
		pad++;
	return pad;
}

const char *pad_report_read(struct pad_report *out,
	const struct driver_setup *setup, struct view line)
{
	struct view words[WORDS_MAX] = {0};
	size_t count = split(words, line);
	struct pad_report report = {0};
	bool is_refusal = view_equal(words[1], view_text("refused"));
	bool is_stop = view_equal(words[1], view_text("stop"));

	/* A pad may be named "weather", but no state is named like "wind". */
	if (view_equal(words[0], view_text("weather")) &&
		find_weather(words[1]) < WEATHER_KINDS)
		return read_weather(out, words, count);

	if (count < 2 || (count > STATE_WORDS_MAX && !is_refusal && !is_stop))
		return "print a pad, its state and the aircraft's name, like "
		       "\"A occupied JA01XY\"";

	report.pad = find_pad(setup, words[0]);
	if (report.pad == setup->pad_count)
		return "the port has no such pad; begin the line with a pad of "
		       "this port, or add the pad (perch-wallet set-port)";

	if (is_refusal)
		return read_refusal(out, report.pad, line, words[2]);

	/* A stop counts whatever follows it on its line. */
	if (is_stop) {
		*out = (struct pad_report){.pad = report.pad, .is_stop = true};
		return NULL;
	}

	if (!read_state(&report, words[1]))
		return "no such state; print empty, occupied, departed, "
		       "landed, unknown, refused or stop after the pad";

	struct aircraft_id id;
	enum err err = aircraft_id_read(&id, words[2]);
	if (err != ERR_OK)
		return aircraft_id_advice(err, false);
	if (report.is == PAD_OCCUPIED)
		memcpy(report.aircraft, id.text, sizeof(id.text));
	*out = report;
	return NULL;
}

size_t pad_report_press(const struct driver_setup *setup, struct view line)
{
	struct view words[WORDS_MAX] = {0};

	split(words, line);
	return view_equal(words[1], view_text("stop"))
		       ? find_pad(setup, words[0])
		       : PERCH_PADS_MAX;
}

bool pad_report_unknown(struct pad_report *out,
	const struct driver_setup *setup, struct view line)
{
	struct view words[WORDS_MAX] = {0};

	split(words, line);
	*out = (struct pad_report){.pad = find_pad(setup, words[0])};
	if (!view_equal(words[0], view_text("weather")) ||
		(out->pad < setup->pad_count &&
			find_weather(words[1]) == WEATHER_KINDS))
		return out->pad < setup->pad_count;

	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		out->has_weather |= 1u << kind;
		out->weather[kind] = -1;
	}
	return true;
}
