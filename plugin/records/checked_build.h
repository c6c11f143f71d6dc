/* How `lockstepctl test-server` tells the providers on its host that the hook redo-write is safe on
 * a build of the server. It leaves a file whose name is the build ID and whose content is unused.
 * For a series that Lockstep does not know, a second file lists the guarantees that it has
 * admitted.
 */
#ifndef LS_RECORDS_CHECKED_BUILD_H
#define LS_RECORDS_CHECKED_BUILD_H

/* The directory, where a server can read also under AppArmor and systemd's ProtectHome. */
#define LS_CHECKED_BUILDS_PARENT "/etc/mysql"
#define LS_CHECKED_BUILDS_NAME "lockstep-checked-builds"
/* If this variable is set, as in a container, it names another parent. */
#define LS_CHECKED_BUILDS_VARIABLE "XDG_STATE_HOME"

/* The second file's name is the build ID with this ending. It has one name in each line. */
#define LS_CHECKED_BUILDS_ADMITTED ".admitted"

/* The throwaway nodes of the command have this variable, and run patches in order to check them. It
 * has the names of guarantees with commas between them, or else this word. */
#define LS_CHECKED_BUILDS_TRIAL "LOCKSTEP_TEST_SERVER"
#define LS_CHECKED_BUILDS_TRY_ALL "all"

#endif
