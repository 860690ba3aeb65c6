#include "apps/ballot/election/roles.h"

#include <stdlib.h>
#include <unistd.h>

#include "apps/ballot/election/voters.h"
#include "apps/ballot/format/code.h"
#include "apps/common/letters/invitation.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/i18n.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "rules/tools/contract_zone.h"

enum { LARGE_ELECTION = 500000 }; /* voters times options: over 300 MB on each node */
enum { DAY_S = 86400, HOUR_S = 3600, MINUTE_S = 60 };

struct registrar {
    struct election *e;
    struct people people;
    struct invitation_letters letters;
    const char *url;
    json_t *codes; /* by voter */
};

static bool is_draft(const struct election *e)
{
    return strcmp(row_string(e->row, "status"), "draft") == 0;
}

static const char *voter_at(const struct registrar *r, size_t index)
{
    const struct person *p = &r->people.list[index];
    return ballot_is_voter(p) ? p->cells[PEOPLE_PARTY] : NULL;
}

/* The roll cannot be changed later, so every doubt refuses it. */
static err read_voters(struct registrar *r)
{
    struct election *e = r->e;
    struct findings findings = {0};
    const int64_t opens_s =
        zone_local(contract_zone(e->law.programs[0]), election_time(e->row, "opens"));
    ballot_voters_read(e->settings->file, e->contract, (int32_t)(opens_s / DAY_S), &r->people,
                       &findings);
    if (!findings_report(&findings)) {
        return err_fail(
            e->why, ERR_INVALID,
            "nothing was recorded; a roll has a member number, name and address per row");
    }
    return err_ok();
}

/* ---- codes ---- */

static err make_codes(struct registrar *r, const char *path)
{
    struct election *e = r->e;
    if (!is_draft(e) || row_integer(e->row, "voters") > 0) {
        return err_fail(e->why, ERR_DENIED, "%s already has a roll; give its --codes file", e->id);
    }
    json_t *codes = election_own(e, json_object());
    for (size_t i = 0; i < r->people.count; i++) {
        char code[] = BALLOT_CODE_PATTERN;
        if (voter_at(r, i) != NULL) {
            ballot_code_fill(code);
            json_set_text(codes, voter_at(r, i), code);
        }
    }
    const int64_t voters = (int64_t)json_object_size(codes);
    if (voters < row_integer(e->row, "min_turnout") || voters > ELECTION_VOTERS_MAX) {
        return err_fail(e->why, ERR_INVALID, "%s needs %lld to %d voters, but the list has %lld",
                        e->id, (long long)row_integer(e->row, "min_turnout"), ELECTION_VOTERS_MAX,
                        (long long)voters);
    }
    if (voters * row_integer(e->row, "options") > LARGE_ELECTION) {
        report_note("voters times options exceeds 500,000, so ballots may take "
                    "over 300 MB on each node; consider one election per district");
    }
    json_t *file = json_pack("{ss sO}", "uuid", row_string(e->row, "uuid"), "codes", codes);
    return keyfile_write_secret(path, bytes_text(election_dump(e, election_own(e, file))), e->why);
}

static err load_codes(struct registrar *r, const char *path)
{
    struct election *e = r->e;
    struct buf text;
    size_t voters = 0;
    bool complete = true;
    buf_init(&text, ELECTION_TEXT_MAX);
    const err result = keyfile_read_secret(path, &text, e->why);
    const json_t *file = election_own(e, json_loadb((const char *)text.data, text.size, 0, NULL));
    keyfile_wipe(&text);
    TRY(result);
    r->codes = json_object_get(file, "codes");
    for (size_t i = 0; i < r->people.count; i++) {
        if (voter_at(r, i) != NULL) {
            voters++;
            complete &= strlen(row_string(r->codes, voter_at(r, i))) == strlen(BALLOT_CODE_PATTERN);
        }
    }
    if (!complete || voters != json_object_size(r->codes) ||
        strcmp(row_string(file, "uuid"), row_string(e->row, "uuid")) != 0) {
        return err_fail(e->why, ERR_INVALID, "%s was made for another election or other voters",
                        path);
    }
    return err_ok();
}

static int by_text(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Sorted, because the order of the list would link credentials to voters. */
static json_t *derive_credentials(struct registrar *r)
{
    struct election *e = r->e;
    char(*all)[GROUP_POINT_DIGITS + 1] = arena_new(&e->arena, r->people.count, sizeof *all);
    size_t count = 0;
    for (size_t i = 0; i < r->people.count; i++) {
        if (voter_at(r, i) != NULL) {
            ballot_code_credential(row_string(e->row, "uuid"), row_string(r->codes, voter_at(r, i)),
                                   all[count++]);
        }
    }
    qsort(all, count, sizeof *all, by_text);
    json_t *sorted = election_own(e, json_array());
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(sorted, json_string(all[i]));
    }
    return sorted;
}

/* A failed run can leave a second file of codes, whose letters would be useless. */
static err check_recorded(struct election *e, const json_t *credentials)
{
    json_t *rows = NULL;
    TRY(election_rows(e, "roll", json_pack("[O]", json_array_get(credentials, 0)), &rows));
    return row_integer(e->row, "voters") == 0 || json_array_size(rows) == 1
               ? err_ok()
               : err_fail(e->why, ERR_INVALID, "the roll of %s was made from other codes than %s",
                          e->id, e->settings->codes);
}

