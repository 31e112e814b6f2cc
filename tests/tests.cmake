# Build the tests and their helpers. Most tests are found by the names of their
# files. run/test.sh skips the tests with the label `rest`.
#
# No test may fail because the machine is busy, so a limit of time only ends one
# that hangs (run/test.sh sets it).

# The sanitizers are there for the product. With these options, the code of the
# tests compiles in half the time.
add_compile_options("$<$<CONFIG:Asan>:-Og;-fno-sanitize=undefined>")
# The report of coverage is about the product, too.
add_compile_options("$<$<CONFIG:Coverage>:-fno-profile-arcs;-fno-test-coverage>")
# The tests mix enums with numbers, and split long texts in lists. clang warns
# of both, and gcc does not.
if(CMAKE_C_COMPILER_ID STREQUAL "Clang")
	add_compile_options(-Wno-conversion -Wno-sign-conversion
		-Wno-string-concatenation)
endif()

# Some tests replace a function with --wrap, which optimisation at link time
# defeats. The flags of Ubuntu's and Fedora's packages keep the ordinary code.
if(CMAKE_C_FLAGS MATCHES "-ffat-lto-objects")
	add_link_options(-fno-lto)
endif()

# The tests in Python need the modules that run/setup.sh has looked for, so they
# use the same Python.
execute_process(COMMAND ${CMAKE_SOURCE_DIR}/run/python.sh ERROR_QUIET
	OUTPUT_VARIABLE DEBIAN_PYTHON OUTPUT_STRIP_TRAILING_WHITESPACE)
if(NOT DEBIAN_PYTHON)
	set(DEBIAN_PYTHON ${Python3_EXECUTABLE})
endif()

# pytest prints at once, so that a test that hangs leaves its output. It keeps
# all compiled modules in the build folder. If it could not write them, each
# test would compile pytest and the standard library again.
set(PYTEST env -u PYTHONDONTWRITEBYTECODE
	${DEBIAN_PYTHON} -Xpycache_prefix=${CMAKE_BINARY_DIR}/pycache
	-m pytest --ctest --capture=no --verbose --no-header)

