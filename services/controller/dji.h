/* controller/dji.h -- state that the files of the dialect `dji` share.
 *
 * Source: DJI's Cloud API 1.11.3, for Dock 1 and 2. dji.c reads the docks'
 * messages and answers their questions, dji_task.c starts a flight, and
 * dji_landing.c brings it in.
 *
 * A task's flight_id is the id of the take-off's reservation. A controller
 * commands only its own docks. A flight between two docks needs the same
 * commands at both: the landing dock's controller copies them from the broker,
 * if the ledger has that flight's landing on its pad.
 */
#ifndef PERCH_CONTROLLER_DJI_H
#define PERCH_CONTROLLER_DJI_H

#include "dialect.h"

#include "wire/aircraft_id.h"

#define DJI_TOPIC "thing/product/%s/%s"

enum {
	DJI_DOCKS_MAX = 96, /* this port's, and those that its routes name */
	DJI_AT_WORK = 4,    /* mode_code */
	DJI_FLIES = 24,     /* current_step */
	DJI_RETURNS = 26,
	DJI_LANDS = 27, /* current_step */
};

/* Members of `osd`. They come in several messages, so each has its own age. */
enum dji_field {
	DJI_INSIDE,
	DJI_COVER,
	DJI_MODE,
	DJI_STOP,
	DJI_RAIN,
	DJI_FIELDS
};

struct dji_reading {
	int64_t value;
	time_ms at; /* by the dock's clock; 0: never */
};

/* The last flighttask_progress of a dock. */
struct dji_progress {
	char flight[DIALECT_ID_SIZE], status[24];
	int64_t step, percent, result;
	time_ms at, began_at; /* this event, and the first one of the task */
};

/* A command that is repeated until it is answered. */
struct dji_call {
	cJSON *message; /* NULL: none */
	time_ms since, sent_at;
	bool own_done,
		peer_done; /* this dock and the landing dock have agreed */
};

enum dji_step {
	DJI_IDLE,
	DJI_PREPARE,
	DJI_EXECUTE,
	DJI_STARTING,
	DJI_UNDO,
};

/* The members after `progress` are used for this port's docks only. */
struct dji_dock {
	char serial[DIALECT_ID_SIZE];
	cJSON *properties; /* those that a task for two docks needs */
	struct dji_progress progress;
	struct dji_reading fields[DJI_FIELDS];
	struct weather_reading wind;
	char aircraft[DIALECT_ID_SIZE]; /* serial number of the paired one */
	time_ms aircraft_at;
	bool by_air;
	struct dji_call call;
	/* the take-off */
	enum dji_step step;
	char flight[DIALECT_ID_SIZE];
	const cJSON *route;
	const struct dji_dock *peer; /* the landing dock; NULL: none */
	time_ms waits_since;         /* a permitted take-off cannot begin yet */
	time_ms executed_at; /* the aircraft may leave at any time; 0: not */
	time_ms left_at;     /* when it was last seen to have left */
	time_ms old_progress_at;          /* the last event before that */
	char failure[DRIVER_REASON_SIZE]; /* to report when it cannot any more
					   */
	/* the landing */
	char landing[DIALECT_ID_SIZE]; /* flight_id of the last one */
	char landing_aircraft[DRIVER_NAME_SIZE];
	const struct dji_dock *origin; /* its take-off dock; NULL: not known */
	time_ms no_task_since; /* an aircraft comes that the dock cannot take */
	cJSON *landing_file;
	bool is_landing_executed;
	enum { DJI_SENT_NOTHING, DJI_SENT_HOLD, DJI_SENT_LAND } steering;
	int64_t lost;                  /* error code: it is outside; 0: not */
	time_ms noted_at;              /* the last failure that was logged */
	char stopped[DIALECT_ID_SIZE]; /* flight_id of the last flighttask_stop
					*/
};

struct dji {
	cJSON *settings;
	size_t count;
	struct dji_dock docks[DJI_DOCKS_MAX]; /* first one for each pad */
};

/* ---- dji.c ---- */
struct dji_dock *dji_dock(const struct mqtt *m, size_t pad);
/* Return the dock with this serial number, or NULL. */
struct dji_dock *dji_find(const struct mqtt *m, const char *serial);
/* Return the id on the ledger of the aircraft with this serial number: the one
 * in the settings, or else the number itself. "": it is no id. */
struct aircraft_id dji_name(const struct mqtt *m, const char *serial);
bool dji_is_final(const struct dji_progress *progress);
/* Write what an error code of DJI means. */
void dji_translate(
	const struct mqtt *m, int64_t code, char out[DRIVER_REASON_SIZE]);
/* Begin a command, in place of an unanswered one. It takes `data`. */
void dji_call(struct mqtt *m, size_t pad, const char *method, cJSON *data);
void dji_end_call(struct dji_dock *dock);
/* Send the command if that is due. False: its time for an answer is over. */
bool dji_repeat_call(struct mqtt *m, size_t pad);

/* ---- dji_settings.c: a wrong setting ends the program ---- */
void dji_read_settings(struct mqtt *m);

/* ---- dji_task.c ---- */
void dji_task_step(struct mqtt *m, size_t pad);
/* Process the answer of `from` to the pad's command. */
void dji_task_answered(struct mqtt *m, size_t pad, const struct dji_dock *from,
	int64_t result);
/* Return the route file of a flight that may start now, or NULL. */
const cJSON *dji_task_file(struct mqtt *m, size_t pad, const char *flight);

/* ---- dji_landing.c ---- */
void dji_landing_step(struct mqtt *m, size_t pad);
/* Process a command that another controller has sent to its dock. */
void dji_landing_copy(struct mqtt *m, size_t pad, const struct dji_dock *from,
	const cJSON *command);
/* True if the dock's task brings `landing_aircraft` here now. */
bool dji_landing_is_coming(const struct dji_dock *dock);

#endif
