#!/bin/sh
# A model-flying club's field in Germany, with hours for engines and a quiet
# Sunday noon. Class 1 stands for piston engines, and class 2 for turbines.
# Left out: public holidays have Sunday's hours, Good Friday is closed, only
# members may fly, and the noise limits, which depend on how many models are in
# the air at once.
#
# usage: model_club.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone Europe/Berlin
perch-wallet set-rule "$@" --name mass --when 'mass > 25000' \
	--text 'No models above 25 kg'
perch-wallet set-hours "$@" --name piston --when 'class == 1' \
	--open 'Mo-Sa 08:00-22:00; Su 09:00-12:00,13:00-22:00' \
	--text 'Piston engines: 08:00-22:00; Sundays 09:00-12:00, 13:00-22:00'
perch-wallet set-hours "$@" --name turbine --when 'class == 2' \
	--open 'Mo-Sa 08:00-20:00; Su 09:00-12:00,13:00-20:00' \
	--text 'Turbines: 08:00-20:00; Sundays 09:00-12:00, 13:00-20:00'
# Summer time begins and ends on the Sunday after 24 March and 24 October.
perch-wallet set-hours "$@" --name summer-noon \
	--open 'Mo-Sa 00:00-24:00; Su 00:00-13:00,14:00-24:00' \
	--when '(class == 1 or class == 2) and '\
'month * 100 + day >= 325 and month * 100 + day < 1025' \
	--text 'During summer time, engines rest until 14:00 on Sundays'
perch-wallet set-rule "$@" --name closed-day \
	--when 'month == 11 and day == 1' --text 'No flying on 1 November'
