# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# wheel/librollcall.so.1: the same objects as the ordinary library, linked so that they need only what every
# Linux with glibc has. libgcc stays shared, because its archive may need glibc 2.35.
set(wheel "${PROJECT_BINARY_DIR}/wheel")

# Debian compiles libnghttp2.a for programs, which own `stderr`. In a library it gets a copy of that pointer.
find_library(ROLLCALL_NGHTTP2_ARCHIVE libnghttp2.a REQUIRED)
file(CONFIGURE OUTPUT "${wheel}/nghttp2_stderr.cpp" CONTENT "#include <cstdio>\nFILE* nghttp2_stderr = stderr;\n")
add_custom_command(OUTPUT "${wheel}/libnghttp2.a" DEPENDS "${ROLLCALL_NGHTTP2_ARCHIVE}" VERBATIM
  COMMAND "${CMAKE_OBJCOPY}" --redefine-sym stderr=nghttp2_stderr "${ROLLCALL_NGHTTP2_ARCHIVE}"
          "${wheel}/libnghttp2.a")

set(archives sodium sqlite3 ssl crypto ${ROLLCALL_OPENSSL_STATIC_LIBRARIES})
list(FILTER archives EXCLUDE REGEX "^(dl|m|pthread)$")  # parts of glibc
list(TRANSFORM archives REPLACE "^([a-z0-9]+)$" "-l:lib\\1.a")
rollcall_c_library(rollcall_wheel "${wheel}/libnghttp2.a" ${archives})
target_sources(rollcall_wheel PRIVATE "${wheel}/nghttp2_stderr.cpp" "${wheel}/libnghttp2.a"
                                      src/system/io/tls/bundled_openssl.cpp)
# GNU ld: mold asks for glibc 2.36 because of a function of libstdc++ that it has dropped.
target_link_options(rollcall_wheel PRIVATE -static-libstdc++ -fuse-ld=bfd)
set_target_properties(rollcall_wheel PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${wheel}" SKIP_BUILD_RPATH ON)
