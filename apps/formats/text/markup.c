#include "apps/formats/text/markup.h"

#include "base/require.h"
#include "input/plain_text.h"

static void put_escaped(struct buf *out, const char *text)
{
    static const char SIGNS[] = "<>&\"";
    static const char *const ENTITIES[] = {"&lt;", "&gt;", "&amp;", "&quot;"};
    while (*text != '\0') {
        const size_t size = strcspn(text, SIGNS);
        buf_put(out, text, size);
        text += size;
        if (*text != '\0') {
            buf_put_text(out, ENTITIES[strchr(SIGNS, *text++) - SIGNS]);
        }
    }
}

void markup_put(const struct markup *k, const char *form, const char *const *texts)
{
    for (const char *sign; (sign = strchr(form, '@')) != NULL; form = sign + 1) {
        require(*texts != NULL);
        buf_put(k->out, form, (size_t)(sign - form));
        put_escaped(k->out, plain_text(k->locale.arena, *texts++));
    }
    require(*texts == NULL);
    buf_put_text(k->out, form);
}
