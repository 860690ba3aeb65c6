#include "rules/modules/write.h"

#include "base/buf.h"
#include "base/limits.h"
#include "base/require.h"
#include "rules/modules/notice.h"
#include "rules/tools/format.h"

struct writer {
    struct buf text;
    size_t ink; /* the bytes written so far, apart from blanks and line ends */
};

static bool is_ink(uint8_t c)
{
    return c != ' ' && c != '\n';
}

static void put(struct writer *w, struct bytes text)
{
    buf_put_bytes(&w->text, text);
    for (size_t i = 0; i < text.size; i++) {
        w->ink += is_ink(text.data[i]);
    }
}

static void put_blanks(struct writer *w, uint32_t count)
{
    for (uint32_t i = 0; i < count && !w->text.overflow; i++) {
        put(w, bytes_text(" "));
    }
}

/* `before` is NULL for the first piece. */
static void put_layout(struct writer *w, const struct piece *before, const struct piece *p)
{
    const bool must_break =
        before == NULL || before->kind == PIECE_COMMENT || !bytes_equal(before->option, p->option);
    if (p->breaks == 0 && !must_break) {
        /* Words that were apart in their files must not run together. */
        const bool both_words = before->kind != PIECE_OPERATOR && p->kind != PIECE_OPERATOR;
        put_blanks(w, p->blanks == 0 && both_words ? 1 : p->blanks);
        return;
    }
    put(w, bytes_text(before != NULL && p->breaks > 1 ? "\n\n" : "\n"));
    const uint32_t mark = p->option.size > 0 && p->mark < p->indent ? p->mark : p->indent;
    put_blanks(w, mark);
    put(w, p->option);
    put_blanks(w, p->indent - mark);
}

static bool is_listed(const struct notice *n, struct bytes name)
{
    size_t i = 0;
    while (i < n->module_count && !bytes_equal(n->modules[i].name, name)) {
        i++;
    }
    return i < n->module_count;
}

static void describe_inputs(const struct expander *x, struct notice *ret)
{
    const struct expand_request *r = x->request;
    const char *slash = strrchr(r->source.path, '/');
    const struct bytes file_name = bytes_text(slash == NULL ? r->source.path : slash + 1);
    *ret = (struct notice){.source = notice_entry_of(file_name, r->source.text, r->sha256)};
    for (size_t i = 0; i < x->module_count; i++) {
        const struct bytes name = bytes_text(x->modules[i].name);
        if (!is_listed(ret, name)) {
            ret->modules[ret->module_count++] =
                notice_entry_of(name, x->modules[i].file->text, r->sha256);
        }
    }
}

/* Gives the text the common layout, after its empty first line. What the formatter refuses stays
 * as it is, for the compiler to report. */
static void lay_out(struct buf *text)
{
    struct buf formatted;
    struct rules_diag diag;
    buf_init(&formatted, CONTRACT_BYTES_MAX);
    if (!text->overflow && !failed(rules_format_text(buf_bytes(text), &formatted, &diag))) {
        buf_clear(text);
        buf_put_text(text, "\n");
        buf_put_bytes(text, buf_bytes(&formatted));
    }
    buf_done(&formatted);
}

/* The formatter changes only blanks and line ends, so each piece still has its ink before it. */
static void place_marks(struct bytes body, uint32_t first_line, struct expansion_mark *marks,
                        size_t count)
{
    struct expansion_mark *m = marks;
    uint32_t line = first_line;
    uint32_t column = 1;
    for (size_t at = 0, ink = 0; at < body.size && m < marks + count; at++) {
        const uint8_t c = body.data[at];
        if (is_ink(c) && ink++ == m->ink) {
            m->line = line;
            m->column = column;
            m++;
        }
        const bool continues_character = (c & 0xC0) == 0x80;
        line += c == '\n';
        column = c == '\n' ? 1 : column + !continues_character;
    }
    require(m == marks + count);
}

err write_expansion(struct expander *x, struct span text, struct expansion *ret)
{
    const size_t count = (size_t)(text.end - text.first);
    struct writer w = {.ink = 0};
    struct notice notice;
    struct buf whole;
    void *room = NULL;
    TRY(expander_new(x, text.end, count, sizeof *ret->marks, &room));
    struct expansion_mark *marks = room;
    buf_init(&w.text, CONTRACT_BYTES_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct piece *p = &text.first[i];
        put_layout(&w, i > 0 ? p - 1 : NULL, p);
        marks[i] = (struct expansion_mark){.ink = w.ink, .origin = p->place};
        put(&w, p->text);
    }
    put(&w, bytes_text("\n"));
    lay_out(&w.text);
    describe_inputs(x, &notice);
    buf_init_in(&whole, x->arena, CONTRACT_BYTES_MAX);
    const uint32_t lines = notice_write(&notice, buf_bytes(&w.text), x->request->sha256, &whole);
    const size_t notice_size = whole.size;
    buf_put_bytes(&whole, buf_bytes(&w.text));
    const bool is_too_long = w.text.overflow || whole.overflow;
    buf_done(&w.text);
    if (is_too_long) {
        x->error->place = (struct source_place){.file = ret->source, .line = 1, .column = 1};
        return err_fail(&x->error->why, ERR_LIMIT,
                        "with its modules and procedures, this has more than the %d bytes that a "
                        "contract may have",
                        CONTRACT_BYTES_MAX);
    }
    place_marks(bytes_of(whole.data + notice_size, whole.size - notice_size), lines + 1, marks,
                count);
    ret->text = buf_bytes(&whole);
    ret->marks = marks;
    ret->mark_count = count;
    return err_ok();
}
