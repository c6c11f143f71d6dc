/* See retention.h. The age of a backup is the sum of the pauses between the backups since. A wrong
 * clock shows as a date that a later backup contradicts, or as one pause that is far longer than
 * the usual one. Neither adds to an age, so a wrong clock delays a prune. Only a jump below two
 * usual pauses cannot be seen, and it advances a prune by at most one. */
#include "plugin/ctl/archive/store/retention.h"

#include "plugin/ctl/archive/store/catalog.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define DEFAULT_KEEP 2
constexpr int ABANDONED_S = 86'400;
constexpr int USUAL_MIN_S = 600;

static int compare_numbers(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

    return (x > y) - (x < y);
}

/* For each backup the time until the next, or until now. For free(). */
static int64_t *find_pauses(const struct ls_backups *backups, int64_t now_s)
{
    int64_t *pauses = ls_alloc((backups->count + 1) * sizeof(*pauses));

    for (size_t i = backups->count; i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];

        if (b->record != NULL && b->finished_s < now_s) {
            pauses[i] = now_s - b->finished_s;
            now_s = b->finished_s;
        }
    }
    return pauses;
}

/* The planned pause, or the median if backups are rarer. The longest has no say in it, and neither
 * have those between backups that were taken one right after the other. */
static int64_t usual_pause(const int64_t *pauses, size_t count, int64_t every_s)
{
    LS_AUTO int64_t *sorted = ls_alloc((count + 1) * sizeof(*sorted));
    int64_t usual = every_s > USUAL_MIN_S ? every_s : USUAL_MIN_S;
    size_t taken = 0;

    for (size_t i = 0; i < count; i++) {
        if (pauses[i] >= usual / 2) {
            sorted[taken++] = pauses[i];
        }
    }
    qsort(sorted, taken, sizeof(*sorted), compare_numbers);
    if (taken >= 2 && sorted[(taken - 2) / 2] > usual) {
        usual = sorted[(taken - 2) / 2];
    }
    return usual;
}

/* The newest backup from before the period, with which a restore to its first moment starts; else
 * the oldest. */
static size_t find_start(const struct ls_backups *backups, const struct ls_retention *rule,
                         bool doubts)
{
    LS_AUTO int64_t *pauses = find_pauses(backups, rule->now_s);
    int64_t age_s = 0;
    int64_t usual = usual_pause(pauses, backups->count, rule->every_s);
    size_t i = backups->count;

    while (i > 0) {
        const struct ls_backup *b = &backups->items[--i];

        age_s += !doubts || pauses[i] <= usual ? pauses[i] : pauses[i] <= 2 * usual ? usual : 0;
        if (b->record != NULL && age_s > rule->keep_s &&
            b->finished_s < rule->now_s - rule->keep_s) {
            break;
        }
    }
    return i;
}

static size_t find_oldest_of(const struct ls_backups *backups, int64_t keep)
{
    size_t first = backups->count;

    while (first > 0 && keep > 0) {
        keep -= backups->items[--first].record != NULL;
    }
    return first;
}

/* An incremental backup needs those below it. */
static size_t add_bases(const struct ls_backups *backups, size_t first)
{
    for (size_t i = backups->count; i-- > first;) {
        const char *base = ls_ctl_json_get(backups->items[i].record, "base");

        for (size_t k = 0; k < first; k++) {
            first = strcmp(backups->items[k].name, base) == 0 ? k : first;
        }
    }
    return first;
}

static size_t find_first_kept(const struct ls_backups *backups, const struct ls_retention *rule,
                              bool doubts)
{
    int64_t keep = rule->keep > 0 ? rule->keep : rule->keep_s >= 0 ? 1 : DEFAULT_KEEP;
    size_t by_count = find_oldest_of(backups, keep);
    size_t by_age = rule->keep_s >= 0 ? find_start(backups, rule, doubts) : by_count;
    size_t first = add_bases(backups, by_age < by_count ? by_age : by_count);

    while (first > 0 && (backups->items[first].unsound || backups->items[first].record == NULL)) {
        first = add_bases(backups, first - 1);
    }
    return first;
}

