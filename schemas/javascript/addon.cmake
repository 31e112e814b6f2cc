# Build perch.node, through which the JavaScript package calls libperch. Without
# the headers of Node.js, the build leaves it out.
find_program(NODE node)
if(NODE)
	file(REAL_PATH ${NODE} node_program)
	cmake_path(GET node_program PARENT_PATH node_folder)
endif()
find_path(NODE_INCLUDE_DIR node_api.h HINTS ${node_folder}/../include
	PATH_SUFFIXES node)
if(NOT NODE_INCLUDE_DIR)
	return()
endif()

add_library(perch_addon MODULE ${CMAKE_CURRENT_LIST_DIR}/addon.c)
target_include_directories(perch_addon PRIVATE ${PROJECT_SOURCE_DIR}/shared)
target_include_directories(perch_addon SYSTEM PRIVATE ${NODE_INCLUDE_DIR})
target_link_libraries(perch_addon PRIVATE perch)
# A job calls the addon when it ends, even after a worker thread has unloaded it.
target_link_options(perch_addon PRIVATE -Wl,-z,nodelete)
set_target_properties(perch_addon PROPERTIES OUTPUT_NAME perch PREFIX "" SUFFIX .node)
