/* wallet/commands/new_network.c -- `new-network`: write the genesis and each
 * machine's settings from a list.
 *
 * All files go into a draft folder, which gets its name when it is complete.
 */
#include "wallet/wallet.h"

#include <errno.h>
#include <ftw.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/hex.h"
#include "clock/clock.h"
#include "crypto/crypto.h"
#include "service/path.h"
#include "disk/directory.h"
#include "wallet/roster.h"

/* The output of `key` has two keys and the name of a file. */
enum { PUBLIC_FILE_MAX = 256 + PATH_MAX, FOLDER_MAX = PATH_MAX - 100 };

struct new_network {
	const struct wallet *wallet;
	const char *list, *passphrase;
	char folder[FOLDER_MAX], draft[FOLDER_MAX + 8];
	struct hash id;
	struct roster roster;
};

static const struct setting own[] = {
	{"out", "DIR",
		"new folder for all files (default: the network's name)"},
	{0},
};

/* ---- read the list and the public keys ---- */

/* Read a file of less than `size_max` bytes, and append a NUL. Return 0 or
 * errno. */
static int read_file(
	char *text, size_t *size, size_t size_max, const char *path)
{
	FILE *file = fopen(path, "r");

	if (file == NULL)
		return errno;
	*size = fread(text, 1, size_max, file);
	int error = ferror(file) ? errno : *size == size_max ? EFBIG : 0;
	fclose(file);

	if (error == 0)
		text[*size] = '\0';
	return error;
}

/* The message omits the file's name, which may be a mistyped secret. */
static bool read_public_key(struct new_network *job, struct roster_entry *entry)
{
	char *path = path_in_file(job->list, roster_key_file(entry));
	char text[PUBLIC_FILE_MAX];
	size_t size = 0;
	int error = read_file(text, &size, sizeof(text), path);

	free(path);
	bool is_good = error == 0 && roster_take_key(&job->roster, entry, text);
	explicit_bzero(text, sizeof(text));
	if (error == 0)
		return is_good;

	job->roster.line = entry->line;
	return roster_refuse(&job->roster,
		wallet_localize(job->wallet,
			"cannot read the file given as key= (%s); "
			"put it beside the list, or write the 64 "
			"hex digits of the public key"),
		strerror(error));
}

static bool read_list(struct new_network *job)
{
	static char text[ROSTER_BYTES_MAX];
	struct roster *roster = &job->roster;
	size_t size = 0;
	int error = read_file(text, &size, sizeof(text), job->list);

	if (error != 0)
		wallet_refuse(job->wallet, job->list, strerror(error));
	if (!roster_read(roster, text, size, job->wallet->japanese))
		return false;

	for (size_t i = 0; i < roster->count; i++) {
		if (roster_key_file(&roster->parties[i]) != NULL &&
			!read_public_key(job, &roster->parties[i]))
			return false;
	}
	return true;
}

/* ---- write the folder ---- */

static bool needs_new_key(const struct roster_entry *entry)
{
	return roster_option(entry, "key") == NULL;
}

/* True if no earlier party is on this one's machine. */
static bool is_first_on_machine(const struct roster *roster, size_t index)
{
	for (size_t i = 0; i < index; i++) {
		if (strcmp(roster->parties[i].machine,
			    roster->parties[index].machine) == 0)
			return false;
	}
	return true;
}

static bool refuse_writing(struct new_network *job, const char *cause)
{
	job->roster.line = 0;
	return roster_refuse(&job->roster,
		wallet_localize(job->wallet,
			"cannot write the folder %.200s (%s); choose a new one "
			"with --out"),
		job->folder, cause);
}

static bool put_file(struct new_network *job, const char *machine,
	const char *stem, const char *ending, struct view text)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%.32s/%.32s.%.4s", job->draft, machine,
		stem, ending);
	int error = write_durably(path, text, 0644, false);
	return error == 0 || refuse_writing(job, strerror(error));
}

