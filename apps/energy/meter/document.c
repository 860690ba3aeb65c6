#include "apps/energy/meter/document.h"

#include "apps/formats/table/texts.h"
#include "base/require.h"

static size_t more_text(void *from, uint8_t *to, size_t size)
{
    return source_bytes(from, to, size);
}

bool document_xml(struct source *s, struct take *t, struct xml *x)
{
    struct errtext why;
    require(s != NULL);
    require(t != NULL);
    source_rewind(s);
    x->more = more_text;
    x->from = s;
    x->encoding = "UTF-8"; /* whatever the document says: the source converts */
    if (failed(xml_read(x, &why))) {
        struct place at = {s->name, NULL, x->line, x->column};
        find_fault(t->findings, &at, bytes_of("", 0),
                   "the document is damaged or cut off here (%.200s); fetch it again", why.text);
        return false;
    }
    return true;
}

bool document_amount(struct take *t, struct bytes text, int64_t mwh, const struct place *at,
                     int64_t *ret)
{
    struct decimal d;
    bool rounded = false;
    text = texts_trim(text);
    if (!decimal_parse(text, &d)) {
        find_fault(t->findings, at, text,
                   "a number is expected; ask the file's sender for a new export");
        return false;
    }
    if (d.negative && d.digits > 0) {
        find_fault(t->findings, at, text,
                   "energy below zero; a meter counts each direction for itself: ask the file's "
                   "sender for both");
        return false;
    }
    if (!decimal_to_mwh(d, mwh, ret, &rounded)) {
        find_fault(t->findings, at, text, "more energy than any meter counts: is the unit right?");
        return false;
    }
    if (rounded) {
        take_remark(t, TAKE_ROUNDED);
    }
    return true;
}

bool document_whole(struct bytes text, int64_t *ret)
{
    int64_t value = 0;
    text = texts_trim(text);
    bool minus = text.size > 0 && text.data[0] == '-';
    size_t first = minus;
    if (text.size == first || text.size - first > 15) {
        return false;
    }
    for (size_t i = first; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
        value = value * 10 + (text.data[i] - '0');
    }
    *ret = minus ? -value : value;
    return true;
}
