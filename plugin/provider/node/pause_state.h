/* The state of a pause (FLUSH TABLES WITH READ LOCK, a backup, an rsync donor).
 *
 *   OFF --pause--> DRAINING --drained--> HELD --resume--> OFF */
#ifndef LS_PROVIDER_NODE_PAUSE_STATE_H
#define LS_PROVIDER_NODE_PAUSE_STATE_H

enum ls_pause_state {
    LS_PAUSE_OFF = 0,
    LS_PAUSE_DRAINING, /* pause() waits until all that was delivered is applied */
    LS_PAUSE_HELD,     /* the database does not change until resume() */
    LS_PAUSE_STATE_COUNT,
};

enum ls_pause_state_event {
    LS_PAUSE_ON_PAUSE,
    LS_PAUSE_ON_DRAINED,
    LS_PAUSE_ON_RESUME, /* or a new connection */
};

enum ls_pause_state ls_pause_state_next(enum ls_pause_state state, enum ls_pause_state_event event);

#endif
