/* wallet/zone.c -- see zone.h. */
#include "zone.h"

#include <fts.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/check.h"
#include "service/nearest.h"
#include "text/written_time.h"

/* The parts of TZ, from POSIX.1-2024, section 8.3. */
#define ZONE_WORD "([A-Za-z]{3,}|<[-+A-Za-z0-9]{3,}>)"
#define ZONE_MINUTES "(:[0-5]?[0-9]){0,2}"
#define ZONE_OFFSET "[-+]?([01]?[0-9]|2[0-4])" ZONE_MINUTES
#define ZONE_DAY                                                               \
	"(J?([0-2]?[0-9]?[0-9]|3[0-5][0-9]|36[0-5])"                           \
	"|M(0?[1-9]|1[0-2])\\.[1-5]\\.[0-6])"
#define ZONE_CHANGE "," ZONE_DAY "(/[-+]?[0-9]{1,3}" ZONE_MINUTES ")?"
#define ZONE_RULE                                                              \
	ZONE_WORD ZONE_OFFSET "(" ZONE_WORD "(" ZONE_OFFSET                    \
			      ")?(" ZONE_CHANGE ZONE_CHANGE ")?)?"

#define MACHINE_ZONE "/etc/localtime"

/* Shorter names are abbreviations: one letter away is another continent. */
enum { SUGGESTED_MIN = 5 };

enum { DAY = 24 * 60 * 60, DAYS_AHEAD = 20 * 366 };

static const char *database(void)
{
	const char *folder = getenv("TZDIR");

	return folder != NULL && folder[0] != '\0' ? folder
						   : "/usr/share/zoneinfo";
}

static bool has_file(const char *name)
{
	char path[4096], magic[4];

	snprintf(path, sizeof(path), "%s/%s", name[0] == '/' ? "" : database(),
		name);
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return false;
	size_t size = fread(magic, 1, sizeof(magic), file);
	fclose(file);
	return size == sizeof(magic) && memcmp(magic, "TZif", size) == 0;
}

/* True if the name is a rule of POSIX, or UTC. */
static bool needs_no_file(const char *name)
{
	regex_t pattern;

	CHECK(regcomp(&pattern, "^((Etc/)?(UTC|GMT)|" ZONE_RULE ")?$",
		      REG_EXTENDED | REG_NOSUB) == 0);
	bool matches = regexec(&pattern, name, 0, NULL, 0) == 0;
	regfree(&pattern);
	return matches;
}

bool zone_is_known(const char *name)
{
	name += name[0] == ':';
	return has_file(name) || needs_no_file(name);
}

