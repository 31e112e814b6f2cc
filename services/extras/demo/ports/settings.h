/* demo/ports/settings.h -- settings of the pad driver `mqtt` for the simulated
 * devices haneda-A and haneda-B.
 */
#ifndef PERCH_DEMO_PORTS_SETTINGS_H
#define PERCH_DEMO_PORTS_SETTINGS_H

#include "ports.h"

/* clang-format off */
#define PORTS_SETTINGS \
	{.name = "mqtt-devices", .value = "A:haneda-A,B:haneda-B"}, \
	{.name = "mqtt-telemetry", .value = PORTS_TELEMETRY}, \
	{.name = "iso5491-operator", .value = PORTS_OPERATOR}, \
	{.name = "iso5491-utm", .value = "00000000-0000-4000-8000-000000000001"}, \
	{.name = "iso5491-empty", .value = "EMPTY"}, \
	{.name = "iso5491-occupied", .value = "LOADING,OCCUPIED"}, \
	{.name = "iso5491-stop"}, \
	{.name = "dji", .value = PERCH_SOURCE "/services/extras/demo/ports/dji.json"}
/* clang-format on */

#endif
