/* binding/calls/booking.c -- the calls of perch/booking.h. */
#include <perch/booking.h>

#include "binding/job.h"

/* Less than the longest validity that nodes accept, because clocks differ. */
enum { VALID_MS_MAX = 4 * 60 * 1000, REASON_MAX = 64 };

static void put_operations(struct perch_job *job, const struct perch_tx *tx,
	const struct perch_tx_status *status)
{
	put_list(job, NULL);
	for (size_t i = 0; i < tx->op_count; i++)
		put_operation(job, &status->wallet, tx->ops[i].kind,
			view_of(tx->ops[i].body, tx->ops[i].size),
			&status->ops[i]);
	put_end(job);
}

static bool run_submit(struct perch_job *job)
{
	const msgpack_object *valid = arg(job, "valid_ms");
	struct perch_receipt receipt;
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	if (valid != NULL)
		tx.valid_until =
			perch_now() + (int64_t)read_uint(job, "valid, in ms",
					      valid, 1, VALID_MS_MAX);
	fields_add_operations(job, arg(job, "operations"), &tx);
	job->call.file = arg_path(job, "file");

	if (!job_connect_signer(job) ||
		!perch_transact(&job->call, &tx, &receipt))
		return false;
	put_operations(job, &tx, &receipt.status);
	return true;
}

static bool run_resume(struct perch_job *job)
{
	struct view bytes = read_bytes(
		job, "transaction", arg(job, "transaction"), 0, SIZE_MAX);
	struct perch_receipt receipt;
	struct perch_tx tx;

	job->call.file = arg_path(job, "file");
	if (!job_connect(job) ||
		!perch_resume(&job->call,
			(struct perch_bytes){bytes.data, bytes.size}, &tx,
			&receipt))
		return false;
	put_operations(job, &tx, &receipt.status);
	return true;
}

static bool run_close_pad(struct perch_job *job)
{
	struct perch_close_pad closure = {
		.port = arg_name(job, "port"),
		.pad = arg_text(job, "pad", PERCH_NAME_MAX),
		.reason = arg_text(job, "reason", REASON_MAX),
		.from = arg_time(job, "start"),
		.until = arg_time(job, "end"),
	};
	unsigned number;

	if (!job_connect_signer(job) ||
		!perch_close_pad_fully(&job->call, &closure, &number))
		return false;
	put_uint(job, NULL, number);
	return true;
}

const struct binding_call calls_booking[] = {
	{"book", &client_type, LANE_ORDINARY, run_submit},
	{"submit", &client_type, LANE_URGENT, run_submit},
	{"resume", &client_type, LANE_URGENT, run_resume},
	{"close_pad", &client_type, LANE_URGENT, run_close_pad},
	{0},
};
