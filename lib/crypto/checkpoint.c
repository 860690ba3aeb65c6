#include "crypto/checkpoint.h"

#include "base/hex.h"
#include "base/require.h"
#include "crypto/lines.h"

static const char LEDGER[] = "ledger_id ";

void checkpoint_print(const struct checkpoint *c, struct buf *ret)
{
    char id[2 * CHECKPOINT_LEDGER_SIZE + 1];
    require(c->origin.size > 0 && memchr(c->origin.data, '\n', c->origin.size) == NULL);
    require(c->size <= INT64_MAX);
    buf_put_bytes(ret, c->origin);
    buf_printf(ret, "\n%llu\n", (unsigned long long)c->size);
    lines_put_base64(bytes_of(c->root.bytes, sizeof c->root.bytes), ret);
    if (c->named) {
        hex_encode(bytes_of(c->ledger, sizeof c->ledger), id);
        buf_printf(ret, "%s%s\n", LEDGER, id);
    }
}

bool checkpoint_ledger_parse(struct bytes text, uint8_t ret[CHECKPOINT_LEDGER_SIZE])
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] >= 'A' && text.data[i] <= 'F') {
            return false;
        }
    }
    return !failed(hex_decode(text, ret, CHECKPOINT_LEDGER_SIZE));
}

/* The line after the root, if there is one. */
static err parse_ledger(struct bytes rest, struct checkpoint *ret, struct errtext *reterr)
{
    struct bytes line;
    ret->named = rest.size > 0;
    if (!ret->named) {
        memset(ret->ledger, 0, sizeof ret->ledger);
        return err_ok();
    }
    size_t word = sizeof LEDGER - 1;
    if (!lines_next(&rest, &line) || !bytes_has_prefix(line, bytes_text(LEDGER)) ||
        !checkpoint_ledger_parse(bytes_of(line.data + word, line.size - word), ret->ledger)) {
        return err_fail(reterr, ERR_INVALID, "checkpoint: the fourth line is no 'ledger_id HEX'");
    }
    return rest.size == 0 ? err_ok()
                          : err_fail(reterr, ERR_INVALID, "checkpoint: more than four lines");
}

err checkpoint_parse(struct bytes text, struct checkpoint *ret, struct errtext *reterr)
{
    struct bytes rest = text;
    struct bytes size;
    struct bytes root;
    if (!lines_next(&rest, &ret->origin) || ret->origin.size == 0) {
        return err_fail(reterr, ERR_INVALID, "checkpoint: no origin in the first line");
    }
    if (!lines_next(&rest, &size) || !lines_decimal(size, &ret->size)) {
        return err_fail(reterr, ERR_INVALID, "checkpoint: the second line is no tree size");
    }
    if (!lines_next(&rest, &root) || !lines_hash(root, &ret->root)) {
        return err_fail(reterr, ERR_INVALID, "checkpoint: the third line is no root hash");
    }
    return parse_ledger(rest, ret, reterr);
}
