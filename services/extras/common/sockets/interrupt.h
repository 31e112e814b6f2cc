/* sockets/interrupt.h -- a time limit for system calls that a library makes.
 *
 * The signal SIGRTMIN ends a call that blocks with EINTR. Other threads do not
 * notice that.
 */
#ifndef PERCH_SOCKETS_INTERRUPT_H
#define PERCH_SOCKETS_INTERRUPT_H

#include <time.h>

/* Interrupt the calling thread each time that these seconds have passed. */
timer_t interrupt_begin(int seconds);
void interrupt_end(timer_t timer);

#endif
