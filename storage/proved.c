#include "storage/proved.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/require.h"

static const char HEAD[] = "concordat-proved 1";

void proved_encode(const struct proved *p, struct buf *ret)
{
    require(p != NULL);
    buf_printf(ret, "%s %" PRIu64 " %" PRIu64 " %" PRIu64, HEAD, p->at_ns, p->height, p->records);
    if (p->epoch > 1) {
        buf_printf(ret, " %" PRIu64, p->epoch);
    }
    buf_put_u8(ret, '\n');
}

/* " 42" at *at, which moves behind it. */
static bool number_read(const char **at, uint64_t *ret)
{
    char *end = NULL;
    if ((*at)[0] != ' ' || (*at)[1] < '0' || (*at)[1] > '9') {
        return false;
    }
    *ret = strtoull(*at + 1, &end, 10);
    *at = end;
    return true;
}

err proved_decode(struct bytes text, struct proved *ret)
{
    char line[PROVED_BYTES_MAX + 1];
    struct proved p = {.epoch = 1};
    if (text.size > PROVED_BYTES_MAX || !bytes_has_prefix(text, bytes_text(HEAD))) {
        return (err){ERR_INVALID};
    }
    snprintf(line, sizeof line, "%.*s", (int)text.size, (const char *)text.data);
    const char *at = line + strlen(HEAD);
    bool whole = number_read(&at, &p.at_ns) && number_read(&at, &p.height) &&
                 number_read(&at, &p.records) && (*at != ' ' || number_read(&at, &p.epoch)) &&
                 strcmp(at, "\n") == 0;
    if (!whole || p.at_ns == 0) {
        return (err){ERR_INVALID};
    }
    *ret = p;
    return err_ok();
}
