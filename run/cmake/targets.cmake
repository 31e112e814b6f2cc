# Functions that turn a folder into a library or a program.

# perch_layer(FOLDER LIBRARY...): make the library perch_NAME from the C files of
# a folder, whose last component is NAME. tests/source/layers.py reads these
# calls, so that a file includes only what its folder links.
function(perch_layer folder)
	cmake_path(GET folder FILENAME name)
	file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.c)
	add_library(perch_${name} STATIC ${sources})
	target_include_directories(perch_${name} PUBLIC
		${PROJECT_SOURCE_DIR}/shared ${GEN})
	target_link_libraries(perch_${name} PUBLIC ${ARGN})
	add_dependencies(perch_${name} perch_gen)
endfunction()

# perch_program(FOLDER LIBRARY...): make the same library, which the tests link,
# and from it the installed program perch-NAME.
function(perch_program folder)
	perch_layer(${folder} ${ARGN})
	cmake_path(GET folder FILENAME name)
	cmake_path(GET folder PARENT_PATH parent)
	target_include_directories(perch_${name} PUBLIC ${PROJECT_SOURCE_DIR}/${parent})
	add_executable(perch-${name} $<TARGET_OBJECTS:perch_${name}>)
	target_link_libraries(perch-${name} perch_${name})
	add_dependencies(programs perch-${name})
	install(TARGETS perch-${name} RUNTIME COMPONENT programs)
endfunction()

# perch_leave_out(TARGET REGEX): do not compile the files that match.
function(perch_leave_out target regex)
	get_target_property(sources ${target} SOURCES)
	list(FILTER sources EXCLUDE REGEX "${regex}")
	set_target_properties(${target} PROPERTIES SOURCES "${sources}")
endfunction()

# perch_plug_ins(TARGET TABLE TYPE HEADER NAME...): generate the table `const
# struct TYPE *const TABLE[]`, ended by NULL. Each NAME is a `const struct TYPE`
# in a file of its own, and NAME[] is an array of them.
function(perch_plug_ins target table type header)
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

# perch_install_link(LINK TARGET COMPONENT): install a relative symbolic link, so
# that an installation can move. Both paths are destinations as for install().
function(perch_install_link link target component)
	cmake_path(GET link PARENT_PATH folder)
	cmake_path(GET link FILENAME name)
	cmake_path(ABSOLUTE_PATH folder BASE_DIRECTORY ${CMAKE_INSTALL_PREFIX}
		OUTPUT_VARIABLE base)
	cmake_path(ABSOLUTE_PATH target BASE_DIRECTORY ${CMAKE_INSTALL_PREFIX})
	cmake_path(RELATIVE_PATH target BASE_DIRECTORY ${base})
	file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/links)
	file(CREATE_LINK ${target} ${PROJECT_BINARY_DIR}/links/${name} SYMBOLIC)
	install(FILES ${PROJECT_BINARY_DIR}/links/${name} DESTINATION ${folder}
		COMPONENT ${component})
endfunction()
