#include "cli/common/show.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/utf8.h"

json_t *show_time_json(uint64_t unix_ns)
{
    char text[SHOW_TIME_SIZE];
    show_time(unix_ns, text);
    return json_string(text);
}

json_t *show_at(const struct at *at)
{
    return json_pack("{s:I,s:o,s:I,s:o}", "height", (json_int_t)at->height, "time",
                     show_time_json(at->time_ns), "size", (json_int_t)at->size, "digest",
                     show_hex(bytes_of(at->digest, sizeof at->digest)));
}

const char *show_end(enum end end)
{
    switch (end) {
    case END_ACCEPTED:
        return "accepted";
    case END_REJECTED:
        return "rejected";
    case END_FAULT:
        return "fault";
    case END_UNSPECIFIED:
        break;
    }
    return "unknown";
}

json_t *show_outcome(const struct event_outcome *o)
{
    json_t *j = json_pack("{s:I,s:s,s:o,s:o,s:I}", "position", (json_int_t)o->position, "end",
                          show_end(o->end), "contract", show_text(o->contract), "action",
                          show_text(o->action), "version", (json_int_t)o->contract_version);
    if (o->end != END_ACCEPTED) {
        json_object_set_new(j, "clause", show_text(o->clause));
        json_object_set_new(j, "line", json_integer(o->line));
    }
    if (o->end == END_REJECTED) {
        json_object_set_new(j, "why", show_text(o->text));
    }
    if (o->end == END_FAULT) {
        json_object_set_new(j, "fault", show_text(o->kind));
    }
    return j;
}

void show_outcome_line(const struct event_outcome *o)
{
    struct bytes why = o->end == END_FAULT ? o->kind : o->text;
    printf("%8llu  %-8s  %.*s.%.*s", (unsigned long long)o->position, show_end(o->end),
           (int)o->contract.size, (const char *)o->contract.data, (int)o->action.size,
           (const char *)o->action.data);
    if (o->end != END_ACCEPTED) {
        printf("  clause %.*s: %.*s", (int)o->clause.size, (const char *)o->clause.data,
               (int)why.size, (const char *)why.data);
    }
    if (o->end != END_ACCEPTED && o->line > 0) {
        printf(" (line %u)", o->line);
    }
    putchar('\n');
}

json_t *show_reply_json(const struct submit_reply *r)
{
    json_t *outcomes = json_array();
    for (size_t i = 0; i < r->outcome_count; i++) {
        json_array_append_new(outcomes, show_outcome(&r->outcomes[i]));
    }
    return json_pack("{s:I,s:o,s:o,s:o,s:b,s:o}", "height", (json_int_t)r->height, "time",
                     show_time_json(r->time_ns), "request_hash",
                     show_hex(bytes_of(r->request_hash, 32)), "digest",
                     show_hex(bytes_of(r->digest, 32)), "duplicate", r->duplicate, "outcomes",
                     outcomes);
}

void show_reply(const struct submit_reply *r, bool json)
{
    char time[SHOW_TIME_SIZE];
    if (json) {
        show_json_line(show_reply_json(r));
        return;
    }
    show_time(r->time_ns, time);
    printf("block %llu, %s%s\n", (unsigned long long)r->height, time,
           r->duplicate ? " (answered before: this is that answer)" : "");
    for (size_t i = 0; i < r->outcome_count; i++) {
        show_outcome_line(&r->outcomes[i]);
    }
}

json_t *show_filtered(json_t *object, bool filtered)
{
    if (filtered) {
        json_object_set_new(object, "sifted", json_true());
    }
    return object;
}

