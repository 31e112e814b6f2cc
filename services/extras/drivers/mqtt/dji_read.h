/* drivers/mqtt/dji_read.h -- reads the values in the reports of
 * DJI's docks. */
#ifndef PERCH_DRIVERS_MQTT_DJI_READ_H
#define PERCH_DRIVERS_MQTT_DJI_READ_H

#include "dji_dock.h"

/* Record the reader's unclear field, which makes an own dock's pad unknown. */
void dji_note_unclear(const struct mqtt *m, struct dji_dock *dock,
	const struct message_reader *reader);
/* Return the message's time, or 0. */
time_ms dji_read_time(const struct mqtt *m, struct message_reader *reader);
/* Read a code from 0 to `last`. Return -1 if it is missing or unclear. */
int64_t dji_read_code(
	struct message_reader *reader, const char *path, int64_t last);
/* Copy the fields that a task for two docks needs. `is_old`: replace none.
 * Return true if `from` has any. */
bool dji_read_properties(const struct mqtt *m, struct dji_dock *dock,
	const cJSON *from, bool is_old);
void dji_read_osd(struct mqtt *m, size_t pad, const cJSON *json);
/* Read only the paired aircraft from the `osd` of another port's dock. */
void dji_read_other_osd(
	const struct mqtt *m, struct dji_dock *dock, const cJSON *json);
void dji_read_progress(
	const struct mqtt *m, struct dji_dock *dock, const cJSON *json);
/* Return the result in the reply to a command. */
int64_t dji_read_reply(struct message_reader *reader);
bool dji_is_final(const struct dji_progress *progress);
/* True if both docks are calibrated with one network RTK service. */
bool dji_share_rtk(const struct dji_dock *a, const struct dji_dock *b);

#endif
