/* Lines, tables, JSON, questions and progress. */
#include "plugin/ctl/cli/output.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/os/terminal.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int64_t REDRAW_US = 200'000;
constexpr int64_t PROGRESS_LINE_US = 10'000'000;
#define MAX_COLUMNS 16
#define ERASE_TO_LINE_END "\033[K"

static struct {
    bool json_printed;
    char *error;          /* the first one */
    bool screen;          /* between ls_ctl_screen_begin() and its end, on a terminal */
    bool progress_drawn;  /* the cursor stands behind a progress line */
    int64_t started_us;   /* of the current piece of work; 0: none */
    int64_t started_done; /* where it was then: resumed work must not inflate the rate */
    int64_t shown_us;
    bool shows_steps;
} state;

static bool reader_left; /* as `head` does; that needs no message */

static void flush_output(void)
{
    reader_left = (fflush(stdout) != 0 && errno == EPIPE) || reader_left;
}

static bool takes_escapes(FILE *stream)
{
    const char *term = getenv("TERM");

    return ls_terminal_is(stream) && term != NULL && strcmp(term, "dumb") != 0;
}

static void erase_progress(void)
{
    if (state.progress_drawn) {
        fputs("\r" ERASE_TO_LINE_END, stderr);
        state.progress_drawn = false;
    }
}

static void write_styled(FILE *stream, enum ls_ctl_style style, const char *safe)
{
    static const char *const codes[] = {[LS_CTL_GOOD] = "32",
                                        [LS_CTL_WARN] = "33",
                                        [LS_CTL_BAD] = "1;31",
                                        [LS_CTL_BOLD] = "1",
                                        [LS_CTL_DIM] = "2"};
    const char *no_color = getenv("NO_COLOR");

    erase_progress();
    if (style != LS_CTL_PLAIN && (no_color == NULL || *no_color == '\0') && takes_escapes(stream)) {
        fprintf(stream, "\033[%sm%s\033[0m", codes[style], safe);
    } else {
        fputs(safe, stream);
    }
}

static LS_CTL_PRINTF(1, 0) char *format_safe(const char *fmt, va_list args)
{
    LS_AUTO_BUF struct ls_ctl_buf raw = {};
    struct ls_ctl_buf safe = {};

    ls_ctl_buf_vadd(&raw, fmt, args);
    ls_ctl_buf_safe(&safe, raw.text, raw.size);
    return safe.text;
}

/* Sets text to the caller's formatted arguments, made safe; for free(). */
#define FORMAT_SAFE(text, fmt)                                                                     \
    do {                                                                                           \
        va_list args;                                                                              \
        va_start(args, fmt);                                                                       \
        (text) = format_safe(fmt, args);                                                           \
        va_end(args);                                                                              \
    } while (0)

void ls_ctl_blank_line(void)
{
    if (ls_ctl_common.json) {
        return;
    }
    erase_progress();
    fputs(state.screen ? ERASE_TO_LINE_END "\n" : "\n", stdout);
    if (!state.screen) {
        flush_output(); /* keeps the order with stderr, and feeds a pipe during long work */
    }
}

void ls_ctl_put(enum ls_ctl_style style, const char *fmt, ...)
{
    char *text;

    FORMAT_SAFE(text, fmt);
    if (!ls_ctl_common.json) {
        write_styled(stdout, style, text);
    }
    free(text);
}

void ls_ctl_say(enum ls_ctl_style style, const char *fmt, ...)
{
    char *text;

    FORMAT_SAFE(text, fmt);
    ls_ctl_put(style, "%s", text);
    ls_ctl_blank_line();
    free(text);
}

void ls_ctl_print_json(json_t *value)
{
    if (ls_ctl_common.json) {
        erase_progress();
        /* ASCII only: jansson passes the C1 control characters through otherwise. */
        json_dumpf(value, stdout, JSON_ENSURE_ASCII | JSON_REAL_PRECISION(9));
        fputc('\n', stdout);
        flush_output();
        state.json_printed = true;
    }
    json_decref(value);
}

static void complain(enum ls_ctl_style style, const char *safe)
{
    flush_output();
    write_styled(stderr, style, "lockstepctl:");
    fprintf(stderr, " %s\n", safe);
}

void ls_ctl_warn(const char *fmt, ...)
{
    char *text;

    FORMAT_SAFE(text, fmt);
    complain(LS_CTL_WARN, text);
    free(text);
}

