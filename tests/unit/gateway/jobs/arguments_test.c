/* What of a request to the desk becomes a file or a word of the command line. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>
#include <jansson.h>

#include "base/buf.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "gateway/jobs/arguments.h"
#include "gateway/jobs/messages.h"
#include "storage/dir.h"

static const struct job JOB = {"all",
                               JOB_MANAGERS,
                               "import readings --json",
                               {{"meter", JOB_FILE, JOB_ARGUMENT | JOB_MANY},
                                {"month", JOB_WORD, 0},
                                {"member", JOB_WORD, JOB_MANY},
                                {"title", JOB_TEXT, 0},
                                {"all", JOB_FLAG, 0},
                                {"registry", JOB_FILE, 0},
                                {"as", JOB_PARTY, 0}}};

/* The words, each behind a bar, and the content of a.csv; or why there are none. */
static err read_order(struct bytes body, struct errtext *ret)
{
    char folder[256];
    char path[300];
    char **argv = NULL;
    struct arena a;
    struct buf said;
    snprintf(folder, sizeof folder, "%s/order-XXXXXX",
             getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof path, "%s/a.csv", folder);
    const struct job_arguments o = {.job = &JOB,
                                    .program = "c",
                                    .party = "lea",
                                    .folder = open(folder, O_RDONLY | O_DIRECTORY)};
    arena_init(&a, JOB_ARGUMENTS_ARENA_BYTES);
    buf_init(&said, sizeof ret->text - 1);
    const err e = job_arguments_read(&o, body, &a, &argv, ret);
    if (!failed(e)) {
        struct errtext why;
        (void)failed(keyfile_read_public(path, &said, &why));
        for (; *argv != NULL; argv++) {
            buf_printf(&said, "|%s", *argv);
        }
        snprintf(ret->text, sizeof ret->text, "%.*s", (int)said.size, (const char *)said.data);
    }
    buf_done(&said);
    arena_done(&a);
    close(o.folder);
    assert_false(failed(dir_remove(folder, NULL)));
    return e;
}

#define FILE_OF(name, role) "{\"name\":\"" name "\",\"role\":\"" role "\",\"content\":\"aGk\\/\"}"
#define FILES(list) "{\"files\":[" list "]}"
#define OPTION(name, value) "{\"options\":{\"" name "\":\"" value "\"}}"
#define START "|c|import|readings|--json"

static void words(void **state)
{
    static const char *const CASES[][2] = {
        {"", START "|--as=lea|--"},
        {"\xef\xbb\xbf{\"files\": [], \"options\": {}}\n", START "|--as=lea|--"},
        {OPTION("member", "c01\\nc02\\n"), START "|--member=c01|--member=c02|--as=lea|--"},
        {OPTION("title", "--profile /a $(b)"), START "|--title=--profile /a $(b)|--as=lea|--"},
        {OPTION("all", "true"), START "|--all|--as=lea|--"},
        {OPTION("encoding", "windows-1250"), START "|--as=lea|--encoding=windows-1250|--"},
        {OPTION("all", "false"), START "|--as=lea|--"},
        {FILES(
             FILE_OF("a.csv", "meter") "," FILE_OF("r", "registry") "," FILE_OF("é (1)", "meter")),
         "hi?" START "|--registry=r|--as=lea|--|a.csv|é (1)"},
    };
    struct errtext said;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_false(failed(read_order(bytes_text(CASES[i][0]), &said)));
        assert_string_equal(said.text, CASES[i][1]);
    }
}

