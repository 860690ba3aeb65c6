#include "cli/common/source.h"

#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/common/command.h"
#include "cli/common/contract_paths.h"
#include "cli/common/source_print.h"
#include "cli/template/modules.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/access/policy.h"
#include "rules/modules/read.h"
#include "rules/tools/normalize.h"

/* Those of policies and tests are above the compiler's limits, whose messages say more. */
static const size_t FILE_BYTES_MAX[] = {[SOURCE_CONTRACT] = CONTRACT_BYTES_MAX,
                                        [SOURCE_POLICY] = 4 * RULES_POLICY_BYTES_MAX,
                                        [SOURCE_TESTS] = 4 * CONTRACT_BYTES_MAX};

#define REFUSED "cannot expand "

static void ignore_change(void *to, const struct rules_normalized *change)
{
}

static err normalize_policy(struct source_file *file, struct arena *a, struct errtext *reterr)
{
    struct buf text;
    if (file->text.size == 0 || !utf8_valid(file->text)) {
        return err_fail(reterr, ERR_INVALID, "%s: %s", file->path,
                        file->text.size == 0
                            ? "is empty; a read policy begins with: access 1 for version N"
                            : "is not UTF-8; save it as plain text in UTF-8");
    }
    buf_init_in(&text, a, 8 * FILE_BYTES_MAX[SOURCE_POLICY]);
    rules_normalize(file->text, &text, NULL, ignore_change);
    file->text = buf_bytes(&text);
    return err_ok();
}

err source_file_read(const char *path, enum source_kind kind, struct arena *a,
                     struct source_file *ret, struct errtext *reterr)
{
    struct buf text;
    buf_init_in(&text, a, FILE_BYTES_MAX[kind]);
    TRY(keyfile_read_public(path, &text, reterr));
    *ret = (struct source_file){path, buf_bytes(&text)};
    return kind == SOURCE_POLICY ? normalize_policy(ret, a, reterr) : err_ok();
}

static const char *delivered_names(struct arena *a)
{
    const char *names = "";
    for (const struct delivered_module *m = MODULES; m->name != NULL; m++) {
        names = arena_printf(a, "%s%s%s", names, m == MODULES ? "" : ", ", m->name);
    }
    return names;
}

err source_delivered_module(const char *name, struct arena *a, struct source_file *ret,
                            struct errtext *reterr)
{
    for (const struct delivered_module *m = MODULES; m->name != NULL; m++) {
        if (strcmp(m->name, name) == 0) {
            *ret =
                (struct source_file){arena_printf(a, SOURCE_DELIVERED "%s.rules", name), m->text};
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_INVALID, "there is no delivered module '%s'; delivered: %s", name,
                    delivered_names(a));
}

err source_find_module(const char *source_path, const char *name, struct arena *a,
                       struct source_file *ret, struct errtext *reterr)
{
    const char *file = arena_printf(a, "modules/%s.rules", name);
    const char *local[] = {path_beside(source_path, file, a), path_above(source_path, file, a)};
    for (size_t i = 0; i < sizeof local / sizeof *local; i++) {
        if (access(local[i], F_OK) == 0) {
            return source_file_read(local[i], SOURCE_CONTRACT, a, ret, reterr);
        }
    }
    struct errtext why;
    return failed(source_delivered_module(name, a, ret, &why))
               ? err_fail(reterr, ERR_INVALID, "there is no module '%s' in %s or %s; delivered: %s",
                          name, local[0], local[1], delivered_names(a))
               : err_ok();
}

struct search {
    const char *source_path;
    struct arena *arena;
};

/* Always from the contract, so that a name means one module throughout an expansion. */
static err find_module(void *ctx, const char *name, const struct source_file *from,
                       struct source_file *ret, struct errtext *reterr)
{
    const struct search *s = ctx;
    return source_find_module(s->source_path, name, s->arena, ret, reterr);
}

err source_expand(struct source_file file, struct arena *a, struct expansion *ret,
                  struct expand_error *reterr)
{
    struct search search = {file.path, a};
    const struct expand_request request = {file, sha256, &search, find_module};
    return expand_source(&request, a, ret, reterr);
}

static err load(const char *path, enum source_kind kind, struct arena *a, struct expansion *ret,
                struct errtext *reterr)
{
    struct source_file file;
    struct expand_error error;
    TRY(source_file_read(path, kind, a, &file, reterr));
    if (read_is_module(file.text)) {
        return err_fail(reterr, ERR_INVALID,
                        "%s is a module, which compiles only as part of a contract; give a source "
                        "that includes it",
                        path);
    }
    if (failed(source_expand(file, a, ret, &error))) {
        source_print_error(error.place, error.why.text);
        return err_fail(reterr, ERR_INVALID, REFUSED "%s", path);
    }
    return err_ok();
}

err source_load(const char *path, enum source_kind kind, struct arena *a, struct bytes *ret,
                struct errtext *reterr)
{
    SCOPED(arena) scratch = arena_empty(EXPAND_ARENA_MAX);
    struct expansion expansion = {.is_generated = false};
    TRY(load(path, kind, &scratch, &expansion, reterr));
    *ret = arena_copy(a, expansion.text);
    return err_ok();
}

bool source_was_refused(const struct errtext *why)
{
    return bytes_has_prefix(bytes_text(why->text), bytes_text(REFUSED));
}

int source_complain(err e, const struct errtext *why)
{
    return source_was_refused(why) ? EXIT_REFUSED : complain_err(e, why);
}
