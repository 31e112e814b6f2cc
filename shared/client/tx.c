/* client/tx.c -- build a transaction. Operations are encoded when they are
 * added, so an error is reported where the operation is written, not when it is
 * sent.
 */
#include <perch/policy.h>
#include <string.h>

#include "client/convert.h"
#include "client/write.h"

void perch_tx_start(struct perch_tx *tx, enum perch_mode mode)
{
	memset(tx, 0, sizeof(*tx));
	tx->id = perch_id_random();
	tx->mode = mode;
}

/* ---- checks and conversions of single values ---- */

static void fail(enum err *err, enum err reason)
{
	if (*err == ERR_OK)
		*err = reason;
}

struct view write_text(enum err *err, const char *text, size_t size_max)
{
	struct view view = view_text(text == NULL ? "" : text);

	if (view.size > size_max)
		fail(err, ERR_LENGTH);
	else if (!text_is_utf8(view))
		fail(err, ERR_ENCODING);
	return view;
}

struct view write_name_or_none(enum err *err, const char *name)
{
	struct view view = write_text(err, name, PERCH_NAME_MAX);

	if (view.size > 0 &&
		strspn(name,
			"abcdefghijklmnopqrstuvwxyz"
			"ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") != view.size)
		fail(err, ERR_ENCODING);
	return view;
}

struct view write_name(enum err *err, const char *name)
{
	struct view view = write_name_or_none(err, name);

	if (view.size == 0)
		fail(err, ERR_LENGTH);
	return view;
}

struct view write_aircraft(
	enum err *err, struct aircraft_id *room, const char *text)
{
	fail(err, aircraft_id_read(room, view_text(text == NULL ? "" : text)));
	return view_text(room->text);
}

struct view write_reported(
	enum err *err, struct aircraft_id *room, const char *text)
{
	enum err refused = ERR_OK;
	struct view id = write_aircraft(&refused, room, text);

	return refused == ERR_OK ? id : write_text(err, text, AIRCRAFT_ID_MAX);
}

void write_both_or_none(enum err *err, struct view port, struct view pad)
{
	if ((port.size == 0) != (pad.size == 0))
		fail(err, ERR_LENGTH);
}

struct view write_bytes(
	enum err *err, struct perch_bytes bytes, size_t size_max)
{
	if (bytes.size > size_max)
		fail(err, ERR_LENGTH);
	return view_of(bytes.data, bytes.data == NULL ? 0 : bytes.size);
}

/* The ledger accepts no time after 2100-01-01. */
uint64_t write_time(enum err *err, int64_t time)
{
	if (time < 0 || time > INT64_C(4102444800000))
		fail(err, ERR_TIME);
	return (uint64_t)time;
}

uint64_t write_degrees(enum err *err, double degrees, uint64_t max)
{
	double units = degrees * 1e7 + (double)(max / 2);

	if (units >= 0 && units <= (double)max)
		return (uint64_t)(units + 0.5);
	fail(err, ERR_ENCODING);
	return 0;
}

uint64_t write_elevation(enum err *err, double metres)
{
	double units = metres * ELEVATION_PER_M + ELEVATION_SEA;

	if (units >= 0 && units <= ELEVATION_MAX)
		return (uint64_t)(units + 0.5);
	fail(err, ERR_ENCODING);
	return 0;
}

struct view write_optional_id(const struct perch_id *id)
{
	return view_of(id, id == NULL ? 0 : sizeof(*id));
}

struct view write_optional_key(const struct perch_key *key)
{
	return view_of(key, key == NULL ? 0 : sizeof(*key));
}

struct view write_optional_hash(const struct perch_hash *hash)
{
	return view_of(hash, hash == NULL ? 0 : sizeof(*hash));
}

enum err write_append(struct perch_tx *tx, uint8_t kind, size_t size)
{
	if (size == 0)
		return ERR_ENCODING;
	tx->ops[tx->op_count].kind = kind;
	tx->ops[tx->op_count].size = (uint16_t)size;
	tx->op_count++;
	return ERR_OK;
}

/* ---- operations that are not in gen/ops.c ---- */

enum perch_err perch_tx_pair(struct perch_tx *tx,
	const struct perch_reserve *departure,
	const struct perch_reserve *arrival)
{
	struct perch_reserve first = *departure, second = *arrival;
	size_t op_count = tx->op_count;
	enum perch_err err;

	first.pair = second.pair = tx->pairs + 1;
	first.movement = PERCH_DEPARTURE;
	second.movement = PERCH_ARRIVAL;
	err = perch_tx_reserve(tx, &first);
	if (err == PERCH_OK)
		err = perch_tx_reserve(tx, &second);
	if (err == PERCH_OK) {
		tx->pairs++;
	} else if (tx->op_count > op_count) {
		tx->op_count = op_count;
		memset(&tx->ops[op_count], 0, sizeof(tx->ops[op_count]));
	}
	return err;
}

