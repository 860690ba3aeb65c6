#include "apps/ballot/format/bel.h"

#include <inttypes.h>

#include "base/hex.h"

enum { BLOCK_SIZE = 512, LINE_SIZE = 320 };
/* Offsets in a tar header. */
enum { MODE = 100, UID = 108, GID = 116, SIZE = 124, TIME = 136, CHECKSUM = 148, TYPE = 156 };

struct bel_hash bel_hash_of(struct bytes data)
{
    uint8_t digest[SHA256_SIZE];
    struct bel_hash hash;
    sha256(data.data, data.size, digest);
    hex_encode(bytes_of(digest, sizeof digest), hash.hex);
    return hash;
}

struct bel_hash bel_digest(const struct bel *b)
{
    uint8_t digest[SHA256_SIZE];
    struct bel_hash hash;
    struct sha256 copy = b->written;
    sha256_end(&copy, digest);
    hex_encode(bytes_of(digest, sizeof digest), hash.hex);
    return hash;
}

void bel_init(struct bel *b, FILE *out, uint64_t time_s)
{
    *b = (struct bel){.out = out, .time_s = time_s};
    sha256_init(&b->written);
}

static void put(struct bel *b, const void *data, size_t size)
{
    sha256_add(&b->written, data, size);
    b->size += size;
    if (b->out != NULL && size > 0) {
        (void)fwrite(data, 1, size, b->out);
    }
}

static void put_octal(char *field, size_t digits, uint64_t value)
{
    for (size_t i = 0; i < digits; i++) {
        field[digits - 1 - i] = (char)('0' + ((value >> (3 * i)) & 7));
    }
    field[digits] = '\0';
}

static void put_member(struct bel *b, const char *name, const char *suffix, struct bytes content)
{
    static const char PADDING[BLOCK_SIZE] = {0};
    char header[BLOCK_SIZE] = {0};
    uint64_t sum = 0;
    snprintf(header, MODE, "%s%s", name, suffix);
    put_octal(header + MODE, 7, 0644);
    put_octal(header + UID, 7, 0);
    put_octal(header + GID, 7, 0);
    put_octal(header + SIZE, 11, content.size);
    put_octal(header + TIME, 11, b->time_s);
    memset(header + CHECKSUM, ' ', TYPE - CHECKSUM);
    header[TYPE] = '0';
    for (size_t i = 0; i < sizeof header; i++) {
        sum += (uint8_t)header[i];
    }
    put_octal(header + CHECKSUM, 6, sum);
    put(b, header, sizeof header);
    put(b, content.data, content.size);
    put(b, PADDING, (BLOCK_SIZE - content.size % BLOCK_SIZE) % BLOCK_SIZE);
}

static struct bel_hash put_data(struct bel *b, struct bytes data)
{
    const struct bel_hash hash = bel_hash_of(data);
    put_member(b, hash.hex, ".data.json", data);
    return hash;
}

/* Empty data: an event without a payload. */
static void put_event(struct bel *b, const char *type, struct bytes data)
{
    char parent[sizeof(struct bel_hash) + 16] = "";
    char payload[sizeof parent] = "";
    char event[LINE_SIZE];
    if (b->height > 0) {
        snprintf(parent, sizeof parent, "\"parent\":\"%s\",", b->parent.hex);
    }
    if (data.size > 0) {
        snprintf(payload, sizeof payload, ",\"payload\":\"%s\"", put_data(b, data).hex);
    }
    snprintf(event, sizeof event, "{%s\"height\":%" PRIu64 ",\"type\":\"%s\"%s}", parent,
             b->height++, type, payload);
    b->parent = bel_hash_of(bytes_text(event));
    put_member(b, b->parent.hex, ".event.json", bytes_text(event));
}

struct bel_hash bel_setup(struct bel *b, struct bel_setup setup)
{
    char line[LINE_SIZE];
    /* belenios-tool reads the timestamp as a string. */
    snprintf(line, sizeof line, "{\"version\":1,\"timestamp\":\"%" PRIu64 "\"}", b->time_s);
    put_member(b, "BELENIOS", "", bytes_text(line));
    const struct bel_hash election = put_data(b, bytes_text(setup.election));
    const struct bel_hash trustees = put_data(b, bytes_text(setup.trustees));
    const struct bel_hash credentials = put_data(b, bytes_text(setup.credentials));
    snprintf(line, sizeof line, "{\"election\":\"%s\",\"trustees\":\"%s\",\"credentials\":\"%s\"}",
             election.hex, trustees.hex, credentials.hex);
    put_event(b, "Setup", bytes_text(line));
    return bel_hash_of(bytes_text(line));
}

void bel_ballot(struct bel *b, struct bytes ballot)
{
    put_event(b, "Ballot", ballot);
}

void bel_tally(struct bel *b, const char *tally, int64_t counted)
{
    char line[LINE_SIZE];
    put_event(b, "EndBallots", bytes_text(""));
    snprintf(line, sizeof line,
             "{\"num_tallied\":%" PRId64 ",\"total_weight\":%" PRId64
             ",\"encrypted_tally\":\"%s\"}",
             counted, counted, put_data(b, bytes_text(tally)).hex);
    put_event(b, "EncryptedTally", bytes_text(line));
}

void bel_share(struct bel *b, int64_t seat, const char *share)
{
    char line[LINE_SIZE];
    snprintf(line, sizeof line, "{\"owner\":%" PRId64 ",\"payload\":\"%s\"}", seat,
             put_data(b, bytes_text(share)).hex);
    put_event(b, "PartialDecryption", bytes_text(line));
}

void bel_result(struct bel *b, const char *result)
{
    put_event(b, "Result", bytes_text(result));
}