# perch_support: code that several kinds of tests use.
file(GLOB support CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/*.c)
add_library(perch_support STATIC ${support})
target_include_directories(perch_support PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(perch_support PUBLIC perch_naive perch_inet)
target_compile_definitions(perch_support PRIVATE
	PERCH_SOURCE="${CMAKE_SOURCE_DIR}")

# perch_net: a cluster of the engine `raft` in one process, for unit tests
# and traces.
file(GLOB net CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/net/*.c)
add_library(perch_net STATIC ${net})
target_include_directories(perch_net PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(perch_net PUBLIC perch_replica perch_naive)

# perch_fake: nodes that answer as a test wants, for tests of libperch and the
# wallet.
file(GLOB fake CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/fake/*.c)
add_library(perch_fake STATIC ${fake})
target_include_directories(perch_fake PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(perch_fake PUBLIC perch_client)

# A part of a file that needs a tool of its own is a test of its own, so that
# ctest can report it as skipped. Set OUT to the names of these parts: the list
# in the first group of REGEX.
function(find_apart out file regex)
	file(STRINGS ${file} names REGEX "${regex}")
	if(names)
		list(TRANSFORM names REPLACE "${regex}" "\\1")
		string(REPLACE ", " ";" names "${names}")
		set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
			${file})
	endif()
	set(${out} ${names} PARENT_SCOPE)
endfunction()

# A test needs an optional part if its file matches the part's pattern.
set(pattern_of_WEB "perch-web|\"web\"|--web|web=True|Web[(]|include .(web|http)/")
set(pattern_of_AIRWAY "perch-airway|--airway|airway=True|airway_system|from airways|include .airway/")
set(pattern_of_MQTT "mqtt|dji|iso5491")
set(pattern_of_QR "qr_output|--qr=")
set(pattern_of_ETCD "engine=.etcd|etcd=|needs_etcd|include .node/etcd/")

# Set `left_out` to the options that a test needs, but that are off.
function(find_left_out file)
	set(left_out "")
	foreach(part WEB AIRWAY MQTT QR ETCD)
		if(NOT HAS_${part})
			file(STRINGS ${file} uses REGEX "${pattern_of_${part}}")
			if(uses)
				list(APPEND left_out PERCH_${part})
			endif()
		endif()
	endforeach()
	set(left_out ${left_out} PARENT_SCOPE)
endfunction()

# Add a test. If `left_out` names a part, the test only says that it is skipped.
function(add_test_or_skip name)
	if(left_out)
		list(JOIN left_out ", " options)
		add_test(NAME ${name} COMMAND sh -c
			"echo skipped: this build lacks ${options} && exit 77")
	else()
		add_test(NAME ${name} COMMAND ${ARGN})
	endif()
	set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()

# Add the tests of a file for pytest, and set OUT to their names. A function
# test_PART with the marker `separate` becomes NAME_PART, and the others are NAME.
function(add_pytests out name file)
	set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
	file(READ ${file} text)
	set(marker "mark[.]separate(\n@[^\n]*)*")
	set(tests "")
	if(text MATCHES "\npytestmark = pytest[.]mark[.]separate\n")
		set(marker "")
	else()
		add_test_or_skip(${name} ${PYTEST} -m "not separate" ${file})
		set(tests ${name})
	endif()

	string(REGEX MATCHALL "${marker}\ndef test_[a-z0-9_]+" parts "${text}")
	list(TRANSFORM parts REPLACE ".*\ndef test_" "")
	foreach(part ${parts})
		add_test_or_skip(${name}_${part} ${PYTEST} ${file}::test_${part})
		list(APPEND tests ${name}_${part})
	endforeach()
	set(${out} ${tests} PARENT_SCOPE)
endfunction()

function(add_unit_test name)
	add_test_or_skip(${name} ${ARGN})
	# Debian's libzmq, LevelDB and czmq are not instrumented for the thread
	# sanitizer.
	set_tests_properties(${name} PROPERTIES LABELS unit
		ENVIRONMENT TSAN_OPTIONS=ignore_noninstrumented_modules=1)
endfunction()

# Unit tests: each tests/unit/FOLDER/NAME.c is the cmocka program unit_NAME.
# FOLDER is the layer or service under test, and the program links its library.
# If a test defines a function of that library, the linker uses the test's.
set(UNIT ${CMAKE_SOURCE_DIR}/tests/unit)
file(GLOB_RECURSE unit_tests CONFIGURE_DEPENDS ${UNIT}/*.c)
# The tests of single operations are parts of unit_codes and unit_refusal.
file(GLOB op_tests CONFIGURE_DEPENDS ${UNIT}/contract/ops/*.c)
list(REMOVE_ITEM unit_tests ${UNIT}/unit.c ${op_tests})
add_library(perch_unit STATIC ${UNIT}/unit.c)
target_link_libraries(perch_unit PUBLIC perch_crypto Library::cmocka)
# cmocka 2 deprecates assert_in_range, but cmocka 1 has nothing else.
target_compile_options(perch_unit PUBLIC -Wno-deprecated-declarations)
foreach(file ${unit_tests})
	get_filename_component(name ${file} NAME_WE)
	file(RELATIVE_PATH path ${UNIT} ${file})
	string(REGEX REPLACE "/.*" "" folder ${path})
	if(NOT IS_DIRECTORY ${CMAKE_SOURCE_DIR}/shared/${folder} AND
		NOT IS_DIRECTORY ${CMAKE_SOURCE_DIR}/services/${folder})
		message(FATAL_ERROR "Move tests/unit/${path} to tests/unit/FOLDER/, "
			"where FOLDER is the folder of shared/ or services/ that it tests.")
	endif()
	list(APPEND programs_in_${folder} ${name})
	find_left_out(${file})
	add_executable(unit_${name} ${file})
	if(left_out)
		set_target_properties(unit_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
	endif()
	target_link_libraries(unit_${name} perch_unit perch_fake perch_client
		perch_service perch_support perch_net)
	if(TARGET perch_${folder})
		target_link_libraries(unit_${name} perch_${folder})
	endif()
	target_compile_definitions(unit_${name} PRIVATE
		PERCH_VECTORS="${PERCH_VECTORS}"
		PERCH_SOURCE="${CMAKE_SOURCE_DIR}"
		PERCH_BIN="${PERCH_BIN}")
	add_unit_test(unit_${name} unit_${name})
	# Tests of the contract's rules also run with protocol version 1.
	file(STRINGS ${file} has_ledger REGEX
		"include .(unit/.*/)?((ledger|terms)_fixture|(flight|ledger|policy)_ops|halves|lives).h")
	if(has_ledger AND NOT CMAKE_BUILD_TYPE MATCHES "san$" AND
		NOT name MATCHES "^(busy_port|client_proof|fees|footprint)$")
		add_unit_test(unit_${name}_version_1 ${CMAKE_COMMAND} -E env
			PERCH_PROTOCOL=1 $<TARGET_FILE:unit_${name}>)
	endif()
	set(tests_in_${name} unit_${name})
	find_apart(parts ${file} "^TEST_APART\\((.*)\\)$")
	foreach(part ${parts})
		add_unit_test(unit_${name}_${part} unit_${name} ${part})
		list(APPEND tests_in_${name} unit_${name}_${part})
	endforeach()
