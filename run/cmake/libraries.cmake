# Find the libraries, and decide which parts of Perch are built.
#
# A library is found by a header and by its file, in the usual places and below
# CMAKE_PREFIX_PATH. Each one that is there becomes the target Library::NAME.

# A folder of PKG_CONFIG_PATH, like /opt/x/lib/pkgconfig, names a prefix too.
string(REPLACE ":" ";" prefixes "$ENV{PKG_CONFIG_PATH}")
list(TRANSFORM prefixes REPLACE "/(lib|lib64|share)(/[^/]*-linux-[^/]*)?/pkgconfig/?$" "")
list(APPEND CMAKE_PREFIX_PATH ${prefixes})

# A new prefix can hide headers that an earlier run has found. They would not
# fit their libraries any more, so search for all again.
string(REPLACE ":" ";" prefixes "$ENV{CMAKE_PREFIX_PATH}")
list(APPEND prefixes ${CMAKE_PREFIX_PATH})
foreach(prefix ${prefixes})
	if(DEFINED PERCH_PREFIXES AND NOT prefix IN_LIST PERCH_PREFIXES)
		set(has_new_prefix ON)
	endif()
endforeach()
set(PERCH_PREFIXES "${prefixes}" CACHE INTERNAL "the prefixes of the last run")

# Some libraries have a lowest version: its name, and a condition on the header.
set(lowest_ZeroMQ 4.3 "ZMQ_VERSION >= 40300")
set(lowest_libsodium 1.0.18
	"SODIUM_LIBRARY_VERSION_MAJOR * 100 + SODIUM_LIBRARY_VERSION_MINOR >= 1003")
set(lowest_libmicrohttpd 0.9.75 "MHD_VERSION >= 0x00097500")
set(lowest_SQLite 3.37 "SQLITE_VERSION_NUMBER >= 3037000")
set(lowest_libmosquitto 2.0 "LIBMOSQUITTO_MAJOR >= 2")
set(lowest_cJSON 1.7.13
	"CJSON_VERSION_MAJOR * 10000 + CJSON_VERSION_MINOR * 100 + CJSON_VERSION_PATCH >= 10713")
set(lowest_libcurl 7.68 "LIBCURL_VERSION_NUM >= 0x074400")

function(forget id)
	foreach(result INCLUDE_DIR LIBRARY IS_USABLE)
		unset(${id}_${result} CACHE)
	endforeach()
endfunction()

# library(NAME DEBIAN_PACKAGE HEADER FILE...): look for a library, whose file
# has one of these names. The cache keeps only a usable library, so the next run
# finds one that has been installed or upgraded.
function(library name package header)
	string(TOUPPER ${name} id)
	if(${id}_IS_USABLE AND (has_new_prefix OR NOT EXISTS "${${id}_LIBRARY}" OR
		NOT EXISTS "${${id}_INCLUDE_DIR}/${header}"))
		forget(${id})
	endif()
	find_path(${id}_INCLUDE_DIR ${header})
	find_library(${id}_LIBRARY NAMES ${ARGN} NAMES_PER_DIR)

	list(POP_FRONT lowest_${name} version condition)
	if(NOT ${id}_IS_USABLE AND EXISTS "${${id}_INCLUDE_DIR}/${header}" AND
		EXISTS "${${id}_LIBRARY}")
		set(${id}_IS_USABLE ON CACHE INTERNAL "")
		if(version)
			set(CMAKE_REQUIRED_INCLUDES ${${id}_INCLUDE_DIR})
			holds(${id}_IS_USABLE "${condition}" "#include <${header}>")
		endif()
	endif()

	if(${id}_IS_USABLE)
		add_library(Library::${name} UNKNOWN IMPORTED)
		set_target_properties(Library::${name} PROPERTIES
			IMPORTED_LOCATION ${${id}_LIBRARY}
			INTERFACE_INCLUDE_DIRECTORIES ${${id}_INCLUDE_DIR})
		return()
	endif()
	set(need ${name})
	if(version)
		string(APPEND need " ${version} or later")
	endif()
	set(lack_${name} "${need} (Debian: ${package})" PARENT_SCOPE)
	forget(${id})
endfunction()

