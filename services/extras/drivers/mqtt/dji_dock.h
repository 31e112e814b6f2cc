/* drivers/mqtt/dji_dock.h -- the state of DJI's docks, their names,
 * and their error codes.
 *
 * Sources: DJI's Cloud API 1.11.3, and a recorded flight of a Dock 3. dji.c
 * answers the docks' questions, dji_read.c reads their reports, dji_aircraft.c
 * follows the aircraft, dji_call.c sends commands, dji_task.c starts a flight,
 * and dji_landing.c brings it in.
 *
 * A task's flight_id is the id of the take-off's reservation. A controller
 * commands only its own docks. A flight between two docks needs the same
 * commands at both: the landing dock's controller copies them from the broker,
 * if the ledger has that flight's landing on its pad, and its take-off at the
 * dock that they were sent to.
 */
#ifndef PERCH_DRIVERS_MQTT_DJI_DOCK_H
#define PERCH_DRIVERS_MQTT_DJI_DOCK_H

#include "dialect.h"

#include "geo/position.h"
#include "wire/aircraft_id.h"

#define DJI_TOPIC "thing/product/%s/%s"
/* The broker keeps these for a controller that starts later. */
#define DJI_KEPT "perch/device/%s/%s"

enum {
	DJI_DOCKS_MAX = 96, /* this port's, and those that its routes name */
	DJI_STATUS_SIZE = 24,
	DJI_AT_WORK = 4,             /* a dock's mode_code */
	DJI_FLIGHT_MS_MAX = 3600000, /* no aircraft of a dock flies longer */
};

/* The aircraft's own mode_code. A dock's current_step decides nothing: its
 * numbers differ by model and firmware. */
enum dji_phase {
	DJI_SILENT,
	DJI_ON_GROUND,
	DJI_ON_ROUTE,
	DJI_IN_AIR, /* hovering, or steered by somebody */
	DJI_RETURNS,
	DJI_LANDS,
	DJI_MUST_LAND, /* a forced landing */
};

/* Fields of `osd`. They come in several messages, so each has its own age. */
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
	char flight[DIALECT_ID_SIZE], status[DJI_STATUS_SIZE];
	int64_t step, percent; /* only passed on to the other dock */
	int64_t result;        /* -1: an error without a code */
	time_ms at, began_at;  /* this event, and the first one of the task */
	/* The dock's own word on the route counts for a silent aircraft. */
	bool is_on_route;
	time_ms route_ended_at; /* 0: not yet */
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

enum dji_steering {
	DJI_SENT_NOTHING,
	DJI_SENT_HOLD,
	DJI_SENT_UNANSWERED, /* by an earlier process: the aircraft may hover */
	DJI_SENT_LAND,
};

/* The aircraft whose topics the controller has subscribed to for a dock. */
struct dji_aircraft {
	char serial[DIALECT_ID_SIZE];
	enum dji_phase phase;     /* the last one that it has reported */
	struct position position; /* of that report; all zero: it had none */
	time_ms at;
	time_ms missed_at; /* its silence was last logged */
};

/* The fields after `progress` are used for this port's docks only. */
struct dji_dock {
	char serial[DIALECT_ID_SIZE];
	cJSON *properties;   /* those that a task for two docks needs */
	const char *unclear; /* the last field that was not understood */
	time_ms unclear_at;
	cJSON *prepare; /* its flighttask_prepare, until that is copied */
	time_ms prepare_at;
	time_ms ignored_at;             /* a false task of it was last logged */
	char aircraft[DIALECT_ID_SIZE]; /* serial number of the paired one */
	time_ms aircraft_at;
	struct dji_progress progress;
	struct dji_reading fields[DJI_FIELDS];
	struct weather_reading wind;
	struct dji_aircraft followed;
	time_ms urged_at; /* the aircraft cannot wait in this task; 0: it can */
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
	bool must_stop; /* an executed task is withdrawn, and not stopped */
	bool is_undo_unanswered; /* the dock may still have the last task */
	time_ms old_progress_at; /* the last event before that */
	char failure[DRIVER_REASON_SIZE]; /* to report when it cannot any more
					   */
	/* the landing */
	char landing[DIALECT_ID_SIZE]; /* flight_id of the last one */
	bool is_unbooked; /* the ledger has no landing here for that flight */
	char landing_aircraft[DRIVER_NAME_SIZE];
	const struct dji_dock *origin; /* its take-off dock; NULL: not known */
	char guest[DIALECT_ID_SIZE];   /* serial number that flies in from there
					*/
	cJSON *kept_landing;   /* as last published; NULL: nothing yet */
	unsigned kept_session; /* a broker may lose it when it restarts */
	bool is_resumed;       /* the stored landing has been read */
	bool has_resumed_loss; /* the end of `lost` must be stored, too */
	time_ms no_task_since; /* an aircraft comes that the dock cannot take */
	/* A task has come for this flight, whose take-off is not known. */
	char no_origin[DIALECT_UUID_SIZE];
	time_ms no_origin_since; /* 0: none has */
	cJSON *landing_file;
	/* The task's commands: the one that was copied, and the one that a
	 * barred pad has not got. */
	cJSON *landing_prepare, *withheld;
	time_ms landing_prepared_at;
	time_ms landing_executed_at; /* 0: only prepared */
	enum dji_steering steering;
	bool was_barred; /* the pad, when the aircraft was last heard */
	struct dji_progress
		origin_progress;       /* the last one without a failure */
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

struct dji_dock *dji_dock(const struct mqtt *m, size_t pad);
/* Return the dock with this serial number, or NULL. */
struct dji_dock *dji_find(const struct mqtt *m, const char *serial);
/* Return the id on the ledger of the aircraft with this serial number: the one
 * in the settings, or else the number itself. "": it is no id. */
struct aircraft_id dji_name(const struct mqtt *m, const char *serial);
/* Write what an error code of DJI means. */
void dji_translate(
	const struct mqtt *m, int64_t code, char out[DRIVER_REASON_SIZE]);

#endif
