# Compile C to WebAssembly, for the laboratory and the verifier. This needs clang
# and downloads, so the default target depends on no module.
set(WASM ${PROJECT_BINARY_DIR}/wasm)
set(WASM_TOOLS ${CMAKE_CURRENT_LIST_DIR})
# Debian's wasi-libc has only the target's former name, which Clang deprecates.
set(wasm_cc clang-22 --target=wasm32-wasi -Wno-deprecated --sysroot=/usr
	-mbulk-memory -ftls-model=local-exec)

foreach(library libsodium qrencode zbar)
	add_custom_command(OUTPUT ${WASM}/${library}/library.o
		COMMAND ${WASM_TOOLS}/library.sh ${library} ${WASM}/${library}
			${wasm_cc}
		DEPENDS ${WASM_TOOLS}/library.sh
		COMMENT "${library} -> WebAssembly")
endforeach()

# wasm_object(OUT SOURCE LIBRARY...): compile a file, and set OUT to its object.
# Modules share the objects of the files that they have in common.
function(wasm_object out source)
	string(REGEX REPLACE ".*/([^/]*)/([^/]*)/([^/]*)$" "\\1_\\2_\\3" name
		${source})
	set(${out} ${WASM}/${name}.o PARENT_SCOPE)
	get_property(is_known GLOBAL PROPERTY wasm_${name} SET)
	if(is_known)
		return()
	endif()
	set_property(GLOBAL PROPERTY wasm_${name} ON)

	list(TRANSFORM ARGN REPLACE ".+" "-I${WASM}/\\0/include"
		OUTPUT_VARIABLE includes)
	list(TRANSFORM ARGN REPLACE ".+" "${WASM}/\\0/library.o"
		OUTPUT_VARIABLE libraries)
	add_custom_command(OUTPUT ${WASM}/${name}.o
		COMMAND ${wasm_cc} -std=gnu23 -Oz -D_GNU_SOURCE
			-I${PROJECT_SOURCE_DIR}/shared -I${PROJECT_SOURCE_DIR}/services
			-I${PROJECT_SOURCE_DIR}/shared/client/include -I${GEN}
			-I${EXTRAS} ${includes}
			-ffile-prefix-map=${PROJECT_BINARY_DIR}/=
			-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=
			-MD -MF ${WASM}/${name}.d -c ${source} -o ${WASM}/${name}.o
		DEPENDS ${source} ${libraries} perch_gen
		DEPFILE ${WASM}/${name}.d
		COMMENT "${name} -> WebAssembly")
endfunction()

# wasm_module(FILE SOURCES ... LIBRARIES ... [OPTIONS ...]): link a module. It
# has only the functions that its exports reach.
function(wasm_module file)
	cmake_parse_arguments(PARSE_ARGV 1 the "" "" "SOURCES;LIBRARIES;OPTIONS")
	list(TRANSFORM the_LIBRARIES REPLACE ".+" "${WASM}/\\0/library.o"
		OUTPUT_VARIABLE objects)
	foreach(source ${the_SOURCES})
		wasm_object(object ${source} ${the_LIBRARIES})
		list(APPEND objects ${object})
	endforeach()

	get_filename_component(folder ${file} DIRECTORY)
	get_filename_component(name ${file} NAME)
	# A stack that comes first cannot overflow into the data.
	add_custom_command(OUTPUT ${file}
		COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
		COMMAND ${wasm_cc} -mexec-model=reactor -o ${file}
			-Wl,--strip-all,--fatal-warnings
			-Wl,--stack-first,-z,stack-size=2097152
			${the_OPTIONS} ${objects}
		DEPENDS ${objects}
		COMMENT ${name})
endfunction()

# wasm_page(FILE STYLE MODULES ... LIBRARIES ... [LICENCES ...]): pack the folder
# of a style sheet, its texts, its modules and their licences into one HTML file.
function(wasm_page file style)
	cmake_parse_arguments(PARSE_ARGV 2 the "" "" "MODULES;LIBRARIES;LICENCES")
	list(TRANSFORM the_LIBRARIES REPLACE ".+"
		"${WASM}/\\0/copyright" OUTPUT_VARIABLE notices)
	get_filename_component(folder ${style} DIRECTORY)
	file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.*
		${PROJECT_SOURCE_DIR}/services/extras/web/page/*.*)
	file(RELATIVE_PATH page ${PROJECT_SOURCE_DIR}/services ${folder})
	set(texts ${GEN}/${page}/ja.js)
	page_texts(${texts} ${folder}/index.html ${folder}/main.js)

	get_filename_component(folder ${file} DIRECTORY)
	get_filename_component(name ${file} NAME)
	add_custom_command(OUTPUT ${file}
		COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
		COMMAND ${Python3_EXECUTABLE} ${WASM_TOOLS}/pack.py ${file} ${style}
			${the_MODULES} ${texts} ${the_LICENCES} ${notices}
			/usr/share/doc/wasi-libc/copyright
		DEPENDS ${the_MODULES} ${the_LICENCES} ${WASM_TOOLS}/pack.py
			${WASM_TOOLS}/unpack.js ${sources} ${texts}
		COMMENT ${name})
endfunction()
