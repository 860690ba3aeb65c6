#include "gateway/http/gzip.h"

#define ZLIB_CONST
#include <stdlib.h>
#include <zlib.h>

#include "base/mem.h"
#include "gateway/http/web.h"

/* "q=0" to "q=0.000" */
static bool is_zero_weight(struct bytes parameter)
{
    return web_text_is(web_text_take(&parameter, '='), "q") &&
           bytes_has_prefix(bytes_text("0.000"), parameter);
}

bool gzip_is_accepted(struct bytes accepted)
{
    bool gzip = false;
    for (bool named = false; accepted.size > 0 && !named;) {
        struct bytes item = web_text_take(&accepted, ',');
        const struct bytes coding = web_text_take(&item, ';');
        named = web_text_is(coding, "gzip");
        if (named || web_text_is(coding, "*")) {
            gzip = !is_zero_weight(item);
        }
    }
    return gzip;
}

bool gzip_compress(struct bytes plain, enum gzip_effort effort, struct buf *ret)
{
    enum { GZIP_WINDOW_BITS = MAX_WBITS + 16 };
    const uInt size = (uInt)plain.size;
    uint8_t *out = mem_new((size_t)size + 1, 1);
    z_stream z = {
        .next_in = plain.data, .avail_in = size, .next_out = out, .avail_out = size - size / 10};
    const bool saves = deflateInit2(&z, (int)effort, Z_DEFLATED, GZIP_WINDOW_BITS, MAX_MEM_LEVEL,
                                    Z_DEFAULT_STRATEGY) == Z_OK &&
                       deflate(&z, Z_FINISH) == Z_STREAM_END;
    if (saves) {
        buf_put(ret, out, z.total_out);
    }
    deflateEnd(&z);
    free(out);
    return saves;
}
