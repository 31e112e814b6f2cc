/* binding/binding.h -- the functions through which a package for another
 * language calls libperch. This header is not installed.
 *
 * A job runs one call, such as "inquire", in a thread of the library. Its
 * arguments are a MessagePack map with names in snake_case, and with times in
 * Unix ms. Its result is one MessagePack value:
 *
 * - A map with the key "" is a record, and that key names its type, such as
 *   "Reservation". Any other map has the fields of a message of the schemas.
 * - In a record, a time is a MessagePack timestamp, an id or a key is hex
 *   digits, and the name of a duration ends with "_ms".
 * - A call that fails returns the record "Error": see put_error in values.c.
 *
 * An object is a client, or something that a client has opened, such as a
 * stream. Any thread may call any function. A client also works in a forked
 * child, where it opens new connections; other objects do not.
 */
#ifndef PERCH_BINDING_BINDING_H
#define PERCH_BINDING_BINDING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct perch_object;
struct perch_job;

/* Start a call, and return at once. `object` is NULL for the call "open", and
 * for other calls that need no client. `arguments` are copied.
 *
 * Unless it is NULL, `on_end` is called exactly once, when the result is ready:
 * in a thread of the library or, for a call that never waits, before this
 * function returns. It must not call the library. */
struct perch_job *perch_job_start(struct perch_object *object, const char *name,
	const uint8_t *arguments, size_t size, void (*on_end)(void *context),
	void *context);
/* Wait for at most timeout_ms. Return true if the result is ready. */
bool perch_job_wait(struct perch_job *job, int timeout_ms);
/* Return the result, which is ready. It is valid until perch_job_free. */
const uint8_t *perch_job_result(const struct perch_job *job, size_t *size);
/* Take the object that the call has opened, or NULL. */
struct perch_object *perch_job_take(struct perch_job *job);
/* Let the job end soon, with the error "interrupted" unless it has a result. */
void perch_job_cancel(struct perch_job *job);
/* Cancel the job if it still runs, and free it when it has ended. */
void perch_job_free(struct perch_job *job);

/* A client closes its connections when its running jobs have ended, and a later
 * job connects again. Any other object cancels its jobs, and ends; later jobs
 * fail with the error "interrupted". */
void perch_object_close(struct perch_object *object);
/* Close an object, and free it when its jobs have ended. */
void perch_object_free(struct perch_object *object);

#endif
