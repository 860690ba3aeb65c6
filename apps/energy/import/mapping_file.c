#include "apps/energy/import/mapping_file.h"

#include <stdlib.h>
#include <unistd.h>

#include "apps/energy/import/meter_options.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/dispatch.h"
#include "cli/common/findings_report.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "config/config_file.h"
#include "input/text_encoding.h"

/* --without is not among them: a missing member must be confirmed each time. */
static const char *const ANSWERS[] = {
    "unit",       "zone",        "stamped",   "dates",     "decimal",           "meter-id",
    "step",       "steps",       "plausible", "leave-out", "ignore-allocation", "allocation-files",
    "rest-files", "consumption", "encoding"};

enum { ANSWER_COUNT = sizeof ANSWERS / sizeof *ANSWERS, OUTPUT_MAX = 1 << 20 };
enum { KIND_ANSWER = CONFIG_CUSTOM, KIND_LAYOUT };

static bool has_answer(const struct given *g, const struct option *o, const char *text)
{
    for (size_t i = 0; i < g->value_count; i++) {
        if (g->values[i].option == o && (!o->repeats || strcmp(g->values[i].value, text) == 0)) {
            return true;
        }
    }
    return false;
}

static err load_item(const struct config_value *v, const struct config_key *k, void *target)
{
    struct mapping_file *f = target;
    struct given *g = &f->given;
    const char *text = "";
    TRY(config_value_text(v, &text));
    if (k->kind == KIND_LAYOUT ? f->layout_count == MAPPING_LAYOUTS_MAX
                               : g->value_count == OPTION_VALUES_MAX) {
        return config_value_refuse(v, "too many values");
    }
    if (k->kind == KIND_LAYOUT) {
        f->layouts[f->layout_count++] = text;
        return err_ok();
    }
    const struct option *o = command_option(g->command, k->name);
    if (o->placeholder == NULL && strcmp(text, "true") != 0) {
        return strcmp(text, "false") == 0 ? err_ok()
                                          : config_value_refuse(v, "true or false is expected");
    }
    if (!has_answer(g, o, text)) {
        g->values[g->value_count].option = o;
        g->values[g->value_count++].value = text;
    }
    return err_ok();
}

static err load_value(const struct config_value *v, const struct config_key *k, void *target)
{
    const struct mapping_file *f = target;
    const bool list = k->kind == KIND_LAYOUT || command_option(f->given.command, k->name)->repeats;
    return list ? config_value_list(v, load_item, k, target) : load_item(v, k, target);
}

static const char *column_key(struct mapping_file *f, size_t field)
{
    return arena_printf(&f->arena, "%s-column", MAPPING_FIELD_NAMES[field]);
}

static err load(struct mapping_file *f, const char *path, struct errtext *reterr)
{
    struct config_key keys[MAPPING_FIELDS + ANSWER_COUNT + 1];
    size_t count = 0;
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        keys[count++] = (struct config_key){.name = column_key(f, i),
                                            .kind = CONFIG_TEXT,
                                            .offset = offsetof(struct mapping_file, columns) +
                                                      i * sizeof *f->columns};
    }
    for (size_t i = 0; i < ANSWER_COUNT; i++) {
        keys[count++] = (struct config_key){.name = ANSWERS[i], .kind = KIND_ANSWER};
    }
    keys[count++] = (struct config_key){.name = "layouts", .kind = KIND_LAYOUT};
    const struct config_schema schema = {
        .keys = keys, .key_count = count, .custom = load_value, .flat = true};
    return config_file_load(&schema, path, f, &f->arena, reterr);
}

static err set_column(struct mapping_file *f, const char *text, struct errtext *reterr)
{
    const size_t size = strcspn(text, "=");
    const char *names = "";
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        if (text[size] == '=' &&
            bytes_equal(bytes_of(text, size), bytes_text(MAPPING_FIELD_NAMES[i]))) {
            f->columns[i] = text[size + 1] == '\0' ? NULL : text + size + 1;
            return err_ok();
        }
        names = arena_printf(&f->arena, "%s %s", names, MAPPING_FIELD_NAMES[i]);
    }
    return err_fail(reterr, ERR_INVALID, "--column %.100s: FIELD=HEADING is expected; fields:%s",
                    text, names);
}

