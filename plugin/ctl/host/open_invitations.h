/* The open invitations of this node: files below /run, so a reboot cancels them. A file's name is a
 * hash of the secret, which is not stored. Any thread or process. */
#ifndef LS_CTL_HOST_OPEN_INVITATIONS_H
#define LS_CTL_HOST_OPEN_INVITATIONS_H

#include "plugin/ctl/host/invitation.h"

#define LS_LEDGER_DIR "/run/lockstep-invitations"

/* Held while an invitation is added, and while the listener decides to exit. Closing *fd ends it.
 */
enum ls_rc ls_ledger_lock(int *fd, struct ls_error *err);
enum ls_rc ls_ledger_add(const struct ls_invitation *in, struct ls_error *err);
void ls_ledger_remove(const struct ls_invitation *in);
/* Removes those that have expired, or all. *open: how many had not expired. */
enum ls_rc ls_ledger_sweep(bool all, size_t *open, struct ls_error *err);

struct ls_ledger_entry {
    enum ls_enrol_result result; /* OK also if this claim has used it */
    bool arbitrator, used;
    char user[LS_SETUP_NAME_SIZE];
};
void ls_ledger_find(const uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                    const struct ls_enrol_request *request, struct ls_ledger_entry *out);
/* Marks it as used by this claim. LS_E_EXISTS: it is used already. */
enum ls_rc ls_ledger_use(const uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                         const struct ls_enrol_request *request, struct ls_error *err);

#endif
