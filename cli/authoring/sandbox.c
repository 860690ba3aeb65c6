#include "cli/authoring/sandbox.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/memory.h"

enum {
    OUT_BYTES_MAX = 256 << 20,
    TICKS_MAX = 200, /* of RULES_TIMERS_MAX timers each: a timer may schedule itself endlessly */
};

void sandbox_time(const struct sandbox *s, struct rules_time time, char ret[SANDBOX_TIME_SIZE])
{
    const struct civil_time t = {time.seconds, time.nanos};
    struct civil_parts p;
    if (civil_time_split(t, s->zone, &p) != NUM_OK) {
        (void)civil_time_print(t, ret);
        return;
    }
    const int size = snprintf(ret, SANDBOX_TIME_SIZE, "%04d-%02d-%02d %02d:%02d", (int)p.date.year,
                              (int)p.date.month, (int)p.date.day, (int)p.hour, (int)p.minute);
    if (p.second != 0) {
        (void)snprintf(ret + size, SANDBOX_TIME_SIZE - (size_t)size, ":%02d", (int)p.second);
    }
}

/* ---- decisions ---- */

static void print_decision(const struct sandbox *s, const struct rules_event *ev,
                           struct rules_decision decision)
{
    char time[SANDBOX_TIME_SIZE];
    SCOPED(buf) text = buf_empty(OUT_BYTES_MAX);
    sandbox_time(s, ev->now, time);
    buf_printf(&text, "%.*s (", BYTES_ARG(ev->name));
    for (size_t i = 0; i < ev->signer_count; i++) {
        buf_printf(&text, "%.*s, ", BYTES_ARG(ev->signers[i]));
    }
    buf_printf(&text, "%s%s)\n", ev->timer ? "clock, " : "", time);
    text.size = utf8_make_plain((char *)text.data, text.size);
    decision.brief = true;
    if (failed(rules_explain(s->program, &decision, s->language, &text, NULL))) {
        printf("%.*s\n", BYTES_ARG(decision.outcome));
    } else {
        fwrite(text.data, 1, text.size, stdout);
    }
}

static void on_result(void *to, const struct rules_event *ev, const struct rules_out *out)
{
    struct sandbox *s = to;
    const struct rules_decision decision = rules_decision_of(out);
    if (!ev->timer) {
        s->end = out->end;
        (void)snprintf(s->clause, sizeof s->clause, "%.*s", (int)out->clause.size,
                       out->clause.size == 0 ? "" : (const char *)out->clause.data);
    }
    buf_clear(&s->why);
    if (failed(rules_explain(s->program, &decision, s->language, &s->why, NULL))) {
        buf_clear(&s->why);
    }
    if (!s->quiet && !s->json) {
        print_decision(s, ev, decision);
    }
}

/* ---- moves ---- */

static void find_zone(struct sandbox *s)
{
    s->zone_name = "UTC";
    s->zone = (struct civil_zone){0};
    for (size_t i = 0; i < s->program->token_count; i++) {
        const struct token *t = &s->program->tokens[i];
        if (t->kind == TOKEN_STRING && !t->silent && memchr(t->text.data, '/', t->text.size) &&
            civil_zone_parse(t->text, &s->zone) == NUM_OK) {
            s->zone_name = (const char *)t->text.data;
            return;
        }
    }
}

static void begin(struct sandbox *s, const struct rules_program *program)
{
    rules_run_free(s->run);
    s->program = program;
    s->run = rules_run_new(program);
    rules_run_watch(s->run, s, on_result);
    s->now = (struct rules_time){(int64_t)program->facts.effective * 86400 + 43200, 0};
    buf_clear(&s->why);
    find_zone(s);
}

void sandbox_init(struct sandbox *s, const struct rules_program *program)
{
    *s = (struct sandbox){.language = RULES_ENGLISH};
    buf_init(&s->why, OUT_BYTES_MAX);
    begin(s, program);
}

static void drop_move(struct sandbox *s)
{
    require(s->count > 0);
    s->count--;
    free(s->moves[s->count].line);
    free(s->moves[s->count].rejected);
}

void sandbox_done(struct sandbox *s)
{
    while (s->count > 0) {
        drop_move(s);
    }
    free(s->moves);
    buf_done(&s->why);
    rules_run_free(s->run);
}

