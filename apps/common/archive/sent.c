#include "apps/common/archive/sent.h"

#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "apps/common/archive/record.h"
#include "apps/formats/text/day_text.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/mail_state.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "rules/model/civil.h"
#include "storage/folder_archive.h"

#define MARKS_FILE "sent.json"
#define QUEUE_FILE "queue.json"

/* Releases up to 0.4 kept no marks, so an office's older documents were sent without one. */
enum { FORMAT = 1, FIRST_DAYS = 30, DAY_S = 86400 };

static struct errtext *why_of(const struct archive *a)
{
    return &a->request.law->session->why;
}

/* ---- the files ---- */

/* The office's marks, or the mail service's. */
struct marks {
    struct folder *folder;
    json_t *file;
    json_t *times; /* a part of it, by key */
    int32_t since; /* documents archived before this day, in UTC, never wait */
};

static bool has_only_times(json_t *by_key)
{
    bool valid = json_is_object(by_key);
    for (void *at = json_object_iter(by_key); at != NULL; at = json_object_iter_next(by_key, at)) {
        valid = valid && json_is_string(json_object_iter_value(at));
    }
    return valid;
}

static err check_marks(const struct archive *a, const char *channel, struct marks *m)
{
    const json_t *since = json_object_get(m->file, "since");
    const json_int_t format = json_get_int(m->file, "format");
    if (format > FORMAT) {
        return err_fail(why_of(a), ERR_UNSUPPORTED,
                        "%s/" MARKS_FILE " needs a newer release of concordat", m->folder->path);
    }
    m->times = json_object_get(m->file, channel);
    if (format != FORMAT || !has_only_times(m->times) ||
        (since != NULL &&
         civil_day_parse(bytes_text(json_get_text(m->file, "since")), &m->since) != NUM_OK)) {
        return err_fail(why_of(a), ERR_CORRUPT,
                        "%s/" MARKS_FILE " is damaged; restore it from the backup",
                        m->folder->path);
    }
    return err_ok();
}

/* The caller frees ret->file either way. */
static err read_marks(const struct archive *a, struct folder *folder, const char *channel,
                      struct marks *ret)
{
    char path[PATH_MAX];
    *ret = (struct marks){.folder = folder, .since = (int32_t)(time(NULL) / DAY_S) - FIRST_DAYS};
    if (!folder_find(folder, MARKS_FILE, path)) {
        ret->file = json_pack("{si s{}}", "format", FORMAT, channel);
        return check_marks(a, channel, ret);
    }
    SCOPED(buf) text = buf_empty(ARCHIVE_FILE_MAX);
    const err e = keyfile_read_public(path, &text, why_of(a));
    if (!failed(e) && text.size > 0) {
        ret->file = json_loadb((const char *)text.data, text.size, 0, NULL);
    }
    return failed(e) ? e : check_marks(a, channel, ret);
}

static err write_marks(struct archive *a, const struct marks *m)
{
    SCOPED_FREE char *text = json_dumps(m->file, JSON_COMPACT);
    require(text != NULL);
    return folder_put(m->folder, MARKS_FILE, bytes_text(text), why_of(a));
}

/* Its path is "" if the mail service has marked nothing. A link in its place is ignored, except
 * the gateway's own in a job: the service must not redirect a write. */
static void find_mail_folder(const struct archive *a, struct folder *ret)
{
    char own[PATH_MAX];
    struct stat facts;
    *ret = (struct folder){.in_job = a->request.folder->in_job};
    snprintf(own, sizeof own, "%s", a->request.folder->path);
    if (own[0] == '\0' ||
        snprintf(ret->path, sizeof ret->path, "%s/" FOLDER_MAILED "/%s", dirname(own),
                 a->request.law->name) >= PATH_MAX ||
        lstat(ret->path, &facts) != 0 || !(ret->in_job || S_ISDIR(facts.st_mode))) {
        ret->path[0] = '\0';
    }
}

