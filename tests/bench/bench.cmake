# Build the programs of run/bench.sh and run/compare.sh.

# Programs that measure the machine, or load a cluster.
set(files tests/bench/fill tests/bench/limits tests/bench/load tests/bench/subscribe run/compare/replay)
if(HAS_OPENSSL)
	list(APPEND files tests/bench/mining)
endif()
foreach(file ${files})
	get_filename_component(name ${file} NAME)
	add_executable(perch-${name} ${CMAKE_SOURCE_DIR}/${file}.c)
	target_link_libraries(perch-${name} perch_client perch_service)
	add_dependencies(programs perch-${name})
endforeach()
foreach(program perch-fill perch-load)
	target_sources(${program} PRIVATE
		${CMAKE_SOURCE_DIR}/tests/bench/one_context.c)
	target_link_options(${program} PRIVATE
		-Wl,--wrap=zmq_ctx_new,--wrap=zmq_ctx_term,--wrap=zmq_bind)
endforeach()

# A node's old blocks, for the benchmark of its start.
add_executable(perch-history ${CMAKE_SOURCE_DIR}/tests/bench/history.c
	${CMAKE_SOURCE_DIR}/tests/bench/writer.c)
target_link_libraries(perch-history perch_node)
add_dependencies(programs perch-history)

# The contract without a network: what a block costs, and a city's day.
add_executable(perch-bench-contract
	${CMAKE_SOURCE_DIR}/tests/bench/contract.c)
target_link_libraries(perch-bench-contract perch_service)
add_executable(perch-bench-policy ${CMAKE_SOURCE_DIR}/tests/bench/policy.c)
target_link_libraries(perch-bench-policy perch_service)
if(HAS_TESTS) # for perch_support
	add_executable(perch-bench-day
		${CMAKE_SOURCE_DIR}/tests/bench/day.c
		${CMAKE_SOURCE_DIR}/tests/bench/city.c
		${CMAKE_SOURCE_DIR}/tests/bench/city_write.c
		${CMAKE_SOURCE_DIR}/tests/bench/writer.c)
	target_link_libraries(perch-bench-day perch_support perch_node)
endif()
