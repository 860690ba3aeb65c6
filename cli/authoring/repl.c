#include "cli/authoring/repl.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/authoring/repl_parse.h"
#include "cli/common/contract_paths.h"
#include "cli/common/law.h"
#include "cli/common/prompt.h"
#include "cli/common/source.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/modules/notice.h"
#include "rules/tools/interactive.h"
#include "rules/tools/memory.h"

enum { LOADS_MAX = 8, SAVED_BYTES_MAX = 256 << 20 };

static const char HELP[] =
    "EVENT NAME=VALUE ...      an event: pay_in who=ann amount=12 EUR\n"
    "EVENT(NAME: VALUE, ...)   the same as in a test; 'when' may stand before it\n"
    "    by PARTY, PARTY       who signs; default: those whom the contract names\n"
    "    at TIME               when; default: now\n"
    "    rejected by clause N  what you expect\n"
    "given PLACE = VALUE       sets a row or raises a balance, as in a test\n"
    "wait TIME                 lets time pass and timers fire; alone: up to the next timer\n"
    "                          TIME is 2026-10-01, 2026-10-01 08:30, 18:00 or 3 days\n"
    "retry N                   fires a timer again that was refused; 'timers' tells N\n"
    "events, timers            what can be done, and what waits\n"
    "balances, rows            all of them; a name shows some: purse, member[ann]\n"
    "EXPRESSION                its value: balance(purse[\"ann\"]) + 1 EUR\n"
    "then CONDITION            must hold, and becomes part of the test\n"
    "why                       the last decision with all that was examined\n"
    "undo                      takes the last step back\n"
    "reload                    reads the contract again and plays all steps under it\n"
    "test TITLE                shows the session as a test\n"
    "save test TITLE           adds that test to the contract's test folder, or else its file\n"
    "save FILE                 writes the session as events for 'contract run'\n"
    "load FILE                 plays such events, or lines like these\n"
    "quit                      ends; so does Ctrl-D. Ctrl-C drops the line that is being typed\n";

struct trying {
    const char *path;
    struct law_file file;
    struct sandbox box;
    struct arena arena; /* of one line */
    struct errtext why;
    char *saved;      /* owned: the file that this session has written, and may write again */
    size_t loads;     /* files that are being read inside each other */
    size_t load_turn; /* in which the last was */
    bool quit, unmet; /* an expectation did not hold */
};

/* What is no result: not for a reader of JSON. */
static void say(const struct trying *t, const char *text)
{
    fprintf(t->box.json ? stderr : stdout, "%s\n", text);
}

static err take_lines(struct trying *t, struct prompt *in);

/* ---- steps ---- */

static err do_event(struct trying *t, const char *text)
{
    struct sandbox *s = &t->box;
    struct repl_parse_event e;
    TRY(repl_parse_event(s, text, &t->arena, &e, &t->why));
    TRY(sandbox_wait(s, e.now, &t->why));
    TRY(sandbox_play(s, e.line, &t->why));
    const size_t size = strlen(e.rejected);
    if (size > 0 && (s->end != RULES_REJECTED || strncmp(s->clause, e.rejected, size) != 0 ||
                     (s->clause[size] != '\0' && s->clause[size] != '.'))) {
        return err_fail(&t->why, ERR_CONFLICT, "this was not rejected by clause %s", e.rejected);
    }
    return err_ok();
}

static err do_wait(struct trying *t, const char *text)
{
    struct sandbox *s = &t->box;
    struct rules_time until = s->now;
    char time[SANDBOX_TIME_SIZE];
    if (text[0] != '\0') {
        TRY(repl_parse_time(s, strncmp(text, "until ", 6) == 0 ? text + 6 : text, &t->arena, &until,
                            &t->why));
    } else if (!memory_due(run_state(s->run), until)) {
        const struct tree_node *n = tree_first(&run_state(s->run)->timers);
        while (n != NULL && ((const struct memory_timer *)n->value)->fired) {
            n = n->next;
        }
        if (n == NULL) {
            return err_fail(&t->why, ERR_INVALID, "no timer waits; say how long: wait 3 days");
        }
        until = ((const struct memory_timer *)n->value)->at;
    }
    TRY(sandbox_wait(s, until, &t->why));
    sandbox_time(s, s->now, time);
    say(t, arena_printf(&t->arena, "It is %s.", time));
    return err_ok();
}

