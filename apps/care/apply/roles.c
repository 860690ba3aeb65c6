/* Who has the roles in the contracts' headers. */
#include "apps/care/apply/run.h"

enum {
    OFFICERS_TO_DECIDE = 2,
    OFFICERS_TO_HEAR_OBJECTIONS = 4, /* two who did not decide */
};

/* The latest deployed holder of a role, or NULL. */
static err find_holder(struct run *r, enum care_role role, const char **ret)
{
    static const enum care_contract SOURCES[] = {CONTRACT_REGISTERS, CONTRACT_DOCUMENTS,
                                                 CONTRACT_MANDATES};
    *ret = NULL;
    for (size_t i = 0; i < sizeof SOURCES / sizeof *SOURCES && *ret == NULL; i++) {
        struct law *law = NULL;
        TRY(run_law(r, SOURCES[i], &law));
        *ret = law == NULL ? NULL : run_role_holder(r, law->programs[0], role);
    }
    return err_ok();
}

/* Cases and officers follow the roles of office and city, so a funder that stays keeps them. */
static err resolve(struct run *r, enum care_role role)
{
    const struct scheme_file *f = r->file;
    const char *holder = NULL;
    TRY(find_holder(r, role, &holder));
    const bool has_cases = (role == ROLE_OFFICE || role == ROLE_CITY) && holder != NULL &&
                           scheme_file_funder(f, holder) != NULL;
    if (has_cases && f->roles[role] != NULL && strcmp(f->roles[role], holder) != 0) {
        return err_fail(&r->session->why, ERR_INVALID,
                        "%s: %s would take over the cases and officers of %s, which is still a "
                        "funder; remove this line",
                        CARE_ROLE_NAMES[role], f->roles[role], holder);
    }
    const char *stated = f->roles[role] != NULL ? f->roles[role] : has_cases ? holder : f->board;
    r->is_stated[role] = stated != NULL;
    r->roles[role] = stated != NULL             ? stated
                     : holder != NULL           ? holder
                     : f->funders->next == NULL ? f->funders->party
                                                : NULL;
    return r->roles[role] != NULL
               ? err_ok()
               : err_fail(&r->session->why, ERR_INVALID,
                          "board: is required with several funders; name a party that is no "
                          "funder, such as %s.board",
                          f->name);
}

static bool is_role_holder(const struct run *r, const char *party)
{
    return strcmp(party, r->roles[ROLE_OFFICE]) == 0 || strcmp(party, r->roles[ROLE_CITY]) == 0;
}

static bool reviews_jointly(const struct run *r, const struct file_funder *funder)
{
    return is_role_holder(r, funder->party) &&
           strcmp(r->roles[ROLE_OFFICE], r->roles[ROLE_CITY]) != 0 &&
           scheme_file_funder(r->file, r->roles[ROLE_OFFICE]) != NULL &&
           scheme_file_funder(r->file, r->roles[ROLE_CITY]) != NULL;
}

bool roles_need_admission(const struct run *r, const struct file_funder *funder)
{
    const bool is_everything = r->file->funders->next == NULL && funder->until == NULL &&
                               strcmp(funder->party, r->roles[ROLE_OFFICE]) == 0 &&
                               strcmp(funder->party, r->roles[ROLE_CITY]) == 0;
    return !is_everything && !reviews_jointly(r, funder);
}

static void warn_of_few_officers(struct run *r, const struct file_funder *funder)
{
    const size_t institutions = reviews_jointly(r, funder) ? 2 : 1;
    size_t count = 0;
    for (const struct file_entry *o = funder->officers; o != NULL; o = o->next) {
        count += strcmp(o->value, r->today) >= 0;
    }
    const bool decides = count * institutions >= OFFICERS_TO_DECIDE;
    if (count * institutions < OFFICERS_TO_HEAR_OBJECTIONS) {
        const size_t needed = decides ? OFFICERS_TO_HEAR_OBJECTIONS : OFFICERS_TO_DECIDE;
        run_warn(r, RUN_TEXT(r, "%s has too few serving officers (%zu of %zu) to decide %s",
                             funder->party, count, needed / institutions,
                             decides ? "an objection, which those who decided the claim may not"
                                     : "a held claim"));
    }
}

/* The court reads about all funders' clients, so a funder is it only if the file says so. */
static err check_shared_roles(struct run *r)
{
    const char *court = r->roles[ROLE_COURT];
    if (scheme_file_funder(r->file, court) != NULL && !r->is_stated[ROLE_COURT]) {
        return err_fail(
            &r->session->why, ERR_INVALID,
            "the funder %s is the court, and would read the mandates and documents of "
            "all funders' clients; name a party that is no funder as `board` or `court`",
            court);
    }
    if (scheme_file_funder(r->file, court) != NULL) {
        report_note("the funder %s is the court, which reads the mandates and documents of all "
                    "funders' clients",
                    court);
    }
    if (scheme_file_funder(r->file, r->roles[ROLE_PAYER]) != NULL) {
        report_note("the funder %s is the payer, who has the names and payments of all funders' "
                    "clients",
                    r->roles[ROLE_PAYER]);
    }
    return err_ok();
}

err roles_resolve(struct run *r)
{
    for (enum care_role role = 0; role < CARE_ROLES; role++) {
        TRY(resolve(r, role));
    }
    for (const struct file_funder *f = r->file->funders; f != NULL; f = f->next) {
        if (f->until != NULL && reviews_jointly(r, f)) {
            return err_fail(
                &r->session->why, ERR_INVALID,
                "%s reviews jointly, so it has no `until`; name its successor as office "
                "or city instead",
                f->party);
        }
        warn_of_few_officers(r, f);
    }
    return r->file->funders->next == NULL ? err_ok() : check_shared_roles(r);
}
