#include "cli/common/optional_variants.h"

#include <string.h>

#include "base/scoped.h"
#include "cli/common/source_map.h"
#include "cli/template/template.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"

/* ---- texts ---- */

static bool has_unlabelled_part(const struct variant *v)
{
    for (size_t i = 0; i < v->parts->count; i++) {
        if ((v->on >> i & 1) != 0 && !optional_part_has_label(&v->parts->list[i])) {
            return true;
        }
    }
    return false;
}

/* Whether one of the lines that the bytes [from, until) touch has the mark without a label. */
static bool has_unlabelled_line(struct bytes text, size_t from, size_t until)
{
    while (from > 0 && text.data[from - 1] != '\n') {
        from--;
    }
    for (size_t at = from; at < until; at++) {
        if (at > from && text.data[at - 1] != '\n') {
            continue;
        }
        const struct optional_part part = {
            .mark = optional_mark_of_line(bytes_of(text.data + at, text.size - at))};
        if (part.mark.size > 0 && !optional_part_has_label(&part)) {
            return true;
        }
    }
    return false;
}

/* *ret_has_tests is also true for a text without valid tokens, which the compiler must report. */
static struct bytes uncover(const struct variant *v, struct bytes text, bool *ret_has_tests)
{
    const struct bytes uncovered = optional_lines_uncover(text, v->parts, v->on, v->arena);
    struct source_tokens k = {0};
    *ret_has_tests = true;
    if (!has_unlabelled_part(v) || text.size == 0 ||
        failed(tokens_read(uncovered, v->arena, &k, NULL))) {
        return uncovered;
    }
    uint8_t *out = memcpy(arena_new(v->arena, text.size, 1), uncovered.data, text.size);
    *ret_has_tests = false;
    for (size_t i = 0; i < k.count; i = tokens_skip(&k, i)) {
        const size_t end = tokens_test_end(&k, i);
        const size_t from = k.at[i].offset;
        const size_t until = end == 0 ? from : from + tokens_source(&k, i, end).size;
        const bool remains = end > 0 && has_unlabelled_line(text, from, until);
        *ret_has_tests = *ret_has_tests || remains;
        for (size_t at = from; !remains && at < until; at++) {
            out[at] = out[at] == '\n' ? '\n' : ' ';
        }
    }
    return bytes_of(out, text.size);
}

struct bytes variant_text(const struct variant *v, struct bytes text)
{
    bool has_tests = false;
    return uncover(v, text, &has_tests);
}

struct test_files variant_test_files(const struct variant *v, const struct test_files *files)
{
    struct test_files kept = {.paths = arena_new(v->arena, files->count + 1, sizeof *kept.paths),
                              .texts = arena_new(v->arena, files->count + 1, sizeof *kept.texts)};
    for (size_t i = 0; i < files->count; i++) {
        bool has_tests = false;
        kept.paths[kept.count] = files->paths[i];
        kept.texts[kept.count] = uncover(v, files->texts[i], &has_tests);
        kept.count += has_tests;
    }
    return kept;
}

/* ---- variants ---- */

static int visit_one(const struct law_file *plain, struct variant *v, void *ctx,
                     variant_visit *visit)
{
    v->contracts = "";
    for (size_t i = 0; i < v->parts->count; i++) {
        if ((v->on >> i & 1) != 0) {
            v->contracts =
                arena_printf(v->arena, "%s%s%s", v->contracts, v->contracts[0] == '\0' ? "" : ", ",
                             v->parts->list[i].contract);
        }
    }
    v->file = (struct law_file){.env = plain->env, .path = plain->path};
    v->file.env.level = RULES_LEVEL_LAST;
    v->file.program =
        law_text_compile(&v->file.env, variant_text(v, law_file_loaded(plain).text), plain->path);
    int code = v->file.program == NULL ? EXIT_REFUSED : EXIT_DONE;
    if (code == EXIT_DONE && visit != NULL) {
        code = visit(ctx, v);
    }
    if (code != EXIT_DONE) {
        report_note("this happens with the optional lines that read %s", v->contracts);
    }
    return law_file_close(&v->file, code);
}

int variants_visit_with_policy(const struct law_file *plain, struct bytes policy, void *ctx,
                               variant_visit *visit)
{
    SCOPED(arena) names = arena_empty(TEMPLATE_ARENA_MAX);
    SCOPED(arena) texts = arena_empty(TEMPLATE_ARENA_MAX);
    struct errtext why;
    struct optional_parts parts = {.count = 0};
    int code =
        failed(optional_parts_find(law_file_loaded(plain).text, policy, &names, &parts, &why))
            ? complain(EXIT_REFUSED, "%s: %s", plain->path, why.text)
            : EXIT_DONE;
    const size_t count = parts.count + (parts.count > 1);
    for (size_t i = 0; i < count && code == EXIT_DONE; i++) {
        struct variant v = {.parts = &parts,
                            .on = i < parts.count ? (uint32_t)1 << i : UINT32_MAX,
                            .is_single = i < parts.count,
                            .arena = &texts};
        code = visit_one(plain, &v, ctx, visit);
        arena_reset(&texts);
    }
    return code;
}

int variants_visit(const struct law_file *plain, void *ctx, variant_visit *visit)
{
    return variants_visit_with_policy(plain, bytes_of(NULL, 0), ctx, visit);
}

/* The number of the first line with a label that is no part's, or 0. */
static uint32_t find_unused_label(struct bytes text, const struct optional_parts *parts,
                                  struct optional_part *ret)
{
    uint32_t line = 0;
    for (size_t at = 0; at < text.size; at++) {
        if (at > 0 && text.data[at - 1] != '\n') {
            continue;
        }
        line++;
        ret->mark = optional_mark_of_line(bytes_of(text.data + at, text.size - at));
        if (ret->mark.size > 0 && optional_part_has_label(ret) &&
            optional_part_index(parts, ret->mark) == parts->count) {
            return line;
        }
    }
    return 0;
}

static void warn_of_label(struct source_file loaded, enum source_kind kind,
                          const struct optional_parts *parts)
{
    struct source_map map;
    struct optional_part unused = {.contract = NULL};
    const uint32_t line = find_unused_label(loaded.text, parts, &unused);
    if (line == 0) {
        return;
    }
    source_map_open(&map, loaded, kind);
    const struct source_place place = source_map_locate(&map, line, 0);
    report_warning(
        "%s:%u: the lines marked %.*snever become code, since the contract has none "
        "that `uses` a new contract; correct the label, remove the mark, or end a module's "
        "`include` with `with LABEL`",
        place.file->path, place.line, BYTES_ARG(unused.mark));
    source_map_close(&map);
}

void variants_warn_of_labels(const struct law_file *plain, const struct test_files *files)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct optional_parts parts;
    if (!failed(optional_parts_find(law_file_loaded(plain).text, bytes_of(NULL, 0), &a, &parts,
                                    NULL))) {
        warn_of_label(law_file_loaded(plain), SOURCE_CONTRACT, &parts);
        for (size_t i = 0; files != NULL && i < files->count; i++) {
            warn_of_label((struct source_file){files->paths[i], files->texts[i]}, SOURCE_TESTS,
                          &parts);
        }
    }
}