static struct mapping_file *mapping_file_new(const struct given *g)
{
    struct mapping_file *f = mem_new(1, sizeof *f);
    f->given = *g;
    arena_init(&f->arena, CONFIG_ARENA_BYTES);
    return f;
}

err mapping_file_open(const struct given *g, struct mapping_file **ret, struct errtext *reterr)
{
    *ret = mapping_file_new(g);
    if (given_has(g, "mapping")) {
        TRY(load(*ret, given_value(g, "mapping"), reterr));
    }
    if (!text_encoding_set(given_value(&(*ret)->given, "encoding"))) {
        return err_fail(reterr, ERR_INVALID, "%s: unknown encoding", given_value(g, "mapping"));
    }
    for (size_t i = 0; given_each(g, "column", i) != NULL; i++) {
        TRY(set_column(*ret, given_each(g, "column", i), reterr));
    }
    return err_ok();
}

void mapping_file_free(struct mapping_file *f)
{
    arena_done(&f->arena);
    free(f);
}

/* JSON values are valid YAML. Releases the value. */
static void put_key(struct buf *out, const char *key, json_t *value)
{
    SCOPED_FREE char *text = json_dumps(value, JSON_ENCODE_ANY);
    require(text != NULL);
    buf_printf(out, "%s: %s\n", key, text);
    json_decref(value);
}

static json_t *answer_json(const struct given *g, const struct option *o)
{
    if (!o->repeats) {
        return o->placeholder == NULL ? json_true()
                                      : show_text(bytes_text(given_value(g, o->name)));
    }
    json_t *list = json_array();
    for (size_t i = 0; given_each(g, o->name, i) != NULL; i++) {
        json_array_append_new(list, show_text(bytes_text(given_each(g, o->name, i))));
    }
    return list;
}

/* `--save-mapping *.csv` must not overwrite the first meter file. */
static bool may_replace(const struct given *g, const char *path)
{
    struct errtext why;
    struct mapping_file *old = mapping_file_new(g);
    const bool good = access(path, F_OK) != 0 || !failed(load(old, path, &why));
    mapping_file_free(old);
    return good;
}

static err save(struct mapping_file *f, const struct meter *m, const char *path,
                struct errtext *reterr)
{
    const struct given *g = &f->given;
    SCOPED(buf) out = buf_empty(OUTPUT_MAX);
    if (!may_replace(g, path)) {
        return err_fail(reterr, ERR_INVALID, "%s exists and is not a mapping; choose another name",
                        path);
    }
    for (size_t i = 0; given_each(g, "leave-out", i) != NULL; i++) {
        if (i == CONFIG_LIST_MAX || given_each(g, "leave-out", i)[0] == '\0') {
            return err_fail(reterr, ERR_LIMIT,
                            "a mapping holds at most %d --leave-out names, none empty",
                            CONFIG_LIST_MAX);
        }
    }
    buf_put_text(&out, "# For `concordat community import readings --mapping`. The command line "
                       "takes precedence.\n");
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        if (f->columns[i] != NULL) {
            put_key(&out, column_key(f, i), show_text(bytes_text(f->columns[i])));
        }
    }
    for (size_t i = 0; i < ANSWER_COUNT; i++) {
        if (given_has(g, ANSWERS[i])) {
            put_key(&out, ANSWERS[i], answer_json(g, command_option(g->command, ANSWERS[i])));
        }
    }
    json_t *layouts = json_array();
    for (size_t i = 0; meter_layout_at(m, i) != NULL; i++) {
        json_array_append_new(layouts, json_string(meter_layout_at(m, i)));
    }
    put_key(&out, "layouts", layouts);
    return out.overflow ? err_fail(reterr, ERR_LIMIT, "%s: the mapping is too large", path)
                        : proofs_write(path, buf_bytes(&out), reterr);
}