endforeach()

# These tests run the program.
add_dependencies(unit_wallet perch-wallet)
add_dependencies(unit_wallet_clearance perch-wallet)

target_sources(unit_codes PRIVATE ${op_tests})
target_sources(unit_refusal PRIVATE ${op_tests})

target_sources(unit_scripts PRIVATE ${CMAKE_SOURCE_DIR}/tests/fuzz/script.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/execute.c)

target_sources(unit_web_preview PRIVATE ${CMAKE_SOURCE_DIR}/tests/fuzz/script.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/preview.c)

# These tests set the time, and count the signatures that are verified.
target_sources(unit_sim_margin PRIVATE
	$<FILTER:$<TARGET_OBJECTS:perch-sim>,EXCLUDE,/sim/main[.]c>)
target_link_libraries(unit_sim_margin perch_node perch_naive m)
target_link_options(unit_sim_margin PRIVATE
	$<TARGET_PROPERTY:perch-sim,LINK_OPTIONS>)
target_link_options(unit_batcher PRIVATE -Wl,--wrap=clock_monotonic)
target_link_options(unit_lists PRIVATE -Wl,--wrap=clock_monotonic)
target_link_options(unit_signed_batch PRIVATE -Wl,--wrap=signature_check)
# This one signs less, for speed.
target_link_options(unit_domain PRIVATE -Wl,--wrap=signature_make)
# This one fills the undo journal before a transaction's first operation.
target_link_options(unit_full_journal PRIVATE -Wl,--wrap=overdue_apply)
# This one plays the thread that receives.
target_link_options(unit_broker_queue PRIVATE -Wl,--wrap=pthread_create
	-Wl,--wrap=pthread_timedjoin_np,--wrap=mosquitto_message_callback_set)
target_compile_options(unit_broker_queue PRIVATE -Wno-unused-parameter)
# This one plays the evaluators.
target_link_options(unit_other_half PRIVATE
	-Wl,--wrap=perch_history,--wrap=perch_switch_evaluator)
# This one plays the evaluator and the nodes.
target_link_options(unit_key_watch PRIVATE
	-Wl,--wrap=perch_ask_party,--wrap=perch_submit)
target_compile_options(unit_key_watch PRIVATE -Wno-unused-parameter)
# This one replaces libperch and the core around the controller's loop.
foreach(name block_reader_next block_reader_start
	controller_close core_step orders_save perch_ask_tx perch_certificate_check
	perch_network_of perch_next perch_prefer perch_submit perch_switch_evaluator
	perch_wake_on port_reader_on_answer print_event signals_take)
	target_link_options(unit_loop_events PRIVATE -Wl,--wrap=${name})
endforeach()
target_compile_options(unit_loop_events PRIVATE -Wno-unused-parameter)
# This one replaces the wallet's clock, requests and texts.
foreach(name flight_explain_wait perch_now perch_timetable perch_tx_go_around
	quote_request quotes_read stops_reservation trip_report trip_show_clearance
	wallet_check_evaluator wallet_send wallet_simulate wallet_wait)
	target_link_options(unit_trip_link PRIVATE -Wl,--wrap=${name})
