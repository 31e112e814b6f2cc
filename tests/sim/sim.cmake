# Build perch-sim, which simulates whole clusters in one process (see README.md
# in this folder).

file(GLOB_RECURSE sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.c
	${PROJECT_SOURCE_DIR}/services/extras/lab/*.c)
list(FILTER sim_sources EXCLUDE REGEX "/services/extras/lab/(example/|browser.c)")
add_executable(perch-sim ${sim_sources})
target_include_directories(perch-sim PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(perch-sim perch_node perch_controller perch_pilot
	perch_model m)
# bug.c and bug_bft.c replace these functions to plant bugs, signatures.c to
# save time.
target_link_options(perch-sim PRIVATE
	-Wl,--wrap=state_executed_tx,--wrap=arena_rollback,--wrap=contract_execute
	-Wl,--wrap=signer_answer_query,--wrap=saves_have_done
	-Wl,--wrap=saves_verified,--wrap=signature_make,--wrap=signature_check
	-Wl,--wrap=raft_on_peer_ack
	-Wl,--wrap=bft_load,--wrap=bft_store_record,--wrap=bft_read_record
	-Wl,--wrap=bft_send_states,--wrap=bft_is_quorum,--wrap=engine_quorum)
# bug_flight.c names the functions that it replaces.
set(bug_flight ${CMAKE_CURRENT_LIST_DIR}/bug_flight.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${bug_flight})
file(STRINGS ${bug_flight} wrapped REGEX "^WRAPPED")
list(TRANSFORM wrapped REPLACE "WRAPPED.([a-z_]+).*" "-Wl,--wrap=\\1")
target_link_options(perch-sim PRIVATE ${wrapped})

# Each run is a process, and gcov writes its counters only in exit().
set_property(SOURCE ${CMAKE_CURRENT_LIST_DIR}/run.c
	${CMAKE_CURRENT_LIST_DIR}/apron/tally.c PROPERTY
	COMPILE_DEFINITIONS $<$<CONFIG:Coverage>:_exit=exit>)
