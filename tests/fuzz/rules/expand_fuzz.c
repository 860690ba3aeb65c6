/* The expander and the formatter. An input is a source, a NUL, and the text of every module. */
#include "base/arena.h"
#include "base/limits.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "rules/modules/expand.h"
#include "rules/modules/notice.h"
#include "rules/modules/write.h"
#include "rules/tools/format.h"

enum { ARENA_MAX = 16 << 20 }; /* so that calls that multiply end soon */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static err find_module(void *ctx, const char *name, const struct source_file *from,
                       struct source_file *ret, struct errtext *reterr)
{
    *ret = *(const struct source_file *)ctx;
    return err_ok();
}

/* The offset of a place, which must lie in its file or at the end of a line. */
static size_t offset_of(uint32_t line, uint32_t column, struct bytes text)
{
    size_t at = 0;
    require(line >= 1);
    require(column >= 1);
    for (; line > 1; at++) {
        require(at < text.size);
        line -= text.data[at] == '\n';
    }
    for (; column > 1; column--) {
        require(at < text.size);
        require(text.data[at] != '\n');
        do {
            at++;
        } while (at < text.size && (text.data[at] & 0xC0) == 0x80);
    }
    return at;
}

static void check_place(const struct source_place *place)
{
    for (; place != NULL; place = place->via) {
        (void)offset_of(place->line, place->column, place->file->text);
    }
}

static void check_expansion(const struct expand_request *request, const struct expansion *e)
{
    struct notice notice;
    require(notice_read(e->text, sha256, &notice));
    require(!notice.is_edited);
    const size_t step = 1 + (e->mark_count / 256); /* each check reads the text */
    for (size_t i = 0; i < e->mark_count; i += step) {
        const struct expansion_mark *m = &e->marks[i];
        require(e->text.data[offset_of(m->line, m->column, e->text)] > ' ');
        require(expansion_locate(e, m->line, m->column).line == m->origin.line);
        check_place(&m->origin);
    }
    struct arena a;
    struct expansion again;
    struct expand_error error;
    struct expand_request second = *request;
    second.source.text = e->text;
    arena_init(&a, ARENA_MAX);
    require(!failed(expand_source(&second, &a, &again, &error)));
    require(bytes_equal(again.text, e->text));
    arena_done(&a);
}

static void check_layout_is_stable(struct bytes text)
{
    struct buf once;
    struct buf twice;
    struct rules_diag diag;
    buf_init(&once, 2 * CONTRACT_BYTES_MAX);
    buf_init(&twice, 2 * CONTRACT_BYTES_MAX);
    if (!failed(rules_format_text(text, &once, &diag)) && once.size > 0) {
        require(!failed(rules_format_text(buf_bytes(&once), &twice, &diag)));
        require(bytes_equal(buf_bytes(&once), buf_bytes(&twice)));
    }
    buf_done(&once);
    buf_done(&twice);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *nul = size == 0 ? NULL : memchr(data, 0, size);
    if (nul == NULL) {
        return 0;
    }
    const size_t source_size = (size_t)(nul - data);
    struct source_file module = {"m.rules", bytes_of(nul + 1, size - source_size - 1)};
    const struct expand_request request = {
        {"s.rules", bytes_of(data, source_size)}, sha256, &module, find_module};
    struct arena a;
    struct expansion e;
    struct expand_error error;
    arena_init(&a, ARENA_MAX);
    if (failed(expand_source(&request, &a, &e, &error))) {
        check_place(&error.place);
    } else if (e.is_generated) {
        check_expansion(&request, &e);
    }
    arena_done(&a);
    check_layout_is_stable(request.source.text);
    check_layout_is_stable(module.text);
    return 0;
}