/* Make a party's folder, and its key if the list has none. */
static bool put_key(struct new_network *job, size_t index)
{
	struct roster_entry *entry = &job->roster.parties[index];
	char path[PATH_MAX], why[PERCH_WHY_MAX];
	struct perch_key key;

	snprintf(path, sizeof(path), "%s/%.32s", job->draft, entry->machine);
	if (is_first_on_machine(&job->roster, index) && mkdir(path, 0755) != 0)
		return refuse_writing(job, strerror(errno));
	if (!needs_new_key(entry))
		return true;

	snprintf(path, sizeof(path), "%s/%.32s/%.32s.key", job->draft,
		entry->machine, entry->stem);
	if (perch_key_new(path, job->passphrase, &key, why) != PERCH_OK)
		return refuse_writing(job, why);
	memcpy(entry->key.bytes, key.bytes, KEY_SIZE);
	return true;
}

/* Return a party's settings, or the genesis for NULL. The caller frees it. */
static char *text_of(
	const struct roster *roster, const struct roster_entry *entry)
{
	char *text;
	size_t size;
	FILE *file = open_memstream(&text, &size);

	CHECK(file != NULL);
	if (entry == NULL)
		roster_write_genesis(file, roster, clock_wall());
	else
		roster_write_settings(file, roster, entry);
	CHECK(fclose(file) == 0);
	return text;
}

static bool fill_draft(struct new_network *job)
{
	struct roster *roster = &job->roster;

	for (size_t i = 0; i < roster->count; i++) {
		if (!put_key(job, i))
			return false;
	}

	char *text = text_of(roster, NULL);
	struct view genesis = view_text(text);
	bool is_good = roster_check_genesis(roster, genesis, &job->id) &&
		       put_file(job, ".", "genesis", "zpl", genesis);

	for (size_t i = 0; is_good && i < roster->count; i++) {
		const struct roster_entry *entry = &roster->parties[i];
		char *settings = text_of(roster, entry);

		is_good = put_file(job, entry->machine, entry->stem, "conf",
			view_text(settings));
		if (is_good && is_first_on_machine(roster, i))
			is_good = put_file(
				job, entry->machine, "genesis", "zpl", genesis);
		free(settings);
	}
	free(text);
	return is_good;
}

static int on_draft_file(
	const char *path, const struct stat *info, int type, struct FTW *place)
{
	(void)info, (void)type, (void)place;
	return remove(path);
}

static bool write_folder(struct new_network *job)
{
	struct stat info;

	if (lstat(job->folder, &info) == 0)
		return refuse_writing(job, wallet_localize(job->wallet,
						   "the folder already exists, "
						   "and is never overwritten"));
	if (!temporary_path(
		    job->draft, sizeof(job->draft), job->folder, ".XXXXXX") ||
		mkdtemp(job->draft) == NULL)
		return refuse_writing(job, strerror(errno));

	/* If the folder has appeared meanwhile, rename() fails unless it is
	 * empty. */
	if (fill_draft(job) && (rename(job->draft, job->folder) == 0 ||
				       refuse_writing(job, strerror(errno))))
		return sync_parent_directory(job->folder) ||
		       refuse_writing(job, strerror(errno));
	nftw(job->draft, on_draft_file, 4, FTW_DEPTH | FTW_PHYS);
	return false;
}

/* Delay signals while a draft exists, so that Ctrl-C leaves no secret keys in a
 * forgotten folder. */
static bool write_undisturbed(struct new_network *job)
{
	sigset_t all, before;

	sigfillset(&all);
	CHECK(sigprocmask(SIG_BLOCK, &all, &before) == 0);
	bool is_done = write_folder(job);
	CHECK(sigprocmask(SIG_SETMASK, &before, NULL) == 0);
	return is_done;
}

/* ---- print what to do next ---- */

