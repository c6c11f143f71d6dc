/* Reads the password from a file, as an editor may have saved it. */
#include "plugin/health/password.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

static int kept_fd = -1;

enum ls_rc ls_health_password_keep_open(const char *path, struct ls_error *err)
{
    enum ls_rc rc = ls_file_refuse_pipe(path, err);

    return rc != LS_OK ? rc : ls_file_open(path, LS_FILE_READ, &kept_fd, err);
}

bool ls_health_password_needs_restart(const char *path)
{
    struct ls_health_password password;
    bool needs = kept_fd >= 0 && ls_file_exists(path) && ls_file_has_lost_name(kept_fd, path) &&
                 ls_health_password_read(path, &password, NULL) != LS_OK;

    explicit_bzero(&password, sizeof(password));
    return needs;
}

static enum ls_rc read_text(const char *path, char **text, size_t *size, struct ls_error *err)
{
    enum ls_rc rc = ls_file_read_small(path, LS_HEALTH_PASSWORD_SIZE - 1, text, size, err);

    if (rc == LS_OK || rc == LS_E_TOOBIG || kept_fd < 0 || ls_file_has_lost_name(kept_fd, path)) {
        return rc;
    }
    *text = calloc(1, LS_HEALTH_PASSWORD_SIZE);
    if (*text == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    rc = ls_file_read_at(kept_fd, *text, LS_HEALTH_PASSWORD_SIZE - 1, 0, size, path, err);
    if (rc != LS_OK) {
        free(*text);
    }
    return rc;
}

static void take_lines(char *text, struct ls_health_password *out)
{
    char *line = ls_text_next_line(&text);

    ls_text_copy(out->exact, sizeof(out->exact), line != NULL ? line : "");
    out->tidy[0] = '\0';
    for (; line != NULL && out->tidy[0] == '\0'; line = ls_text_next_line(&text)) {
        ls_text_copy(out->tidy, sizeof(out->tidy), ls_text_unquote(ls_text_trim(line)));
    }
}

enum ls_rc ls_health_password_read(const char *path, struct ls_health_password *out,
                                   struct ls_error *err)
{
    char *text;
    size_t size;
    enum ls_rc rc = read_text(path, &text, &size, err);

    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot read the password file");
    }
    if (ls_text_is_utf16(text, size)) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the password file is encoded in UTF-16. Save it as UTF-8: '%.200s'",
                          path);
    } else {
        take_lines(text, out);
    }
    explicit_bzero(text, size);
    free(text);
    return rc;
}