static err do_time(struct trying *t, const char *text)
{
    return do_wait(t, text[0] == '\0' ? "0 seconds" : text);
}

static err do_retry(struct trying *t, const char *text)
{
    const size_t digits = strspn(text, "0123456789");
    const char *line = arena_printf(&t->arena, "{\"retry\":%s}", text);
    if (digits == 0 || text[digits] != '\0' || failed(sandbox_play(&t->box, line, NULL))) {
        return err_fail(&t->why, ERR_INVALID,
                        "write 'retry N' as 'timers' tells it of a timer that was refused");
    }
    return err_ok();
}

static err do_undo(struct trying *t, const char *text)
{
    struct sandbox *s = &t->box;
    struct buf step;
    if (s->count == 0) {
        return err_fail(&t->why, ERR_INVALID, "there is nothing to undo");
    }
    const struct move *last = &s->moves[s->count - 1];
    const size_t before = s->count;
    buf_init_in(&step, &t->arena, SAVED_BYTES_MAX);
    if (last->kind == MOVE_THEN ||
        !rules_interactive_step(s->program, bytes_text(last->line), &step)) {
        buf_clear(&step);
        buf_put_text(&step, last->kind == MOVE_TICK ? "the wait" : last->line);
    }
    const bool loaded = t->load_turn == last->turn;
    sandbox_undo(s);
    step.size = utf8_make_plain((char *)step.data, step.size);
    say(t, loaded ? arena_printf(&t->arena, "Taken back: %zu steps of a file.", before - s->count)
                  : arena_printf(&t->arena, "Taken back: %.*s", BYTES_ARG(buf_bytes(&step))));
    return err_ok();
}

/* ---- looking ---- */

/* `purse`, `purse[ann]`, `supply[2026-07-01]`; false: no account or table is written so. */
static bool show_named(struct trying *t, const char *text)
{
    const struct rules_program *p = t->box.program;
    const struct family *f = program_family(p, bytes_text(text));
    struct buf key;
    size_t index = 0;
    size_t count = 0;
    buf_init_in(&key, &t->arena, 1 << 20);
    if (f != NULL || !failed(rules_account_key(p, bytes_text(text), &key, &index, NULL))) {
        count = sandbox_show_balances(&t->box, f != NULL ? f->prefix : buf_bytes(&key));
        text = "Nothing was booked there.";
    } else if (!failed(rules_row_prefix(p, bytes_text(text), &key, &index, NULL))) {
        count = sandbox_show_rows(&t->box, buf_bytes(&key));
        text = "There is no row there.";
    } else {
        return false;
    }
    if (count == 0) {
        say(t, text);
    }
    return true;
}

static err show_some(struct trying *t, const char *text)
{
    return show_named(t, text) ? err_ok()
                               : err_fail(&t->why, ERR_INVALID,
                                          "'%.80s' is no table or account of this contract", text);
}

static err do_balances(struct trying *t, const char *text)
{
    if (text[0] == '\0' && sandbox_show_balances(&t->box, bytes_text("")) == 0) {
        say(t, "Nothing was booked.");
    }
    return text[0] == '\0' ? err_ok() : show_some(t, text);
}

static err do_rows(struct trying *t, const char *text)
{
    if (text[0] == '\0' && sandbox_show_rows(&t->box, bytes_text("")) == 0) {
        say(t, "There are no rows.");
    }
    return text[0] == '\0' ? err_ok() : show_some(t, text);
}

static err do_timers(struct trying *t, const char *text)
{
    if (sandbox_show_timers(&t->box) == 0) {
        say(t, "No timer waits.");
    }
    return err_ok();
}

static err do_events(struct trying *t, const char *text)
{
    sandbox_show_events(&t->box);
    return err_ok();
}

