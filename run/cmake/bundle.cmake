# Build libperch, and put it into a folder that works on a machine without its
# libraries. The packages for Python and JavaScript contain such a folder.
#
#   cmake -DINTO=FOLDER [-DNODE_INCLUDE_DIR=HEADERS] -P run/cmake/bundle.cmake
#
#   FOLDER/libperch.so        the library
#   FOLDER/perch.node         its addon for Node.js, if you give these headers
#   FOLDER/libNAME-HASH.so.N  each library that it loads, except the runtime
#                             libraries of C and C++
#   FOLDER/licences           the licences of Perch and of these libraries
#
# The dynamic loader loads a name only once in a process. With the hash in their
# names, these copies neither replace those of another package, such as pyzmq,
# nor are replaced by them.
#
# If the environment variable PERCH_BUILD names a build folder, nothing is
# compiled: the script takes the files of that build as they are.
cmake_minimum_required(VERSION 4.4)
cmake_path(SET SOURCE NORMALIZE "${CMAKE_CURRENT_LIST_DIR}/../..")
include(${CMAKE_CURRENT_LIST_DIR}/bundle/licences.cmake)

# Every Linux with glibc has these, and a process must have only one of each.
set(SYSTEM_LIBRARIES "^ld(-linux|64)" "^lib(c|m|dl|rt|pthread|resolv|gcc_s|stdc[+][+])[.]so")

# require(PROGRAM:DEBIAN_PACKAGE...): stop unless all these programs are there.
function(require)
	foreach(need ${ARGN})
		string(REGEX MATCH "(.*):(.*)" need ${need})
		unset(found)
		find_program(found ${CMAKE_MATCH_1} NO_CACHE)
		if(NOT found)
			list(APPEND lack "${CMAKE_MATCH_1} (Debian: ${CMAKE_MATCH_2})")
		endif()
	endforeach()
	if(lack)
		list(JOIN lack ", " lack)
		message(FATAL_ERROR " Packaging libperch needs ${lack}.\n Install what is missing.")
	endif()
endfunction()

function(run)
	execute_process(COMMAND ${ARGN} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

# Copy the files of PRODUCTS from a build folder.
function(copy_products build)
	foreach(name ${PRODUCTS})
		if(NOT EXISTS ${build}/${name})
			message(FATAL_ERROR " There is no ${build}/${name}. Build it, or unset PERCH_BUILD.")
		endif()
		file(COPY_FILE ${build}/${name} ${INTO}/${name})
	endforeach()
endfunction()

# Build the files of PRODUCTS in a temporary folder, and copy them.
function(build_products)
	execute_process(COMMAND mktemp -d -t perch-bundle-XXXXXX OUTPUT_VARIABLE build
		OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
	execute_process(COMMAND ${CMAKE_COMMAND} -S ${SOURCE}/run/cmake/bundle -B ${build}
		-G Ninja -DCMAKE_BUILD_TYPE=Release --log-level=NOTICE ${OPTIONS}
		RESULT_VARIABLE failed)
	if(NOT failed)
		execute_process(COMMAND ${CMAKE_COMMAND} --build ${build} --target ${GOAL}
			RESULT_VARIABLE failed)
	endif()
	if(NOT failed)
		copy_products(${build}/perch)
	endif()

	file(REMOVE_RECURSE ${build})
	if(failed)
		message(FATAL_ERROR " Building libperch failed: see the error above.")
	endif()
endfunction()

# Copy these libraries beside libperch.so, and make all of them load the copies.
function(bundle_libraries)
	execute_process(COMMAND patchelf --print-soname ${INTO}/libperch.so
		OUTPUT_VARIABLE soname OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
	set(replacements --replace-needed ${soname} libperch.so)
	set(names ${PRODUCTS})
	foreach(library ${ARGN})
		cmake_path(GET library FILENAME name)
		file(SHA256 ${library} hash)
		string(SUBSTRING ${hash} 0 8 hash)
		string(REPLACE ".so" "-${hash}.so" unique ${name})
		file(COPY_FILE ${library} ${INTO}/${unique})
		list(APPEND names ${unique})
		list(APPEND replacements --replace-needed ${name} ${unique})
	endforeach()

	# LD_LIBRARY_PATH has no priority over an RPATH, unlike over a RUNPATH.
	foreach(name ${names})
		file(CHMOD ${INTO}/${name} PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
		run(patchelf --set-soname ${name} ${INTO}/${name})
		run(patchelf ${replacements} ${INTO}/${name})
		run(patchelf --force-rpath --set-rpath $ORIGIN ${INTO}/${name})
	endforeach()
endfunction()

if(NOT INTO)
	message(FATAL_ERROR " usage: cmake -DINTO=FOLDER -P run/cmake/bundle.cmake")
endif()
cmake_path(ABSOLUTE_PATH INTO NORMALIZE)
if(NODE_INCLUDE_DIR)
	set(PRODUCTS libperch.so perch.node)
	set(GOAL perch_addon)
	set(OPTIONS -DNODE_INCLUDE_DIR=${NODE_INCLUDE_DIR})
else()
	set(PRODUCTS libperch.so)
	set(GOAL perch)
endif()

file(MAKE_DIRECTORY ${INTO})
file(GLOB earlier ${INTO}/lib*-????????.so*)
file(REMOVE ${INTO}/libperch.so ${earlier})

set(tools patchelf:patchelf objdump:binutils)
if("$ENV{PERCH_BUILD}" STREQUAL "")
	if("$ENV{CC}" STREQUAL "")
		list(APPEND tools cc:gcc)
	endif()
	require(${tools} ninja:ninja-build pkg-config:pkg-config)
	build_products()
else()
	require(${tools})
	# As in the scripts of run/, a relative path begins in the top folder.
	cmake_path(APPEND SOURCE "$ENV{PERCH_BUILD}" OUTPUT_VARIABLE build)
	copy_products(${build})
endif()

file(GET_RUNTIME_DEPENDENCIES LIBRARIES ${INTO}/libperch.so
	RESOLVED_DEPENDENCIES_VAR libraries PRE_EXCLUDE_REGEXES ${SYSTEM_LIBRARIES})
bundle_libraries(${libraries})
copy_licences(${INTO}/licences ${libraries})
