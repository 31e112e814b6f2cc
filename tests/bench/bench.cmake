# Build the programs of run/bench.sh and run/compare.sh: the target `bench`.
add_custom_target(bench)
add_dependencies(bench programs)

# bench_program(NAME LIBRARIES SOURCE...): build perch-NAME.
function(bench_program name libraries)
	list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_LIST_DIR}/)
	add_executable(perch-${name} ${ARGN})
	target_link_libraries(perch-${name} ${libraries} perch_service)
	add_dependencies(bench perch-${name})
endfunction()

# Programs that load a cluster.
bench_program(replay perch_client ../../run/compare/replay.c)
foreach(name fill load)
	bench_program(${name} perch_client ${name}.c one_context.c)
	target_link_options(perch-${name} PRIVATE
		-Wl,--wrap=zmq_ctx_new,--wrap=zmq_ctx_term,--wrap=zmq_bind)
endforeach()

# A library that puts a controller behind a slow link.
add_library(perch-via SHARED ${CMAKE_CURRENT_LIST_DIR}/via.c)
set_target_properties(perch-via PROPERTIES LIBRARY_OUTPUT_DIRECTORY
	${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_dependencies(bench perch-via)

# A node's old blocks, for the sweep and the benchmark of its start.
bench_program(history perch_node history.c writer.c)

# The contract without a network: what a block costs.
bench_program(bench-contract perch_contract contract.c)
