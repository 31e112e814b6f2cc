/* airway/call.h -- the input of a call, and its answer. */
#ifndef PERCH_AIRWAY_CALL_H
#define PERCH_AIRWAY_CALL_H

#include "airway.h"

/* Like scheduler_admit, scheduler_enqueue and scheduler_charge, at the present
 * time. */
bool call_admit(struct api_call *call);
void call_queue(struct api_call *call);
void call_charge(struct api_call *call, uint64_t cost_us);

/* Answer with status 200 and this object, which is taken. NULL: no body. */
void call_answer(struct api_call *call, cJSON *object);
/* The same with a text of JSON, which is copied. */
void call_answer_text(struct api_call *call, const char *text);
void call_refuse(struct api_call *call, unsigned status, const char *format,
	...) __attribute__((format(printf, 3, 4)));
/* Refuse because the database has failed, or with 403. */
void call_fail(struct api_call *call);
void call_forbid(struct api_call *call);
/* Refuse with 429. */
void call_refuse_busy(struct api_call *call);
/* Refuse because a dronePortId is unknown. */
void call_refuse_port(struct api_call *call, const char *id);
/* Like fields_read, but refuse the call and return false if one is wrong. */
bool call_check(struct api_call *call, cJSON *to, const struct field *table,
	const cJSON *from);
/* Check the call's input, and add it to call->values. */
bool call_read(struct api_call *call, const struct field *table);
/* The same for a UUID in the call's path, which becomes `id`. */
bool call_read_id(struct api_call *call);
/* Refuse the call and return false if these times are no window. */
bool call_check_window(struct api_call *call, time_ms start, time_ms end);
/* Refuse the call with call->refusal, after the id that it concerns. */
void call_explain(struct api_call *call, const char *id);

#endif
