#include "apps/common/directory/stored_list.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "apps/common/directory/list_edits.h"
#include "apps/common/people/counterparties.h"
#include "base/hex.h"
#include "base/name.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { READ_BYTES = 16 << 10 };

static struct errtext *why(const struct stored_list *list)
{
    return &list->law->session->why;
}

const struct rules_program *header_naming(const struct law *law, const char *party)
{
    const bool named_today = rules_declares_party(law_today(law), bytes_text(party));
    for (size_t i = 0; i < law->count && !named_today; i++) {
        if (rules_declares_party(law->programs[i], bytes_text(party))) {
            return law->programs[i];
        }
    }
    return law_today(law);
}

static bool find(const struct folder *folder, const char *owner, const char *suffix,
                 char ret[PATH_MAX])
{
    char name[NAME_MAX + 1];
    snprintf(name, sizeof name, "%s%s", owner, suffix);
    return name_party_valid(bytes_text(owner)) && folder_find(folder, name, ret);
}

bool stored_list_exists(const struct folder *folder, const char *owner)
{
    char path[PATH_MAX];
    return find(folder, owner, FILE_SUFFIX, path);
}

json_t *stored_list_owners(const struct folder *folder)
{
    json_t *owners = json_array();
    struct dirent **files = NULL;
    const int count = scandir(folder->path, &files, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        char *name = files[i]->d_name;
        char *suffix = strrchr(name, '.');
        const bool is_file = suffix != NULL && strcmp(suffix, FILE_SUFFIX) == 0;
        if (is_file || (suffix != NULL && strcmp(suffix, INDEX_SUFFIX) == 0)) {
            *suffix = '\0';
            if (name_party_valid(bytes_text(name)) &&
                (is_file || !stored_list_exists(folder, name))) {
                json_array_append_new(owners, json_string(name));
            }
        }
        free(files[i]);
    }
    free((void *)files);
    return owners;
}

/* ---- recognizing the file ---- */

static void finish_hash(struct sha256 *hash, char ret[COMMITMENT_TEXT_SIZE])
{
    uint8_t digest[SHA256_SIZE];
    sha256_end(hash, digest);
    hex_encode(bytes_of(digest, sizeof digest), ret);
}

static void hash_header(const struct rules_program *header, char ret[COMMITMENT_TEXT_SIZE])
{
    struct sha256 hash;
    sha256_init(&hash);
    counterparties_hash_roles(header, &hash);
    finish_hash(&hash, ret);
}

static err unreadable(const char *path, struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "cannot read %s: %s", path, strerror(errno));
}

static err stat_file(const char *path, struct index_source *ret, struct errtext *reterr)
{
    struct stat facts;
    if (stat(path, &facts) != 0) {
        return unreadable(path, reterr);
    }
    ret->size = facts.st_size;
    ret->modified_ns =
        (int64_t)(((uint64_t)facts.st_mtim.tv_sec * NS_PER_S) + (uint64_t)facts.st_mtim.tv_nsec);
    return err_ok();
}

static err hash_file(const char *path, struct index_source *ret, struct errtext *reterr)
{
    uint8_t block[READ_BYTES];
    struct sha256 hash;
    TRY(stat_file(path, ret, reterr));
    FILE *file = fopen(path, "rbe");
    if (file == NULL) {
        return unreadable(path, reterr);
    }
    sha256_init(&hash);
    while (!feof(file) && !ferror(file)) {
        sha256_add(&hash, block, fread(block, 1, sizeof block, file));
    }
    finish_hash(&hash, ret->sha256);
    const err e = ferror(file) ? unreadable(path, reterr) : err_ok();
    fclose(file);
    return e;
}

static err compare_with_index(struct stored_list *list)
{
    const struct index_source indexed = index_source(list->index);
    struct index_source file = {0};
    TRY(stat_file(list->path, &file, why(list)));
    list->is_indexed = file.size == indexed.size;
    if (list->is_indexed && !(list->quick && file.modified_ns == indexed.modified_ns)) {
        TRY(hash_file(list->path, &file, why(list)));
        list->is_indexed = strcmp(file.sha256, indexed.sha256) == 0;
    }
    return err_ok();
}

