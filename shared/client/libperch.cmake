# Build and install libperch for other projects: one shared library, its headers,
# and the files for find_package(perch) and pkg-config. The library contains all
# layers that it needs, and exports only names that begin with perch_.
target_include_directories(perch_client PUBLIC
	${CMAKE_CURRENT_LIST_DIR}/include)

add_library(perch SHARED $<TARGET_OBJECTS:perch_client>
	$<TARGET_OBJECTS:perch_calls> $<TARGET_OBJECTS:perch_port>
	$<TARGET_OBJECTS:perch_binding>)
add_library(perch::perch ALIAS perch)
target_include_directories(perch INTERFACE
	"$<BUILD_INTERFACE:${CMAKE_CURRENT_LIST_DIR}/include;${GEN}>")
# Callers allocate the structs of libperch, and a minor release may add fields.
set_target_properties(perch PROPERTIES LINKER_LANGUAGE C
	VERSION ${PROJECT_VERSION}
	SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})
target_link_libraries(perch PRIVATE perch_binding)
# The library is no server, so this file keeps the proxy out of it. The linker
# can leave the proxy out only if it shares no unit with other files.
set(bus ${PROJECT_SOURCE_DIR}/shared/bus)
perch_leave_out(perch_bus "/proxy_absent.c$")
target_sources(perch PRIVATE ${bus}/proxy_absent.c)
file(GLOB proxy ${bus}/proxy*.c)
set_source_files_properties(${proxy} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# A thread of the library can outlast the module that has loaded it.
target_link_options(perch PRIVATE -Wl,-z,nodelete
	-Wl,--version-script=${CMAKE_CURRENT_LIST_DIR}/perch.map)
set_target_properties(perch PROPERTIES LINK_DEPENDS
	${CMAKE_CURRENT_LIST_DIR}/perch.map)

# perch.pc names its folders relative to itself, so that it holds for each
# prefix that is given to `cmake --install`.
set(pc_folder ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig)
file(RELATIVE_PATH pc_prefix ${pc_folder} ${CMAKE_INSTALL_PREFIX})
file(RELATIVE_PATH pc_include ${pc_folder} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
# pkg-config sorts 1.2.0~rc.1 before 1.2.0.
string(REPLACE "-" "~" pc_version "${PROJECT_VERSION}${PERCH_CANDIDATE}")
configure_file(${CMAKE_CURRENT_LIST_DIR}/perch.pc.in
	${PROJECT_BINARY_DIR}/perch.pc @ONLY)
# With the build folder in PKG_CONFIG_PATH, pkg-config prefers this file.
configure_file(${CMAKE_CURRENT_LIST_DIR}/perch-uninstalled.pc.in
	${PROJECT_BINARY_DIR}/perch-uninstalled.pc @ONLY)

install(TARGETS perch EXPORT perch LIBRARY COMPONENT perch
	INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
install(DIRECTORY ${CMAKE_CURRENT_LIST_DIR}/include/perch
	TYPE INCLUDE COMPONENT perch)
install(FILES ${PUBLIC_H} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/perch
	COMPONENT perch)
install(FILES ${PROJECT_BINARY_DIR}/perch.pc
	DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT perch)

# The library has no public dependency, so its exported target is the whole
# package. Within a major version, a later release compiles the same programs.
include(CMakePackageConfigHelpers)
write_basic_package_version_file(perch-config-version.cmake
	COMPATIBILITY SameMajorVersion)
set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/perch)
install(EXPORT perch NAMESPACE perch:: FILE perch-config.cmake
	DESTINATION ${package_folder} COMPONENT perch)
install(FILES ${PROJECT_BINARY_DIR}/perch-config-version.cmake
	DESTINATION ${package_folder} COMPONENT perch)
