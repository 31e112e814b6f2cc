/* node/backups.c -- see backups.h.
 *
 * The nodes are asked before the copy is made. So a healthy node's copy has
 * every block that any node has called final, however busy the ledger is.
 */
#include "backups.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "clock/clock.h"
#include "config/duration.h"
#include "config/keyfile.h"
#include "node/doctor/doctor_state.h"
#include "node/io/last_backup.h"
#include "ledger/block.h"
#include "service/progress_line.h"
#include "store/backup.h"
#include "store/file_user.h"

enum {
	EXIT_OLD = 3,
	CATCH_UP_MS = 5000, /* time in which a healthy node gets a block */
	CATCH_UP_STEP_MS = 100,
	IDLE_MS = 60 * 60 * 1000, /* a block of this age needs an explanation */
};

/* The nodes' answers. */
struct survey {
	struct diagnosis diagnosis;
	size_t self; /* this node's index; the number of nodes: it is none */
	char why[GENESIS_WHY + PERCH_WHY_MAX]; /* if no node can be asked */
};

/* The highest final block that a node has reported. */
struct newest {
	uint64_t height;
	char node[PERCH_NAME_MAX + 1];
};

/* ---- asking the nodes ---- */

static void survey_open(
	struct survey *survey, const struct doctor_config *config)
{
	struct diagnosis *diagnosis = &survey->diagnosis;

	diagnosis->config = config;
	if (genesis_load(&diagnosis->genesis, config->genesis, survey->why) ==
			ERR_OK &&
		keyfile_load(config->key, getenv("PERCH_PASSPHRASE"),
			&diagnosis->self, survey->why) == ERR_OK &&
		doctor_open_client(diagnosis, survey->why))
		survey->self = doctor_ask_nodes(diagnosis);
}

static void survey_close(struct survey *survey)
{
	if (survey->diagnosis.client != NULL)
		perch_close(&survey->diagnosis.client);
	genesis_free(&survey->diagnosis.genesis);
}

/* Return a node's answer about a chain, or NULL. */
static const struct perch_chain_status *find_chain(
	const struct survey *survey, size_t node, unsigned chain)
{
	const struct diagnosis *diagnosis = &survey->diagnosis;

	if (node >= PERCH_NODES_MAX || !diagnosis->answered[node])
		return NULL;
	for (size_t i = 0; i < diagnosis->answers[node].chains_count; i++) {
		if (diagnosis->answers[node].chains[i].chain == chain)
			return &diagnosis->answers[node].chains[i];
	}
	return NULL;
}

static struct newest find_newest(const struct survey *survey, unsigned chain)
{
	struct newest newest = {0};

	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		const struct perch_chain_status *status =
			find_chain(survey, i, chain);
		if (status == NULL || status->final_height <= newest.height ||
			!block_is_possible(status->final_height, clock_wall()))
			continue;
		newest.height = status->final_height;
		snprintf(newest.node, sizeof(newest.node), "%s",
			survey->diagnosis.network->nodes[i].name);
	}
	return newest;
}

/* Wait until this node has a final block of this height. Return false if it
 * does not answer, or is too slow. */
static bool await_height(struct survey *survey, unsigned chain, uint64_t height)
{
	time_ms until = clock_monotonic() + CATCH_UP_MS;
	const struct perch_chain_status *own;
	struct perch_event event;

	while ((own = find_chain(survey, survey->self, chain)) != NULL &&
		own->final_height < height && clock_monotonic() < until) {
		perch_next(survey->diagnosis.client, &event, CATCH_UP_STEP_MS);
		survey->self = doctor_ask_nodes(&survey->diagnosis);
	}
	return own != NULL && own->final_height >= height;
}

/* True if the voters that do not answer can make blocks final. */
static bool lacks_a_quorum(const struct diagnosis *diagnosis)
{
	const struct perch_network *network = diagnosis->network;
	size_t silent = 0;

	for (size_t i = 0; i < network->signer_count; i++) {
		if (doctor_answer(diagnosis, &network->signers[i]) == NULL)
			silent += network->weights[i];
	}
	return silent >= network->signers_needed;
}

/* ---- printing ---- */

__attribute__((format(printf, 1, 2))) static void warn(const char *format, ...)
{
	va_list arguments;

	fflush(stdout);
	fputs("perch-node: warning: ", stderr);
	va_start(arguments, format);
	vfprintf(stderr, format, arguments);
	va_end(arguments);
	fputc('\n', stderr);
}

static void print_age(time_ms age)
{
	static const struct {
		long long seconds;
		const char *name;
	} units[] = {{86400, "days"}, {3600, "hours"}, {60, "minutes"},
		{1, "seconds"}};
	long long seconds = llabs(age) / 1000;
	size_t i = 0;

	while (units[i].seconds > 1 && seconds < 2 * units[i].seconds)
		i++;
	printf("%lld %s %s", seconds / units[i].seconds, units[i].name,
		age > -1000 ? "old" : "ahead of this clock");
}

static void print_blocks(const char *path, const struct backup_blocks *blocks)
{
	char time[32];

	printf("%s has the blocks up to %llu", path,
		(unsigned long long)blocks->tip);
	if (blocks->first > 1)
		printf(", and none before %llu",
			(unsigned long long)blocks->first);
	if (blocks->time > 0) {
		printf("\nits last block is from %s, ",
			utc_format(time, blocks->time));
		print_age(clock_wall() - blocks->time);
	}
	printf("\n");

	if (blocks->aside > 0)
		printf("the previous backup was damaged, or ended with blocks "
		       "that never became final; its log is kept in "
		       "%s/" BACKUP_ASIDE "\n",
			path, blocks->aside);
}

/* ---- the commands ---- */

