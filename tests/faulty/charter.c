/* How the faulty node lies about who takes part: the first authority of a charter is told to
 * certify for the last institution, too. Apart from liar.c, since two structs share a name. */
#include <string.h>

#include "base/require.h"
#include "crypto/policy.h"
#include "proto/service.h"
#include "tests/faulty/fault.h"

void __real_charter_reply_encode(const struct charter_reply *r, struct buf *buf);
void __wrap_charter_reply_encode(const struct charter_reply *r, struct buf *buf);

void __wrap_charter_reply_encode(const struct charter_reply *r, struct buf *buf)
{
    static const char WORD[] = "\n# authority ";
    const size_t seal = sizeof "# sha256 " + 64;
    struct charter_reply false_reply = *r;
    char word[32];
    struct buf text;
    if (r->height == 0 || !fault("charter", word)) {
        __real_charter_reply_encode(r, buf);
        return;
    }
    buf_init(&text, POLICY_BYTES_MAX);
    buf_put(&text, r->trust_list.data, r->trust_list.size - seal);
    uint8_t *first = memmem(text.data, text.size, WORD, sizeof WORD - 1);
    require(first != NULL);
    first = memchr(first + 1, '\n', text.size - (size_t)(first + 1 - text.data));
    require(first != NULL);
    memcpy(text.data + text.size - 65, first - 64, 64);
    policy_seal(&text);
    false_reply.trust_list = buf_bytes(&text);
    __real_charter_reply_encode(&false_reply, buf);
    buf_done(&text);
}
