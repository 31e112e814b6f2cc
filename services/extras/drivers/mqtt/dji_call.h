/* drivers/mqtt/dji_call.h -- sends commands to a DJI dock, and
 * replies to its questions. */
#ifndef PERCH_DRIVERS_MQTT_DJI_CALL_H
#define PERCH_DRIVERS_MQTT_DJI_CALL_H

#include "dji_dock.h"

/* Begin a command, in place of an unanswered one. It takes `data`. */
void dji_call(struct mqtt *m, size_t pad, const char *method, cJSON *data);
void dji_end_call(struct dji_dock *dock);
/* Send the command if that is due. False: its time for an answer is over. */
bool dji_repeat_call(struct mqtt *m, size_t pad);
/* Reply to the message `to` of this topic. The reply takes `data`. */
void dji_reply(struct mqtt *m, const char *topic, const cJSON *to, cJSON *data);

#endif
