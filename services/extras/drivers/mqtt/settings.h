/* drivers/mqtt/settings.h -- the settings of the driver `mqtt`.
 *
 * A build without the driver accepts them too. So the controller can name the
 * real cause, and not an unknown setting.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MQTT_SETTINGS_H
#define PERCH_CONTROLLER_DRIVERS_MQTT_SETTINGS_H

#include "mqtt/broker.h"

static const struct setting settings[] = {
	{"dialect", "NAME", "mqtt: protocol of the devices: iso5491 or dji"},
	{"mqtt-devices", "LIST",
		"mqtt: each pad's device, like A:7CTDM5900B3X1B,B:...; a "
		"dock's serial number, or a port's dronePortId"},
	BROKER_SETTINGS,
	TELEMETRY_SETTING,
	{"iso5491-operator", "ID", "iso5491: the operator's id in the topics"},
	{"iso5491-utm", "UUID", "iso5491: utm_id of the commands"},
	{"iso5491-empty", "LIST",
		"iso5491: the values of droneportStatus that mean an empty "
		"pad"},
	{"iso5491-occupied", "LIST",
		"iso5491: the values of droneportStatus that mean an aircraft "
		"on the pad"},
	{"iso5491-stop", "LIST",
		"iso5491: the values of errorCode, errorReason or "
		"droneportStatus that mean an emergency stop (default: every "
		"error)"},
	{"dji", "FILE", "dji: JSON file with the licence and the routes"},
	{0},
};

#endif
