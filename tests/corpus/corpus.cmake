# Build the programs that replay and record the frozen rules: see README.md.
add_executable(corpus_replay ${TESTS}/corpus/replay.c
	${TESTS}/corpus/variants.c)
target_link_libraries(corpus_replay perch_service)
optimise(corpus_replay)
read_markers(markers ${TESTS}/corpus/check.py)
marked_test(corpus MARKERS ${markers} BUILDS corpus_replay COMMAND
	${DEBIAN_PYTHON} -B ${TESTS}/corpus/check.py $<TARGET_FILE:corpus_replay>)

add_library(perch_recorder STATIC ${TESTS}/corpus/recorder.c)
target_link_libraries(perch_recorder PUBLIC perch_contract)
target_link_options(perch_recorder INTERFACE -Wl,--undefined=__wrap_state_init
	-Wl,--wrap=state_init,--wrap=state_set_chain
	-Wl,--wrap=contract_begin,--wrap=contract_execute)
option(PERCH_RECORD "link the corpus's recorder into the unit tests" OFF)
if(PERCH_RECORD)
	target_link_libraries(perch_unit PUBLIC perch_recorder)
endif()
