/* binding/calls/flight.c -- the calls of perch/flight.h.
 *
 * The call "next" of a wait returns a map with one entry: "status", "diverted"
 * or "cleared". A package has only one such job at a time for each wait.
 */
#include <perch/flight.h>
#include <stdio.h>
#include <string.h>

#include "binding/job.h"

/* Less than the longest validity that nodes accept, because clocks differ. */
enum { REQUEST_VALID_MS_MAX = 4 * 60 * 1000 };
static const uint64_t flight_time_max = (UINT64_C(1) << 53) - 1;

/* ---- arguments ---- */

static enum perch_movement arg_movement(struct perch_job *job)
{
	if (arg(job, "movement") == NULL)
		return PERCH_ANY;

	const char *word = arg_text(job, "movement", SIZE_MAX);
	if (strcmp(word, "departure") == 0)
		return PERCH_DEPARTURE;
	if (strcmp(word, "arrival") != 0)
		job_refuse(job,
			"movement: '%.60s' is not \"departure\" or \"arrival\"",
			word);
	return PERCH_ARRIVAL;
}

/* `seen` gets the reservation, to which the result points. */
static struct perch_request arg_request(
	struct perch_job *job, struct perch_reservation *seen)
{
	(void)arg_reservation(job, "reservation", seen);
	return (struct perch_request){seen, arg_movement(job),
		arg_flag(job, "now"), arg_text(job, "aircraft", SIZE_MAX)};
}

/* Return NULL without the argument `to`, or else `out`. */
static const struct perch_place *arg_place(
	struct perch_job *job, struct perch_place *out)
{
	const msgpack_object *to = arg(job, "to");

	if (to == NULL)
		return NULL;
	*out = (struct perch_place){
		read_text(job, "port", map_find(to, "port"), 1, PERCH_NAME_MAX),
		read_text(job, "pad", map_find(to, "pad"), 1, PERCH_NAME_MAX),
		(int64_t)read_uint(job, "start", map_find(to, "start"), 0,
			flight_time_max),
		(int64_t)read_uint(
			job, "end", map_find(to, "end"), 0, flight_time_max)};
	return out;
}

/* To the ledger, PERCH_PRICE_ANY means any price in any currency. */
static struct perch_price_limit arg_limit(struct perch_job *job)
{
	const msgpack_object *price = arg(job, "price_max");
	struct perch_price_limit limit = {0};

	if (price != NULL && price->type != MSGPACK_OBJECT_MAP)
		job_refuse_type(job, "the highest price", price, "a Price");
	limit.price = read_uint(job, "the highest price",
		map_find(price, "amount"), 0, PERCH_PRICE_ANY - 1);
	limit.hourly = read_uint(job, "the highest hourly price",
		map_find(price, "hourly"), 0, PERCH_PRICE_ANY);
	snprintf(limit.currency, sizeof(limit.currency), "%s",
		read_text(job, "currency", map_find(price, "currency"), 0,
			sizeof(limit.currency) - 1));
	return limit;
}

/* ---- clearances ---- */

static void put_request_status(struct perch_job *job, const char *name,
	const struct perch_request_status *status)
{
	put_map(job, name, "RequestStatus");
	put_text(job, "state", perch_request_state_name(status->state));
	put_text(job, "code", status->code);
	put_text(job, "text", status->text);
	put_stops(job, "stops", &status->pad);
	put_lock(job, "lock", &status->pad);
	put_end(job);
}

static bool run_request_clearance(struct perch_job *job)
{
	const msgpack_object *valid = arg(job, "valid_ms");
	struct perch_reservation seen;
	struct perch_request request = arg_request(job, &seen);

	if (valid != NULL)
		request.valid_ms = (int64_t)read_uint(
			job, "valid, in ms", valid, 1, REQUEST_VALID_MS_MAX);
	if (!job_connect_signer(job) ||
		!perch_ask_clearance(&job->call, &request, &seen))
		return false;
	put_reservation(job, NULL, &seen);
	return true;
}

static bool run_abort(struct perch_job *job)
{
	struct perch_id id = arg_id(job, "reservation");
	bool may_start;

	if (!job_connect_signer(job) ||
		!perch_abort(&job->call, &id, &may_start))
		return false;
	put_map(job, NULL, "Abort");
	put_flag(job, "may_start", may_start);
	put_end(job);
	return true;
}

static bool run_request_status(struct perch_job *job)
{
	struct perch_id id = arg_id(job, "reservation");
	struct perch_request_status status;

	if (!job_connect(job) || !perch_read_request(&job->call, &id, &status))
		return false;
	put_request_status(job, NULL, &status);
	return true;
}

