# Build Perch: a library for each layer of shared/, a program for each folder of
# services/, and the tests.
#
# Engines, programs, operations and tests are found by the names of their files
# and folders, so a new one needs no line here.
cmake_minimum_required(VERSION 3.25)
project(perch VERSION 0.20.0 LANGUAGES C)

set(CMAKE_C_STANDARD 11)
set(CMAKE_C_EXTENSIONS ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(NOT CMAKE_BUILD_TYPE)
	set(CMAKE_BUILD_TYPE Release)
endif()
set(PERCH_VECTORS ${CMAKE_SOURCE_DIR}/../shared/vectors CACHE PATH
	"published test vectors; tests that need them are skipped without")
option(PERCH_FUZZ "build the fuzz targets with libFuzzer (clang)" OFF)

find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET libzmq)
pkg_check_modules(CZMQ REQUIRED IMPORTED_TARGET libczmq)
pkg_check_modules(MOSQUITTO REQUIRED IMPORTED_TARGET libmosquitto)
pkg_check_modules(QRENCODE REQUIRED IMPORTED_TARGET libqrencode libpng)
pkg_check_modules(HTTP REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)
# Only the headers of libcurl are needed: perch-node loads the library when it
# uses etcd.
pkg_check_modules(CURL REQUIRED libcurl)
pkg_check_modules(CJSON REQUIRED IMPORTED_TARGET libcjson)
pkg_check_modules(AIRWAY REQUIRED IMPORTED_TARGET cjose sqlite3)
# Perch includes only the headers of ZeroMQ and CZMQ, not those of the libraries
# that they use. Without this, the first run of CMake and the next one pass
# different include directories, and everything is rebuilt.
set_target_properties(PkgConfig::ZMQ PkgConfig::CZMQ PkgConfig::HTTP PROPERTIES
	INTERFACE_INCLUDE_DIRECTORIES "" INTERFACE_COMPILE_OPTIONS "")
find_package(Threads REQUIRED)
find_library(LEVELDB leveldb REQUIRED)
find_file(D3 d3.min.js PATHS /usr/share/nodejs/d3/dist REQUIRED)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Tables leave out members that are zero.
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers -Wpedantic
	-Wshadow -Wconversion -Wswitch-enum -Werror -fstack-protector-strong)
# Each kind of processor has its own guard against forged jumps and returns.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
	add_compile_options(-fcf-protection)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
	add_compile_options(-mbranch-protection=standard)
endif()
# A backtrace needs line numbers only (-g1). The build `dev` has all that a
# debugger can use.
add_compile_options($<IF:$<CONFIG:Dev>,-g,-g1>)
add_compile_definitions(_GNU_SOURCE PERCH_RELEASE="${PROJECT_VERSION}"
	$<$<CONFIG:Release>:_FORTIFY_SOURCE=2>)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
