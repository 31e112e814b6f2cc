/* tests/unit/os/guest_posix.c -- the tests of libperch as a guest, with the
 * portable implementation of os/platform.h in place of that for Linux.
 */
/* test: ci */
#define PERCH_PORTABLE 1
#include "os/posix.c"

#include "unit/client/client_guest.c"

TEST(the_portable_functions_are_linked)
{
	struct os_event event;

	assert_true(os_event_open(&event));
	assert_int_not_equal(event.fd, event.write_fd);
	os_event_close(&event);
}

TEST(an_event_outlasts_a_full_pipe)
{
	struct os_event event;

	assert_true(os_event_open(&event));
	for (int i = 0; i < 100000; i++)
		os_event_set(&event);
	struct pollfd item = {event.fd, POLLIN, 0};
	assert_int_equal(poll(&item, 1, 0), 1);

	os_event_clear(&event);
	assert_int_equal(poll(&item, 1, 0), 0);
	os_event_close(&event);
}
