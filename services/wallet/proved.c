/* wallet/proved.c -- see proved.h. */
#include "proved.h"

#include <string.h>

#include "lookup.h"
#include "values.h"

static bool await_event(struct wallet *wallet, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	*event = (struct perch_event){.type = PERCH_EVENT_WAKE, .err = err};
	return err == PERCH_OK && wallet_wait(wallet, *request, event) &&
	       event->type != PERCH_EVENT_FAILED;
}

/* Add a page's reservations that are not in the list yet, up to `count_max`.
 * Return true if there were any. */
static bool add_page(struct port_reader *reader,
	const struct perch_timetable *page, size_t count_max)
{
	size_t before = reader->count;

	for (size_t i = 0;
		i < page->reservations_count && reader->count < count_max;
		i++) {
		if (!port_reader_has(reader, &page->reservations[i]))
			reader->list[reader->count++] = page->reservations[i];
	}
	return reader->count > before;
}

/* Put the reservations that a window's proof shows into the reader's list.
 * False: `event` has no answer. */
static bool read_shown(struct wallet *wallet, struct port_reader *reader,
	const struct perch_window *window, struct perch_event *event)
{
	size_t wanted = window->shown < PERCH_PROOF_MAX ? window->shown
							: PERCH_PROOF_MAX;

	reader->is_mixed = false;
	reader->count = window->count;
	memcpy(reader->list, window->reservations,
		window->count * sizeof(reader->list[0]));

	for (bool more = reader->count > 0; more && reader->count < wanted;) {
		uint64_t request;
		enum perch_err err = perch_timetable(wallet->client,
			reader->port, reader->list[reader->count - 1].start,
			&request);

		if (!await_event(wallet, err, &request, event))
			return false;
		reader->is_mixed =
			event->timetable->as_of.height != window->proof.height;
		more = !reader->is_mixed &&
		       add_page(reader, event->timetable, wanted);
	}
	return true;
}

enum port_read_result proved_window(struct wallet *wallet,
	struct port_reader *reader, struct period time, uint64_t least_height,
	struct perch_event *event)
{
	static struct perch_window window; /* outlasts the next request */
	enum port_read_result result = PORT_READ_OUTDATED;

	for (int i = 0; i < PROVED_TRIES_MAX; i++) {
		uint64_t request;
		enum perch_err err = perch_prove_window(wallet->client,
			reader->port, time.from, time.until, &request);

		if (!await_event(wallet, err, &request, event))
			return PORT_READ_UNPROVED;
		window = *event->window;
		reader->evaluator = event->evaluator;
		if (!read_shown(wallet, reader, &window, event))
			return PORT_READ_UNPROVED;

		bool is_old = window.proof.height < least_height;
		if (!is_old && perch_window_check(&window, reader->port,
				       time.from, time.until, reader->list,
				       reader->count) == PERCH_OK) {
			reader->proof = window.proof;
			return PORT_READ_PROVED;
		}

		result = is_old             ? PORT_READ_UNPROVED
			 : reader->is_mixed ? PORT_READ_OUTDATED
					    : PORT_READ_FALSE;
		if (!perch_switch_evaluator(wallet->client) &&
			result == PORT_READ_FALSE)
			break;
		if (is_old)
			(void)lookup_await_height(wallet, least_height,
				wallet->timeout_ms / PROVED_TRIES_MAX);
	}
	return result;
}

enum port_read_result proved_read(struct wallet *wallet,
	struct proved_tries *tries, const struct port_reader **out,
	const char *port, struct period time, enum proved_age age)
{
	static struct port_reader reader;
	struct perch_event event;

	reader.port = port;
	*out = &reader;
	enum port_read_result result = proved_window(wallet, &reader, time,
		age == PROVED_CURRENT ? wallet->final_height : 0, &event);
	tries->proof = (struct proved_source){result == PORT_READ_PROVED,
		reader.proof.height, reader.evaluator};

	/* The evaluator has listed a reservation at this port and time. So if
	 * the port is unknown, or the query is invalid, the evaluator has
	 * invented that reservation. */
	bool is_invented = result == PORT_READ_UNPROVED &&
			   (event.type == PERCH_EVENT_FAILED
					   ? event.err == PERCH_ERR_NOT_FOUND
					   : event.err != PERCH_OK);
	return is_invented ? PORT_READ_FALSE : result;
}

