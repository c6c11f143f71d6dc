#include "test/sim/plant.h"

#include <stddef.h>
#include <string.h>

static const char *const names[LS_PLANT__COUNT] = {
    [LS_PLANT_NONE] = "none",
    [LS_PLANT_FORGET_VOTE] = "forget-vote",
    [LS_PLANT_AMNESIA] = "amnesia",
    [LS_PLANT_ACK_UNSYNCED] = "ack-unsynced",
    [LS_PLANT_ACK_ANY] = "ack-any",
    [LS_PLANT_SUBMIT_TWICE] = "submit-twice",
    [LS_PLANT_DELIVER_EARLY] = "deliver-early",
    [LS_PLANT_READ_LOCAL] = "read-local",
    [LS_PLANT_SKIP_PRELOAD] = "skip-preload",
    [LS_PLANT_FORGET_TRUNCATE] = "forget-truncate",
    [LS_PLANT_LOSE_SUBMIT] = "lose-submit",
    [LS_PLANT_SKIP_ADOPT] = "skip-adopt",
    [LS_PLANT_IMPATIENT] = "impatient",
    [LS_PLANT_DROP_TAIL] = "drop-tail",
    [LS_PLANT_KEEP_STREAMS] = "keep-streams",
    [LS_PLANT_DROP_UNDECIDED] = "drop-undecided",
    [LS_PLANT_LATE_FRAGMENT] = "late-fragment",
    [LS_PLANT_OVERTAKE_ROLLBACK] = "overtake-rollback",
    [LS_PLANT_RAISE_EARLY] = "raise-early",
    [LS_PLANT_ADMIT_OLD] = "admit-old",
    [LS_PLANT_FORGET_VIEW] = "forget-view",
    [LS_PLANT_SLOW_CLOCK] = "slow-clock",
    [LS_PLANT_PASS_LEASE] = "pass-lease",
    [LS_PLANT_ACK_UNWRITTEN] = "ack-unwritten",
    [LS_PLANT_MUTE_JOINER] = "mute-joiner",
    [LS_PLANT_READ_UNPREPARED] = "read-unprepared",
    [LS_PLANT_TRUST_DIFFERING] = "trust-differing",
    [LS_PLANT_PROMOTE_UNASKED] = "promote-unasked",
    [LS_PLANT_TRUST_OPTION] = "trust-option",
    [LS_PLANT_COUNT_REPLICA] = "count-replica",
    [LS_PLANT_AWAIT_REPLICA] = "await-replica",
    [LS_PLANT_DROP_DEMOTED] = "drop-demoted",
    [LS_PLANT_TAKE_OVER_BLIND] = "take-over-blind",
    [LS_PLANT_PLAIN_EPOCH] = "plain-epoch",
    [LS_PLANT_KEEP_QUIET] = "keep-quiet",
    [LS_PLANT_FORGET_TAKEOVER] = "forget-takeover",
    [LS_PLANT_DISCARD_UNASKED] = "discard-unasked",
    [LS_PLANT_DROP_UNCERTIFIED] = "drop-uncertified",
    [LS_PLANT_ANSWER_ORDERED] = "answer-ordered",
    [LS_PLANT_EARLY_FOREIGN] = "early-foreign",
    [LS_PLANT_TRUST_SEQNO] = "trust-seqno",
    [LS_PLANT_FORGET_EARLY] = "forget-early",
    [LS_PLANT_TERM_UNSYNCED] = "term-unsynced",
    [LS_PLANT_NO_GAP] = "no-gap",
    [LS_PLANT_ANSWER_QUORUM] = "answer-quorum",
    [LS_PLANT_APPLY_ORDERED] = "apply-ordered",
    [LS_PLANT_EARLY_LEASED] = "early-leased",
    [LS_PLANT_OUTRUN_LOG] = "outrun-log",
    [LS_PLANT_ANSWER_UNSYNCED] = "answer-unsynced",
    [LS_PLANT_VET_TIEBREAKER] = "vet-tiebreaker",
    [LS_PLANT_FORGET_STOPPED] = "forget-stopped",
    [LS_PLANT_HASTY_TIE] = "hasty-tie",
    [LS_PLANT_EMPTY_PLEDGE] = "empty-pledge",
};

const char *ls_plant_name(enum ls_plant p)
{
    return (unsigned)p < LS_PLANT__COUNT ? names[p] : NULL;
}

enum ls_plant ls_plant_parse(const char *name)
{
    for (int i = 0; i < LS_PLANT__COUNT; i++) {
        if (strcmp(names[i], name) == 0) {
            return (enum ls_plant)i;
        }
    }
    return LS_PLANT__COUNT;
}
