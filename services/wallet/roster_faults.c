/* wallet/roster_faults.c -- the faults that a new network withstands, and those
 * that it does not.
 *
 * max-faulty is fixed for good, so people must read this before the first
 * start.
 */
#include "roster.h"

#include <stdlib.h>
#include <string.h>

#include "ledger/vote.h"
#include "contract/rule_changes.h"
#include "po/po.h"

#define TEXT(roster, text) po_text((roster)->is_japanese, text)

static size_t spare_nodes(struct roster_trust trust)
{
	return trust.nodes - quorum_of(trust.nodes, trust.max_faulty);
}

/* Return the largest number of parties of a kind that share a folder or a host.
 */
static size_t most_together(const struct roster *roster, enum roster_kind kind)
{
	const struct roster_entry *end = roster->parties + roster->count;
	size_t most = 0;

	for (const struct roster_entry *a = roster->parties; a < end; a++) {
		size_t count = 0;

		for (const struct roster_entry *b = a;
			a->kind == kind && b < end; b++)
			count +=
				b->kind == kind &&
				(strcmp(a->machine, b->machine) == 0 ||
					(a->host[0] != '\0' &&
						strcmp(a->host, b->host) == 0));
		most = count > most ? count : most;
	}
	return most;
}

static void write_withstood(
	FILE *file, const struct roster *roster, struct roster_trust trust)
{
	fputs(TEXT(roster, "It withstands:\n"), file);
	fprintf(file, TEXT(roster, "  nodes that are down: %zu of %zu\n"),
		spare_nodes(trust), trust.nodes);
	fprintf(file,
		TEXT(roster, "  Byzantine nodes: %zu of %zu (cannot be changed "
			     "later; they may also count towards the nodes "
			     "that are down)\n"),
		trust.max_faulty, trust.nodes);
	fprintf(file,
		TEXT(roster, "  authority keys that are stolen or misused: %zu "
			     "of %zu\n"),
		trust.approvals - 1, trust.keys);
	fprintf(file,
		TEXT(roster, "  authority keys that are lost: %zu of %zu\n"),
		trust.keys - trust.approvals, trust.keys);
}

static void write_node_risks(
	FILE *file, const struct roster *roster, struct roster_trust trust)
{
	size_t together = most_together(roster, ROSTER_NODE);

	fprintf(file,
		TEXT(roster, "  %zu of the nodes down: nothing becomes final, "
			     "and no landing is cleared.\n"),
		spare_nodes(trust) + 1);
	if (together > 1 && together > spare_nodes(trust))
		fprintf(file,
			TEXT(roster, "  The loss of one host, because %zu "
				     "nodes share it.\n"),
			together);

	if (trust.max_faulty == 0)
		fputs(TEXT(roster,
			      "  One node that is Byzantine, or runs twice: it "
			      "can give one slot to two operators.\n"
			      "    Four nodes with max-faulty=1 prevent "
			      "that.\n"),
			file);
	else
		fprintf(file,
			TEXT(roster,
				"  %zu Byzantine nodes that collude: they may "
				"give one slot to two operators.\n"
				"    Let no company run that many nodes.\n"),
			trust.max_faulty + 1);

	if (trust.max_faulty > 0 && strcmp(trust.engine, "bft") != 0)
		fputs(TEXT(roster, "  A Byzantine node that stalls the "
				   "network. engine=bft prevents that.\n"),
			file);
	if (strcmp(trust.engine, "etcd") == 0)
		fputs(TEXT(roster, "  The failure of the etcd cluster: nothing "
				   "becomes final.\n"),
			file);
}

static void write_party_risks(
	FILE *file, const struct roster *roster, struct roster_trust trust)
{
	if (trust.approvals == 1)
		fputs(TEXT(roster, "  One misused authority key: it can "
				   "replace every node and every other key.\n"
				   "    Three keys with approvals=2 prevent "
				   "that.\n"),
			file);
	else
		fprintf(file,
			TEXT(roster, "  %zu authority keys held by one person, "
				     "who can change everything. Keep the keys "
				     "apart.\n"),
			trust.approvals);
	fprintf(file,
		TEXT(roster, "  %zu of the authority keys lost: no node or key "
			     "can be replaced any more.\n"),
		trust.keys - trust.approvals + 1);
	if (trust.keys > 1 && trust.keys == trust.approvals)
		fputs(TEXT(roster,
			      "    One more authority key prevents that.\n"),
			file);

	if (roster_count(roster, ROSTER_PORT) == 0)
		return;
	if (most_together(roster, ROSTER_EVALUATOR) ==
		roster_count(roster, ROSTER_EVALUATOR))
		fputs(TEXT(roster,
			      "  The loss of the only host with an evaluator: "
			      "no landing is cleared.\n"
			      "    List a second evaluator on another host.\n"),
			file);
	fputs(TEXT(roster, "  The failure of a port's controller: that port "
			   "clears nothing until it is back.\n"),
		file);
}

void roster_write_faults(FILE *file, const struct roster *roster)
{
	struct roster_trust trust = roster_trust(roster);

	fprintf(file,
		TEXT(roster, "This network has engine=%s max-faulty=%zu "
			     "approvals=%zu.\n"),
		trust.engine, trust.max_faulty, trust.approvals);
	write_withstood(file, roster, trust);
	fputs(TEXT(roster, "It does not withstand:\n"), file);
	write_node_risks(file, roster, trust);
	write_party_risks(file, roster, trust);
	roster_warn_of_version(file, roster);
}

void roster_warn_of_version(FILE *file, const struct roster *roster)
{
	const char *text = roster_option(&roster->network, "protocol-version");
	unsigned version = text != NULL ? (unsigned)strtoul(text, NULL, 10)
					: PROTOCOL_NEWEST;

	if (version < PROTOCOL_NEWEST)
		fprintf(file,
			TEXT(roster, "Programs of this release cannot operate "
				     "flights with protocol version %u. Use "
				     "that version only to test an upgrade.\n"),
			version);
}

void roster_json_faults(struct json *json, const struct roster *roster)
{
	struct roster_trust trust = roster_trust(roster);

	json_text(json, "engine", trust.engine);
	json_number(json, "approvals", (int64_t)trust.approvals);
	json_object(json, "withstands");
	json_number(json, "nodes_down", (int64_t)spare_nodes(trust));
	json_number(json, "nodes_lying", (int64_t)trust.max_faulty);
	json_number(json, "keys_stolen", (int64_t)trust.approvals - 1);
	json_number(json, "keys_lost", (int64_t)(trust.keys - trust.approvals));
	json_end(json);
}
