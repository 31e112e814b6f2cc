#!/bin/sh
# Build the manual in run/docs as a web site with navigation and search. The site
# works without a server or a network connection. The script installs missing
# packages, and fails if the manual has a broken link.
#
# usage:
#   run/site.sh        build the site in build/site, and print its address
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
