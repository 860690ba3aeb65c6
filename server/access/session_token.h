/* Stateless challenge and session tokens. The key is generated at startup, so a token is valid only
 * at the issuing node and until it restarts.
 *
 *   base64 of: u8 kind | u64 time | u32 key | party | 32 HMAC-SHA-256 of the preceding bytes
 *
 * Pure; any thread. */
#ifndef SERVER_ACCESS_SESSION_TOKEN_H
#define SERVER_ACCESS_SESSION_TOKEN_H

#include "base/limits.h"
#include "crypto/hmac.h"

enum session_token_kind { TOKEN_NONE, TOKEN_CHALLENGE, TOKEN_PERSON, TOKEN_AUDITOR };

enum {
    SESSION_TOKEN_BYTES_MAX = 1 + 8 + 4 + NAME_BYTES_MAX + SHA256_SIZE,
    SESSION_TOKEN_TEXT_SIZE = (SESSION_TOKEN_BYTES_MAX + 2) / 3 * 4 + 1,
};

struct session_token {
    enum session_token_kind kind;
    uint32_t key;                   /* index among the party's keys, which only grow */
    uint64_t since_ns;              /* loop time of the challenge */
    char party[NAME_BYTES_MAX + 1]; /* "" in a challenge */
};

/* Writes the token as NUL-terminated text. */
void session_token_print(const struct session_token *p, const struct hmac *key,
                         char ret[SESSION_TOKEN_TEXT_SIZE]);

/* Returns false, and writes nothing, unless session_token_print made the text with this key. */
bool session_token_parse(struct bytes text, const struct hmac *key, struct session_token *ret);

#endif
