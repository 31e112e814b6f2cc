# Build and install libperch for other projects: its headers, perch.pc for
# pkg-config, and one shared library. The library contains all layers that it
# needs, and exports only names that begin with perch_.
target_include_directories(perch_client PUBLIC
	${CMAKE_CURRENT_LIST_DIR}/include)

add_library(perch SHARED $<TARGET_OBJECTS:perch_client>)
add_dependencies(programs perch)
# Before release 1.0, each release may change the structs of libperch.
set_target_properties(perch PROPERTIES LINKER_LANGUAGE C
	VERSION ${PROJECT_VERSION}
	SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})
target_link_libraries(perch PRIVATE perch_config perch_bus)
target_link_options(perch PRIVATE
	-Wl,--version-script=${CMAKE_CURRENT_LIST_DIR}/perch.map)
set_target_properties(perch PROPERTIES LINK_DEPENDS
	${CMAKE_CURRENT_LIST_DIR}/perch.map)

configure_file(${CMAKE_CURRENT_LIST_DIR}/perch.pc.in
	${CMAKE_BINARY_DIR}/perch.pc @ONLY)
install(TARGETS perch LIBRARY DESTINATION lib COMPONENT perch)
install(DIRECTORY ${CMAKE_CURRENT_LIST_DIR}/include/perch
	DESTINATION include COMPONENT perch)
install(FILES ${PUBLIC_H} DESTINATION include/perch COMPONENT perch)
install(FILES ${CMAKE_BINARY_DIR}/perch.pc
	DESTINATION lib/pkgconfig COMPONENT perch)

string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
add_test(NAME install_perch COMMAND
	${CMAKE_SOURCE_DIR}/tests/install/check.sh ${CMAKE_BINARY_DIR}
	"${CMAKE_C_COMPILER}"
	"${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${build_type}}")
add_test(NAME install_cpp COMMAND
	${CMAKE_SOURCE_DIR}/tests/install/cpp.sh ${CMAKE_BINARY_DIR})
set_tests_properties(install_perch install_cpp PROPERTIES LABELS system
	SKIP_RETURN_CODE 77)
