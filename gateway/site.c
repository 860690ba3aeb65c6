#include "gateway/site.h"

#include <errno.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/map.h"
#include "base/mem.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "gateway/http/gzip.h"
#include "gateway/http/limits.h"
#include "gateway/jobs/presentations.h"

struct site {
    struct map files; /* owns them; by their paths, from the slash on */
    size_t size;
};

static const char *type_of(const char *name)
{
    static const char *const TYPES[][2] = {
        {".css", "text/css; charset=utf-8"},
        {".html", "text/html; charset=utf-8"},
        {".ico", "image/vnd.microsoft.icon"},
        {".jpg", "image/jpeg"},
        {".js", "text/javascript; charset=utf-8"},
        {".json", "application/json"},
        {".map", "application/json"},
        {".mjs", "text/javascript; charset=utf-8"},
        {".png", "image/png"},
        {".svg", "image/svg+xml"},
        {".txt", "text/plain; charset=utf-8"},
        {".webp", "image/webp"},
        {".woff2", "font/woff2"},
    };
    const char *ending = strrchr(name, '.');
    for (size_t i = 0; ending != NULL && i < sizeof TYPES / sizeof *TYPES; i++) {
        if (strcmp(ending, TYPES[i][0]) == 0) {
            return TYPES[i][1];
        }
    }
    return "application/octet-stream";
}

static void set_tag(struct site_variant *v)
{
    uint8_t digest[SHA256_SIZE];
    char hex[SHA256_SIZE + 1];
    sha256(v->content.data, v->content.size, digest);
    hex_encode(bytes_of(digest, SHA256_SIZE / 2), hex);
    snprintf(v->tag, sizeof v->tag, "\"%s\"", hex);
}

static struct site_file *new_file(struct site *site, const char *name)
{
    struct site_file *f = mem_new(1, sizeof *f);
    buf_init(&f->identity.content, SITE_FILE_BYTES_MAX);
    buf_init(&f->gzip.content, SITE_FILE_BYTES_MAX);
    map_put(&site->files, bytes_text(name), f);
    f->type = type_of(name);
    return f;
}

static err finish_file(struct site *site, struct site_file *f, const char *path,
                       struct errtext *reterr)
{
    set_tag(&f->identity);
    if (gzip_compress(buf_bytes(&f->identity.content), GZIP_SMALL, &f->gzip.content)) {
        set_tag(&f->gzip);
    }
    site->size += f->identity.content.size;
    if (site->size > SITE_BYTES_MAX || site->files.count > SITE_FILES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "%s: the pages are over %d MiB, or over %d files", path,
                        SITE_BYTES_MAX >> 20, SITE_FILES_MAX);
    }
    return err_ok();
}

err site_add(struct site *site, const char *path, const char *name, struct errtext *reterr)
{
    if (site_find(site, bytes_text(name)) != NULL) {
        return err_fail(reterr, ERR_EXISTS, "the pages already have a file %s", name);
    }
    struct site_file *f = new_file(site, name);
    TRY(keyfile_read_public(path, &f->identity.content, reterr));
    return finish_file(site, f, path, reterr);
}

/* A custom site may have files of these names, and keeps them. */
static err add_presentations(struct site *site, const char *folder, const char *local,
                             struct errtext *reterr)
{
    static const char NAME[] = "/presentations.json";
    static const char *const LANGUAGES[] = {"en", "fr", "nl", "de"};
    if (site_find(site, bytes_text(NAME)) == NULL) {
        struct site_file *f = new_file(site, NAME);
        TRY(presentations_join(folder, local, &f->identity.content, reterr));
        TRY(finish_file(site, f, NAME, reterr));
    }
    const struct bytes joined = buf_bytes(&site_find(site, bytes_text(NAME))->identity.content);
    for (size_t i = 0; i < sizeof LANGUAGES / sizeof *LANGUAGES; i++) {
        char name[sizeof "/presentations.en.json?brief"];
        (void)snprintf(name, sizeof name, "/presentations.%s.json", LANGUAGES[i]);
        if (site_find(site, bytes_text(name)) == NULL) {
            struct site_file *f = new_file(site, name);
            presentations_in_language(joined, LANGUAGES[i], &f->identity.content);
            TRY(finish_file(site, f, name, reterr));
        }
        const struct site_file *whole = site_find(site, bytes_text(name));
        (void)snprintf(name, sizeof name, "/presentations.%s.json?brief", LANGUAGES[i]);
        if (site_find(site, bytes_text(name)) == NULL) {
            struct site_file *f = new_file(site, name);
            presentations_in_brief(buf_bytes(&whole->identity.content), &f->identity.content);
            TRY(finish_file(site, f, name, reterr));
        }
    }
    return err_ok();
}

static err add_all(struct site *site, FTS *walk, size_t root_size, struct errtext *reterr)
{
    for (FTSENT *at; (at = fts_read(walk)) != NULL;) {
        if (at->fts_level > 0 && at->fts_name[0] == '.') {
            fts_set(walk, at, FTS_SKIP);
        } else if (at->fts_info == FTS_DNR || at->fts_info == FTS_ERR || at->fts_info == FTS_NS) {
            return err_fail(reterr, ERR_IO, "%s: %s", at->fts_path, strerror(at->fts_errno));
        } else if (at->fts_level > 0 && at->fts_info == FTS_F) {
            TRY(site_add(site, at->fts_path, at->fts_path + root_size, reterr));
        }
    }
    return err_ok();
}

err site_read(const char *folder, const char *presentations, struct site **ret,
              struct errtext *reterr)
{
    char *const roots[] = {realpath(folder, NULL), NULL};
    FTS *walk = roots[0] == NULL ? NULL : fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (walk == NULL) {
        const int cause = errno;
        free(roots[0]);
        return err_fail(reterr, ERR_IO, "pages: %s: %s", folder, strerror(cause));
    }
    struct site *site = mem_new(1, sizeof *site);
    map_init(&site->files, random_u64(), random_u64());
    err e = add_all(site, walk, strlen(roots[0]), reterr);
    fts_close(walk);
    free(roots[0]);
    if (!failed(e) && site_find(site, bytes_text("/")) == NULL) {
        e = err_fail(reterr, ERR_NOT_FOUND,
                     "%s has no index.html; name the folder `site` that pages/build makes", folder);
    }
    e = failed(e) ? e : add_presentations(site, folder, presentations, reterr);
    if (failed(e)) {
        site_free(site);
        return err_wrapf(reterr, e, "pages");
    }
    *ret = site;
    return e;
}

void site_free(struct site *site)
{
    struct bytes path;
    void *value = NULL;
    if (site == NULL) {
        return;
    }
    for (size_t at = 0; map_next(&site->files, &at, &path, &value);) {
        struct site_file *f = value;
        buf_done(&f->identity.content);
        buf_done(&f->gzip.content);
        free(f);
    }
    map_done(&site->files);
    free(site);
}

const struct site_file *site_find(const struct site *site, struct bytes path)
{
    const bool root = bytes_equal(path, bytes_text("/"));
    return site == NULL ? NULL : map_get(&site->files, root ? bytes_text("/index.html") : path);
}

const struct site_variant *site_negotiate(const struct site_file *f, struct bytes accepted)
{
    return gzip_is_accepted(accepted) && f->gzip.content.size > 0 ? &f->gzip : &f->identity;
}
