/* See piece_index.h. A chapter has a line for each piece: its stored bytes, a blank and its name.
 */
#include "plugin/ctl/archive/store/piece_index.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PAGE_NAMES 1000
#define CHAPTER_PIECES 1900
#define UNSETTLED_PIECES 100 /* at the end, where another branch may still win */

static void append(struct ls_pieces *p, const struct ls_piece_id *items, size_t count)
{
    p->items = ls_resize_array(p->items, p->count + count + 1, sizeof(*items));
    if (count > 0) {
        memcpy(p->items + p->count, items, count * sizeof(*items));
    }
    p->count += count;
}

static enum ls_rc list_chapters(struct ls_bucket *b, int timeline, struct ls_pieces *out,
                                struct ls_error *err)
{
    *out = (struct ls_pieces){};
    return ls_pieces_gather(b, timeline, &(struct ls_piece_search){.chapters = true}, out, err);
}

enum ls_rc ls_chapters_find_last(struct ls_bucket *b, int timeline, struct ls_piece_id *out,
                                 struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces chapters = {};
    enum ls_rc rc = list_chapters(b, timeline, &chapters, err);

    *out = chapters.count > 0 ? chapters.items[chapters.count - 1] : (struct ls_piece_id){};
    return rc;
}

static bool end_alike(const struct ls_piece_id *a, const struct ls_piece_id *b)
{
    return a->end_index == b->end_index && ls_hash128_equal(a->end_chain, b->end_chain);
}

/* The pieces were listed from the chapter's end on. Removes those that end there, and returns
 * whether the chapter's last piece was among them. */
static bool cut_anchor(struct ls_pieces *p, const struct ls_piece_id *chapter)
{
    size_t count = 0;
    bool found = false;

    for (; count < p->count && p->items[count].end_index == chapter->end_index; count++) {
        found = found || end_alike(&p->items[count], chapter);
    }
    if (count > 0) {
        p->count -= count;
        memmove(p->items, p->items + count, p->count * sizeof(*p->items));
    }
    return found;
}

/* ---- the outline ---- */

/* p has the first page of the pieces, which shows where a prune has left off. *fits is false if the
 * last chapter is not of these pieces. */
static enum ls_rc add_rest(struct ls_bucket *b, int timeline, const struct ls_pieces *chapters,
                           struct ls_pieces *p, bool *fits, struct ls_error *err)
{
    uint64_t begin = p->items[0].base_index;
    uint64_t known = p->items[p->count - 1].end_index - 1; /* p has all that end up to here */
    const struct ls_piece_id *last = NULL;
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces tail = {};
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; rc == LS_OK && i < chapters->count; i++) {
        const struct ls_piece_id *c = &chapters->items[i];
        struct ls_piece_search hole = {.from_index = known + 1, .to_index = c->base_index};

        if (c->base_index < begin) {
            continue;
        }
        while (p->count > 0 && (p->items[p->count - 1].end_index > known ||
                                p->items[p->count - 1].end_index > c->base_index)) {
            p->count--;
        }
        rc = c->base_index > known ? ls_pieces_gather(b, timeline, &hole, p, err) : LS_OK;
        append(p, c, 1);
        known = c->end_index;
        last = c;
    }
    while (p->count > 0 && p->items[p->count - 1].end_index > known) {
        p->count--;
    }
    struct ls_piece_search rest = {.from_index = known + (last == NULL)};
    rc = rc != LS_OK ? rc : ls_pieces_gather(b, timeline, &rest, &tail, err);
    *fits = last == NULL || cut_anchor(&tail, last);
    append(p, tail.items, tail.count);
    return rc;
}

/* Whether a run of the timeline begins within a chapter, which hides what that run continues. */
static bool hides_branch(const struct ls_pieces *chapters, const struct ls_pieces *p)
{
    for (size_t i = 0; i < p->count; i++) {
        const struct ls_piece_id *id = &p->items[i];

        for (size_t k = 0; (i == 0 || !ls_piece_follows(id - 1, id)) && k < chapters->count; k++) {
            if (chapters->items[k].base_index < id->base_index &&
                id->base_index <= chapters->items[k].end_index) {
                return true;
            }
        }
    }
    return false;
}