void proved_note_list(struct proved_tries *tries,
	const struct perch_event *event, const struct perch_as_of *as_of)
{
	if (!tries->list.is_known)
		tries->list = (struct proved_source){
			true, as_of->height, event->evaluator};
}

bool proved_may_retry(struct wallet *wallet, struct proved_tries *tries,
	enum port_read_result *result)
{
	const struct proved_source list = tries->list, proof = tries->proof;
	struct perch_node_info other;

	if (*result != PORT_READ_FALSE)
		return false;
	if (proof.is_known && proof.height > list.height)
		*result = PORT_READ_OUTDATED;
	else if (!perch_evaluator_at(wallet->client, ++tries->failures, &other))
		return false;
	if (++tries->count == PROVED_TRIES_MAX)
		return false;

	/* Switch away from the evaluator that gave the list, unless
	 * proved_window has done so already. */
	if (!proof.is_known || proof.evaluator == list.evaluator)
		(void)perch_switch_evaluator(wallet->client);
	tries->list = tries->proof = (struct proved_source){0};
	wallet_await_evaluator(wallet);
	return true;
}

/* Replace a record by the proved one with this id. */
static enum port_read_result prove_record(struct wallet *wallet,
	struct proved_tries *tries, const struct perch_id *id,
	struct perch_reservation *record, enum proved_age age)
{
	const struct port_reader *reader;
	enum port_read_result result =
		proved_read(wallet, tries, &reader, record->port,
			(struct period){record->start, record->start + 1}, age);

	if (result != PORT_READ_PROVED)
		return result;
	for (size_t i = 0; i < reader->count; i++) {
		if (memcmp(&reader->list[i].id, id, sizeof(*id)) == 0) {
			*record = reader->list[i];
			return PORT_READ_PROVED;
		}
	}
	return PORT_READ_FALSE;
}

int proved_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, enum proved_age age)
{
	enum port_read_result result;
	struct proved_tries tries = {0};

	do {
		struct history_reader history = {.reservation = id};
		int code = lookup_newest(wallet, &history, out, NULL);

		if (code != EXIT_GRANTED)
			return code;
		if (out->state >= PERCH_WAITLISTED) {
			out->version = out->flags = 0;
			return EXIT_GRANTED;
		}
		proved_note_list(
			&tries, &history.event, &history.event.history->as_of);
		result = prove_record(wallet, &tries, id, out, age);
	} while (proved_may_retry(wallet, &tries, &result));

	return result == PORT_READ_PROVED
		       ? EXIT_GRANTED
		       : wallet_print_error(wallet, EXIT_UNKNOWN,
				 proved_word(result),
				 proved_text(wallet, result));
}

int proved_stay(struct wallet *wallet, const char *argument,
	struct perch_reservation *out)
{
	struct perch_id id = wallet_id(wallet, argument);

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = proved_reservation(wallet, &id, out, PROVED_ANY_AGE);
	if (code != EXIT_GRANTED)
		return code;

	if (out->state != PERCH_OCCUPIED && out->state != PERCH_OVERSTAY &&
		(out->state != PERCH_CONTINGENT ||
			(out->flags & PERCH_ON_PAD) == 0))
		wallet_refuse(wallet, argument,
			"expected a landing whose aircraft is on the pad; see "
			"`perch-wallet inquire PORT`");
	return EXIT_GRANTED;
}

const char *proved_word(enum port_read_result result)
{
	return result == PORT_READ_FALSE      ? perch_err_name(PERCH_ERR_ROOT)
	       : result == PORT_READ_OUTDATED ? "busy"
					      : "interrupted";
}

const char *proved_text(
	const struct wallet *wallet, enum port_read_result result)
{
	if (result == PORT_READ_FALSE)
		return wallet_localize(wallet,
			"the evaluator's answer is not what the ledger "
			"proves; do not use it");
	if (result == PORT_READ_OUTDATED)
		return wallet_localize(wallet,
			"the timetable changed while it was being verified; "
			"try again");
	return wallet_localize(wallet,
		"the command was interrupted, or the evaluator gave no "
		"current answer; nothing was sent, so run it again");
}
