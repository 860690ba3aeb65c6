#include "cli/common/generated_file.h"

#include <string.h>

#include "cli/common/command.h"
#include "cli/common/contract_paths.h"
#include "cli/template/header.h"
#include "cli/template/template.h"
#include "crypto/sha256.h"
#include "rules/model/compile.h"

struct generated {
    struct source_file file;
    enum source_kind kind;
    struct arena *arena;
    struct notice notice;
    const char *source_path; /* NULL if the source is not at hand */
    const char *remedy;
};

static bool has_changed(const struct notice_entry *recorded, struct bytes text)
{
    return strcmp(recorded->hash, notice_entry_of(recorded->name, text, sha256).hash) != 0;
}

static void check_source(const struct generated *g)
{
    struct source_file source;
    struct errtext why;
    if (g->source_path != NULL &&
        !failed(source_file_read(g->source_path, g->kind, g->arena, &source, &why)) &&
        has_changed(&g->notice.source, source.text)) {
        report_warning("%s is older than its source; %s", g->file.path, g->remedy);
    }
}

/* A name in a comment is anybody's text, and must not lead to a file elsewhere. */
static void check_module(const struct generated *g, const struct notice_entry *recorded)
{
    const char *name = arena_text(g->arena, recorded->name);
    const char *from = g->source_path != NULL ? g->source_path : g->file.path;
    struct source_file module;
    struct errtext why;
    if (strchr(name, '/') == NULL &&
        !failed(source_find_module(from, name, g->arena, &module, &why)) &&
        has_changed(recorded, module.text)) {
        report_warning("%s has another version of the module '%s' than %s; %s", g->file.path, name,
                       module.path, g->remedy);
    }
}

static bool read_origin(struct generated *g)
{
    struct template_header *header = arena_new(g->arena, 1, sizeof *header);
    if (template_header_read(g->file.text, g->arena, header)) {
        notice_read_reduced(g->file.text, &g->notice);
        g->remedy = "`concordat proposal new upgrades` renders it from the current template";
        return true;
    }
    if (!notice_read(g->file.text, sha256, &g->notice)) {
        return false;
    }
    g->source_path = contract_source_path(g->file.path, g->arena);
    if (g->source_path == NULL) {
        g->remedy = "expand its source again";
    } else {
        g->remedy =
            arena_printf(g->arena, "run `concordat contract expand --write %s`", g->source_path);
    }
    return true;
}

const char *generated_source_name(const char *path, const struct notice *notice, struct arena *a)
{
    const char *found = contract_source_path(path, a);
    return found != NULL ? found : arena_text(a, notice->source.name);
}

static void check_all(const struct generated *g)
{
    check_source(g);
    for (size_t i = 0; i < g->notice.module_count; i++) {
        check_module(g, &g->notice.modules[i]);
    }
    if (g->notice.is_edited) {
        report_warning("%s was generated and then edited; make the change in its source %s, "
                       "or the next expansion loses it",
                       g->file.path, generated_source_name(g->file.path, &g->notice, g->arena));
    }
}

/* An earlier release's file is meant to have that release's modules. */
static bool is_released(struct bytes text)
{
    for (size_t i = TEMPLATES_CURRENT; i < TEMPLATES_COUNT; i++) {
        if (bytes_equal(text, TEMPLATES[i].text) || bytes_equal(text, TEMPLATES[i].policy)) {
            return true;
        }
    }
    return false;
}

void generated_warn(struct source_file file, enum source_kind kind)
{
    struct arena a;
    struct generated g = {.file = file, .kind = kind, .arena = &a};
    arena_init(&a, EXPAND_ARENA_MAX);
    if (!is_released(file.text) && read_origin(&g)) {
        check_all(&g);
    }
    arena_done(&a);
}