endforeach()
target_compile_options(unit_trip_link PRIVATE -Wno-unused-parameter)
# This one replaces all that surrounds the loops of `fly`.
foreach(name autopilot_clear autopilot_close autopilot_open
	autopilot_set_pad_occupied autopilot_show autopilot_status
	autopilot_take_note clearance_verify flight_check_history
	flight_end_by_signal flight_explain_wait flight_pause_for flight_print_end
	flight_read_history flight_refresh_head log_start output_in_background
	names_genesis perch_ask_flight_log perch_ask_party perch_now perch_self
	perch_set_timeout perch_timetable wallet_print_error
	quotes_read quotes_send sites_load stops_find stops_reservation trip_is_own
	trip_load_own trip_save_own turnaround_book turnaround_explain
	turnaround_is_version_1 turnaround_send wallet_await_evaluator
	wallet_check_evaluator wallet_close wallet_open wallet_print_result
	wallet_send wallet_simulate wallet_wait)
	target_link_options(unit_fly_loop PRIVATE -Wl,--wrap=${name})
endforeach()
target_compile_options(unit_fly_loop PRIVATE -Wno-unused-parameter)
# This one connects the evaluator's second client before its first query.
target_link_options(unit_present PRIVATE -Wl,--wrap=perch_open)
# This one replaces the node's chain and its server.
target_link_options(unit_tx_proofs PRIVATE -Wl,--wrap=server_answer
	-Wl,--wrap=replica_final,--wrap=io_certificate,--wrap=io_open_block)
# This one replaces the bus.
target_link_options(unit_bundles PRIVATE
	-Wl,--wrap=bus_receive,--wrap=bus_answer,--wrap=bus_charge)

# Tests of multi-threaded code, for run/test.sh tsan.
foreach(name bus bus_hostile bus_identity client_stream client_watch client_link
	draft io finder proxy index index_hurt links log miner search store_real
	tracker_udp worker zap)
	set_tests_properties(unit_${name} PROPERTIES LABELS "unit;threads")
endforeach()

# Start these tests early (COST): they mostly wait, and others can calculate
# meanwhile. The wallet's takes longest of the whole short run.
set_tests_properties(unit_wallet PROPERTIES COST 300)
foreach(name client_stream client_submit io pads present proxy)
	set_tests_properties(unit_${name} PROPERTIES COST 90)
endforeach()