static err do_why(struct trying *t, const char *text)
{
    struct bytes why = buf_bytes(&t->box.why);
    why.size -= why.size > 0; /* its last line feed */
    say(t, why.size == 0 ? "Nothing was decided yet." : arena_text(&t->arena, why));
    return err_ok();
}

static err do_help(struct trying *t, const char *text)
{
    fputs(HELP, t->box.json ? stderr : stdout);
    return err_ok();
}

static err do_quit(struct trying *t, const char *text)
{
    t->quit = true;
    return err_ok();
}

/* A line that is no command was taken for an expression, and the compiler speaks of that.
 * meant: it begins like a step or an expression. */
static err reword_failure(struct trying *t, err e, const struct rules_diag *diag, const char *text,
                          bool meant)
{
    const bool unknown = diag->cause == RULES_CAUSE_UNKNOWN_NAME;
    if (!meant && strpbrk(text, "([") == NULL &&
        (unknown || diag->cause == RULES_CAUSE_OPEN_PARENTHESIS)) {
        return err_fail(&t->why, e.code,
                        "'%.60s' is not understood; 'events' and 'help' tell what can be typed",
                        text);
    }
    if (unknown) {
        return err_fail(&t->why, e.code, "%s; a party or a text stands in quotes: \"%s\"",
                        diag->message, diag->name);
    }
    return e;
}

/* given, then, or an expression. A term by itself is asked for today. */
static err do_typed(struct trying *t, const char *text, bool meant)
{
    struct sandbox *s = &t->box;
    struct rules_interactive typed;
    const bool term = program_term(s->program, bytes_text(text)) != NULL;
    const char *asked =
        term ? arena_printf(&t->arena, "%s[day(now, \"%s\")]", text, s->zone_name) : text;
    if (!term && strchr(text, '[') == NULL && show_named(t, text)) {
        return err_ok();
    }
    const err e =
        rules_interactive_read(s->run, bytes_text(asked), s->now, &t->arena, &typed, &t->why);
    if (failed(e)) {
        return show_named(t, text) ? err_ok() : reword_failure(t, e, &typed.diag, text, meant);
    }
    if (typed.kind == RULES_INTERACTIVE_GIVEN) {
        TRY(sandbox_play(s, arena_text(&t->arena, typed.json), &t->why));
        say(t, "It is so.");
        return err_ok();
    }
    if (typed.kind == RULES_INTERACTIVE_VALUE) {
        sandbox_show_value(s, typed.json);
        return err_ok();
    }
    if (!typed.holds) {
        return err_fail(&t->why, ERR_CONFLICT, "this does not hold%s%s",
                        typed.json.size == 0 ? "" : "; the two sides: ",
                        sandbox_words(s, typed.json, &t->arena));
    }
    sandbox_note(s, text);
    say(t, "It holds.");
    return err_ok();
}

/* ---- files ---- */

static err do_reload(struct trying *t, const char *text)
{
    struct law_file fresh;
    if (law_file_beside(&t->file, t->path, false, &fresh) != EXIT_DONE) {
        return err_fail(&t->why, ERR_INVALID, "the text that was read before stays");
    }
    const err e = sandbox_reload(&t->box, fresh.program, &t->why);
    if (!failed(e)) {
        struct rules_program *old = t->file.program;
        t->file.program = fresh.program;
        fresh.program = old;
        say(t, arena_printf(&t->arena, "%s is read again.", t->path));
    }
    (void)law_file_close(&fresh, EXIT_DONE);
    return failed(e) ? err_wrapf(&t->why, e, "the text that was read before stays") : e;
}

static err make_test(struct trying *t, const char *text, struct buf *out)
{
    const size_t size = strlen(text);
    const bool quoted = size >= 2 && text[0] == '"' && text[size - 1] == '"';
    const char *title = quoted ? arena_text(&t->arena, bytes_of(text + 1, size - 2)) : text;
    buf_init_in(out, &t->arena, SAVED_BYTES_MAX);
    return sandbox_as_test(&t->box, title[0] == '\0' ? "tried by hand" : title, out, &t->why);
}

