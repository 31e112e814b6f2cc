# Build the optional features. They use the core, and the core uses none of them.
perch_find(libmicrohttpd libmicrohttpd-dev libmicrohttpd>=0.9.75)
perch_find(utf8proc libutf8proc-dev libutf8proc)
perch_find(zlib zlib1g-dev zlib)
perch_find(libmosquitto libmosquitto-dev libmosquitto>=2.0)
perch_find(SQLite libsqlite3-dev sqlite3>=3.37)
perch_find_files(cjose libcjose-dev cjose/cjose.h cjose)
perch_part(WEB "the page (perch-web)" libmicrohttpd utf8proc zlib cJSON)
perch_part(MQTT "the pad driver mqtt" libmosquitto cJSON)
perch_part(AIRWAY "the port service (perch-airway)" libmicrohttpd cjose SQLite
	OpenSSL PERCH_MQTT)

# ---- libraries that several extras use ----
# Only what links perch_extras can include the files of this folder.
set(EXTRAS ${CMAKE_CURRENT_LIST_DIR})
add_library(perch_extras INTERFACE)
target_include_directories(perch_extras INTERFACE ${EXTRAS} ${EXTRAS}/common
	${PROJECT_SOURCE_DIR}/services)

perch_layer(services/extras/common/sockets perch_extras perch_service)
perch_layer(services/extras/common/mavlink perch_sockets perch_config perch_geo)
if(HAS_MQTT)
	perch_layer(services/extras/common/mqtt perch_sockets perch_config
		PkgConfig::libmosquitto PkgConfig::cJSON)
endif()
if(HAS_WEB OR HAS_AIRWAY)
	perch_layer(services/extras/common/http perch_sockets PkgConfig::libmicrohttpd)
endif()

# ---- the programs behind `perch-wallet fly` and `perch-wallet notify` ----
perch_layer(services/extras/fly/pilot perch_mavlink perch_monitor perch_plan)
perch_program(services/extras/fly perch_wallet perch_pilot)
perch_leave_out(perch_fly "/fly/pilot/[^/]*(/[^/]*)?$")
perch_program(services/extras/notify perch_wallet perch_store)
add_dependencies(perch-fly perch-wallet)
add_dependencies(perch-notify perch-wallet)
add_dependencies(demo perch-fly)

# ---- pad drivers, which are linked into perch-controller ----
file(GLOB sources CONFIGURE_DEPENDS ${EXTRAS}/drivers/*/*.c)
if(HAS_MQTT)
	target_link_libraries(perch_controller PUBLIC perch_mqtt)
else()
	list(FILTER sources EXCLUDE REGEX "/drivers/mqtt/[^/]*$")
endif()
target_sources(perch_controller PRIVATE ${sources})
target_link_libraries(perch_controller PUBLIC perch_mavlink)
add_library(perch_drivers ALIAS perch_controller) # for tests/unit/extras/drivers

# ---- servers ----
# Generate the table of a server's routes. Each file api/NAME.c has an array of
# them, whose name is the prefix and NAME.
function(http_routes folder prefix)
	cmake_path(GET folder FILENAME name)
	file(GLOB routes CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/api/*.c)
	list(TRANSFORM routes REPLACE ".*/(.*).c" "${prefix}\\1[]")
	perch_plug_ins(perch_${name} ${name}_routes ${name}_route ${folder}/request.h
		${routes})
endfunction()

# Make the script with the Japanese texts of one web page.
file(GLOB_RECURSE page_scripts CONFIGURE_DEPENDS ${EXTRAS}/*.js)
function(page_texts script html main)
	add_custom_command(OUTPUT ${script}
		COMMAND ${Python3_EXECUTABLE} ${PO}/catalog.py ${PO}/ja.po
			${script} ${html} ${main}
		DEPENDS ${PO}/catalog.py ${PO}/ja.po ${page_scripts})
endfunction()

if(HAS_WEB)
	include(services/extras/web/web.cmake)
endif()
if(HAS_AIRWAY)
	perch_program(services/extras/airway perch_http perch_mqtt perch_monitor
		Library::cjose PkgConfig::SQLite PkgConfig::OpenSSL)
	http_routes(services/extras/airway airway_routes_)
endif()

# ---- the demo's programs, and the pages that run offline ----
include(services/extras/demo/demo.cmake)
include(run/cmake/wasm/wasm.cmake)
include(services/extras/lab/lab.cmake)
include(services/extras/check/check.cmake)
