/* This machine's arbitrator: its settings, its state and its process. */
#ifndef LS_CTL_HOST_ARBITRATOR_H
#define LS_CTL_HOST_ARBITRATOR_H

#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_identity.h"
#include "plugin/records/arbitrator_keys.h"

#define LS_SETUP_GARB_FILE "/etc/default/garb"
#define LS_SETUP_GARB_MARK "# Written by lockstepctl join."
#define LS_SETUP_GARB_HEADING LS_SETUP_GARB_MARK " Keep this line. See garb-systemd(8).\n"
/* The end of GALERA_OPTIONS. */
#define LS_SETUP_GARB_LOG_KEYS LS_SETUP_GARB_TLS_DIR "/log.keys"
#define LS_SETUP_GARB_LOG_OPTION                                                                   \
    "log.key_file=${RUNTIME_DIRECTORY:-" LS_SETUP_GARB_TLS_DIR "}/log.keys;"
#define LS_SETUP_GARB_TLS_OPTIONS                                                                  \
    "socket.ssl_key=${RUNTIME_DIRECTORY:-" LS_SETUP_GARB_TLS_DIR "}/key.pem;"                      \
    "socket.ssl_cert=" LS_SETUP_GARB_TLS_DIR "/cert.pem;"                                          \
    "socket.ssl_ca=" LS_SETUP_GARB_TLS_DIR "/ca.pem"

/* `join` or `adopt` has written that file. */
bool ls_setup_is_arbitrator(void);
/* It has settings, whoever wrote them, or is unreadable. */
bool ls_setup_has_arbitrator(void);
/* The names in a file of ours. Prints why it fails. */
enum ls_ctl_exit ls_local_arbitrator_read(struct ls_setup_member *m);
/* Writes it, and before it the drop-in that gives the service its key. */
enum ls_rc ls_local_arbitrator_write(const char *settings, struct ls_error *err);
/* Prints the steps that write both. */
void ls_local_arbitrator_show_files(const char *settings);
/* Stops the service, and removes its log and identity. A machine that takes an invitation is a new
 * member: the cluster may have removed the former one. */
enum ls_rc ls_local_arbitrator_forget(const struct ls_setup_member *m, struct ls_error *err);

/* Does not wait; see ls_setup_start(). */
enum ls_rc ls_local_arbitrator_start(struct ls_setup_start *s, struct ls_error *err);
/* False unless this machine's arbitrator runs, and is of a release that writes them. */
bool ls_local_arbitrator_keys(struct ls_arbitrator_keys *out);
/* Has it read its certificate and key again, if it runs. */
enum ls_rc ls_local_arbitrator_reload(bool *runs, struct ls_error *err);
/* As ls_wait_again(). The error of a time-out says what has not happened, and names the log. */
enum ls_rc ls_local_arbitrator_wait(struct ls_wait *wait, const char *what, struct ls_error *err);

#endif
