/* airway/handlers.h -- the handlers of the calls. http.c has their paths. */
#ifndef PERCH_AIRWAY_HANDLERS_H
#define PERCH_AIRWAY_HANDLERS_H

struct api_call;

void serve_reserve(struct api_call *call);
void serve_change(struct api_call *call);
void serve_cancel(struct api_call *call);
void serve_bookings(struct api_call *call);
void serve_booking(struct api_call *call);
void serve_pads(struct api_call *call);
void serve_pad(struct api_call *call);
void serve_environment(struct api_call *call);
void serve_add_pad(struct api_call *call);
void serve_change_pad(struct api_call *call);
void serve_remove_pad(struct api_call *call);
void serve_booking_of_any(struct api_call *call);
void serve_cancel_of_any(struct api_call *call);
void serve_prices(struct api_call *call);
void serve_fleet(struct api_call *call);
void serve_aircraft(struct api_call *call);
void serve_aircraft_reserve(struct api_call *call);
void serve_aircraft_cancel(struct api_call *call);
void serve_aircraft_bookings(struct api_call *call);
void serve_aircraft_booking(struct api_call *call);
void serve_health(struct api_call *call);

#endif
