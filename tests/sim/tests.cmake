# Define the tests that run perch-sim.

# sim_test(NAME MARKERS OPTION...): a test that runs perch-sim.
function(sim_test name markers)
	marked_test(sim_${name} MARKERS seconds=10 ${markers} COMMAND perch-sim ${ARGN}
		ENVIRONMENT ASAN_OPTIONS=abort_on_error=1:detect_leaks=0
			UBSAN_OPTIONS=abort_on_error=1:print_stacktrace=1)
endfunction()

# At most one run in ten may be void, so each test has enough seeds for that.
# run/test.sh long runs thousands of new ones. A seed has the same day with each
# engine, so only sim_days and sim_planted_flights have days.
foreach(engine ${engines})
	string(REPLACE "engine_" "" engine ${engine})
	set(markers ci)
	if(engine STREQUAL "bft") # the default engine, also with the sanitizers
		set(markers short sanitized)
	endif()
	sim_test(${engine} "${markers}" --engine ${engine} --hours 0
		--seed 101 --seeds 12)
	sim_test(byzantine_${engine} "ci;busy" --engine ${engine} --byzantine 1
		--hours 0 --seed 101 --seeds 20)
	# All nodes fail at once, again and again, at heights up to some hundreds.
	sim_test(restart_${engine} ci --engine ${engine} --faults power
		--hours 0 --seed 110 --seeds 2 --seconds 150)
endforeach()
sim_test(study "all;busy;guards=tests/sim,shared/consensus/pow"
	--engine pow --nodes 100)
sim_test(days "ci;sanitized" --seconds 0 --seed 102 --seeds 14)
# The closed loop. run/test.sh long flies 300,000 new flights.
sim_test(flights ci --flights 3000 --seed 1)
sim_test(flights_sanitized "ci;sanitized" --flights 600 --seed 51)
# A change of the world or the controller changes a seed's story. So a rare story
# belongs in a unit test.
sim_test(flights_rough ci --flights 600 --rough --seed 101)
sim_test(missions ci --missions 600 --seed 1)
sim_test(missions_sanitized "ci;sanitized" --missions 100 --seed 7)
# A search for a planted bug ends with the first seed that finds it.
sim_test(planted_flights "ci;busy" --plant-all --seconds 0 --seed 181 --seeds 200)
sim_test(planted_pads ci --flights 10000 --plant-all --rough --seed 1)
sim_test(planted_raft "ci;busy" --plant-all --no-sky --seed 1120 --seeds 200)
sim_test(planted_bft "ci;busy" --plant-all --no-sky --engine bft
	--seed 583 --seeds 200)
sim_test(planted_byzantine "ci;busy" --plant-all --no-sky --byzantine 1
	--seed 712 --seeds 200)

# The example engine of the handbook, in the simulator's objects with a table of
# engines of its own.
add_executable(perch-sim-example $<TARGET_OBJECTS:perch-sim>
	${PROJECT_SOURCE_DIR}/services/extras/lab/example/engine.c)
target_link_libraries(perch-sim-example perch_node perch_controller perch_pilot
	perch_model m)
target_link_options(perch-sim-example PRIVATE
	$<TARGET_PROPERTY:perch-sim,LINK_OPTIONS>)
function(example_engines)
	set(GEN ${GEN}/example)
	perch_plug_ins(perch-sim-example engines engine_ops shared/consensus/engine.h
		engine_raft engine_boss)
endfunction()
example_engines()
# C is cut off, the boss restarts, and C loses its disk. After B has died, each
# final block needs C. At most 25 blocks are made before that.
string(JOIN , clicks 2000000.cut.AB.C 10000000.kill.A 12000000.restart.A
	16000000.heal 25000000.lose.C 45000000.kill.B)
marked_test(sim_example MARKERS short ENVIRONMENT ASAN_OPTIONS=detect_leaks=0
	COMMAND perch-sim-example
	--replay "engine=boss&nodes=3&do=${clicks}&at=300000000")
set_tests_properties(sim_example PROPERTIES
	PASS_REGULAR_EXPRESSION "^boss: 6 clicks, 1[0-9][0-9] final blocks")
