#!/bin/sh
# Build the manual, run/docs, into a site with navigation and search. The site
# needs no server and no network. Install missing packages. A broken link is an
# error.
#
# usage:
#   run/site.sh        build it in build/site, and print its address
set -eu
cd "$(dirname "$0")/.."

usage() {
	sed '1d;/^[^#]/,$d;s/^# \{0,1\}//' "run/site.sh"
	exit "$1"
}
case $* in
"") ;;
--help | -h) usage 0 ;;
*) usage 2 >&2 ;;
esac

run/setup.sh site >&2
"$(run/python.sh)" -B run/site/make_site.py build/site
echo "Open in a browser: file://$PWD/build/site/index.html"
