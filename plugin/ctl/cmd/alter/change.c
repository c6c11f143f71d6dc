/* The few rules of ALTER TABLE that change.h needs, in MariaDB's default sql_mode. */
#include "plugin/ctl/cmd/alter/change.h"

#include "plugin/sql/token.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PLAIN "Run it as a plain ALTER TABLE, which pauses commits on all nodes while it runs"

struct token {
    const char *at;
    size_t size;
    int depth; /* of parentheses */
    bool spaced;
};

/* The tokens [at, end). */
struct span {
    const struct token *at, *end;
};

/* Drops blanks and comments. Returns what is wrong, or NULL. */
static const char *tokenize(const char *s, struct token *tokens, size_t *count)
{
    const char *end = s + strlen(s);
    bool spaced = false;
    int depth = 0;

    while (s < end) {
        struct ls_sql_token t = ls_sql_token_at(s, end, LS_SQL_BACKSLASH_ESCAPES);
        bool dropped = t.kind == LS_SQL_BLANK || t.kind == LS_SQL_COMMENT;

        if (t.kind == LS_SQL_EXECUTABLE || (t.kind == LS_SQL_COMMENT && t.unclosed)) {
            return "a comment is not closed, or is an executable one (/*! ... */). Write it "
                   "without";
        }
        if (t.unclosed) {
            return "a quote is not closed";
        }
        if (*s == ')' && --depth < 0) {
            break;
        }
        if (!dropped) {
            tokens[(*count)++] = (struct token){s, t.size, depth, spaced};
        }
        spaced = dropped;
        depth += *s == '(';
        s += t.size;
    }
    return depth == 0 ? NULL : "its parentheses do not match";
}

/* The span begins with one of these phrases, as in "DROP KEY|DROP INDEX". If so, it is consumed. */
static bool take(struct span *s, const char *words)
{
    const char *other = strchr(words, '|');
    const struct token *t = s->at;

    for (; *words != '\0' && words != other; t++) {
        size_t size = strcspn(words, " |");

        if (t == s->end || t->size != size || strncasecmp(t->at, words, size) != 0) {
            return other != NULL && take(s, other + 1);
        }
        words += size + (words[size] == ' ');
    }
    s->at = t;
    return true;
}

static bool begins(struct span s, const char *words)
{
    return take(&s, words);
}

/* The first place outside parentheses where the words stand; the end if there is none. */
static const struct token *find(struct span s, const char *words, bool nested)
{
    while (s.at < s.end && !((nested || s.at->depth == 0) && begins(s, words))) {
        s.at++;
    }
    return s.at;
}

static json_t *name_of(const struct token *t)
{
    LS_AUTO char *name = ls_ctl_alloc(t->size + 1);

    (void)ls_sql_unquote(t->at, t->size, LS_SQL_BACKSLASH_PLAIN, name, t->size + 1);
    return ls_ctl_json_text(name);
}

/* Adds a column's name, which may be qualified, to the array. */
static void take_name(struct span *s, json_t *names)
{
    const struct token *last = NULL;

    take(s, ".");
    while (s->at < s->end && (last == NULL || take(s, ".")) && s->at < s->end) {
        last = s->at++;
    }
    json_array_append_new(names, last != NULL ? name_of(last) : json_string(""));
}

static bool drops_column(struct span *s)
{
    return take(s, "DROP") &&
           !begins(*s, "PRIMARY|INDEX|KEY|FOREIGN|CONSTRAINT|CHECK|PERIOD FOR|PERIOD IF");
}

static void note_column(struct span s, struct ls_alter_change *c)
{
    bool changes = take(&s, "CHANGE");
    bool renames = !changes && take(&s, "RENAME COLUMN");

    if (!changes && !renames && !drops_column(&s)) {
        return;
    }
    json_t *names = json_array();
    take(&s, "COLUMN");
    take(&s, "IF EXISTS");
    take_name(&s, names);
    if (changes || (renames && take(&s, "TO"))) {
        take_name(&s, names);
    }
    json_array_append_new(c->columns, names);
}

