# Choose the options of the compiler and the linker.
include(CheckCCompilerFlag)
include(CheckCSourceCompiles)
include(CheckPIESupported)
set(CMAKE_REQUIRED_QUIET ON)

if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16 OR
	CMAKE_C_COMPILER_ID STREQUAL "Clang" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22)
	message(FATAL_ERROR " Perch needs GCC 16 or Clang 22, or a later version, but "
		"${CMAKE_C_COMPILER} has version ${CMAKE_C_COMPILER_VERSION}. Name a "
		"newer compiler in the variable CC, and delete the build folder.")
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON)
add_compile_definitions(_GNU_SOURCE
	PERCH_RELEASE="${PROJECT_VERSION}${PERCH_CANDIDATE}")

# Set OUT if this condition of the preprocessor holds with the present flags.
function(perch_holds out condition)
	unset(${out} CACHE)
	set(CMAKE_TRY_COMPILE_CONFIGURATION ${CMAKE_BUILD_TYPE})
	set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
	check_c_source_compiles("#include <features.h>\n#if !(${condition})\n#error\n#endif
		int holds;" ${out})
endfunction()

perch_holds(PERCH_HAS_GLIBC "__GLIBC__ * 100 + __GLIBC_MINOR__ >= 234")
if(NOT PERCH_HAS_GLIBC)
	message(FATAL_ERROR " Perch needs Linux with glibc 2.34 or later. On "
		"another system, use the container: run/docs/operating/containers.md")
endif()

# ---- warnings ----
# A later compiler warns of new things, and that must not stop a user's build.
string(REGEX MATCH "^(Dev|Asan|Tsan|Coverage)$" for_developers "${CMAKE_BUILD_TYPE}")
if(for_developers)
	set(for_developers ON)
endif()
option(PERCH_WERROR "a warning of the compiler is an error" ${for_developers})
set(CMAKE_COMPILE_WARNING_AS_ERROR ${PERCH_WERROR})
# Tables leave out members that are zero.
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers -Wpedantic
	-Wshadow -Wconversion -Wswitch-enum)
# Perch's constants are enums, also those in a calculation with doubles.
add_compile_options($<$<C_COMPILER_ID:Clang>:-Wno-enum-float-conversion>)

# ---- code ----
set(CMAKE_C_FLAGS_DEV "-Og -g")
set(CMAKE_C_FLAGS_ASAN "-O1 -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer")
set(CMAKE_C_FLAGS_TSAN "-O1 -fsanitize=thread -fno-omit-frame-pointer")
# Threads share the counters.
set(CMAKE_C_FLAGS_COVERAGE "-Og -fprofile-arcs -ftest-coverage -fprofile-update=atomic")

# The demo and the short run compile in units, with -O1. The file QUICK tells
# the scripts that this build is not for packages or benchmarks.
option(PERCH_QUICK "compile in less time, for slightly slower programs" OFF)
if(PERCH_QUICK)
	set(optimisation -O1)
	file(TOUCH ${PROJECT_BINARY_DIR}/QUICK)
	install(CODE [[message(WARNING "This is a quick build, with -O1. For "
		"production, run `run/build.sh package` and install again.")]]
		ALL_COMPONENTS)
else()
	set(optimisation -O2)
	file(REMOVE ${PROJECT_BINARY_DIR}/QUICK)
endif()

# A backtrace needs line numbers only.
set(defaults "-g1 -fstack-protector-strong")
# Each kind of processor has its own guard against forged jumps and returns.
set(guard_x86_64 -fcf-protection)
set(guard_aarch64 -mbranch-protection=standard)
check_c_compiler_flag("${guard_${CMAKE_SYSTEM_PROCESSOR}}" PERCH_HAS_GUARD)
if(PERCH_HAS_GUARD)
	string(APPEND defaults " ${guard_${CMAKE_SYSTEM_PROCESSOR}}")
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND
	CMAKE_C_FLAGS_RELEASE STREQUAL "-O3 -DNDEBUG") # CMake's own default
	set(CMAKE_C_FLAGS_RELEASE "")
	string(APPEND defaults " ${optimisation}")
endif()
# The user's CFLAGS come later, so they win.
set(CMAKE_C_FLAGS "${defaults} ${CMAKE_C_FLAGS}")

# Ubuntu's compiler has a level of its own.
if(NOT for_developers AND NOT CMAKE_C_FLAGS MATCHES "_FORTIFY_SOURCE")
	perch_holds(PERCH_CAN_FORTIFY "defined __OPTIMIZE__ && !defined _FORTIFY_SOURCE")
	add_compile_definitions($<$<BOOL:${PERCH_CAN_FORTIFY}>:_FORTIFY_SOURCE=2>)
endif()

option(PERCH_FUZZ "build the fuzz targets with libFuzzer (clang)" OFF)
if(PERCH_FUZZ)
	add_compile_options(-O1 -fno-omit-frame-pointer
		-fsanitize=fuzzer-no-link,address,undefined
		-fno-sanitize-recover=all)
	add_link_options(-fsanitize=address,undefined)
endif()

# ---- linking ----
check_pie_supported()
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
# A program loads only the libraries that it calls, which shortens its start.
add_link_options(-Wl,-z,relro,-z,now,--as-needed)
