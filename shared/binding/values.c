/* binding/values.c -- writes the records that the packages have as types. The
 * names are those of schemas/python/perch/values.py.
 */
#include <string.h>

#include "binding/job.h"
#include "calls/booking.h"
#include "client/convert.h"
#include "client/history.h"
#include "ledger/block.h"
#include "wire/explain.h"
#include "wire/wire.h"

/* The end of a closure that has none: the year 2100. */
static const int64_t for_ever = INT64_C(4102444800000);

/* ---- reservations ---- */

static void put_slot(
	struct perch_job *job, const char *pad, int64_t start, int64_t end)
{
	put_text(job, "pad", pad);
	put_time(job, "start", start);
	put_time(job, "end", end);
}

void put_reservation(struct perch_job *job, const char *name,
	const struct perch_reservation *self)
{
	bool has_rate = self->terms_count > 0 && self->terms[0].rate_count > 0;
	const struct perch_rate *rate = &self->terms[0].rate[0];

	put_map(job, name, "Reservation");
	put_slot(job, self->pad, self->start, self->end);
	put_hex(job, "id", &self->id, sizeof(self->id));
	put_text(job, "port", self->port);
	put_text(job, "state", perch_state_name(self->state));
	put_hex(job, "operator", &self->operator_key,
		sizeof(self->operator_key));
	put_uint(job, "price", has_rate ? rate->price : 0);
	put_text(job, "currency", has_rate ? rate->currency : "");

	put_time_or_nil(job, "asked", self->asked);
	put_flag(job, "parked",
		self->state == PERCH_OCCUPIED && self->until != 0);
	put_text(job, "movement", movement_name(self->movement));
	put_uint(job, "version", self->version);
	put_time_or_nil(job, "cleared_until",
		self->state == PERCH_CLEARED ? self->until : 0);
	put_flag(job, "emergency", (self->flags & PERCH_EMERGENCY) != 0);
	put_flag(job, "landed", reservation_has_landed(self));
	put_flag(job, "unidentified", (self->flags & PERCH_UNIDENTIFIED) != 0);
	put_flag(job, "went_around", (self->flags & PERCH_WENT_AROUND) != 0);
	put_flag(job, "insists", (self->flags & PERCH_INSISTS) != 0);
	put_end(job);
}

/* ---- pads ---- */

void put_stops(
	struct perch_job *job, const char *name, const struct perch_pad *pad)
{
	put_list(job, name);
	for (size_t i = 0; i < pad->stops_count; i++) {
		const struct perch_stop *stop = &pad->stops[i];

		put_map(job, NULL, "Stop");
		put_uint(job, "number", stop->number);
		put_hex(job, "key", &stop->key, sizeof(stop->key));
		put_text(job, "reason", stop->reason);
		put_time(job, "since", stop->since);
		put_end(job);
	}
	put_end(job);
}

void put_lock(
	struct perch_job *job, const char *name, const struct perch_pad *pad)
{
	const struct perch_lock *lock = &pad->lock[0];

	if (pad->lock_count == 0) {
		put_nil(job, name);
		return;
	}
	put_map(job, name, "Lock");
	put_uint(job, "number", lock->number);
	put_text(job, "pad", pad->name);
	put_hex(job, "reservation", &lock->reservation,
		sizeof(lock->reservation));
	put_hex(job, "operator", &lock->operator_key,
		sizeof(lock->operator_key));
	put_text(job, "aircraft", lock->aircraft);
	put_text(job, "movement", movement_name(lock->movement));
	put_time(job, "until", lock->until);
	put_time_or_nil(job, "withdrawn", lock->withdrawn);
	put_end(job);
}

static void put_closure(struct perch_job *job, const struct perch_closure *self)
{
	put_map(job, NULL, "Closure");
	put_uint(job, "number", self->number);
	put_flag(job, "by_authority", self->by_authority);
	put_text(job, "reason", self->reason);
	put_time(job, "start", self->from);
	put_time_or_nil(job, "end", self->until < for_ever ? self->until : 0);
	put_end(job);
}

static void put_position(struct perch_job *job, const struct perch_pad *pad)
{
	if (pad->position_count == 0) {
		put_nil(job, "position");
		return;
	}
	put_map(job, "position", "Position");
	put_real(job, "latitude", pad->position[0].latitude);
	put_real(job, "longitude", pad->position[0].longitude);
	put_real(job, "elevation", pad->position[0].elevation);
	put_end(job);
}

