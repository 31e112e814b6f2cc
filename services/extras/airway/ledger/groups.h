/* airway/ledger/groups.h -- find the live reservations of a group (tags.h). */
#ifndef PERCH_AIRWAY_GROUPS_H
#define PERCH_AIRWAY_GROUPS_H

#include "airway/airway.h"

/* Update the index of groups after a block. */
void groups_follow(const struct airway *airway);
/* Let the next request build the index anew. */
void groups_forget(void);
/* Make sure that the tables `members` and `hidden` have the present state.
 * False: the request is refused. `members` also has each company's
 * reservations, under this and its id. */
#define COMPANY_KEY "company "
bool groups_index(struct airway_request *request);
/* Each booking reads its group, so a group of this size gets no more. Bookings
 * that are under way can still join it. */
enum { GROUP_MEMBERS_MAX = 200 };
/* Return the ids of the company's live reservations in a group, for
 * member_read: twice GROUP_MEMBERS_MAX at most. NULL: the request is refused.
 */
cJSON *group_members(struct airway_request *request, const char *group);
/* False: this one is not the company's. */
bool member_read(const struct airway_request *request, const cJSON *member,
	struct record_reservation *out);

#endif
