# Build the verifier and the offline checker: the target `verifier`, which
# run/verifier.sh makes. The target `desk` has only the part that the desk needs.
set(VERIFIER_WASM ${PROJECT_BINARY_DIR}/share/perch/verifier.wasm)
set(CHECK_HTML ${PROJECT_BINARY_DIR}/share/perch/check.html)

set(verifier_sources
	base/base45 base/check base/err base/hex base/view base/text_file
	client/clearance client/clearance_text client/convert client/history
	client/members client/start
	config/duration config/engine_names config/genesis config/genesis_check
	config/member_changes config/zpl contract/cause contract/clearance_file
	contract/governance/node_change
	contract/governance/protocol contract/policy/local_time contract/refusal
	contract/readiness/readiness contract/state/earth
	crypto/crypto crypto/ed25519 crypto/merkle inet/endpoint inet/ip
	ledger/block ledger/envelope ledger/signed_batch ledger/tx ledger/vote
	plan/bounds/matching plan/bounds/prices plan/bounds/read plan/bounds/rules
	plan/bounds/select plan/bounds/stops plan/landing_pad plan/locked
	plan/stop plan/uncleared po/po text/date_list text/json text/scan
	text/written_time wire/aircraft_id wire/text wire/wire)
list(TRANSFORM verifier_sources REPLACE ".+" "${PROJECT_SOURCE_DIR}/shared/\\0.c")
list(APPEND verifier_sources ${PROJECT_SOURCE_DIR}/services/wallet/print/qr_code.c
	${CMAKE_CURRENT_LIST_DIR}/lines.c ${CMAKE_CURRENT_LIST_DIR}/plan_case.c
	${CMAKE_CURRENT_LIST_DIR}/verifier.c ${CMAKE_CURRENT_LIST_DIR}/wait_case.c)

# The texts of all programs would be most of the module.
add_custom_command(OUTPUT ${GEN}/po_verifier.c
	COMMAND ${Python3_EXECUTABLE} ${PO}/catalog.py ${PO}/ja.po
		${GEN}/po_verifier.c ${verifier_sources}
	DEPENDS ${PO}/catalog.py ${PO}/ja.po)
wasm_module(${VERIFIER_WASM} LIBRARIES libsodium qrencode
	SOURCES ${verifier_sources} ${GEN_C} ${GEN}/po_verifier.c
	OPTIONS -Wl,--export=malloc,--export=free)

wasm_module(${WASM}/reader.wasm LIBRARIES zbar
	SOURCES ${CMAKE_CURRENT_LIST_DIR}/reader.c
		${PROJECT_SOURCE_DIR}/shared/base/check.c)
wasm_page(${CHECK_HTML} ${CMAKE_CURRENT_LIST_DIR}/page/check.css
	MODULES ${VERIFIER_WASM} ${WASM}/reader.wasm
	LIBRARIES libsodium qrencode zbar
	LICENCES ${CMAKE_CURRENT_LIST_DIR}/NOTICE)

add_custom_target(desk DEPENDS ${VERIFIER_WASM})
add_custom_target(verifier DEPENDS ${CHECK_HTML})
add_dependencies(verifier desk)
install(FILES ${VERIFIER_WASM} ${CHECK_HTML} DESTINATION share/perch
	COMPONENT programs OPTIONAL)
if(HAS_WEB)
	install(CODE "if(NOT EXISTS \"${VERIFIER_WASM}\")
		message(\"The booking desk will not work: it lacks its verifier. Run \"
			\"PERCH_BUILD=${PROJECT_BINARY_DIR} run/verifier.sh, and install again.\")
		endif()" COMPONENT programs)
endif()
