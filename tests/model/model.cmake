# Build the model of the timetable and the random operations, for the simulator,
# the fuzz targets and the unit tests.
perch_layer(tests/model perch_contract)
target_include_directories(perch_model PUBLIC ${PROJECT_SOURCE_DIR}/tests
	${PROJECT_SOURCE_DIR}/services)
set_target_properties(perch_model PROPERTIES EXCLUDE_FROM_ALL ON)
