/* sockets/interrupt.c -- see interrupt.h. */
#include "sockets/interrupt.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "base/check.h"

/* The manual has this name, but older releases of glibc do not define it. */
#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif

static void on_signal(int number)
{
	(void)number;
}

timer_t interrupt_begin(int seconds)
{
	const struct itimerspec period = {{seconds, 0}, {seconds, 0}};
	const struct sigaction action = {.sa_handler = on_signal};
	struct sigevent event = {
		.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGRTMIN};
	sigset_t own;
	timer_t timer;

	sigemptyset(&own);
	sigaddset(&own, SIGRTMIN);
	CHECK(sigaction(SIGRTMIN, &action, NULL) == 0);
	pthread_sigmask(SIG_UNBLOCK, &own, NULL);

	event.sigev_notify_thread_id = gettid();
	CHECK(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0);
	CHECK(timer_settime(timer, 0, &period, NULL) == 0);
	return timer;
}

void interrupt_end(timer_t timer)
{
	timer_delete(timer);
}
