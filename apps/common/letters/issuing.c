#include "apps/common/letters/issuing.h"

#include <signal.h>
#include <stdio.h>
#include <time.h>

#include "apps/common/letters/details.h"
#include "apps/common/letters/stored_letterhead.h"
#include "apps/common/people/contacts.h"
#include "apps/formats/document/mail.h"
#include "base/require.h"
#include "cli/common/findings_report.h"
#include "cli/common/option_values.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"
#include "input/plain_text.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

enum { BYTES_MAX = 1 << 30 };

static struct session *session_of(const struct issuing *run)
{
    return run->request.law->session;
}

/* ---- Ctrl-C ---- */

/* Once documents are issued, it stops the run at the next one, so that the run can say which. */
static volatile sig_atomic_t interrupted;

static void on_interrupt(int number)
{
    interrupted = 1;
}

/* A second one ends the process at once. */
static void defer_interrupt(struct issuing *run)
{
    const struct sigaction deferring = {.sa_handler = on_interrupt,
                                        .sa_flags = (int)(SA_RESETHAND | SA_RESTART)};
    struct sigaction before;
    if (!run->defers_interrupt && sigaction(SIGINT, NULL, &before) == 0 &&
        before.sa_handler == SIG_DFL && !interrupted) {
        run->defers_interrupt = sigaction(SIGINT, &deferring, NULL) == 0;
    }
}

static void resume_interrupt(struct issuing *run)
{
    if (run->defers_interrupt) {
        (void)signal(SIGINT, SIG_DFL);
        run->defers_interrupt = false;
    }
    if (interrupted) {
        (void)fflush(NULL);
        (void)raise(SIGINT);
    }
}

/* ---- the run ---- */

/* Not the list of a predecessor who has been superseded. */
static bool uses_stored_list(struct issuing *run)
{
    char path[PATH_MAX];
    return (folder_find(&run->folder, arena_printf(&run->arena, "%s.csv", run->issuer), path) ||
            folder_find(&run->folder, arena_printf(&run->arena, "%s.csv", run->list.owner),
                        path)) &&
           strcmp(path, run->list.path) == 0;
}

static err open_archive(struct issuing *run)
{
    const struct issuing_request *r = &run->request;
    const struct civil_time now = {.seconds = time(NULL)};
    struct archive_request request = {.law = r->law,
                                      .folder = &run->folder,
                                      .issuer = run->issuer,
                                      .registered = run->list.registered,
                                      .local = r->local,
                                      .originals = r->originals};
    if (civil_time_day(now, contract_zone(law_today(r->law)), &run->today) != NUM_OK) {
        return err_fail(&session_of(run)->why, ERR_INVALID, "this machine's clock is out of range");
    }
    TRY(archive_begin(&request, &run->archive));
    const bool as_issuer = run->archive.as_issuer;
    /* A recipient's first download issues her document, or it could still change. */
    run->archive.request.issuing = r->writes && !r->originals && run->list.found &&
                                   (as_issuer || (run->folder.in_job && uses_stored_list(run)));
    if (r->reissue && !(as_issuer && run->archive.request.issuing)) {
        return err_fail(&session_of(run)->why, ERR_INVALID,
                        "--reissue needs the profile of %s, its people list, and an output such as "
                        "--out DIR",
                        run->issuer);
    }
    if (as_issuer && r->writes) {
        issuer_list_warn(&run->list, r->law);
    }
    return err_ok();
}

/* NULL unless the command line selects exactly one recipient. */
static const char *only_addressee(struct issuing *run)
{
    const char *option = run->request.selector + strlen("--");
    const struct option_values selected = given_all(session_of(run)->given, option);
    return selected.count == 1 ? selected.items[0] : NULL;
}