/* ---- an aircraft in the air ---- */

static bool run_move(struct perch_job *job, typeof(perch_divert) *move)
{
	struct perch_price_limit limit = arg_limit(job);
	struct perch_reservation landing;
	struct perch_place place;
	const struct perch_place *to = arg_place(job, &place);

	(void)arg_reservation(job, "reservation", &landing);
	if (!job_connect_signer(job) ||
		!move(&job->call, &landing, to, &limit, &landing))
		return false;
	put_reservation(job, NULL, &landing);
	return true;
}

static bool run_go_around(struct perch_job *job)
{
	return run_move(job, perch_break_off);
}

static bool run_divert(struct perch_job *job)
{
	return run_move(job, perch_divert);
}

static bool run_declare_emergency(struct perch_job *job)
{
	bool insists = arg_flag(job, "insists");
	struct perch_reservation seen;
	struct perch_place place;
	const struct perch_place *to = arg_place(job, &place);

	(void)arg_reservation(job, "reservation", &seen);
	if (!job_connect_signer(job) ||
		!perch_mayday(&job->call, &seen, to, insists, &job->landing))
		return false;
	put_reservation(job, NULL, &job->landing);
	return true;
}

static bool run_recall_landing(struct perch_job *job)
{
	struct perch_id id = arg_id(job, "reservation");
	struct perch_reservation landing;

	if (!job_connect_signer(job) ||
		!perch_recall_landing(&job->call, &id, &landing))
		return false;
	put_reservation(job, NULL, &landing);
	return true;
}

static bool run_end_flight(struct perch_job *job)
{
	struct perch_reservation landing;

	(void)arg_reservation(job, "reservation", &landing);
	return job_connect_signer(job) &&
	       perch_end_flight(&job->call, &landing);
}

/* ---- waiting ---- */

static void waiting_free(void *state)
{
	struct perch_waiting *waiting = state;

	perch_waiting_close(&waiting);
}

static const struct object_type waiting_type = {waiting_free};

/* A negative time has passed already, or is refused by the library. */
static int64_t arg_duration(struct perch_job *job, const char *name)
{
	const msgpack_object *value = arg(job, name);

	if (value != NULL && value->type == MSGPACK_OBJECT_NEGATIVE_INTEGER)
		return -1;
	return (int64_t)arg_uint(job, name, INT64_MAX);
}

static bool run_waiting(struct perch_job *job)
{
	struct perch_reservation seen;
	struct perch_request request = arg_request(job, &seen);
	struct perch_patience patience = {
		.has_timeout = arg(job, "timeout_ms") != NULL,
		.timeout_ms = arg_duration(job, "timeout_ms"),
		.may_divert = arg(job, "divert_after_ms") != NULL,
		.divert_after_ms = arg_duration(job, "divert_after_ms"),
		.limit = arg_limit(job),
	};
	struct perch_waiting *waiting;

	if (!job_connect_signer(job) ||
		!perch_waiting_open(&job->call, &request, &patience, &waiting))
		return false;
	job_make_object(job, &waiting_type, waiting);
	return true;
}

static bool run_next_news(struct perch_job *job)
{
	struct perch_news news;

	if (!job_connect(job) ||
		!perch_waiting_next(&job->call, job->state, &news))
		return false;

	put_map(job, NULL, NULL);
	if (news.kind == PERCH_NEWS_STATUS)
		put_request_status(job, "status", &news.status);
	else
		put_reservation(job,
			news.kind == PERCH_NEWS_CLEARED ? "cleared"
							: "diverted",
			&news.reservation);
	put_end(job);
	return true;
}

const struct binding_call calls_flight[] = {
	{"request_clearance", &client_type, LANE_URGENT, run_request_clearance},
	{"abort", &client_type, LANE_URGENT, run_abort},
	{"request_status", &client_type, LANE_URGENT, run_request_status},
	{"go_around", &client_type, LANE_URGENT, run_go_around},
	{"divert", &client_type, LANE_URGENT, run_divert},
	{"declare_emergency", &client_type, LANE_URGENT, run_declare_emergency},
	{"recall_landing", &client_type, LANE_URGENT, run_recall_landing},
	{"end_flight", &client_type, LANE_URGENT, run_end_flight},
	{"waiting", &client_type, LANE_URGENT, run_waiting},
	{"next", &waiting_type, LANE_ENDLESS, run_next_news},
	{0},
};
