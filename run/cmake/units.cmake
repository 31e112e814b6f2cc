# Compile the files of each library and program in a few units. units.py chooses
# them whenever CMake runs. The tests' own files stay single.
#
# The address sanitizer's build has units too, so CI compiles both forms. Single
# files show a missing #include, which another file of a unit would supply.
if(NOT PERCH_QUICK AND NOT CMAKE_BUILD_TYPE STREQUAL "Asan")
	return()
endif()
set(HAS_UNITS ON)

# The compiler prints this text after "In file included from".
set(hint "<a unit of several files: see run/docs/internals/testing.md#builds>")

set(lists "")
get_directory_property(targets BUILDSYSTEM_TARGETS)
foreach(target ${targets})
	get_target_property(sources ${target} SOURCES)
	list(FILTER sources INCLUDE REGEX "/(shared|services|tests/sim)/.*[.]c$")
	list(FILTER sources EXCLUDE REGEX "/gen/(gen/)?[^/]*$")
	if(sources)
		set_target_properties(${target} PROPERTIES UNITY_BUILD ON
			UNITY_BUILD_MODE GROUP
			UNITY_BUILD_CODE_BEFORE_INCLUDE "#line 1 \"${hint}\"")
		# A local variable may have the name of another file's constant.
		target_compile_options(${target} PRIVATE -Wno-shadow)
		list(JOIN sources "|" sources)
		list(APPEND lists "${sources}")
	endif()
endforeach()

set(script ${CMAKE_CURRENT_LIST_DIR}/units.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
execute_process(COMMAND ${Python3_EXECUTABLE} -IS ${script} ${lists}
	OUTPUT_VARIABLE units OUTPUT_STRIP_TRAILING_WHITESPACE
	COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" units "${units}")
foreach(unit ${units})
	# A unit has the name of its first file, like commands_abort.
	string(REPLACE "|" ";" sources "${unit}")
	list(GET sources 0 first)
	string(REGEX REPLACE ".*/([^/]*)/([^/]*)[.]c$" "\\1_\\2" name "${first}")
	set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
endforeach()
