# Build the laboratory: the target `lab`, which run/lab.sh makes. It needs clang
# and a download, so the other targets do not depend on it.
set(LAB ${CMAKE_BINARY_DIR}/lab)
set(LAB_HTML ${CMAKE_BINARY_DIR}/share/perch/lab.html)
set(wasm_cc clang --target=wasm32-wasi --sysroot=/usr -mbulk-memory
	-ftls-model=local-exec)

add_custom_command(OUTPUT ${LAB}/sodium/libsodium.o
	COMMAND ${CMAKE_CURRENT_LIST_DIR}/sodium.sh ${LAB}/sodium ${wasm_cc}
	DEPENDS ${CMAKE_CURRENT_LIST_DIR}/sodium.sh
	COMMENT "libsodium -> WebAssembly")

# The pure layers, and the simulator without its processes and real files.
set(lab_sources ${CMAKE_SOURCE_DIR}/shared/service/json.c)
foreach(layer po base wire crypto ledger contract consensus replica)
	get_target_property(sources perch_${layer} SOURCES)
	list(APPEND lab_sources ${sources})
endforeach()
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.c
	${CMAKE_SOURCE_DIR}/services/sim/*.c
	${CMAKE_SOURCE_DIR}/services/sim/naive/*.c)
list(FILTER sources EXCLUDE REGEX "/(main|run|summary|study|files|replay).c$")
list(APPEND lab_sources ${sources})

set(lab_objects ${LAB}/sodium/libsodium.o)
foreach(source ${lab_sources})
	string(REGEX REPLACE ".*/([^/]*)/([^/]*)/([^/]*)$" "\\1_\\2_\\3" name
		${source})
	add_custom_command(OUTPUT ${LAB}/${name}.o
		COMMAND ${wasm_cc} -std=gnu11 -Os -D_GNU_SOURCE
			-I${CMAKE_SOURCE_DIR}/shared -I${CMAKE_SOURCE_DIR}/services
			-I${GEN} -I${LAB}/sodium/include
			-ffile-prefix-map=${CMAKE_BINARY_DIR}/=
			-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=
			-MD -MF ${LAB}/${name}.d -c ${source} -o ${LAB}/${name}.o
		DEPENDS ${source} ${LAB}/sodium/libsodium.o perch_gen
		DEPFILE ${LAB}/${name}.d
		COMMENT "${name} -> WebAssembly")
	list(APPEND lab_objects ${LAB}/${name}.o)
endforeach()

# A stack that comes first cannot overflow into the data.
add_custom_command(OUTPUT ${LAB}/lab.wasm
	COMMAND ${wasm_cc} -mexec-model=reactor -o ${LAB}/lab.wasm
		-Wl,--strip-all,--compress-relocations
		-Wl,--stack-first,-z,stack-size=2097152
		-Wl,--wrap=signature_make,--wrap=signature_check ${lab_objects}
	DEPENDS ${lab_objects}
	COMMENT "lab.wasm")

file(GLOB lab_page CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/page/*)
add_custom_command(OUTPUT ${LAB_HTML}
	COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_BINARY_DIR}/share/perch
	COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/pack.py
		${LAB}/lab.wasm ${LAB_HTML}
	DEPENDS ${LAB}/lab.wasm ${CMAKE_CURRENT_LIST_DIR}/pack.py ${lab_page}
		${page}
	COMMENT "lab.html")
add_custom_target(lab DEPENDS ${LAB_HTML})
install(FILES ${LAB_HTML} DESTINATION share/perch COMPONENT programs OPTIONAL)
