/* concordat directory split-archive: spreads a contract's issued documents over subfolders. */
#include "apps/common/commands.h"

#include <stdio.h>

#include "apps/common/directory/directory_command.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION, SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static err split(struct directory_command *c)
{
    size_t moved = 0;
    if (folder_is_foreign(&c->folder)) {
        return err_fail(&c->session.why, ERR_CONFLICT,
                        "'%s' has another ledger's files; give the --directory that has this one's",
                        c->folder.path);
    }
    TRY(folder_split_archive(&c->folder, &moved, &c->session.why));
    if (c->given->json) {
        show_json_line(json_pack("{sI}", "moved", (json_int_t)moved));
        return err_ok();
    }
    show_plain_output();
    printf("files moved into the subfolders of %s/" FOLDER_ARCHIVE ": %zu\n", c->folder.path,
           moved);
    return err_ok();
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], split);
}

const struct command DIRECTORY_SPLIT_ARCHIVE = {
    "directory split-archive",
    "CONTRACT",
    1,
    1,
    "Spread issued documents over subfolders, for smaller backups\n\n"
    "Later documents go there too. Releases up to 0.4 and scripts that read issued/*.pdf\n"
    "do not find them there. Stop the gateway and the mail service first. If it is\n"
    "interrupted, run it again.",
    OPTIONS,
    "  concordat directory split-archive solar.roq\n",
    run};
