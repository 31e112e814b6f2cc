# Collect the licences of the libraries that ../bundle.cmake copies.

# Set `package` to the Debian package that has installed this file, or to "".
function(find_owner library)
	# dpkg lists a file of /usr/lib under that folder or under /lib.
	file(REAL_PATH ${library} path)
	string(REGEX REPLACE "^/usr" "" alias ${path})
	execute_process(COMMAND dpkg-query --search ${path} ${alias}
		OUTPUT_VARIABLE owners ERROR_QUIET)
	string(REGEX MATCH "^[^ ,]+: " package "${owners}")
	string(REPLACE ": " "" package "${package}")
	return(PROPAGATE package)
endfunction()

# Copy a copyright file of Debian, and the standard licences that it refers to.
function(copy_copyright copyright folder name)
	file(COPY_FILE ${copyright} ${folder}/${name}.txt)
	file(READ ${copyright} text)
	string(REGEX MATCHALL "/usr/share/common-licenses/[-.A-Za-z0-9]*[A-Za-z0-9]" paths "${text}")
	foreach(path ${paths})
		cmake_path(GET path FILENAME licence)
		if(EXISTS ${path})
			file(COPY_FILE ${path} ${folder}/${licence}.txt)
		endif()
	endforeach()
endfunction()

# copy_licences(FOLDER LIBRARY...): fill the folder. Its README.txt lists each
# library with its licence and its source package.
function(copy_licences folder)
	file(MAKE_DIRECTORY ${folder})
	file(COPY_FILE ${SOURCE}/LICENSE ${folder}/perch.txt)
	set(index "libperch.so: perch.txt\n")

	foreach(library ${ARGN})
		cmake_path(GET library FILENAME name)
		find_owner(${library})
		string(REGEX REPLACE ":.*" "" plain "${package}") # without the architecture
		set(copyright /usr/share/doc/${plain}/copyright)
		if(NOT package OR NOT EXISTS ${copyright})
			string(APPEND index "${name}: LICENCE NOT FOUND; copied from ${library}\n")
			list(APPEND unknown ${name})
			continue()
		endif()

		copy_copyright(${copyright} ${folder} ${plain})
		execute_process(COMMAND dpkg-query --show
			[[--showformat=${source:Package}=${source:Version}]] ${package}
			OUTPUT_VARIABLE source COMMAND_ERROR_IS_FATAL ANY)
		string(APPEND index "${name}: ${plain}.txt; apt-get source ${source}\n")
	endforeach()

	file(WRITE ${folder}/README.txt
		"The libraries in the folder above, with their licences and sources. Only the\n"
		"names and search paths in these copies differ from the original files.\n\n${index}")
	if(unknown)
		list(JOIN unknown ", " unknown)
		message(WARNING " No Debian package has the licence of ${unknown}.\n"
			" Add these licences before you distribute the package.")
	endif()
endfunction()
