/* Identifies the build of the running program. */
#ifndef LS_WSREP_OS_BUILD_ID_H
#define LS_WSREP_OS_BUILD_ID_H

#define LS_BUILD_ID_SIZE 65

/* Writes the linker's build ID in hex, as `readelf -n` prints it; "" if the program has none. */
void ls_build_id_read(char out[LS_BUILD_ID_SIZE]);

#endif
