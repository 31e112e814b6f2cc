# The toolchain of `run/build.sh arm64`: Clang, the linker and the runtime of
# Debian's cross compiler (which is itself too old for C23), the libraries that
# run/sysroot.sh has unpacked, and QEMU to run the tests.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_C_COMPILER_TARGET aarch64-linux-gnu)
get_filename_component(CMAKE_SYSROOT ../../build/arm64/root ABSOLUTE
	BASE_DIR ${CMAKE_CURRENT_LIST_DIR})
# The Cortex-A53 has only the instructions that every arm64 board has. QEMU's
# default processor also signs each return address, which slows the tests down
# up to 20 times.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -cpu cortex-a53
	-L ${CMAKE_SYSROOT})

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR}
	${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig)