struct ls_prune_plan ls_prune_plan(const struct ls_backups *backups,
                                   const struct ls_retention *rule)
{
    size_t first = find_first_kept(backups, rule, true);
    int64_t usable = 0;

    for (size_t i = first; i < backups->count; i++) {
        const char *base = ls_ctl_json_get(backups->items[i].record, "base");

        usable += backups->items[i].record != NULL;
        for (size_t removed = 0; removed < first; removed++) {
            LS_ASSERT(strcmp(backups->items[removed].name, base) != 0);
        }
    }
    LS_ASSERT(first == 0 || (usable > 0 && usable >= rule->keep && !backups->items[first].unsound));
    return (struct ls_prune_plan){first, find_first_kept(backups, rule, false) - first};
}

bool ls_prune_removes_backup(const struct ls_backups *backups, size_t first_kept, size_t i)
{
    return i < first_kept || (backups->items[i].record == NULL && backups->items[i].damage == NULL);
}

/* The newest timeline keeps its last part, which the archiver continues. A damaged record or
 * timeline keeps all that it may need, because it may yet be repaired from a copy. */
size_t ls_prune_first_part(const struct ls_backups *backups, size_t first_kept,
                           const struct ls_prune_link *links, const struct ls_log_files *log,
                           bool is_newest)
{
    size_t first = log->count - is_newest;

    for (size_t i = first_kept; i < backups->count; i++) {
        const struct ls_backup *b = &backups->items[i];
        bool uses = links[i].damaged
                        ? !links[i].continued_later
                        : links[i].relation == LS_RELATION_CONTAINS ||
                              (links[i].relation == LS_RELATION_ENDS_BEFORE && is_newest);

        if (b->damage != NULL) {
            first = 0;
        } else if (b->record != NULL && uses && ls_backup_first_part(b, log) < first) {
            first = ls_backup_first_part(b, log);
        }
    }
    LS_ASSERT(first < log->count || !is_newest);
    return first;
}

/* By indexes alone, so it may keep a fork's pieces for a while. The newest timeline keeps its last
 * piece, which the archivers continue. A backup without a readable record keeps everything. */
size_t ls_prune_first_piece(const struct ls_backups *backups, size_t first_kept,
                            const struct ls_pieces *p, bool is_newest)
{
    size_t first = p->count - (is_newest && p->count > 0);

    for (size_t i = first_kept; i < backups->count; i++) {
        const struct ls_backup *b = &backups->items[i];
        size_t piece = 0;

        while (b->record != NULL && piece < p->count && p->items[piece].end_index < b->pos.index) {
            piece++;
        }
        if (b->record != NULL && piece == p->count && is_newest && piece > 0) {
            piece--; /* the archivers have yet to reach it */
        }
        if (b->record != NULL && piece < p->count) {
            /* A timeline of a restored cluster begins with low indexes again. */
            piece = p->items[piece].base_index > b->pos.index && piece == 0 && !is_newest
                        ? p->count
                        : ls_pieces_rewind(p, piece, ls_backup_log_start(b));
        }
        first = piece < first ? piece : first;
    }
    LS_ASSERT(first < p->count || !is_newest || p->count == 0);
    return backups->count > 0 ? first : 0;
}

bool ls_backups_use_folder(const struct ls_backups *backups, size_t first, const char *folder)
{
    for (size_t i = first; i < backups->count; i++) {
        const struct ls_backup *b = &backups->items[i];

        /* The layers of a damaged record are unknown. */
        bool used = b->record == NULL && strncmp(folder, b->name, strlen(b->name)) <= 0;
        for (size_t k = 0; !used && k < ls_catalog_layers(b); k++) {
            used = strcmp(ls_catalog_folder(b, k), folder) == 0;
        }
        if (used) {
            return true;
        }
    }
    return false;
}

/* A backup that no record names may still be running. It is discarded when it began before all that
 * stay, or a day before the newest. If it does still run, it finds its objects gone, and fails. */
bool ls_prune_removes_folder(const struct ls_backups *backups, size_t first_kept,
                             const char *folder)
{
    int64_t began_s = ls_backup_name_time(folder);

    return backups->count > 0 && !ls_backups_use_folder(backups, first_kept, folder) &&
           (ls_backups_use_folder(backups, 0, folder) ||
            began_s < ls_backup_name_time(backups->items[first_kept].name) ||
            began_s + ABANDONED_S < ls_backup_name_time(backups->items[backups->count - 1].name));
}
