# Build Perch: a library for each layer of shared/, libperch, the programs of the
# core, the extras, and the tests. As a subproject, Perch builds only libperch.
#
# Engines, operations, commands, pad drivers and tests are found by the names of
# their files and folders, so a new one needs no line here.
cmake_minimum_required(VERSION 4.4)
project(perch VERSION 2.0.0 LANGUAGES C)
set(PERCH_CANDIDATE "") # -dev between releases; empty in a final release

if(PROJECT_IS_TOP_LEVEL)
	set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
	set(CMAKE_INSTALL_LIBDIR lib CACHE STRING "folder of libperch") # not lib64
	if(NOT CMAKE_BUILD_TYPE)
		set(CMAKE_BUILD_TYPE Release)
	endif()
endif()
include(GNUInstallDirs)
include(run/cmake/compiler.cmake)
include(run/cmake/libraries.cmake)
include(run/cmake/targets.cmake)

perch_find(ZeroMQ libzmq3-dev libzmq>=4.3)
perch_find(libsodium libsodium-dev libsodium>=1.0.18)
perch_find_files(msgpack-c libmsgpack-dev msgpack.h msgpack-c msgpackc)
# lib25519 verifies signatures faster than libsodium. Few systems have it, so
# the build does not mention that it is missing.
perch_find_files(lib25519 lib25519-dev lib25519.h 25519)
if(PROJECT_IS_TOP_LEVEL)
	perch_find_files(LevelDB libleveldb-dev leveldb/c.h leveldb)
endif()
perch_require(ZeroMQ libsodium msgpack-c LevelDB)

# ---- libperch, and the layers below it ----
include(run/cmake/schemas.cmake)
perch_layer(shared/po)
perch_layer(shared/base perch_po)
perch_layer(shared/wire perch_base Library::msgpack-c)
perch_layer(shared/crypto perch_base PkgConfig::libsodium)
perch_layer(shared/ledger perch_wire perch_crypto)
perch_layer(shared/contract perch_ledger)
perch_layer(shared/os perch_base Threads::Threads)
perch_layer(shared/clock perch_os)
perch_layer(shared/text perch_wire)
perch_layer(shared/inet perch_os)
perch_layer(shared/disk perch_os)
perch_layer(shared/config perch_contract perch_disk perch_inet perch_text)
perch_layer(shared/bus perch_ledger perch_clock perch_inet PkgConfig::ZeroMQ)
perch_layer(shared/client perch_config perch_bus)
perch_layer(shared/geo perch_base m)
perch_layer(shared/plan perch_client perch_geo)
perch_layer(shared/calls perch_plan)
perch_layer(shared/port perch_calls)
perch_layer(shared/binding perch_port)

set(PO ${PROJECT_SOURCE_DIR}/shared/po)
add_custom_command(OUTPUT ${GEN}/po_japanese.c
	COMMAND ${Python3_EXECUTABLE} ${PO}/catalog.py ${PO}/ja.po ${GEN}/po_japanese.c
	DEPENDS ${PO}/catalog.py ${PO}/ja.po
	COMMENT "ja.po -> C")
target_sources(perch_po PRIVATE ${GEN}/po_japanese.c)
target_sources(perch_wire PRIVATE ${GEN_C})
target_sources(perch_contract PRIVATE ${OPERATIONS_C})
target_sources(perch_client PRIVATE ${PUBLIC_C})
if(TARGET Library::lib25519)
	target_compile_definitions(perch_crypto PRIVATE PERCH_LIB25519)
	target_link_libraries(perch_crypto PUBLIC Library::lib25519)