void ls_ctl_warn_aside(const char *fmt, ...)
{
    char *text;

    FORMAT_SAFE(text, fmt);
    fprintf(stderr, "lockstepctl: %s\n", text);
    free(text);
}

enum ls_ctl_exit ls_ctl_fail(enum ls_ctl_exit code, const char *fmt, ...)
{
    char *text;

    FORMAT_SAFE(text, fmt);
    complain(LS_CTL_BAD, text);
    if (state.error == NULL) {
        state.error = text;
    } else {
        free(text);
    }
    return code;
}

bool ls_ctl_confirm(enum ls_ctl_exit *code, const char *question, ...)
{
    char answer[64] = "", *text;

    *code = LS_CTL_OK;
    if (ls_ctl_interrupted()) {
        *code = ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Nothing was changed");
        return false;
    }
    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_DIM, "Dry run: nothing was changed.");
        return false;
    }
    if (ls_ctl_common.yes) {
        return true;
    }
    FORMAT_SAFE(text, question);
    if (!ls_terminal_is(stdin)) {
        *code = ls_ctl_fail(LS_CTL_REFUSED,
                            "Nothing was changed: there is no terminal to ask \"%s\" Add --yes to "
                            "go ahead",
                            text);
        free(text);
        return false;
    }
    flush_output();
    write_styled(stderr, LS_CTL_BOLD, text);
    fputs(" [y/N] ", stderr);
    free(text);
    ls_ctl_interrupt_exits(true);
    text = fgets(answer, sizeof(answer), stdin) != NULL ? ls_text_trim(answer) : answer;
    ls_ctl_interrupt_exits(false);
    if (strcasecmp(text, "y") == 0 || strcasecmp(text, "yes") == 0) {
        return true;
    }
    *code = ls_ctl_fail(LS_CTL_REFUSED, "Not confirmed. Nothing was changed");
    return false;
}

struct cell {
    char *text;
    enum ls_ctl_style style;
};

struct ls_ctl_table {
    size_t columns, count;
    bool right[MAX_COLUMNS];
    struct cell *cells;
};

void ls_ctl_cell(struct ls_ctl_table *t, enum ls_ctl_style style, const char *fmt, ...)
{
    t->cells = ls_resize_array(t->cells, t->count + 1, sizeof(*t->cells));
    t->cells[t->count].style = style;
    FORMAT_SAFE(t->cells[t->count].text, fmt);
    t->count++;
}

struct ls_ctl_table *ls_ctl_table_new(const char *headings)
{
    struct ls_ctl_table *t = ls_alloc(sizeof(*t));

    do {
        size_t size;

        t->right[t->columns] = *headings == '>';
        headings += t->right[t->columns++];
        size = strcspn(headings, "|");
        ls_ctl_cell(t, LS_CTL_BOLD, "%.*s", (int)size, headings);
        headings += size;
    } while (*headings++ == '|' && t->columns < MAX_COLUMNS);
    return t;
}

void ls_ctl_cell_number(struct ls_ctl_table *t, int64_t number)
{
    if (number < 0) {
        ls_ctl_cell(t, LS_CTL_DIM, "-");
    } else {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%" PRId64, number);
    }
}

void ls_ctl_table_print(struct ls_ctl_table *t)
{
    size_t widths[MAX_COLUMNS] = {}, blanks = 0;

    for (size_t i = 0; i < t->count; i++) {
        size_t width = ls_ctl_text_width(t->cells[i].text), *widest = &widths[i % t->columns];

        *widest = width > *widest ? width : *widest;
    }
    for (size_t i = 0; i < t->count; i++) {
        const struct cell *c = &t->cells[i];
        size_t column = i % t->columns, padding = widths[column] - ls_ctl_text_width(c->text);

        /* Blanks are held back until text follows, so that no line ends with them. */
        blanks += t->right[column] ? padding : 0;
        if (c->text[0] != '\0') {
            ls_ctl_put(LS_CTL_PLAIN, "%*s", (int)blanks, "");
            ls_ctl_put(c->style, "%s", c->text);
            blanks = 0;
        }
        blanks += 2 + (t->right[column] ? 0 : padding);
        if (column + 1 == t->columns || i + 1 == t->count) {
            ls_ctl_blank_line();
            blanks = 0;
        }
        free(c->text);
    }
    free(t->cells);
    free(t);
}