/* Visit the zones of the database, without its copies in subdirectories. */
static void visit_zones(void (*visit)(void *, const char *), void *context)
{
	char *paths[] = {(char *)(uintptr_t)database(), NULL};
	FTS *tree = fts_open(
		paths, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
	FTSENT *entry;

	while (tree != NULL && (entry = fts_read(tree)) != NULL) {
		if (entry->fts_level == 0)
			continue;
		const char *name = entry->fts_path + strlen(paths[0]);
		name += name[0] == '/';
		if (name[0] < 'A' || name[0] > 'Z')
			fts_set(tree, entry, FTS_SKIP);
		else if (has_file(name))
			visit(context, name);
	}
	if (tree != NULL)
		fts_close(tree);
}

/* Make a zone that of the process. Return the former value of TZ, which
 * zone_leave sets again and frees. */
static char *zone_enter(const char *name)
{
	const char *zone = getenv("TZ");
	char *former = zone != NULL ? strdup(zone) : NULL;

	setenv("TZ", name, 1);
	tzset();
	return former;
}

static void zone_leave(char *former)
{
	if (former != NULL)
		setenv("TZ", former, 1);
	else
		unsetenv("TZ");
	tzset();
	free(former);
}

static bool is_on_earth(int64_t minutes)
{
	return minutes >= -12 * 60 && minutes <= 14 * 60;
}

/* Read an offset like +09:00. */
static bool read_fixed(struct zone *out, const char *text)
{
	int64_t minutes;

	if (!written_offset_scan(&text, &minutes) || *text != '\0')
		return false;
	*out = (struct zone){.offset = (unsigned)(PERCH_OFFSET_UTC + minutes)};
	return is_on_earth(minutes);
}

static unsigned offset_at(time_t moment)
{
	struct tm here;
	return (unsigned)(PERCH_OFFSET_UTC +
			  localtime_r(&moment, &here)->tm_gmtoff / 60);
}

/* Find the offsets of the process's time zone, from the start of this day on.
 * So two keys of the authority that sign on one day sign the same. */
static void read_changes(struct zone *out)
{
	time_t day = (time_t)(perch_now() / 1000 / DAY * DAY);
	*out = (struct zone){.offset = offset_at(day)};
	for (int i = 0; i < DAYS_AHEAD && out->count < PERCH_OFFSET_CHANGES_MAX;
		i++, day += DAY) {
		time_t at = day;
		if (offset_at(day) == offset_at(day + DAY))
			continue;
		while (offset_at(at) == offset_at(day))
			at += 60;
		out->changes[out->count++] = (struct perch_offset_change){
			(int64_t)at * 1000, offset_at(at)};
	}
}

bool zone_read(struct zone *out, const char *name)
{
	/* For POSIX, UTC+9 is nine hours west. Most people mean east. */
	if (strncmp(name, "UTC+", 4) == 0 || strncmp(name, "UTC-", 4) == 0 ||
		strncmp(name, "GMT+", 4) == 0 || strncmp(name, "GMT-", 4) == 0)
		return false;
	if (!zone_is_known(name))
		return read_fixed(out, name);

	char *own_zone = zone_enter(name);
	read_changes(out);
	zone_leave(own_zone);
	return is_on_earth((int64_t)out->offset - PERCH_OFFSET_UTC);
}

time_ms zone_first_difference(
	const struct zone *zone, const struct local_time *clock, time_ms now)
{
	struct local_time law = {
		.is_set = true, .offset = zone->offset, .count = zone->count};
	time_ms next_year = now + 366 * LOCAL_DAY_MS, known_until = INT64_MAX;

	for (size_t i = 0; i < zone->count; i++)
		law.changes[i] = (struct offset_change){
			(uint64_t)zone->changes[i].at, zone->changes[i].offset};
	if (clock->count == OFFSET_CHANGES_MAX)
		known_until = (time_ms)clock->changes[clock->count - 1].at;

	for (time_ms at = now; at < known_until || at < next_year;) {
		if (local_offset_minutes(&law, at) !=
			local_offset_minutes(clock, at))
			return at;
		at = earlier_of(local_next_change(&law, at),
			local_next_change(clock, at));
	}
	return INT64_MAX;
}

struct clock_search {
	const struct local_time *local;
	time_ms from;
	bool is_found;
};

static bool shows_the_same(const struct local_time *local, time_ms at)
{
	time_t moment = (time_t)(at / 1000);
	struct tm here;

	return localtime_r(&moment, &here)->tm_gmtoff / 60 ==
	       local_offset_minutes(local, at);
}

static void on_clock(void *context, const char *name)
{
	struct clock_search *search = context;
	char *former = zone_enter(name);
	time_ms at = local_next_change(search->local, search->from);

	while (at != INT64_MAX && shows_the_same(search->local, at - 1) &&
		shows_the_same(search->local, at))
		at = local_next_change(search->local, at);

	search->is_found |= at == INT64_MAX;
	zone_leave(former);
}

bool zone_has_clock(const struct local_time *local, time_ms from)
{
	struct clock_search search = {local, from, false};

	visit_zones(on_clock, &search);
	return search.is_found;
}

static void on_name(void *nearest, const char *name)
{
	nearest_offer(nearest, view_text(name));
}

static void print_unknown(const struct wallet *wallet, const char *setting,
	const char *name, const char *offset)
{
	struct nearest nearest = {.typed = name + (name[0] == ':')};
	char hint[NEAREST_TEXT_SIZE];

	visit_zones(on_name, &nearest);
	fprintf(stderr, "%s: %s: ", wallet->program, setting);
	fprintf(stderr,
		nearest.count == 0
			? wallet_localize(wallet,
				  "this machine has no such zone as \"%s\", "
				  "and no database of zones; install the "
				  "package tzdata, or give an offset like %s")
			: wallet_localize(wallet,
				  "this machine has no such zone as "
				  "\"%s\"; give one like Asia/Tokyo, "
				  "or an offset like %s"),
		name, offset);

	if (strlen(nearest.typed) >= SUGGESTED_MIN &&
		nearest_is_close(&nearest))
		fputs(nearest_text(hint, &nearest, wallet->japanese), stderr);
	fputc('\n', stderr);
}

void zone_refuse(const struct wallet *wallet, const char *setting,
	const char *name, const char *offset)
{
	print_unknown(wallet, setting, name, offset);
	exit(EXIT_USAGE);
}

/* POSIX counts hours to the west. People who write UTC+9 mean the east. */
static void warn_of_sign(const struct wallet *wallet, const char *name)
{
	bool is_from_utc =
		strncmp(name, "UTC", 3) == 0 || strncmp(name, "GMT", 3) == 0;
	bool is_japan = strncmp(name, "JST", 3) == 0;
	long west = is_from_utc || is_japan ? strtol(name + 3, NULL, 10) : 0;

	if (west > 0 || (west < 0 && is_from_utc))
		fprintf(stderr,
			wallet_localize(wallet,
				"%s: TZ: \"%s\" means the offset %+03ld:00, "
				"because positive values in TZ are west of "
				"UTC; use a zone like Asia/Tokyo instead\n"),
			wallet->program, name, -west);
}

/* True if the local zone is known. Else print why not. */
static bool check_local(const struct wallet *wallet)
{
	const char *name = getenv("TZ");
	struct stat link;

	/* A machine without that file means UTC, but not one whose link leads
	 * nowhere. */
	if (name == NULL && lstat(MACHINE_ZONE, &link) == 0)
		name = MACHINE_ZONE;
	if (name == NULL || zone_is_known(name))
		return true;
	print_unknown(wallet, "TZ", name, "TZ=JST-9");
	return false;
}

void zone_require_local(const struct wallet *wallet)
{
	if (!check_local(wallet))
		exit(EXIT_USAGE);
}

void zone_check_local(const struct wallet *wallet)
{
	enum command_group group = wallet->command->group;
	const char *name = getenv("TZ");

	if (name != NULL && group != GROUP_KEYS && zone_is_known(name))
		warn_of_sign(wallet, name + (name[0] == ':'));

	if (group == GROUP_FLY || group == GROUP_CONTROL)
		(void)check_local(wallet);
	else if (group != GROUP_KEYS)
		zone_require_local(wallet);
}