enum ls_rc ls_chapters_outline(struct ls_bucket *b, int timeline, struct ls_pieces *out,
                               struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces chapters = {}, used = {};
    bool fits = true;

    *out = (struct ls_pieces){};
    enum ls_rc rc =
        ls_pieces_gather(b, timeline, &(struct ls_piece_search){.most = PAGE_NAMES}, out, err);
    if (rc == LS_OK && out->count == PAGE_NAMES) {
        rc = list_chapters(b, timeline, &chapters, err);
        ls_pieces_choose(&chapters);
        rc = rc != LS_OK ? rc : add_rest(b, timeline, &chapters, out, &fits, err);
    }
    for (size_t i = 0; i < out->count; i++) {
        if (out->items[i].pieces > 0) {
            append(&used, &out->items[i], 1);
        }
    }
    ls_pieces_choose(out);
    if (rc == LS_OK && (!fits || hides_branch(&used, out))) {
        free(out->items);
        rc = ls_pieces_list(b, timeline, out, err);
    }
    return rc;
}

/* ---- reading a chapter ---- */

static bool parse(char *text, const struct ls_piece_id *chapter, struct ls_pieces *out)
{
    struct ls_piece_id id = {.end_index = chapter->base_index, .end_chain = chapter->base_chain};
    char *line, *name;

    while ((line = ls_text_next_line(&text)) != NULL && line[0] != '\0') {
        struct ls_piece_id earlier = id;
        uint64_t stored = strtoull(line, &name, 10);

        if (name[0] != ' ' || !ls_piece_parse_name(name + 1, stored, &id) || id.pieces > 0 ||
            !ls_piece_follows(&earlier, &id)) {
            return false;
        }
        append(out, &id, 1);
    }
    return end_alike(&id, chapter);
}

/* If the chapter is missing or damaged, its pieces are listed. */
static enum ls_rc read_chapter(struct ls_bucket *b, int timeline, const struct ls_piece_id *chapter,
                               struct ls_pieces *out, struct ls_error *err)
{
    struct ls_piece_search search = {.from_index = chapter->base_index + 1,
                                     .to_index = chapter->end_index};
    LS_AUTO char *name = ls_piece_name(timeline, chapter);
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    enum ls_rc rc = ls_bucket_get(b, name, &text, err);

    *out = (struct ls_pieces){};
    ls_ctl_buf_add(&text, "\n");
    if (rc == LS_OK ? !parse(text.text, chapter, out)
                    : rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT || rc == LS_E_INVAL) {
        out->count = 0;
        rc = ls_pieces_gather(b, timeline, &search, out, err);
        ls_pieces_choose(out);
    }
    return rc;
}

enum ls_rc ls_chapters_open(struct ls_bucket *b, int timeline, struct ls_pieces *outline,
                            size_t item, struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces run = {};

    LS_TRY(read_chapter(b, timeline, &outline->items[item], &run, err));
    append(&run, outline->items + item + 1, outline->count - item - 1);
    outline->count = item;
    append(outline, run.items, run.count);
    return LS_OK;
}

enum ls_rc ls_chapters_contain(struct ls_bucket *b, int timeline, const struct ls_pieces *outline,
                               const struct ls_log_pos *pos, bool *out, struct ls_error *err)
{
    size_t item = ls_pieces_find(outline, pos->index);
    const struct ls_pieces *p = outline;
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces run = {};

    *out = false;
    if (item < p->count && p->items[item].pieces > 0) {
        LS_TRY(read_chapter(b, timeline, &p->items[item], &run, err));
        p = &run;
        item = ls_pieces_find(p, pos->index);
    }
    return item < p->count ? ls_piece_search(b, timeline, &p->items[item], pos, out, err) : LS_OK;
}

/* ---- writing ---- */

