#include "storage/folder_archive.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>

#include "base/require.h"

/* Part of the stored format; mail_directory.py has the same function. */
static unsigned subfolder_of(const char *name)
{
    uint32_t hash = 2166136261U;
    for (const char *at = name; *at != '\0'; at++) {
        hash = (hash ^ (uint8_t)*at) * 16777619U;
    }
    return hash % FOLDER_ARCHIVE_SUBFOLDERS;
}

bool folder_archive_split_name(const char *name, char ret[PATH_MAX])
{
    if (!bytes_has_prefix(bytes_text(name), bytes_text(FOLDER_ARCHIVE))) {
        return false;
    }
    const char *file = name + strlen(FOLDER_ARCHIVE);
    const int size = snprintf(ret, PATH_MAX, FOLDER_ARCHIVE "%02x/%s", subfolder_of(file), file);
    require(size < PATH_MAX);
    return true;
}

static bool is_file_name(const char *name)
{
    const bool is_subfolder = strspn(name, "0123456789abcdef") == 2 && name[2] == '\0';
    return name[0] != '.' && !is_subfolder;
}

struct walk {
    void *ctx;
    folder_archive_visitor *on_file;
    bool ended;
};

static err walk_one(struct walk *w, const char *path, struct errtext *reterr)
{
    DIR *files = opendir(path);
    if (files == NULL && (errno == ENOENT || errno == ENOTDIR)) {
        return err_ok();
    }
    int problem = files == NULL ? errno : 0;
    while (files != NULL && !w->ended) {
        errno = 0;
        const struct dirent *file = readdir(files);
        if (file == NULL) {
            problem = errno;
            break;
        }
        w->ended = is_file_name(file->d_name) && !w->on_file(w->ctx, file->d_name);
    }
    if (files != NULL) {
        closedir(files);
    }
    return problem == 0 ? err_ok()
                        : err_fail(reterr, ERR_IO, "cannot read %s: %s", path, strerror(problem));
}

err folder_archive_walk(const struct folder *f, void *ctx, struct errtext *reterr,
                        folder_archive_visitor *on_file)
{
    char path[PATH_MAX + sizeof "/" FOLDER_ARCHIVE "XX"];
    struct walk w = {.ctx = ctx, .on_file = on_file};
    if (f->path[0] == '\0') {
        return err_ok();
    }
    snprintf(path, sizeof path, "%s/" FOLDER_ARCHIVE, f->path);
    TRY(walk_one(&w, path, reterr));
    for (unsigned i = 0; i < FOLDER_ARCHIVE_SUBFOLDERS && !w.ended; i++) {
        snprintf(path, sizeof path, "%s/" FOLDER_ARCHIVE "%02x", f->path, i);
        TRY(walk_one(&w, path, reterr));
    }
    return err_ok();
}