/* Answers override what a file says, so with another layout they would misread it silently. */
static err check_layouts(const struct mapping_file *f, const struct meter *m,
                         struct errtext *reterr)
{
    for (size_t i = 0; f->layout_count > 0 && meter_layout_at(m, i) != NULL; i++) {
        size_t k = 0;
        while (k < f->layout_count && strcmp(f->layouts[k], meter_layout_at(m, i)) != 0) {
            k++;
        }
        if (k == f->layout_count) {
            return err_fail(reterr, ERR_INVALID,
                            "%s was saved for another layout (%s) than this one (%s); import "
                            "without --mapping, and save a new one",
                            given_value(&f->given, "mapping"), f->layouts[0],
                            meter_layout_at(m, i));
        }
    }
    return err_ok();
}

static void print_proposal(struct mapping_file *f, const struct mapping_proposal *p)
{
    const char *text = "";
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        if (p->columns[i] != NULL) {
            text = arena_printf(&f->arena, "%s --column '%s=", text, MAPPING_FIELD_NAMES[i]);
            const char *rest = p->columns[i];
            for (const char *quote; (quote = strchr(rest, '\'')) != NULL; rest = quote + 1) {
                text = arena_printf(&f->arena, "%s%.*s'\\''", text, (int)(quote - rest), rest);
            }
            text = arena_printf(&f->arena, "%s%s'", text, rest);
        }
    }
    report_progress("proposed mapping:%s", text);
}

static void offer_proposal(struct mapping_file *f, const struct mapping_proposal *p)
{
    if (!f->given.json) {
        print_proposal(f, p);
        report_note("confirm it with --print --save-mapping FILE, or correct these options "
                    "and add them; from then on, give --mapping FILE");
        return;
    }
    json_t *headings = json_array();
    json_t *columns = json_object();
    for (size_t i = 0; i < p->heading_count; i++) {
        json_array_append_new(headings, show_text(bytes_text(p->headings[i])));
    }
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        if (p->columns[i] != NULL) {
            json_object_set_new(columns, MAPPING_FIELD_NAMES[i],
                                show_text(bytes_text(p->columns[i])));
        }
    }
    show_json_line(json_pack("{s:{s:o,s:o,s:b}}", "mapping", "headings", headings, "columns",
                             columns, "confirmed", false));
}

/* A guess is accepted only by a run that shows its result and submits nothing. */
static bool accepts_proposal(const struct given *g)
{
    return given_has(g, "save-mapping") && !given_has(g, "column") && !given_has(g, "mapping") &&
           (given_has(g, "print") || given_has(g, "dry-run"));
}

static err open_files(struct mapping_file *f, struct meter_options *o, struct meter **ret,
                      struct errtext *reterr)
{
    const struct given *g = &f->given;
    memcpy(o->columns, f->columns, sizeof o->columns);
    TRY(meter_open(g->arguments, g->argument_count, o, ret, reterr));
    const struct mapping_proposal *p = meter_proposal(*ret);
    if (p == NULL || !accepts_proposal(g)) {
        return check_layouts(f, *ret, reterr);
    }
    print_proposal(f, p);
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        o->columns[i] = f->columns[i] =
            p->columns[i] == NULL ? NULL : arena_text(&f->arena, bytes_text(p->columns[i]));
    }
    meter_free(*ret);
    *ret = NULL;
    return meter_open(g->arguments, g->argument_count, o, ret, reterr);
}

bool mapping_file_read_meter(struct mapping_file *f, struct meter_options *o, struct meter **ret)
{
    const char *path = given_value(&f->given, "save-mapping");
    struct errtext why;
    if (failed(open_files(f, o, ret, &why))) {
        complain(EXIT_USAGE, "%s", why.text);
        return false;
    }
    findings_write(meter_findings(*ret));
    if (meter_proposal(*ret) != NULL) {
        if (given_has(&f->given, "column") || given_has(&f->given, "mapping")) {
            complain(EXIT_USAGE, "the mapping does not match the headings of this table");
        }
        offer_proposal(f, meter_proposal(*ret));
    }
    if (meter_faults(*ret) > 0 || path == NULL) {
        return meter_faults(*ret) == 0;
    }
    if (failed(save(f, *ret, path, &why))) {
        complain(EXIT_USAGE, "%s", why.text);
        return false;
    }
    report_note("columns and answers are saved; next time, give --mapping %s", path);
    return true;
}