/* ---- letters ---- */

static const char *local_time(struct election *e, const struct locale *locale, const char *field)
{
    const int64_t s = zone_local(contract_zone(e->law.programs[0]), election_time(e->row, field));
    return arena_printf(locale->arena, "%s, %02d:%02d", locale_day(locale, (int32_t)(s / DAY_S)),
                        (int)(s % DAY_S / HOUR_S), (int)(s % HOUR_S / MINUTE_S));
}

static void compose(const struct registrar *r, struct document *d, const char *code)
{
    struct election *e = r->e;
    const char *site = arena_printf(d->locale.arena, "%s/#/vote", r->url);
    document_title(d, row_string(e->row, "title"));
    document_text(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_GREETING, d->recipient.name));
    document_text(d, STYLE_NORMAL,
                  PHRASE_WITH(d, PHRASE_BALLOT_HOURS, local_time(e, &d->locale, "opens"),
                              local_time(e, &d->locale, "closes")));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_BALLOT_SCAN));
    document_panel(d, arena_printf(d->locale.arena, "%s/%s/%s/%s", site, e->contract, e->id, code),
                   NULL);
    DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_WEBSITE), site);
    DOCUMENT_ROW(d, STYLE_CODE, document_phrase(d, PHRASE_CODE), code);
    document_text(d, STYLE_NOTICE, document_phrase(d, PHRASE_BALLOT_SECRET));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_BALLOT_CHECK));
    document_text(d, STYLE_NORMAL, document_phrase(d, PHRASE_REGARDS));
    document_text(d, STYLE_NORMAL, d->sender.name);
}

/* --to takes a member number as well as a party. */
static const char *find_voter(struct registrar *r, const char *name)
{
    const char *numbered =
        arena_printf(&r->e->arena, "%s.m%s", r->e->contract, name + strspn(name, "0"));
    return json_object_get(r->codes, numbered) != NULL ? numbered : name;
}

static err write_letter(struct registrar *r, const char *voter)
{
    SCOPED(arena) a = arena_empty(ELECTION_TEXT_MAX);
    struct document d;
    if (json_object_get(r->codes, voter) == NULL) {
        return err_fail(r->e->why, ERR_INVALID, "--to %s: the list has no such voter", voter);
    }
    invitation_begin(&r->letters, &(struct invitation_code){.party = voter}, &a, &d);
    compose(r, &d, row_string(r->codes, voter));
    const err result = output_add(r->letters.output, &d, output_stem(&a, voter));
    return result;
}

static err write_letters(struct registrar *r)
{
    const struct election_options *settings = r->e->settings;
    for (size_t i = 0; settings->to.items[i] != NULL; i++) {
        TRY(write_letter(r, find_voter(r, settings->to.items[i])));
    }
    for (size_t i = 0; i < r->people.count && settings->to.count == 0; i++) {
        if (voter_at(r, i) != NULL) {
            TRY(write_letter(r, voter_at(r, i)));
        }
    }
    TRY(output_finish(r->letters.output));
    if (!settings->json) {
        output_print(r->letters.output);
    }
    return err_ok();
}

static err print_letters(struct registrar *r)
{
    struct election *e = r->e;
    const struct election_options *settings = e->settings;
    const struct output_paths paths = {
        .pdf = settings->pdf, .html = settings->html, .inputs = {settings->file, settings->codes}};
    const char *url = settings->url;
    if (paths.pdf == NULL && paths.html == NULL) {
        report_warning("no letters were written; repeat the command with --pdf and --url");
        return err_ok();
    }
    if (url == NULL || (strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0)) {
        return err_fail(e->why, ERR_INVALID, "letters need --url, as in https://vote.example.org");
    }
    r->url = arena_text(&e->arena, bytes_of(url, strlen(url) - (url[strlen(url) - 1] == '/')));
    if (!reader_language(settings->lang, &r->letters.language)) {
        return err_fail(e->why, ERR_INVALID, "--lang is en, fr, nl or de");
    }
    r->letters.sender = e->signers.list[0].party;
    TRY(output_open(&paths, &r->letters.output, e->why));
    r->letters.letterhead = output_load_letterhead(r->letters.output, e->s->given, settings->file);
    return write_letters(r);
}

static err enrol(struct registrar *r)
{
    struct election *e = r->e;
    const char *path = e->settings->codes;
    if (path == NULL) {
        return err_fail(e->why, ERR_INVALID, "give --codes FILE, which keeps the secret codes");
    }
    TRY(election_sign_in(e, "registrar"));
    TRY(election_load_row(e));
    TRY(read_voters(r));
    if (access(path, F_OK) != 0) {
        TRY(make_codes(r, path));
    }
    TRY(load_codes(r, path));
    const json_t *credentials = derive_credentials(r);
    TRY(check_recorded(e, credentials));
    TRY(print_letters(r));
    if (!is_draft(e)) {
        return err_ok();
    }
    TRY(election_submit_list(e, "enrol", "credentials", credentials));
    return election_submit(e, "freeze",
                           json_pack("{sI}", "total", (json_int_t)json_array_size(credentials)));
}

err registrar_enrol(struct election *e)
{
    struct registrar r = {.e = e, .letters.from = e->settings->from};
    r.letters.people = &r.people;
    const err result = enrol(&r);
    output_free(r.letters.output);
    people_done(&r.people);
    return result;
}