err stored_list_open(struct stored_list *list)
{
    char path[PATH_MAX];
    char changes[PATH_MAX];
    stored_list_close(list);
    list->has_file = find(list->folder, list->owner, FILE_SUFFIX, list->path);
    list->has_index = find(list->folder, list->owner, INDEX_SUFFIX, path);
    list->has_changes = find(list->folder, list->owner, CHANGES_SUFFIX, changes);
    list->index =
        index_open_edited(list->has_index ? path : NULL, list->has_changes ? changes : NULL);
    list->edition = index_source(list->index).edition;
    list->is_indexed = false;
    if (list->has_file && list->has_index) {
        TRY(compare_with_index(list));
    }
    return stored_list_status(list);
}

void stored_list_close(struct stored_list *list)
{
    index_close(list->index);
    list->index = NULL;
}

err stored_list_status(const struct stored_list *list)
{
    return index_status(list->index, why(list));
}

/* ---- the file with its edits ---- */

void stored_list_parse(const struct stored_list *list, const char *path, struct people *ret,
                       struct findings *f)
{
    const bool has_edits = list->has_changes || index_has_edits(list->index);
    json_auto_t *edits = has_edits ? stored_file_edits(list->index, f) : NULL;
    people_read(path, list->law->name, ret, f);
    list_edits_apply(edits, ret, NULL);
    people_bind_roles(ret, list->header);
}

/* Frees the findings, which may quote cells that the caller must not see. */
static err refuse_faults(const struct stored_list *list, struct findings *f)
{
    const bool valid = f->fault_count == 0;
    findings_done(f);
    return valid ? err_ok()
                 : err_fail(why(list), ERR_INVALID,
                            "%s is ignored; `concordat directory check` lists its errors",
                            list->path);
}

err stored_list_table(const struct stored_list *list, struct people_table **ret)
{
    struct findings findings = {0};
    json_auto_t *edits = stored_file_edits(list->index, &findings);
    *ret = edited_table_read(list->path, list->law->name, edits, &findings);
    return refuse_faults(list, &findings);
}

/* ---- indexing ---- */

static err parse_quietly(const struct stored_list *list, const char *path, struct people *ret)
{
    struct findings findings = {0};
    stored_list_parse(list, path, ret, &findings);
    return refuse_faults(list, &findings);
}

static err index_people(struct stored_list *list, const char *path, const struct people *people)
{
    struct index_source source = {.edition = list->edition, .people = (int64_t)people->count};
    TRY(hash_file(path, &source, why(list)));
    if (people->has_roles) {
        hash_header(list->header, source.header);
    }
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        source.columns |= (int64_t)people->has[c] << c;
    }
    index_add(list->index, people, &source);
    list->is_indexed = true;
    return stored_list_status(list);
}

static err index_file(struct stored_list *list, const char *path)
{
    struct people people;
    err e = parse_quietly(list, path, &people);
    if (!failed(e)) {
        e = index_people(list, path, &people);
    }
    people_done(&people);
    return e;
}

err stored_list_refresh(struct stored_list *list)
{
    char header[COMMITMENT_TEXT_SIZE];
    const struct index_source source = index_source(list->index);
    hash_header(list->header, header);
    const bool same_roles = source.header[0] == '\0' || strcmp(source.header, header) == 0;
    if (!list->has_file || (list->is_indexed && same_roles)) {
        return err_ok();
    }
    return index_file(list, list->path);
}

/* ---- writing ---- */

static err install(const struct stored_list *list, const char *temporary, const char *suffix)
{
    char name[NAME_MAX + 1];
    snprintf(name, sizeof name, "%s%s", list->owner, suffix);
    return folder_move(list->folder, temporary, name, why(list));
}

static err save_file(struct stored_list *list, const char *suffix,
                     void (*write_to)(struct list_index *index, const char *path))
{
    char temporary[PATH_MAX];
    folder_temporary(list->folder, temporary);
    write_to(list->index, temporary);
    TRY(stored_list_status(list));
    return install(list, temporary, suffix);
}

