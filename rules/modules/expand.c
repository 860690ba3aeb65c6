#include "rules/modules/expand.h"

#include "base/require.h"
#include "rules/modules/include.h"
#include "rules/modules/keep.h"
#include "rules/modules/procedure.h"
#include "rules/modules/read.h"
#include "rules/modules/write.h"

err expand_source(const struct expand_request *request, struct arena *a, struct expansion *ret,
                  struct expand_error *reterr)
{
    require(request->source.path != NULL);
    require(reterr != NULL);
    struct source_file *source = arena_new(a, 1, sizeof *source);
    *source = request->source;
    struct expansion result = {
        .text = source->text, .is_generated = read_needs_expansion(source->text), .source = source};
    if (result.is_generated) {
        struct expander x = {.request = request, .arena = a, .error = reterr};
        struct span text;
        struct span with_calls;
        const struct keep *keeps = NULL;
        TRY(read_pieces(&x, source, NULL, &text));
        TRY(includes_insert(&x, text, &text));
        TRY(keeps_expand(&x, text, &with_calls, &keeps));
        TRY(procedures_insert(&x, with_calls, &text));
        TRY(keeps_check(&x, with_calls, text, keeps));
        TRY(write_expansion(&x, text, &result));
    }
    *ret = result;
    return err_ok();
}

struct source_place expansion_locate(const struct expansion *e, uint32_t line, uint32_t column)
{
    if (!e->is_generated) {
        return (struct source_place){.file = e->source, .line = line, .column = column};
    }
    /* The last mark that is not after the position, or else the first of its line. */
    const struct expansion_mark *found = NULL;
    for (const struct expansion_mark *m = e->marks; m < e->marks + e->mark_count; m++) {
        const bool starts_line = m->line == line && (found == NULL || found->line < line);
        if (m->line > line || (m->line == line && m->column > column && !starts_line)) {
            break;
        }
        found = m;
    }
    return found != NULL ? found->origin
                         : (struct source_place){.file = e->source, .line = 1, .column = 1};
}
