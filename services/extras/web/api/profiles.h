/* web/api/profiles.h -- display names and telephone numbers. */
#ifndef PERCH_WEB_PROFILES_H
#define PERCH_WEB_PROFILES_H

#include "contract/keys.h"
#include "text/json.h"

/* Add the fields display_name and telephone. An empty value is null. */
void put_profile(struct json *json, struct record_profile profile);

#endif
