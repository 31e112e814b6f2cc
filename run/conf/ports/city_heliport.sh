#!/bin/sh
# A riverside heliport in a large city in the United Kingdom. Tiers 6 and 7
# stand for medical flights and those in a national emergency.
# Left out: bank holidays, which have the hours of a weekend. A timely request
# for early or late hours is granted without anybody agreeing to it.
#
# usage: city_heliport.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone Europe/London
perch-wallet set-rule "$@" --name curfew \
	--when 'tier < 6 and (minute >= 23:00 or minute < 07:00)' \
	--text 'Closed from 23:00 to 07:00, except for medical or state emergencies'
# minute - lead is the time of day at which the request is made.
perch-wallet set-hours "$@" --name early \
	--open 'Mo-Fr 07:30-24:00; Sa-Su 08:00-24:00' \
	--when 'tier < 6 and lead < minute + 6 * 60' \
	--text 'Before 07:30 (weekends 08:00): book by 18:00 the day before'
perch-wallet set-hours "$@" --name late-weekday \
	--open 'Mo-Fr 00:00-19:30; Sa-Su 00:00-24:00' \
	--when 'tier < 6 and minute - lead > 19:30' \
	--text 'After 19:30 on a weekday: book by 19:30 that day'
perch-wallet set-hours "$@" --name late-weekend \
	--open 'Mo-Fr 00:00-24:00; Sa-Su 00:00-18:00' \
	--when 'tier < 6 and minute - lead > 18:00' \
	--text 'After 18:00 at a weekend: book by 18:00 that day'
