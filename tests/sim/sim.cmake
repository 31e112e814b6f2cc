# Build perch-sim, which simulates whole clusters in one process, and its tests
# (see README.md in this folder).
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.c)
add_executable(perch-sim ${sim_sources})
target_include_directories(perch-sim PRIVATE ${CMAKE_CURRENT_LIST_DIR}
	${CMAKE_CURRENT_LIST_DIR}/..)
target_link_libraries(perch-sim perch_node perch_support m)
# bug.c and bug_bft.c replace these functions to plant bugs, signatures.c to
# save time.
target_link_options(perch-sim PRIVATE
	-Wl,--wrap=state_seen,--wrap=arena_rollback,--wrap=contract_execute
	-Wl,--wrap=core_answer_query,--wrap=core_report_saves
	-Wl,--wrap=core_verified,--wrap=signature_make,--wrap=signature_check
	-Wl,--wrap=bft_load,--wrap=bft_store_record,--wrap=bft_read_record
	-Wl,--wrap=bft_send_states,--wrap=bft_is_quorum,--wrap=engine_quorum)

# Seeds per test, fewer with a sanitizer, which is slow. run/test.sh long runs
# thousands of new seeds.
set(sim_seeds 30)
set(sim_planted_seeds 12)
if(CMAKE_BUILD_TYPE STREQUAL "Asan" OR CMAKE_BUILD_TYPE STREQUAL "Tsan")
	set(sim_seeds 12)
	set(sim_planted_seeds 0)
endif()
set(sim_environment
	"ASAN_OPTIONS=abort_on_error=1:detect_leaks=0"
	"UBSAN_OPTIONS=abort_on_error=1:print_stacktrace=1")
add_test(NAME sim_study COMMAND perch-sim --engine pow --nodes 500)
set_tests_properties(sim_study PROPERTIES TIMEOUT 600 LABELS sim)
foreach(engine ${engines})
	string(REPLACE "engine_" "" engine ${engine})
	set(seeds ${sim_seeds})
	set(planted_seeds 0)
	if(engine STREQUAL "ordered") # the bugs are outside the engines
		set(planted_seeds ${sim_planted_seeds})
		set(planted_seed 938)
	elseif(engine STREQUAL "pow") # mining takes real CPU time
		math(EXPR seeds "${sim_seeds} / 3")
	else()
		math(EXPR seeds "${sim_seeds} / 2")
		if(seeds LESS 12) # one run may be void, but not one in ten
			set(seeds 12)
		endif()
	endif()
	if(engine STREQUAL "bft") # it has planted bugs of its own
		set(planted_seeds ${sim_planted_seeds})
		set(planted_seed 552)
	endif()
	add_test(NAME sim_${engine} COMMAND perch-sim --engine ${engine} --seed 101
		--seeds ${seeds})
	set_tests_properties(sim_${engine} PROPERTIES TIMEOUT 600
		LABELS sim ENVIRONMENT "${sim_environment}")
	# With a liar, one run in 25 of `pow` is void. Among fewer than 20 seeds,
	# two such runs would be more than one in ten.
	if(seeds LESS 20)
		set(seeds 20)
	endif()
	add_test(NAME sim_liar_${engine} COMMAND perch-sim --liars 1
		--engine ${engine} --seed 101 --seeds ${seeds})
	set_tests_properties(sim_liar_${engine} PROPERTIES TIMEOUT 600
		LABELS sim ENVIRONMENT "${sim_environment}")
	# All nodes fail at once, again and again, at heights up to some hundreds.
	add_test(NAME sim_restart_${engine} COMMAND perch-sim --faults power
		--engine ${engine} --seed 110 --seeds 2 --seconds 150)
	set_tests_properties(sim_restart_${engine} PROPERTIES TIMEOUT 600
		LABELS "sim;long" ENVIRONMENT "${sim_environment}")
	if(planted_seeds GREATER 0)
		# With these seeds, each planted bug is found within a few runs.
		add_test(NAME sim_planted_${engine} COMMAND perch-sim --plant-all
			--engine ${engine} --seed ${planted_seed}
			--seeds ${planted_seeds})
		add_test(NAME sim_planted_liar_${engine} COMMAND perch-sim
			--plant-all --liars 1 --engine ${engine} --seed 705
			--seeds 20)
		set_tests_properties(sim_planted_${engine}
			sim_planted_liar_${engine} PROPERTIES
			TIMEOUT 600 LABELS sim)
	endif()
endforeach()
