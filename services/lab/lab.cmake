# Build the laboratory: the target `lab`, which run/lab.sh makes. It needs clang
# and a download, so the other targets do not depend on it.
set(LAB ${CMAKE_BINARY_DIR}/lab)
set(LAB_HTML ${CMAKE_BINARY_DIR}/share/perch/lab.html)

# The pure layers, and the simulator without its processes, its real files, its
# aircraft and the controller.
set(lab_sources ${CMAKE_SOURCE_DIR}/shared/service/json.c)
foreach(layer po base wire crypto ledger contract consensus replica)
	get_target_property(sources perch_${layer} SOURCES)
	list(APPEND lab_sources ${sources})
endforeach()
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.c)
file(GLOB_RECURSE simulator CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/sim/*.c)
list(APPEND sources ${simulator})
list(FILTER sources EXCLUDE REGEX "/(main|run|summary|study|files|replay).c$")
list(FILTER sources EXCLUDE REGEX "/services/sim/(apron|flights|island)/")
list(APPEND lab_sources ${sources})

wasm_module(${LAB}/lab.wasm SOURCES ${lab_sources} LIBRARIES libsodium
	OPTIONS -Wl,--wrap=signature_make,--wrap=signature_check)

wasm_page(${LAB_HTML} ${CMAKE_CURRENT_LIST_DIR}/page/lab.css
	MODULES ${LAB}/lab.wasm LIBRARIES libsodium)
add_custom_target(lab DEPENDS ${LAB_HTML})
install(FILES ${LAB_HTML} DESTINATION share/perch COMPONENT programs OPTIONAL)