json_t *show_parsed(struct bytes json)
{
    json_t *value = json.size == 0 ? json_null()
                                   : json_loadb((const char *)json.data, json.size,
                                                JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    return value == NULL ? json_null() : value;
}

static json_t *simulated_json(const struct simulated *e)
{
    json_t *j = show_outcome(&e->outcome);
    json_object_set_new(j, "timer", json_boolean(e->timer));
    json_object_set_new(j, "effects", show_parsed(e->effects));
    json_object_set_new(j, "trace", show_parsed(e->trace));
    json_object_set_new(j, "words", show_text(e->words));
    return show_filtered(j, e->filtered);
}

void show_simulation(const struct simulate_reply *r, bool json)
{
    json_t *events = json_array();
    bool first = true; /* before the request's own events */
    for (size_t i = 0; i < r->event_count; i++) {
        const struct simulated *e = &r->events[i];
        if (json) {
            json_array_append_new(events, simulated_json(e));
            continue;
        }
        if (i > 0 && (e->timer || e->words.size > 0 || r->events[i - 1].words.size > 0)) {
            putchar('\n');
        }
        first = first && e->timer;
        if (e->timer) {
            printf("a timer would fire %s:\n", first ? "first" : "then");
        }
        if (e->words.size > 0) {
            fwrite(e->words.data, 1, e->words.size, stdout);
        } else {
            show_outcome_line(&e->outcome);
        }
    }
    if (json) {
        show_json_line(json_pack("{s:o,s:o,s:b,s:o}", "at", show_at(&r->at), "now",
                                 show_time_json(r->now_ns), "accepted", r->accepted, "events",
                                 events));
        return;
    }
    json_decref(events);
    printf("\n%s; nothing was recorded\n",
           r->accepted ? "all of it would be accepted" : "not all of it would be accepted");
}

void show_json(json_t *document)
{
    json_dumpf(document, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(document);
}

void show_json_line(json_t *document)
{
    json_dumpf(document, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(document);
}

/* ---- plain output ---- */

/* The beginning of a character that the last write ended in. */
struct plain {
    char left[2];
    size_t left_size;
};

/* How many of the last bytes may begin a character of utf8_misleading that goes on. */
static size_t open_end(const uint8_t *text, size_t size)
{
    uint8_t last = size > 0 ? text[size - 1] : 0;
    uint8_t before = size > 1 ? text[size - 2] : 0;
    if (last == 0xC2 || last == 0xD8 || last == 0xE2 || last == 0xEF) {
        return 1;
    }
    return (before == 0xE2 && (last == 0x80 || last == 0x81)) || (before == 0xEF && last == 0xBB)
               ? 2
               : 0;
}

static ssize_t write_plain(void *cookie, const char *text, size_t size)
{
    struct plain *p = cookie;
    struct buf b;
    buf_init(&b, size + sizeof p->left);
    buf_put(&b, p->left, p->left_size);
    buf_put(&b, text, size);
    p->left_size = open_end(b.data, b.size);
    size_t whole = b.size - p->left_size;
    memcpy(p->left, b.data + whole, p->left_size);
    whole = utf8_make_plain((char *)b.data, whole);
    for (size_t at = 0; at < whole;) {
        ssize_t n = write(STDOUT_FILENO, b.data + at, whole - at);
        if (n < 0 && errno != EINTR) {
            buf_done(&b);
            return 0;
        }
        at += n > 0 ? (size_t)n : 0;
    }
    buf_done(&b);
    return (ssize_t)size;
}

void show_plain_output(void)
{
    static struct plain plain;
    static bool done;
    const cookie_io_functions_t functions = {.write = write_plain};
    FILE *f = done ? NULL : fopencookie(&plain, "w", functions);
    if (f != NULL) {
        fflush(stdout);
        (void)setvbuf(f, NULL, isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF, BUFSIZ);
        stdout = f;
        done = true;
    }
}

json_t *show_pending(const struct pending_change *list, size_t count)
{
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(all,
                              json_pack("{s:I,s:o,s:o}", "node", (json_int_t)list[i].node, "what",
                                        show_text(list[i].what), "why", show_text(list[i].why)));
    }
    return all;
}