static err do_test(struct trying *t, const char *text)
{
    struct buf test;
    const err e = make_test(t, text, &test);
    say(t, arena_text(&t->arena, bytes_of(test.data, test.size - 1)));
    return e;
}

static err write_file(struct trying *t, const char *path, const char *mode, struct bytes text)
{
    FILE *f = fopen(path, mode);
    if (f == NULL) {
        return err_fail(&t->why, ERR_IO, "%s: %s", path,
                        errno == EEXIST ? "it is there already; choose another name"
                                        : strerror(errno));
    }
    const bool written = text.size == 0 || fwrite(text.data, 1, text.size, f) == text.size;
    return fclose(f) == 0 && written ? err_ok()
                                     : err_fail(&t->why, ERR_IO, "%s: %s", path, strerror(errno));
}

/* A source with modules, and a generated file, get a test folder: a test in either would make the
 * expansion look outdated or edited. */
static err choose_test_file(struct trying *t, const char **ret)
{
    struct notice notice;
    const char *folder = test_folder_find(t->path, &t->arena);
    if (folder == NULL && path_has_extension(t->path, ".rules") &&
        notice_read(t->box.program->facts.text, sha256, &notice)) {
        const char *expansion = contract_expansion_path(t->path, &t->arena);
        const char *contract = expansion != NULL ? expansion : t->path;
        folder = arena_printf(&t->arena, "%.*s.tests", (int)(strrchr(contract, '.') - contract),
                              contract);
        if (mkdir(folder, 0777) != 0) {
            return err_fail(&t->why, ERR_IO, "%s: %s", folder, strerror(errno));
        }
    }
    *ret = folder == NULL ? t->path : arena_printf(&t->arena, "%s/tried.test", folder);
    return err_ok();
}

/* The test was tried with the text that was read, so the file must still begin with that. */
static err save_test(struct trying *t, const char *title)
{
    const char *path = NULL;
    struct bytes now = {0};
    struct buf test;
    struct buf old;
    TRY(make_test(t, title, &test));
    TRY(source_load(t->path, SOURCE_CONTRACT, &t->arena, &now, &t->why));
    if (!bytes_has_prefix(now, t->box.program->facts.text)) {
        return err_fail(&t->why, ERR_INVALID, "%s has changed; 'reload' first", t->path);
    }
    TRY(choose_test_file(t, &path));
    buf_init_in(&old, &t->arena, CONTRACT_BYTES_MAX);
    if (access(path, F_OK) == 0) {
        TRY(keyfile_read_public(path, &old, &t->why));
    }
    const char *gap = old.size == 0 ? "" : old.data[old.size - 1] == '\n' ? "\n" : "\n\n";
    if (old.size + strlen(gap) + test.size > CONTRACT_BYTES_MAX) {
        return err_fail(&t->why, ERR_LIMIT,
                        "with this test, %s would exceed %d bytes; keep tests in several files of "
                        "the folder NAME.tests, beside NAME.rules",
                        path, CONTRACT_BYTES_MAX);
    }
    TRY(write_file(
        t, path, "a",
        bytes_text(arena_printf(&t->arena, "%s%.*s", gap, BYTES_ARG(buf_bytes(&test))))));
    say(t, arena_printf(&t->arena, "The test stands at the end of %s.", path));
    return err_ok();
}

static err do_save(struct trying *t, const char *path)
{
    struct buf events;
    if (strncmp(path, "test", 4) == 0 && (path[4] == ' ' || path[4] == '\0')) {
        return save_test(t, path + 4 + strspn(path + 4, " "));
    }
    if (path[0] == '\0') {
        return err_fail(&t->why, ERR_INVALID, "write 'save FILE' or 'save test TITLE'");
    }
    buf_init_in(&events, &t->arena, SAVED_BYTES_MAX);
    sandbox_as_events(&t->box, &events);
    if (events.overflow) {
        return err_fail(&t->why, ERR_LIMIT, "the session is too long to be saved");
    }
    const bool own = t->saved != NULL && strcmp(t->saved, path) == 0;
    TRY(write_file(t, path, own ? "w" : "wx", buf_bytes(&events)));
    free(t->saved);
    t->saved = mem_text(path);
    say(t, arena_printf(&t->arena, "Saved; 'load %s' plays it again.", path));
    return err_ok();
}

