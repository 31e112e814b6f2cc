/* drivers/mqtt/dji_settings.c -- reads the JSON file of the setting
 * `dji`.
 *
 * run/docs/extras/drivers/dji.md shows one. Most of it goes to the docks as it
 * is.
 */
#include "dji_settings.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { FILE_MAX = 1 << 20 };

static cJSON *read_file(const struct driver_setup *setup, const char *path)
{
	FILE *file = fopen(path, "re");
	const char *end = NULL;
	char *text, why[100];
	size_t line = 1;
	cJSON *json;

	if (file == NULL)
		driver_refuse(setup, "dji", path, strerror(errno));
	CHECK((text = calloc(1, FILE_MAX + 1)) != NULL);
	(void)!fread(text, 1, FILE_MAX, file);
	fclose(file);

	json = cJSON_ParseWithOpts(text, &end, true);
	for (const char *at = text; json == NULL && at < end; at++)
		line += *at == '\n';
	free(text);

	snprintf(why, sizeof(why), "not a JSON object; correct line %zu", line);
	if (!cJSON_IsObject(json))
		driver_refuse(setup, "dji", path, why);
	return json;
}

/* Check a field of "aircraft": a serial number, and the id on the ledger. */
static void check_aircraft(const struct driver_setup *setup, const cJSON *item)
{
	const char *texts[] = {item->string, cJSON_GetStringValue(item)};
	struct aircraft_id id;

	for (size_t i = 0; i < 2; i++) {
		enum err err =
			texts[i] == NULL || texts[i][0] == '\0'
				? ERR_ENCODING
				: aircraft_id_read(&id, view_text(texts[i]));

		if (err != ERR_OK)
			driver_refuse(setup, "dji",
				texts[0] == NULL ? "aircraft" : texts[0],
				aircraft_id_advice(err, false));
	}
}

/* Check a field of "homes": a pad, and the id of its aircraft. */
static void check_home(const struct driver_setup *setup, const cJSON *item)
{
	struct aircraft_id id;

	if (driver_pad(setup, item->string) < 0 || !cJSON_IsString(item) ||
		aircraft_id_read(&id, view_text(item->valuestring)) != ERR_OK)
		driver_refuse(setup, "dji", item->string,
			"homes must map pads of this port to the ids of their "
			"aircraft, like \"A\": \"JA01XY\"");
}

static void add_dock(struct mqtt *m, const char *serial)
{
	struct dji *dji = m->own;
	if (dji_find(m, serial) != NULL)
		return;
	if (!mqtt_is_id(serial) || dji->count == DJI_DOCKS_MAX)
		driver_refuse(&m->setup, "dji", serial,
			"specify up to 80 other docks, each by its serial "
			"number");
	snprintf(
		dji->docks[dji->count++].serial, DIALECT_ID_SIZE, "%s", serial);
}

static void check_fields(const struct driver_setup *setup, const cJSON *json)
{
	static const char *const names[] = {
		"config", "task", "aircraft", "routes", "docks", "homes"};
	const cJSON *field;
	cJSON_ArrayForEach (field, json) {
		bool is_known = false;
		for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
			is_known |= strcmp(field->string, names[i]) == 0;
		if (!is_known || !cJSON_IsObject(field))
			driver_refuse(setup, "dji", field->string,
				"expected only the objects config, task, "
				"aircraft, routes, docks and homes");
	}
}

void dji_read_settings(struct mqtt *m)
{
	const char *path = options_text(m->setup.options, "dji");
	struct dji *dji = m->own;
	const cJSON *item;

	if (path == NULL)
		options_refuse(m->setup.options, "dji",
			"specify the file with the routes; "
			"run/docs/extras/drivers/dji.md has an example");
	dji->settings = read_file(&m->setup, path);
	check_fields(&m->setup, dji->settings);

	for (size_t i = 0; i < m->setup.pad_count; i++)
		add_dock(m, m->pads[i].device);
	cJSON_ArrayForEach (item, message_at(dji->settings, "docks"))
		add_dock(m, cJSON_IsString(item) ? item->valuestring : "");
	cJSON_ArrayForEach (item, message_at(dji->settings, "aircraft"))
		check_aircraft(&m->setup, item);
	cJSON_ArrayForEach (item, message_at(dji->settings, "homes"))
		check_home(&m->setup, item);
	cJSON_ArrayForEach (item, message_at(dji->settings, "routes")) {
		if (message_text(item, "url")[0] == '\0' ||
			message_text(item, "fingerprint")[0] == '\0')
			driver_refuse(&m->setup, "dji", item->string,
				"a route needs the fields url (the URL of its "
				"KMZ file) and fingerprint (the MD5 hash of "
				"that file)");
	}
}

const cJSON *dji_place(const struct mqtt *m, const char *table,
	const struct perch_reservation *r)
{
	const cJSON *places =
		message_at(((struct dji *)m->own)->settings, table);
	char place[2 * DRIVER_NAME_SIZE];

	if (r == NULL)
		return message_at(places, "*");
	snprintf(place, sizeof(place), "%s/%s", r->port, r->pad);
	return message_at(places, place) != NULL ? message_at(places, place)
						 : message_at(places, r->port);
}

struct dji_dock *dji_dock_at(
	const struct mqtt *m, const struct perch_reservation *r)
{
	const cJSON *serial = dji_place(m, "docks", r);
	int own = r != NULL && strcmp(r->port, m->setup.port) == 0
			  ? driver_pad(&m->setup, r->pad)
			  : -1;

	if (own >= 0)
		return dji_dock(m, (size_t)own);
	return serial == NULL ? NULL : dji_find(m, serial->valuestring);
}

/* A dock also pairs with a guest. Without docks of other ports, none can come.
 */
bool dji_is_home(const struct mqtt *m, size_t pad, const char *aircraft)
{
	const struct dji *dji = m->own;
	const cJSON *homes = message_at(dji->settings, "homes");

	if (aircraft[0] == '\0')
		return false;
	if (homes == NULL)
		return dji->count == m->setup.pad_count;

	struct aircraft_id own =
		dji_name(m, message_text(homes, m->setup.pads[pad]));
	return strcmp(own.text, aircraft) == 0;
}
