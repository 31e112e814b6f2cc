/* wallet/fly/sites.c -- the positions of pads: the operator's list, checked
 * against the ledger, which has only one location for each port.
 */
#include "fly.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { FAR_M = 2000, PORT_PAGES = 256, UNCHECKED = -1 };

static struct site *add_site(struct sites *sites, const char *port,
	const char *pad, struct position position)
{
	sites->all =
		realloc(sites->all, (sites->count + 1) * sizeof(*sites->all));
	CHECK(sites->all != NULL);

	struct site *site = &sites->all[sites->count++];
	*site = (struct site){.position = position, .lead_ms = UNCHECKED};
	snprintf(site->port, sizeof(site->port), "%s", port);
	snprintf(site->pad, sizeof(site->pad), "%s", pad);
	snprintf(site->name, sizeof(site->name), "%s%s%s", port,
		pad[0] != '\0' ? "/" : "", pad);
	return site;
}

static struct site *find_listed(
	const struct sites *sites, const char *port, const char *pad)
{
	for (size_t i = 0; i < sites->count && sites->all[i].is_listed; i++) {
		if (strcmp(sites->all[i].port, port) == 0 &&
			strcmp(sites->all[i].pad, pad) == 0)
			return &sites->all[i];
	}
	return NULL;
}

static void read_list(const struct wallet *wallet, struct sites *sites)
{
	const char *list = wallet_text(wallet, "mavlink-pads");

	while (list != NULL && *list != '\0') {
		struct wallet_place place;
		struct position position;
		struct view name;
		int size = 0;

		if (position_read(&position, &name, &list) != ERR_OK ||
			sscanf((const char *)name.data, " %32[^/@]/%32[^/@]%n",
				place.port, place.pad, &size) != 2 ||
			(size_t)size != name.size ||
			find_listed(sites, place.port, place.pad) != NULL)
			wallet_refuse(wallet, "--mavlink-pads",
				"name each pad once, like "
				"haneda/A@35.549400:139.779800, with commas "
				"between them");
		add_site(sites, place.port, place.pad, position)->is_listed =
			true;
	}
}

static struct position location_of(
	const struct perch_ports *ports, const char *port)
{
	for (size_t i = 0; i < ports->locations_count; i++) {
		const struct perch_location *at = &ports->locations[i];

		if (strcmp(at->port, port) == 0)
			return (struct position){
				(int32_t)lround(at->latitude * 1e7),
				(int32_t)lround(at->longitude * 1e7)};
	}
	return (struct position){0};
}

/* A location may be rough, because it only serves for sunrise and maps. So a
 * distant pad is no error. */
static void add_port(const struct wallet *wallet, struct sites *sites,
	const struct perch_port *port, struct position location)
{
	bool has_location = position_is_valid(location), is_added = false;

	for (size_t i = 0; i < port->pads_count; i++) {
		const char *pad = port->pads[i].name;
		struct site *site = find_listed(sites, port->name, pad);

		if (site == NULL && has_location && !is_added) {
			site = add_site(sites, port->name,
				port->pads_count == 1 ? pad : "", location);
			is_added = true;
		}
		if (site == NULL)
			continue;
		site->lead_ms = port->lead;
		site->buffers_ms = port->before + port->after;

		double metres = position_distance(site->position, location);
		if (has_location && metres > FAR_M)
			fprintf(stderr,
				wallet_localize(wallet,
					"%s is %.0f km from its port's "
					"location on the ledger; check "
					"--mavlink-pads\n"),
				site->name, metres / 1000);
	}
}

int sites_load(struct wallet *wallet, struct sites *out)
{
	struct perch_event event;
	uint64_t request;
	unsigned skip = 0;

	read_list(wallet, out);
	/* With a port's old buffers, a mission's own slots would collide. */
	wallet_await_evaluator(wallet);
	for (size_t page = 0; page < PORT_PAGES; page++) {
		if (perch_ports_after(wallet->client, NULL, skip, &request) !=
				PERCH_OK ||
			!wallet_wait(wallet, request, &event))
			return EXIT_UNKNOWN;
		if (event.type != PERCH_EVENT_PORTS)
			return wallet_print_failure(wallet, &event);

		const struct perch_ports *found = event.ports;
		for (size_t i = 0; i < found->ports_count; i++, skip++)
			add_port(wallet, out, &found->ports[i],
				location_of(found, found->ports[i].name));
		if (!found->more)
			break;
	}

	for (size_t i = 0; i < out->count; i++) {
		if (out->all[i].lead_ms == UNCHECKED)
			wallet_refuse(wallet, out->all[i].name,
				"the ledger has no such pad; correct "
				"--mavlink-pads");
	}
	return EXIT_GRANTED;
}
