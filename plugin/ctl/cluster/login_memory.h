/* What this process has learned from its logins. A server logs each refusal, and may block the
 * account, so a service must not repeat one every few seconds. For any thread. */
#ifndef LS_CTL_CLUSTER_LOGIN_MEMORY_H
#define LS_CTL_CLUSTER_LOGIN_MEMORY_H

#include <stddef.h>

/* Notes a success with the account that has this key. */
void ls_login_memory_accepted(const char *address, const char *account);
/* Whether that was the last account that the server accepted. */
bool ls_login_memory_prefers(const char *address, const char *account);

/* From now on, a server that has refused all accounts is left alone for a time that grows with each
 * refusal. It is for services: a command may be waiting for an account to arrive. */
void ls_login_memory_back_off(void);
void ls_login_memory_refused(const char *address, unsigned number, const char *error);
/* During that time: the number of the last refusal, and its text. Otherwise 0. */
unsigned ls_login_memory_refusal(const char *address, char *error, size_t size);
/* The accounts have changed, so that time ends for all servers. */
void ls_login_memory_retry(void);

#endif
