/* notify/setback.h -- which changes of a block are setbacks of a flight.
 *
 * Pure. It reads only the changes; news.h decides who gets a message.
 */
#ifndef PERCH_NOTIFY_SETBACK_H
#define PERCH_NOTIFY_SETBACK_H

#include "contract/contract.h"

/* True if a reservation has lost its slot or its place against its operator's
 * will. `is_own`: that operator has signed the cause. Its reservation can
 * displace another one of its own, and its pilot can divert. */
bool setback_is_unwanted(const struct transition *change, bool is_own);
/* False if the change at `index` ends the second half of a flight. If it ends
 * the first half, set *other to the port of the second. */
bool setback_is_first_half(const struct transitions *transitions, size_t index,
	struct view *other);

#endif
