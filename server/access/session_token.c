#include "server/access/session_token.h"

#include "base/buf.h"
#include "base/cursor.h"
#include "base/hex.h"
#include "base/require.h"

void session_token_print(const struct session_token *p, const struct hmac *key,
                         char ret[SESSION_TOKEN_TEXT_SIZE])
{
    uint8_t code[SHA256_SIZE];
    struct buf b;
    require(p->kind != TOKEN_NONE);
    buf_init(&b, SESSION_TOKEN_BYTES_MAX);
    buf_put_u8(&b, (uint8_t)p->kind);
    buf_put_u64(&b, p->since_ns);
    buf_put_u32(&b, p->key);
    buf_put_text(&b, p->party);
    hmac_make(key, buf_bytes(&b), code);
    buf_put(&b, code, sizeof code);
    require(!b.overflow);
    base64_encode(buf_bytes(&b), ret);
    buf_done(&b);
}

bool session_token_parse(struct bytes text, const struct hmac *key, struct session_token *ret)
{
    uint8_t raw[SESSION_TOKEN_TEXT_SIZE];
    size_t size = 0;
    if (text.size >= SESSION_TOKEN_TEXT_SIZE || failed(base64_decode(text, raw, &size)) ||
        size < SESSION_TOKEN_BYTES_MAX - NAME_BYTES_MAX || size > SESSION_TOKEN_BYTES_MAX) {
        return false;
    }
    const struct bytes said = bytes_of(raw, size - SHA256_SIZE);
    if (!hmac_check(key, said, raw + said.size)) {
        return false;
    }
    struct cursor c = cursor_of(said);
    *ret = (struct session_token){.kind = (enum session_token_kind)cursor_u8(&c)};
    ret->since_ns = cursor_u64(&c);
    ret->key = cursor_u32(&c);
    cursor_copy(&c, ret->party, cursor_left(&c));
    return true;
}
