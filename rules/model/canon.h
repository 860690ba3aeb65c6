/* Canonical forms: JSON (section 13), stored keys and rows (section 11.4), hashes (section
 * 13.4). */
#ifndef RULES_CANON_H
#define RULES_CANON_H

#include "base/cursor.h"
#include "rules/model/program.h"

/* Not in line: the rare case would make the usual one save registers and set up a frame. */
#define APART __attribute__((noinline))
/* In line even where the compiler finds it too long: most of it folds away. */
#define ALWAYS __attribute__((always_inline)) static inline

/* Where size more octets fit without growing, or NULL. Unlike buf_room it never sets `overflow`, so
 * a writer may ask for the most that it could need. */
static inline uint8_t *canon_spare(const struct buf *out, size_t size)
{
    return size < out->capacity - out->size && !out->overflow ? out->data + out->size : NULL;
}

/* memcpy without a call for short pieces, as most are. The parts may overlap each other. */
ALWAYS void canon_copy(uint8_t *to, struct bytes piece)
{
    const size_t size = piece.size;
    if (size < 4) {
        if (size > 0) {
            to[0] = piece.data[0];
            to[size / 2] = piece.data[size / 2];
            to[size - 1] = piece.data[size - 1];
        }
    } else if (size < 8) {
        memcpy(to, piece.data, 4);
        memcpy(to + size - 4, piece.data + size - 4, 4);
    } else if (size <= 16) {
        memcpy(to, piece.data, 8);
        memcpy(to + size - 8, piece.data + size - 8, 8);
    } else if (size <= 32) {
        memcpy(to, piece.data, 16);
        memcpy(to + size - 16, piece.data + size - 16, 16);
    } else if (size <= 64) {
        memcpy(to, piece.data, 32);
        memcpy(to + size - 32, piece.data + size - 32, 32);
    } else {
        memcpy(to, piece.data, size);
    }
}

/* buf_put in line: an event writes thousands of short pieces, most of them of a known size. */
ALWAYS void canon_put(struct buf *out, struct bytes piece)
{
    uint8_t *to = canon_spare(out, piece.size);
    if (to == NULL) {
        buf_put_bytes(out, piece);
        return;
    }
    out->size += piece.size;
    canon_copy(to, piece);
}

/* ---- JSON ---- */
void canon_put_string(struct buf *out, struct bytes text); /* quoted and escaped */
void canon_put_name(struct buf *out, struct bytes name);   /* of the language: needs no escapes */
void canon_put_uint(struct buf *out, uint64_t v);
void canon_put_day(struct buf *out, int32_t day);
void canon_put_time(struct buf *out, struct civil_time time);
void canon_put_datum(struct buf *out, const struct rules_registry *registry, const struct type *t,
                     union datum v);
void canon_put_value(struct buf *out, const struct rules_registry *registry, const struct type *t,
                     struct value v);
/* [value,...] of ints or amounts. */
void canon_put_numbers(struct buf *out, const struct rules_registry *registry, const struct type *t,
                       const int128 *numbers, size_t count);
/* {"name":value,...} of some fields, absent ones left out. */
void canon_put_fields(struct buf *out, const struct rules_registry *registry,
                      const struct field *fields, const struct value *values, uint32_t count);
/* [value,...] of keys. */
void canon_put_keys(struct buf *out, const struct rules_registry *registry,
                    const struct field *fields, const struct value *values, uint32_t count);

/* ---- stored form ---- */
void canon_put_key(struct buf *out, const struct type *t, struct value v);
void canon_put_component(struct buf *out, const struct type *t, union datum v);

static inline void canon_put_components(struct buf *out, const struct field *fields,
                                        const struct value *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        canon_put_component(out, fields[i].type, values[i].as);
    }
}

/* Reads one key component; false: malformed. Texts are unescaped into the arena. */
bool canon_read_key(struct cursor *c, const struct type *t, struct arena *arena, struct value *ret);

/* The non-key fields of a row; values has all fields, keys first. */
void canon_put_row(struct buf *out, const struct type *row, const struct value *values);

/* Reads a stored row with `layout` into ret, which has want->field_count values: the non-key fields
 * that both know, by name; the others absent. What a newer version has added to the row stays in
 * the cursor. False: malformed. */
bool canon_read_row(struct cursor *row, const struct type *layout, const struct type *want,
                    struct arena *arena, struct value *ret);

/* ---- hashes ---- */
struct compile;
void canon_code_hash(const struct compile *c, uint8_t hash[RULES_HASH_SIZE]);

#endif