void put_pad(struct perch_job *job, const char *name,
	const struct perch_pad *pad, int64_t now)
{
	const char *fault = perch_pad_unusable(pad, now);

	put_map(job, name, "Pad");
	put_text(job, "name", pad->name);
	put_text(job, "group", pad->group);
	put_stops(job, "stops", pad);

	put_list(job, "closures");
	if (!pad->open) /* by the genesis */
		put_closure(job, &(struct perch_closure){0});
	for (size_t i = 0; i < pad->closures_count; i++) {
		if (now < pad->closures[i].until)
			put_closure(job, &pad->closures[i]);
	}
	put_end(job);

	put_text(job, "fault", fault != NULL ? fault : "");
	put_flag(job, "blocked", pad->blocked);
	put_lock(job, "lock", pad);
	put_position(job, pad);
	put_end(job);
}

/* ---- operations and blocks ---- */

void put_operation_name(struct perch_job *job, const char *name, unsigned kind)
{
	const struct schema_rule *rule =
		kind > UINT8_MAX ? NULL
				 : schema_of_op((uint8_t)perch_op_newest(kind));

	put_text(job, name,
		rule != NULL ? rule->name + strlen("op_") : "unknown");
}

/* Details have no tag: their shape says which rule they follow. Those of a
 * later release follow none. */
static void put_details(
	struct perch_job *job, const struct perch_outcome *outcome)
{
	struct view bytes =
		view_of(outcome->details.data, outcome->details.size);
	struct wire_reader reader = wire_reader_of(bytes);
	size_t count = wire_read_list(&reader, 1, SIZE_MAX);
	const struct schema_rule *found = NULL;

	for (size_t i = 0; count > 0 && found == NULL && i < SCHEMA_RULES;
		i++) {
		const struct schema_rule *rule = &schema_rules[i];

		if (rule->field_count == count &&
			strncmp(rule->name, "detail_", strlen("detail_")) ==
				0 &&
			schema_accepts(rule, bytes))
			found = rule;
	}
	put_fields(job, "details", found, bytes);
}

/* Anybody can put any bytes into an operation. It is refused then, and its name
 * here is "unknown". */
void put_operation(struct perch_job *job, const struct perch_key *signer,
	unsigned kind, struct view body, const struct perch_outcome *outcome)
{
	const struct schema_rule *rule = schema_of_op((uint8_t)kind);
	struct perch_reservation made;

	if (rule != NULL && !schema_accepts(rule, body))
		rule = NULL;

	put_map(job, NULL, "Operation");
	put_operation_name(job, "name", rule != NULL ? kind : 0);
	put_fields(job, "fields", rule, body);
	put_text(job, "code", perch_refusal_name(outcome->code));
	put_details(job, outcome);
	put_hex(job, "reservation_id", &outcome->reservation,
		outcome->has_reservation ? sizeof(outcome->reservation) : 0);
	if (booking_of(&made, signer, kind, body, outcome))
		put_reservation(job, "reservation", &made);
	else
		put_nil(job, "reservation");
	put_end(job);
}

static void put_transaction(struct perch_job *job, const struct tx_view *tx,
	const struct receipt *receipt)
{
	struct perch_key signer;

	convert_key(&signer, &tx->body.wallet);
	put_map(job, NULL, "Transaction");
	put_hex(job, "id", &tx->body.id, sizeof(tx->body.id));
	put_hex(job, "hash", &tx->hash, sizeof(tx->hash));
	put_hex(job, "wallet", &signer, sizeof(signer));
	put_text(job, "code", perch_refusal_name((unsigned)receipt->code));

	put_list(job, "operations");
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		bool has_run = i < receipt->ops_count;
		struct perch_outcome outcome;

		if (!has_run ||
			convert_outcome(&outcome, &receipt->ops[i]) != ERR_OK)
			outcome = (struct perch_outcome){
				.code = (unsigned)(has_run ? receipt->ops[i]
								     .code
							   : receipt->code)};
		put_operation(job, &signer, (unsigned)tx->body.ops[i].kind,
			tx->body.ops[i].body, &outcome);
	}
	put_end(job);
	put_end(job);
}

