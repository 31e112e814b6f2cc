/* drivers/mavlink/aircraft_list.c -- see aircraft_list.h.
 */
#include "aircraft_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "mavlink/signing.h"
#include "wire/aircraft_id.h"

const struct listed_aircraft *aircraft_list_find(
	const struct aircraft_list *list, const char *serial)
{
	for (size_t i = 0; i < list->count; i++) {
		if (strcmp(list->items[i].serial, serial) == 0)
			return &list->items[i];
	}
	return NULL;
}

/* Like the other readers, return NULL, or the cause and the fix of a fault. */
static const char *read_serial(struct listed_aircraft *out,
	const struct aircraft_list *list, const char *text)
{
	struct aircraft_id id;
	enum err err = aircraft_id_read(&id, view_text(text));

	if (err != ERR_OK)
		return aircraft_id_advice(err, false);
	if (aircraft_list_find(list, id.text) != NULL)
		return "this aircraft is in the list twice; list it only once";
	if (list->count == FLEET_VEHICLES_MAX)
		return "too many aircraft; the limit is 64";
	memcpy(out->serial, id.text, sizeof(id.text));
	return NULL;
}

/* ---- mavlink-vehicles ---- */

/* Read an aircraft such as "1:JA01XY:A": system id, serial number, own pad. */
static void read_item(struct listed_aircraft *out,
	const struct aircraft_list *list, const struct driver_setup *setup,
	const char *item, size_t size)
{
	char serial[128] = "", pad[DRIVER_NAME_SIZE] = "";
	unsigned system = 0;
	int used = 0;

	sscanf(item, "%3u:%127[^:,]%n:%32[^,]%n", &system, serial, &used, pad,
		&used);
	const char *why = read_serial(out, list, serial);
	if (why != NULL)
		driver_refuse(setup, "mavlink-vehicles", serial, why);

	out->system = (uint8_t)system;
	out->home = pad[0] == '\0' ? -1 : driver_pad(setup, pad);
	if ((size_t)used != size || system < 1 || system > 255 ||
		(pad[0] != '\0' && out->home < 0))
		driver_refuse(setup, "mavlink-vehicles", item,
			"expected system:serial:pad, with a pad of this port, "
			"like 1:JA01XY:A");
}

void aircraft_list_read_settings(
	struct aircraft_list *out, const struct driver_setup *setup)
{
	const char *at = options_text(setup->options, "mavlink-vehicles");
	const char *path = options_text(setup->options, "mavlink-key");
	struct listed_aircraft one = {.has_key = path != NULL};
	const char *why =
		path == NULL ? NULL : signing_read_key(&one.key, path);

	if (why != NULL)
		driver_refuse(setup, "mavlink-key", path, why);

	out->count = 0;
	while (at != NULL && *at != '\0') {
		size_t size = strcspn(at, ",");

		read_item(&one, out, setup, at, size);
		out->items[out->count++] = one;
		at += size + (at[size] == ',');
	}
	out->fixed_count = out->count;
}

/* ---- the file ---- */

/* Looking a name up would stop the controller for seconds. */
static const char *read_listen(struct endpoint *out, const char *text)
{
	if (endpoint_parse_bare(out, view_text(text), ENDPOINT_LISTEN) !=
			NULL ||
		endpoint_has_name(out) || out->port == 0)
		return "listen needs an IP address and a port, like "
		       "\"10.8.0.1:14561\"";
	return NULL;
}

static const char *read_from(struct ip *out, const char *text)
{
	if (!ip_parse(out, view_text(text)) || ip_is_any(*out))
		return "from needs the IP address from which the aircraft "
		       "sends, like \"10.8.0.2\"";
	return NULL;
}

static const char *read_system(uint8_t *out, const char *text)
{
	char *rest;
	long system = strtol(text, &rest, 10);

	if (system < 1 || system > 255 || *rest != '\0')
		return "system needs the autopilot's system id, from 1 to 255";
	*out = (uint8_t)system;
	return NULL;
}

static const char *read_field(struct listed_aircraft *out,
	const struct driver_setup *setup, const struct zpl *field)
{
	if (strcmp(field->name, "listen") == 0)
		return read_listen(&out->listen, field->value);
	if (strcmp(field->name, "from") == 0)
		return read_from(&out->from, field->value);
	if (strcmp(field->name, "system") == 0)
		return read_system(&out->system, field->value);
	if (strcmp(field->name, "home") == 0) {
		out->home = driver_pad(setup, field->value);
		return out->home < 0 ? "home needs a pad of this port" : NULL;
	}
	if (strcmp(field->name, "key") != 0)
		return "it has an unknown setting; expected key, listen, "
		       "from, system or home";

	if (field->value[0] == '\0')
		return "key needs a passphrase, or 64 hex digits";
	out->has_key = true;
	out->key = signing_key_of(field->value);
	return NULL;
}

/* Return why one of two aircraft could be taken for the other, or NULL. */
static const char *find_clash(const struct listed_aircraft *one,
	const struct listed_aircraft *earlier)
{
	if (one->has_key && earlier->has_key &&
		memcmp(&one->key, &earlier->key, sizeof(one->key)) == 0)
		return "another aircraft has the same key, and could "
		       "impersonate this aircraft; give each aircraft its own "
		       "key";
	if (one->listen.port != earlier->listen.port)
		return NULL;
	if (one->listen.port != 0)
		return "another aircraft has the same UDP port in listen; give "
		       "each aircraft its own port";
	if (!earlier->has_key && one->system == earlier->system)
		return "an aircraft of mavlink-vehicles has the same system id "
		       "and no key; add listen, or set mavlink-key";
	return NULL;
}

static const char *add_section(struct aircraft_list *list,
	const struct driver_setup *setup, const struct zpl *section)
{
	struct listed_aircraft one = {.system = 1, .home = -1};
	const char *why = read_serial(&one, list, section->name);

	for (const struct zpl *field = section->child;
		why == NULL && field != NULL; field = field->next)
		why = read_field(&one, setup, field);
	if (why == NULL && !one.has_key && one.listen.port == 0)
		why = "nothing identifies this aircraft; add the setting key "
		      "or listen below its name, indented by four spaces";
	if (why == NULL && !one.has_key && !ip_is_loopback(one.listen.ip) &&
		ip_is_any(one.from))
		why = "any machine could impersonate this aircraft; add the "
		      "setting key, or the setting from with the aircraft's IP "
		      "address";
	for (size_t i = 0; why == NULL && i < list->count; i++)
		why = find_clash(&one, &list->items[i]);

	if (why == NULL)
		list->items[list->count++] = one;
	return why;
}

enum err aircraft_list_parse(struct aircraft_list *list, char why[ZPL_WHY],
	const struct driver_setup *setup, const char *path, struct view text)
{
	struct aircraft_list next = *list;
	struct zpl *root;
	struct hash hash;
	enum err err = zpl_parse(&root, &hash, path, text, why);

	if (err != ERR_OK)
		return err;

	next.count = next.fixed_count;
	for (const struct zpl *section = root->child;
		err == ERR_OK && section != NULL; section = section->next) {
		const char *fault = add_section(&next, setup, section);

		if (fault == NULL)
			continue;
		/* A word that stands alone may be a passphrase. */
		if (section->child == NULL)
			snprintf(why, ZPL_WHY, "%.90s: aircraft %zu: %s", path,
				next.count - next.fixed_count + 1, fault);
		else
			snprintf(why, ZPL_WHY, "%.90s: %.40s: %s", path,
				section->name, fault);
		err = ERR_CONFIG;
	}
	free(root);

	if (err == ERR_OK)
		*list = next;
	return err;
}