static void refusals(void **state)
{
    static const char *const CASES[][2] = {
        {OPTION("month", "--all"), "begin with a letter"},
        {OPTION("month", ".."), "begin with a letter"},
        {OPTION("encoding", "UTF-8//IGNORE"), "give letters"},
        {"{\"options\":{\"encoding\":\"a\",\"encoding\":\"b\"}}", "given twice"},
        {OPTION("month", "a/../../b"), "give letters"},
        {OPTION("month", "a\\nb"), "give letters"},
        {OPTION("member", "a\\n\\nb"), "give letters"},
        {OPTION("title", "a\\u0000b"), "one line"},
        {OPTION("all", "yes"), "\"true\" or"},
        {OPTION("registry", "a"), "no option 'registry'"},
        {OPTION("as", "tom"), "it has month, member, title, all"},
        {FILES(FILE_OF("../a", "meter")), "rename"},
        {FILES(FILE_OF("out/a", "meter")), "rename"},
        {FILES(FILE_OF("-", "meter")), "rename"},
        {FILES(FILE_OF("", "meter")), "rename"},
        {FILES(FILE_OF("a\\u0000", "meter")), "rename"},
        {FILES(FILE_OF("a", "meter") "," FILE_OF("a", "meter")), "'a' is taken"},
        {FILES(FILE_OF("a", "registry") "," FILE_OF("b", "registry")), "twice"},
        {FILES(FILE_OF("a", "month")), "no files of the role"},
        {FILES("{\"name\":\"a\",\"role\":\"meter\"}"), "all three"},
        {FILES("{\"name\":\"a\",\"role\":\"meter\",\"content\":\"!\"}"), "base64"},
        {"{\"option\":{}}", "options and files"},
    };
    struct errtext said;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_true(err_is(read_order(bytes_text(CASES[i][0]), &said), ERR_INVALID));
        if (strstr(said.text, CASES[i][1]) == NULL) {
            fail_msg("%s: %s", CASES[i][0], said.text);
        }
    }
}

static void most_files(void **state)
{
    struct errtext said;
    struct buf body;
    buf_init(&body, 1 << 20);
    for (int count = JOB_FILES_MAX; count <= JOB_FILES_MAX + 1; count++) {
        buf_clear(&body);
        for (int i = 0; i < count; i++) {
            buf_printf(&body, "%s" FILE_OF("%d", "meter"), i == 0 ? "{\"files\":[" : ",", i);
        }
        buf_put_text(&body, "]}");
        assert_true(err_is(read_order(buf_bytes(&body), &said),
                           count > JOB_FILES_MAX ? ERR_LIMIT : ERR_OK));
    }
    buf_done(&body);
}

static void rows_of_the_table(void **state)
{
    for (size_t i = 0; job_table_at(i) != NULL; i++) {
        const struct job *job = job_table_at(i);
        assert_ptr_equal(job_table_find(bytes_text(job->name)), job);
        assert_null(job->inputs[JOB_INPUTS_MAX].name);
        assert_true(!job_takes(job, JOB_FILE) || job->callers == JOB_MANAGERS ||
                    job->callers == JOB_STAFF ||
                    strstr("import-caseload import-hours care-apply", job->name) != NULL);
        for (const struct job_input *in = job->inputs; in->name != NULL; in++) {
            assert_string_not_equal(in->name, "profile");
            /* Only invitations go to people who are in no stored list. */
            assert_true(strcmp(in->name, "people") != 0 ||
                        strcmp(job->name, "invitation-letters") == 0);
            assert_true((in->flags & JOB_RECIPIENT) == 0 || in->kind == JOB_PARTY);
        }
    }
}

/* "office" handed its role to "heir"; "other" is not in the header. */
static err read_rights(void *ctx, const char *contract, struct list_rights *ret,
                       struct errtext *reterr)
{
    const char *const *party = ctx;
    ret->manages = *party == NULL || strcmp(*party, "other") != 0;
    ret->owners[0] = "heir";
    ret->owners[1] = "office";
    ret->owner_count = *party != NULL && strcmp(*party, "heir") == 0 ? 2 : 0;
    return err_ok();
}

