/* Tells from a server's options whether it can have encrypted tables. Its write-set log then needs
 * a key: the provider demands that, and `init` and `join` make one. Pure functions. */
#ifndef LS_RECORDS_ENCRYPTION_H
#define LS_RECORDS_ENCRYPTION_H

/* False only for a value that means off. NULL is an option without a value. */
bool ls_setting_is_on(const char *value);
/* The name is in lower case, with "-". A key management plugin is enough, since with it any table
 * can be created with ENCRYPTED=YES. */
bool ls_setting_means_encryption(const char *name, const char *value);

#endif
