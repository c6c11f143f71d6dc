# Exploit mitigations for everything that is built: the provider parses network input inside the database server.
# These flags stand before the builder's own (CFLAGS, LDFLAGS), so a distribution's choice overrides ours.
# test/unit/check-hardening reads the result from the built files.
include(CheckPIESupported)

# Without this call CMAKE_POSITION_INDEPENDENT_CODE does not pass -pie to the linker.
check_pie_supported()

set(hardening "-fstack-protector-strong -fstack-clash-protection")

# _FORTIFY_SOURCE needs optimisation, hides accesses from the sanitizers, and must not be defined twice (by the
# builder's flags, or by a compiler that has it as a default).
if(NOT LS_SANITIZE AND NOT CMAKE_C_FLAGS MATCHES "-fsanitize=")
  set(CMAKE_TRY_COMPILE_CONFIGURATION ${CMAKE_BUILD_TYPE})
  try_compile(add_fortify SOURCE_FROM_CONTENT fortify.c "
    #if !defined __OPTIMIZE__ || defined _FORTIFY_SOURCE
    #error not needed
    #endif
    int main(void) { return 0; }" NO_CACHE)
  if(add_fortify)
    string(APPEND hardening " -D_FORTIFY_SOURCE=2")
  endif()
endif()

string(PREPEND CMAKE_C_FLAGS "${hardening} ")
foreach(kind EXE SHARED MODULE)
  string(PREPEND CMAKE_${kind}_LINKER_FLAGS "-Wl,-z,relro,-z,now,-z,noexecstack ")
endforeach()
