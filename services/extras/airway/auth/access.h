/* airway/auth/access.h -- the company of a token's user, and who may withdraw
 * the flights of another company.
 *
 * The published service lets an airway's operator cancel for every company.
 * Here that takes the company's key, so the company has to allow it.
 */
#ifndef PERCH_AIRWAY_ACCESS_H
#define PERCH_AIRWAY_ACCESS_H

#include "airway/airway.h"

/* Return the company of a token's operator_id, or NULL. */
struct company *access_company(struct airway *airway, const char *operator_id);
/* Read a word of --user or --rescind. Return what is wrong with it, or NULL. */
const char *access_add_user(struct airway *airway, char *word);
const char *access_add_rescind(struct airway *airway, char *word);
/* Make the request one of this company, which may be NULL. False: that does not
 * let the caller withdraw its flights, or the caller is suspended. */
bool access_act_for(struct airway_request *request, struct company *company);

/* Act for the company of the reservation in the request's path, if it has
 * booked that through this API and allows it. Otherwise the handler refuses as
 * usual. False: the request is refused or waits.
 */
bool access_act_for_holder(struct airway_request *request);

#endif
