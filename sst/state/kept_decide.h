/* What a start does with the files of kept.h (rule 45). Pure. */
#ifndef LS_STATE_KEPT_DECIDE_H
#define LS_STATE_KEPT_DECIDE_H

enum ls_kept_stage {
    LS_KEPT_ABSENT,
    LS_KEPT_SPARE,  /* the data directory has the whole database, or the SST has replaced it */
    LS_KEPT_SHARED, /* it may have a part of the files, and a server may have written to those */
    LS_KEPT_SEALED, /* it has had none of them since the storage engines last closed them */
};

struct ls_kept_evidence {
    bool unreadable; /* any of the following could not be found out */
    enum ls_kept_stage stage;

    /* Only for LS_KEPT_SEALED. */
    bool script_runs;       /* the SST's script, or a child of it, or its server */
    bool tampered;          /* a kept file is missing, or has another size or time */
    bool no_position;       /* grastate.dat exists, and has neither a UUID nor a DDL */
    bool safe_to_bootstrap; /* in grastate.dat: an operator has set it */
    bool has_schemas;       /* the data directory has */
    bool has_script_files;  /* it has .sst or sst_in_progress */
    bool storage_open;      /* this server has opened the data directory already */
};

enum ls_kept_action {
    LS_KEPT_NOTHING,
    LS_KEPT_DROP,
    LS_KEPT_PUT_BACK,
    LS_KEPT_SET_ASIDE, /* for the operator: they may be the only copy of the data */
    LS_KEPT_WAIT,      /* for the script's end */
    LS_KEPT_STOP,      /* the start fails, and changes nothing */
};

enum ls_kept_action ls_kept_decide(const struct ls_kept_evidence *e);

#endif
