/* check/wait_case.c -- see wait_case.h. The order of the values is that of
 * web/page/desk/no_clearance.js. */
#include "wait_case.h"

#include <string.h>

#include "contract/readiness/readiness.h"
#include "lines.h"

#define READ_COUNT(lines, array)                                               \
	(size_t) lines_number(lines, 0, sizeof(array) / sizeof(*(array)))
#define READ_FIXED(lines, value) lines_fixed(lines, &(value), sizeof(value))

static void read_half(struct lines *lines, struct perch_reservation *half)
{
	static const unsigned flags[] = {PERCH_AIRBORNE, PERCH_ON_PAD,
		PERCH_STRANDED, PERCH_SEEN, PERCH_EMERGENCY, PERCH_INSISTS};

	READ_FIXED(lines, half->id);
	READ_FIXED(lines, half->operator_key);
	LINES_NAME(lines, half->aircraft);
	LINES_NAME(lines, half->pad);
	half->movement = lines_movement(lines);
	half->state = (unsigned)lines_number(lines, 0, PERCH_REVOKED);
	half->start = lines_time(lines);
	half->asked = lines_time(lines);
	for (size_t i = 0; i < sizeof(flags) / sizeof(*flags); i++)
		half->flags |= lines_flag(lines) ? flags[i] : 0;
}

static void read_lock(struct lines *lines, struct perch_lock *lock)
{
	READ_FIXED(lines, lock->reservation);
	READ_FIXED(lines, lock->operator_key);
	LINES_NAME(lines, lock->aircraft);
	lock->movement = lines_movement(lines);
	lock->until = lines_time(lines);
	lock->unseen = lines_flag(lines);
}

/* The page passes units of 1e-7 degrees. */
static double read_degrees(struct lines *lines, int64_t max)
{
	return (double)lines_number(lines, -max * 10000000, max * 10000000) /
	       1e7;
}

static void read_pad(struct lines *lines, struct perch_pad *pad)
{
	LINES_NAME(lines, pad->name);
	LINES_NAME(lines, pad->group);
	pad->open = lines_flag(lines);
	pad->blocked = lines_flag(lines);
	pad->unusable_until = lines_time(lines);
	pad->stops_count = READ_COUNT(lines, pad->stops);

	pad->closures_count = READ_COUNT(lines, pad->closures);
	for (size_t i = 0; i < pad->closures_count; i++) {
		pad->closures[i].planned = lines_flag(lines);
		pad->closures[i].from = lines_time(lines);
		pad->closures[i].until = lines_time(lines);
	}

	if ((pad->standing_count = lines_flag(lines)) > 0)
		pad->standing->by_person = lines_flag(lines);
	if ((pad->lock_count = lines_flag(lines)) > 0)
		read_lock(lines, pad->lock);
	if ((pad->position_count = lines_flag(lines)) > 0) {
		pad->position->latitude = read_degrees(lines, 90);
		pad->position->longitude = read_degrees(lines, 180);
	}
}

/* Return NULL if the page has not loaded the port. */
static const struct perch_port *read_port(
	struct lines *lines, struct perch_port *port)
{
	port->pads_count = READ_COUNT(lines, port->pads);
	for (size_t i = 0; i < port->pads_count; i++)
		read_pad(lines, &port->pads[i]);
	return port->pads_count > 0 ? port : NULL;
}

/* A word of a newer release stands for some fault. */
static enum perch_port_state read_readiness(struct lines *lines)
{
	char word[PERCH_NAME_MAX + 1];

	LINES_NAME(lines, word);
	for (unsigned i = 0; i < READINESS_STATES; i++) {
		if (word[0] == '\0' || strcmp(word, readiness_name(i)) == 0)
			return i;
	}
	return PERCH_PORT_OTHER;
}

bool wait_case_read(struct wait_case *out, char *text)
{
	struct uncleared_question *question = &out->question;
	struct lines lines = {text};

	*out = (struct wait_case){.question = {out->halves}};
	question->now = lines_time(&lines);
	read_half(&lines, &out->halves[0]);
	question->port = read_port(&lines, &out->ports[0]);
	question->readiness = read_readiness(&lines);

	if (lines_flag(&lines)) {
		read_half(&lines, &out->halves[1]);
		question->other = &out->halves[1];
		question->other_port = read_port(&lines, &out->ports[1]);
	}

	out->destination.must_wait = lines_flag(&lines);
	question->destination = &out->destination;
	out->refusal.code = (unsigned)lines_number(&lines, 0, UINT8_MAX);
	question->refusal = &out->refusal;
	return lines_end(&lines);
}
