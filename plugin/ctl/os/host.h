/* This machine, for a tool that sets it up as root: its name, addresses, files and programs. */
#ifndef LS_CTL_OS_HOST_H
#define LS_CTL_OS_HOST_H

#include "wsrep/base/error.h"
#include "wsrep/os/address.h"

#include <stddef.h>

bool ls_host_is_root(void);
/* Up to the first dot. */
void ls_host_name(char *out, size_t size);
/* The IPv4 addresses of the interfaces that are up, or without any those of IPv6; neither loopback
 * nor link-local ones. Returns how many there are, which may exceed capacity. */
size_t ls_host_addresses(char (*out)[LS_HOST_SIZE], size_t capacity);
/* Whether the host is this numeric address, or a name that resolves to it. May wait for DNS. */
bool ls_host_has_address(const char *host, const char *address);
/* Whether the host is a numeric address, or a name that has one. May wait for DNS. */
bool ls_host_resolves(const char *host);

/* The names of the directories in dir, also of those behind symbolic links. */
enum ls_rc ls_host_each_dir(const char *dir, void (*fn)(const char *name, void *ctx), void *ctx,
                            struct ls_error *err);
/* Creates the directory with exactly this mode, unless it exists. owner: a user; NULL is root. */
enum ls_rc ls_host_make_dir(const char *path, unsigned mode, const char *owner,
                            struct ls_error *err);
/* Creates or replaces the file atomically and durably. It never has a wider mode than this one. */
enum ls_rc ls_host_put_file(const char *path, unsigned mode, const char *owner, const char *text,
                            struct ls_error *err);
/* The same for a symbolic link. */
enum ls_rc ls_host_put_link(const char *path, const char *target, struct ls_error *err);

/* The path of a program in PATH or /usr/sbin, for free(); NULL if there is none. */
char *ls_host_find_program(const char *name);
/* The path of this process's program, for free(); NULL if it is unknown. */
char *ls_host_own_program(void);
/* A process of this name; if dir is given, one that works in that directory. 0: there is none. */
int ls_host_find_process(const char *name, const char *dir);
bool ls_host_is_process(int pid, const char *name);
/* The process that holds a record lock on the file. 0: none; -1: one that we cannot see. */
int ls_host_lock_holder(const char *path);

#endif
