/* fly/main.c -- perch-fly, which `perch-wallet fly` runs. */
#include "command.h"

int main(int argc, char **argv)
{
	return command_run(&fly_command, argc, argv);
}