endif()
file(GLOB tables CONFIGURE_DEPENDS shared/binding/calls/*.c)
list(TRANSFORM tables REPLACE ".*/(.*).c" "calls_\\1[]")
perch_plug_ins(perch_binding binding_calls binding_call shared/binding/job.h ${tables})
include(shared/client/libperch.cmake)
if(PROJECT_IS_TOP_LEVEL OR NODE_INCLUDE_DIR)
	include(schemas/javascript/addon.cmake)
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
	return()
endif()

# ---- optional parts ----
option(PERCH_ALL "a part that is AUTO counts as ON" OFF)
perch_find(libqrencode libqrencode-dev libqrencode)
perch_find(libpng libpng-dev libpng)
perch_find(libcurl libcurl4-openssl-dev libcurl>=7.68)
perch_find(cJSON libcjson-dev libcjson>=1.7.13)
perch_find(OpenSSL libssl-dev libcrypto>=3)
perch_find(cmocka libcmocka-dev cmocka)
perch_find(CZMQ libczmq-dev libczmq)
if(NOT EXISTS ${PROJECT_SOURCE_DIR}/services/extras)
	set(lack_folder "the folder services/extras")
endif()
perch_part(EXTRAS "the extras" folder)
foreach(part WEB MQTT AIRWAY)
	if(NOT HAS_EXTRAS AND PERCH_${part} AND NOT PERCH_${part} MATCHES "^(AUTO|auto)$")
		message(SEND_ERROR " PERCH_${part} is one of the extras, which are off.")
	endif()
endforeach()
perch_part(QR "QR codes" libqrencode libpng)
perch_part(ETCD "the engine etcd" libcurl cJSON)
perch_part(OPENSSL "fast mining" OpenSSL)
perch_part(TESTS "the tests" cmocka CZMQ)

# ---- the other layers ----
perch_layer(shared/consensus perch_contract)
perch_layer(shared/replica perch_consensus)
perch_layer(shared/store perch_contract perch_disk Library::LevelDB)
perch_layer(shared/service perch_config perch_bus perch_text)
perch_layer(shared/monitor perch_calls perch_service)
perch_layer(shared/sheet perch_client)
if(HAS_OPENSSL)
	target_compile_definitions(perch_crypto PRIVATE PERCH_OPENSSL)
	target_link_libraries(perch_crypto PUBLIC PkgConfig::OpenSSL)
endif()

file(GLOB engines CONFIGURE_DEPENDS shared/consensus/*/engine.c)
list(TRANSFORM engines REPLACE ".*/([^/]*)/engine.c" "engine_\\1")
perch_plug_ins(perch_consensus engines engine_ops shared/consensus/engine.h ${engines})

# ---- the programs of the core ----
# The target `programs` builds all that people run, but no tests. The target
# `demo` builds what run/cluster.sh starts without options.
set(PERCH_BIN ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PERCH_BIN})
add_custom_target(programs)
perch_program(services/node perch_monitor perch_replica perch_store)
perch_program(services/evaluator perch_monitor perch_replica perch_store)
perch_program(services/observer perch_monitor)
perch_program(services/wallet perch_monitor perch_plan perch_sheet perch_consensus)
perch_program(services/controller perch_monitor perch_port perch_geo)

# The launcher cuts links and makes load with these two.
add_executable(perch-relay run/cluster/relay.c)
target_link_libraries(perch-relay perch_service)
add_executable(perch-traffic run/cluster/traffic.c)
target_link_libraries(perch-traffic perch_client perch_service)
include(run/cmake/launcher.cmake)

add_custom_target(demo)
add_dependencies(demo perch perch-node perch-evaluator perch-observer perch-wallet
	perch-controller perch-relay perch-traffic)
add_dependencies(programs demo)
if(TARGET perch_addon)
	add_dependencies(demo perch_addon)
endif()

# Without an optional part, its file "absent.c" tells the user how to get it.
if(HAS_ETCD)
	perch_leave_out(perch_node "/etcd/absent.c$")
	# perch-node loads libcurl only when it uses etcd, so the linker drops it.
	target_link_libraries(perch_node PUBLIC PkgConfig::cJSON PkgConfig::libcurl)
else()
	perch_leave_out(perch_node "/etcd/(etcd|http|json).c$")
endif()
if(HAS_QR)
	perch_leave_out(perch_wallet "/qr_absent.c$")
	target_link_libraries(perch_wallet PUBLIC PkgConfig::libqrencode PkgConfig::libpng)
else()
	perch_leave_out(perch_wallet "/qr(_code)?.c$")
endif()

file(GLOB commands CONFIGURE_DEPENDS services/wallet/commands/*.c)
list(TRANSFORM commands REPLACE ".*/(.*).c" "command_\\1")
perch_plug_ins(perch_wallet commands command services/wallet/wallet.h ${commands})

# ---- the extras, and the simulator, which is built on their laboratory ----
include(tests/model/model.cmake OPTIONAL) # the container is built without tests/
if(HAS_EXTRAS)
	include(services/extras/extras.cmake)
	include(tests/sim/sim.cmake OPTIONAL)
endif()

# The pad drivers, with those that the extras have added.
get_target_property(drivers perch_controller SOURCES)
list(FILTER drivers INCLUDE REGEX "/drivers/[^/]*/driver.c$")
list(TRANSFORM drivers REPLACE ".*/([^/]*)/driver.c" "driver_\\1")
list(SORT drivers)
perch_plug_ins(perch_controller drivers driver services/controller/driver.h ${drivers})

# Remove the programs of the parts that are now off.
file(GLOB programs RELATIVE ${PERCH_BIN} ${PERCH_BIN}/perch-*)
foreach(program ${programs})
	if(NOT TARGET ${program})
		file(REMOVE ${PERCH_BIN}/${program})
	endif()
endforeach()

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
