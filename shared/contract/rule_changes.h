/* contract/rule_changes.h -- how each protocol version differs from the one
 * before it.
 *
 * The rules of a released version never change, because old blocks must give
 * the same state for ever; tests/corpus checks that. So each change has a row
 * here, and the old behaviour is the body of one kind of statement:
 *
 *	if (!rule_active(state, RULE_NAME))
 *		return what the earlier versions do;
 *
 * Code that only such a body uses has the last version that uses it in its
 * name, like _v1. Without these statements and names, the contract is that of
 * the newest version.
 *
 * A new operation needs no row, but `;@ since` in its schema. An operation that
 * it replaces gets `;@ until`, and its last version in its name.
 */
#ifndef PERCH_CONTRACT_RULE_CHANGES_H
#define PERCH_CONTRACT_RULE_CHANGES_H

#include "contract/state.h"

/* Version 1 is that of release 1.0, version 2 that of release 1.1, version 3
 * that of release 2.0.0-rc.1, and version 4 that of release 2.0.0. */
enum { PROTOCOL_NEWEST = 4 };

/* X(name, first version, the rule from that version on) */
#define RULE_CHANGES(X)                                                        \
	X(WHOLE_FLIGHT, 2,                                                     \
		"a flight is refused if its transaction changes the take-off " \
		"before it reserves the landing")                              \
	X(PAIRED_IS_NO_GUESS, 2,                                               \
		"the landing of a flight stays protected if it gets an "       \
		"aircraft that has left without a landing before")             \
	X(UNMATCHED_IS_INCURSION, 2,                                           \
		"a movement is an incursion if its reservation cannot record " \
		"it, even if that had a clearance")                            \
	X(CLOSURE_CONTINUES, 2,                                                \
		"one key of the authority may repeat its closure of a pad, "   \
		"to handle more reservations")                                 \
	X(ONE_LEG_AT_A_TIME, 2,                                                \
		"a flight keeps its aircraft busy from take-off to landing")   \
	X(SEEN_TO_LEAVE, 2,                                                    \
		"an aircraft that leaves without a clearance begins its next " \
		"leg")                                                         \
	X(EARLY_ARRIVAL, 2,                                                    \
		"an early request to land lets a free window begin now")       \
	X(OWN_PAD, 2,                                                          \
		"an aircraft never blocks its own take-off, and keeps its "    \
		"pad while it waits for it")                                   \
	X(FOUR_FEE_RULES, 2, "four rules decide what is due (prices/fees.c)")  \
	X(LANDING_LOST, 2,                                                     \
		"a request to take off is refused if its landing was taken "   \
		"away")                                                        \
	X(KEYS_RETIRE, 2, "a replaced key can never be used again")            \
	X(UNIQUE_NAMES, 2, "a new party needs a name that no other one has")   \
	X(NONCE_LIMIT, 2,                                                      \
		"no request or abort can use up a reservation's nonces")       \
	X(WAITERS_AFTER_ALL, 2,                                                \
		"waiting lists get only what is free after a whole "           \
		"transaction of the mode `all`")                               \
	X(ENDED_LANDING, 3,                                                    \
		"a landing remains without a window after `end_flight`, so "   \
		"that its pilot can declare an emergency")                     \
	X(ASKED_TO_LAND, 3,                                                    \
		"a flight that is due can go around or have an emergency "     \
		"once its pilot has asked to land")                            \
	X(LANDING_FIRST, 3,                                                    \
		"a go-around's window may overlap the aircraft's next leg")    \
	X(NUMBERED_RECORDS, 3, "a port numbers its closures and stops")        \
	X(REVOKE_KEEPS_LANDING, 3,                                             \
		"an aircraft whose clearance to land is revoked counts as "    \
		"airborne")                                                    \
	X(STAFF_REVOKE_STOPS, 3,                                               \
		"a `manage` device that revokes a clearance stops the pad")    \
	X(EARLY_RAISES_VERSION, 3,                                             \
		"`leave_early` raises the version even if it moves nothing")   \
	X(TAKE_OFF_FIRST, 3,                                                   \
		"a take-off may overlap a landing that waits for its pad")     \
	X(REPEAT_KEEPS_TIME, 3,                                                \
		"a repeated request does not restart the port's time to "      \
		"answer")                                                      \
	X(TIMELY_REQUEST, 3,                                                   \
		"a port need not answer a request to take off that comes "     \
		"over a minute before its window")                             \
	X(FEW_MOVES, 3,                                                        \
		"an operator moves a landing from a usable pad to another "    \
		"pad group at most twice in 2 minutes")                        \
	X(DELAYS_WAIVED, 3,                                                    \
		"a flight that others end pays nothing for its earlier "       \
		"delays")                                                      \
	X(OWN_FEES_ONLY, 3,                                                    \
		"a port that ends a flight only disputes the fees of the "     \
		"flight's other port")                                         \
	X(TIER_DISPUTES, 3,                                                    \
		"another operator's higher tier only disputes the fees of "    \
		"what it displaces")                                           \
	X(SUSPENDED_LANDING, 3,                                                \
		"a suspended operator can declare an emergency or land from "  \
		"a field, and a suspended port can clear a landing, report "   \
		"the weather, revoke, close and open")                         \
	X(LOCKS, 3,                                                            \
		"a clearance locks its pad group until a report ends the "     \
		"lock")                                                        \
	X(EMERGENCY_REQUEST, 3,                                                \
		"an emergency is a request that goes first, and is answered "  \
		"by a clearance")                                              \
	X(APPROACH_STAYS, 3,                                                   \
		"no tier or closure displaces a landing that was cleared, "    \
		"or has asked in its window")                                  \
	X(TIER_OVERLAPS, 3,                                                    \
		"a higher tier may overlap an emergency that no port has "     \
		"seen")                                                        \
	X(DISPUTED_IS_EARLY, 3, "a disputed landing can begin early, too")     \
	X(STAY_IS_PAID, 3,                                                     \
		"a stay is paid until its aircraft leaves, even if its "       \
		"window has ended earlier")                                    \
	X(FORMER_HIRER, 3,                                                     \
		"a former hirer's unseen landing hides no take-off of the "    \
		"owner")                                                       \
	X(ABSENCE_AHEAD, 3,                                                    \
		"an empty pad also answers a request to take off in the next " \
		"minute")                                                      \
	X(LONGER_ALTERNATE, 3,                                                 \
		"a diversion by others pays for time that was added since "    \
		"the booking")                                                 \
	X(ALTERNATE_RENEWED, 3,                                                \
		"an `amend` to a window that is dearer at the alternate "      \
		"signs that price")                                            \
	X(EARLY_IS_COUNTED, 3,                                                 \
		"a landing over an hour early, at a dearer time, counts as "   \
		"an emergency")                                                \
	X(WIRED_DEVICES, 3, "a port's device can have the role `wired`")       \
	X(SEATS, 3, "the authority can enrol and suspend keys of its own")     \
	X(PORTS_APART, 3,                                                      \
		"only the authority can put a port within 900 m of another "   \
		"one")                                                         \
	X(VOTER_SETS, 3,                                                       \
		"where nodes may lie, a vote names its voter set, and "        \
		"`slash` accepts such votes")                                  \
	X(LAST_JUMP, 3,                                                        \
		"after 2090-01-01, a block adds only 1 ms to the time")        \
	X(RESTORES, 4, "a restore is recorded, and stops every pad")           \
	X(RECALL_KEEPS_BILL, 4,                                                \
		"a recalled landing keeps its bill, as a disputed line, "      \
		"while the port measures the pad as occupied")                 \
	X(BUTTON_STOPS, 4, "the stop of a button belongs to no key")           \
	X(PADS_APART, 4,                                                       \
		"the pads of different ports are at least 10 m apart")         \
	X(DOUBTS, 4,                                                           \
		"a due landing that moves or ends unreported leaves its pad "  \
		"in doubt")

enum rule_change {
#define X(name, version, text) RULE_##name,
	RULE_CHANGES(X)
#undef X
};

/* True if the ledger's protocol version has this change. */
bool rule_active(const struct state *state, enum rule_change rule);

#endif
