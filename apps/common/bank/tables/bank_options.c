#include "apps/common/bank/tables/bank_options.h"

#include "cli/common/profile_options.h"
#include "cli/common/unsigned.h"

struct bank_settings bank_options_settings(const struct given *g)
{
    return (struct bank_settings){.contract = g->arguments[0],
                                  .directory = given_value(g, "directory"),
                                  .own = given_value(g, "own"),
                                  .signer = given_value(g, "as"),
                                  .writes_unsigned = unsigned_path(g) != NULL,
                                  .json = g->json};
}

int bank_options_open(const struct given *g, struct bank_settings settings, struct bank_tables *ret)
{
    *ret = (struct bank_tables){.settings = settings};
    const int code = session_open(g, &ret->session);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = bank_tables_load(ret);
    return failed(e) ? bank_tables_close(ret, e, EXIT_DONE) : EXIT_DONE;
}
