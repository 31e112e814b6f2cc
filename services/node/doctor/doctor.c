/* node/doctor/doctor.c -- see doctor.h.
 *
 * The checks go from the inside to the outside: files, directories, addresses,
 * the other nodes, the links to them. If one fails, the checks that depend on
 * it are left out, so that one fault gives one line.
 */
#include "doctor_state.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "node/peers/address_book.h"
#include "base/check.h"
#include "config/keyfile.h"
#include "store/log_format.h"

/* ---- check the genesis and the key file ---- */

static bool check_files(struct diagnosis *diagnosis)
{
	char why[300];
	const struct doctor_config *config = diagnosis->config;

	if (genesis_load(&diagnosis->genesis, config->genesis, why) != ERR_OK) {
		doctor_fault(diagnosis, "%s", why);
		return false;
	}

	doctor_good("%s defines the network %s", config->genesis,
		diagnosis->genesis.name);

	if (keyfile_load(config->key, getenv("PERCH_PASSPHRASE"),
		    &diagnosis->self, why) != ERR_OK) {
		doctor_fault(diagnosis, "%s", why);
		return false;
	}
	return true;
}

/* ---- check the data directories ---- */

static const char *user_name(uid_t uid)
{
	const struct passwd *entry = getpwuid(uid);
	return entry == NULL ? "an unknown user" : entry->pw_name;
}

/* True if all files in the directory belong to this user. An earlier command
 * that ran as root may have left files that the node cannot open. */
static bool check_owner(struct diagnosis *diagnosis, const char *directory)
{
	char *paths[] = {(char *)(uintptr_t)directory, NULL};
	FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	bool all = true;

	CHECK(tree != NULL);
	for (const FTSENT *entry = fts_read(tree); entry != NULL && all;
		entry = fts_read(tree)) {
		if (entry->fts_info == FTS_NS || entry->fts_info == FTS_DP ||
			entry->fts_statp->st_uid == geteuid())
			continue;

		char owner[64];
		snprintf(owner, sizeof(owner), "%s",
			user_name(entry->fts_statp->st_uid));
		doctor_fault(diagnosis,
			"%s belongs to %s, but this command runs as %s. Run "
			"the command as the node's user; if the node's user is "
			"%s, make that user the owner of the directory with "
			"chown -R",
			entry->fts_path, owner, user_name(geteuid()),
			user_name(geteuid()));
		all = false;
	}

	fts_close(tree);
	return all;
}

static void check_disk(struct diagnosis *diagnosis, const char *directory)
{
	struct statvfs disk;
	if (statvfs(directory, &disk) != 0 || disk.f_blocks == 0)
		return;
	/* Count like df: without the blocks that are reserved for root. */
	double used = (double)(disk.f_blocks - disk.f_bfree);
	int percent = (int)(100 * used / (used + (double)disk.f_bavail));
	if (percent >= diagnosis->config->disk_percent)
		doctor_fault(diagnosis,
			"the disk of %s is %d %% full, so the node refuses new "
			"transactions. Free disk space, or raise the setting "
			"disk-limit",
			directory, percent);
	else
		doctor_good("the disk of %s is %d %% full", directory, percent);
}

static void check_directory(struct diagnosis *diagnosis, const char *directory)
{
	char path[4200], why[200];
	struct stat status;
	if (log_format_check(directory, why) != ERR_OK) {
		doctor_fault(diagnosis, "%s", why);
		return;
	}

	snprintf(path, sizeof(path), "%s/log/vote", directory);
	if (stat(path, &status) != 0 && errno != EACCES) {
		doctor_fault(diagnosis,
			"%s has no ledger. If the whole network is new, run "
			"perch-node init. Otherwise start the node, which then "
			"recovers from the other nodes",
			directory);
		return;
	}
	if (check_owner(diagnosis, directory))
		check_disk(diagnosis, directory);
}

/* ---- check the addresses at which the node listens ---- */

/* Check that the node can listen at this endpoint. Bind another port of the
 * same address, because the node may be starting now. */
static bool check_endpoint(
	struct diagnosis *diagnosis, enum bus_kind kind, const char *endpoint)
{
	char any_port[ENDPOINT_SIZE], bound[ENDPOINT_SIZE];
	struct bus_socket *socket;
	struct endpoint parsed;
	enum err err = ERR_CONFIG;

