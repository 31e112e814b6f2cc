# Find the tests by the names of their files, and build them. Each test states its
# level and its needs in its own file: see markers.cmake.
set(TESTS ${CMAKE_CURRENT_LIST_DIR})
set(PERCH_VECTORS ${PROJECT_SOURCE_DIR}/../shared/vectors CACHE PATH
	"published test vectors; tests that need them are skipped without")
include(tests/markers.cmake)
if(HAS_EXTRAS)
	include(tests/sim/tests.cmake)
endif()
include(tests/bench/bench.cmake)

# Most tests take longer to compile than to run, so their own code is not
# optimised. optimise(TARGET...) is for those that calculate much.
set(is_quick "$<NOT:$<BOOL:$<TARGET_PROPERTY:IS_OPTIMISED>>>")
add_compile_options("$<${is_quick}:-O0;-U_FORTIFY_SOURCE>")
# Without optimisation, gcc knows too little about values for these warnings.
add_compile_options("$<$<AND:${is_quick},$<C_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized;-Wno-format-truncation>")
function(optimise)
	set_target_properties(${ARGN} PROPERTIES IS_OPTIMISED ON)
endfunction()

# Hashing a program for its build id takes an eighth of the linker's time.
add_link_options(-Wl,--build-id=none)

# The sanitizers are there for the product.
add_compile_options("$<$<CONFIG:Asan>:-fno-sanitize=undefined>")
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
execute_process(COMMAND ${PROJECT_SOURCE_DIR}/run/python.sh ERROR_QUIET
	OUTPUT_VARIABLE DEBIAN_PYTHON OUTPUT_STRIP_TRAILING_WHITESPACE)
if(NOT DEBIAN_PYTHON)
	set(DEBIAN_PYTHON ${Python3_EXECUTABLE})
endif()

include(tests/support/support.cmake)
include(tests/corpus/corpus.cmake)
include(tests/fuzz/fuzz.cmake)

# Set `files` to the files that match. The tests of services/extras are in the
# folders named "extras", and exist only in a build that has the extras.
function(find_tests)
	file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${TESTS} ${ARGN})
	if(NOT HAS_EXTRAS)
		list(FILTER files EXCLUDE REGEX "/extras/")
	endif()
	list(TRANSFORM files PREPEND ${TESTS}/)
	return(PROPAGATE files)
endfunction()

# ---- unit tests ----
# Each tests/unit/FOLDER/NAME.c is the cmocka program unit_NAME. It tests
# shared/FOLDER or services/FOLDER, and links the library of that folder. If a
# test defines a function of that library, the linker uses the test's.
function(unit_program name file)
	file(RELATIVE_PATH path ${TESTS}/unit ${file})
	cmake_path(GET path PARENT_PATH path)
	if(NOT IS_DIRECTORY ${PROJECT_SOURCE_DIR}/shared/${path} AND
		NOT IS_DIRECTORY ${PROJECT_SOURCE_DIR}/services/${path})
		message(FATAL_ERROR "Move ${file} to tests/unit/FOLDER/, where FOLDER "
			"is the folder of shared/ or services/ that it tests.")
	endif()

	marked_program(${name} ${file})
	target_link_libraries(${name} perch_unit perch_fake perch_client
		perch_service perch_support perch_net)
	target_compile_definitions(${name} PRIVATE
		PERCH_VECTORS="${PERCH_VECTORS}"
		PERCH_SOURCE="${PROJECT_SOURCE_DIR}"
		PERCH_BIN="${PERCH_BIN}")

	if(name STREQUAL "unit_zpl")
		target_link_libraries(${name} PkgConfig::CZMQ)
	endif()

	string(REPLACE "/" ";" folders ${path})
	foreach(folder ${folders})
		if(TARGET perch_${folder})
			target_link_libraries(${name} perch_${folder})
		endif()
		# The tests of a service may run its program.
		if(TARGET perch-${folder})
			add_dependencies(${name} perch-${folder})
		endif()
	endforeach()
endfunction()

# Debian's libzmq, LevelDB and czmq are not instrumented for the thread sanitizer.
set(TSAN TSAN_OPTIONS=ignore_noninstrumented_modules=1)