static int load_list(struct issuing *run)
{
    const struct issuing_request *r = &run->request;
    struct findings findings = {0};
    if (run->issuer[0] != '\0') {
        /* A recipient's job seals nothing, and may write only to the archive. */
        const bool is_download = run->folder.in_job && !r->unsigned_seals;
        const struct issuer_list_request request = {.law = r->law,
                                                    .folder = &run->folder,
                                                    .issuer = run->issuer,
                                                    .only = r->only,
                                                    .addressee = only_addressee(run),
                                                    .dry_run = !r->writes || is_download};
        const int code = issuer_list_load(&request, &run->list);
        if (code != EXIT_DONE) {
            return code;
        }
    }
    contacts_check(&run->list.people, &findings);
    return findings_report(&findings) ? EXIT_DONE : EXIT_USAGE;
}

/* A recipient who downloads her document cannot fix a logo, so only the issuer is warned. */
static void load_letterhead(struct issuing *run)
{
    char own[PATH_MAX];
    const char *name = arena_printf(&run->arena, "%s" LETTERHEAD_SUFFIX, run->issuer);
    run->letterhead =
        letterhead_load(session_of(run)->given, folder_find(&run->folder, name, own) ? own : NULL,
                        !run->archive.as_issuer, &run->arena);
}

int issuing_open(const struct issuing_request *request, struct issuing *ret)
{
    struct session *s = request->law->session;
    *ret = (struct issuing){.request = *request, .letterhead = &LETTERHEAD_PLAIN};
    arena_init(&ret->arena, BYTES_MAX);
    arena_init(&ret->pdf_arena, BYTES_MAX);
    buf_init(&ret->pdf, BYTES_MAX);
    ret->issuer = arena_text(
        &ret->arena, rules_party_in_role(law_today(request->law), bytes_text(request->role)));
    err e = folder_open(request->directory, s, request->law->name, &ret->folder);
    const int code = failed(e) ? complain_err(e, &s->why) : load_list(ret);
    if (code != EXIT_DONE) {
        return code;
    }
    e = open_archive(ret);
    if (!failed(e) && request->writes) {
        load_letterhead(ret);
    }
    return failed(e) ? complain_err(e, &s->why) : EXIT_DONE;
}

static void print_notices(struct issuing *run)
{
    static const char *const TEXTS[ISSUING_NOTICES] = {
        [ISSUING_OUTDATED] =
            "issued earlier with other details, which are kept; to correct a "
            "mistake, add --reissue and select the recipient with --member or --to",
        [ISSUING_HELD] = "no direct debit is announced, because the bank returned or rejected "
                         "one and the account is on hold",
        [ISSUING_LAPSED] = "no direct debit is announced, because the mandate has lapsed after 36 "
                           "months without use; ask for a new one",
        [ISSUING_REPLACED] = "issued in a new version, in place of one that is lost or void",
        [ISSUING_REISSUED] = "issued in a new version; the earlier one stays in the archive",
        [ISSUING_INCOMPLETE] =
            "incomplete, and therefore not archived; add the missing details and "
            "try again",
        [ISSUING_UNCONFIRMED] = "not issued, because the issuer's changed account is waiting or "
                                "disputed; see `concordat directory list-waiting`",
        [ISSUING_FOREIGN] = "not taken from the archive, which only the issuer and the recipient "
                            "may use",
    };
    for (size_t i = 0; i < ISSUING_NOTICES; i++) {
        if (run->notices[i].count == 0) {
            continue;
        }
        const char *names = name_list_text(&run->notices[i], &run->arena);
        if (i == ISSUING_UNCONFIRMED && run->archive.as_issuer) {
            report_error("%s: %s", names, TEXTS[i]);
        } else if (i == ISSUING_REISSUED || i == ISSUING_REPLACED || i == ISSUING_HELD ||
                   i == ISSUING_FOREIGN) {
            report_note("%s: %s", names, TEXTS[i]);
        } else {
            report_warning("%s: %s", names, TEXTS[i]);
        }
    }
}

