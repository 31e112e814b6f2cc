# Build the libraries that the tests of the extras share.
add_dependencies(perch-sim meter) # ctest works after run/sim.sh

# The demo's docks and ports, with a broker in memory.
add_library(perch_memory_broker OBJECT EXCLUDE_FROM_ALL
	${TESTS}/support/extras/broker/memory_broker.c)
target_include_directories(perch_memory_broker PUBLIC ${TESTS})
target_link_libraries(perch_memory_broker PUBLIC perch_ports)

# perch_simulator: the simulator without its main().
add_library(perch_simulator INTERFACE)
target_sources(perch_simulator INTERFACE
	$<FILTER:$<TARGET_OBJECTS:perch-sim>,EXCLUDE,/sim/main[.]c>)
target_link_libraries(perch_simulator INTERFACE perch_node perch_controller
	perch_pilot perch_model m)
get_target_property(options perch-sim LINK_OPTIONS)
target_link_options(perch_simulator INTERFACE ${options})
