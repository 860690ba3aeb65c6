#include "gateway/jobs/arguments.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "base/hex.h"
#include "gateway/http/limits.h"
#include "gateway/jobs/presentations.h"
#include "gateway/json/json_scan.h"

enum { VALUE_BYTES_MAX = 1000, FILE_NAME_BYTES_MAX = 200, FIXED_WORDS_MAX = 64 };
enum { VALUES_MAX = JOB_FILES_MAX + 1000 };

static_assert(2 * VALUES_MAX * (VALUE_BYTES_MAX + 256) < (int)JOB_ARGUMENTS_ARENA_BYTES,
              "each value is kept, and once more as a word");

/* Every job that takes files has this option too. */
static const struct job_input ENCODING = {"encoding", JOB_WORD, 0};

struct value {
    const struct job_input *input;
    const char *text;
};

struct reading {
    const struct job_arguments *order;
    struct arena *arena;
    struct json_scan scan;
    struct value *values;
    size_t count, files;
    bool seen[JOB_INPUTS_MAX], has_options, has_files, has_encoding;
    struct upload {
        const char *name;
        const struct job_input *role;
        struct buf content;
        bool has_content;
    } upload; /* that is being read */
    struct errtext *reterr;
};

typedef err take_member(struct reading *r, struct bytes name);

