# Generate the C codecs and the public headers of libperch from schemas/*.cddl.
set(GEN ${PROJECT_BINARY_DIR}/gen)
set(SCHEMAS common ledger terms contract snapshot request policy topic peer vote)
list(TRANSFORM SCHEMAS PREPEND ${PROJECT_SOURCE_DIR}/schemas/ OUTPUT_VARIABLE CDDL)
list(TRANSFORM CDDL APPEND .cddl)
set(GEN_C ${GEN}/gen/table.c)
set(GEN_H ${GEN}/gen/table.h)
foreach(schema ${SCHEMAS})
	list(APPEND GEN_C ${GEN}/gen/${schema}.c)
	list(APPEND GEN_H ${GEN}/gen/${schema}.h)
endforeach()
set(OPERATIONS_C ${GEN}/gen/operations.c)
list(APPEND GEN_H ${GEN}/gen/operations.h ${GEN}/gen/operations.def)
add_custom_command(OUTPUT ${GEN_C} ${OPERATIONS_C} BYPRODUCTS ${GEN_H}
	COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/schemas/gen.py
		--out ${GEN}/gen ${CDDL}
	DEPENDS ${PROJECT_SOURCE_DIR}/schemas/gen.py
		${PROJECT_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> C")
set(PUBLIC_C ${GEN}/gen/export.c ${GEN}/gen/ops.c)
set(PUBLIC_H ${GEN}/perch/records.h ${GEN}/perch/ops.h)
add_custom_command(OUTPUT ${PUBLIC_C}
	BYPRODUCTS ${PUBLIC_H} ${GEN}/gen/export.h
	COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/schemas/public.py
		--out ${GEN} ${CDDL}
	DEPENDS ${PROJECT_SOURCE_DIR}/schemas/public.py
		${PROJECT_SOURCE_DIR}/schemas/gen.py
		${PROJECT_SOURCE_DIR}/schemas/cddl.py ${CDDL}
	COMMENT "schemas/*.cddl -> libperch")

add_custom_target(perch_gen DEPENDS ${GEN_C} ${OPERATIONS_C} ${PUBLIC_C})
