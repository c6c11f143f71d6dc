/* All output of lockstepctl. Text passes through ls_ctl_buf_safe(), so names from a server can be
 * printed as they are. With --json, stdout gets only what ls_ctl_print_json() prints: lines and
 * tables are dropped, so that a command can produce both without a condition. Main thread only. */
#ifndef LS_CTL_CLI_OUTPUT_H
#define LS_CTL_CLI_OUTPUT_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"

/* Colours appear only on a terminal, and not with NO_COLOR or TERM=dumb. */
enum ls_ctl_style { LS_CTL_PLAIN, LS_CTL_GOOD, LS_CTL_WARN, LS_CTL_BAD, LS_CTL_BOLD, LS_CTL_DIM };

/* One line on stdout. A newline in the text is escaped: call once for each line. */
void ls_ctl_say(enum ls_ctl_style style, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* The start of a line, which ls_ctl_say() ends. */
void ls_ctl_put(enum ls_ctl_style style, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
void ls_ctl_blank_line(void);

/* With --json, prints the value as one line. Always takes the reference. */
void ls_ctl_print_json(json_t *value);

/* One line on stderr, also with --json. */
void ls_ctl_warn(const char *fmt, ...) LS_CTL_PRINTF(1, 2);
/* The same for any thread. It may land in a line of progress. */
void ls_ctl_warn_aside(const char *fmt, ...) LS_CTL_PRINTF(1, 2);
/* The same for the error that ends the command; returns code. If the command prints no JSON of its
 * own, --json gets {"error": ...}. */
enum ls_ctl_exit ls_ctl_fail(enum ls_ctl_exit code, const char *fmt, ...) LS_CTL_PRINTF(2, 3);

/* Call it after printing the plan and before the first change. True: go ahead. False: return *code,
 * which is LS_CTL_OK after --dry-run, and otherwise LS_CTL_REFUSED (the answer was no, or there is
 * neither a terminal nor --yes) or LS_CTL_STOPPED. The reason has been printed. */
bool ls_ctl_confirm(enum ls_ctl_exit *code, const char *question, ...) LS_CTL_PRINTF(2, 3);

/* Headings are separated by '|'; one that begins with '>' is aligned right. Cells fill the rows
 * from left to right. Printing frees the table. */
struct ls_ctl_table;
struct ls_ctl_table *ls_ctl_table_new(const char *headings);
void ls_ctl_cell(struct ls_ctl_table *t, enum ls_ctl_style style, const char *fmt, ...)
    LS_CTL_PRINTF(3, 4);
void ls_ctl_cell_number(struct ls_ctl_table *t, int64_t number); /* negative: unknown */
void ls_ctl_table_print(struct ls_ctl_table *t);

/* Progress on stderr, with rate and time left: one line that is redrawn on a terminal, and
 * otherwise a line every 10 s. Call it as often as convenient. total is 0 if unknown; unit is
 * "rows", "bytes" and so on, or NULL to show only the time so far. Other output may come in
 * between. End it before the next piece of work. */
void ls_ctl_progress(int64_t done, int64_t total, const char *unit, const char *label, ...)
    LS_CTL_PRINTF(4, 5);
void ls_ctl_progress_end(void);
/* Names the step that begins, in a line on stderr: but only once the command has asked for that,
 * and not with --json. Services, which share the code of these steps, stay silent. */
void ls_ctl_step(const char *fmt, ...) LS_CTL_PRINTF(1, 2);
void ls_ctl_show_steps(void);

/* For --watch: on a terminal, the lines between these calls replace the screen. */
void ls_ctl_screen_begin(void);
void ls_ctl_screen_end(void);
/* A write to stdout has failed, as when the reader of a pipe has exited. */
bool ls_ctl_output_failed(void);

/* For main(): prints the JSON error if one is due, and reports a failed write to stdout. */
enum ls_ctl_exit ls_ctl_output_finish(enum ls_ctl_exit code);

#endif