err issuing_finish(struct issuing *run)
{
    struct unsigned_requests unsent = {.count = 0};
    const bool deferred = run->request.unsigned_seals;
    err e = err_ok();
    run->finished = true;
    if (run->request.writes) {
        print_notices(run);
        if (run->request.reissue &&
            run->notices[ISSUING_REISSUED].count + run->notices[ISSUING_REPLACED].count == 0) {
            report_note("nothing was reissued: the list has no other, complete details");
        }
        e = archive_seal(&run->archive, deferred ? &unsent : NULL);
    }
    /* Only a registered list has seals, so a job returns no file of requests for another. */
    if (!failed(e) && deferred && (run->archive.request.registered || !run->folder.in_job)) {
        e = unsigned_write(&unsent, session_of(run));
    }
    unsigned_done(&unsent);
    return e;
}

void issuing_done(struct issuing *run)
{
    /* The next run only reprints these, and would not say that they are new. */
    if (!run->finished && run->issued > 0 && run->archive.as_issuer) {
        print_notices(run);
        report_note(
            "documents issued before the failure: %zu; the next run reprints them and issues "
            "the rest",
            run->issued);
    }
    dues_free(run->dues);
    archive_done(&run->archive);
    issuer_list_done(&run->list);
    folder_close(&run->folder);
    buf_done(&run->pdf);
    arena_done(&run->pdf_arena);
    arena_done(&run->arena);
    resume_interrupt(run);
}

/* ---- one document ---- */

static void note(struct issuing *run, enum issuing_notice notice, const struct issuing_plan *plan)
{
    if (run->archive.as_issuer || notice == ISSUING_FOREIGN) {
        name_list_add(&run->notices[notice], plain_text(&run->arena, plan->id.number), &run->arena);
    }
}

/* The right to read a document's row is not enough: the row has no address. */
bool issuing_is_own(const struct issuing *run, const char *recipient)
{
    const char *reader = session_of(run)->profile.party;
    return run->archive.as_issuer || (reader != NULL && strcmp(reader, recipient) == 0);
}

static bool is_lost(const struct issuing_plan *plan)
{
    return plan->entry.state != ARCHIVE_NEW && plan->entry.state != ARCHIVE_FOUND;
}

err issuing_find(struct issuing *run, const struct archive_id *id, struct issuing_plan *ret)
{
    struct errtext *why = &session_of(run)->why;
    *ret = (struct issuing_plan){
        .id = *id, .details = {json_object(), json_object()}, .language = run->request.language};
    if (!issuing_is_own(run, id->who)) {
        note(run, ISSUING_FOREIGN, ret);
        return err_ok();
    }
    TRY(archive_find(&run->archive, id, &ret->entry));
    ret->archived = (struct issuing_details){json_object_get(ret->entry.details, "listed"),
                                             json_object_get(ret->entry.details, "state")};
    if (!is_lost(ret) || run->request.reissue) {
        return err_ok();
    }
    const struct errtext cause = *why;
    if (!run->archive.as_issuer) {
        report_warning("%s: the original is not available here; ask %s for it",
                       plain_text(&run->arena, id->number), run->issuer);
    } else if (run->request.writes && ret->entry.state == ARCHIVE_FOREIGN) {
        /* --reissue would mark her first document as a replacement. */
        return err_fail(why, ERR_CONFLICT, "%s", cause.text);
    } else if (run->request.writes) {
        return err_fail(why, ERR_CONFLICT,
                        "%s. To replace it by a marked version, add --reissue %s %s", cause.text,
                        run->request.selector, id->who);
    } else {
        report_warning("%s", cause.text);
    }
    return err_ok();
}

struct dues *issuing_dues(struct issuing *run, int32_t today)
{
    if (run->dues == NULL && dues_supports(run->request.law)) {
        run->dues = dues_new(&(struct dues_request){.archive = &run->archive,
                                                    .list = &run->list,
                                                    .directory = run->request.directory,
                                                    .only = run->request.only,
                                                    .today = today});
    }
    return run->dues;
}

