# Functions that find the libraries, and decide which optional parts are built.
#
# Each library that is found becomes the target PkgConfig::NAME or Library::NAME.
# The search includes the folders of CMAKE_PREFIX_PATH and PKG_CONFIG_PATH.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)

# Installed programs find a library outside the system's folders, too.
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)

# perch_find(NAME DEBIAN_PACKAGE MODULE): find a library through pkg-config.
function(perch_find name package module)
	pkg_search_module(${name} QUIET IMPORTED_TARGET ${module})
	if(NOT TARGET PkgConfig::${name})
		string(REGEX REPLACE ".*>=(.*)" "${name} \\1 or later" need ${module})
		string(REPLACE ${module} ${name} need ${need})
		set(lack_${name} "${need} (Debian: ${package})" PARENT_SCOPE)
	endif()
endfunction()

# perch_find_files(NAME DEBIAN_PACKAGE HEADER FILE...): find a library whose
# pkg-config file is missing or wrong in Debian 12 or 13.
function(perch_find_files name package header)
	string(TOUPPER ${name} id)
	find_path(${id}_INCLUDE_DIR ${header})
	find_library(${id}_LIBRARY NAMES ${ARGN} NAMES_PER_DIR)
	if(NOT ${id}_INCLUDE_DIR OR NOT ${id}_LIBRARY)
		set(lack_${name} "${name} (Debian: ${package})" PARENT_SCOPE)
		return()
	endif()
	add_library(Library::${name} UNKNOWN IMPORTED)
	set_target_properties(Library::${name} PROPERTIES
		IMPORTED_LOCATION ${${id}_LIBRARY}
		INTERFACE_INCLUDE_DIRECTORIES ${${id}_INCLUDE_DIR})
endfunction()

# Set `lack` to a text that names those of these libraries that are missing.
function(perch_lacking)
	set(lack "")
	foreach(need ${ARGN})
		list(APPEND lack ${lack_${need}})
	endforeach()
	list(JOIN lack ", " lack)
	return(PROPAGATE lack)
endfunction()

# CMake does not break lines that begin with a space.
set(perch_advice "Install what is missing, or name its place: -DCMAKE_PREFIX_PATH=DIR")

# perch_require(NAME...): stop unless all these libraries were found.
function(perch_require)
	perch_lacking(${ARGN})
	if(lack)
		message(FATAL_ERROR " Perch needs ${lack}.\n ${perch_advice}")
	endif()
endfunction()

# perch_part(NAME TITLE NEED...): declare the option PERCH_NAME, and set HAS_NAME
# if the part is built. A need is a library, or the option of an earlier part.
set(PERCH_LEFT_OUT "" CACHE INTERNAL "the options of the parts that are off")
function(perch_part name title)
	set(PERCH_${name} AUTO CACHE STRING "build ${title}: AUTO, ON or OFF")
	set_property(CACHE PERCH_${name} PROPERTY STRINGS AUTO ON OFF)
	string(TOUPPER "${PERCH_${name}}" wish)
	perch_lacking(${ARGN})

	if(NOT wish)
		message(STATUS "Without ${title}: PERCH_${name} is OFF")
	elseif(NOT lack)
		set(HAS_${name} ON PARENT_SCOPE)
		return()
	elseif(wish STREQUAL "AUTO" AND NOT PERCH_ALL)
		message(STATUS "Without ${title}: needs ${lack}")
	else()
		message(SEND_ERROR " For ${title}, Perch needs ${lack}; or use "
			"-DPERCH_${name}=OFF.\n ${perch_advice}")
	endif()
	set(lack_PERCH_${name} "the part PERCH_${name}" PARENT_SCOPE)
	set_property(CACHE PERCH_LEFT_OUT APPEND PROPERTY VALUE PERCH_${name})
endfunction()
