/* trace/main.c -- plays a script of commands for a small cluster, and
 * compares the events with the script.
 *
 * A line without indentation is a command. The indented lines below it are the
 * expected events. "#" starts a comment. With --update, the real events replace
 * the indented lines: read the difference before you commit it.
 */
/* test: short sanitized sources=trace/describe.c,trace/bft.c */
/* test: links=perch_net,PkgConfig::cmocka */
#include "trace/trace.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static void watch(void *context, struct net *net, size_t node,
	const struct event *event, const struct effects *effects)
{
	(void)net;
	trace_step(context, node, event, effects);
}

static size_t node_of(const struct trace *trace, char name)
{
	size_t node = (size_t)(name - 'A');
	if (name < 'A' || node >= trace->net.node_count) {
		fprintf(stderr, "there is no node %c\n", name);
		exit(2);
	}
	return node;
}

/* ---- commands (a function returns false if the line is not for it) ---- */

static bool do_cluster(struct trace *trace, const char *line)
{
	unsigned voters, learners = 0, others = 0;
	if (sscanf(line, "cluster of %u nodes, %u learners, %u others", &voters,
		    &learners, &others) < 1)
		return false;
	if (trace->net.node_count > 0)
		net_free(&trace->net);
	net_init(&trace->net, voters, learners, others);
	trace->net.watch = watch;
	trace->net.watch_context = trace;
	return true;
}

static bool do_disk(struct trace *trace, const char *line)
{
	char name, terms[64];
	unsigned term;
	struct net *net = &trace->net;

	if (sscanf(line, "disk of %c holds %63[0-9], term %u", &name, terms,
		    &term) == 3) {
		size_t node = node_of(trace, name);
		net_disk_write(net, node, terms);
		net_disk_record(net, node, term);
		return true;
	}

	if (strncmp(line, "disk of ", 8) == 0 &&
		strcmp(line + 9, " is lost") == 0) {
		net_lose(net, node_of(trace, line[8]));
		return true;
	}

	if (strncmp(line, "disk of ", 8) == 0 &&
		strcmp(line + 9, " is done") == 0) {
		net_saved_all(net, node_of(trace, line[8]));
		return true;
	}

	if (strcmp(line, "disks are slow") == 0)
		net->saves_at_once = false;
	else if (strcmp(line, "disks are fast") == 0)
		net->saves_at_once = true;
	else
		return false;
	return true;
}

static bool do_message(struct trace *trace, const char *line)
{
	char from, to;
	struct net *net = &trace->net;
	if (strcmp(line, "deliver all") == 0) {
		net_settle(net);
		return true;
	}
	bool lose = sscanf(line, "lose %c -> %c", &from, &to) == 2;
	if (!lose && sscanf(line, "deliver %c -> %c", &from, &to) != 2)
		return false;
	size_t a = node_of(trace, from), b = node_of(trace, to);
	if (lose)
		net_drop(net, a, b);
	else if (!net_deliver(net, a, b))
		fprintf(trace->out, "    there is no message\n");
	return true;
}

/* "split AB from CDE": no messages between the two groups. */
static bool do_split(struct trace *trace, const char *line)
{
	char left[20], right[20];
	struct net *net = &trace->net;
	if (strcmp(line, "heal") == 0) {
		for (size_t i = 0; i < net->node_count; i++)
			net_cut(net, i, false);
		return true;
	}
	if (sscanf(line, "split %19[A-Z] from %19[A-Z]", left, right) != 2)
		return false;
	for (const char *a = left; *a != '\0'; a++) {
		for (const char *b = right; *b != '\0'; b++) {
			size_t from = node_of(trace, *a);
			size_t to = node_of(trace, *b);
			net->cut[from][to] = net->cut[to][from] = true;
		}
	}
	return true;
}

static bool do_change(struct trace *trace, const char *line)
{
	char at, who;
	int end = 0;
	if (sscanf(line, "change at %c: %c %n", &at, &who, &end) != 2 ||
		end == 0)
		return false;
	uint8_t role;
	if (strcmp(line + end, "leaves") == 0)
		role = MEMBER_LEAVES;
	else if (strcmp(line + end, "becomes a learner") == 0)
		role = MEMBER_LEARNER;
	else if (strcmp(line + end, "votes") == 0)
		role = MEMBER_VOTER;
	else
		return false;
	if (!net_propose_change(
		    &trace->net, node_of(trace, at), node_of(trace, who), role))
		fprintf(trace->out, "    %c wants no such block now\n", at);
	return true;
}

static bool do_global(struct trace *trace, const char *line)
{
	struct net *net = &trace->net;
	unsigned ms;
	if (strcmp(line, "start all") == 0)
		net_start_all(net);
	else if (strcmp(line, "nodes are distant") == 0)
		net->is_distant = true;
	else if (strcmp(line, "show") == 0)
		trace_show(trace);
	else if (strcmp(line, "in silence") == 0)
		trace->silent = true;
	else if (strcmp(line, "aloud") == 0)
		trace->silent = false;
	else if (sscanf(line, "time +%u ms", &ms) == 1)
		net_run(net, ms);
	else
		return false;
	return true;
}

/* "return of B at A": leader A makes the block that announces that B is back
 * after the loss of its disk. */
static bool do_return(struct trace *trace, const char *line)
{
	char who, at;
	if (sscanf(line, "return of %c at %c", &who, &at) != 2)
		return false;
	if (!net_propose_return(
		    &trace->net, node_of(trace, at), node_of(trace, who)))
		fprintf(trace->out, "    %c wants no block\n", at);
	return true;
}

