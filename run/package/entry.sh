#!/bin/sh
# The entry point of the image. Without arguments, or with options of
# run/cluster.sh, it shows the demo. Other arguments are a command.
#
# A published port does not reach 127.0.0.1 of the container, so the page
# listens on all of its addresses.
case ${1:--} in
-*)
	exec /opt/perch/run/cluster.sh --dir /var/lib/perch/demo \
		--listen 0.0.0.0:8080 "$@"
	;;
*) exec "$@" ;;
esac
