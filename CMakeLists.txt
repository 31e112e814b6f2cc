# Build Perch: a library for each layer of shared/, a program for each folder of
# services/, and the tests.
#
# Engines, programs, operations and tests are found by the names of their files
# and folders, so a new one needs no line here.
cmake_minimum_required(VERSION 4.4)
project(perch VERSION 2.0.0 LANGUAGES C)
set(PERCH_CANDIDATE "-rc.2") # -dev between releases; empty in a final release

set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(PERCH_BIN ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PERCH_BIN})
if(NOT CMAKE_BUILD_TYPE)
	set(CMAKE_BUILD_TYPE Release)
endif()
set(PERCH_VECTORS ${PROJECT_SOURCE_DIR}/../shared/vectors CACHE PATH
	"published test vectors; tests that need them are skipped without")
set(CMAKE_INSTALL_LIBDIR lib CACHE STRING "folder of libperch") # not lib64
include(GNUInstallDirs)

include(run/cmake/compiler.cmake)
include(run/cmake/libraries.cmake)

# ---- messages: schemas/*.cddl -> C ----
set(GEN ${PROJECT_BINARY_DIR}/gen)
set(SCHEMAS common ledger terms contract snapshot request policy topic peer vote)
list(TRANSFORM SCHEMAS PREPEND ${PROJECT_SOURCE_DIR}/schemas/ OUTPUT_VARIABLE CDDL)
list(TRANSFORM CDDL APPEND .cddl)
set(GEN_C ${GEN}/gen/table.c)
set(GEN_H ${GEN}/gen/table.h)
foreach(schema ${SCHEMAS})
	list(APPEND GEN_C ${GEN}/gen/${schema}.c)
	list(APPEND GEN_H ${GEN}/gen/${schema}.h)
