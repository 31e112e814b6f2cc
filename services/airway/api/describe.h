/* airway/api/describe.h -- add, change and remove ports. */
#ifndef PERCH_AIRWAY_DESCRIBE_H
#define PERCH_AIRWAY_DESCRIBE_H

#include "airway/airway.h"

void serve_add_pad(struct api_call *call);
void serve_change_pad(struct api_call *call);
void serve_remove_pad(struct api_call *call);

#endif