static bool adds_foreign_key(struct span s)
{
    return begins(s, "ADD") && find(s, "FOREIGN KEY", false) != s.end;
}

static void note_parent(struct span s, struct ls_alter_change *c)
{
    json_auto_t *names = json_array();

    s.at = find(s, "REFERENCES", false);
    for (bool more = take(&s, "REFERENCES"); more && s.at < s.end; more = take(&s, ".")) {
        json_array_append_new(names, name_of(s.at++));
    }
    if (json_array_size(names) > 0) {
        json_array_append(c->parents, names);
    }
}

static void note_foreign_key(struct span s, struct ls_alter_change *c)
{
    bool drops = take(&s, "DROP FOREIGN KEY");

    c->drops_foreign = c->drops_foreign || (drops && !begins(s, "IF EXISTS"));
    c->may_drop_foreign = c->may_drop_foreign || drops || begins(s, "DROP CONSTRAINT");
    if (!adds_foreign_key(s) || find(s, "IF NOT EXISTS", false) != s.end) {
        return;
    }
    if (take(&s, "ADD CONSTRAINT") && !begins(s, "FOREIGN KEY")) {
        take_name(&s, c->adds_foreign);
    } else {
        json_array_append_new(c->adds_foreign, ls_ctl_json_text(""));
    }
}

/* Clauses that remove or move rows, reach other tables, or copy the table whatever ALGORITHM says.
 */
static const char *unsupported(struct span s)
{
    struct span rest = s;

    if (take(&rest, "ADD|DROP|TRUNCATE|COALESCE|REORGANIZE|EXCHANGE|CONVERT|ANALYZE|CHECK|OPTIMIZE|"
                    "REBUILD|REPAIR|DISCARD|IMPORT") &&
        begins(rest, "PARTITION") && !begins(rest, "PARTITION BY")) {
        return "it works on single partitions. " PLAIN;
    }
    if (begins(s, "CONVERT TABLE|DISCARD|IMPORT")) {
        return "it moves a table or tablespace. " PLAIN;
    }
    if (begins(s, "RENAME") && !begins(s, "RENAME COLUMN|RENAME INDEX|RENAME KEY")) {
        return "it renames the table. Use RENAME TABLE, which is instant";
    }
    if (begins(s, "ALGORITHM|LOCK")) {
        return "it has an ALGORITHM or LOCK clause. Leave that out: this command chooses the "
               "method";
    }
    if (begins(s, "ORDER BY")) {
        return "InnoDB keeps rows in the order of the primary key. Leave ORDER BY out";
    }
    if (find(s, "REFERENCES", true) != s.end && !adds_foreign_key(s)) {
        return "a column has REFERENCES. Write ADD FOREIGN KEY as a clause of its own";
    }
    if (find(s, "SYSTEM VERSIONING", true) != s.end) {
        return "it changes system versioning. " PLAIN;
    }
    if (find(s, "DATA DIRECTORY", true) != s.end || find(s, "INDEX DIRECTORY", true) != s.end) {
        return "it names a directory. " PLAIN;
    }
    return NULL;
}

static void append(struct ls_ctl_buf *b, const char *separator, struct span s)
{
    for (const struct token *t = s.at; t < s.end; t++) {
        const char *before = t->spaced ? " " : "";
        ls_ctl_buf_add(b, "%s", t != s.at ? before : b->size > 0 ? separator : "");
        ls_ctl_buf_bytes(b, t->at, t->size);
    }
}

static bool sets_counter(struct span s)
{
    s.at = find(s, "AUTO_INCREMENT", false);
    return take(&s, "AUTO_INCREMENT") && s.at < s.end && strchr("=0123456789", *s.at->at) != NULL;
}

/* Table options need no comma between them, so each one is read. */
static bool only_rebuilds(struct span s)
{
    if (begins(s, "FORCE")) {
        return true;
    }
    while (take(&s, "ENGINE|ROW_FORMAT|KEY_BLOCK_SIZE")) {
        take(&s, "=");
        s.at += s.at < s.end;
    }
    return s.at == s.end;
}