static bool is_of_another_network(
	const struct survey *survey, const struct backup_blocks *blocks)
{
	return survey->diagnosis.client != NULL && blocks->time > 0 &&
	       !hash_equal(
		       &blocks->network, &survey->diagnosis.genesis.network);
}

/* True if the nodes confirm that a backup has all final blocks, and that the
 * next one will have them, too. Else print why not. */
static bool check_current(const struct survey *survey, unsigned chain,
	const struct newest *newest, const struct backup_blocks *blocks)
{
	const struct perch_chain_status *own =
		find_chain(survey, survey->self, chain);

	if (survey->diagnosis.client == NULL)
		warn("the backup may be old: cannot query the nodes. %s",
			survey->why);
	else if (is_of_another_network(survey, blocks))
		warn("the backup belongs to a different network than the "
		     "genesis. Check the settings data and genesis");
	else if (blocks->tip < newest->height)
		warn("the backup is old: %s has final blocks up to %llu, and "
		     "this node %s. Run perch-node doctor",
			newest->node, (unsigned long long)newest->height,
			own == NULL ? "does not answer"
				    : "is behind, or uses another directory");
	else if (own == NULL)
		warn("this node does not answer, so its backups get no new "
		     "blocks. Start it, or run perch-node doctor");
	else if (perch_status_number(own, "contradiction") != 0)
		warn("this node has stopped taking part in consensus, so its "
		     "backups get no new blocks. Run perch-node doctor");
	else if (own->final_height < newest->height)
		warn("the backup may lack final blocks: %s has final blocks up "
		     "to %llu, but this node's latest blocks are not final. "
		     "Run perch-node doctor",
			newest->node, (unsigned long long)newest->height);
	else if (lacks_a_quorum(&survey->diagnosis))
		warn("the backup may be old: most voters do not answer, and "
		     "may have newer blocks. Run perch-node doctor");
	else
		return true;
	return false;
}

static int copy_chain(struct survey *survey, size_t index, const char *to)
{
	const char *from = survey->diagnosis.config->directories[index];
	unsigned chain = survey->diagnosis.config->chains[index];
	struct newest newest = find_newest(survey, chain);
	bool has_newest = await_height(survey, chain, newest.height);
	struct backup_blocks blocks;
	char why[BACKUP_WHY];

	/* The node goes first, for the processor and for the disk. The nodes
	 * were asked before this, because their answers have a time limit. */
	(void)setpriority(PRIO_PROCESS, 0, 19);

	progress_line_show_reading("copying and verifying the backup");
	/* A node can report a block a moment before its disk has it. */
	enum err err = backup_make(&blocks, from, to, clock_wall(), why);
	if (err == ERR_OK && has_newest && blocks.tip < newest.height &&
		blocks.aside == 0)
		err = backup_make(&blocks, from, to, clock_wall(), why);
	progress_line_end();
	file_user_service(); /* backup_make has ended that */
	if (err != ERR_OK) {
		fprintf(stderr, "perch-node: %s\n", why);
		return EXIT_FAILURE;
	}

	print_blocks(to, &blocks);
	if (!check_current(survey, chain, &newest, &blocks))
		return EXIT_OLD;
	if (clock_wall() - blocks.time > IDLE_MS)
		printf("the nodes have no newer final block\n");

	int error = last_backup_record(from);
	if (error != 0)
		warn("the backup is complete, but the node will not report it: "
		     "cannot write into %s: %s. Give this command write access "
		     "to that directory",
			from, strerror(error));
	return EXIT_SUCCESS;
}

int backups_make(
	const struct doctor_config *config, const char *data, const char *to)
{
	static struct survey survey; /* too large for the stack */
	int worst = EXIT_SUCCESS;

	survey_open(&survey, config);
	file_user_own();
	mkdir(to, 0700);
	file_user_service();
	for (size_t i = 0; i < config->count; i++) {
		char path[4096];

		snprintf(path, sizeof(path), "%s%s", to,
			config->directories[i] + strlen(data));
		int code = copy_chain(&survey, i, path);
		if (code != EXIT_SUCCESS && worst != EXIT_FAILURE)
			worst = code;
	}

	survey_close(&survey);
	return worst;
}

static bool check_copy(const struct survey *survey, size_t index)
{
	const struct doctor_config *config = survey->diagnosis.config;
	const char *directory = config->directories[index];
	struct newest newest = find_newest(survey, config->chains[index]);
	struct backup_blocks blocks;
	char why[BACKUP_WHY];

	progress_line_show_reading("verifying the copy");
	enum err err = backup_verify(&blocks, directory, why);
	progress_line_end();

	/* block_log_restore reports the other errors. */
	if (err == ERR_DAMAGED)
		fprintf(stderr, "perch-node: %s\n", why);
	if (err != ERR_OK)
		return err != ERR_DAMAGED;

	print_blocks(directory, &blocks);
	if (is_of_another_network(survey, &blocks))
		warn("%s belongs to a different network than the genesis. Use "
		     "another backup, or correct the setting genesis",
			directory);
	else if (blocks.tip < newest.height)
		warn("%s is running, and has newer blocks, up to %llu. Do not "
		     "start this node with the copy: run perch-node rejoin "
		     "first, or give all nodes a copy of the running node's "
		     "data directory",
			newest.node, (unsigned long long)newest.height);
	else
		printf("if all nodes start with this copy, every later block "
		       "is lost. If the other nodes still have their data, run "
		       "perch-node rejoin before you start this node\n");
	return true;
}

bool backups_check_copy(const struct doctor_config *config)
{
	static struct survey survey; /* too large for the stack */
	bool is_whole = true;

	survey_open(&survey, config);
	for (size_t i = 0; i < config->count; i++)
		is_whole &= check_copy(&survey, i);
	survey_close(&survey);
	return is_whole;
}