err issuing_check_mandate(struct issuing *run, struct issuing_plan *plan, int32_t debit_day,
                          struct contact *recipient)
{
    struct dues_means means;
    if (recipient->mandate == NULL || recipient->mandate[0] == '\0' ||
        !issuing_is_own(run, plan->id.who) || issuing_dues(run, run->today) == NULL) {
        return err_ok();
    }
    TRY(dues_means_of_debt(run->dues, plan->id.who, debit_day > run->today ? debit_day : run->today,
                           &means));
    if (means.method == PAYMENT_TRANSFER) {
        plan->held = means.reason == PAYMENT_RETURNED;
        plan->lapsed = means.reason == PAYMENT_LAPSED;
        recipient->mandate = "";
    }
    return err_ok();
}

static void replace(json_t **object, json_t *by)
{
    json_decref(*object);
    *object = json_incref(by);
}

/* A mandate that was held or has lapsed since then is no mistake in the document. */
static bool has_other_details(const struct issuing_plan *plan)
{
    json_auto_t *issued = json_deep_copy(plan->archived.listed);
    for (void *at = json_object_iter(issued); at != NULL; at = json_object_iter_next(issued, at)) {
        json_t *contact = json_object_iter_value(at);
        const char *party = json_get_text_or_null(contact, "party");
        if ((plan->held || plan->lapsed) && party != NULL && strcmp(party, plan->id.who) == 0) {
            json_object_del(contact, "mandate");
        }
    }
    return !json_equal(plan->details.listed, issued);
}

/* Returns whether the archived version is the one to print. */
static bool keep_archived(struct issuing *run, struct issuing_plan *plan, bool may_issue)
{
    const struct details archived = {plan->entry.details, true};
    if (!run->request.translate || run->request.originals) {
        details_language(archived, &plan->language);
    }
    if (plan->follows_state && !run->request.originals &&
        !json_equal(plan->details.state, plan->archived.state)) {
        return false;
    }
    replace(&plan->details.state, plan->archived.state);
    const bool differs = plan->complete && has_other_details(plan);
    if (differs && may_issue && run->request.reissue) {
        return false;
    }
    plan->outdated = differs && !run->request.originals;
    replace(&plan->details.listed, plan->archived.listed);
    details_day(archived, "replaced_on", &plan->replaced_on);
    return true;
}

bool issuing_is_unconfirmed(const struct issuing *run, const char *party)
{
    return run->list.found && issuer_list_account(&run->list, party).state != ACCOUNT_PAYABLE;
}

err issuing_decide(struct issuing *run, struct issuing_plan *plan)
{
    const struct issuer_list *list = &run->list;
    const bool unconfirmed = plan->payee != NULL && issuing_is_unconfirmed(run, plan->payee);
    const bool may_issue = run->archive.request.issuing && issuing_is_own(run, plan->id.who) &&
                           plan->complete && !plan->premature && !unconfirmed &&
                           (!is_lost(plan) || run->request.reissue);
    if (plan->entry.state == ARCHIVE_FOUND && keep_archived(run, plan, may_issue)) {
        plan->action = ISSUING_REPRINT;
        if (plan->outdated) {
            note(run, unconfirmed && run->request.reissue ? ISSUING_UNCONFIRMED : ISSUING_OUTDATED,
                 plan);
        }
        return err_ok();
    }
    if (may_issue) {
        TRY(archive_check_writable(&run->archive));
    }
    plan->replaced_on = may_issue && plan->entry.revision > 0 ? run->today : 0;
    if (may_issue && archive_lock(&run->archive)) {
        plan->action = ISSUING_ISSUE;
        defer_interrupt(run);
        return err_ok();
    }
    /* Without her row, nothing tells whether she pays by direct debit. */
    plan->no_payment =
        !list->found || unconfirmed || is_lost(plan) ||
        (!run->archive.as_issuer && people_find(&list->people, plan->id.who) == NULL);
    if (unconfirmed || (list->found && !plan->complete)) {
        note(run, unconfirmed ? ISSUING_UNCONFIRMED : ISSUING_INCOMPLETE, plan);
    }
    return err_ok();
}