/* Print what a party must know or do before its commands. */
static void print_notes(
	const struct new_network *job, const struct roster_entry *entry)
{
	const struct wallet *wallet = job->wallet;
	const struct roster_role *role = &roster_roles[entry->kind];
	const char *driver = roster_option(entry, "driver");
	const char *engine = roster_option(&job->roster.network, "engine");

	if (needs_new_key(entry))
		printf(wallet_localize(wallet,
			       "  %s.key is a new SECRET key: move it to its "
			       "machine, and delete it here.\n"),
			entry->stem);
	else
		printf(wallet_localize(wallet,
			       "  Put the secret key of %s beside %s.conf, as "
			       "%s.key.\n"),
			entry->name, entry->stem, entry->stem);

	if (entry->kind == ROSTER_NODE)
		printf(wallet_localize(wallet, "  The firewall must allow TCP "
					       "ports %u to %u.\n"),
			entry->endpoint.port,
			entry->endpoint.port + role->port_count - 1);
	if (entry->kind == ROSTER_NODE && engine && strcmp(engine, "etcd") == 0)
		printf("%s", wallet_localize(wallet,
				     "  Write the addresses of your etcd into "
				     "node.conf.\n"));
	if (entry->kind == ROSTER_EVALUATOR)
		printf(wallet_localize(wallet,
			       "  The firewall must allow TCP port %u.\n"),
			entry->endpoint.port);

	if (driver != NULL && strcmp(driver, "sim") == 0)
		printf("%s", wallet_localize(wallet,
				     "  The pads are SIMULATED: let no real "
				     "aircraft use this port.\n"));
	else if (entry->kind == ROSTER_PORT)
		printf("%s", wallet_localize(wallet,
				     "  Write the driver of the pads and its "
				     "settings into controller.conf.\n"));
}

static void print_commands(
	const struct roster *roster, const struct roster_entry *entry)
{
	const char *service = roster_roles[entry->kind].service;

	if (entry->kind == ROSTER_NODE)
		printf("    perch-node init --config node.conf\n");
	if (service != NULL) {
		printf("    perch-%s --config %s.conf\n", service, service);
		return;
	}

	for (size_t i = 0; i < roster->count; i++) {
		if (entry->kind == ROSTER_OPERATOR &&
			roster->parties[i].kind == ROSTER_PORT) {
			printf("    perch-wallet inquire %s --config %s.conf\n",
				roster->parties[i].name, entry->stem);
			return;
		}
	}
	printf("    perch-observer --status --config %s.conf\n", entry->stem);
}

static void print_steps(const struct new_network *job)
{
	const struct roster *roster = &job->roster;
	char id[2 * sizeof(job->id) + 1];

	for (size_t i = 0; i < roster->count; i++) {
		const char *machine = roster->parties[i].machine;

		if (!is_first_on_machine(roster, i))
			continue;
		printf(wallet_localize(job->wallet,
			       "%s: copy the files of %s/%s to that machine, "
			       "and run the commands there.\n"),
			machine, job->folder, machine);
		for (size_t j = i; j < roster->count; j++) {
			if (strcmp(roster->parties[j].machine, machine) != 0)
				continue;
			print_notes(job, &roster->parties[j]);
			print_commands(roster, &roster->parties[j]);
		}
		printf("\n");
	}

	roster_write_positions(stdout, roster);
	roster_write_faults(stdout, roster);
	printf("\n");
	printf(wallet_localize(job->wallet,
		       "On each machine, `b2sum -l 256 genesis.zpl` must print "
		       "the network id:\n%s\n"),
		hex_encode(id, view_of(&job->id, sizeof(job->id))));
}

static void print_json(const struct new_network *job)
{
	struct json json = wallet_json();
	char path[PATH_MAX];

	json_hex(&json, "network", view_of(&job->id, sizeof(job->id)));
	json_text(&json, "folder", job->folder);
	roster_json_faults(&json, &job->roster);
	json_array(&json, "parties");
	for (size_t i = 0; i < job->roster.count; i++) {
		const struct roster_entry *entry = &job->roster.parties[i];

		snprintf(path, sizeof(path), "%s/%.32s/%.32s.key", job->folder,
			entry->machine, entry->stem);
		json_object(&json, NULL);
		json_text(&json, "kind", roster_roles[entry->kind].word);
		json_text(&json, "name", entry->name);
		json_text(&json, "machine", entry->machine);
		json_hex(&json, "key", view_of(entry->key.bytes, KEY_SIZE));
		json_text(&json, "key_file", path);
		json_bool(&json, "made", needs_new_key(entry));
		json_end(&json);
	}
	json_end(&json);
	wallet_json_print(&json);
	roster_warn_of_version(stderr, &job->roster);
}

/* ---- the command ---- */

