/* drivers/mavlink/mavlink_receive.h -- reads the sockets, and finds
 * the aircraft that has sent each frame.
 *
 * The socket and the system id select the candidates, and the key selects one
 * of them. A frame that fits nobody changes the state of no aircraft.
 */
#ifndef PERCH_DRIVERS_MAVLINK_MAVLINK_RECEIVE_H
#define PERCH_DRIVERS_MAVLINK_MAVLINK_RECEIVE_H

#include "mavlink_send.h"

/* Give the lookout each frame that counts, and log why others do not. Each
 * socket has its own limit, so a flood at one costs the others no frame. */
void mav_receive(struct mav *mav);

#endif
