#!/bin/sh
# A public heliport in Japan that charges for landings by mass and for parking
# by the hour; the length of an arrival's window stands for the stay.
# It is open from 07:00 to 19:00, but only by daylight, so the port needs its
# location: set-port --at. A stay overnight is refused, as it spans closed hours.
#
# usage: fees_by_mass.sh --port PORT --config CONTROLLER.conf
set -eu
perch-wallet set-local-time "$@" --zone Asia/Tokyo
perch-wallet set-hours "$@" --open '07:00-19:00'
perch-wallet set-rule "$@" --name daylight --when 'not daylight' \
	--text 'Closed from sunset to sunrise' --text-ja '日没から日の出までは使えません'
perch-wallet set-rule "$@" --name mass --when 'mass > 9000000' \
	--text 'No aircraft above 9 t' --text-ja '9トンを超える機体は使えません'
perch-wallet set-price "$@" --name landing --currency JPY \
	--price '(movement == arrival) * (1620 + 1620 * (mass > 1500000))'
# For each tonne begun above 6 t.
perch-wallet set-price "$@" --name heavy --currency JPY --price \
	'(movement == arrival and mass > 6000000) * 1080 * ((mass - 1) / 1000000 - 5)'
# Up to an hour is free; a longer stay pays for each hour begun.
perch-wallet set-price "$@" --name parking --currency JPY --price \
	'(movement == arrival and length > 60) * 540 * ((length + 59) / 60)'