/* A discarded rehearsal leaves its marks behind, and had the same invoice numbers. */
static bool is_of_this_ledger(const struct archive *a, const json_t *file)
{
    const struct profile *profile = &a->request.law->session->profile;
    char ledger[FOLDER_LEDGER_SIZE];
    hex_encode(bytes_of(profile->ledger_id, sizeof profile->ledger_id), ledger);
    return strcmp(json_get_text(file, "ledger"), ledger) == 0;
}

/* ---- the mail service's queue ---- */

/* NULL if the service has nothing to tell. It replaces a damaged file in its next round. */
static json_t *read_queue(const struct archive *a)
{
    struct folder mail;
    char path[PATH_MAX];
    find_mail_folder(a, &mail);
    json_t *queue = folder_find(&mail, QUEUE_FILE, path) ? json_load_file(path, 0, NULL) : NULL;
    if (queue != NULL && !is_of_this_ledger(a, queue)) {
        json_decref(queue);
        return NULL;
    }
    return queue;
}

static bool has_warning(const json_t *queue, const char *key)
{
    const json_t *warnings = json_object_get(queue, "warnings");
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        if (strcmp(json_get_text(json_array_get(warnings, i), "document"), key) == 0) {
            return true;
        }
    }
    return false;
}

static void add_queue(const struct archive *a, const struct marks *posted, json_t *report)
{
    json_auto_t *queue = read_queue(a);
    json_auto_t *state = mail_state_new(queue);
    json_t *open = json_array();
    const json_t *warnings = json_object_get(queue, "warnings");
    const json_t *warned = json_object_get(posted->file, "warned");
    JSON_EACH (one, warnings) {
        if (json_object_get(warned, json_get_text(one, "document")) == NULL) {
            json_array_append(open, one);
        }
    }
    json_object_set_new(report, "warnings", open);
    const json_t *letters = json_object_get(report, "letters");
    JSON_EACH (letter, letters) {
        json_t *fate =
            json_object_get(json_object_get(queue, "documents"), json_get_text(letter, "document"));
        if (json_is_string(fate)) {
            json_object_set(letter, "mail", fate);
        }
    }
    json_object_set_new(report, "mail",
                        json_pack("{sb sO sO}", "stuck", mail_has_problem(state, MAIL_STUCK),
                                  "waiting", json_object_get(state, "waiting"), "oldest_age_s",
                                  json_object_get(state, "oldest_age_s")));
}

/* ---- one document ---- */

static bool find_record(const struct archive *a, const char *key, char ret[PATH_MAX])
{
    char name[PATH_MAX];
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX, key);
    return folder_find(a->request.folder, name, ret);
}

static struct archive_id id_of(const json_t *record)
{
    return (struct archive_id){json_get_text(record, "kind"), json_get_text(record, "number"),
                               json_get_text(record, "who"), json_get_text(record, "facts")};
}

static uint32_t revision_of(const json_t *record)
{
    return (uint32_t)json_get_int(record, "revision");
}

/* A bank file is the only document that is not a PDF. */
static bool is_own_letter(const struct archive *a, const json_t *record)
{
    const char *extension = strrchr(json_get_text(record, "file"), '.');
    return extension != NULL && strcmp(extension, ".pdf") == 0 &&
           archive_record_is_owned(a, record) &&
           archive_record_of_ledger(record, &a->request.law->session->profile);
}

/* The caller frees *ret either way. */
static err load_letter(struct archive *a, const char *key, json_t **ret)
{
    const err e = archive_record_load(a->request.folder, key, ret, why_of(a));
    if (err_is(e, ERR_NOT_FOUND) || (!failed(e) && !is_own_letter(a, *ret))) {
        return err_fail(why_of(a), ERR_NOT_FOUND,
                        "the archive has no letter %s of %s; `concordat letter list-waiting` "
                        "shows the names",
                        key, a->request.issuer);
    }
    return e;
}

