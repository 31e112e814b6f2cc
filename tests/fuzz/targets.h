/* tests/fuzz/targets.h -- the fuzz targets, by name: the decoder of every
 * schema rule, and the targets listed in targets.c.
 *
 * A target takes any bytes, and aborts if it finds a bug. libfuzzer.c runs one
 * target with clang; replay.c runs all of them in every ordinary build.
 */
#ifndef PERCH_TESTS_FUZZ_TARGETS_H
#define PERCH_TESTS_FUZZ_TARGETS_H

#include "base/view.h"

struct fuzz_target {
	const char *name;
	void (*run)(struct view bytes);
	bool is_slow; /* fuzz_replay makes fewer mutations for it */
};

/* The lists of the targets that do not test a schema rule, ended by NULL. The
 * last entry of each list has no name. */
extern const struct fuzz_target *const fuzz_lists[];

/* Run the target or schema rule with this name. Abort if there is none. */
void fuzz_run(const char *name, struct view bytes);

/* differ.c: our reader and msgpack-c agree on the encoding of each value. */
void fuzz_differ(struct view bytes);
/* execute.c: any transaction can be executed and reverted, and only an
 * unchanged snapshot can be loaded. */
void fuzz_execute(struct view bytes);
void fuzz_snapshot(struct view bytes);
void fuzz_snapshot_steps(struct view bytes);
void fuzz_twins(struct view bytes);
/* aircraft_id.c: a text is refused, or all its spellings give one id. */
void fuzz_aircraft_id(struct view bytes);
/* binding.c: a map is refused, or its message gives the same map again. */
void fuzz_binding(struct view bytes);
/* endpoint.c: a text is refused, or is printed in a form that means the same.
 */
void fuzz_endpoint(struct view bytes);
void fuzz_evaluators(struct view bytes);
/* connect.c: only the block that was built can be connected, and only a known
 * key is admitted. */
void fuzz_connect(struct view bytes);
void fuzz_zap(struct view bytes);
/* ed25519.c: the verifier and libsodium agree on each signature. */
void fuzz_ed25519(struct view bytes);
/* etcd.c: an answer of etcd is refused, or has possible heights. */
void fuzz_etcd(struct view bytes);
/* expression.c: a text is refused at a place inside it, or has a value; a fault
 * that the check finds is real. Any operation gives a printable line. */
void fuzz_expression(struct view bytes);
void fuzz_op_text(struct view bytes);
/* date_list.c: a text is refused at a place inside it, or its dates exist. */
void fuzz_date_list(struct view bytes);

/* opening_hours.c: a text is refused at a place inside it, or its windows agree
 * with their minutes. */
void fuzz_opening_hours(struct view bytes);
/* roster.c: a list is refused at one of its lines, without its secrets, or
 * gives valid files. */
void fuzz_roster(struct view bytes);
/* zpl.c: each line of a valid tree is a valid setting. */
void fuzz_zpl(struct view bytes);
/* sheet.c: a file gives possible flights and places, or printable mistakes. */
void fuzz_sheet(struct view bytes);

#endif