static err do_load(struct trying *t, const char *path)
{
    if (t->loads == LOADS_MAX) {
        return err_fail(&t->why, ERR_LIMIT, "files load each other without end");
    }
    FILE *f = fopen(path, "rb");
    if (f == NULL) {
        return err_fail(&t->why, ERR_IO, "%s: %s", path,
                        path[0] == '\0' ? "write 'load FILE'" : strerror(errno));
    }
    struct prompt in;
    prompt_init(&in, f, path);
    t->loads++;
    t->load_turn = t->box.turn;
    const err e = take_lines(t, &in);
    t->loads--;
    prompt_done(&in);
    (void)fclose(f);
    return e;
}

/* ---- lines ---- */

static const struct {
    const char *word;
    err (*run)(struct trying *t, const char *rest);
    bool alone;
} WORDS[] = {
    {"when", do_event, false},
    {"wait", do_wait, false},
    {"time", do_time, false},
    {"undo", do_undo, true},
    {"retry", do_retry, false},
    {"balance", do_balances, true},
    {"balances", do_balances, false},
    {"rows", do_rows, false},
    {"timers", do_timers, true},
    {"events", do_events, true},
    {"why", do_why, true},
    {"help", do_help, true},
    {"?", do_help, true},
    {"quit", do_quit, true},
    {"exit", do_quit, true},
    {"reload", do_reload, true},
    {"test", do_test, false},
    {"save", do_save, false},
    {"load", do_load, false},
};

/* An event may be called like a command: then it has arguments, or `when` before it. */
static err do_line(struct trying *t, const char *text)
{
    const struct bytes word = bytes_of(text, strcspn(text, " ("));
    const char *rest = text + word.size + strspn(text + word.size, " ");
    const bool event = program_event(t->box.program, word) != NULL;
    const bool named = rest[0] != '=' && rest[strcspn(rest, " =\"")] == '=' &&
                       strcspn(text, "[.") >= word.size && strstr(rest, "==") == NULL;
    if (text[0] == '{') {
        return sandbox_play(&t->box, text, &t->why);
    }
    if (event && (named || rest[0] == '(' || strncmp(rest, "by ", 3) == 0)) {
        return do_event(t, text);
    }
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        if (bytes_equal(word, bytes_text(WORDS[i].word)) && (!WORDS[i].alone || rest[0] == '\0')) {
            return WORDS[i].run(t, rest);
        }
    }
    const bool step =
        bytes_equal(word, bytes_text("given")) || bytes_equal(word, bytes_text("then"));
    const bool place = program_table(t->box.program, word) != NULL ||
                       program_family(t->box.program, word) != NULL ||
                       program_term(t->box.program, word) != NULL;
    if (!step && ((event && !place) || named)) {
        return do_event(t, text);
    }
    return do_typed(t, text, step || place);
}

/* One line, and those that follow while brackets are open; false at the end. */
static bool read_step(const struct trying *t, struct prompt *in, struct buf *step)
{
    char prompt[SANDBOX_TIME_SIZE + 2];
    sandbox_time(&t->box, t->box.now, prompt);
    memcpy(prompt + strlen(prompt), "> ", 3);
    buf_clear(step);
    for (char *line; (line = prompt_next(in, step->size == 0 ? prompt : "... ")) != NULL;) {
        for (char *tab = strchr(line, '\t'); tab != NULL; tab = strchr(tab, '\t')) {
            *tab = ' ';
        }
        repl_parse_trim(line);
        const char *text = line + strspn(line, " ");
        const bool empty = text[0] == '\0';
        step->size = in->dropped || step->size == 0 ? 0 : step->size - 1; /* without its NUL */
        buf_printf(step, "%s%s", step->size == 0 || empty ? "" : " ", text);
        buf_put_u8(step, '\0');
        free(line);
        if (step->overflow || empty || repl_parse_open_brackets((const char *)step->data) <= 0) {
            return true;
        }
    }
    return step->size > 0;
}

