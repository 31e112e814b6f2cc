# Turn a test's markers into a test of CTest. A test's file states them in
# comment lines such as "# test: ci needs=web". run/docs/internals/testing.md
# explains each marker.
set(LEVELS short ci all)
set(GROUPS sanitized threads arm64)
set(known_markers ${LEVELS} ${GROUPS} busy leaks no_sanitizer optimised "version_[123]"
	"seconds=[0-9]+" "(needs|after|guards|sources|links)=.+")
list(JOIN known_markers | known_markers)

# The target for_LABEL builds the programs of the tests with that label.
foreach(label ${LEVELS} ${GROUPS})
	add_custom_target(for_${label})
endforeach()

# For run/test.sh: each line has a test, and the paths that it guards.
set(GUARDS ${PROJECT_BINARY_DIR}/guards.txt)
file(WRITE ${GUARDS} "")

# Set OUT to the markers of a file. A test always guards its own file.
function(read_markers out file)
	file(STRINGS ${file} lines REGEX "^(#|//|/[*]) test: ")
	if(lines)
		set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
	endif()
	list(TRANSFORM lines REPLACE "^[^ ]* test: | [*]/$" "")
	string(REPLACE " " ";" markers "${lines}")
	file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${file})
	set(${out} ${markers} guards=${path} PARENT_SCOPE)
endfunction()

# marker_values(KEY MARKER...): set KEY to the values of all markers KEY=A,B.
function(marker_values key)
	list(FILTER ARGN INCLUDE REGEX "^${key}=")
	list(TRANSFORM ARGN REPLACE "^${key}=" "")
	string(REPLACE "," ";" values "${ARGN}")
	set(${key} "${values}" PARENT_SCOPE)
endfunction()

# Set `level` to the last level among a test's markers. Refuse wrong markers.
function(check_markers name)
	set(level "")
	set(help "see run/docs/internals/testing.md#markers")
	foreach(marker ${ARGN})
		if(marker IN_LIST LEVELS)
			set(level ${marker})
		elseif(NOT marker MATCHES "^(${known_markers})$")
			message(FATAL_ERROR "${name}: unknown marker ${marker}; ${help}")
		endif()
	endforeach()
	if(NOT level)
		message(FATAL_ERROR "${name} has no level. Add a line such as "
			"\"# test: ci\" to its file; ${help}")
	endif()

	marker_values(guards ${ARGN})
	if(NOT HAS_EXTRAS)
		list(FILTER guards EXCLUDE REGEX "^services/extras")
	endif()
	foreach(path ${guards})
		if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${path})
			message(FATAL_ERROR "${name} guards ${path}, which does not exist")
		endif()
	endforeach()
	set(level ${level} PARENT_SCOPE)
endfunction()

# Set `left_out` to the options that a test needs, but that are off.
function(find_left_out name)
	marker_values(needs ${ARGN})
	string(TOUPPER "${needs}" parts)
	set(left_out "")
	foreach(part ${parts})
		if(NOT part MATCHES "^(EXTRAS|WEB|MQTT|AIRWAY|QR|ETCD|OPENSSL)$")
			message(FATAL_ERROR "${name} needs PERCH_${part}, which is no "
				"optional part of the build")
		elseif(NOT HAS_${part})
			list(APPEND left_out PERCH_${part})
		endif()
	endforeach()
	list(JOIN left_out ", " left_out)
	set(left_out "${left_out}" PARENT_SCOPE)
endfunction()

# Tell CTest when to start a test, and beside how many others.
function(schedule name)
	marker_values(seconds ${ARGN})
	marker_values(after ${ARGN})
	if(seconds)
		list(GET seconds -1 cost)
		set_tests_properties(${name} PROPERTIES COST ${cost})
	endif()
	if("busy" IN_LIST ARGN)
		set_tests_properties(${name} PROPERTIES PROCESSORS 2)
	endif()
	set_tests_properties(${name} PROPERTIES FIXTURES_SETUP ${name}
		FIXTURES_REQUIRED "${after}")
endfunction()

