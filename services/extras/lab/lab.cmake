# Build the laboratory: the target `lab`, which run/lab.sh makes. It needs clang
# and a download, so the other targets do not depend on it.
set(LAB ${PROJECT_BINARY_DIR}/lab)
set(LAB_HTML ${PROJECT_BINARY_DIR}/share/perch/lab.html)

# The pure layers, and this folder without its example engine.
set(lab_sources ${PROJECT_SOURCE_DIR}/shared/text/json.c)
foreach(layer po base wire crypto ledger contract consensus replica)
	get_target_property(sources perch_${layer} SOURCES)
	list(APPEND lab_sources ${sources})
endforeach()
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.c)
list(FILTER sources EXCLUDE REGEX "/services/extras/lab/example/")
list(APPEND lab_sources ${sources})

wasm_module(${LAB}/lab.wasm SOURCES ${lab_sources} LIBRARIES libsodium
	OPTIONS -Wl,--wrap=signature_make,--wrap=signature_check)

wasm_page(${LAB_HTML} ${CMAKE_CURRENT_LIST_DIR}/page/lab.css
	MODULES ${LAB}/lab.wasm LIBRARIES libsodium)
add_custom_target(lab DEPENDS ${LAB_HTML})
install(FILES ${LAB_HTML} DESTINATION share/perch COMPONENT programs OPTIONAL)
