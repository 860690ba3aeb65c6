#include "cli/template/optional.h"

#include <string.h>

#include "base/buf.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/template/template.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"
#include "rules/syntax/tokenize.h"

/* ---- lines ---- */

static size_t count_blanks(struct bytes text)
{
    size_t count = 0;
    while (count < text.size && text.data[count] == ' ') {
        count++;
    }
    return count;
}

static struct bytes without_first(struct bytes text, size_t size)
{
    return size == 0 ? text : bytes_of(text.data + size, text.size - size);
}

/* Takes a line with its end from a text that is not empty. */
static struct bytes take_line(struct bytes *text)
{
    const uint8_t *end = memchr(text->data, '\n', text->size);
    const struct bytes line =
        bytes_of(text->data, end == NULL ? text->size : (size_t)(end - text->data) + 1);
    *text = without_first(*text, line.size);
    return line;
}

struct bytes optional_mark_of_line(struct bytes text)
{
    return optional_line_mark(without_first(text, count_blanks(text)));
}

bool optional_part_has_label(const struct optional_part *part)
{
    return !bytes_equal(part->mark, bytes_text(OPTIONAL_LINE_MARK));
}

size_t optional_part_index(const struct optional_parts *parts, struct bytes mark)
{
    size_t i = 0;
    while (i < parts->count && !bytes_equal(parts->list[i].mark, mark)) {
        i++;
    }
    return i;
}

static struct bytes rewrite(struct bytes text, const struct optional_parts *parts, uint32_t on,
                            bool keep_positions, struct arena *a)
{
    struct buf out;
    buf_init_in(&out, a, text.size + 1);
    while (text.size > 0) {
        const struct bytes line = take_line(&text);
        const struct bytes mark = optional_mark_of_line(line);
        const size_t part = optional_part_index(parts, mark);
        if (part < parts->count && (on >> part & 1) != 0) {
            const size_t indent = count_blanks(line);
            buf_printf(&out, "%*s", (int)(indent + (keep_positions ? mark.size : 0)), "");
            buf_put_bytes(&out, without_first(line, indent + mark.size));
        } else if (part == parts->count || keep_positions) {
            buf_put_bytes(&out, line);
        }
    }
    require(!out.overflow);
    return buf_bytes(&out);
}

struct bytes optional_lines_render(struct bytes text, const struct optional_parts *parts,
                                   uint32_t on, struct arena *a)
{
    return rewrite(text, parts, on, false, a);
}

struct bytes optional_lines_uncover(struct bytes text, const struct optional_parts *parts,
                                    uint32_t on, struct arena *a)
{
    return rewrite(text, parts, on, true, a);
}

/* ---- parts ---- */

/* The contract of the next `uses` from token *i on, or NULL. */
static const char *next_used(const struct source_tokens *k, size_t *i, struct arena *a)
{
    while (*i < k->count) {
        const size_t first = tokens_used_contract(k, *i);
        *i = tokens_skip(k, *i);
        if (first > 0) {
            return tokens_join(k, first, tokens_name_end(k, first), a);
        }
    }
    return NULL;
}

/* The contracts that a text reads, each with a blank on both sides. */
static err list_used(struct bytes text, struct arena *a, const char **ret, struct errtext *reterr)
{
    struct source_tokens k = {0};
    struct buf names;
    size_t i = 0;
    TRY(tokens_read(text, a, &k, reterr));
    buf_init_in(&names, a, text.size + 2);
    buf_put_text(&names, " ");
    for (const char *name = next_used(&k, &i, a); name != NULL; name = next_used(&k, &i, a)) {
        buf_printf(&names, "%s ", name);
    }
    *ret = arena_text(a, buf_bytes(&names));
    return err_ok();
}

