/* controller/drivers/mavlink/mavlink_receive.h -- reads the sockets, and finds
 * the aircraft that has sent each frame.
 *
 * The socket and the system id select the candidates, and the key selects one
 * of them. A frame that fits nobody changes the state of no aircraft.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_MAVLINK_RECEIVE_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_MAVLINK_RECEIVE_H

#include "mavlink_send.h"

typedef void mav_frame_handler(struct mav *mav, struct vehicle *from,
	const struct mavlink_frame *frame);

/* Pass on each waiting frame that counts, and log why others do not. Each
 * socket has its own limit, so a flood at one costs the others no frame. */
void mav_receive(struct mav *mav, mav_frame_handler *on_frame);

#endif
