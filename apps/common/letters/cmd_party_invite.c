/* concordat party invite: a code with which a person signs up in the pages. */
#include "apps/common/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "apps/common/directory/stored_file.h"
#include "apps/common/letters/invitation.h"
#include "apps/common/letters/invitation_key.h"
#include "apps/common/people/contacts.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/progress.h"
#include "cli/common/findings_report.h"
#include "cli/common/i18n.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/key_options.h"
#include "input/csv_cell.h"

enum { KEYS_NEEDED = 2 }; /* the code's, and then the browser's beside it */

static const struct option OPTIONS[] = {
    {"as", "OFFICER",
     "signer: an officer in the profile (ville.anna) or an institution\n"
     "(ville)",
     false},
    {"lost", NULL, "revoke all of the party's existing keys and invitation codes", false},
    EXPIRES_OPTION,
    {"url", "URL", "URL of the web UI; default: the gateway of the officer's institution", false},
    {"people", "FILE", "people list with the party's address, for the letter", false},
    {"contract", "NAME", "contract of a list with member numbers", false},
    LETTER_OPTIONS,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void show(struct session *s, const struct invitation *v)
{
    const char *address = invitation_address(s, v);
    const size_t ended = v->lost ? v->had.key_count : 0;
    const size_t others = v->had.key_count - ended;
    char key[SIGN_PUBLIC_TEXT_SIZE];
    sign_public_print(v->key, key);
    if (s->given->json) {
        show_json(json_pack("{ss ss ss? ss sb sI sI so}", "party", v->party, "code", v->code,
                            "address", address, "key", key, "new", !v->known, "keys_ended",
                            (json_int_t)ended, "other_keys", (json_int_t)others, "expires",
                            show_time_json((uint64_t)v->expiry.seconds * NS_PER_S)));
        return;
    }
    printf("name     %s%s\ncode     %s\naddress  %s\n\n", v->party, v->known ? "" : " (new)",
           v->code, address != NULL ? address : "none: the profile names no gateway; see --url");
    const char *given = given_value(s->given, "expires");
    const bool has_time = given != NULL && strchr(given, ':') != NULL;
    printf("It works once, until %s. ", has_time ? given : v->expiry.last_day);
    printf("The code admits one browser, of whoever has it. To take it back:\n"
           "  concordat key revoke %s --key %s --as %s\n"
           "If the wrong person has used it already, invite again with --lost.\n",
           v->party, key, given_value(s->given, "as"));
    if (ended > 0) {
        printf("Keys that were ended: %zu.\n", ended);
    } else if (others > 0) {
        printf("Other keys that still count: %zu. --lost ends them.\n", others);
    }
}

static int invite(struct session *s, struct invitation *v)
{
    struct submit_reply *r = NULL;
    err e = invitation_ask_keys(s, v);
    if (failed(e)) {
        return complain_err(e, &s->why);
    }
    if (v->lost && !v->known) {
        return complain(EXIT_REFUSED, "--lost: your institution has no party %s; check the name",
                        v->party);
    }
    if (!v->lost && v->had.key_count + KEYS_NEEDED > PARTY_KEYS_MAX) {
        return complain(EXIT_REFUSED,
                        "%s has %zu of %d keys, and signing up needs %d more; --lost ends them all",
                        v->party, v->had.key_count, PARTY_KEYS_MAX, KEYS_NEEDED);
    }
    invitation_make_code(&s->profile, v);
    e = invitation_enter(s, v, &r);
    if (failed(e)) {
        return complain_err(e, &s->why);
    }
    if (request_code(r) == EXIT_DONE) {
        show(s, v);
    } else {
        show_reply(r, s->given->json);
    }
    return request_code(r);
}

static bool wants_letters(const struct given *g)
{
    return given_has(g, "pdf") || given_has(g, "html");
}

/* Before any code exists, so that a wrong path wastes none. The caller frees l->output. */
static err open_letters(struct session *s, const char *list, const char *codes,
                        struct invitation_letters *l)
{
    const struct given *g = s->given;
    const struct output_paths paths = {
        .pdf = given_value(g, "pdf"), .html = given_value(g, "html"), .inputs = {list, codes}};
    l->json = g->json;
    l->from = given_all(g, "from");
    if (!reader_language(given_value(g, "lang"), &l->language)) {
        return err_fail(&s->why, ERR_INVALID, "--lang is en, fr, nl or de");
    }
    TRY(output_open(&paths, &l->output, &s->why));
    l->letterhead = output_load_letterhead(l->output, g, list);
    return err_ok();
}

static err write_letter(struct session *s, struct invitation_letters *l, const struct invitation *v)
{
    const char *institution = v->officer + strlen("ledger.");
    const struct invitation_code code = {v->party, v->code, invitation_address(s, v), NULL,
                                         v->expiry.last_day};
    l->sender = arena_text(&s->arena, bytes_of(institution, strcspn(institution, ".")));
    return wants_letters(s->given) ? invitation_write(l, &code) : err_ok();
}

static err finish_letters(const struct invitation_letters *l)
{
    TRY(output_finish(l->output));
    if (!l->json) {
        output_print(l->output);
    }
    return err_ok();
}

static int invite_with_letter(struct session *s, struct invitation *v)
{
    const char *list = given_value(s->given, "people");
    struct findings findings = {0};
    struct people people = {0};
    struct invitation_letters letters = {.people = &people};
    if (list != NULL) {
        stored_file_read_people(list, given_value(s->given, "contract"), &people, &findings);
        contacts_check(&people, &findings);
    }
    int code = findings_report(&findings) ? EXIT_DONE : EXIT_USAGE;
    if (code == EXIT_DONE && list != NULL && people_find(&people, v->party) == NULL) {
        code = complain(EXIT_USAGE, "%s has no row for %s; check the name", list, v->party);
    }
    err e = open_letters(s, list, NULL, &letters);
    if (code == EXIT_DONE && !failed(e)) {
        code = invite(s, v);
    }
    if (code == EXIT_DONE && !failed(e)) {
        e = write_letter(s, &letters, v);
        e = failed(e) ? e : finish_letters(&letters);
    }
    output_free(letters.output);
    people_done(&people);
    return failed(e) ? complain_err(e, &s->why) : code;
}

/* On failure the session is not open. */
static int open_as_officer(const struct given *g, struct session *s, struct key_expiry *expiry)
{
    const char *url = given_value(g, "url");
    if (given_value(g, "as") == NULL) {
        return complain(EXIT_USAGE, "%s needs --as OFFICER", g->command->name);
    }
    if (url != NULL && strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) {
        return complain(EXIT_USAGE, "--url %s: it begins with https://", url);
    }
    const int code = session_open(g, s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = invitation_read_expiry(s, expiry);
    if (err_is(e, ERR_DENIED) && given_has(g, "lost")) {
        report_error("no key was revoked; `concordat key revoke` works on every ledger");
    }
    return failed(e) ? session_fail(s, e) : EXIT_DONE;
}

static int run(const struct given *g)
{
    struct invitation v = {.party = g->arguments[0], .lost = given_has(g, "lost")};
    struct session s;
    if (!name_party_valid(bytes_text(v.party)) || name_party_reserved(bytes_text(v.party))) {
        return complain(EXIT_USAGE, "'%s' is no name of a person or an office, as lea.martin is",
                        v.party);
    }
    int code = open_as_officer(g, &s, &v.expiry);
    if (code != EXIT_DONE) {
        return code;
    }
    v.officer = govern_party(&s.profile, given_value(g, "as"));
    code = invite_with_letter(&s, &v);
    mem_wipe(v.code, sizeof v.code);
    return session_close(&s, code);
}

const struct command PARTY_INVITE = {
    "party invite",
    "PARTY",
    1,
    1,
    "Create an invitation code for the web UI\n\n"
    "A new party is registered with the officer's institution; an existing party gets\n"
    "an additional key. The code represents that key, which is revoked once a browser\n"
    "signs up with it. It is printed once and not stored.\n\n"
    "The ledger ensures that the code works once, reads nothing, and expires: as --expires\n"
    "says, or else after the profile's `invitation_days`, or after 30 days.\n\n"
    "Warning: an unused code is equivalent to a password. Deliver it in person or by\n"
    "letter: --pdf writes one with a QR code.",
    OPTIONS,
    "  concordat party invite lea.martin --as ville.anna --expires 30d\n"
    "  concordat party invite lea.martin --as ville.anna --pdf lea.pdf --lang fr\n"
    "  concordat party invite lea.martin --as ville.anna --lost\n",
    run};

/* ---- a list ---- */

/* Of a file that an earlier release began with codes that never expire. */
static const char CODES_HEADER[] = "\xef\xbb\xbf"
                                   "party,name,code,address\r\n";
static const char EXPIRING_HEADER[] = "\xef\xbb\xbf"
                                      "party,name,code,address,expires\r\n";

static const struct option LIST_OPTIONS[] = {
    {"as", "OFFICER", "signer: an officer or institution in the profile", false},
    {"contract", "NAME", "contract of a list with member numbers", false},
    {"out", "FILE", "append the codes to this CSV file, created with mode 0600", false},
    {"dry-run", NULL, "count the invitations without creating them", false},
    EXPIRES_OPTION,
    {"url", "URL", "URL of the web UI; default: the gateway of the officer's institution", false},
    LETTER_OPTIONS,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct mailing {
    struct session session;
    const char *officer;
    struct invitation_letters letters;
    struct key_expiry expiry;
    bool has_expiry_column;
    int fd; /* -1 with --dry-run */
    size_t invited, skipped, rejected;
};

static err append(struct mailing *m, struct bytes text)
{
    if (write(m->fd, text.data, text.size) != (ssize_t)text.size || fsync(m->fd) != 0) {
        return err_fail(&m->session.why, ERR_IO, "cannot write to --out: %s", strerror(errno));
    }
    return err_ok();
}

static err open_codes(struct mailing *m, const char *path)
{
    char start[sizeof EXPIRING_HEADER] = "";
    m->fd = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (m->fd < 0) {
        return err_fail(&m->session.why, ERR_IO, "%s: %s", path, strerror(errno));
    }
    if (pread(m->fd, start, sizeof start - 1, 0) == 0) {
        m->has_expiry_column = true;
        return append(m, bytes_text(EXPIRING_HEADER));
    }
    m->has_expiry_column = strcmp(start, EXPIRING_HEADER) == 0;
    return m->has_expiry_column || bytes_has_prefix(bytes_text(start), bytes_text(CODES_HEADER))
               ? err_ok()
               : err_fail(&m->session.why, ERR_INVALID,
                          "%s has other content; choose another --out", path);
}

static err save_code(struct mailing *m, const struct invitation *v, const char *name)
{
    struct arena *a = &m->session.arena;
    const char *address = invitation_address(&m->session, v);
    struct buf line;
    buf_init_in(&line, a, ARGS_BYTES_MAX);
    buf_printf(&line, "%s,", v->party);
    csv_put_text(a, name, &line);
    buf_printf(&line, ",%s,", v->code);
    csv_put_text(a, address == NULL ? "" : address, &line);
    if (m->has_expiry_column) {
        buf_printf(&line, ",%s", v->expiry.last_day);
    }
    buf_put_text(&line, "\r\n");
    return append(m, buf_bytes(&line));
}

static err invite_person(struct mailing *m, const struct person *p)
{
    struct session *s = &m->session;
    struct invitation v = {
        .party = p->cells[PEOPLE_PARTY], .officer = m->officer, .expiry = m->expiry};
    struct submit_reply *r = NULL;
    if (p->is_role) {
        report_note("%s:%llu: skipped, a role and not a member: %s", p->at.file,
                    (unsigned long long)p->at.line, v.party);
        return err_ok();
    }
    arena_reset(&s->arena);
    TRY(invitation_ask_keys(s, &v));
    if (v.known) {
        report_note("%s:%llu: skipped, already registered: %s", p->at.file,
                    (unsigned long long)p->at.line, v.party);
    }
    if (v.known || m->fd < 0) {
        ++*(v.known ? &m->skipped : &m->invited);
        return err_ok();
    }
    invitation_make_code(&s->profile, &v);
    err e = invitation_enter(s, &v, &r);
    if (!failed(e) && request_code(r) == EXIT_DONE) {
        m->invited++;
        e = save_code(m, &v, p->cells[PEOPLE_NAME]);
    } else if (!failed(e)) {
        m->rejected++;
        complain(EXIT_REFUSED, "%s:%llu: %s: %s", p->at.file, (unsigned long long)p->at.line,
                 v.party, r->outcome_count == 0 ? "" : arena_text(&s->arena, r->outcomes[0].text));
    }
    if (failed(e)) {
        e = err_wrapf(&s->why, e, "%s got no code; use `party invite` for this person", v.party);
    } else if (request_code(r) == EXIT_DONE) {
        e = write_letter(s, &m->letters, &v);
    }
    mem_wipe(v.code, sizeof v.code);
    return e;
}

static int invite_all(const struct given *g, const struct people *people)
{
    struct mailing m = {.letters = {.people = people}, .fd = -1};
    const bool check = given_has(g, "dry-run");
    const int code = open_as_officer(g, &m.session, &m.expiry);
    if (code != EXIT_DONE) {
        return code;
    }
    m.officer = govern_party(&m.session.profile, given_value(g, "as"));
    err e = check ? err_ok() : open_codes(&m, given_value(g, "out"));
    e = failed(e) ? e
                  : open_letters(&m.session, g->arguments[0], given_value(g, "out"), &m.letters);
    struct progress progress;
    size_t done = 0;
    progress_begin(&progress, "people", people->count, g->json);
    for (; done < people->count && !failed(e); done++) {
        progress_show(&progress, done, "");
        e = invite_person(&m, &people->list[done]); /* one at a time: each code is saved at once */
    }
    progress_end(&progress, done, "");
    e = failed(e) ? e : finish_letters(&m.letters);
    output_free(m.letters.output);
    if (failed(e) && m.invited > 0 && wants_letters(g) && !check) {
        report_error("the letters are incomplete; `letter write invitation %s` writes them again",
                     given_value(g, "out"));
    }
    if (m.fd >= 0) {
        (void)close(m.fd);
    }
    if (failed(e)) {
        return session_fail(&m.session, e);
    }
    if (g->json) {
        show_json_line(json_pack("{sI sI sI}", "invited", (json_int_t)m.invited, "skipped",
                                 (json_int_t)m.skipped, "rejected", (json_int_t)m.rejected));
    } else {
        printf("%zu %s, %zu rejected, %zu already registered\n", m.invited,
               check ? "to invite" : "invited", m.rejected, m.skipped);
    }
    return session_close(&m.session, m.rejected > 0 ? EXIT_REFUSED : EXIT_DONE);
}

static int run_list(const struct given *g)
{
    struct findings findings = {0};
    struct people people;
    if (!given_has(g, "out") && !given_has(g, "dry-run")) {
        return complain(EXIT_USAGE,
                        "party invite-all needs --out FILE for the codes, or --dry-run");
    }
    stored_file_read_people(g->arguments[0], given_value(g, "contract"), &people, &findings);
    for (size_t i = 0; i < people.count; i++) {
        const struct bytes party = bytes_text(people.list[i].cells[PEOPLE_PARTY]);
        if (!name_party_valid(party) || name_party_reserved(party)) {
            find_fault(&findings, &people.list[i].at, party,
                       "expected a party name such as lea.martin");
        }
    }
    if (wants_letters(g)) {
        contacts_check(&people, &findings);
    }
    const int code = findings_report(&findings) ? invite_all(g, &people) : EXIT_USAGE;
    people_done(&people);
    return code;
}

const struct command PARTY_INVITE_ALL = {
    "party invite-all",
    "FILE",
    1,
    1,
    "Create invitation codes for a list of people\n\n"
    "FILE is a member list, or any list with a column `party`. Each person is invited\n"
    "as by `party invite`. Registered parties are skipped, so the command can be\n"
    "repeated. --pdf writes a letter with a QR code for each new code. Unused codes\n"
    "are passwords: delete the files after delivering them.",
    LIST_OPTIONS,
    "  concordat party invite-all members.csv --contract solar.roq \\\n"
    "      --as ville.anna --expires 30d --out codes.csv --pdf letters.pdf\n",
    run_list};