/* OWNER.changes exists before the index has an edit, since it tells readers to look for them. It is
 * emptied only after the index has absorbed it. */
err stored_list_save(struct stored_list *list)
{
    char path[PATH_MAX];
    TRY(stored_list_status(list));
    const bool is_first =
        index_has_edits(list->index) && !find(list->folder, list->owner, CHANGES_SUFFIX, path);
    if (is_first) {
        TRY(save_file(list, CHANGES_SUFFIX, index_write_edits));
    }
    if (index_is_changed(list->index)) {
        TRY(save_file(list, INDEX_SUFFIX, index_write));
    }
    return !is_first && index_has_unsaved_edits(list->index)
               ? save_file(list, CHANGES_SUFFIX, index_write_edits)
               : err_ok();
}

/* The index comes first, because it has the old rows too. */
err stored_list_replace(struct stored_list *list, struct bytes content, const struct people *people)
{
    char temporary[PATH_MAX];
    folder_temporary(list->folder, temporary);
    TRY(keyfile_write_secret(temporary, content, why(list)));
    TRY(index_people(list, temporary, people));
    TRY(stored_list_save(list));
    return install(list, temporary, FILE_SUFFIX);
}

/* The copy keeps the file's time, which tells who has stored a list last; see returning_owner.h. */
static err write_content(const struct stored_list *list, const struct buf *content, const char *to)
{
    struct stat facts;
    if (content->overflow) {
        return err_fail(why(list), ERR_LIMIT, "%s is too large", list->path);
    }
    if (stat(list->path, &facts) != 0) {
        return unreadable(list->path, why(list));
    }
    TRY(keyfile_write_secret(to, buf_bytes(content), why(list)));
    const struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, facts.st_mtim};
    return utimensat(AT_FDCWD, to, times, 0) == 0
               ? err_ok()
               : err_fail(why(list), ERR_IO, "cannot set the time of %s: %s", to, strerror(errno));
}

/* Without the edits, which may hide a row or add one. */
static err find_lines(const struct stored_list *list, const json_t *parties, struct map *lines)
{
    struct people people;
    struct findings findings = {0};
    people_read(list->path, list->law->name, &people, &findings);
    people_bind_roles(&people, list->header);
    const err e = refuse_faults(list, &findings);
    JSON_EACH (party, parties) {
        const struct person *p = people_find(&people, json_string_value(party));
        if (p != NULL) {
            (void)map_put(lines, bytes_of(&p->at.line, sizeof p->at.line), party);
        }
    }
    people_done(&people);
    return e;
}

static err copy_without(const struct stored_list *list, const struct map *lines, const char *to)
{
    struct findings findings = {0};
    struct buf content;
    buf_init(&content, (size_t)2 * STORED_LIST_BYTES_MAX);
    people_copy_without(list->path, list->law->name, lines, &content, &findings);
    err e = refuse_faults(list, &findings);
    if (!failed(e)) {
        e = write_content(list, &content, to);
    }
    buf_done(&content);
    return e;
}

/* The file comes first, because a row without its salt would differ from the ledger. */
static err remove_rows(struct stored_list *list, const json_t *parties, struct map *lines)
{
    char temporary[PATH_MAX];
    TRY(find_lines(list, parties, lines));
    if (lines->count == 0) {
        return err_ok();
    }
    folder_temporary(list->folder, temporary);
    TRY(copy_without(list, lines, temporary));
    if (list->is_indexed) { /* otherwise an edit on disk must remain noticeable */
        TRY(index_file(list, temporary));
    }
    return install(list, temporary, FILE_SUFFIX);
}

err stored_list_forget(struct stored_list *list, const json_t *parties)
{
    bool has_begun = false;
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        if (index_versions(list->index, party).count == 0) {
            continue;
        }
        if (!has_begun) {
            index_remember_numbers(list->index);
            has_begun = true;
        }
        index_forget(list->index, party);
    }
    struct map lines;
    map_init(&lines, 0, 0);
    const err e = list->has_file ? remove_rows(list, parties, &lines) : err_ok();
    map_done(&lines);
    TRY(e);
    return stored_list_save(list);
}
