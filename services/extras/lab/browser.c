/* lab/browser.c -- the functions that the page calls. */
#include <string.h>

#include "base/check.h"
#include "lab.h"
#include "text/json.h"

/* Begin the definition of a function that JavaScript can call. */
#define EXPORT(type, name) __attribute__((export_name(#name))) type name(void)

static char link_text[16384];
static char answer[LAB_VIEW_BYTES];
static struct lab lab;

/* Bring the run to the moment of link_text. If that is invalid, write the view
 * with the error and return false. */
static bool go(void)
{
	static struct lab_link link;
	char error[LAB_ERROR_MAX];
	struct view text =
		view_of(link_text, strnlen(link_text, sizeof(link_text)));
	if (lab_link_read(&link, error, text)) {
		lab_go(&lab, &link, false);
		return true;
	}
	struct json json = json_of(answer, sizeof(answer));
	json_object(&json, NULL);
	json_text(&json, "error", error);
	json_end(&json);
	CHECK(json_line(&json) != NULL);
	return false;
}

EXPORT(char *, lab_link)
{
	return link_text;
}

EXPORT(const char *, lab_view)
{
	if (go())
		lab_write_view(answer, &lab);
	return answer;
}

EXPORT(double, lab_next)
{
	return go() ? (double)lab_go_to_step(&lab) : LAB_END_US;
}

EXPORT(const char *, lab_engines)
{
	struct json json = json_of(answer, sizeof(answer));
	json_array(&json, NULL);
	for (size_t i = 0; engines[i] != NULL; i++)
		json_text(&json, NULL, engines[i]->name);
	json_end(&json);
	return json_line(&json);
}
