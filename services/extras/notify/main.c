/* notify/main.c -- perch-notify, which `perch-wallet notify` runs. */
#include "command.h"

int main(int argc, char **argv)
{
	return command_run(&notify_command, argc, argv);
}
