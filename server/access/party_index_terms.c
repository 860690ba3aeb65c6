/* Which values the party index holds, and under which terms. */
#include <string.h>

#include "base/cursor.h"
#include "crypto/sha256.h"
#include "server/access/party_index.h"

uint64_t party_index_term(struct bytes scope, struct bytes text)
{
    uint8_t digest[SHA256_SIZE];
    struct sha256 hash;
    sha256_init(&hash);
    sha256_add_u32(&hash, (uint32_t)scope.size);
    sha256_add_bytes(&hash, scope);
    sha256_add_bytes(&hash, text);
    sha256_end(&hash, digest);
    struct cursor c = cursor_of(bytes_of(digest, sizeof digest));
    return cursor_u64(&c);
}

bool party_index_holds(struct bytes value)
{
    const uint8_t *text = value.data;
    if (value.size == 0 || (text[0] != '-' && (text[0] < '0' || text[0] > '9'))) {
        return true;
    }
    const bool dated = value.size >= 10 && text[4] == '-' && text[7] == '-' &&
                       (value.size == 10 || text[10] == 'T');
    return !dated && memchr(text, ' ', value.size) == NULL;
}