/* The --people option that a request gets, or "". */
static const char *people_option(const char *root, const char *party, const char *body,
                                 struct arena *a)
{
    static const struct job LISTED = {
        "listed",
        JOB_MANAGERS,
        "bill",
        {{"people", JOB_FILE, JOB_STORED}, {"contract", JOB_WORD, JOB_ARGUMENT}}};
    char *folder = arena_printf(a, "%s/job-XXXXXX", root);
    struct directory_use use = {
        .root = root, .work = folder, .arena = a, .read_rights = read_rights, .ctx = &party};
    struct errtext why;
    char **argv = NULL;
    assert_non_null(mkdtemp(folder));
    const struct job_arguments o = {.job = &LISTED,
                                    .program = "c",
                                    .party = party,
                                    .folder = open(folder, O_RDONLY | O_DIRECTORY),
                                    .directory = &use};
    assert_false(failed(job_arguments_read(&o, bytes_text(body), a, &argv, &why)));
    const char *file = strcmp(argv[2], "--") == 0 ? "" : argv[2] + strlen("--people=");
    assert_true(file[0] == '\0' || faccessat(o.folder, file, R_OK, 0) == 0);
    close(o.folder);
    return file;
}

static void stored_lists(void **state)
{
    static const char *const CASES[][3] = {
        {"office", OPTION("contract", "sun"), ".lists/sun/office.csv"},
        {"office", OPTION("contract", "wind"), ""},
        {"office", "{}", ""},
        {"other", OPTION("contract", "sun"), ""},
        {"heir", OPTION("contract", "sun"), ".lists/sun/office.csv"},
        {NULL, OPTION("contract", "sun"), ""},
        {"office",
         "{\"options\":{\"contract\":\"sun\"},\"files\":[" FILE_OF("a.csv", "people") "]}",
         "a.csv"},
    };
    const char *temporary = getenv("TMPDIR");
    struct errtext why;
    struct arena a;
    (void)state;
    arena_init(&a, JOB_ARGUMENTS_ARENA_BYTES);
    char *root = arena_printf(&a, "%s/lists-XXXXXX", temporary != NULL ? temporary : "/tmp");
    assert_non_null(mkdtemp(root));
    assert_false(failed(dir_make(arena_printf(&a, "%s/sun", root), &why)));
    assert_false(failed(keyfile_write_secret(arena_printf(&a, "%s/sun/office.csv", root),
                                             bytes_text("party,name\n"), &why)));
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_string_equal(people_option(root, CASES[i][0], CASES[i][1], &a), CASES[i][2]);
    }
    assert_false(failed(dir_remove(root, NULL)));
    arena_done(&a);
}

static void expect_messages(const char *errors, bool redact, const char *text, const char *findings)
{
    struct buf out;
    buf_init(&out, 1000);
    buf_put_text(&out, "{");
    job_messages_put(bytes_text(errors), redact, &out);
    buf_put_text(&out, "}");
    json_t *reply = json_loadb((const char *)out.data, out.size, 0, NULL);
    assert_non_null(reply);
    char *actual = json_dumps(json_object_get(reply, "findings"), JSON_COMPACT);
    assert_string_equal(json_string_value(json_object_get(reply, "messages")), text);
    assert_string_equal(actual, findings);
    free(actual);
    json_decref(reply);
    buf_done(&out);
}

static void records_become_text_and_findings(void **state)
{
    (void)state;
    expect_messages("", false, "", "[]");
    expect_messages(
        "plain\n\n\036{\"text\":\".lists/a\",\"line\":3}\n\036{", false,
        "plain\n\nconcordat: .lists/a\n\036{",
        "[{\"text\":\"plain\",\"severity\":\"error\"},{\"text\":\".lists/a\",\"line\":3},"
        "{\"text\":\"\\u001E{\",\"severity\":\"error\"}]");
}

static void findings_are_redacted(void **state)
{
    (void)state;
    expect_messages("\036{\"text\":\"Ann\\nLee\",\"file\":\".lists/a.csv\"}\n"
                    "kept\n.lists/a.csv:4: 'Bob'",
                    true, "kept\n", "[{\"text\":\"kept\",\"severity\":\"error\"}]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(words),
        cmocka_unit_test(refusals),
        cmocka_unit_test(most_files),
        cmocka_unit_test(stored_lists),
        cmocka_unit_test(records_become_text_and_findings),
        cmocka_unit_test(findings_are_redacted),
        cmocka_unit_test(rows_of_the_table),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
