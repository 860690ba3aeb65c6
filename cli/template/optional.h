/* Optional lines begin with a mark: `//+ `, or one with a label such as `//+holds `. The lines of
 * one mark are a part. It reads one more contract, and is code only if the settings name that
 * contract. The language itself has no optional imports. */
#ifndef CLI_TEMPLATE_OPTIONAL_H
#define CLI_TEMPLATE_OPTIONAL_H

#include "base/arena.h"
#include "base/err.h"

enum { OPTIONAL_PARTS_MAX = 32 }; /* a set of parts is a uint32_t, with bit i for part i */

struct optional_part {
    struct bytes mark; /* with its blank */
    const char *contract;
    bool is_policy_only; /* the contract's own text does not read it */
};

struct optional_parts {
    struct optional_part list[OPTIONAL_PARTS_MAX];
    size_t count;
};

/* Finds the parts of a contract, and then those that only its read policy has, which may be empty.
 * Lines whose mark reads no new contract are only comments. Fails with INVALID or LIMIT. */
err optional_parts_find(struct bytes text, struct bytes policy, struct arena *a,
                        struct optional_parts *ret, struct errtext *reterr) ERR_MUST_USE;

bool optional_part_has_label(const struct optional_part *part);

/* The mark of the line with which the text begins, after its indentation; or empty. */
struct bytes optional_mark_of_line(struct bytes text);

/* The index of the part with this mark, or parts->count. */
size_t optional_part_index(const struct optional_parts *parts, struct bytes mark);

/* A contract, policy or test file with the parts in `on` as code, and without the other parts. */
struct bytes optional_lines_render(struct bytes text, const struct optional_parts *parts,
                                   uint32_t on, struct arena *a);

/* The same for an author: blanks replace the marks of `on`, and all else keeps its position. */
struct bytes optional_lines_uncover(struct bytes text, const struct optional_parts *parts,
                                    uint32_t on, struct arena *a);

#endif