static struct move *add_move(struct sandbox *s, enum move_kind kind, const char *line)
{
    if (s->count % 256 == 0) {
        s->moves = mem_resize(s->moves, s->count + 256, sizeof *s->moves);
    }
    s->moves[s->count] = (struct move){kind, mem_text(line), NULL, s->now, s->turn};
    return &s->moves[s->count++];
}

static err run_move(struct sandbox *s, struct move *m, struct errtext *reterr)
{
    SCOPED(buf) out = buf_empty(OUT_BYTES_MAX);
    if (m->kind == MOVE_THEN) {
        return err_ok();
    }
    const err e = rules_run_line(s->run, bytes_text(m->line), &out, reterr);
    if (s->json && !s->quiet && out.size > 0) {
        fwrite(out.data, 1, out.size, stdout);
    }
    TRY(e);
    if (m->kind != MOVE_GIVEN) {
        s->now = m->now;
    }
    free(m->rejected);
    m->rejected = m->kind == MOVE_EVENT && s->end == RULES_REJECTED ? mem_text(s->clause) : NULL;
    return err_ok();
}

err sandbox_play(struct sandbox *s, const char *line, struct errtext *reterr)
{
    json_auto_t *object = json_loads(line, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL, NULL);
    const enum move_kind kind = json_object_get(object, "event") != NULL  ? MOVE_EVENT
                                : json_object_get(object, "tick") != NULL ? MOVE_TICK
                                                                          : MOVE_GIVEN;
    const char *time = json_get_text_or_null(object, kind == MOVE_TICK ? "tick" : "now");
    struct move *m = add_move(s, kind, line);
    struct civil_time t;
    if (kind != MOVE_GIVEN && time != NULL && civil_time_parse(bytes_text(time), &t) == NUM_OK) {
        m->now = (struct rules_time){t.seconds, t.nanos};
    }
    const err e = object == NULL ? err_fail(reterr, ERR_INVALID, "this is no line of JSON")
                                 : run_move(s, m, reterr);
    if (failed(e)) {
        drop_move(s);
    }
    return e;
}

err sandbox_wait(struct sandbox *s, struct rules_time until, struct errtext *reterr)
{
    const struct civil_time then = {until.seconds, until.nanos};
    const int order = civil_time_compare(then, (struct civil_time){s->now.seconds, s->now.nanos});
    char text[SANDBOX_TIME_SIZE];
    char line[SANDBOX_TIME_SIZE + 16];
    for (size_t i = 0; order < 0 && i < s->count; i++) {
        if (s->moves[i].kind == MOVE_EVENT) {
            sandbox_time(s, s->now, text);
            return err_fail(reterr, ERR_INVALID,
                            "it is %s, and time does not go back; 'undo' takes steps back", text);
        }
    }
    (void)civil_time_print(then, text);
    (void)snprintf(line, sizeof line, "{\"tick\":\"%s\"}", text);
    for (size_t i = 0; (i == 0 && order != 0) || memory_due(run_state(s->run), until); i++) {
        if (i == TICKS_MAX) {
            return err_fail(reterr, ERR_INVALID,
                            "%d timers have fired and more are due; 'wait' "
                            "fires them, 'undo' takes these back",
                            TICKS_MAX * RULES_TIMERS_MAX);
        }
        TRY(sandbox_play(s, line, reterr));
    }
    return err_ok();
}

void sandbox_note(struct sandbox *s, const char *step)
{
    (void)add_move(s, MOVE_THEN, step);
}

static err replay(struct sandbox *s, const struct rules_program *program, bool quiet,
                  struct errtext *reterr)
{
    err e = err_ok();
    begin(s, program);
    s->quiet = quiet;
    for (size_t i = 0; i < s->count && !failed(e); i++) {
        e = run_move(s, &s->moves[i], reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%.200s", s->moves[i].line) : e;
    }
    s->quiet = false;
    return e;
}

void sandbox_undo(struct sandbox *s)
{
    require(s->count > 0);
    const size_t turn = s->moves[s->count - 1].turn;
    while (s->count > 0 && s->moves[s->count - 1].turn == turn) {
        drop_move(s);
    }
    require(!failed(replay(s, s->program, true, NULL)));
}

err sandbox_reload(struct sandbox *s, const struct rules_program *program, struct errtext *reterr)
{
    const struct rules_program *old = s->program;
    const err e = replay(s, program, true, reterr);
    require(!failed(replay(s, failed(e) ? old : program, failed(e), NULL)));
    return e;
}
