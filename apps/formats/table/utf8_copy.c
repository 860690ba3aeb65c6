#include "apps/formats/table/utf8_copy.h"

#include "apps/formats/table/workbook.h"
#include "base/utf8.h"

enum { BLOCK_BYTES = 4096 };

err utf8_copy(const char *path, bool stored, struct buf *out, struct findings *f,
              struct errtext *reterr)
{
    struct source s;
    uint8_t block[BLOCK_BYTES];
    TRY(source_open(path, &s, reterr));
    const bool is_text =
        !workbook_known(&s) && (stored ? source_decode_stored(&s, f) : source_decode(&s, f));
    if (is_text && (s.begin > 0 || strcmp(s.encoding, "UTF-8") != 0)) {
        buf_put_text(out, UTF8_MARK);
    }
    source_rewind(&s);
    for (size_t size; (size = source_bytes(&s, block, sizeof block)) > 0;) {
        buf_put(out, block, size);
    }
    source_close(&s);
    return err_ok();
}
