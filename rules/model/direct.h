/* A fast path that writes the JSON of short scalars, which nearly all are, through a pointer that
 * stays in a register. Each function advances `at` past its output, or sets it to NULL if the value
 * is not short or does not fit. Later calls then write nothing, so the caller writes a whole entry
 * and checks direct_end once. If that returns false, the caller falls back to canon.h. */
#ifndef RULES_MODEL_DIRECT_H
#define RULES_MODEL_DIRECT_H

#include "rules/model/digits.h"
#include "rules/model/escapes.h"

struct direct {
    uint8_t *at;
    const uint8_t *end; /* of the room */
};

/* The room that is kept free after each piece, for a number and the punctuation around it, which
 * are written without a check. */
enum { DIRECT_SPARE = 32 };

ALWAYS struct direct direct_begin(const struct buf *out)
{
    if (canon_spare(out, DIRECT_SPARE) == NULL) {
        return (struct direct){NULL, NULL};
    }
    return (struct direct){out->data + out->size, out->data + out->capacity};
}

/* Commits the output. Returns false and leaves the buffer's content unchanged if anything was not
 * written. */
ALWAYS bool direct_end(struct buf *out, struct direct d)
{
    if (d.at != NULL) {
        out->size = (size_t)(d.at - out->data);
    }
    return d.at != NULL;
}

ALWAYS bool direct_room(struct direct *d, size_t size)
{
    if (d->at != NULL && (size_t)(d->end - d->at) <= size + DIRECT_SPARE) {
        d->at = NULL;
    }
    return d->at != NULL;
}

/* A bracket, comma or colon; at most four in a row. */
ALWAYS void direct_mark(struct direct *d, uint8_t mark)
{
    if (d->at != NULL) {
        *d->at++ = mark;
    }
}

ALWAYS void direct_bytes(struct direct *d, struct bytes piece)
{
    if (direct_room(d, piece.size)) {
        canon_copy(d->at, piece);
        d->at += piece.size;
    }
}

/* Puts quotes around the `size` bytes that start at d->at + 1. */
ALWAYS void direct_quote(struct direct *d, size_t size)
{
    d->at[0] = '"';
    d->at[size + 1] = '"';
    d->at += size + 2;
}

ALWAYS void direct_name(struct direct *d, struct bytes name)
{
    if (direct_room(d, name.size)) {
        canon_copy(d->at + 1, name);
        direct_quote(d, name.size);
    }
}

ALWAYS void direct_string(struct direct *d, struct bytes text)
{
    if (direct_room(d, text.size) && escapes_copy_plain(d->at + 1, text, true)) {
        direct_quote(d, text.size);
    } else {
        d->at = NULL;
    }
}

ALWAYS void direct_int(struct direct *d, int128 v)
{
    if (direct_room(d, 0) && digits_fit(v, 0)) {
        d->at += digits_print((uint32_t)v, 0, (char *)d->at);
    } else {
        d->at = NULL;
    }
}

ALWAYS void direct_day(struct direct *d, int32_t day)
{
    if (direct_room(d, 0)) {
        direct_quote(d, civil_day_print(day, (char *)d->at + 1));
    }
}

/* A measure that counts in a power of ten. */
ALWAYS bool direct_is_decimal(const struct measure *m)
{
    return m != NULL && m->multiple == 1 && digits_fit(0, m->decimals);
}

ALWAYS void direct_amount(struct direct *d, const struct measure *m, int128 v)
{
    if (!direct_is_decimal(m) || !digits_fit(v, 0) || !direct_room(d, m->name.size)) {
        d->at = NULL;
        return;
    }
    const struct bytes unit = m->name;
    const size_t size = digits_print((uint32_t)v, m->decimals, (char *)d->at + 1);
    d->at[size + 1] = ' ';
    canon_copy(d->at + size + 2, unit);
    direct_quote(d, size + 1 + unit.size);
}

ALWAYS void direct_datum(struct direct *d, const struct type *t, union datum v)
{
    if (t->kind == TYPE_AMOUNT) {
        direct_amount(d, t->measure, v.number);
    } else if (t->kind == TYPE_STRING || t->kind == TYPE_PARTY) {
        direct_string(d, v.text);
    } else if (t->kind == TYPE_INT) {
        direct_int(d, v.number);
    } else if (t->kind == TYPE_DATE) {
        direct_day(d, (int32_t)v.number);
    } else {
        d->at = NULL;
    }
}

#endif