endforeach()
set(OPERATIONS_C ${GEN}/gen/operations.c)
list(APPEND GEN_H ${GEN}/gen/operations.h ${GEN}/gen/operations.def)
add_custom_command(OUTPUT ${GEN_C} ${OPERATIONS_C} BYPRODUCTS ${GEN_H}
	COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/schemas/gen.py
		--out ${GEN}/gen ${CDDL}
	DEPENDS ${PROJECT_SOURCE_DIR}/schemas/gen.py
		${PROJECT_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> C")
set(PUBLIC_C ${GEN}/gen/export.c ${GEN}/gen/ops.c)
set(PUBLIC_H ${GEN}/perch/records.h ${GEN}/perch/ops.h)
add_custom_command(OUTPUT ${PUBLIC_C}
	BYPRODUCTS ${PUBLIC_H} ${GEN}/gen/export.h
	COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/schemas/public.py
		--out ${GEN} ${CDDL}
	DEPENDS ${PROJECT_SOURCE_DIR}/schemas/public.py
		${PROJECT_SOURCE_DIR}/schemas/gen.py
		${PROJECT_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> libperch")

# ---- layers: one library each, which uses lower layers only ----
function(layer name)
	file(GLOB_RECURSE sources CONFIGURE_DEPENDS
		${PROJECT_SOURCE_DIR}/shared/${name}/*.c)
	add_library(perch_${name} STATIC ${sources})
	target_include_directories(perch_${name} PUBLIC
		${PROJECT_SOURCE_DIR}/shared ${GEN})
	target_link_libraries(perch_${name} PUBLIC ${ARGN})
	add_dependencies(perch_${name} perch_gen)
endfunction()

add_custom_target(perch_gen DEPENDS ${GEN_C} ${OPERATIONS_C} ${PUBLIC_C})
layer(po)
add_custom_command(OUTPUT ${GEN}/po_japanese.c
	COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/shared/po/catalog.py
		${PROJECT_SOURCE_DIR}/shared/po/ja.po ${GEN}/po_japanese.c
	DEPENDS ${PROJECT_SOURCE_DIR}/shared/po/catalog.py
		${PROJECT_SOURCE_DIR}/shared/po/ja.po
	COMMENT "ja.po -> C")
target_sources(perch_po PRIVATE ${GEN}/po_japanese.c)
layer(base perch_po)
layer(wire perch_base)
# The functions of msgpack-c that pack are all in its headers.
target_include_directories(perch_wire SYSTEM PRIVATE ${MSGPACK-C_INCLUDE_DIR})
target_sources(perch_wire PRIVATE ${GEN_C})
layer(crypto perch_base Library::libsodium)
if(HAS_OPENSSL)
	target_compile_definitions(perch_crypto PRIVATE PERCH_OPENSSL)
	target_link_libraries(perch_crypto PUBLIC Library::OpenSSL3)
endif()
if(TARGET Library::lib25519)
	target_compile_definitions(perch_crypto PRIVATE PERCH_LIB25519)
	target_link_libraries(perch_crypto PUBLIC Library::lib25519)
endif()
layer(ledger perch_wire perch_crypto)
layer(contract perch_ledger)
target_sources(perch_contract PRIVATE ${OPERATIONS_C})
layer(consensus perch_contract)
layer(replica perch_consensus)
layer(clock perch_base)
layer(text perch_base)
layer(inet perch_base)
layer(disk perch_base)
layer(store perch_contract perch_disk Library::LevelDB)
layer(config perch_contract perch_disk perch_inet perch_text)
layer(bus perch_ledger perch_clock perch_inet Library::ZeroMQ Threads::Threads)
layer(client perch_config perch_bus)
target_sources(perch_client PRIVATE ${PUBLIC_C})
layer(service perch_contract perch_bus perch_text Library::CZMQ Threads::Threads)
layer(monitor perch_client perch_service)
layer(sheet perch_client)
layer(geo perch_base m)
layer(mavlink perch_config perch_service perch_geo)
layer(plan perch_client perch_service perch_geo)
layer(pilot perch_mavlink perch_monitor perch_plan)
if(HAS_MQTT)
	layer(mqtt perch_config perch_service Library::libmosquitto Library::cJSON)
endif()
if(HAS_WEB OR HAS_AIRWAY)
	layer(http perch_service Library::libmicrohttpd)
endif()

# Generate a table of plug-ins, ended by NULL: plug_ins(TARGET TABLE TYPE HEADER
# NAME...) defines `const struct TYPE *const TABLE[]`. Each NAME is a `const
# struct TYPE` in a file of its own, and NAME[] is an array of them.
function(plug_ins target table type header)
	set(externs "")
	set(rows "")
	foreach(name ${ARGN})
		string(APPEND externs "extern const struct ${type} ${name};\n")
		string(REPLACE "[]" "[0]" first ${name})
		string(APPEND rows "\t&${first},\n")
	endforeach()
	file(CONFIGURE OUTPUT ${GEN}/${table}.c CONTENT
"#include \"${PROJECT_SOURCE_DIR}/${header}\"

${externs}
const struct ${type} *const ${table}[] = {
${rows}\tNULL,
};
" @ONLY)
	target_sources(${target} PRIVATE ${GEN}/${table}.c)
endfunction()

# Engines: one for each folder of shared/consensus/.
file(GLOB engines CONFIGURE_DEPENDS
	${PROJECT_SOURCE_DIR}/shared/consensus/*/engine.c)
list(TRANSFORM engines REPLACE ".*/([^/]*)/engine.c" "engine_\\1")
plug_ins(perch_consensus engines engine_ops shared/consensus/engine.h ${engines})

# ---- services: one program for each folder ----
# choose_files(LIST PART BEGIN ABSENT): the paths of a part's files contain
# BEGIN. Without the part, the file ABSENT takes their place, and tells the user
# how to get it.
function(choose_files list part begin absent)
	set(files ${${list}})
	set(stand_in ${files})
	list(FILTER stand_in INCLUDE REGEX "/${absent}$")
	if(HAS_${part})
		list(FILTER files EXCLUDE REGEX "/${absent}$")
	else()
		list(FILTER files EXCLUDE REGEX "/${begin}[^/]*$")
		list(APPEND files ${stand_in})
	endif()
	set(${list} ${files} PARENT_SCOPE)
endfunction()

# The files of a folder are also a library, so that tests can use them. A folder
# with a file NAME.cmake says there how it is built.
#
# The target `programs` builds all that people run, but no tests.
add_custom_target(programs)
file(GLOB service_folders CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/services/*)
foreach(folder ${service_folders})
	get_filename_component(name ${folder} NAME)
	string(TOUPPER PERCH_${name} option)
	if(option IN_LIST PERCH_LEFT_OUT)
		file(REMOVE ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/perch-${name})
	elseif(IS_DIRECTORY ${folder} AND NOT EXISTS ${folder}/${name}.cmake)
		file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.c)
		choose_files(sources ETCD node/etcd/ node/etcd/absent.c)
		choose_files(sources MQTT drivers/mqtt/ drivers/mqtt/absent.c)
		choose_files(sources QR print/qr print/qr_absent.c)
		add_library(perch_${name} STATIC ${sources})
		target_include_directories(perch_${name} PUBLIC
			${PROJECT_SOURCE_DIR}/services)
		target_link_libraries(perch_${name} PUBLIC perch_replica
			perch_monitor perch_store)
		add_executable(perch-${name} $<TARGET_OBJECTS:perch_${name}>)
		target_link_libraries(perch-${name} perch_${name})
		add_dependencies(programs perch-${name})
		install(TARGETS perch-${name} RUNTIME COMPONENT programs)
	endif()
endforeach()

if(HAS_ETCD)
	target_link_libraries(perch_node PUBLIC Library::cJSON)
	# perch-node loads libcurl only when it uses etcd.
	target_include_directories(perch_node SYSTEM PRIVATE
		${LIBCURL_INCLUDE_DIR})
	get_filename_component(folder ${LIBCURL_LIBRARY} DIRECTORY)
	if(NOT folder IN_LIST CMAKE_C_IMPLICIT_LINK_DIRECTORIES)
		set_property(TARGET perch-node APPEND PROPERTY BUILD_RPATH ${folder})
		set_property(TARGET perch-node APPEND PROPERTY INSTALL_RPATH ${folder})
	endif()
endif()

# HTTP routes: an array of them for each services/SERVICE/api/NAME.c. The name
# of the array is the prefix and NAME.
function(http_routes service prefix)
	file(GLOB routes CONFIGURE_DEPENDS
		${PROJECT_SOURCE_DIR}/services/${service}/api/*.c)
	list(TRANSFORM routes REPLACE ".*/(.*).c" "${prefix}\\1[]")
	plug_ins(perch_${service} ${service}_routes ${service}_route
		services/${service}/request.h ${routes})
	target_link_libraries(perch_${service} PUBLIC perch_http)
endfunction()

if(HAS_AIRWAY)
	http_routes(airway airway_routes_)
	target_link_libraries(perch_airway PUBLIC perch_mqtt Library::cjose
		Library::SQLite Library::OpenSSL3)
endif()

# Pad drivers: one for each services/controller/drivers/NAME/driver.c.
file(GLOB drivers CONFIGURE_DEPENDS
	${PROJECT_SOURCE_DIR}/services/controller/drivers/*/driver.c)
list(TRANSFORM drivers REPLACE ".*/([^/]*)/driver.c" "driver_\\1")
plug_ins(perch_controller drivers driver services/controller/driver.h ${drivers})
target_link_libraries(perch_controller PUBLIC perch_mavlink)
if(HAS_MQTT)
	target_link_libraries(perch_controller PUBLIC perch_mqtt)
endif()

# The wallet's commands: one for each services/wallet/commands/NAME.c.
file(GLOB commands CONFIGURE_DEPENDS
	${PROJECT_SOURCE_DIR}/services/wallet/commands/*.c)
list(TRANSFORM commands REPLACE ".*/(.*).c" "command_\\1")
plug_ins(perch_wallet commands command services/wallet/wallet.h ${commands})
target_link_libraries(perch_wallet PUBLIC perch_pilot perch_plan perch_sheet)
if(HAS_QR)
	target_link_libraries(perch_wallet PUBLIC Library::libqrencode
		Library::libpng)
endif()

# Make the script with the Japanese texts of one web page.
file(GLOB_RECURSE page_scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/services/*.js)
function(page_texts script html main)
	set(po ${PROJECT_SOURCE_DIR}/shared/po)
	add_custom_command(OUTPUT ${script}
		COMMAND ${Python3_EXECUTABLE} ${po}/catalog.py ${po}/ja.po
			${script} ${html} ${main}
		DEPENDS ${po}/catalog.py ${po}/ja.po ${page_scripts})
endfunction()

# The files of the web page are part of perch-web.
function(page_files)
	set(bytes "")
	set(rows "")
	foreach(file ${ARGN})
		string(REGEX REPLACE "^.*/(web/page|web|schemas)/" "" name ${file})
		string(MAKE_C_IDENTIFIER page_${name} symbol)
		string(APPEND bytes "__asm__(\".section .rodata\\n\"\n"
			"\t\"${symbol}: .incbin \\\"${file}\\\"\\n\"\n"
			"\t\"${symbol}_end: .byte 0\\n.previous\\n\");\n"
			"extern const char ${symbol}[], ${symbol}_end[];\n")
		string(APPEND rows
			"\t{\"${name}\", ${symbol}, ${symbol}_end},\n")
	endforeach()
	file(CONFIGURE OUTPUT ${GEN}/page_files.c CONTENT
"#include \"${PROJECT_SOURCE_DIR}/services/web/api/page.h\"

${bytes}
const struct page_file page_files[] = {
${rows}\t{0},
};
" @ONLY)
	# Optimisation at link time can part the table from the assembler's labels.
	set_source_files_properties(${GEN}/page_files.c PROPERTIES
		OBJECT_DEPENDS "${ARGN}" COMPILE_OPTIONS -fno-lto)
	target_sources(perch_web PRIVATE ${GEN}/page_files.c)
endfunction()
file(GLOB_RECURSE page CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/services/web/page/*.*)
list(FILTER page EXCLUDE REGEX "README.md|[.]d[.]ts$")
if(HAS_WEB)
	set(from ${PROJECT_SOURCE_DIR}/services/web/page)
	set(to ${GEN}/web/page)
	page_texts(${to}/monitor/ja.js ${from}/index.html ${from}/monitor/main.js)
	page_texts(${to}/desk/ja.js ${from}/desk/index.html ${from}/desk/main.js)
	target_link_libraries(perch_web PUBLIC Library::utf8proc Library::cJSON
		Library::zlib)
	target_sources(perch_web PRIVATE ${to}/monitor/ja.js ${to}/desk/ja.js)
	page_files(${page} ${to}/monitor/ja.js ${to}/desk/ja.js
		${PROJECT_SOURCE_DIR}/services/web/openapi.yaml
		${PROJECT_SOURCE_DIR}/schemas/messages.json
		${PROJECT_SOURCE_DIR}/schemas/javascript/codec.mjs)
	http_routes(web routes_)
	target_link_libraries(perch_web PUBLIC perch_plan perch_sheet m)
endif()

include(services/demo/demo.cmake)
include(tests/sim/sim.cmake OPTIONAL) # the container is built without tests/
include(run/cmake/wasm/wasm.cmake)
include(services/lab/lab.cmake)
include(services/check/check.cmake)

# ---- libperch: the client library for wallets and observers ----
include(shared/client/install.cmake)

include(run/cmake/units.cmake)

# ---- tests ----
if(PERCH_TESTS_LATER) # run/build.sh sets it for one run
	unset(PERCH_TESTS_LATER CACHE)
elseif(HAS_TESTS)
	enable_testing()
	# Users put bin on their PATH, so the tests' programs have their own folder.
	set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
	include(tests/tests.cmake)
endif()
