#!/bin/sh
# A drone field in a county park in the United States, open on three days a
# week and for longer in summer.
# Left out: it is for recreation only, and not for model aeroplanes or models
# with fuel engines.
#
# usage: park_drone_field.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone America/New_York
perch-wallet set-hours "$@" \
	--open 'We,Sa,Su 10:00-17:00; May-Oct We,Sa,Su 10:00-19:30'