library(ZeroMQ libzmq3-dev zmq.h zmq)
library(CZMQ libczmq-dev czmq.h czmq)
library(libsodium libsodium-dev sodium.h sodium)
library(msgpack-c libmsgpack-dev msgpack.h msgpack-c msgpackc)
library(LevelDB libleveldb-dev leveldb/c.h leveldb)

library(libmicrohttpd libmicrohttpd-dev microhttpd.h microhttpd)
library(utf8proc libutf8proc-dev utf8proc.h utf8proc)
library(zlib zlib1g-dev zlib.h z)
library(cjose libcjose-dev cjose/cjose.h cjose)
library(SQLite libsqlite3-dev sqlite3.h sqlite3)
library(OpenSSL3 libssl-dev openssl/core_names.h crypto)
library(libmosquitto libmosquitto-dev mosquitto.h mosquitto)
library(cJSON libcjson-dev cjson/cJSON.h cjson)
library(libqrencode libqrencode-dev qrencode.h qrencode)
library(libpng libpng-dev png.h png png16)
library(libcurl libcurl4-openssl-dev curl/curl.h curl)
library(cmocka libcmocka-dev cmocka.h cmocka)
# lib25519 verifies signatures faster than libsodium. Few systems have it, so
# the build does not mention that it is missing.
library(lib25519 lib25519-dev lib25519.h 25519)

find_package(Python3 3.9 QUIET COMPONENTS Interpreter)
if(NOT Python3_FOUND)
	set(lack_Python "Python 3.9 or later (Debian: python3)")
endif()

# Set OUT to a text that names those of these needs that are not met.
function(lacking out)
	set(names "")
	foreach(need ${ARGN})
		list(APPEND names ${lack_${need}})
	endforeach()
	list(JOIN names ", " names)
	set(${out} "${names}" PARENT_SCOPE)
endfunction()

set(errors "")
lacking(lack ZeroMQ CZMQ libsodium msgpack-c LevelDB Python)
if(lack)
	string(APPEND errors " Perch needs ${lack}.\n")
endif()

# part(NAME TITLE NEED...): declare the option PERCH_NAME, and set HAS_NAME if
# the part is built. A need is a library, or the option of an earlier part.
option(PERCH_ALL "a part that is AUTO counts as ON" OFF)
set(PERCH_LEFT_OUT "" CACHE INTERNAL "the options of the parts that are off")
macro(part name title)
	set(PERCH_${name} AUTO CACHE STRING "build ${title}: AUTO, ON or OFF")
	set_property(CACHE PERCH_${name} PROPERTY STRINGS AUTO ON OFF)
	string(TOUPPER "${PERCH_${name}}" wish)
	lacking(lack ${ARGN})

	if(NOT wish)
		message(STATUS "Without ${title}: PERCH_${name} is OFF")
	elseif(NOT lack)
		set(HAS_${name} ON)
	elseif(wish STREQUAL "AUTO" AND NOT PERCH_ALL)
		message(STATUS "Without ${title}: needs ${lack}")
	else()
		string(APPEND errors " For ${title}, Perch needs ${lack}; "
			"or use -DPERCH_${name}=OFF.\n")
	endif()

	if(NOT HAS_${name})
		set(lack_PERCH_${name} "the part PERCH_${name}")
		set(PERCH_LEFT_OUT ${PERCH_LEFT_OUT} PERCH_${name} CACHE INTERNAL
			"the options of the parts that are off")
	endif()
endmacro()

part(WEB "the page (perch-web)" libmicrohttpd utf8proc zlib cJSON)
part(MQTT "the pad driver mqtt" libmosquitto cJSON)
part(AIRWAY "the port service (perch-airway)" libmicrohttpd cjose SQLite
	OpenSSL3 PERCH_MQTT)
part(QR "QR codes" libqrencode libpng)
part(ETCD "the engine etcd" libcurl cJSON)
part(OPENSSL "fast mining" OpenSSL3)
part(TESTS "the tests" cmocka)

# CMake does not break lines that begin with a space.
if(errors)
	message(FATAL_ERROR "${errors} Install what is missing, or name its "
		"place: -DCMAKE_PREFIX_PATH=DIR")
endif()

target_link_libraries(Library::CZMQ INTERFACE Library::ZeroMQ) # for zmq.h
find_package(Threads REQUIRED)

# Installed programs find a library outside the system's folders, too.
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
