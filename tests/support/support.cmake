# Build the libraries and programs that tests share.

add_executable(meter ${TESTS}/support/meter/meter.c)

# perch_unit: the main() of the unit tests.
add_library(perch_unit STATIC ${TESTS}/unit/unit.c)
target_link_libraries(perch_unit PUBLIC perch_crypto PkgConfig::cmocka)
# cmocka 2 deprecates assert_in_range, but cmocka 1 has nothing else.
target_compile_options(perch_unit PUBLIC -Wno-deprecated-declarations)
add_dependencies(perch_unit meter)

# perch_support: code that several kinds of tests use.
file(GLOB support CONFIGURE_DEPENDS ${TESTS}/support/*.c)
add_library(perch_support STATIC ${support})
target_include_directories(perch_support PUBLIC ${TESTS})
target_link_libraries(perch_support PUBLIC perch_model perch_inet)
target_compile_definitions(perch_support PRIVATE
	PERCH_SOURCE="${PROJECT_SOURCE_DIR}")

# perch_net: a cluster of the engine `raft` in one process, for unit tests
# and traces.
file(GLOB net CONFIGURE_DEPENDS ${TESTS}/support/net/*.c)
add_library(perch_net STATIC ${net})
target_include_directories(perch_net PUBLIC ${TESTS})
target_link_libraries(perch_net PUBLIC perch_replica perch_model)
optimise(perch_support perch_net)

# perch_fake: nodes that answer as a test wants, for tests of libperch and the
# wallet.
file(GLOB fake CONFIGURE_DEPENDS ${TESTS}/support/fake/*.c)
add_library(perch_fake STATIC ${fake})
target_include_directories(perch_fake PUBLIC ${TESTS})
target_link_libraries(perch_fake PUBLIC perch_client)

if(HAS_EXTRAS)
	include(tests/support/extras/support.cmake)
endif()

# system_opening_hours compares this program's answers with OpenStreetMap's.
add_executable(open_minutes ${TESTS}/support/osm/open_minutes.c)
target_link_libraries(open_minutes perch_contract)

# system_manual_rules runs the timelines of the manual with this program.
add_executable(timeline ${TESTS}/support/timeline/timeline.c)
target_include_directories(timeline PRIVATE ${TESTS})
target_link_libraries(timeline perch_contract perch_service PkgConfig::cmocka)
target_compile_options(timeline PRIVATE -Wno-deprecated-declarations)

# system_conformance runs libperch as this program.
add_executable(perch-booker ${TESTS}/support/booker/booker.c)
target_link_libraries(perch-booker perch_calls)

# Lying programs for tests/attack: a service in which tests/attack/NAME.c
# replaces one function.
file(GLOB files CONFIGURE_DEPENDS ${TESTS}/attack/*.c)
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	marked_program(perch-${name} ${file})
endforeach()

# A later release, with a protocol version that only tests have.
add_library(perch_later OBJECT ${TESTS}/support/later/protocol.c)
target_link_libraries(perch_later PUBLIC perch_contract)
target_link_options(perch_later INTERFACE
	-Wl,--wrap=protocol_supported,--wrap=op_find,--wrap=op_apply)
add_executable(perch-later_node ${PROJECT_SOURCE_DIR}/services/node/main.c)
target_link_libraries(perch-later_node perch_later perch_node)
add_executable(perch-later_evaluator
	${PROJECT_SOURCE_DIR}/services/evaluator/main.c)
target_link_libraries(perch-later_evaluator perch_later perch_evaluator)

# Libraries that a test loads into the programs that it starts: a wrong wall
# clock, a disk that loses unsynced writes, and a disk that can be rolled back.
foreach(name shift unsynced rolled)
	add_library(perch-${name} SHARED
		${TESTS}/support/preload/${name}.c)
	set_target_properties(perch-${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY
		${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
endforeach()