# The rigs play the devices of the pad drivers.
file(GLOB rigs CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/support/pads/*.c)
target_sources(unit_pads PRIVATE ${rigs})
target_sources(unit_autopilots PRIVATE ${CMAKE_SOURCE_DIR}/tests/support/pads/bench.c
	${CMAKE_SOURCE_DIR}/tests/support/pads/rig_mavlink.c)

# The demo's docks and ports, with a broker in memory.
add_library(perch_memory_broker OBJECT EXCLUDE_FROM_ALL
	${CMAKE_SOURCE_DIR}/tests/support/broker/memory_broker.c)
target_include_directories(perch_memory_broker PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(perch_memory_broker PUBLIC perch_ports)
foreach(name dji dji_reports iso5491 mqtt pads)
	target_link_libraries(unit_${name} perch_memory_broker)
endforeach()

# Trace tests: each tests/trace/NAME.txt is replayed, and must give the output
# that it contains. bft.c uses a fixture of the unit tests, which needs cmocka.
add_executable(trace ${CMAKE_SOURCE_DIR}/tests/trace/main.c
	${CMAKE_SOURCE_DIR}/tests/trace/describe.c
	${CMAKE_SOURCE_DIR}/tests/trace/bft.c)
target_link_libraries(trace perch_net Library::cmocka)
file(GLOB traces CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/trace/*.txt)
foreach(file ${traces})
	get_filename_component(name ${file} NAME_WE)
	add_test(NAME trace_${name} COMMAND trace ${file})
	set_tests_properties(trace_${name} PROPERTIES LABELS trace)
endforeach()

# The frozen rules of earlier protocol versions: see tests/corpus/README.md.
add_executable(corpus_replay ${CMAKE_SOURCE_DIR}/tests/corpus/replay.c
	${CMAKE_SOURCE_DIR}/tests/corpus/variants.c)
target_link_libraries(corpus_replay perch_service)
add_test(NAME corpus COMMAND ${DEBIAN_PYTHON} -B
	${CMAKE_SOURCE_DIR}/tests/corpus/check.py $<TARGET_FILE:corpus_replay>)
set_tests_properties(corpus PROPERTIES LABELS corpus)
add_library(perch_recorder STATIC ${CMAKE_SOURCE_DIR}/tests/corpus/recorder.c)
target_link_libraries(perch_recorder PUBLIC perch_contract)
target_link_options(perch_recorder INTERFACE -Wl,--undefined=__wrap_state_init
	-Wl,--wrap=state_init,--wrap=state_set_chain
	-Wl,--wrap=contract_begin,--wrap=contract_execute)
option(PERCH_RECORD "link the corpus's recorder into the unit tests" OFF)
if(PERCH_RECORD)
	target_link_libraries(perch_unit PUBLIC perch_recorder)
endif()

# Install the programs and libperch, and use them.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
add_test(NAME install_perch COMMAND
	${CMAKE_SOURCE_DIR}/tests/install/check.sh ${CMAKE_BINARY_DIR}
	"${CMAKE_C_COMPILER}"
	"${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${build_type}} $<$<BOOL:${PERCH_WERROR}>:-Werror>")
add_test(NAME install_cpp COMMAND
	${CMAKE_SOURCE_DIR}/tests/install/cpp.sh ${CMAKE_BINARY_DIR})
add_test(NAME install_bin COMMAND
	${CMAKE_SOURCE_DIR}/tests/install/bin.sh ${CMAKE_BINARY_DIR})
set_tests_properties(install_perch install_cpp install_bin PROPERTIES LABELS system
	SKIP_RETURN_CODE 77)

# Build with only the required libraries.
add_test(NAME install_minimal COMMAND ${PYTEST}
	${CMAKE_SOURCE_DIR}/tests/install/test_minimal.py)
set_tests_properties(install_minimal PROPERTIES LABELS "system;rest;long"
	COST 60 SKIP_RETURN_CODE 77 ENVIRONMENT PERCH_BIN=${CMAKE_BINARY_DIR}/bin)

# run/setup.sh leaves no service behind.
add_test(NAME install_setup COMMAND ${CMAKE_SOURCE_DIR}/tests/install/setup.sh)
set_tests_properties(install_setup PROPERTIES LABELS system)

# Make the Debian packages and install them.
if(CMAKE_BUILD_TYPE STREQUAL "Release")
	set(left_out ${PERCH_LEFT_OUT})
	add_test_or_skip(install_package
		${CMAKE_SOURCE_DIR}/tests/install/package.sh ${CMAKE_BINARY_DIR})
	set_tests_properties(install_package PROPERTIES LABELS "system;rest"
		COST 50 FIXTURES_SETUP package)
	add_test_or_skip(install_units
		${CMAKE_SOURCE_DIR}/tests/install/units.sh ${CMAKE_BINARY_DIR})
	set_tests_properties(install_units PROPERTIES LABELS "system;rest"
		FIXTURES_REQUIRED package)
endif()

# The codec of the package for JavaScript and of the desk.
find_program(NODE node)
if(NODE)
	add_test(NAME unit_javascript_codec COMMAND ${NODE}
		${UNIT}/wire/javascript_codec.mjs)
	set_tests_properties(unit_javascript_codec PROPERTIES LABELS unit)
endif()

# Checks of the source code.
file(GLOB source_tests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/source/*.py)
foreach(file ${source_tests})
	get_filename_component(name ${file} NAME_WE)
	add_test(NAME source_${name} COMMAND ${DEBIAN_PYTHON} ${file})
	set_tests_properties(source_${name} PROPERTIES LABELS source SKIP_RETURN_CODE 77 ENVIRONMENT
		"PERCH_BUILD=${CMAKE_BINARY_DIR};PERCH_BUILD_TYPE=${CMAKE_BUILD_TYPE}")
endforeach()

# System tests. Their processes wait for each other most of the time, so these
# tests start first (COST). With the address sanitizer, only system_session
# searches for leaks: a search at the end of each program would take half of the
# time.
file(GLOB system_tests CONFIGURE_DEPENDS
	${CMAKE_SOURCE_DIR}/tests/system/test_*.py
	${CMAKE_SOURCE_DIR}/tests/attack/test_*.py)
foreach(file ${system_tests})
	string(REGEX REPLACE ".*/(.*)/test_(.*)[.]py" "\\1_\\2" name ${file})
	find_left_out(${file})
	add_pytests(tests ${name} ${file})
	set_tests_properties(${tests} PROPERTIES
		LABELS "system;rest;long" COST 100 ENVIRONMENT
		"PERCH_BIN=${CMAKE_BINARY_DIR}/bin;PERCH_BUILD_TYPE=${CMAKE_BUILD_TYPE};ASAN_OPTIONS=detect_leaks=0;TSAN_OPTIONS=ignore_noninstrumented_modules=1:halt_on_error=1")
	file(STRINGS ${file} has_browser REGEX "^ *from (board|browser|desk|desk_tab) ")
	if(has_browser)
		list(APPEND busy_tests ${tests})
	endif()
endforeach()
set_property(TEST system_session APPEND PROPERTY ENVIRONMENT
	ASAN_OPTIONS=detect_leaks=1)
# The short run. Three of its tests load a cluster, break something and count
# (crash, engines, members), and one makes a fork (reverted).
set_tests_properties(system_readme system_desk_booking
	system_bft system_crash system_engines system_lab_links
	system_members system_operating system_policy system_releases system_session system_reverted attack_false_timetable
	PROPERTIES LABELS "system;long")
set_tests_properties(system_details system_healthy system_hours
	system_independent_client system_invalid_messages system_power_cut
	system_new_network system_settings system_submit attack_lying_member attack_single_signature
	PROPERTIES LABELS system)
set_property(TEST system_session system_reverted APPEND PROPERTY LABELS threads)
# These send hostile bytes, so they run with the sanitizers. run/test.sh all
# runs those with the label `sanitized` only there.
set_tests_properties(attack_many_frames PROPERTIES LABELS "system;rest")
set_tests_properties(attack_forged_state attack_hoarder attack_impossible_report
	attack_many_questions attack_submit_flood
	PROPERTIES LABELS "system;rest;sanitized")
# These compare response times with those of a quiet network, so no other test
# runs beside them.
set_tests_properties(attack_denial_of_service attack_beside_attackers
	PROPERTIES RUN_SERIAL ON)
# One process makes 4,500 handshakes. Beside other tests, it may never finish.
set_tests_properties(system_connections PROPERTIES RUN_SERIAL ON)
# Bookings share a signature only within 10 ms. On a busy machine, the service
# waits longer than that for a core.
set_tests_properties(system_airway_joined PROPERTIES RUN_SERIAL ON)
# These wait longest.
set_tests_properties(system_clocks system_controller system_docks system_forks
	system_lost_disk system_mining system_tour PROPERTIES COST 200)
# Miners get only idle time. These tests would start late, beside the long
# calculations, which leave none for a minute.
set_tests_properties(system_page system_replaced system_report
	system_two_chains PROPERTIES COST 150)

# One of the eleven example clients shows when the protocol has left them behind.
add_test(NAME examples_python
	COMMAND ${CMAKE_SOURCE_DIR}/schemas/examples/run.sh py)
set_tests_properties(examples_python PROPERTIES LABELS "system;rest;long"
	ENVIRONMENT "PERCH_BIN=${CMAKE_BINARY_DIR}/bin;ASAN_OPTIONS=detect_leaks=0")

# Fuzz targets: fuzz_replay runs them on recorded inputs. With PERCH_FUZZ and
# clang, libFuzzer runs them.
add_library(perch_fuzz STATIC EXCLUDE_FROM_ALL
	${CMAKE_SOURCE_DIR}/tests/fuzz/targets.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/airway.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/differ.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/ed25519.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/aircraft_id.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/endpoint.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/forwarded.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/expression.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/opening_hours.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/preview.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/roster.c
	${CMAKE_SOURCE_DIR}/services/wallet/roster.c
	${CMAKE_SOURCE_DIR}/services/wallet/roster_texts.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/sheet.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/tracker.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/download.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/hold.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/mission.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/outbox.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/parameters.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/reports.c
	${CMAKE_SOURCE_DIR}/services/wallet/mavlink/tracker.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/script.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/execute.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/connect.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/mqtt.c
	${CMAKE_SOURCE_DIR}/tests/fuzz/etcd.c
	${CMAKE_SOURCE_DIR}/services/lab/link.c)
target_link_libraries(perch_fuzz PUBLIC perch_support perch_controller
	perch_memory_broker perch_node perch_airway perch_web
	Library::msgpack-c)
target_compile_definitions(perch_fuzz PRIVATE
	PERCH_SOURCE="${CMAKE_SOURCE_DIR}")
add_executable(fuzz_replay ${CMAKE_SOURCE_DIR}/tests/fuzz/replay.c)
target_link_libraries(fuzz_replay perch_fuzz)
target_compile_definitions(fuzz_replay PRIVATE
	PERCH_SOURCE="${CMAKE_SOURCE_DIR}")
set(left_out ${PERCH_LEFT_OUT})
list(FILTER left_out INCLUDE REGEX "WEB|AIRWAY|MQTT|ETCD")
if(left_out)
	set_target_properties(fuzz_replay PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
add_test_or_skip(fuzz_replay fuzz_replay)
set_tests_properties(fuzz_replay PROPERTIES LABELS fuzz)
if(PERCH_FUZZ)
	set(fuzz_names frame differ explain open execute snapshot clearance base45
		mavlink position pad_report connect zap etcd mqtt airway_request
		airway_token ed25519 expression op_text lab_link aircraft_id
		opening_hours roster endpoint forwarded snapshot_steps twins
		preview tracker evaluators aircraft_list sheet)
	foreach(file ${CDDL})
		file(STRINGS ${file} rules REGEX "^[a-z_0-9]+ = \\[")
		string(REPLACE " = [" "" rules "${rules}")
		list(APPEND fuzz_names ${rules})
	endforeach()
	add_custom_target(fuzz)
	foreach(name ${fuzz_names})
		add_executable(fuzz_${name} EXCLUDE_FROM_ALL
			${CMAKE_SOURCE_DIR}/tests/fuzz/libfuzzer.c)
		target_compile_definitions(fuzz_${name} PRIVATE
			FUZZ_TARGET="${name}")
		target_link_libraries(fuzz_${name} perch_fuzz
			-fsanitize=fuzzer)
		add_dependencies(fuzz fuzz_${name})
	endforeach()
endif()

# The sanitizer runs of run/test.sh skip the label `long`: these tests take
# long, and the other tests cover the same memory accesses.
set_property(TEST unit_gen unit_wallet unit_raft_chaos unit_interlock
	APPEND PROPERTY LABELS long)
set_property(TEST unit_raft_exhaustive unit_bft_exhaustive source_planted
	APPEND PROPERTY LABELS long rest)
set_property(TEST source_tidy APPEND PROPERTY LABELS rest)
set_property(TEST source_tidy APPEND PROPERTY ENVIRONMENT PERCH_TIDY=all)
set_property(TEST unit_backup APPEND PROPERTY LABELS rest)
# Start the longest calculations early, so that none runs alone at the end.
set_tests_properties(unit_raft_exhaustive unit_bft_exhaustive unit_backup
	source_tidy PROPERTIES COST 50)
set_tests_properties(fuzz_replay source_format source_words PROPERTIES COST 40)

# Six tests with the label `rest` run at a time. One that keeps a core busy counts
# as two: beside many browsers, a cluster gets so little time that its requests
# time out. Two short tests in a browser must start early.
list(REMOVE_ITEM busy_tests system_desk_booking system_page)
set_tests_properties(${busy_tests} attack_airway_flood install_minimal
	source_planted source_tidy system_airway_groups system_airway_scans
	system_bench system_conformance_javascript system_demo system_gaps
	unit_bft_exhaustive unit_raft_exhaustive PROPERTIES PROCESSORS 2)

# run/test.sh arm64: the unit tests of the controller and of libperch, and of
# the encodings that must be the same on each processor.
add_custom_target(tests_on_arm64)
foreach(name ${programs_in_controller} ${programs_in_mavlink}
	${programs_in_client} base crypto example wire)
	add_dependencies(tests_on_arm64 unit_${name})
	set_property(TEST ${tests_in_${name}} APPEND PROPERTY LABELS arm64)
endforeach()

# A million expressions, and the sun, give the same answers in every build.
foreach(name expressions sun)
	add_executable(compilers_${name}
		${CMAKE_SOURCE_DIR}/tests/support/compilers/${name}.c)
	target_link_libraries(compilers_${name} perch_contract)
	add_test(NAME compilers_${name} COMMAND compilers_${name})
	set_tests_properties(compilers_${name} PROPERTIES LABELS "unit;arm64")
	add_dependencies(tests_on_arm64 compilers_${name})
endforeach()

# system_opening_hours compares this program's answers with OpenStreetMap's.
add_executable(open_minutes ${CMAKE_SOURCE_DIR}/tests/support/osm/open_minutes.c)
target_link_libraries(open_minutes perch_contract)

# system_manual_rules runs the timelines of the manual with this program.
add_executable(timeline ${CMAKE_SOURCE_DIR}/tests/support/timeline/timeline.c)
target_include_directories(timeline PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(timeline perch_contract perch_service Library::cmocka)
target_compile_options(timeline PRIVATE -Wno-deprecated-declarations)

# system_conformance runs libperch as this program.
add_executable(perch-booker ${CMAKE_SOURCE_DIR}/tests/support/booker/booker.c)
target_link_libraries(perch-booker perch_client)

# Lying programs for tests/attack: a service in which tests/attack/NAME.c
# replaces one function.
foreach(lie false_timetable:evaluator:timetable_write
	old_timetable:evaluator:execute_block censor:node:mempool_put
	mute:node:links_send
	boaster:node:status_encode short_list:node:replica_init)
	string(REPLACE ":" ";" lie ${lie})
	list(GET lie 0 name)
	list(GET lie 1 service)
	list(GET lie 2 function)
	add_executable(perch-${name} ${CMAKE_SOURCE_DIR}/tests/attack/${name}.c)
	target_link_libraries(perch-${name} perch_${service})
	target_link_options(perch-${name} PRIVATE -Wl,--wrap=${function})
endforeach()

# A later release, with a protocol version that only tests have.
add_library(perch_later OBJECT ${CMAKE_SOURCE_DIR}/tests/support/later/protocol.c)
target_link_libraries(perch_later PUBLIC perch_contract)
target_link_options(perch_later INTERFACE
	-Wl,--wrap=protocol_supported,--wrap=op_find,--wrap=op_apply)
target_link_libraries(unit_later_protocol perch_later)
add_executable(perch-later_node ${CMAKE_SOURCE_DIR}/services/node/main.c)
target_link_libraries(perch-later_node perch_later perch_node)
add_executable(perch-later_evaluator
	${CMAKE_SOURCE_DIR}/services/evaluator/main.c)
target_link_libraries(perch-later_evaluator perch_later perch_evaluator)

# Libraries that a test loads into the programs that it starts: a wrong wall
# clock, a disk that loses unsynced writes, and a disk that can be rolled back.
foreach(name shift unsynced rolled)
	add_library(perch-${name} SHARED
		${CMAKE_SOURCE_DIR}/tests/support/preload/${name}.c)
	set_target_properties(perch-${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY
		${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
endforeach()

# Valgrind cannot run a program with a sanitizer, or of another processor.
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT CMAKE_CROSSCOMPILING)
	add_test(NAME bench_policy COMMAND ${CMAKE_SOURCE_DIR}/tests/bench/policy.sh
		--check $<TARGET_FILE:perch-bench-policy>)
	set_tests_properties(bench_policy PROPERTIES LABELS "system;long" COST 40
		SKIP_RETURN_CODE 77)
endif()

# The target test_programs builds all that a system test may start: everything
# but the unit tests.
add_custom_target(test_programs)
get_directory_property(targets BUILDSYSTEM_TARGETS)
foreach(target ${targets})
	get_target_property(type ${target} TYPE)
	get_target_property(is_excluded ${target} EXCLUDE_FROM_ALL)
	if(type MATCHES "EXECUTABLE|SHARED_LIBRARY" AND NOT is_excluded AND
		NOT target MATCHES "^unit_")
		add_dependencies(test_programs ${target})
	endif()
endforeach()

# Release 1.0 built the programs of the tests in bin. Remove them from there.
file(GLOB stale ${PERCH_BIN}/unit_* ${PERCH_BIN}/fuzz_*)
foreach(target ${targets})
	get_target_property(folder ${target} RUNTIME_OUTPUT_DIRECTORY)
	if(folder STREQUAL CMAKE_RUNTIME_OUTPUT_DIRECTORY)
		list(APPEND stale ${PERCH_BIN}/${target} ${PERCH_BIN}/lib${target}.so)
	endif()
endforeach()
file(REMOVE ${stale})