static int print_refusal(const struct new_network *job)
{
	fprintf(stderr, "%s: %s:", job->wallet->program, job->list);
	if (job->roster.line != 0)
		fprintf(stderr, "%zu:", job->roster.line);
	fprintf(stderr, " %s\n", job->roster.why);
	return EXIT_USAGE;
}

static int run_command(struct wallet *wallet)
{
	static struct new_network job;
	const char *out = wallet_text(wallet, "out");

	crypto_start();
	job.wallet = wallet;
	job.list = wallet->options.args[0];
	job.passphrase = wallet_passphrase(wallet);
	if (!read_list(&job))
		return print_refusal(&job);

	if (out == NULL)
		out = job.roster.network.name;
	size_t size = strlen(out);
	while (size > 1 && out[size - 1] == '/')
		size--;
	if (size >= sizeof(job.folder))
		wallet_refuse(wallet, "--out", strerror(ENAMETOOLONG));
	snprintf(job.folder, sizeof(job.folder), "%.*s", (int)size, out);
	if (!write_undisturbed(&job))
		return print_refusal(&job);

	if (wallet->json)
		print_json(&job);
	else
		print_steps(&job);
	return EXIT_GRANTED;
}

/* Two spaces after a term give it a paragraph in the manual page. */
static const char *notes(void)
{
	return "LIST has a line for each party, and for each pad's position;\n"
	       "# begins a comment:\n\n"
	       "  network NAME                once; engine=raft|bft|pow|etcd "
	       "max-faulty=N\n"
	       "                              observers=anyone approvals=N "
	       "protocol-version=N\n"
	       "                              quota=N, the operators' default "
	       "(120000)\n"
	       "  node NAME HOST[:PORT]       uses 3 consecutive TCP ports, "
	       "from 7001\n"
	       "  evaluator NAME HOST[:PORT]  on 7100; required if there is a "
	       "port\n"
	       "  port NAME pads=A,B          driver=program|mqtt|mavlink|sim "
	       "at=35.55,139.78\n"
	       "  pad PORT/PAD                its position: "
	       "at=35.549612,139.779834\n"
	       "                              elevation=METRES above mean sea "
	       "level\n"
	       "  page NAME [HOST[:PORT]]     perch-web, on 127.0.0.1:8080\n"
	       "  operator NAME               reserves; quota=N tier=N\n"
	       "  observer NAME               only reads\n"
	       "  authority [NAME]            makes all later changes; list "
	       "three or more\n\n"
	       "With four or more nodes, the defaults are bft and the largest "
	       "max-faulty. A change needs the approvals of a majority of the "
	       "authority keys: 2 of 2, or 2 of 3.\n\n"
	       "HOST is a name or an address; IPv6 with a port is like "
	       "[2001:db8::1]:7001. Each party also takes:\n\n"
	       "  key=HEX or key=FILE  its public key, as `perch-wallet key` "
	       "prints it.\n"
	       "                       Without it, a secret key is generated "
	       "here\n"
	       "  on=MACHINE           its folder (default: its name)\n\n";
}

/* The default settings must not supply the passphrase of the new keys. */
static bool always(const struct wallet *)
{
	return true;
}

const struct command command_new_network = {
	.name = "new-network",
	.group = GROUP_KEYS,
	.summary = "write the genesis and each machine's settings",
	.doc = "Write the genesis of a new network, and a folder with the "
	       "settings of each machine. Then print what to run on each "
	       "machine, and which faults the network tolerates. Nothing is "
	       "sent, and no file is overwritten.",
	.words = "LIST",
	.notes = notes,
	.examples = "Example: make a key on blue, and put blue.pub beside the "
		    "list.\n\n"
		    "  perch-wallet key new --out node.key > blue.pub\n\n"
		    "  perch-wallet new-network islands.txt\n\n"
		    "This is islands.txt:\n\n"
		    "  network    islands\n"
		    "  node       blue 192.0.2.1 key=blue.pub\n"
		    "  evaluator  chart 192.0.2.5\n"
		    "  port       haneda pads=A,B driver=sim\n"
		    "  operator   alice\n"
		    "  authority  city",
	.settings = own,
	.ignores_default_config = always,
	.run = run_command,
};