static void add_clause(struct span s, struct ls_alter_change *c)
{
    append(&c->text, ", ", s);
    struct span name = s;
    if (adds_foreign_key(s)) {
        c->foreign = true;
        note_parent(s, c);
    } else if (begins(s, "DROP FOREIGN KEY")) {
        c->foreign = true;
    } else if (take(&name, "DROP CONSTRAINT") && !begins(name, "IF EXISTS")) {
        struct ls_ctl_buf *const parts[] = {&c->for_copy, &c->rest};
        c->foreign = true;
        for (size_t i = 0; i < 2; i++) {
            ls_ctl_buf_add(parts[i], "%sDROP CONSTRAINT IF EXISTS", parts[i]->size > 0 ? ", " : "");
            append(parts[i], " ", name);
        }
    } else {
        c->foreign = c->foreign || begins(s, "DROP CONSTRAINT");
        bool drops_index = begins(s, "DROP INDEX|DROP KEY");
        append(&c->for_copy, ", ", s);
        append(drops_index ? &c->index_drops : &c->rest, ", ", s);
    }
    c->sets_counter = c->sets_counter || sets_counter(s);
    c->only_rebuilds = c->only_rebuilds && only_rebuilds(s);
    note_column(s, c);
    note_foreign_key(s, c);
}

static enum ls_alter_reading read_clauses(struct span all, struct ls_alter_change *c,
                                          const char **why)
{
    struct span tail = {find(all, "PARTITION BY", false), all.end};

    if (tail.at == tail.end) {
        tail.at = find(all, "REMOVE PARTITIONING", false);
    }
    c->partitions = tail.at < tail.end;
    c->only_rebuilds = !c->partitions;
    for (struct span rest = {all.at, tail.at}; rest.at < rest.end;) {
        struct span clause = {rest.at, find(rest, ",", false)};
        if (clause.at == clause.end || clause.end + 1 == rest.end) {
            *why = "a comma has no clause beside it";
            return LS_ALTER_INVALID;
        }
        if ((*why = unsupported(clause)) != NULL) {
            return LS_ALTER_UNSUPPORTED;
        }
        add_clause(clause, c);
        rest.at = clause.end + (clause.end < rest.end);
    }
    append(&c->text, " ", tail);
    append(&c->for_copy, " ", tail);
    *why = unsupported(tail);
    return *why == NULL ? LS_ALTER_READ : LS_ALTER_UNSUPPORTED;
}

static const char *check_whole(struct span s)
{
    if (s.at == s.end) {
        return "it is empty";
    }
    if (find(s, ";", true) != s.end) {
        return "it has more than one statement. Separate the clauses with commas";
    }
    if (begins(s, "ALTER TABLE|ALTER ONLINE TABLE|ALTER IGNORE|WAIT|NOWAIT")) {
        return "give only the clauses that follow ALTER TABLE and the table's name";
    }
    return NULL;
}

enum ls_alter_reading ls_alter_change_read(const char *text, struct ls_alter_change *c,
                                           const char **why)
{
    LS_AUTO char *copy = ls_ctl_format("%s", text);
    LS_AUTO struct token *tokens = ls_ctl_alloc((strlen(text) + 1) * sizeof(*tokens));
    size_t count = 0;

    *c = (struct ls_alter_change){
        .columns = json_array(), .parents = json_array(), .adds_foreign = json_array()};
    *why = tokenize(ls_text_trim(copy), tokens, &count);
    while (count > 0 && *tokens[count - 1].at == ';') {
        count--;
    }
    struct span all = {tokens, tokens + count};
    *why = *why != NULL ? *why : check_whole(all);
    return *why == NULL ? read_clauses(all, c, why) : LS_ALTER_INVALID;
}

void ls_alter_change_free(struct ls_alter_change *c)
{
    ls_ctl_buf_free(&c->text);
    ls_ctl_buf_free(&c->index_drops);
    ls_ctl_buf_free(&c->rest);
    ls_ctl_buf_free(&c->for_copy);
    json_decref(c->columns);
    json_decref(c->parents);
    json_decref(c->adds_foreign);
    c->columns = c->parents = c->adds_foreign = NULL;
}
