#!/bin/sh
# A large airport in Australia with a night curfew and an hourly cap. Class 1
# stands for approved quiet aircraft of up to 34 t, class 2 for international
# passenger flights, and tiers 6 and 7 for emergency services.
# Left out: the 34 t as a mass (an aircraft has at most 10 t), the 24 early
# landings a week, weekly freight quotas for named carriers, runway directions,
# and departures cleared to taxi before 23:00. The five early landings a day
# count the movements of exempt aircraft, too.
#
# usage: night_curfew.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone Australia/Sydney
perch-wallet set-hours "$@" --name curfew \
	--open '05:00-23:00' --when 'tier < 6 and class != 1' \
	--text 'From 23:00 to 05:00: only approved quiet aircraft'
perch-wallet set-hours "$@" --name early \
	--open '00:00-05:00,06:00-24:00' \
	--when 'tier < 6 and class != 1 and '\
'(class != 2 or movement == departure or per_hour > 5 or own_per_hour > 2)' \
	--text 'From 05:00 to 06:00: quiet aircraft, and five landings from abroad, two for each operator'
perch-wallet set-rule "$@" --name cap --when 'per_hour > 80' \
	--text 'At most 80 movements an hour'
# Not in the notice: without it, one operator could reserve all 80.
perch-wallet set-rule "$@" --name share --when 'tier < 6 and own_per_hour > 20' \
	--text 'One operator can hold 20 movements of an hour'
