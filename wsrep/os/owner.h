/* Checks the owner of a file. */
#ifndef LS_OS_OWNER_H
#define LS_OS_OWNER_H

/* The effective user id of this process. */
unsigned ls_owner_self(void);
/* The user id of the file's owner; root's if there is no such file. */
unsigned ls_owner_of(const char *path);
/* Whether the name exists, and no stranger can have made it: root or that user owns it, or its
 * directory is not open to all users. A link counts by its own owner. */
bool ls_owner_is_trusted(const char *path, unsigned user);

#endif
