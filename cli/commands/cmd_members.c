/* concordat import members: a list of members and producers into a contract. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "cli/import/member_list.h"
#include "clients/core/request.h"
#include "crypto/random.h"

static const struct option OPTIONS[] = {
    {"contract", "NAME", "contract that admits the members", false},
    {"as", "PARTY", "signing party; default: the one that the contract names", false},
    {"event", "NAME", "admission event, if several match the columns of the list", false},
    {"check", NULL, "show what would be done without submitting", false},
    {"same-person", "NAME",
     "confirm that a name in use elsewhere in the ledger is the same\n"
     "person; '*' confirms every name of the list",
     true},
    UNSIGNED_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct counts {
    size_t admitted, refused;
};

/* Who signs; without a key, requests are kept for --unsigned. */
struct sender {
    const char *party;
    struct signers signers;
    struct unsigned_requests unsent;
};

static err send_request(struct member_list *m, struct sender *by, struct event *events,
                        uint32_t count, struct counts *ret)
{
    struct session *s = m->session;
    struct buf wire;
    struct bytes answer;
    struct submit_reply *r;
    struct body body = {.events = events, .event_count = count, .on_behalf = bytes_text(by->party)};
    memcpy(body.ledger_id, s->profile.ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    if (by->signers.count == 0) {
        return unsigned_add(&by->unsent, m->law, &body);
    }
    buf_init(&wire, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&body, &by->signers, &wire);
    struct submit_request q = {.envelope = buf_bytes(&wire)};
    submit_request_encode(&q, &s->request);
    buf_done(&wire);
    TRY(session_ask(s, METHOD_SUBMIT, &answer));
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    for (size_t i = 0; i < r->outcome_count; i++) {
        bool accepted = r->outcomes[i].end == END_ACCEPTED;
        ret->admitted += accepted;
        ret->refused += !accepted;
        if (!accepted) {
            show_outcome_line(&r->outcomes[i]);
        }
    }
    return err_ok();
}

/* What is there already is left alone: the same list read again changes nothing. */
static err send_all(struct member_list *m, struct sender *by, struct counts *ret)
{
    struct event *events = arena_new(&m->arena, EVENTS_MAX, sizeof *events);
    for (size_t i = 0; i < m->row_count;) {
        struct request_fill fill = {0};
        uint32_t count = 0;
        for (; i < m->row_count && count < EVENTS_MAX; i++) {
            struct member_list_row *row = &m->rows[i];
            if (!row->there && !request_fill_add(&fill, &row->event, &row->bound)) {
                break;
            }
            if (!row->there) {
                events[count++] = row->event;
            }
        }
        if (count > 0) {
            TRY(send_request(m, by, events, count, ret));
        }
    }
    return err_ok();
}

static err find_signer(struct member_list *m, struct sender *ret)
{
    struct session *s = m->session;
    const char *as = given_value(s->given, "as");
    const struct rules_event_facts *e = rules_program_event_find(m->law->programs[0], m->event);
    if (as == NULL && (e == NULL || e->signer_count != 1)) {
        return err_fail(&s->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    ret->party = as == NULL ? arena_text(&m->arena, e->signers[0]) : as;
    return given_has(s->given, "unsigned")
               ? err_ok()
               : signers_add_party(&ret->signers, &s->profile, ret->party, &s->why);
}

static void report(const struct member_list *m, const struct counts *c, bool check)
{
    size_t new = m->row_count - m->there;
    if (m->session->given->json) {
        show_json_line(json_pack("{s:I,s:I,s:I,s:I,s:O}", "members", (json_int_t)m->row_count,
                                 "there", (json_int_t)m->there, "admitted", (json_int_t)c->admitted,
                                 "rejected", (json_int_t)c->refused, "taken", m->taken));
    } else if (check) {
        printf("%zu would be admitted, %zu are there already\n", new, m->there);
    } else {
        printf("%zu admitted, %zu refused, %zu were there already\n", c->admitted, c->refused,
               m->there);
    }
}

static int run(const struct given *g)
{
    struct session s;
    struct law law = {0};
    struct member_list m = {0};
    struct sender by = {0};
    struct counts counts = {0};
    bool keeps = given_has(g, "unsigned");
    bool check = keeps || given_has(g, "check");
    if (!given_has(g, "contract")) {
        return complain(EXIT_USAGE, "import members needs --contract NAME");
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&s, given_value(g, "contract"), &law);
    e = failed(e) ? e : member_list_read(&m, &s, &law, g->arguments[0]);
    e = failed(e) || m.faults > 0 ? e : member_list_check_names(&m);
    const bool stopped = json_array_size(m.taken) > 0;
    bool good = !failed(e) && m.faults == 0 && !stopped;
    if (good && (keeps || !check) && m.there < m.row_count) {
        e = find_signer(&m, &by);
        e = failed(e) ? e : send_all(&m, &by, &counts);
    }
    e = failed(e) || !good ? e : unsigned_write(&by.unsent, &s);
    if ((good || (stopped && g->json)) && !failed(e)) {
        report(&m, &counts, check);
    }
    code = m.faults > 0 ? EXIT_USAGE : stopped || counts.refused > 0 ? EXIT_REFUSED : EXIT_DONE;
    signers_done(&by.signers);
    unsigned_done(&by.unsent);
    member_list_done(&m);
    law_done(&law);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

const struct command IMPORT_MEMBERS = {
    "import members",
    "FILE",
    1,
    1,
    "Import community members and producers from a list\n\n"
    "FILE is CSV or a workbook. Its header names arguments of the admission event,\n"
    "such as `meter,price`. Existing members are skipped. All rows are validated and\n"
    "all errors reported before anything is submitted.\n\n"
    "Party names are global. If a name belongs to another contract or to a registered\n"
    "party, nothing is submitted (exit code 1) until --same-person confirms it.",
    OPTIONS,
    "  concordat import members members.csv --contract solar.roquefort\n"
    "  concordat import members members.csv --contract solar.roquefort --same-person lea.martin\n"
    "  concordat import members members.xlsx --contract solar.keys --check\n",
    run};
