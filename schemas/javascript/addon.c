/* javascript/addon.c -- gives native.mjs the functions of binding/binding.h.
 *
 * Jobs and objects of the library are attached to objects that native.mjs
 * supplies, and are freed with them. Values cross as MessagePack bytes. Each
 * thread of Node.js that loads the addon has its own struct mailbox.
 */
#define NAPI_VERSION 10
#include <node_api.h>
#include <pthread.h>
#include <stdlib.h>

#include "binding/binding.h"

enum {
	NAME_SIZE = 64,
	/* About the memory of an object's connections. The garbage collector
	 * counts it, and so frees abandoned streams before sockets run out. */
	OBJECT_BYTES = 1 << 20,
};

/* Tells a thread of Node.js which of its jobs have ended. A job can outlast
 * that thread, so the mailbox stays until its last user has left. */
struct mailbox {
	pthread_mutex_t lock;
	napi_threadsafe_function listener; /* NULL: the thread has ended */
	size_t users;                      /* the thread, and running jobs */
};

struct letter {
	struct mailbox *mailbox;
	uint32_t number;
};

/* Throw, unless Node-API has done so already. */
static napi_value fail(napi_env env, const char *function)
{
	napi_throw_error(env, NULL, function);
	return NULL;
}

#define TRY(call)                                                              \
	do {                                                                   \
		if ((call) != napi_ok)                                         \
			return fail(env, "perch-client: " #call " failed");    \
	} while (0)

/* ---- the mailbox ---- */

/* The caller has the lock, which this releases. */
static void mailbox_leave(struct mailbox *self)
{
	bool is_last = --self->users == 0;

	pthread_mutex_unlock(&self->lock);
	if (is_last) {
		pthread_mutex_destroy(&self->lock);
		free(self);
	}
}

static void on_thread_end(void *context)
{
	struct mailbox *self = context;

	pthread_mutex_lock(&self->lock);
	napi_release_threadsafe_function(self->listener, napi_tsfn_abort);
	self->listener = NULL;
	mailbox_leave(self);
}

/* This runs in a thread of the library. */
static void on_job_end(void *context)
{
	struct letter letter = *(struct letter *)context;
	struct mailbox *self = letter.mailbox;

	free(context);
	pthread_mutex_lock(&self->lock);
	if (self->listener != NULL)
		napi_call_threadsafe_function(self->listener,
			(void *)(uintptr_t)letter.number,
			napi_tsfn_nonblocking);
	mailbox_leave(self);
}

static void on_letter(napi_env env, napi_value listener, void *, void *data)
{
	napi_value number;

	if (env != NULL && napi_create_uint32(env, (uint32_t)(uintptr_t)data,
				   &number) == napi_ok)
		napi_call_function(env, number, listener, 1, &number, NULL);
}

/* listen(listener): call listener(number) after the end of each numbered job.
 * This must be the first call, and is made only once. */
static napi_value run_listen(napi_env env, napi_callback_info info)
{
	napi_threadsafe_function listener;
	napi_value function, name;

	TRY(napi_get_cb_info(env, info, &(size_t){1}, &function, NULL, NULL));
	TRY(napi_create_string_utf8(env, "Perch", NAPI_AUTO_LENGTH, &name));
	TRY(napi_create_threadsafe_function(env, function, NULL, name, 0, 1,
		NULL, NULL, NULL, on_letter, &listener));
	TRY(napi_unref_threadsafe_function(env, listener));

	struct mailbox *self = malloc(sizeof(*self));
	if (self == NULL)
		return fail(env, "perch-client: out of memory");
	*self = (struct mailbox){PTHREAD_MUTEX_INITIALIZER, listener, 1};
	TRY(napi_set_instance_data(env, self, NULL, NULL));
	/* The newest hook runs first, so this precedes the listener's end. */
	TRY(napi_add_env_cleanup_hook(env, on_thread_end, self));
	return NULL;
}

/* keepAlive(flag): choose whether the event loop waits for the listener. */
static napi_value run_keep_alive(napi_env env, napi_callback_info info)
{
	struct mailbox *self;
	napi_value flag;
	bool waits;

	TRY(napi_get_cb_info(env, info, &(size_t){1}, &flag, NULL, NULL));
	TRY(napi_get_value_bool(env, flag, &waits));
	TRY(napi_get_instance_data(env, (void **)&self));
	TRY(waits ? napi_ref_threadsafe_function(env, self->listener)
		  : napi_unref_threadsafe_function(env, self->listener));
	return NULL;
}

/* ---- jobs and objects ---- */

static void free_job(napi_env, void *job, void *)
{
	perch_job_free(job);
}

static void free_object(napi_env env, void *object, void *)
{
	perch_object_free(object);
	napi_adjust_external_memory(env, -OBJECT_BYTES, &(int64_t){0});
}

/* start(job, object, name, bytes, number): start a call, and attach it to
 * `job`. `object` can be null. With the number 0, the listener is not called.
 */
static napi_value run_start(napi_env env, napi_callback_info info)
{
	void *object = NULL, *bytes;
	struct letter letter, *sent = NULL;
	napi_value args[5];
	napi_valuetype type;
	char name[NAME_SIZE];
	size_t size;

	TRY(napi_get_cb_info(env, info, &(size_t){5}, args, NULL, NULL));
	TRY(napi_typeof(env, args[1], &type));
	if (type != napi_null)
		TRY(napi_unwrap(env, args[1], &object));
	TRY(napi_get_value_string_utf8(env, args[2], name, sizeof(name), NULL));
	TRY(napi_get_typedarray_info(
		env, args[3], NULL, &size, &bytes, NULL, NULL));
	TRY(napi_get_value_uint32(env, args[4], &letter.number));
	TRY(napi_get_instance_data(env, (void **)&letter.mailbox));

	if (letter.number != 0) {
		sent = malloc(sizeof(*sent));
		if (sent == NULL)
			return fail(env, "perch-client: out of memory");
		*sent = letter;
		pthread_mutex_lock(&letter.mailbox->lock);
		letter.mailbox->users++;
		pthread_mutex_unlock(&letter.mailbox->lock);
	}

	struct perch_job *job = perch_job_start(object, name, bytes, size,
		sent != NULL ? on_job_end : NULL, sent);
	if (napi_wrap(env, args[0], job, free_job, NULL, NULL) != napi_ok)
		perch_job_free(job); /* the thread is being terminated */
	return NULL;
}

/* take(job, object): attach what an ended job has opened to `object`, and
 * return that. Return undefined if the job has opened nothing. */
static napi_value run_take(napi_env env, napi_callback_info info)
{
	napi_value args[2];
	void *job;

	TRY(napi_get_cb_info(env, info, &(size_t){2}, args, NULL, NULL));
	TRY(napi_unwrap(env, args[0], &job));

	struct perch_object *made = perch_job_take(job);
	if (made == NULL)
		return NULL;
	if (napi_wrap(env, args[1], made, free_object, NULL, NULL) != napi_ok) {
		perch_object_free(made);
		return NULL;
	}
	napi_adjust_external_memory(env, OBJECT_BYTES, &(int64_t){0});
	return args[1];
}

/* finish(job): free a job that has ended, and return its result as a Buffer. */
static napi_value run_finish(napi_env env, napi_callback_info info)
{
	napi_value holder, result;
	size_t size;
	void *job;

	TRY(napi_get_cb_info(env, info, &(size_t){1}, &holder, NULL, NULL));
	TRY(napi_unwrap(env, holder, &job));
	if (!perch_job_wait(job, 0))
		return fail(env, "perch-client: the call has not ended");

	const uint8_t *bytes = perch_job_result(job, &size);
	TRY(napi_create_buffer_copy(env, size, bytes, NULL, &result));
	TRY(napi_remove_wrap(env, holder, &job));
	perch_job_free(job);
	return result;
}

/* cancel(job) */
static napi_value run_cancel(napi_env env, napi_callback_info info)
{
	napi_value holder;
	void *job;

	TRY(napi_get_cb_info(env, info, &(size_t){1}, &holder, NULL, NULL));
	TRY(napi_unwrap(env, holder, &job));
	perch_job_cancel(job);
	return NULL;
}

/* close(object) */
static napi_value run_close(napi_env env, napi_callback_info info)
{
	napi_value holder;
	void *object;

	TRY(napi_get_cb_info(env, info, &(size_t){1}, &holder, NULL, NULL));
	TRY(napi_unwrap(env, holder, &object));
	perch_object_close(object);
	return NULL;
}

NAPI_MODULE_INIT()
{
	static const napi_property_descriptor functions[] = {
		{"listen", .method = run_listen},
		{"keepAlive", .method = run_keep_alive},
		{"start", .method = run_start},
		{"take", .method = run_take},
		{"finish", .method = run_finish},
		{"cancel", .method = run_cancel},
		{"close", .method = run_close},
	};

	TRY(napi_define_properties(env, exports,
		sizeof(functions) / sizeof(functions[0]), functions));
	return exports;
}
