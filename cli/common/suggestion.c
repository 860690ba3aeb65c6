#include "cli/common/suggestion.h"

#include <stdint.h>
#include <string.h>

enum { WORD_BYTES_MAX = 48, BYTES_PER_EDIT = 4, EDITS_MAX = 2 };

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* Insertions, deletions, replacements and swaps of neighbours. */
static size_t edit_distance(const char *a, const char *b)
{
    const size_t a_size = strlen(a);
    const size_t b_size = strlen(b);
    uint8_t d[WORD_BYTES_MAX + 1][WORD_BYTES_MAX + 1] = {{0}};
    if (a_size > WORD_BYTES_MAX || b_size > WORD_BYTES_MAX) {
        return SIZE_MAX;
    }
    for (size_t i = 0; i <= a_size; i++) {
        for (size_t k = 0; k <= b_size; k++) {
            size_t edits = i + k;
            if (i > 0 && k > 0) {
                edits = least(least(d[i - 1][k], d[i][k - 1]) + 1,
                              (size_t)d[i - 1][k - 1] + (a[i - 1] != b[k - 1]));
            }
            if (i > 1 && k > 1 && a[i - 1] == b[k - 2] && a[i - 2] == b[k - 1]) {
                edits = least(edits, (size_t)d[i - 2][k - 2] + 1);
            }
            d[i][k] = (uint8_t)edits;
        }
    }
    return d[a_size][b_size];
}

void suggestion_consider(struct suggestion *s, const char *name, const char *meaning)
{
    const size_t distance = edit_distance(s->typed, name);
    const size_t allowed = least(EDITS_MAX, (strlen(name) + 1) / BYTES_PER_EDIT);
    if (distance <= allowed && (s->best == NULL || distance < s->distance)) {
        s->best = meaning;
        s->distance = distance;
    }
}