find_tests(${TESTS}/unit/*.c)
# Leave out main(), and the tests of single operations, which others link.
list(FILTER files EXCLUDE REGEX "/tests/unit/(contract/ops/)?[^/]*$")
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	set(name unit_${name})
	unit_program(${name} ${file})
	read_markers(markers ${file})
	marked_test(${name} MARKERS ${markers} COMMAND ${name} ENVIRONMENT ${TSAN})

	foreach(version 1 2 3)
		if("version_${version}" IN_LIST markers)
			marked_test(${name}_version_${version}
				MARKERS ${markers} no_sanitizer all guards=shared/contract
				COMMAND ${name}
				ENVIRONMENT PERCH_PROTOCOL=${version})
		endif()
	endforeach()

	file(STRINGS ${file} parts REGEX "^TEST_APART[(]")
	foreach(part ${parts})
		string(REGEX MATCH "[(](.*)[)]( /[*] test: ([a-z]+))?" part ${part})
		set(part ${CMAKE_MATCH_1})
		marked_test(${name}_${part} MARKERS ${markers} ${CMAKE_MATCH_3}
			COMMAND ${name} ${part} ENVIRONMENT ${TSAN})
	endforeach()
endforeach()

find_program(NODE node)
find_tests(${TESTS}/unit/*.mjs)
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	read_markers(markers ${file})
	if(NODE)
		marked_test(unit_${name} MARKERS ${markers} COMMAND ${NODE} ${file})
	endif()
endforeach()

# These give the same answers in every build.
file(GLOB files CONFIGURE_DEPENDS ${TESTS}/support/compilers/*.c)
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	marked_program(compilers_${name} ${file})
	read_markers(markers ${file})
	marked_test(compilers_${name} MARKERS ${markers} COMMAND compilers_${name})
endforeach()

# ---- traces ----
# Each tests/trace/NAME.txt is replayed, and must give the output that it contains.
marked_program(trace ${TESTS}/trace/main.c)
read_markers(markers ${TESTS}/trace/main.c)
file(GLOB files CONFIGURE_DEPENDS ${TESTS}/trace/*.txt)
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	marked_test(trace_${name} MARKERS ${markers} COMMAND trace ${file})
endforeach()

# ---- checks of the source code ----
file(GLOB files CONFIGURE_DEPENDS ${TESTS}/source/*.py)
foreach(file ${files})
	get_filename_component(name ${file} NAME_WE)
	read_markers(markers ${file})
	if(PERCH_QUICK AND name MATCHES "^(calls|guest|purity|tidy)$")
		marked_test(source_${name} MARKERS ${markers} COMMAND sh -c
			"echo skipped: a quick build has no object for each file && exit 77")
		continue()
	endif()
	marked_test(source_${name} MARKERS ${markers} BUILDS test_programs
		COMMAND ${DEBIAN_PYTHON} ${file}
		ENVIRONMENT PERCH_BUILD=${PROJECT_BINARY_DIR}
			PERCH_BUILD_TYPE=${CMAKE_BUILD_TYPE} PERCH_TIDY=all)
endforeach()

# ---- tests with real processes ----
# pytest prints at once, so that a test that hangs leaves its output. It keeps
# all compiled modules in the build folder. If it could not write them, each
# test would compile pytest and the standard library again.
set(PYTEST env -u PYTHONDONTWRITEBYTECODE PYTEST_DISABLE_PLUGIN_AUTOLOAD=1
	${DEBIAN_PYTHON} -Xpycache_prefix=${PROJECT_BINARY_DIR}/pycache
	-m pytest --ctest --capture=no --verbose --no-header)

# Their processes wait for each other much of the time, so they start before the
# unit tests. A search for leaks at the end of each program would double their time.
function(process_test name markers)
	set(finds_leaks 0)
	if("leaks" IN_LIST markers)
		set(finds_leaks 1)
	endif()
	marked_test(${name} MARKERS seconds=20 ${markers} BUILDS test_programs
		COMMAND ${ARGN}
		ENVIRONMENT PERCH_BIN=${PERCH_BIN} PERCH_BUILD_TYPE=${CMAKE_BUILD_TYPE}
			PERCH_HAS_EXTRAS=$<BOOL:${HAS_EXTRAS}>
			PERCH_PYCACHE=${PROJECT_BINARY_DIR}/pycache
			ASAN_OPTIONS=detect_leaks=${finds_leaks} ${TSAN}:halt_on_error=1)
endfunction()

# A function test_PART with pytest's marker `separate` becomes NAME_PART, and the
# others are NAME. The argument of `separate` has more markers for that part.
function(add_pytests name markers file)
	file(READ ${file} text)
	set(separate "mark[.]separate[^\n]*(\n[@ )][^\n]*)*")
	if(text MATCHES "\npytestmark = pytest[.]mark[.]separate\n")
		set(separate "(${separate})?")
	else()
		process_test(${name} "${markers}" ${PYTEST} -m "not separate" ${file})
	endif()

	string(REPLACE ";" "" text "${text}")
	string(REGEX MATCHALL "${separate}\ndef test_[a-z0-9_]+" parts "${text}")
	foreach(part ${parts})
		set(more "")
		if(part MATCHES "^mark[.]separate[(][ \n]*\"([^\"]*)")
			string(REPLACE " " ";" more "${CMAKE_MATCH_1}")
		endif()
		string(REGEX REPLACE ".*\ndef test_" "" part "${part}")
		process_test(${name}_${part} "${markers};${more}"
			${PYTEST} ${file}::test_${part})
	endforeach()
endfunction()

# A shell script gets the build's folder, its compiler and its flags.
string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
set(flags "${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${type}} $<$<BOOL:${PERCH_WERROR}>:-Werror>")
foreach(kind system attack install)
	find_tests(${TESTS}/${kind}/test_*.py)
	file(GLOB scripts CONFIGURE_DEPENDS ${TESTS}/${kind}/*.sh)
	foreach(file ${files} ${scripts})
		get_filename_component(name ${file} NAME_WE)
		string(REGEX REPLACE "^test_" "" name ${name})
		read_markers(markers ${file})
		if(file MATCHES "[.]py$")
			add_pytests(${kind}_${name} "${markers}" ${file})
		else()
			process_test(${kind}_${name} "${markers}"
				${file} ${PROJECT_BINARY_DIR} ${CMAKE_C_COMPILER} "${flags}")
		endif()
	endforeach()
endforeach()

# The target test_programs builds all that a system test may start: everything
# but the tests in C.
add_custom_target(test_programs)
get_directory_property(targets BUILDSYSTEM_TARGETS)
foreach(target ${targets})
	get_target_property(type ${target} TYPE)
	get_target_property(is_excluded ${target} EXCLUDE_FROM_ALL)
	if(type MATCHES "EXECUTABLE|SHARED_LIBRARY" AND NOT is_excluded AND
		NOT target MATCHES "^(unit|fuzz|compilers)_")
		add_dependencies(test_programs ${target})
	endif()
endforeach()