/* *ret is NULL if the lines with this mark read no contract that the others do not. */
static err find_contract(struct bytes text, struct bytes mark, struct arena *a, const char **ret,
                         struct errtext *reterr)
{
    const struct optional_parts only = {.list = {{.mark = mark}}, .count = 1};
    struct source_tokens k = {0};
    const char *known = NULL;
    size_t i = 0;
    TRY(list_used(text, a, &known, reterr));
    TRY(tokens_read(optional_lines_uncover(text, &only, 1, a), a, &k, reterr));
    *ret = NULL;
    for (const char *name = next_used(&k, &i, a); name != NULL; name = next_used(&k, &i, a)) {
        if (strstr(known, arena_printf(a, " %s ", name)) != NULL) {
            continue;
        }
        if (*ret != NULL && strcmp(*ret, name) != 0) {
            return err_fail(reterr, ERR_INVALID,
                            "the lines marked %.*scan read only one new contract; give those for "
                            "%s a label of their own",
                            BYTES_ARG(mark), name);
        }
        *ret = name;
    }
    return err_ok();
}

static err add_part(struct optional_parts *parts, struct optional_part part, struct errtext *reterr)
{
    for (const struct optional_part *p = parts->list; p < parts->list + parts->count; p++) {
        if (strcmp(p->contract, part.contract) == 0) {
            return err_fail(reterr, ERR_INVALID,
                            "the lines marked %.*sand %.*sboth read %s; give them one label",
                            BYTES_ARG(p->mark), BYTES_ARG(part.mark), part.contract);
        }
    }
    parts->list[parts->count++] = part;
    return err_ok();
}

/* Appends the new marks that stand before a `uses`. */
static err add_marks(struct bytes text, struct optional_parts *ret, struct errtext *reterr)
{
    while (text.size > 0) {
        const struct bytes line = take_line(&text);
        const struct bytes mark = optional_mark_of_line(line);
        const struct bytes code = without_first(line, count_blanks(line) + mark.size);
        if (mark.size == 0 || optional_part_index(ret, mark) < ret->count ||
            !bytes_has_prefix(without_first(code, count_blanks(code)), bytes_text("uses "))) {
            continue;
        }
        if (ret->count == OPTIONAL_PARTS_MAX) {
            return err_fail(reterr, ERR_LIMIT, "optional lines have more than %d labels",
                            OPTIONAL_PARTS_MAX);
        }
        ret->list[ret->count++] = (struct optional_part){.mark = mark};
    }
    return err_ok();
}

/* Adds a part for each of the marks from index `first` on whose lines read a new contract. */
static err add_parts(struct bytes text, const struct optional_parts *marks, size_t first,
                     struct arena *a, struct optional_parts *parts, struct errtext *reterr)
{
    SCOPED(arena) scratch = arena_empty(TEMPLATE_ARENA_MAX);
    err e = err_ok();
    for (size_t i = first; i < marks->count && !failed(e); i++) {
        const char *contract = NULL;
        e = find_contract(text, marks->list[i].mark, &scratch, &contract, reterr);
        if (!failed(e) && contract != NULL) {
            const struct optional_part part = {.mark = arena_copy(a, marks->list[i].mark),
                                               .contract = arena_text(a, bytes_text(contract))};
            e = add_part(parts, part, reterr);
        }
        arena_reset(&scratch);
    }
    return e;
}

err optional_parts_find(struct bytes text, struct bytes policy, struct arena *a,
                        struct optional_parts *ret, struct errtext *reterr)
{
    struct optional_parts marks = {.count = 0};
    ret->count = 0;
    TRY(add_marks(text, &marks, reterr));
    TRY(add_parts(text, &marks, 0, a, ret, reterr));
    const size_t contract_marks = marks.count;
    const size_t contract_parts = ret->count;
    TRY(add_marks(policy, &marks, reterr));
    if (marks.count == contract_marks) {
        return err_ok();
    }
    /* What the contract reads anyway is not new to its policy either. */
    const char *both = arena_printf(a, "%.*s\n%.*s", BYTES_ARG(text), BYTES_ARG(policy));
    TRY(add_parts(bytes_text(both), &marks, contract_marks, a, ret, reterr));
    for (size_t i = contract_parts; i < ret->count; i++) {
        ret->list[i].is_policy_only = true;
    }
    return err_ok();
}
