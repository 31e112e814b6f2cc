/* schemas/examples/controller.c -- a port's controller that asks an attendant
 * in place of sensors. run/docs/integrating/own-controller.md shows it at a
 * port of the demo.
 *
 *     cc controller.c $(pkg-config --cflags --libs perch) -o controller
 *     ./controller SETTINGS        a settings file of perch-controller
 */
#include <perch/controller.h>

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>

static volatile sig_atomic_t is_interrupted;

static void on_signal(int)
{
	is_interrupted = true;
}

static void print_question(const struct perch_task *task)
{
	const char *name =
		task->aircraft[0] != '\0' ? task->aircraft : "an intruder";
	time_t seconds = (task->asked + task->until) / 1000; /* one is 0 */
	char when[16];

	strftime(when, sizeof(when), "%T",
		localtime_r(&seconds, &(struct tm){}));
	printf("Pad %s: ", task->pad);
	if (task->kind == PERCH_TASK_REQUEST && task->is_landing)
		printf("%s %s. Is the %spad empty?", name,
			task->is_emergency ? "has an EMERGENCY"
					   : "asks to land",
			task->is_closed ? "CLOSED " : "");
	else if (task->kind == PERCH_TASK_REQUEST)
		printf("%s asks to take off. Is it on the pad, with nobody "
		       "near? "
		       "Answer n if it was put there after %s.",
			name, when);
	else if (task->kind ==
		 PERCH_TASK_CLEARANCE) /* only this lets it move */
		printf("%s is CLEARED to %s until %s. Answer y when it has %s, "
		       "or n to stop it.",
			name, task->is_landing ? "land" : "take off", when,
			task->is_landing ? "done so" : "left the pad empty");
	else if (task->kind == PERCH_TASK_UNREPORTED)
		printf("STOP %s: its clearance has ended. Has it %s? Answer ? "
		       "if you cannot tell yet.",
			name, task->is_landing ? "landed" : "taken off");
	else
		printf("%s was here. Is the pad empty again?", name);
	puts(" [y/n]");
}

/* The attendant has seen the aircraft and the pad, which a mere sensor cannot.
 */
static void answer(struct perch_controller *controller,
	const struct perch_task *task, int key)
{
	if (key == 'y' && task->kind == PERCH_TASK_REQUEST)
		perch_controller_clear(controller, task);
	else if (key == 'y' && task->kind == PERCH_TASK_OCCUPANT)
		perch_controller_vacated(controller, task, true);
	else if (key == 'y')
		perch_controller_moved(controller, task, 0, true);
	else if (key == 'n' && task->kind == PERCH_TASK_CLEARANCE)
		perch_controller_revoke(controller, task);
	else if (key == 'n' && task->kind == PERCH_TASK_UNREPORTED)
		perch_controller_stayed(controller, task);
	else if (key == 'n' || key == '?')
		perch_controller_postpone(controller, task, PERCH_POSTPONE_MS);
}

/* Show each new stop at once, also while another question waits. */
static void print_stops(
	const struct perch_tasks *tasks, const struct perch_tasks *before)
{
	for (size_t i = 1; i < tasks->count; i++) {
		const struct perch_task *task = &tasks->items[i];
		bool is_new = task->kind == PERCH_TASK_UNREPORTED;

		for (size_t k = 0; k < before->count; k++)
			is_new &= !perch_task_equals(task, &before->items[k]);
		if (is_new)
			printf("Pad %s: STOP %s, too.\n", task->pad,
				task->aircraft);
	}
}

/* Ask about the most urgent task, until Ctrl-C or the end of the input. */
static bool serve(struct perch_controller *controller, char *why)
{
	struct perch_tasks tasks, before = {};
	struct perch_task task, shown = {};
	struct perch_log_line log;
	int deaf = 0; /* an answer to a withdrawn question must not count */
	char line[80];

	while (!is_interrupted) {
		if (perch_controller_next_task(controller, &task, 0, why) !=
				PERCH_OK ||
			perch_controller_tasks(controller, &tasks, why) !=
				PERCH_OK)
			return false;
		while (perch_controller_log(controller, &log))
			puts(log.text);

		bool is_new = !perch_task_equals(&task, &shown);
		if (is_new && shown.kind != PERCH_TASK_NONE) {
			printf("Pad %s: that question is withdrawn.\n",
				shown.pad);
			deaf = 10; /* 2 s */
		}
		if (is_new && task.kind != PERCH_TASK_NONE)
			print_question(&task);
		print_stops(&tasks, &before);
		shown = task;
		before = tasks;

		if (poll(&(struct pollfd){0, POLLIN, 0}, 1, 200) <= 0) {
			deaf -= deaf > 0;
		} else if (fgets(line, sizeof(line), stdin) == nullptr) {
			break;
		} else if (deaf > 0) {
			puts("The question has just changed; answer again.");
		} else {
			answer(controller, &task, line[0]);
			shown = (struct perch_task){};
		}
	}
	return true;
}

int main(int argc, char **argv)
{
	struct perch_controller_config config = {.settings = argv[1]};
	struct perch_controller *controller = nullptr;
	char why[PERCH_WHY_MAX] = "usage: controller SETTINGS";

	sigaction(
		SIGINT, &(struct sigaction){.sa_handler = on_signal}, nullptr);
	setvbuf(stdin, nullptr, _IONBF, 0); /* poll does not see a buffer */
	setvbuf(stdout, nullptr, _IOLBF, 0);

	bool is_done =
		argc == 2 &&
		perch_controller_open(&controller, &config, why) == PERCH_OK &&
		serve(controller, why);
	if (!is_done)
		fprintf(stderr, "controller: %s\n", why);
	perch_controller_close(&controller);
	return is_done ? 0 : 1;
}
