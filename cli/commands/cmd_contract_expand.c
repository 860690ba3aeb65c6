/* concordat contract expand: writes the ordinary contract for a source with modules. */
#include "cli/commands/commands.h"

#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

#include "base/limits.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/modules/expand.h"

static const struct option OPTIONS[] = {
    {"out", "FILE", "write the contract to this file; default: standard output", false},
    {NULL, NULL, NULL, false},
};

static err read_source(const char *path, struct arena *a, struct source_file *ret,
                       struct errtext *reterr)
{
    struct buf text;
    buf_init_in(&text, a, CONTRACT_BYTES_MAX + 1);
    TRY(keyfile_read_public(path, &text, reterr));
    *ret = (struct source_file){path, buf_bytes(&text)};
    return err_ok();
}

static err find_module(void *arena, const char *name, const struct source_file *from,
                       struct source_file *ret, struct errtext *reterr)
{
    const char *folder = dirname(arena_printf(arena, "%s", from->path));
    const char *path = arena_printf(arena, "%s/modules/%s.rules", folder, name);
    if (access(path, F_OK) != 0) {
        path = arena_printf(arena, "%s/../modules/%s.rules", folder, name);
    }
    return read_source(path, arena, ret, reterr);
}

static int expand_file(const struct given *g, struct arena *a)
{
    struct expand_request request = {.sha256 = sha256, .ctx = a, .find_module = find_module};
    struct expansion expansion;
    struct expand_error error;
    err e = read_source(g->arguments[0], a, &request.source, &error.why);
    if (failed(e)) {
        return complain_err(e, &error.why);
    }
    if (failed(expand_source(&request, a, &expansion, &error))) {
        return complain(EXIT_REFUSED, "%s:%u:%u: %s", error.place.file->path, error.place.line,
                        error.place.column, error.why.text);
    }
    if (!given_has(g, "out")) {
        (void)fwrite(expansion.text.data, 1, expansion.text.size, stdout);
        return EXIT_DONE;
    }
    e = keyfile_write_public(given_value(g, "out"), expansion.text, &error.why);
    return failed(e) ? complain_err(e, &error.why) : EXIT_DONE;
}

static int run_expand(const struct given *g)
{
    struct arena arena;
    arena_init(&arena, EXPAND_ARENA_MAX);
    const int code = expand_file(g, &arena);
    arena_done(&arena);
    return code;
}

const struct command CONTRACT_EXPAND = {
    "contract expand",
    "FILE",
    1,
    1,
    "Insert a source's modules and procedures\n\n"
    "The result is an ordinary contract: the text that nodes store and institutions\n"
    "vote on.",
    OPTIONS,
    "  concordat contract expand src/care.rules --out care.rules\n",
    run_expand};