/* A record that cannot be read counts as stating it, since writing again would not help. */
static bool latest_states(const struct archive *a, const struct archive_id *id, const char *word)
{
    char key[ARCHIVE_KEY_SIZE];
    char path[PATH_MAX];
    struct errtext ignored;
    json_auto_t *record = NULL;
    uint32_t revision = 1;
    do {
        archive_key(id, ++revision, key);
    } while (find_record(a, key, path) || archive_is_written_off(a->request.folder, key));
    archive_key(id, revision - 1, key);
    bool found = failed(archive_record_load(a->request.folder, key, &record, &ignored));
    const json_t *state = json_object_get(json_object_get(record, "details"), "state");
    const char *at = json_get_text(state, "ledger");
    for (size_t size = 0; *at != '\0' && !found; at += size + (at[size] == ' ')) {
        size = strcspn(at, " ");
        found = bytes_equal(bytes_of(at, size), bytes_text(word));
    }
    return found;
}

bool sent_is_unwritten(const struct archive *a, const char *name)
{
    char kind[ARCHIVE_KEY_SIZE / 8];
    char key[ARCHIVE_KEY_SIZE];
    char path[PATH_MAX];
    const size_t size = strcspn(name, "-");
    if (name[size] == '\0' || size >= sizeof kind) {
        return true;
    }
    snprintf(kind, sizeof kind, "%.*s", (int)size, name);
    char number[PATH_MAX];
    snprintf(number, sizeof number, "%s", name + size + 1);
    char *state = strrchr(number, '@');
    const bool has_state = state != NULL && strchr(state, '=') != NULL;
    if (has_state) {
        *state++ = '\0';
    }
    const struct archive_id id = {.kind = kind, .number = number};
    archive_key(&id, 1, key);
    if (!find_record(a, key, path) && !archive_is_written_off(a->request.folder, key)) {
        return true;
    }
    return has_state && !latest_states(a, &id, state);
}

static err read_latest(struct archive *a, const json_t *record, struct buf *ret)
{
    const struct archive_id id = id_of(record);
    struct archive_entry latest;
    err e = archive_find(a, &id, &latest);
    if (!failed(e) && latest.state != ARCHIVE_FOUND) {
        e = (err){ERR_CORRUPT}; /* archive_find has said why */
    } else if (!failed(e) && latest.revision != revision_of(record)) {
        e = err_fail(why_of(a), ERR_CONFLICT, "%s has a newer version; list the letters again",
                     json_get_text(record, "key"));
    }
    e = failed(e) ? e : archive_content(a, &latest, ret);
    archive_entry_done(&latest);
    return e;
}

err sent_read_letter(struct archive *a, const char *key, struct buf *ret)
{
    json_auto_t *record = NULL;
    TRY(load_letter(a, key, &record));
    return read_latest(a, record, ret);
}

/* ---- what waits ---- */

struct listing {
    struct archive *archive;
    struct marks posted, mailed;
    json_t *candidates; /* a set of keys */
};

static bool is_marked(const struct listing *l, const char *key)
{
    return json_object_get(l->posted.times, key) != NULL ||
           json_object_get(l->mailed.times, key) != NULL;
}

/* A file is never older than its record says, so years of old records need not be read. */
static bool note_candidate(void *ctx, const char *file)
{
    struct listing *l = ctx;
    char key[NAME_MAX + 1];
    char path[PATH_MAX];
    struct stat facts;
    if (archive_key_of_file(file, key) && !is_marked(l, key) &&
        find_record(l->archive, key, path) &&
        (stat(path, &facts) != 0 || facts.st_mtime >= (time_t)l->posted.since * DAY_S)) {
        json_object_set_new_nocheck(l->candidates, key, json_true());
    }
    return true;
}

/* An invoice or notice is sent even if its recipient has downloaded it first. A statement or a
 * later version that exists only because she asked for it is not. */
static bool calls_for_sending(const json_t *record)
{
    return !json_get_bool(record, "downloaded") ||
           (revision_of(record) == 1 && strcmp(id_of(record).kind, "statement") != 0);
}

static bool is_recent(const struct listing *l, const json_t *record)
{
    char since[CIVIL_DATE_TEXT_MAX];
    civil_day_print(l->posted.since, since);
    return strcmp(json_get_text(record, "archived"), since) >= 0;
}