	if (endpoint_parse(&parsed, view_text(endpoint), ENDPOINT_LISTEN) ==
		NULL) {
		parsed.port = 0;
		err = bus_bind(perch_bus(diagnosis->client), &socket, kind,
			endpoint_print(any_port, &parsed), bound);
	}
	if (err != ERR_OK) {
		doctor_fault(diagnosis, "cannot listen on %s: %s", endpoint,
			bus_bind_text(err, endpoint));
		return false;
	}

	bus_drop(perch_bus(diagnosis->client), &socket);
	if (doctor_connect(endpoint).error != 0)
		return true;

	doctor_fault(diagnosis,
		"%s is in use, but this node does not answer. Find the program "
		"that listens there with ss -ltnp. If that program is this "
		"node, read its log; otherwise stop the program, or use "
		"another address",
		endpoint);
	return false;
}

/* Check the endpoints of the settings, or else those of the genesis. */
static void check_endpoints(struct diagnosis *diagnosis)
{
	static const enum bus_kind kinds[] = {
		BUS_REQUEST_SERVER, BUS_PUBLISH, BUS_PEER_SERVER};
	struct view own[3] = {{0}};

	for (size_t i = 0; i < diagnosis->genesis.node_count; i++) {
		const struct record_node *node = &diagnosis->genesis.nodes[i];
		if (key_equal(&node->key, &diagnosis->self.key)) {
			own[0] = node->request;
			own[1] = node->publish;
			own[2] = node->peer;
		}
	}

	for (size_t i = 0; i < 3; i++) {
		char endpoint[ENDPOINT_SIZE];
		const char *text = diagnosis->config->endpoints[i];
		if (text == NULL && own[i].size == 0) {
			doctor_fault(diagnosis,
				"no node of the genesis has this key; correct "
				"the setting key. Only a node that joins later "
				"needs the settings request, publish and "
				"listen");
			return;
		}

		if (text == NULL)
			endpoint_to_listen(endpoint, own[i]);
		if (!check_endpoint(diagnosis, kinds[i],
			    text == NULL ? endpoint : text))
			return;
	}
}

/* Report a node that has another genesis. The files may look the same: a
 * missing line end makes another network. */
static bool check_genesis(struct diagnosis *diagnosis)
{
	struct perch_node_info info;
	for (int i = 0; perch_node_at(diagnosis->client, i, &info); i++) {
		if (info.err != PERCH_ERR_NETWORK)
			continue;
		doctor_fault(diagnosis,
			"%s has a genesis that differs from %s. Compare the "
			"two files with b2sum, and copy the correct file "
			"without any change",
			info.node.name, diagnosis->config->genesis);
		return false;
	}
	return true;
}

static void check_network(struct diagnosis *diagnosis)
{
	size_t self = doctor_ask_nodes(diagnosis);
	if (!check_genesis(diagnosis))
		return;
	diagnosis->runs = self < diagnosis->network->node_count &&
			  diagnosis->answered[self];
	if (diagnosis->runs)
		doctor_good("this node is running");
	else
		check_endpoints(diagnosis);
	doctor_check_nodes(diagnosis, self);
	if (self < diagnosis->network->node_count)
		doctor_check_links(diagnosis, self);
	doctor_check_leader(diagnosis);
	if (diagnosis->runs)
		doctor_check_progress(diagnosis);
}

int doctor(const struct doctor_config *config)
{
	static struct diagnosis diagnosis; /* too large for the stack */
	char why[PERCH_WHY_MAX];

	diagnosis.config = config;
	if (check_files(&diagnosis)) {
		for (size_t i = 0; i < config->count; i++)
			check_directory(&diagnosis, config->directories[i]);
		if (doctor_open_client(&diagnosis, why)) {
			check_network(&diagnosis);
			perch_close(&diagnosis.client);
		} else {
			doctor_fault(&diagnosis, "%s", why);
		}
	}

	if (diagnosis.faults == 0)
		printf("Nothing is wrong%s.\n",
			diagnosis.runs ? ""
				       : "; the node is not running: start it");
	else if (diagnosis.network != NULL && !diagnosis.runs)
		printf("This node does not answer. Start it when these faults "
		       "are fixed.\n");
	return diagnosis.faults > 0;
}