void put_block(struct perch_job *job, const struct perch_block *self)
{
	struct receipt receipt;
	struct block block;
	struct tx_view tx;

	put_map(job, NULL, "Block");
	put_uint(job, "height", self->height);
	put_hex(job, "hash", &self->hash, sizeof(self->hash));
	put_hex(job, "parent", &self->parent, sizeof(self->parent));
	put_time(job, "time", self->time);
	put_hex(job, "proposer", &self->proposer, sizeof(self->proposer));

	put_list(job, "transactions");
	bool is_open = block_decode(&block, view_of(self->bytes, self->size)) ==
		       ERR_OK;
	for (size_t i = 0;
		is_open && i < block.receipts_count && i < block.txs_count;
		i++) {
		if (tx_open(&tx, block.txs[i]) == ERR_OK &&
			receipt_decode(&receipt, block.receipts[i]) == ERR_OK)
			put_transaction(job, &tx, &receipt);
	}
	put_end(job);
	put_end(job);
}

/* ---- errors ---- */

static void put_obstacles(
	struct perch_job *job, const struct perch_outcome *self)
{
	put_list(job, "conflicts");
	for (size_t i = 0; i < self->conflicts_count; i++) {
		const struct perch_conflict *each = &self->conflicts[i];

		put_map(job, NULL, "Conflict");
		put_slot(job, each->pad, each->start, each->end);
		put_hex(job, "id", &each->reservation,
			sizeof(each->reservation));
		put_text(job, "operator", each->operator_name);
		put_end(job);
	}
	put_end(job);

	put_list(job, "free");
	for (size_t i = 0; i < self->free_count; i++) {
		put_map(job, NULL, "Slot");
		put_slot(job, self->free[i].pad, self->free[i].start,
			self->free[i].end);
		put_end(job);
	}
	put_end(job);
}

static void put_quote(struct perch_job *job, const struct perch_outcome *self)
{
	if (!self->has_quote) {
		put_nil(job, "quote");
		return;
	}
	put_map(job, "quote", "Price");
	put_uint(job, "amount", self->price);
	put_text(job, "currency", self->currency);
	put_uint(job, "hourly", self->hourly);
	put_int(job, "notice_ms", self->notice);
	put_end(job);
}

/* A text can quote a path, or end in the middle of a character. */
static void put_message(struct perch_job *job, const char *name, char *text)
{
	if (!text_is_utf8(view_text(text)))
		text_make_plain(text);
	put_text(job, name, text);
}

/* The kind "invalid" has the code "type" if an argument has a wrong type. */
void put_error(struct perch_job *job)
{
	static const char *const kinds[] = {
		[PERCH_NO_ERROR] = "invalid",
		[PERCH_INVALID] = "invalid",
		[PERCH_FILE] = "file",
		[PERCH_REFUSED] = "Refused",
		[PERCH_PRUNED] = "Pruned",
		[PERCH_NO_ANSWER] = "NoAnswer",
		[PERCH_OUTCOME_UNKNOWN] = "OutcomeUnknown",
		[PERCH_NOT_SENT] = "NotSent",
		[PERCH_UNPROVED] = "Unproved",
		[PERCH_OTHER_HISTORY] = "OtherHistory",
		[PERCH_NOT_AS_DECLARED] = "NotAsDeclared",
		[PERCH_INTERRUPTED] = "interrupted",
	};
	struct perch_error *error = &job->call.error;

	job->result.size = job->depth = 0;
	put_map(job, NULL, "Error");
	put_text(job, "kind", kinds[error->kind]);
	put_message(job, "code", error->code);
	put_message(job, "text", error->text);
	put_message(job, "text_ja", error->text_ja);

	if (error->operation >= 0)
		put_int(job, "operation", error->operation);
	else
		put_nil(job, "operation");
	put_details(job, &error->outcome);
	put_obstacles(job, &error->outcome);
	put_quote(job, &error->outcome);

	put_int(job, "errno", error->system);
	put_uint(job, "first_height", error->first_height);
	put_bytes(job, "transaction",
		view_of(job->transaction, job->call.transaction_size));
	if (error->kind == PERCH_NOT_AS_DECLARED)
		put_reservation(job, "landing", &job->landing);
	put_end(job);
}