/* Only the latest version waits: if it, or one that it replaces, calls for sending, and none has
 * been sent since. */
static bool is_waiting(const struct listing *l, const json_t *latest)
{
    const struct folder *folder = l->archive->request.folder;
    const struct archive_id id = id_of(latest);
    char key[ARCHIVE_KEY_SIZE];
    char path[PATH_MAX];
    archive_key(&id, revision_of(latest) + 1, key);
    if (!is_own_letter(l->archive, latest) || find_record(l->archive, key, path) ||
        archive_is_written_off(folder, json_get_text(latest, "key"))) {
        return false;
    }
    bool waits = is_recent(l, latest) && calls_for_sending(latest);
    for (uint32_t revision = revision_of(latest); revision > 1 && !waits; revision--) {
        struct errtext ignored;
        json_t *earlier = NULL;
        archive_key(&id, revision - 1, key);
        if (is_marked(l, key) || failed(archive_record_load(folder, key, &earlier, &ignored))) {
            break;
        }
        waits = is_recent(l, earlier) && calls_for_sending(earlier);
        json_decref(earlier);
    }
    return waits;
}

static err add_if_waiting(const struct listing *l, const char *key, json_t *letters)
{
    const struct folder *folder = l->archive->request.folder;
    json_auto_t *record = NULL;
    const err e = archive_record_load(folder, key, &record, why_of(l->archive));
    if (!failed(e) && is_waiting(l, record)) {
        const struct archive_id id = id_of(record);
        json_array_append_new(letters, json_pack("{ss ss ss sI ss ss}", "document", key, "kind",
                                                 id.kind, "number", id.number, "revision",
                                                 (json_int_t)revision_of(record), "who", id.who,
                                                 "archived", json_get_text(record, "archived")));
    }
    return archive_is_written_off(folder, key) ? err_ok() : e;
}

static int compare_keys(const void *a, const void *b)
{
    return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

/* Stops at the first letter beyond the limit. */
static err find_waiting(struct listing *l, size_t limit, json_t *letters)
{
    json_t *set = l->candidates;
    TRY(folder_archive_walk(l->archive->request.folder, l, why_of(l->archive), note_candidate));
    const char **keys = mem_new(json_object_size(set) + 1, sizeof *keys);
    size_t count = 0;
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        keys[count++] = json_object_iter_key(at);
    }
    qsort((void *)keys, count, sizeof *keys, compare_keys);
    err e = err_ok();
    for (size_t i = 0; i < count && json_array_size(letters) <= limit && !failed(e); i++) {
        e = add_if_waiting(l, keys[i], letters);
    }
    free((void *)keys);
    return e;
}

/* The documents of the latest marking, so that anybody in the office can undo it. */
static json_t *last_posted(json_t *post)
{
    const char *latest = "";
    json_auto_t *documents = json_array();
    for (void *at = json_object_iter(post); at != NULL; at = json_object_iter_next(post, at)) {
        const char *time = json_string_value(json_object_iter_value(at));
        const int order = strcmp(time, latest);
        if (order > 0) {
            latest = time;
            json_array_clear(documents);
        }
        if (order >= 0) {
            json_array_append_new(documents, json_string(json_object_iter_key(at)));
        }
    }
    json_t *result = json_object_size(post) == 0
                         ? json_null()
                         : json_pack("{ss sO}", "time", latest, "documents", documents);
    return result;
}

err sent_list_waiting(struct archive *a, size_t limit, json_t **ret)
{
    struct listing l = {.archive = a, .candidates = json_object()};
    json_auto_t *letters = json_array();
    struct folder mail;
    find_mail_folder(a, &mail);
    err e = read_marks(a, a->request.folder, "post", &l.posted);
    e = failed(e) ? e : read_marks(a, &mail, "mail", &l.mailed);
    if (!failed(e) && !is_of_this_ledger(a, l.mailed.file)) {
        json_object_clear(l.mailed.times);
    }
    e = failed(e) ? e : find_waiting(&l, limit, letters);
    if (!failed(e)) {
        const bool more = json_array_remove(letters, limit) == 0;
        *ret = json_pack("{so sb sO so}", "since", day_to_json(l.posted.since), "more", more,
                         "letters", letters, "last_posted", last_posted(l.posted.times));
        add_queue(a, &l.posted, *ret);
    }
    json_decref(l.candidates);
    json_decref(l.posted.file);
    json_decref(l.mailed.file);
    return e;
}

