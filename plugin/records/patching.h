/* Names for how a node patches its server, and the kind of each guarantee that it can lack. */
#ifndef LS_RECORDS_PATCHING_H
#define LS_RECORDS_PATCHING_H

#include "gcomm/wire/report.h"

#include <string.h>

/* Returns the value of lockstep_server_mode. */
static inline const char *ls_patching_mode(unsigned patching)
{
    return patching == LS_PATCHING_FULL                                           ? "patched"
           : patching == LS_PATCHING_DECLINED || patching == LS_PATCHING_UNTESTED ? "unpatched"
                                                                                  : "partial";
}

enum ls_loss {
    LS_LOSS_SAFETY,
    LS_LOSS_SPEED,
    LS_LOSS_SWITCH, /* nothing, while cluster.transparent is off */
};

/* Returns what is lost without the guarantee whose name begins this text, and ends at a colon or at
 * the text's end. One that is not listed here is taken for a loss of safety. */
static inline enum ls_loss ls_patching_loss(const char *text)
{
    static const char *const of_speed[] = {"single-sync", "row-search",   "binlog",
                                           "build-ahead", "alter",        "waits",
                                           "lock-retry",  "early-refusal"};
    const size_t len = strcspn(text, ":");

    for (size_t i = 0; i < sizeof(of_speed) / sizeof(of_speed[0]); i++) {
        if (len == strlen(of_speed[i]) && memcmp(text, of_speed[i], len) == 0) {
            return LS_LOSS_SPEED;
        }
    }
    return strncmp(text, "transparent", strlen("transparent")) == 0 ? LS_LOSS_SWITCH
                                                                    : LS_LOSS_SAFETY;
}

#endif
