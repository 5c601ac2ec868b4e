# Compiler and linker hardening for every target, following OpenSSF's "Compiler Options Hardening Guide for C and C++".
# SECURITY.md lists the flags for users, and tests/install/hardening.py reads their effects from the programs.

add_compile_options(-fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security)
add_compile_definitions(_GLIBCXX_ASSERTIONS)

# glibc checks the sizes of buffers only in optimized code. Some compilers have a lower level built in.
add_compile_options("$<$<CONFIG:Release,RelWithDebInfo,MinSizeRel,Fuzz>:-U_FORTIFY_SOURCE;-D_FORTIFY_SOURCE=3>")

if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64)$")
  add_compile_options(-fcf-protection=full)
elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
  add_compile_options(-mbranch-protection=standard)
endif()

# These give undefined behavior a harmless meaning, which would hide it from the sanitizers. The guide's
# -fno-delete-null-pointer-checks is left out, because g++ cannot compile a recent Abseil with it (GCC bug 71962).
if(NOT QUORATE_SANITIZE)
  add_compile_options(-ftrivial-auto-var-init=zero -fno-strict-overflow -fno-strict-aliasing)
endif()

# CMAKE_POSITION_INDEPENDENT_CODE would compile the static libraries with -fPIC, which is slower. The flag that comes last
# wins, so the few shared libraries of the tests do not get -fPIE.
add_compile_options($<$<NOT:$<STREQUAL:$<TARGET_PROPERTY:TYPE>,MODULE_LIBRARY>>:-fPIE>)
add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-pie> LINKER:-z,relro,-z,now,-z,noexecstack)