# Add a test to GUARDS if CI does not run all of it: it has the level `all`, or
# its file has a lower level and guards more than itself.
function(list_guards name level)
	marker_values(guards ${ARGN})
	list(LENGTH guards count)
	if(level STREQUAL "all" OR (count GREATER 1 AND NOT "all" IN_LIST ARGN))
		string(JOIN " " line ${name} ${guards})
		file(APPEND ${GUARDS} "${line}\n")
	endif()
endfunction()

# marked_test(KIND_NAME MARKERS ... COMMAND ... [BUILDS ...] [ENVIRONMENT ...]):
# add a test. The command may begin with a target. BUILDS names the other
# targets that it runs. Its labels are KIND, its level and its groups.
function(marked_test name)
	cmake_parse_arguments(PARSE_ARGV 1 the "" ""
		"MARKERS;COMMAND;BUILDS;ENVIRONMENT")
	if("manual" IN_LIST the_MARKERS OR ("no_sanitizer" IN_LIST the_MARKERS AND
		CMAKE_BUILD_TYPE MATCHES "san$"))
		return()
	endif()
	check_markers(${name} ${the_MARKERS})
	find_left_out(${name} ${the_MARKERS})

	list(POP_FRONT the_COMMAND program)
	if(left_out)
		if(TARGET ${program})
			set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON)
		endif()
		set(program sh)
		set(the_COMMAND -c "echo skipped: this build lacks ${left_out} && exit 77")
	elseif(TARGET ${program})
		list(APPEND the_BUILDS ${program})
		set(program ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:${program}>)
	endif()
	add_test(NAME ${name} COMMAND meter ${program} ${the_COMMAND})

	set(labels ${level})
	foreach(group ${GROUPS})
		if(group IN_LIST the_MARKERS)
			list(APPEND labels ${group})
		endif()
	endforeach()
	foreach(label ${labels})
		add_dependencies(for_${label} meter ${the_BUILDS})
	endforeach()

	# CI does not repeat a larger test without the sanitizers.
	if(level STREQUAL "ci" AND "sanitized" IN_LIST labels AND
		NOT "no_sanitizer" IN_LIST the_MARKERS)
		list(APPEND labels once)
	endif()
	list_guards(${name} ${level} ${the_MARKERS})

	string(REGEX MATCH "^[a-z]+" kind ${name})
	# No test may read the wallet settings of the user who runs it.
	list(PREPEND the_ENVIRONMENT PERCH_CONFIG=/dev/null)
	set_tests_properties(${name} PROPERTIES LABELS "${kind};${labels}"
		SKIP_RETURN_CODE 77 ENVIRONMENT "${the_ENVIRONMENT}")
	schedule(${name} ${the_MARKERS})
endfunction()

# Apply the markers of a C file that say how its program is built. The linker
# replaces each function NAME for which the file has __wrap_NAME, or a macro such as
# WRAP(TYPE, NAME, ...).
function(marked_program target file)
	add_executable(${target} ${file})
	read_markers(markers ${file})
	marker_values(sources ${markers})
	foreach(path ${sources})
		set(files ${PROJECT_SOURCE_DIR}/tests/${path})
		if(IS_DIRECTORY ${files})
			file(GLOB files CONFIGURE_DEPENDS ${files}/*.c)
		endif()
		target_sources(${target} PRIVATE ${files})
	endforeach()
	marker_values(links ${markers})
	target_link_libraries(${target} ${links})
	if("optimised" IN_LIST markers)
		optimise(${target})
	endif()

	file(READ ${file} text)
	set(prefix "(__wrap_|\nWRAP[A-Z_]*[(][^,]*,[ \t\n]*)")
	string(REGEX MATCHALL "${prefix}[a-z0-9_]+" wrapped "${text}")
	if(wrapped)
		set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
		list(TRANSFORM wrapped REPLACE "^${prefix}" "-Wl,--wrap=")
		target_link_options(${target} PRIVATE ${wrapped})
		target_compile_options(${target} PRIVATE -Wno-unused-parameter)
	endif()

	# A test's public function replaces that of a library. A unit can draw the
	# library's file into the program all the same, so let the first one win.
	if(HAS_UNITS AND text MATCHES "\n(void|bool|enum|struct|const|size_t)[^\n(=]*[(]")
		target_link_options(${target} PRIVATE -Wl,--allow-multiple-definition)
	endif()
endfunction()