static bool do_propose(struct trace *trace, const char *line)
{
	char name;
	unsigned count = 1;
	if (sscanf(line, "propose at %c, %u times", &name, &count) < 1)
		return false;
	for (unsigned i = 0; i < count; i++) {
		if (!net_propose(&trace->net, node_of(trace, name)))
			fprintf(trace->out, "    %c wants no block\n", name);
	}
	return true;
}

static bool do_node(struct trace *trace, const char *line)
{
	char name;
	unsigned height;
	struct net *net = &trace->net;

	if (sscanf(line, "start %c", &name) == 1)
		net_start(net, node_of(trace, name));
	else if (sscanf(line, "timer of %c", &name) == 1)
		net_timer(net, node_of(trace, name));
	else if (sscanf(line, "crash %c", &name) == 1)
		net_crash(net, node_of(trace, name), 0);
	else if (sscanf(line, "cut off %c", &name) == 1)
		net_cut(net, node_of(trace, name), true);
	else if (sscanf(line, "elect %c", &name) == 1)
		net_elect(net, node_of(trace, name));
	else if (sscanf(line, "read at %c", &name) == 1)
		net_read(net, node_of(trace, name), ++trace->reads);
	else if (sscanf(line, "hand over at %c", &name) == 1)
		net_transfer(net, node_of(trace, name));
	else if (sscanf(line, "forget at %c up to %u", &name, &height) == 2)
		net_compact(net, node_of(trace, name), height);
	else if (sscanf(line, "state for %c arrives", &name) == 1) {
		if (!net_fetch(net, node_of(trace, name)))
			fprintf(trace->out, "    there is none\n");
	} else {
		return false;
	}
	return true;
}

static bool do_line(struct trace *trace, const char *line)
{
	if (trace->is_bft)
		return bft_do_line(line);
	/* The order matters: do_node would take "start all" for "start a", and
	 * do_cluster takes any engine for `raft`. */
	return bft_begin(trace, line) || do_cluster(trace, line) ||
	       do_global(trace, line) || do_disk(trace, line) ||
	       do_message(trace, line) || do_split(trace, line) ||
	       do_change(trace, line) || do_return(trace, line) ||
	       do_propose(trace, line) || do_node(trace, line);
}

/* ---- playing a script ---- */

/* Play a script. `expected` gets the text of the file, trace->out the same
 * commands with the real events. */
static bool play(struct trace *trace, const char *path, FILE *expected)
{
	FILE *file = fopen(path, "r");
	char line[512];
	unsigned number = 0;
	bool good = file != NULL;

	if (!good)
		fprintf(stderr, "%s: cannot be read\n", path);

	while (good && fgets(line, sizeof(line), file) != NULL) {
		number++;
		fputs(line, expected);
		line[strcspn(line, "\n")] = '\0';
		if (line[0] == ' ')
			continue; /* an expected event */

		fprintf(trace->out, "%s\n", line);
		if (line[0] == '#' || line[0] == '\0')
			continue;

		good = do_line(trace, line);
		if (!good)
			fprintf(stderr, "%s:%u: no such command: %s\n", path,
				number, line);
		if (good && trace->net.violation != NULL) {
			fprintf(stderr, "%s:%u: %s\n", path, number,
				trace->net.violation);
			good = false;
		}
	}

	if (file != NULL)
		fclose(file);
	return good;
}

static void print_difference(
	const char *path, const char *expected, const char *actual)
{
	unsigned number = 1;
	const char *line = expected;
	while (*expected != '\0' && *expected == *actual) {
		if (*expected == '\n') {
			number++;
			line = expected + 1;
		}
		expected++;
		actual++;
	}
	actual -= expected - line;
	fprintf(stderr,
		"%s:%u: the script says\n%.*s\nand what happens is\n%.*s\n"
		"(--update writes it anew)\n",
		path, number, (int)strcspn(line, "\n"), line,
		(int)strcspn(actual, "\n"), actual);
}

static bool rewrite_script(const char *path, const char *text)
{
	FILE *file = fopen(path, "w");
	if (file == NULL)
		return false;
	bool good = fputs(text, file) >= 0;
	return fclose(file) == 0 && good;
}

static bool run(const char *path, bool update)
{
	struct trace *trace = calloc(1, sizeof(*trace));
	char *expected, *actual;
	size_t expected_size, actual_size;
	FILE *script = open_memstream(&expected, &expected_size);

	CHECK(trace != NULL && script != NULL);
	trace->out = open_memstream(&actual, &actual_size);
	CHECK(trace->out != NULL);

	bool good = play(trace, path, script);
	fclose(script);
	fclose(trace->out);

	bool same = good && strcmp(expected, actual) == 0;
	if (good && !same && update)
		good = rewrite_script(path, actual);
	else if (good && !same)
		print_difference(path, expected, actual);

	if (trace->net.node_count > 0)
		net_free(&trace->net);
	if (trace->is_bft)
		bft_end();
	free(expected);
	free(actual);
	free(trace);
	return good && (same || update);
}

int main(int argc, char **argv)
{
	bool update = argc > 1 && strcmp(argv[1], "--update") == 0;
	bool good = true;
	if (argc < 2 + update) {
		fprintf(stderr, "usage: trace [--update] SCRIPT...\n");
		return 2;
	}
	for (int i = 1 + update; i < argc; i++)
		good = run(argv[i], update) && good;
	return good ? 0 : 1;
}