err job_arguments_write_file(int folder, const char *name, struct bytes content,
                             struct errtext *reterr)
{
    const int fd = openat(folder, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    size_t at = 0;
    ssize_t size = 1;
    while (fd >= 0 && at < content.size && size > 0) {
        size = write(fd, content.data + at, content.size - at);
        at += size > 0 ? (size_t)size : 0;
    }
    const int cause = errno;
    if (fd >= 0 && close(fd) == 0 && at == content.size) {
        return err_ok();
    }
    return err_fail(reterr, fd < 0 && cause == EEXIST ? ERR_EXISTS : ERR_IO,
                    "a file cannot be written: %s", strerror(cause));
}

/* ---- values ---- */

static bool is_made_of(struct bytes text, size_t from, const char *marks)
{
    while (from < text.size && text.data[from] != 0 &&
           (isalnum(text.data[from]) || strchr(marks, text.data[from]) != NULL)) {
        from++;
    }
    return from == text.size;
}

static bool is_line(struct bytes text)
{
    size_t i = 0;
    while (i < text.size && text.data[i] >= ' ' && text.data[i] != 0x7f) {
        i++;
    }
    return i == text.size;
}

/* Returns NULL if the text is of that kind, and otherwise what is expected. */
static const char *expected(enum job_kind kind, struct bytes text)
{
    static const char KEY[] = "ed25519:";
    const bool line = text.size > 0 && text.size <= VALUE_BYTES_MAX && is_line(text);
    switch (kind) {
    case JOB_WORD:
        return line && isalnum(text.data[0]) && is_made_of(text, 0, "._:+-=,")
                   ? NULL
                   : "give letters, digits and ._:+-=, and begin with a letter or digit";
    case JOB_TEXT:
        return line ? NULL : "give one line of 1 to 1,000 bytes";
    case JOB_KEY:
        return line && bytes_has_prefix(text, bytes_text(KEY)) &&
                       is_made_of(text, sizeof KEY - 1, "+/=-_")
                   ? NULL
                   : "give a public key, \"ed25519:...\"";
    case JOB_FLAG:
        return bytes_equal(text, bytes_text("true")) || bytes_equal(text, bytes_text("false"))
                   ? NULL
                   : "give \"true\" or \"false\"";
    case JOB_FILE:
        return line && text.size <= FILE_NAME_BYTES_MAX && strchr(".-", text.data[0]) == NULL &&
                       memchr(text.data, '/', text.size) == NULL
                   ? NULL
                   : "rename the file: at most 200 bytes, no slash, no dot or hyphen at first";
    case JOB_PARTY:
    case JOB_LISTS:
    case JOB_LABELS:
        break;
    }
    return "the session identifies the caller";
}

static err check_value(struct reading *r, enum job_kind kind, struct bytes text)
{
    const char *remedy = expected(kind, text);
    return remedy == NULL
               ? err_ok()
               : json_scan_fail(&r->scan, remedy, "'%s' is not taken", json_scan_show(text).text);
}

static err add_value(struct reading *r, const struct job_input *input, const char *text)
{
    if (r->count == VALUES_MAX) {
        return err_fail(r->reterr, ERR_LIMIT, "a job takes at most %d values", VALUES_MAX);
    }
    r->values[r->count++] = (struct value){input, text};
    return err_ok();
}

static err find_input(struct reading *r, struct bytes name, bool file, const struct job_input **ret)
{
    char known[400] = "it has none";
    size_t size = 0;
    if (!file && bytes_equal(name, bytes_text(ENCODING.name)) &&
        job_takes(r->order->job, JOB_FILE)) {
        if (r->has_encoding) {
            return json_scan_fail(&r->scan, "give it once", "'%s' is given twice", ENCODING.name);
        }
        r->has_encoding = true;
        *ret = &ENCODING;
        return err_ok();
    }
    for (const struct job_input *in = r->order->job->inputs; in->name != NULL; in++) {
        if (in->kind == JOB_PARTY || in->kind == JOB_LISTS || in->kind == JOB_LABELS ||
            (in->kind == JOB_FILE) != file) {
            continue;
        }
        if (bytes_equal(name, bytes_text(in->name))) {
            bool *seen = &r->seen[in - r->order->job->inputs];
            if (*seen && !(file && (in->flags & JOB_MANY) != 0)) {
                return json_scan_fail(&r->scan, "give it once", "'%s' is given twice", in->name);
            }
            *seen = true;
            *ret = in;
            return err_ok();
        }
        if (size < sizeof known) {
            size += (size_t)snprintf(known + size, sizeof known - size, "%s%s",
                                     size == 0 ? "it has " : ", ", in->name);
        }
    }
    (void)json_scan_fail(&r->scan, known, "%s has no %s '%s'", r->order->job->name,
                         file ? "files of the role" : "option", json_scan_show(name).text);
    return (err){ERR_INVALID};
}

/* ---- the request ---- */

static err take_string(struct reading *r, struct bytes *ret)
{
    *ret = bytes_text("");
    return json_scan_peek(&r->scan) == JSON_TOKEN_STRING
               ? json_scan_string(&r->scan, ret)
               : json_scan_unexpected(&r->scan, "a string", "put it in double quotes");
}

static err take_mark(struct reading *r, char mark, const char *wanted)
{
    return json_scan_mark(&r->scan, mark)
               ? err_ok()
               : json_scan_unexpected(&r->scan, wanted,
                                      "send {\"options\": {NAME: TEXT}, \"files\": [{\"name\", "
                                      "\"role\", \"content\"}]}");
}

static err take_object(struct reading *r, take_member *take)
{
    struct bytes name;
    TRY(take_mark(r, '{', "an object"));
    if (json_scan_mark(&r->scan, '}')) {
        return err_ok();
    }
    do {
        TRY(take_string(r, &name));
        TRY(take_mark(r, ':', "a colon"));
        TRY(take(r, name));
    } while (json_scan_mark(&r->scan, ','));
    return take_mark(r, '}', "a comma or a closing brace");
}

static err take_option(struct reading *r, struct bytes name)
{
    const struct job_input *in = NULL;
    struct bytes rest;
    TRY(find_input(r, name, false, &in));
    TRY(take_string(r, &rest));
    do {
        const uint8_t *end =
            (in->flags & JOB_MANY) != 0 ? memchr(rest.data, '\n', rest.size) : NULL;
        const struct bytes one =
            end == NULL ? rest : bytes_of(rest.data, (size_t)(end - rest.data));
        rest = end == NULL ? bytes_text("") : bytes_of(end + 1, rest.size - one.size - 1);
        TRY(check_value(r, in->kind, one));
        TRY(add_value(r, in, arena_text(r->arena, one)));
    } while (rest.size > 0);
    return err_ok();
}

static err take_of_file(struct reading *r, struct bytes name)
{
    struct upload *u = &r->upload;
    struct bytes text;
    size_t size = 0;
    if (bytes_equal(name, bytes_text("name")) && u->name == NULL) {
        TRY(take_string(r, &text));
        TRY(check_value(r, JOB_FILE, text));
        u->name = arena_text(r->arena, text);
    } else if (bytes_equal(name, bytes_text("role")) && u->role == NULL) {
        TRY(take_string(r, &text));
        TRY(find_input(r, text, true, &u->role));
    } else if (bytes_equal(name, bytes_text("content")) && !u->has_content) {
        TRY(take_string(r, &text));
        uint8_t *room = buf_room(&u->content, text.size / 4 * 3 + 3);
        if (room == NULL || failed(base64_decode(text, room, &size))) {
            return json_scan_fail(&r->scan, "`base64 -w0` writes it", "the content is not base64");
        }
        buf_added(&u->content, size);
        u->has_content = true;
    } else {
        return json_scan_fail(&r->scan, "a file has name, role and content, once",
                              "'%s' is not taken", json_scan_show(name).text);
    }
    return err_ok();
}

static err take_file(struct reading *r)
{
    struct upload *u = &r->upload;
    if (++r->files > JOB_FILES_MAX) {
        return err_fail(r->reterr, ERR_LIMIT, "a job takes at most %d files; send fewer at once",
                        JOB_FILES_MAX);
    }
    buf_clear(&u->content);
    *u = (struct upload){.content = u->content};
    TRY(take_object(r, take_of_file));
    if (u->name == NULL || u->role == NULL || !u->has_content) {
        return json_scan_fail(&r->scan, "give all three", "a file has name, role and content");
    }
    const err e =
        job_arguments_write_file(r->order->folder, u->name, buf_bytes(&u->content), r->reterr);
    if (err_is(e, ERR_EXISTS)) {
        return json_scan_fail(&r->scan, "rename the file", "the name '%s' is taken",
                              json_scan_show(bytes_text(u->name)).text);
    }
    return failed(e) ? e : add_value(r, u->role, u->name);
}

static err take_part(struct reading *r, struct bytes name)
{
    if (bytes_equal(name, bytes_text("options")) && !r->has_options) {
        r->has_options = true;
        return take_object(r, take_option);
    }
    if (!bytes_equal(name, bytes_text("files")) || r->has_files) {
        return json_scan_fail(&r->scan, "a request has options and files, once",
                              "'%s' is not taken", json_scan_show(name).text);
    }
    r->has_files = true;
    TRY(take_mark(r, '[', "a list"));
    if (json_scan_mark(&r->scan, ']')) {
        return err_ok();
    }
    do {
        TRY(take_file(r));
    } while (json_scan_mark(&r->scan, ','));
    return take_mark(r, ']', "a comma or a closing bracket");
}

/* ---- stored lists ---- */

static const char *value_of(const struct reading *r, const char *name)
{
    for (size_t i = 0; i < r->count; i++) {
        if (strcmp(r->values[i].input->name, name) == 0) {
            return r->values[i].text;
        }
    }
    return NULL;
}

static bool stands_for_stored(const struct reading *r, const struct job_input *file)
{
    for (const struct job_input *in = r->order->job->inputs; in->name != NULL; in++) {
        const char *given = value_of(r, in->name);
        if ((in->flags & JOB_ENABLES_STORED) != 0 &&
            (given == NULL || strcmp(given, "true") != 0)) {
            return false;
        }
    }
    return (file->flags & JOB_STORED) != 0;
}

static bool takes_stored_list(const struct reading *r)
{
    for (const struct job_input *in = r->order->job->inputs; in->name != NULL; in++) {
        if (in->kind == JOB_LISTS || stands_for_stored(r, in)) {
            return true;
        }
    }
    return false;
}

/* Returns the caller's rights in the contract of the input "contract". */
static err attach_folders(struct reading *r, struct list_rights *ret)
{
    const struct job_arguments *o = r->order;
    *ret = (struct list_rights){.manages = false};
    for (const struct value *v = r->values; v < r->values + r->count; v++) {
        const bool is_main = strcmp(v->input->name, "contract") == 0;
        struct list_rights other;
        if ((v->input->flags & (JOB_READS | JOB_ISSUES | JOB_WRITES)) != 0 ||
            (is_main && takes_stored_list(r))) {
            TRY(directory_attach(o->directory, v->text, v->input->flags,
                                 o->job->callers != JOB_ANYBODY, is_main ? ret : &other,
                                 r->reterr));
        }
    }
    return err_ok();
}

static err attach_list(struct reading *r, const struct job_input *in, const char *owner)
{
    const struct directory_use *d = r->order->directory;
    const char *contract = value_of(r, "contract");
    const char *path = directory_list(d, contract, owner);
    if ((in->flags & JOB_RETURNED) != 0 && path == NULL) { /* the caller no longer has the folder */
        const err e = directory_return_list(d, contract, owner, &path, r->reterr);
        if (failed(e)) {
            return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
        }
    }
    return path == NULL ? err_ok() : add_value(r, in, path);
}

/* A successor uses the predecessor's list until the successor stores one. */
static const char *list_owner(const struct reading *r, const struct list_rights *rights)
{
    for (size_t i = 0; i < rights->owner_count; i++) {
        if (directory_list(r->order->directory, value_of(r, "contract"), rights->owners[i]) !=
            NULL) {
            return rights->owners[i];
        }
    }
    return r->order->party;
}

/* Without a stored list, the command gets a folder that has none. */
static err attach_all_lists(struct reading *r, const struct job_input *in)
{
    if (!job_has_input(r->order->job, "contract")) {
        TRY(directory_attach_all(r->order->directory, r->reterr));
        return add_value(r, in, DIRECTORY_LINKS);
    }
    if (r->order->directory->readable_count == 0) {
        return add_value(r, in, "out");
    }
    return add_value(r, in, arena_printf(r->arena, DIRECTORY_LINKS "/%s", value_of(r, "contract")));
}

static err attach_lists(struct reading *r)
{
    const struct job_arguments *o = r->order;
    struct list_rights rights;
    TRY(attach_folders(r, &rights));
    for (const struct job_input *in = o->job->inputs; in->name != NULL; in++) {
        const char *given = value_of(r, in->name);
        if (in->kind == JOB_LISTS) {
            TRY(attach_all_lists(r, in));
        } else if (stands_for_stored(r, in) && given == NULL && o->party != NULL) {
            TRY(attach_list(r, in, list_owner(r, &rights)));
            r->seen[in - o->job->inputs] = value_of(r, in->name) != NULL;
        }
    }
    return err_ok();
}

/* An upload's name has no leading dot. A command that lacks a label says so, and most need none:
 * so a broken file stops no job here. */
static err attach_labels(struct reading *r, const struct job_input *in)
{
    static const char NAME[] = ".presentations.json";
    struct errtext ignored;
    struct buf joined;
    buf_init(&joined, JOB_BODY_BYTES_MAX);
    err e = err_ok();
    if (!failed(presentations_join(NULL, r->order->presentations, &joined, &ignored))) {
        e = job_arguments_write_file(r->order->folder, NAME, buf_bytes(&joined), r->reterr);
        e = failed(e) ? e : add_value(r, in, NAME);
    }
    buf_done(&joined);
    return e;
}

static err take_all(struct reading *r)
{
    const struct job_arguments *o = r->order;
    TRY(json_scan_peek(&r->scan) == JSON_TOKEN_END ? err_ok() : take_object(r, take_part));
    if (json_scan_peek(&r->scan) != JSON_TOKEN_END) {
        return json_scan_unexpected(&r->scan, "the end", "send one object");
    }
    TRY(o->directory == NULL ? err_ok() : attach_lists(r));
    for (const struct job_input *in = o->job->inputs; in->name != NULL; in++) {
        if (in->kind == JOB_PARTY && o->party != NULL) {
            TRY(add_value(r, in, o->party));
        } else if (in->kind == JOB_LABELS && o->presentations != NULL) {
            TRY(attach_labels(r, in));
        } else if ((in->flags & JOB_NEEDED) != 0 && !r->seen[in - o->job->inputs]) {
            return err_fail(r->reterr, ERR_INVALID, "%s needs %s '%s'", o->job->name,
                            in->kind == JOB_FILE    ? "a file of the role"
                            : in->kind == JOB_PARTY ? "a person's session for"
                                                    : "the option",
                            in->name);
        }
    }
    return err_ok();
}

/* ---- the command line ---- */

static char **put_values(const struct reading *r, const struct job_input *in, char **at)
{
    for (const struct value *v = r->values; v < r->values + r->count; v++) {
        if (v->input != in || (in->flags & JOB_ENABLES_STORED) != 0) {
            continue;
        }
        if ((in->flags & JOB_ARGUMENT) != 0) {
            *at++ = arena_printf(r->arena, "%s", v->text);
        } else if (in->kind != JOB_FLAG) {
            *at++ = arena_printf(r->arena, "--%s=%s", in->name, v->text);
        } else if (strcmp(v->text, "true") == 0) {
            *at++ = arena_printf(r->arena, "--%s", in->name);
        }
    }
    return at;
}

/* Each value is joined to its option or follows "--", so none can be taken for an option. */
static char **make_argv(const struct reading *r, bool for_guard)
{
    const struct job_arguments *o = r->order;
    const unsigned wanted = for_guard ? JOB_GUARDED : 0;
    const unsigned mask = wanted | JOB_ARGUMENT;
    size_t granted = 0;
    while (!for_guard && o->granted != NULL && o->granted[granted] != NULL) {
        granted++;
    }
    char **argv = arena_new(r->arena, FIXED_WORDS_MAX + granted + r->count + 4, sizeof *argv);
    char **at = argv;
    char *rest = arena_printf(r->arena, "%s", for_guard ? JOB_GUARD : o->job->words);
    *at++ = arena_printf(r->arena, "%s", o->program);
    while (rest != NULL && at - argv <= FIXED_WORDS_MAX) {
        *at++ = strsep(&rest, " ");
    }
    if (!for_guard && job_uses_registrar(o->job)) {
        *at++ = arena_printf(r->arena, "--as=%s", o->officer);
    }
    for (size_t i = 0; i < granted; i++) {
        *at++ = arena_printf(r->arena, "%s", o->granted[i]);
    }
    for (const struct job_input *in = o->job->inputs; in->name != NULL; in++) {
        at = (in->flags & mask) == wanted ? put_values(r, in, at) : at;
    }
    at = for_guard ? at : put_values(r, &ENCODING, at);
    *at++ = arena_printf(r->arena, "--");
    for (const struct job_input *in = o->job->inputs; in->name != NULL; in++) {
        at = (in->flags & mask) == mask ? put_values(r, in, at) : at;
    }
    return argv;
}

static err pass_guard(const struct reading *r)
{
    const struct job_arguments *o = r->order;
    size_t parties = 0;
    for (size_t i = 0; i < r->count; i++) {
        parties += strcmp(r->values[i].input->name, "party") == 0;
    }
    if (parties > JOB_INVITATIONS_MAX) {
        return err_fail(r->reterr, ERR_LIMIT, "%s takes at most %d parties; send fewer at once",
                        o->job->name, JOB_INVITATIONS_MAX);
    }
    return o->run_guard == NULL
               ? err_fail(r->reterr, ERR_INVALID, "%s needs a manager's session", o->job->name)
               : o->run_guard(o->ctx, make_argv(r, true), r->reterr);
}

err job_arguments_read(const struct job_arguments *o, struct bytes body, struct arena *a,
                       char ***ret_argv, struct errtext *reterr)
{
    struct json_fault fault = {.line = 0};
    struct reading r = {.order = o, .arena = a, .reterr = reterr};
    r.values = arena_new(a, VALUES_MAX, sizeof *r.values);
    buf_init(&r.upload.content, JOB_BODY_BYTES_MAX);
    json_scan_init(&r.scan, body, &fault);
    const err e = take_all(&r);
    json_scan_done(&r.scan);
    buf_done(&r.upload.content);
    if (failed(e) && fault.line > 0) {
        return err_fail(reterr, ERR_INVALID, "%s (line %zu, column %zu); %s", fault.cause,
                        fault.line, fault.column, fault.remedy);
    }
    TRY(e);
    TRY(o->job->callers == JOB_INVITERS ? pass_guard(&r) : err_ok());
    *ret_argv = make_argv(&r, false);
    return e;
}
