# Build the programs that run/cluster.sh starts around a network, in place of
# real docks and operators.
set(demo ${CMAKE_CURRENT_LIST_DIR})

add_executable(perch-fleet ${demo}/fleet/main.c ${demo}/fleet/ledger.c
	${demo}/fleet/dispatch.c ${demo}/fleet/pilot.c ${demo}/fleet/divert.c)
target_link_libraries(perch-fleet perch_plan perch_service perch_mavlink)
add_dependencies(programs perch-fleet)
add_dependencies(demo perch-fleet)
install(TARGETS perch-fleet DESTINATION ${PERCH_HELPERS} COMPONENT programs)

if(NOT HAS_MQTT)
	return()
endif()
# Unit tests use the library with a broker in memory.
add_library(perch_ports STATIC ${demo}/ports/ports.c ${demo}/ports/dock.c
	${demo}/ports/port.c ${demo}/ports/device.c)
target_link_libraries(perch_ports PUBLIC perch_mqtt)
add_executable(perch-ports ${demo}/ports/main.c)
target_link_libraries(perch-ports perch_ports)
add_dependencies(programs perch-ports)
install(TARGETS perch-ports RUNTIME COMPONENT programs) # people inject faults with it
