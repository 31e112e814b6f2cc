#!/bin/sh
# A drone port in Japan, not a real one. The Aviation Act lets a drone fly from
# sunrise to sunset, unless it has a permit. Tier 3 and above stand for the
# operators that have one. The port needs its location: set-port --at.
# The holidays are those of the law. The equinoxes are official only a year
# ahead, so add each year's dates by November of the year before.
#
# usage: japan_daylight.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone Asia/Tokyo
perch-wallet set-holidays "$@" --add '2026-01-01 01-12 02-11 02-23 03-20 04-29
	05-03 05-04 05-05 05-06 07-20 08-11 09-21 09-22 09-23 10-12 11-03 11-23'
perch-wallet set-holidays "$@" --add '2027-01-01 01-11 02-11 02-23 03-21 03-22
	04-29 05-03 05-04 05-05 07-19 08-11 09-20 09-23 10-11 11-03 11-23'
perch-wallet set-rule "$@" --name daylight --when 'not daylight and tier < 3' \
	--text 'From sunset to sunrise, only with a permit for night flights' \
	--text-ja '日没から日の出までは夜間飛行の承認が必要です'
perch-wallet set-hours "$@" \
	--open 'Mo-Fr 06:00-21:00; Sa,Su,PH 09:00-12:00,13:00-17:00'
perch-wallet set-price "$@" --name landing --currency JPY \
	--price '1000 + 500 * (holiday or weekday >= sat)'
