/* client/port_reader.h -- reads a port's reservations from the evaluator, and
 * checks them against the ledger's proof. This header is not installed.
 *
 * The evaluator is not a node, and is not trusted. It first sends a proof of
 * the port at its newest final block, and then the reservations, page by page.
 * They are used only if they are exactly those that the proof covers.
 *
 * A caller that knows of a change can have the first page requested together
 * with the proof, which saves a round trip. This early page is used only if it
 * has the proof's height and sender. Otherwise it is requested again.
 */
#ifndef PERCH_CLIENT_PORT_READER_H
#define PERCH_CLIENT_PORT_READER_H

#include <perch/client.h>

enum port_read_result {
	PORT_READ_PARTIAL,  /* the next page of reservations was requested */
	PORT_READ_PROVED,   /* the reservations match the ledger's proof */
	PORT_READ_OUTDATED, /* new blocks came between the pages: ask again */
	PORT_READ_FALSE,    /* the reservations contradict the ledger's proof */
	PORT_READ_UNPROVED, /* all reservations were read, without a proof */
};

struct port_reader_early {
	uint64_t request; /* id of the open request for it; 0: none */
	bool has_come;    /* before the proof */
	unsigned evaluator;
	struct perch_timetable page;
};

struct port_reader {
	uint64_t request; /* id of the open request; 0: none */
	const char *port;
	bool needs_no_proof;
	bool expects_change; /* request the first page with the proof */
	/* Read only the first so many reservations, or a few more. 0: all. */
	uint16_t first;
	/* Raise `first` until the proved list has all reservations that start
	 * by this time. 0: never raise it. */
	int64_t until;
	bool has_more; /* the port has later reservations than `list` */
	struct perch_proof proof;
	unsigned evaluator; /* index of the one that has sent the proof */
	struct port_reader_early early;
	bool is_proved; /* the list matches the ledger's proof */
	bool is_mixed;  /* a page is of another height than the proof */
	size_t count;   /* number of reservations in `list` */
	struct perch_reservation list[PERCH_PROOF_MAX];
};

/* Start reading the reservations, unless a request is still open. */
void port_reader_request(struct port_reader *reader, struct perch *client);
/* With `expects_change`, call this first for each event. Return true if it has
 * kept or dropped an early page that came before the proof. */
bool port_reader_takes_early(
	struct port_reader *reader, const struct perch_event *event);
/* Process the evaluator's answer to the open request. */
enum port_read_result port_reader_on_answer(struct port_reader *reader,
	struct perch *client, const struct perch_event *event);
/* True if a page repeats this reservation: the list has it, or a later one. */
bool port_reader_has(
	const struct port_reader *reader, const struct perch_reservation *r);

#endif
