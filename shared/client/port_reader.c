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
	reader->early.request = 0;
	reader->early.has_come = false;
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
	else if (reader->expects_change &&
		 perch_timetable(client, reader->port, 0,
			 &reader->early.request) != PERCH_OK)
		reader->early.request = 0;
}

/* A proof is late if its block needs a certificate from a node. */
bool port_reader_takes_early(
	struct port_reader *reader, const struct perch_event *event)
{
	struct port_reader_early *early = &reader->early;

	if (early->request == 0 || event->request != early->request ||
		event->request == reader->request)
		return false;

	early->request = 0;
	early->has_come = event->type == PERCH_EVENT_TIMETABLE;
	if (early->has_come) {
		early->evaluator = event->evaluator;
		early->page = *event->timetable;
	}
	return true;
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

static enum port_read_result on_early_page(struct port_reader *reader,
	struct perch *client, const struct perch_timetable *page,
	unsigned evaluator)
{
	reader->early.request = 0;
	reader->early.has_come = false;
	if (page->as_of.height != reader->proof.height ||
		evaluator != reader->evaluator)
		return ask_page(reader, client);
	return on_page(reader, client, page);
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
	if (reader->early.has_come)
		return on_early_page(reader, client, &reader->early.page,
			reader->early.evaluator);
	reader->request = reader->early.request;
	return reader->request != 0 ? PORT_READ_PARTIAL
				    : ask_page(reader, client);
}

static enum port_read_result on_answer(struct port_reader *reader,
	struct perch *client, const struct perch_event *event)
{
	if (event->type == PERCH_EVENT_PROOF) {
		reader->evaluator = event->evaluator;
		return on_proof(reader, client, event->proof);
	}
	if (reader->early.request != 0)
		return on_early_page(
			reader, client, event->timetable, event->evaluator);
	return on_page(reader, client, event->timetable);
}

enum port_read_result port_reader_on_answer(struct port_reader *reader,
	struct perch *client, const struct perch_event *event)
{
	reader->request = 0;
	enum port_read_result result = on_answer(reader, client, event);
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
