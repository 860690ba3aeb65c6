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
#include "gateway/bounds.h"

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

static err add_file(struct site *site, const char *path, const char *name, struct errtext *reterr)
{
    uint8_t hash[SHA256_SIZE];
    char digits[SHA256_SIZE + 1];
    struct site_file *f = mem_new(1, sizeof *f);
    buf_init(&f->content, SITE_FILE_BYTES_MAX);
    map_put(&site->files, bytes_text(name), f);
    TRY(keyfile_read_public(path, &f->content, reterr));
    sha256(f->content.data, f->content.size, hash);
    hex_encode(bytes_of(hash, SHA256_SIZE / 2), digits);
    snprintf(f->tag, sizeof f->tag, "\"%s\"", digits);
    f->type = type_of(name);
    site->size += f->content.size;
    if (site->size > SITE_BYTES_MAX || site->files.count > SITE_FILES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "%s: the pages are over %d MiB, or over %d files", path,
                        SITE_BYTES_MAX >> 20, SITE_FILES_MAX);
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
            TRY(add_file(site, at->fts_path, at->fts_path + root_size, reterr));
        }
    }
    return err_ok();
}

err site_read(const char *folder, struct site **ret, struct errtext *reterr)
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
        buf_done(&f->content);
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
