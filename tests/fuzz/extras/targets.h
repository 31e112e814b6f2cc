/* tests/fuzz/extras/targets.h -- the fuzz targets of services/extras. */
#ifndef PERCH_TESTS_FUZZ_EXTRAS_TARGETS_H
#define PERCH_TESTS_FUZZ_EXTRAS_TARGETS_H

#include "fuzz/targets.h"

/* airway.c: a field of a request is refused or has one form, and no token is
 * accepted without its signature and claims. */
void fuzz_airway_request(struct view bytes);
void fuzz_airway_token(struct view bytes);
/* desk_lines.c: the input of verifier.wasm is refused, or can be judged. */
void fuzz_desk_lines(struct view bytes);
/* forwarded.c: no text of a client changes the address that it counts for. */
void fuzz_forwarded(struct view bytes);
/* mqtt.c: a device's false messages leave the driver's reports valid. */
void fuzz_mqtt(struct view bytes);
/* plan_body.c: a request for a plan is refused, or has possible values. */
void fuzz_plan_body(struct view bytes);
/* preview.c: a dry run or a preview of perch-web leaves the state as it was. */
void fuzz_preview(struct view bytes);
/* tracker.c: any reports of an autopilot give a valid plan, and a disarmed
 * aircraft gets no mode. */
void fuzz_tracker(struct view bytes);

#endif
