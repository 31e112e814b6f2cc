/* tests/fuzz/date_list.c -- the fuzz target of a list of holidays. */
#include "text/date_list.h"

#include <string.h>

#include "base/check.h"
#include "contract/policy/holidays.h"
#include "fuzz/targets.h"

void fuzz_date_list(struct view bytes)
{
	char text[512] = "";
	struct date_list list;

	for (size_t i = 0; i < bytes.size && i + 1 < sizeof(text); i++)
		text[i] = (char)bytes.data[i];
	if (!date_list_read(&list, text, DATE_LIST_MAX, bytes.size % 2 == 0))
		CHECK(list.wrong_at + list.wrong_size <= strlen(text));
	for (size_t i = 0; i < list.count; i++)
		CHECK(holiday_date_exists(list.dates[i]));
}