static void add_amount(struct ls_ctl_buf *b, int64_t amount, const char *unit)
{
    if (strcmp(unit, "bytes") == 0) {
        ls_ctl_buf_add(b, "%s", ls_ctl_bytes(amount).text);
    } else {
        ls_ctl_buf_add(b, "%" PRId64 " %s", amount, unit);
    }
}

static void add_figures(struct ls_ctl_buf *b, int64_t done, int64_t total, const char *unit)
{
    double seconds = (double)(ls_clock_us() - state.started_us) / 1e6;
    double rate = seconds >= 1 ? (double)(done - state.started_done) / seconds : 0;

    if (unit == NULL) {
        ls_ctl_buf_add(b, "%.0f s", seconds);
        return;
    }
    add_amount(b, done, unit);
    if (total > 0 && done <= total) {
        ls_ctl_buf_add(b, " (%.0f%%)", 100.0 * (double)done / (double)total);
    }
    if (rate >= 1) {
        ls_ctl_buf_add(b, ", ");
        add_amount(b, (int64_t)rate, unit);
        ls_ctl_buf_add(b, "/s");
    }
    if (rate > 0 && total > done && (double)(total - done) / rate < 1e9) {
        int64_t left = (int64_t)((double)(total - done) / rate) + 1;

        ls_ctl_buf_add(b, ", %s left", ls_ctl_duration(left * 1000000).text);
    }
}

static void add_bar(struct ls_ctl_buf *b, double share)
{
    static const char full[] = "################";
    const int width = (int)strlen(full);

    ls_ctl_buf_add(b, " [%-*.*s]", width, (int)(share * width), full);
}

void ls_ctl_progress(int64_t done, int64_t total, const char *unit, const char *label, ...)
{
    int64_t now = ls_clock_us();
    struct ls_ctl_buf line = {};
    char *text;
    bool redraw;

    if (state.started_us == 0) {
        state.started_us = state.shown_us = now;
        state.started_done = done;
    }
    if (now - state.shown_us < REDRAW_US) {
        return;
    }
    redraw = takes_escapes(stderr);
    if (!redraw && now - state.shown_us < PROGRESS_LINE_US) {
        return;
    }
    state.shown_us = now;
    FORMAT_SAFE(text, label);
    ls_ctl_buf_add(&line, "%s: ", text);
    free(text);
    add_figures(&line, done, total, unit);
    if (redraw && total > 0 && done >= 0 && done <= total) {
        add_bar(&line, (double)done / (double)total);
    }
    if (redraw) { /* with line wrap off, since only one row can be erased */
        fprintf(stderr, "\r\033[?7l%s" ERASE_TO_LINE_END "\033[?7h", line.text);
        state.progress_drawn = true;
    } else {
        fprintf(stderr, "%s\n", line.text);
    }
    ls_ctl_buf_free(&line);
}

void ls_ctl_progress_end(void)
{
    erase_progress();
    state.started_us = 0;
}

void ls_ctl_show_steps(void)
{
    state.shows_steps = !ls_ctl_common.json;
}

void ls_ctl_step(const char *fmt, ...)
{
    char *text;

    if (!state.shows_steps) {
        return;
    }
    FORMAT_SAFE(text, fmt);
    erase_progress();
    flush_output();
    fprintf(stderr, "%s...\n", text);
    free(text);
}

void ls_ctl_screen_begin(void)
{
    static bool cleared;

    state.screen = !ls_ctl_common.json && takes_escapes(stdout);
    if (state.screen) { /* lines are overwritten in place, which does not flicker */
        fputs(cleared ? "\033[H" : "\033[H\033[2J", stdout);
        cleared = true;
    }
}

void ls_ctl_screen_end(void)
{
    if (state.screen) {
        fputs("\033[J", stdout);
        flush_output();
        state.screen = false;
    } else {
        ls_ctl_blank_line();
    }
}

bool ls_ctl_output_failed(void)
{
    return ferror(stdout) != 0;
}

enum ls_ctl_exit ls_ctl_output_finish(enum ls_ctl_exit code)
{
    erase_progress();
    if (!state.json_printed && state.error != NULL) {
        ls_ctl_print_json(json_pack("{s:s}", "error", state.error));
    }
    flush_output();
    if (ls_ctl_output_failed() && code == LS_CTL_OK) {
        return reader_left ? LS_CTL_FAILED
                           : ls_ctl_fail(LS_CTL_FAILED, "Cannot write to standard output");
    }
    return code;
}
