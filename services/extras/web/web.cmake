# Build perch-web. The files of its pages are part of the program.
perch_program(services/extras/web perch_http perch_monitor perch_plan perch_sheet
	PkgConfig::utf8proc PkgConfig::cJSON PkgConfig::zlib)
http_routes(services/extras/web routes_)
add_dependencies(demo perch-web)

set(from ${CMAKE_CURRENT_LIST_DIR}/page)
set(texts ${GEN}/web/page/monitor/ja.js ${GEN}/web/page/desk/ja.js)
page_texts(${GEN}/web/page/monitor/ja.js ${from}/index.html ${from}/monitor/main.js)
page_texts(${GEN}/web/page/desk/ja.js ${from}/desk/index.html ${from}/desk/main.js)

file(GLOB_RECURSE page CONFIGURE_DEPENDS ${from}/*.*)
list(FILTER page EXCLUDE REGEX "README.md|[.]d[.]ts$")
list(APPEND page ${texts} ${CMAKE_CURRENT_LIST_DIR}/openapi.yaml
	${PROJECT_SOURCE_DIR}/schemas/messages.json)

set(arrays "")
set(rows "")
foreach(file ${page})
	string(REGEX REPLACE "^.*/(web/page|web|schemas)/" "" name ${file})
	string(MAKE_C_IDENTIFIER page_${name} array)
	string(APPEND arrays "static const unsigned char ${array}[] = {\n"
		"#embed \"${file}\"\n};\n")
	string(APPEND rows "\t{\"${name}\", {${array}, sizeof(${array})}},\n")
endforeach()
# The direct mode of ccache does not notice a change in an embedded file. The word
# __TIME__ turns that mode off, also in version 4.7, which ignores `ccache:disable`.
file(CONFIGURE OUTPUT ${GEN}/page_files.c CONTENT
"/* __TIME__ */
#include \"web/api/page.h\"

${arrays}
const struct page_file page_files[] = {
${rows}\t{},
};
" @ONLY)
set_source_files_properties(${GEN}/page_files.c PROPERTIES OBJECT_DEPENDS "${page}")
target_sources(perch_web PRIVATE ${GEN}/page_files.c)
