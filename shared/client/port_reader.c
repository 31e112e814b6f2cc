/* client/port_reader.c -- read and check a port's reservations, page by page.
 */
#include "client/port_reader.h"

#include <string.h>

/* Request the next page: the reservations that end after the start of the last
 * one in the list. So pages overlap. */
static enum port_read_result ask_page(
	struct port_reader *reader, struct perch *client)
{
	int64_t from =
		reader->count == 0 ? 0 : reader->list[reader->count - 1].start;

	if (perch_timetable(client, reader->port, from, &reader->request) ==
		PERCH_OK)
		return PORT_READ_PARTIAL;
	reader->request = 0;
	return PORT_READ_OUTDATED;
}

void port_reader_request(struct port_reader *reader, struct perch *client)
{
	if (reader->request != 0)
		return;
	if (reader->needs_no_proof) {
		reader->count = 0;
		(void)ask_page(reader, client);
		return;
	}

	const struct perch_hash *known =
		reader->is_proved ? &reader->proof.live.hash : NULL;
	enum perch_err err =
		reader->first == 0
			? perch_prove_port(
				  client, reader->port, &reader->request)
			: perch_prove_first(client, reader->port, reader->first,
				  known, &reader->request);
	if (err != PERCH_OK)
		reader->request = 0;
}

bool port_reader_has(
	const struct port_reader *reader, const struct perch_reservation *r)
{
	for (size_t i = reader->count; i-- > 0;) {
		const struct perch_reservation *other = &reader->list[i];

		if (r->start > other->start)
			return false;
		if (r->start < other->start ||
			memcmp(&r->id, &other->id, sizeof(r->id)) == 0)
			return true;
	}
	return false;
}

static enum port_read_result on_proof(struct port_reader *reader,
	struct perch *client, const struct perch_proof *proof)
{
	bool is_same =
		reader->is_proved && memcmp(&reader->proof.live, &proof->live,
					     sizeof(proof->live)) == 0;

	if (strcmp(proof->port.name, reader->port) != 0 ||
		(proof->cuts_count > 0 && proof->covered < reader->first))
		return PORT_READ_FALSE;

	/* A change after the first reservations leaves them as they are. */
	reader->proof = *proof;
	reader->is_proved =
		is_same || (reader->is_proved && proof->cuts_count > 0 &&
				   perch_proof_check(proof, reader->list,
					   reader->count) == PERCH_OK);
	if (!is_same)
		reader->has_more = proof->cuts_count > 0;
	if (reader->is_proved)
		return PORT_READ_PROVED;

	reader->is_mixed = false;
	reader->count = 0;
	return ask_page(reader, client);
}

/* Return how many reservations the list is to have at most. */
static size_t count_wanted(const struct port_reader *reader)
{
	size_t count =
		reader->needs_no_proof ? reader->first : reader->proof.covered;

	return count > 0 && count < PERCH_PROOF_MAX ? count : PERCH_PROOF_MAX;
}

static enum port_read_result on_page(struct port_reader *reader,
	struct perch *client, const struct perch_timetable *page)
{
	size_t before = reader->count, wanted = count_wanted(reader);

	if (page->as_of.height != reader->proof.height)
		reader->is_mixed = true;
	reader->has_more = page->more;
	for (size_t i = 0; i < page->reservations_count; i++) {
		if (port_reader_has(reader, &page->reservations[i]))
			continue;
		if (reader->count < wanted)
			reader->list[reader->count++] = page->reservations[i];
		else
			reader->has_more = true;
	}
	if (page->more && reader->count > before && reader->count < wanted)
		return ask_page(reader, client);
	if (reader->needs_no_proof)
		return PORT_READ_UNPROVED;

	reader->has_more = reader->proof.cuts_count > 0;
	reader->is_proved = perch_proof_check(&reader->proof, reader->list,
				    reader->count) == PERCH_OK;
	if (reader->is_proved)
		return PORT_READ_PROVED;
	return reader->is_mixed ? PORT_READ_OUTDATED : PORT_READ_FALSE;
}

enum port_read_result port_reader_on_answer(struct port_reader *reader,
	struct perch *client, const struct perch_event *event)
{
	reader->request = 0;
	enum port_read_result result =
		event->type == PERCH_EVENT_PROOF
			? on_proof(reader, client, event->proof)
			: on_page(reader, client, event->timetable);
	if (result != PORT_READ_PROVED || !reader->has_more ||
		reader->count == 0 ||
		reader->list[reader->count - 1].start > reader->until)
		return result;

	reader->first = reader->count <= UINT16_MAX / 4
				? (uint16_t)(4 * reader->count)
				: 0;
	reader->is_proved = false;
	port_reader_request(reader, client);
	return reader->request != 0 ? PORT_READ_PARTIAL : PORT_READ_OUTDATED;
}
