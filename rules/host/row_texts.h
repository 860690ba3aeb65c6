/* The texts in a stored row, for a host that indexes them: strings, parties, bytes and durations,
 * also within lists and records. Pure; any thread. */
#ifndef RULES_HOST_ROW_TEXTS_H
#define RULES_HOST_ROW_TEXTS_H

#include "rules/rules.h"

/* Only `field_texts` can change with a new version of the contract. */
struct row_shape {
    const struct rules_program *program;
    size_t table;
    struct bytes prefix; /* of its stored keys */
    bool name_first;     /* the first key is a string or a party */
    bool time_first;     /* the first key is a timestamp */
    bool by_identifier;  /* its only key is a string, and no enumeration */
    bool key_texts, field_texts;
};

/* Returns false if the contract has no such table. */
bool row_shape_of(const struct rules_program *program, struct bytes table, struct row_shape *ret);

/* Both append each text as canonical JSON writes it, with its quotes, and then a zero byte. They
 * append nothing more once the bytes do not decode. */
void row_texts_of_key(const struct row_shape *shape, struct bytes key, struct arena *scratch,
                      struct buf *out);
void row_texts_of_fields(const struct row_shape *shape, struct bytes row, struct arena *scratch,
                         struct buf *out);

#endif
