# Build the fuzz targets. fuzz_replay runs them on recorded inputs. With PERCH_FUZZ
# and clang, libFuzzer runs them.
file(GLOB sources CONFIGURE_DEPENDS ${TESTS}/fuzz/*.c)
list(FILTER sources EXCLUDE REGEX "/(replay|libfuzzer)[.]c$")
add_library(perch_fuzz STATIC EXCLUDE_FROM_ALL ${sources})
optimise(perch_fuzz)
target_link_libraries(perch_fuzz PUBLIC perch_support perch_controller perch_node
	perch_wallet perch_binding)
target_compile_definitions(perch_fuzz PUBLIC
	PERCH_SOURCE="${PROJECT_SOURCE_DIR}")

set(lists ${TESTS}/fuzz/targets.c)
set(names "fuzz_core[]")
if(HAS_WEB AND HAS_AIRWAY)
	file(GLOB sources CONFIGURE_DEPENDS ${TESTS}/fuzz/extras/*.c)
	target_sources(perch_fuzz PRIVATE ${sources} ${EXTRAS}/lab/link.c
		${EXTRAS}/check/lines.c ${EXTRAS}/check/plan_case.c
		${EXTRAS}/check/wait_case.c)
	# These files belong to the product.
	target_compile_options(perch_fuzz PRIVATE "$<$<CONFIG:Asan>:-fsanitize=undefined>")
	target_link_libraries(perch_fuzz PUBLIC perch_memory_broker perch_airway
		perch_web perch_pilot)
	list(APPEND lists ${TESTS}/fuzz/extras/targets.c)
	list(APPEND names "fuzz_extras[]")
endif()
perch_plug_ins(perch_fuzz fuzz_lists fuzz_target tests/fuzz/targets.h ${names})

marked_program(fuzz_replay ${TESTS}/fuzz/replay.c)
read_markers(markers ${TESTS}/fuzz/replay.c)
marked_test(fuzz_replay MARKERS ${markers} COMMAND fuzz_replay)
marked_test(fuzz_replay_more MARKERS ${markers} all guards=schemas,tests/fuzz
	COMMAND fuzz_replay 300 2)

if(PERCH_FUZZ)
	# The rows of the lists of targets, and the rules of the schemas.
	set(row "^\t{\"([a-z0-9_]+)\", fuzz_.*")
	set(fuzz_names "")
	foreach(file ${lists})
		file(STRINGS ${file} rows REGEX "${row}")
		list(APPEND fuzz_names ${rows})
	endforeach()
	list(TRANSFORM fuzz_names REPLACE "${row}" "\\1")
	foreach(file ${CDDL})
		file(STRINGS ${file} rules REGEX "^[a-z_0-9]+ = \\[")
		string(REPLACE " = [" "" rules "${rules}")
		list(APPEND fuzz_names ${rules})
	endforeach()
	add_custom_target(fuzz)
	foreach(name ${fuzz_names})
		add_executable(fuzz_${name} EXCLUDE_FROM_ALL
			${TESTS}/fuzz/libfuzzer.c)
		target_compile_definitions(fuzz_${name} PRIVATE
			FUZZ_TARGET="${name}")
		target_link_libraries(fuzz_${name} perch_fuzz
			-fsanitize=fuzzer)
		add_dependencies(fuzz fuzz_${name})
	endforeach()
endif()