static err take_step(struct trying *t, const struct prompt *in, const struct buf *step)
{
    const char *text = (const char *)step->data;
    if (step->overflow || !utf8_valid(buf_bytes(step))) {
        return err_fail(&t->why, ERR_INVALID, "this line is too long, or not UTF-8");
    }
    if (text[0] == '\0') {
        return err_ok();
    }
    if (!in->terminal && !t->box.json &&
        text[0] != '{') { /* so that the output reads as a session */
        SCOPED_FREE char *echo = mem_text(text);
        printf("> %.*s\n", (int)utf8_make_plain(echo, strlen(echo)), echo);
    }
    t->box.turn += t->loads == 0;
    arena_reset(&t->arena);
    return do_line(t, text);
}

/* A file ends at a line that is not understood; a person goes on. */
static err take_lines(struct trying *t, struct prompt *in)
{
    SCOPED(buf) step = buf_empty(RULES_JSON_BYTES_MAX);
    err e = err_ok();
    while (!failed(e) && !t->quit && read_step(t, in, &step)) {
        e = take_step(t, in, &step);
        if (failed(e) && !in->terminal) {
            e = err_wrapf(&t->why, e, "%s:%zu", in->name, in->number);
        }
        if (failed(e) && (in->terminal || err_is(e, ERR_CONFLICT))) {
            t->unmet = t->unmet || !in->terminal;
            (void)fflush(stdout);
            fprintf(stderr, "%s%.*s\n", in->terminal ? "" : "concordat: ",
                    (int)utf8_make_plain(t->why.text, strlen(t->why.text)), t->why.text);
            e = err_ok();
        }
    }
    return !failed(e) && ferror(in->file) != 0
               ? err_fail(&t->why, ERR_IO, "%s: cannot be read", in->name)
               : e;
}

static void greet(struct trying *t)
{
    const struct rules_facts *f = &t->box.program->facts;
    say(t, arena_printf(&t->arena,
                        "%.*s, version %lld, on an empty state; nothing here reaches a ledger.\n"
                        "Times are those of %s. 'help' tells what can be typed. The events:\n",
                        BYTES_ARG(f->contract), (long long)f->version, t->box.zone_name));
    if (!t->box.json) {
        sandbox_show_events(&t->box);
        say(t, "");
    }
}

int repl_run(const struct given *g)
{
    struct trying t = {.path = g->arguments[0]};
    enum rules_language language = RULES_ENGLISH;
    const char *name = given_value(g, "lang");
    if (name != NULL && !rules_language_parse(bytes_text(name), &language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    int code = law_file_open(g, &t.file);
    if (code != EXIT_DONE) {
        return code;
    }
    const char *path = g->argument_count > 1 ? g->arguments[1] : "-";
    FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "rb");
    if (f == NULL) {
        return law_file_close(&t.file, complain(EXIT_USAGE, "%s: %s", path, strerror(errno)));
    }
    struct prompt in;
    prompt_init(&in, f, path);
    arena_init(&t.arena, (size_t)RULES_APPLY_ARENA_MAX);
    sandbox_init(&t.box, t.file.program);
    t.box.language = language;
    t.box.json = g->json;
    if (in.terminal) {
        greet(&t);
    }
    const err e = take_lines(&t, &in);
    if (in.terminal && !t.quit) {
        fputc('\n', stderr);
    }
    code = failed(e)                 ? complain(EXIT_USAGE, "%s", t.why.text)
           : t.unmet && !in.terminal ? EXIT_REFUSED
                                     : EXIT_DONE;
    if (f != stdin) {
        (void)fclose(f);
    }
    prompt_done(&in);
    free(t.saved);
    sandbox_done(&t.box);
    arena_done(&t.arena);
    return law_file_close(&t.file, code);
}
