# Install the launcher as perch-cluster, and the manual with its examples.
# run/cluster/installation.py depends on this layout.
set(PERCH_HELPERS ${CMAKE_INSTALL_LIBEXECDIR}/perch)

install(TARGETS perch-relay perch-traffic DESTINATION ${PERCH_HELPERS} COMPONENT programs)
install(PROGRAMS run/cluster.sh run/python.sh DESTINATION ${PERCH_HELPERS}
	COMPONENT programs)
install(DIRECTORY run/cluster DESTINATION ${PERCH_HELPERS} COMPONENT programs
	FILES_MATCHING PATTERN *.py PATTERN help.txt PATTERN __pycache__ EXCLUDE)
perch_install_link(${CMAKE_INSTALL_BINDIR}/perch-cluster ${PERCH_HELPERS}/cluster.sh programs)
perch_install_link(${PERCH_HELPERS}/bin ${CMAKE_INSTALL_BINDIR} programs)
perch_install_link(${PERCH_HELPERS}/doc ${CMAKE_INSTALL_DOCDIR} programs)

install(CODE "set(manual [[${CMAKE_INSTALL_DOCDIR}]])
	cmake_path(ABSOLUTE_PATH manual BASE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}\")
	execute_process(COMMAND [[${Python3_EXECUTABLE}]] -B
		[[${PROJECT_SOURCE_DIR}/run/site/install.py]] \"\$ENV{DESTDIR}\${manual}\"
		OUTPUT_VARIABLE files OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
	string(REPLACE \"\\n\" \";\" files \"\${files}\")
	list(TRANSFORM files PREPEND \"\${manual}/\")
	list(APPEND CMAKE_INSTALL_MANIFEST_FILES \${files})" COMPONENT manual)
# The examples use the Python package beside them, which loads this library.
perch_install_link(${CMAKE_INSTALL_DOCDIR}/schemas/python/perch/lib/libperch.so
	${CMAKE_INSTALL_LIBDIR}/libperch.so.${PROJECT_VERSION} manual)
