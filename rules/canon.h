/* Canonical forms: JSON (section 13), stored keys and rows (section 11.4), hashes (section
 * 13.4). */
#ifndef RULES_CANON_H
#define RULES_CANON_H

#include "base/cursor.h"
#include "rules/program.h"

/* Where size more octets fit without growing, or NULL. Unlike buf_room it never sets `overflow`, so
 * a writer may ask for the most that it could need. */
static inline uint8_t *canon_spare(const struct buf *out, size_t size)
{
    return size < out->capacity - out->size && !out->overflow ? out->data + out->size : NULL;
}

/* buf_put in line: an event writes thousands of short pieces, most of them of a known size. */
static inline void canon_put(struct buf *out, struct bytes piece)
{
    uint8_t *to = canon_spare(out, piece.size);
    if (to == NULL || piece.size == 0) {
        buf_put_bytes(out, piece);
        return;
    }
    out->size += piece.size;
    memcpy(to, piece.data, piece.size);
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
/* {"name":value,...} of some fields, absent ones left out. */
void canon_put_fields(struct buf *out, const struct rules_registry *registry,
                      const struct field *fields, const struct value *values, uint32_t count);
/* [value,...] of keys. */
void canon_put_keys(struct buf *out, const struct rules_registry *registry,
                    const struct field *fields, const struct value *values, uint32_t count);

/* ---- stored form ---- */
void canon_put_key(struct buf *out, const struct type *t, struct value v);
void canon_put_components(struct buf *out, const struct field *fields, const struct value *values,
                          uint32_t count);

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
