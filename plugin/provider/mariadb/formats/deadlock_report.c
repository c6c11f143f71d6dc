/* The report has a numbered part for each transaction of the cycle, and each waits for the next:
 *
 *     *** (1) TRANSACTION:
 *     ...
 *     MariaDB thread id 5, OS thread handle 1, query id 20 HOST ADDRESS USER STAGE
 *     STATEMENT
 *     *** WAITING FOR THIS LOCK TO BE GRANTED:
 *     RECORD LOCKS space id 5 page no 3 n bits 320 index PRIMARY of table `d`.`t` trx id 25 ...
 *     ...
 *     *** WE ROLL BACK TRANSACTION (1)
 */
#include "plugin/provider/mariadb/formats/deadlock_report.h"

#include "plugin/sql/lexer.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

constexpr size_t DIGITS_MAX = 18;

/* It is empty if what was searched for is missing. */
struct span {
    const char *at;
    size_t len;
};

static struct span after(struct span s, const char *marker)
{
    const char *found = memmem(s.at, s.len, marker, strlen(marker));
    const size_t passed = found != NULL ? (size_t)(found - s.at) + strlen(marker) : s.len;

    return (struct span){s.at + passed, s.len - passed};
}

/* All of it, if the marker is missing. */
static struct span before(struct span s, const char *marker)
{
    const char *found = memmem(s.at, s.len, marker, strlen(marker));

    return (struct span){s.at, found != NULL ? (size_t)(found - s.at) : s.len};
}

static int64_t number_at(struct span s)
{
    int64_t n = 0;

    for (size_t i = 0; i < s.len && i < DIGITS_MAX && isdigit((unsigned char)s.at[i]); i++) {
        n = n * 10 + (s.at[i] - '0');
    }
    return n;
}

static bool is_address(struct span word)
{
    size_t i = 0;

    while (i < word.len && (isdigit((unsigned char)word.at[i]) || word.at[i] == '.')) {
        i++;
    }
    return memchr(word.at, i == word.len ? '.' : ':', word.len) != NULL;
}

/* A client has a host name, an address, or both. */
static void read_account(struct span words, char out[LS_ACCOUNT_SIZE])
{
    const struct span host = before(words, " ");

    words = after(words, " ");
    if (is_address(before(words, " "))) {
        words = after(words, " ");
    }
    const struct span user = before(words, " ");
    if (user.len > 0) {
        snprintf(out, LS_ACCOUNT_SIZE, "%.*s@%.*s", (int)user.len, user.at, (int)host.len, host.at);
    }
}

bool ls_party_parse(const char *text, size_t len, struct ls_party *out)
{
    const struct span all = after((struct span){text, len}, " thread id ");
    const struct span query = after(before(all, "\n"), ", query id ");
    const struct span statement = after(all, "\n");

    *out = (struct ls_party){.connection = number_at(all), .query = number_at(query)};
    read_account(after(query, " "), out->account);
    ls_literals_strip(statement.at, statement.len, out->statement);
    return query.len > 0;
}

static struct span part_of(struct span report, int64_t number)
{
    char head[48];

    snprintf(head, sizeof(head), "\n*** (%lld) TRANSACTION:\n", (long long)number);
    return after(report, head);
}

static bool read_party(struct span part, struct ls_party *out)
{
    part = before(part, "\n*** ");
    return ls_party_parse(part.at, part.len, out);
}

static void read_lock(struct span line, struct ls_deadlock_report *out)
{
    const struct span index = before(after(line, " index "), " of table `");
    const struct span table = after(line, index.len > 0 ? " of table " : "TABLE LOCK table ");
    struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){table.at, table.len, 0});
    const struct ls_sql_name name = ls_lexer_take_name(&s);

    if (name.db.size > 0 && name.name.size > 0) {
        ls_lexer_unquote(&name.db, out->schema, sizeof(out->schema));
        ls_lexer_unquote(&name.name, out->table, sizeof(out->table));
        snprintf(out->index, sizeof(out->index), "%.*s", (int)index.len, index.at);
    }
}

bool ls_deadlock_report_parse(const char *text, size_t len, struct ls_deadlock_report *out)
{
    static const char last[] = "\n*** WE ROLL BACK TRANSACTION (";
    const struct span all = after((struct span){text, len}, "\nLATEST DETECTED DEADLOCK\n");
    const struct span report = before(all, last);
    const int64_t victim = number_at(after(all, last));
    const struct span loser = part_of(report, victim), next = part_of(report, victim + 1);

    memset(out, 0, sizeof(*out));
    read_lock(before(after(loser, " LOCK TO BE GRANTED:\n"), "\n"), out);
    return read_party(loser, &out->loser) &&
           read_party(next.len > 0 ? next : part_of(report, 1), &out->winner);
}
