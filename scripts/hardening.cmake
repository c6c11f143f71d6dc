# Exploit mitigations for everything that is built: the provider parses network input inside the database server.
# These flags stand before the builder's own (CFLAGS, LDFLAGS), so a distribution's choice overrides ours.
# test/unit/check-hardening reads the result from the built files.
include(CheckCCompilerFlag)
include(CheckCSourceCompiles)
include(CheckPIESupported)

# Without this call CMAKE_POSITION_INDEPENDENT_CODE does not pass -pie to the linker.
check_pie_supported()

# Clang only warns about a flag that the target architecture lacks, hence -Werror.
set(CMAKE_REQUIRED_FLAGS -Werror)
set(hardening -fstack-protector-strong)
check_c_compiler_flag(-fstack-clash-protection LS_HAVE_STACK_CLASH_PROTECTION)
if(LS_HAVE_STACK_CLASH_PROTECTION)
  string(APPEND hardening " -fstack-clash-protection")
endif()

# _FORTIFY_SOURCE needs optimisation, hides accesses from the sanitizers, and must not be defined twice (by the
# builder's flags, or by a compiler that has it as a default). The compiler is asked again at each configuration,
# because the flags may have changed.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
set(CMAKE_REQUIRED_FLAGS "${CMAKE_C_FLAGS_${build_type}}")
unset(LS_ADD_FORTIFY CACHE)
if(NOT LS_SANITIZE AND NOT CMAKE_C_FLAGS MATCHES "-fsanitize=")
  set(CMAKE_REQUIRED_QUIET ON)
  check_c_source_compiles("
    #if !defined __OPTIMIZE__ || defined _FORTIFY_SOURCE
    #error not needed
    #endif
    int main(void) { return 0; }" LS_ADD_FORTIFY)
  unset(CMAKE_REQUIRED_QUIET)
endif()
unset(CMAKE_REQUIRED_FLAGS)
if(LS_ADD_FORTIFY)
  string(APPEND hardening " -D_FORTIFY_SOURCE=2")
endif()

string(PREPEND CMAKE_C_FLAGS "${hardening} ")
foreach(kind EXE SHARED MODULE)
  string(PREPEND CMAKE_${kind}_LINKER_FLAGS "-Wl,-z,relro,-z,now,-z,noexecstack ")
endforeach()