static size_t write_pads(
	enum err *err, struct register_pad *out, const struct perch_port *port)
{
	if (port->pads_count > PERCH_PADS_MAX) {
		fail(err, ERR_LENGTH);
		return 0;
	}
	for (size_t i = 0; i < port->pads_count; i++) {
		out[i].name = write_name(err, port->pads[i].name);
		out[i].group = port->pads[i].group[0] == '\0'
				       ? view_text("")
				       : write_name(err, port->pads[i].group);
	}
	return port->pads_count;
}

/* Encode one of a port's times, such as `lead`, to change it. Below 0: keep the
 * present one (contract.cddl, new_time). */
static uint64_t new_time(int64_t time)
{
	return time < 0 ? (UINT64_C(1) << 53) - 1 : (uint64_t)time;
}

enum perch_err perch_tx_set_port(
	struct perch_tx *tx, const struct perch_port *port)
{
	enum err err = ERR_OK;
	struct op_set_port op = {
		.port = write_name(&err, port->name),
		.lead = new_time(port->lead),
		.before = new_time(port->before),
		.after = new_time(port->after),
		.duration = new_time(port->duration),
		.hold = new_time(port->hold),
		.no_show = new_time(port->no_show),
	};

	op.pads_count = write_pads(&err, op.pads, port);
	return WRITE(tx, err, op_set_port, OP_SET_PORT, &op);
}

enum perch_err perch_tx_register_port(
	struct perch_tx *tx, const struct perch_port *port)
{
	enum err err = ERR_OK;
	struct op_register_port op = {
		.name = write_name(&err, port->name),
		.controller = write_key(&port->controller),
		.lead = (uint64_t)port->lead,
		.before = (uint64_t)port->before,
		.after = (uint64_t)port->after,
		.duration = (uint64_t)port->duration,
		.hold = (uint64_t)port->hold,
		.no_show = (uint64_t)port->no_show,
	};

	op.pads_count = write_pads(&err, op.pads, port);
	if (op.pads_count == 0)
		fail(&err, ERR_LENGTH);
	return WRITE(tx, err, op_register_port, OP_REGISTER_PORT, &op);
}

enum perch_err perch_tx_stop_by_button(struct perch_tx *tx, const char *port,
	const char *pad, const char *reason)
{
	enum err err = ERR_OK;
	struct op_stop_pad op = {
		.port = write_name(&err, port),
		.pad = write_name_or_none(&err, pad),
		.reason =
			write_text(&err, reason, OP_STOP_PAD_REASON_BYTES_MAX),
		.button = 1,
	};

	return WRITE(tx, err, op_stop_pad, OP_STOP_PAD, &op);
}

enum perch_err perch_tx_set_local_time(struct perch_tx *tx, const char *port,
	unsigned offset, const struct perch_offset_change *changes,
	size_t count)
{
	enum err err = ERR_OK;
	struct op_set_local_time op = {
		.port = write_name(&err, port),
		.offset = offset,
		.changes_count = count,
	};
	if (count > PERCH_OFFSET_CHANGES_MAX)
		return PERCH_ERR_LENGTH;
	for (size_t i = 0; i < count; i++)
		op.changes[i] = (struct offset_change){
			write_time(&err, changes[i].at), changes[i].offset};
	return WRITE(tx, err, op_set_local_time, OP_SET_LOCAL_TIME, &op);
}

enum perch_err perch_tx_set_holidays(struct perch_tx *tx, const char *port,
	const unsigned *added, size_t added_count, const unsigned *removed,
	size_t removed_count)
{
	enum err err = ERR_OK;
	struct op_set_holidays op = {
		.port = write_name(&err, port),
		.added_count = added_count,
		.removed_count = removed_count,
	};

	if (added_count > OP_SET_HOLIDAYS_ADDED_MAX ||
		removed_count > OP_SET_HOLIDAYS_REMOVED_MAX)
		return PERCH_ERR_LENGTH;

	for (size_t i = 0; i < added_count; i++)
		op.added[i] = added[i];
	for (size_t i = 0; i < removed_count; i++)
		op.removed[i] = removed[i];
	return WRITE(tx, err, op_set_holidays, OP_SET_HOLIDAYS, &op);
}
