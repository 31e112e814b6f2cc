/* web/api/basemap.c -- Leaflet's files, and the tile server of the map.
 *
 * Leaflet comes from the system's package, and so gets its updates. perch-web
 * serves it, because a script of another server could use the desk's keys.
 */
#include "basemap.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "service/log.h"
#include "web/gzip.h"
#include "web/request.h"

#define DIGITS "0123456789"
#define HOST_LETTERS "abcdefghijklmnopqrstuvwxyz.-" DIGITS

enum { FILE_BYTES_MAX = 1 << 20 }; /* Leaflet's script has 150 kB */

struct basemap_file {
	char bytes[FILE_BYTES_MAX];
	size_t size; /* 0: the file is missing */
};

static struct basemap_file script, styles, settings;
static char origin[BASEMAP_TEXT_MAX + 1];

/* Return false after a warning. */
static bool load(struct basemap_file *out, const char *folder, const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	FILE *file = fopen(path, "re");
	const char *fault =
		file == NULL ? strerror(errno)
			     : "it is empty, unreadable, or larger than 1 MiB";
	if (file != NULL) {
		size_t size = fread(out->bytes, 1, sizeof(out->bytes), file);

		if (feof(file))
			out->size = size;
		fclose(file);
	}

	if (out->size == 0)
		log_warn("web",
			"the pages have no map: %s: %s; install libjs-leaflet, "
			"or set --leaflet, and restart perch-web",
			path, fault);
	return out->size > 0;
}

/* Return the length of an address's origin, or 0. The origin becomes part of
 * the Content-Security-Policy, so it must have no wildcard or separator. */
static size_t origin_size(const char *address)
{
	if (strncmp(address, "https://", 8) != 0 &&
		strncmp(address, "http://", 7) != 0)
		return 0;

	const char *host = strchr(address, '/') + 2;
	const char *end = host + strspn(host, HOST_LETTERS);
	if (end == host)
		return 0;
	if (*end == ':' && strspn(end + 1, DIGITS) > 0)
		end += 1 + strspn(end + 1, DIGITS);
	return *end == '/' ? (size_t)(end - address) : 0;
}

/* Leaflet throws an error for a placeholder that it has no value for. */
static bool has_placeholders(const char *address)
{
	size_t count = 0;

	for (const char *at = address; *at != '\0'; at++)
		count += *at == '{';
	return count == 3 && strstr(address, "{z}") != NULL &&
	       strstr(address, "{x}") != NULL && strstr(address, "{y}") != NULL;
}

static void check_tiles(
	struct options *options, const char *tiles, const char *credit)
{
	if (strlen(tiles) > BASEMAP_TEXT_MAX)
		options_refuse(options, "tiles", "use 512 bytes at most");
	if (origin_size(tiles) == 0)
		options_refuse(options, "tiles",
			"specify a single server, in lower case and without "
			"{s}, like https://tile.example.com/{z}/{x}/{y}.png");
	if (!has_placeholders(tiles))
		options_refuse(options, "tiles",
			"use {z}, {x} and {y} once each, and no other "
			"placeholder");

	if (credit == NULL || credit[0] == '\0')
		options_refuse(options, "tiles",
			"this option also needs --tiles-credit; the tile "
			"server's terms of use state the required text");
	else if (strlen(credit) > BASEMAP_TEXT_MAX)
		options_refuse(
			options, "tiles-credit", "use 512 bytes at most");
}

void basemap_open(struct options *options)
{
	const char *folder = options_text(options, "leaflet");
	const char *tiles = options_text(options, "tiles");
	const char *credit = options_text(options, "tiles-credit");
	struct json *json = json_start();

	if (tiles != NULL) {
		check_tiles(options, tiles, credit);
		memcpy(origin, tiles, origin_size(tiles));
		json_text(json, "tiles", tiles);
		json_text(json, "credit", credit);
	} else if (credit != NULL) {
		options_refuse(options, "tiles-credit",
			"this option also needs --tiles");
	}

	json_bool(json, "has_leaflet",
		load(&script, folder, "leaflet.esm.min.js") &&
			load(&styles, folder, "leaflet.css"));
	json_end(json);

	const char *line = json_line(json);
	CHECK(line != NULL);
	snprintf(settings.bytes, sizeof(settings.bytes), "%s", line);
	settings.size = strlen(settings.bytes);
}

struct view basemap_settings(void)
{
	return view_of(settings.bytes, settings.size);
}

const char *basemap_origin(void)
{
	return origin;
}

static void serve(struct http_request *request, const char *type,
	const struct basemap_file *file)
{
	const struct served_file served = {request->route->path, type,
		view_of(file->bytes, file->size), .is_constant = true};

	if (file->size == 0)
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"perch-web has not found Leaflet; install "
			"libjs-leaflet, and restart perch-web");
	else
		gzip_respond_file(request, &served);
}

static void serve_script(struct http_request *request)
{
	serve(request, "text/javascript; charset=utf-8", &script);
}

static void serve_styles(struct http_request *request)
{
	serve(request, "text/css; charset=utf-8", &styles);
}

static void serve_settings(struct http_request *request)
{
	serve(request, "application/json", &settings);
}

const struct web_route routes_basemap[] = {
	{{"GET", "/leaflet.js"}, serve_script, .is_public = true},
	{{"GET", "/leaflet.css"}, serve_styles, .is_public = true},
	{{"GET", "/map.json"}, serve_settings, .is_public = true},
	{{0}},
};
