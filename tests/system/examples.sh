#!/bin/sh
# Run one of the eleven example clients. It shows when the protocol has left them
# behind.
#
# test: ci
exec "$(dirname "$0")/../../schemas/examples/run.sh" py