/* ---- changes ---- */

/* With fixed decimals, so that times compare as texts and two markings differ. */
static void print_now(char ret[CIVIL_TIME_TEXT_MAX])
{
    struct timespec now;
    struct tm utc;
    require(clock_gettime(CLOCK_REALTIME, &now) == 0);
    const size_t size = strftime(ret, CIVIL_TIME_TEXT_MAX, "%FT%T", gmtime_r(&now.tv_sec, &utc));
    snprintf(ret + size, CIVIL_TIME_TEXT_MAX - size, ".%03dZ", (int)(now.tv_nsec / 1000000 % 1000));
}

/* Which of the file's sets has the mark for this key. The queue's warnings have their own, since
 * they are no documents of the archive. */
static err find_times(struct archive *a, struct marks *m, const json_t *queue, const char *key,
                      json_t **ret)
{
    if (has_warning(queue, key)) {
        if (!json_is_object(json_object_get(m->file, "warned"))) {
            json_object_set_new(m->file, "warned", json_object());
        }
        *ret = json_object_get(m->file, "warned");
        return err_ok();
    }
    json_auto_t *record = NULL;
    const err e = load_letter(a, key, &record);
    *ret = m->times;
    return e;
}

static err change_marks(struct archive *a, const struct sent_change *change, struct marks *m,
                        const json_t *queue, size_t *changed)
{
    char now[CIVIL_TIME_TEXT_MAX];
    print_now(now);
    for (size_t i = 0; i < change->count; i++) {
        const char *key = change->keys[i];
        json_t *times = NULL;
        TRY(find_times(a, m, queue, key, &times));
        if (change->undo) {
            *changed += json_object_del(times, key) == 0;
        } else if (json_object_get(times, key) == NULL) {
            json_set_text(times, key, now);
            (*changed)++;
        }
    }
    /* From the first mark on, a letter waits however long it takes. */
    json_object_set_new(m->file, "since", day_to_json(m->since));
    return *changed == 0 || change->dry_run ? err_ok() : write_marks(a, m);
}

err sent_mark_posted(struct archive *a, const struct sent_change *change, size_t *ret_changed)
{
    struct marks m;
    size_t changed = 0;
    if (!change->dry_run) {
        TRY(folder_lock(a->request.folder, why_of(a)));
    }
    err e = read_marks(a, a->request.folder, "post", &m);
    json_auto_t *queue = read_queue(a);
    e = failed(e) ? e : change_marks(a, change, &m, queue, &changed);
    json_decref(m.file);
    *ret_changed = changed;
    return e;
}

static size_t drop_unarchived(const struct archive *a, json_t *by_key)
{
    size_t dropped = 0;
    char path[PATH_MAX];
    for (void *at = json_object_iter(by_key); at != NULL;) {
        const char *key = json_object_iter_key(at);
        at = json_object_iter_next(by_key, at);
        if (!find_record(a, key, path)) {
            dropped += json_object_del(by_key, key) == 0;
        }
    }
    return dropped;
}

static err prune_marks(struct archive *a, struct folder *folder, const char *channel)
{
    struct marks m;
    TRY(folder_lock(folder, why_of(a)));
    err e = read_marks(a, folder, channel, &m);
    if (!failed(e) && drop_unarchived(a, m.times) > 0) {
        e = write_marks(a, &m);
    }
    json_decref(m.file);
    return e;
}

err sent_prune(struct archive *a)
{
    struct folder mail;
    TRY(prune_marks(a, a->request.folder, "post"));
    find_mail_folder(a, &mail);
    const err e = mail.path[0] == '\0' ? err_ok() : prune_marks(a, &mail, "mail");
    folder_close(&mail);
    return e;
}
