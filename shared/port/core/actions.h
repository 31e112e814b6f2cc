/* port/core/actions.h -- appends transactions and obstacles to the list
 * of actions. */
#ifndef PERCH_PORT_CORE_ACTIONS_H
#define PERCH_PORT_CORE_ACTIONS_H

#include "core.h"

/* Append an action. Return NULL if the list is full: most callers then try
 * again at the next event. */
struct core_action *core_add_action(
	struct core_actions *out, enum core_action_type type, size_t pad);
/* Insert ACTION_SAVE before the first transaction. The list keeps room for
 * that. */
void core_add_save(struct core_actions *out);
/* Prepare a transaction about a reservation, or about the pad if reservation is
 * NULL. */
struct core_tx core_tx_of(enum core_tx_kind kind, size_t pad,
	const struct core_reservation *reservation);
/* Send a transaction, which is valid for CORE_VALID_MS. Return false if the
 * previous one is pending, or if the same one was answered a moment ago. */
bool core_submit(struct core *core, struct pending_submit *pending,
	const struct core_tx *tx, struct core_actions *out);

/* Report that the pad was empty at this time, or just before the next aircraft
 * came. Return false if the ledger has a report that outweighs this one. */
bool core_report_empty(
	struct core *core, size_t pad, int64_t time, struct core_actions *out);
/* Append an ACTION_OBSTACLE. Return false if the list is full. */
bool core_add_obstacle(const struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out);
/* Report why the reservation's aircraft must not move now, unless the last
 * report for the same request gave the same reason. */
void core_report_obstacle(struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out);

#endif