/* Of the first pieces, up to a gap. */
static enum ls_rc write_chapter(struct ls_bucket *b, int timeline, const struct ls_piece_id *ids,
                                size_t most, struct ls_error *err)
{
    struct ls_piece_id chapter = {.base_index = ids[0].base_index,
                                  .base_seqno = ids[0].base_seqno,
                                  .base_chain = ids[0].base_chain};
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    for (size_t i = 0; i < most && (i == 0 || ls_piece_follows(&ids[i - 1], &ids[i])); i++) {
        LS_AUTO char *name = ls_piece_name(timeline, &ids[i]);

        ls_ctl_buf_add(&text, "%" PRIu64 " %s\n", ids[i].stored, name);
        chapter.end_index = ids[i].end_index;
        chapter.end_seqno = ids[i].end_seqno;
        chapter.end_chain = ids[i].end_chain;
        chapter.written_s =
            ids[i].written_s > chapter.written_s ? ids[i].written_s : chapter.written_s;
        chapter.pieces++;
    }
    LS_AUTO char *name = ls_piece_name(timeline, &chapter);
    return ls_bucket_put(b, name, text.text, text.size, NULL, err);
}

enum ls_rc ls_chapters_extend(struct ls_bucket *b, int timeline, bool *wrote, struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces p = {};
    struct ls_piece_id last;
    enum ls_rc rc = ls_chapters_find_last(b, timeline, &last, err);
    struct ls_piece_search search = {.from_index = last.end_index,
                                     .most = CHAPTER_PIECES + UNSETTLED_PIECES};

    rc = rc != LS_OK ? rc : ls_pieces_gather(b, timeline, &search, &p, err);
    *wrote = rc == LS_OK && p.count == search.most && (last.pieces == 0 || cut_anchor(&p, &last));
    ls_pieces_choose(&p);
    *wrote = *wrote && p.count > UNSETTLED_PIECES;
    return *wrote ? write_chapter(b, timeline, p.items, p.count - UNSETTLED_PIECES, err) : rc;
}

static bool is_run_of(const struct ls_piece_id *chapter, const struct ls_piece_id *ids,
                      size_t count)
{
    if (count < chapter->pieces || ids[0].base_index != chapter->base_index) {
        return false;
    }
    for (size_t i = 1; i < chapter->pieces; i++) {
        if (!ls_piece_follows(&ids[i - 1], &ids[i])) {
            return false;
        }
    }
    return end_alike(&ids[chapter->pieces - 1], chapter);
}

static enum ls_rc audit(struct ls_bucket *b, int timeline, const struct ls_pieces *chapters,
                        size_t from, const struct ls_pieces *pieces, struct ls_error *err)
{
    size_t first = 0;

    for (size_t i = from; i < chapters->count; i++) {
        const struct ls_piece_id *c = &chapters->items[i];

        while (first > 0 && pieces->items[first - 1].base_index >= c->base_index) {
            first--;
        }
        while (first < pieces->count && pieces->items[first].base_index < c->base_index) {
            first++;
        }
        if (first == pieces->count || !is_run_of(c, pieces->items + first, pieces->count - first)) {
            LS_AUTO char *name = ls_piece_name(timeline, c);

            LS_TRY(ls_bucket_delete(b, name, err));
        }
    }
    return LS_OK;
}

enum ls_rc ls_chapters_audit(struct ls_bucket *b, int timeline, const struct ls_pieces *pieces,
                             struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces chapters = {};

    LS_TRY(list_chapters(b, timeline, &chapters, err));
    return audit(b, timeline, &chapters, 0, pieces, err);
}

enum ls_rc ls_chapters_audit_from(struct ls_bucket *b, int timeline, uint64_t index,
                                  struct ls_error *err)
{
    LS_AUTO_BY(ls_pieces_free) struct ls_pieces chapters = {}, pieces = {};
    enum ls_rc rc = list_chapters(b, timeline, &chapters, err);
    size_t from = 0;

    while (from < chapters.count && chapters.items[from].end_index <= index) {
        from++;
    }
    if (rc == LS_OK && from < chapters.count) {
        struct ls_piece_search search = {.from_index = chapters.items[from].base_index + 1};

        rc = ls_pieces_gather(b, timeline, &search, &pieces, err);
        ls_pieces_choose(&pieces);
        rc = rc != LS_OK ? rc : audit(b, timeline, &chapters, from, &pieces, err);
    }
    return rc;
}
