/* node/io/contradiction.c -- stop when two histories are final.
 *
 * This cannot happen while the network's rules hold. Either a disk was restored
 * to an older state and nobody noticed, or more members lie than the network
 * tolerates. The node writes both certificates to a file and stops taking part.
 * It still answers queries about the past, and sends the other nodes its
 * signature at that height, until people have decided which history is right.
 */
#include "contradiction.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io_state.h"
#include "service/log.h"
#include "disk/directory.h"

enum { PATH_SIZE = 4200 };

static void path_of(const struct io *io, char out[PATH_SIZE])
{
	snprintf(out, PATH_SIZE, "%s/contradiction", io->config.directory);
}

static void report(struct io *io, uint64_t height)
{
	char path[PATH_SIZE];
	path_of(io, path);
	io->contradiction = height;
	log_error("node",
		"stops taking part: two blocks contradict each other at height "
		"%llu. This node signed one block, and a quorum signed the "
		"other. The file %s contains both. Stop all nodes, and find "
		"out which node's disk or key caused the conflict. Then decide "
		"which nodes have the correct chain, and delete this file on "
		"those nodes. If the correct nodes form a quorum, move the "
		"data directory of every other node away; those nodes recover "
		"when all nodes are started. Otherwise, replace the data "
		"directory of every other node with a copy from a correct "
		"node, and run perch-node restore for each copy",
		(unsigned long long)height, path);
}

static void put_hex(FILE *file, const char *name, struct view bytes)
{
	fprintf(file, "%s = ", name);
	for (size_t i = 0; i < bytes.size; i++)
		fprintf(file, "%02x", bytes.data[i]);
	fprintf(file, "\n");
}

void io_on_contradiction(struct io *io, const struct replica_effect *effect)
{
	uint8_t own[CERTIFICATE_BYTES_MAX];
	char path[PATH_SIZE];
	size_t size;

	path_of(io, path);
	FILE *file = fopen(path, "we");
	if (file != NULL) {
		fprintf(file, "height = %llu\n",
			(unsigned long long)effect->height);
		put_hex(file, "other-certificate", effect->bytes);
		if (index_find_proof(io->index, INDEX_CERTIFICATE,
			    effect->height, own, &size, sizeof(own)))
			put_hex(file, "own-certificate", view_of(own, size));
	}

	if (file == NULL || fflush(file) != 0 || fsync(fileno(file)) != 0 ||
		!sync_parent_directory(path))
		log_error("node",
			"cannot write the evidence to %s. Save this log, check "
			"that disk, and do not restart this node until you "
			"know which block is correct",
			path);
	if (file != NULL)
		fclose(file);

	report(io, effect->height);
}

bool io_has_contradiction(struct io *io)
{
	static const char begin[] = "height = ";
	char path[PATH_SIZE], line[40] = "";
	uint64_t height = 0;
	path_of(io, path);
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return false;
	if (fgets(line, sizeof(line), file) != NULL &&
		strncmp(line, begin, strlen(begin)) == 0)
		height = strtoull(line + strlen(begin), NULL, 10);
	fclose(file);
	/* The file exists only after a contradiction, so stop the node even if
	 * its height is unreadable. */
	report(io, height == 0 ? 1 : height);
	return true;
}
