#include "ledger/trust/signer.h"

#include <stdio.h>

err signer_put_key(struct bytes origin, const struct signer *s, enum note_kind kind,
                   struct buf *ret, struct errtext *reterr)
{
    char name[NOTE_NAME_BYTES_MAX + 1];
    struct note_key note;
    static_assert(ORIGIN_BYTES_MAX + NAME_BYTES_MAX + 2 + 20 <= NOTE_NAME_BYTES_MAX,
                  "the name of a node's key fits");
    if (kind == NOTE_ED25519) {
        (void)snprintf(name, sizeof(name), "%.*s", (int)origin.size, (const char *)origin.data);
    } else {
        (void)snprintf(name, sizeof(name), "%.*s/%.*s/%llu", (int)origin.size,
                       (const char *)origin.data, (int)s->institution.size,
                       (const char *)s->institution.data, (unsigned long long)s->node);
    }
    TRY(note_key_make(kind, name, s->key, &note, reterr));
    note_key_print(&note, ret);
    return err_ok();
}

void signer_put_name(const struct signer *s, struct buf *ret)
{
    buf_put_bytes(ret, s->institution);
    buf_printf(ret, "/%llu", (unsigned long long)s->node);
    if (s->number > 1) {
        buf_printf(ret, ".%u", s->number);
    }
}

err signers_put(struct bytes origin, const struct signer list[], size_t count, struct buf *ret,
                struct errtext *reterr)
{
    for (size_t i = 0; i < count; i++) {
        buf_put_text(ret, "log ");
        TRY(signer_put_key(origin, &list[i], NOTE_ED25519, ret, reterr));
        buf_put_u8(ret, '\n');
    }
    for (size_t i = 0; i < count; i++) {
        buf_put_text(ret, "witness ");
        signer_put_name(&list[i], ret);
        buf_put_u8(ret, ' ');
        TRY(signer_put_key(origin, &list[i], NOTE_COSIGNATURE, ret, reterr));
        buf_put_u8(ret, '\n');
    }
    return err_ok();
}
