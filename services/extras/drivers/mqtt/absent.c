/* drivers/mqtt/absent.c -- replaces this folder in a build without
 * PERCH_MQTT.
 */
#include "controller/driver.h"

#include "settings.h"

const struct driver driver_mqtt = {
	.name = "mqtt",
	.settings = settings,
	.absent = "this program was built without MQTT; install "
		  "libmosquitto and cJSON with their headers, and build "
		  "with -DPERCH_MQTT=ON",
};
