/* concordat directory check */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/list_store.h"
#include "base/require.h"
#include "cli/common/findings_report.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"

static const struct option CHECK_OPTIONS[] = {
    {"owner", "PARTY", "also check that the contract's header names this party", false},
    {"copy-to", "DIR", "also write it there; a stored list with the later edits", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int check_owner(const struct given *g, const char *contract, const char *owner)
{
    struct session s;
    struct law law;
    if (contract == NULL) {
        return complain(EXIT_USAGE, "--owner needs the contract before the file");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load_outline(&s, contract, &law);
    if (!failed(e)) {
        e = list_check_owner(&law, owner);
        law_done(&law);
    }
    return session_finish(&s, e, EXIT_DONE);
}

/* A file without edits is copied as it is, also one with errors. */
static err read_content(const char *path, const char *contract, struct buf *ret,
                        struct errtext *reterr)
{
    struct findings findings = {0};
    struct people_table *table = stored_file_read_table(path, contract, &findings);
    err e = err_ok();
    if (findings.fault_count > 0) {
        e = err_fail(reterr, ERR_INVALID, "%s", findings.faults[0].message.text);
    } else if (table != NULL) {
        edited_table_write(table, ret);
    } else {
        e = keyfile_read_public(path, ret, reterr);
    }
    edited_table_free(table);
    findings_done(&findings);
    return e;
}

static int copy(const char *path, const char *contract, const char *folder)
{
    char target[PATH_MAX];
    struct errtext why;
    struct buf content;
    require(path != NULL);
    const char *slash = strrchr(path, '/');
    snprintf(target, sizeof target, "%s/%s", folder, slash == NULL ? path : slash + 1);
    if (strcmp(path, target) == 0) {
        return EXIT_DONE;
    }
    buf_init(&content, (size_t)2 * STORED_LIST_BYTES_MAX);
    err e = read_content(path, contract, &content, &why);
    if (!failed(e) && content.size > 0) { /* the check refuses an empty file */
        e = content.overflow ? err_fail(&why, ERR_LIMIT, "%s is too large", path)
                             : keyfile_write_secret(target, buf_bytes(&content), &why);
    }
    buf_done(&content);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static int run_check(const struct given *g)
{
    const char *contract = g->contract;
    const char *owner = given_value(g, "owner");
    struct findings findings = {0};
    struct people people;
    int code = owner == NULL ? EXIT_DONE : check_owner(g, contract, owner);
    if (code == EXIT_DONE && given_has(g, "copy-to")) {
        code = copy(g->arguments[0], contract, given_value(g, "copy-to"));
    }
    if (code != EXIT_DONE) {
        return code;
    }
    stored_file_read_people(g->arguments[0], contract, &people, &findings);
    list_check_people(&people, false, &findings);
    const bool good = findings_report(&findings);
    if (good && g->json) {
        show_json_line(json_pack("{so}", "people", list_people_json(&people, people.count)));
    } else if (good) {
        printf("people: %zu\n", people.count);
    }
    people_done(&people);
    return good ? EXIT_DONE : EXIT_USAGE;
}

const struct command DIRECTORY_CHECK = {
    "directory check",
    "[CONTRACT] FILE",
    1,
    1,
    "Check a people list for a gateway's directory\n\n"
    "`directory store` runs this check too. Only --owner needs a ledger.",
    CHECK_OPTIONS,
    "  concordat directory check people.csv\n"
    "  concordat directory check solar.roq members.xlsx --json\n"
    "  concordat directory check solar.roq directory/solar.roq/pmo.csv --copy-to .\n",
    run_check};