add_link_options(-Wl,-z,relro,-z,now)
# gold links the hundred programs in a third of the time. On Debian 13, the
# cross compiler for arm64 comes without it.
find_program(GOLD ld.gold)
if(GOLD AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
	add_link_options(-fuse-ld=gold)
endif()
set(CMAKE_C_FLAGS_RELEASE "-O2")
set(CMAKE_C_FLAGS_DEV "-Og")
set(CMAKE_C_FLAGS_ASAN "-O1 -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer")
set(CMAKE_C_FLAGS_TSAN "-O1 -fsanitize=thread -fno-omit-frame-pointer")
if(PERCH_FUZZ) # only gcc's warnings count
	add_compile_options(-w -O1 -fno-omit-frame-pointer
		-fsanitize=fuzzer-no-link,address,undefined
		-fno-sanitize-recover=all)
	add_link_options(-fsanitize=address,undefined)
endif()

# ---- messages: schemas/*.cddl -> C ----
set(GEN ${CMAKE_BINARY_DIR}/gen)
set(SCHEMAS common ledger terms contract snapshot request policy topic peer vote)
list(TRANSFORM SCHEMAS PREPEND ${CMAKE_SOURCE_DIR}/schemas/ OUTPUT_VARIABLE CDDL)
list(TRANSFORM CDDL APPEND .cddl)
set(GEN_C ${GEN}/gen/table.c)
set(GEN_H ${GEN}/gen/table.h)
foreach(schema ${SCHEMAS})
	list(APPEND GEN_C ${GEN}/gen/${schema}.c)
	list(APPEND GEN_H ${GEN}/gen/${schema}.h)
endforeach()
set(OPERATIONS_C ${GEN}/gen/operations.c)
list(APPEND GEN_H ${GEN}/gen/operations.h)
add_custom_command(OUTPUT ${GEN_C} ${OPERATIONS_C} BYPRODUCTS ${GEN_H}
	COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/schemas/gen.py
		--out ${GEN}/gen ${CDDL}
	DEPENDS ${CMAKE_SOURCE_DIR}/schemas/gen.py
		${CMAKE_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> C")
set(PUBLIC_C ${GEN}/gen/export.c ${GEN}/gen/ops.c)
set(PUBLIC_H ${GEN}/perch/records.h ${GEN}/perch/ops.h)
add_custom_command(OUTPUT ${PUBLIC_C}
	BYPRODUCTS ${PUBLIC_H} ${GEN}/gen/export.h
	COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/schemas/public.py
		--out ${GEN} ${CDDL}
	DEPENDS ${CMAKE_SOURCE_DIR}/schemas/public.py
		${CMAKE_SOURCE_DIR}/schemas/gen.py
		${CMAKE_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> libperch")

# ---- layers: one library each, which uses lower layers only ----
function(layer name)
	file(GLOB_RECURSE sources CONFIGURE_DEPENDS
		${CMAKE_SOURCE_DIR}/shared/${name}/*.c)
	add_library(perch_${name} STATIC ${sources})
	target_include_directories(perch_${name} PUBLIC
		${CMAKE_SOURCE_DIR}/shared ${GEN})
	target_link_libraries(perch_${name} PUBLIC ${ARGN})
	add_dependencies(perch_${name} perch_gen)
endfunction()

add_custom_target(perch_gen DEPENDS ${GEN_C} ${OPERATIONS_C} ${PUBLIC_C})
layer(po)
add_custom_command(OUTPUT ${GEN}/po_japanese.c
	COMMAND ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/shared/po/catalog.py
		${CMAKE_SOURCE_DIR}/shared/po/ja.po ${GEN}/po_japanese.c
	DEPENDS ${CMAKE_SOURCE_DIR}/shared/po/catalog.py
		${CMAKE_SOURCE_DIR}/shared/po/ja.po
	COMMENT "ja.po -> C")
target_sources(perch_po PRIVATE ${GEN}/po_japanese.c)
layer(base perch_po)
layer(wire perch_base)
target_sources(perch_wire PRIVATE ${GEN_C})
layer(crypto perch_base PkgConfig::SODIUM PkgConfig::CRYPTO)
# lib25519 verifies signatures faster than libsodium. Debian has it since 13.
find_library(LIB25519 25519)
find_path(LIB25519_INCLUDE lib25519.h)
if(LIB25519 AND LIB25519_INCLUDE)
	target_compile_definitions(perch_crypto PRIVATE PERCH_LIB25519)
	target_include_directories(perch_crypto PRIVATE ${LIB25519_INCLUDE})
	target_link_libraries(perch_crypto PUBLIC ${LIB25519})
endif()
layer(ledger perch_wire perch_crypto)
layer(contract perch_ledger)
target_sources(perch_contract PRIVATE ${OPERATIONS_C})
layer(consensus perch_contract)
layer(replica perch_consensus)
layer(clock perch_base)
layer(store perch_contract ${LEVELDB})
layer(config perch_store PkgConfig::CZMQ)
layer(bus perch_ledger perch_clock PkgConfig::ZMQ Threads::Threads)
layer(client perch_config perch_bus)
target_sources(perch_client PRIVATE ${PUBLIC_C})
layer(service perch_contract perch_bus PkgConfig::CZMQ Threads::Threads)
layer(monitor perch_client perch_service)
layer(mqtt perch_config perch_service PkgConfig::MOSQUITTO PkgConfig::CJSON)

# Generate a table of plug-ins, ended by NULL: plug_ins(TARGET TABLE TYPE HEADER
# NAME...) defines `const struct TYPE *const TABLE[]`. Each NAME is a `const
# struct TYPE` in a file of its own.
function(plug_ins target table type header)
	set(externs "")
	set(rows "")
	foreach(name ${ARGN})
		string(APPEND externs "extern const struct ${type} ${name};\n")
		string(APPEND rows "\t&${name},\n")
	endforeach()
	file(CONFIGURE OUTPUT ${GEN}/${table}.c CONTENT
"#include \"${CMAKE_SOURCE_DIR}/${header}\"

${externs}
const struct ${type} *const ${table}[] = {
${rows}\tNULL,
};
" @ONLY)
	target_sources(${target} PRIVATE ${GEN}/${table}.c)
endfunction()

# Engines: one for each folder of shared/consensus/.
file(GLOB engines CONFIGURE_DEPENDS
	${CMAKE_SOURCE_DIR}/shared/consensus/*/engine.c)
list(TRANSFORM engines REPLACE ".*/([^/]*)/engine.c" "engine_\\1")
plug_ins(perch_consensus engines engine_ops shared/consensus/engine.h ${engines})

# ---- services: one program for each folder ----
# The files of a folder are also a library, so that tests can use them. A folder
# with a file NAME.cmake says there how it is built.
#
# The target `programs` builds all that people run, but no tests.
add_custom_target(programs)
file(GLOB service_folders CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/*)
foreach(folder ${service_folders})
	get_filename_component(name ${folder} NAME)
	if(IS_DIRECTORY ${folder} AND NOT EXISTS ${folder}/${name}.cmake)
		file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.c)
		add_library(perch_${name} STATIC ${sources})
		target_include_directories(perch_${name} PUBLIC
			${CMAKE_SOURCE_DIR}/services)
		target_link_libraries(perch_${name} PUBLIC perch_replica
			perch_monitor)
		add_executable(perch-${name} $<TARGET_OBJECTS:perch_${name}>)
		target_link_libraries(perch-${name} perch_${name})
		add_dependencies(programs perch-${name})
		install(TARGETS perch-${name} RUNTIME DESTINATION bin
			COMPONENT programs)
	endif()
endforeach()

target_link_libraries(perch_node PUBLIC PkgConfig::CJSON)
target_link_libraries(perch_airway PUBLIC perch_mqtt PkgConfig::AIRWAY
	PkgConfig::HTTP)

# Pad drivers: one for each services/controller/drivers/NAME/driver.c.
file(GLOB drivers CONFIGURE_DEPENDS
	${CMAKE_SOURCE_DIR}/services/controller/drivers/*/driver.c)
list(TRANSFORM drivers REPLACE ".*/([^/]*)/driver.c" "driver_\\1")
plug_ins(perch_controller drivers driver services/controller/driver.h ${drivers})
target_link_libraries(perch_controller PUBLIC perch_mqtt)

# The wallet's commands: one for each services/wallet/commands/NAME.c.
file(GLOB commands CONFIGURE_DEPENDS
	${CMAKE_SOURCE_DIR}/services/wallet/commands/*.c)
list(TRANSFORM commands REPLACE ".*/(.*).c" "command_\\1")
plug_ins(perch_wallet commands command services/wallet/wallet.h ${commands})
target_link_libraries(perch_wallet PUBLIC PkgConfig::QRENCODE)

# The files of the web page are part of perch-web.
function(page_files)
	set(bytes "")
	set(externs "")
	set(rows "")
	foreach(file ${ARGN})
		get_filename_component(name ${file} NAME)
		string(MAKE_C_IDENTIFIER page_${name} symbol)
		string(APPEND bytes "\t\"${symbol}: .incbin \\\"${file}\\\"\\n\"\n"
			"\t\"${symbol}_end: .byte 0\\n\"\n")
		string(APPEND externs
			"extern const char ${symbol}[], ${symbol}_end[];\n")
		string(APPEND rows
			"\t{\"${name}\", ${symbol}, ${symbol}_end},\n")
	endforeach()
	file(CONFIGURE OUTPUT ${GEN}/page_files.c CONTENT
"#include \"${CMAKE_SOURCE_DIR}/services/web/page.h\"

__asm__(\".section .rodata\\n\"
${bytes}\t\".previous\\n\");
${externs}
const struct page_file page_files[] = {
${rows}\t{0},
};
" @ONLY)
	set_source_files_properties(${GEN}/page_files.c PROPERTIES
		OBJECT_DEPENDS "${ARGN}")
	target_sources(perch_web PRIVATE ${GEN}/page_files.c)
endfunction()
file(GLOB page CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/web/page/*.*)
list(FILTER page EXCLUDE REGEX "README.md")
page_files(${page} ${CMAKE_SOURCE_DIR}/services/web/openapi.yaml ${D3})
target_link_libraries(perch_web PUBLIC PkgConfig::HTTP)

enable_testing()
include(services/demo/demo.cmake)
include(services/sim/sim.cmake)
include(services/lab/lab.cmake)

# ---- tests ----
include(tests/tests.cmake)
include(run/bench/bench.cmake)

# ---- libperch: the client library for wallets and observers ----
include(shared/client/install.cmake)