static err render(struct issuing *run, const struct issuing_plan *plan, const struct document *d,
                  struct rendered *ret)
{
    if (plan->rendered != NULL) {
        *ret = *plan->rendered;
        return err_ok();
    }
    arena_reset(&run->pdf_arena);
    return render_here((struct render_task){d, 1}, &run->pdf_arena, ret, &session_of(run)->why);
}

/* The mail service sends this, so that its message says what the document says. */
static json_t *mail_of(const struct document *d)
{
    json_t *payment = d->first_cents == 0
                          ? NULL
                          : json_pack("{sI sb}", "cents", (json_int_t)d->first_cents, "transfer",
                                      d->first_by_transfer);
    return json_pack("{ss ss ss sb so*}", "subject", d->title, "text", mail_text(d, d->title),
                     "language", d->language, "plain", d->letterhead != d->issuers_letterhead,
                     "payment", payment);
}

static err issue(struct issuing *run, struct issuing_plan *plan, struct document *d)
{
    const bool lost = is_lost(plan);
    struct rendered pdf;
    require(!d->no_payment);
    TRY(render(run, plan, d, &pdf));
    if (pdf.illegible > 0) { /* the output tells which font to install */
        note(run, ISSUING_INCOMPLETE, plan);
        return err_ok();
    }
    d->pdf = pdf.file;
    const struct details all = {
        json_pack("{sO sO}", "listed", plan->details.listed, "state", plan->details.state), false};
    details_language(all, &d->locale.language);
    details_day(all, "replaced_on", &plan->replaced_on);
    json_object_set_new(all.object, "mail", mail_of(d));
    const struct archive_file file = {"pdf", d->pdf, all.object};
    plan->archived = (struct issuing_details){NULL, NULL};
    const err e = archive_issue(&run->archive, &plan->id, &file, &plan->entry);
    json_decref(all.object);
    TRY(e);
    run->issued++;
    if (plan->entry.revision > 1) {
        note(run, lost ? ISSUING_REPLACED : ISSUING_REISSUED, plan);
    }
    if (plan->held || plan->lapsed) {
        note(run, plan->held ? ISSUING_HELD : ISSUING_LAPSED, plan);
    }
    return err_ok();
}

static const char *current_email(const struct issuing *run, const char *party, struct arena *a)
{
    const struct contact contact = contacts_find(&run->list.people, party, a);
    return contact_clean(a, &contact).email;
}

bool issuing_reprints_file(const struct issuing_plan *plan, const struct document *d)
{
    enum rules_language original = d->locale.language;
    if (plan->action != ISSUING_REPRINT) {
        return false;
    }
    details_language((struct details){plan->entry.details, true}, &original);
    return original == d->locale.language;
}

static err reprint(struct issuing *run, const struct issuing_plan *plan, struct document *d)
{
    if (issuing_reprints_file(plan, d)) {
        TRY(archive_content(&run->archive, &plan->entry, &run->pdf));
        d->pdf = buf_bytes(&run->pdf);
    }
    run->reprinted++;
    return err_ok();
}

err issuing_complete(struct issuing *run, struct issuing_plan *plan, struct document *d,
                     struct errtext *reterr)
{
    d->numbered = true;
    if (interrupted) {
        return err_fail(reterr, ERR_IO, "interrupted; run the same command again");
    }
    if (plan->action == ISSUING_COPY || !run->request.writes) {
        return err_ok();
    }
    const err e = plan->action == ISSUING_ISSUE ? issue(run, plan, d) : reprint(run, plan, d);
    if (failed(e)) {
        *reterr = session_of(run)->why;
        return e;
    }
    const char *sender = current_email(run, run->issuer, d->locale.arena);
    if (sender[0] != '\0') {
        d->sender.email = sender;
    }
    d->recipient.email = current_email(run, plan->id.who, d->locale.arena);
    return err_ok();
}

void issuing_plan_done(struct issuing_plan *plan)
{
    archive_entry_done(&plan->entry);
    json_decref(plan->details.listed);
    json_decref(plan->details.state);
    *plan = (struct issuing_plan){.action = ISSUING_COPY};
}
