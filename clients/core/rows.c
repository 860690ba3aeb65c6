#include "clients/core/rows.h"

#include "base/limits.h"
#include "base/require.h"
#include "proto/service.h"
#include "rules/model/program.h"

enum { PAGE_ARENA_MAX = 64 << 20, PLACE_ARENA_MAX = 1 << 20 };

err rows_fetch_page(struct session *session, const struct rows_request *request,
                    struct arena *arena, struct rows_reply **ret)
{
    struct bytes answer;
    buf_clear(&session->request);
    rows_request_encode(request, &session->request);
    TRY(session_ask_into(session, METHOD_ROWS, arena, &answer));
    return rows_reply_decode(answer, arena, ret, &session->why);
}

err rows_fetch_batch(struct session *session, struct rows_request *requests, size_t count,
                     struct arena *arena, struct rows_batch_reply **ret)
{
    const struct rows_batch_request batch = {.requests = requests, .request_count = count};
    struct bytes answer;
    buf_clear(&session->request);
    rows_batch_request_encode(&batch, &session->request);
    TRY(session_ask_into(session, METHOD_ROWS_BATCH, arena, &answer));
    return rows_batch_reply_decode(answer, arena, ret, &session->why);
}

void rows_open(struct rows *rows, struct session *session, const struct rows_query *query)
{
    require(query->view >= ROWS_ALL && query->view <= ROWS_OPTIONAL);
    require((query->view == ROWS_ALL) == (query->remedy != NULL));
    *rows = (struct rows){.session = session, .query = *query};
    arena_init(&rows->arena, PAGE_ARENA_MAX);
}

static err read_page(struct rows *rows)
{
    struct session *session = rows->session;
    struct rows_request request = rows->query.request;
    const bool is_first = rows->page == NULL;
    struct buf token; /* outlives the previous page, whose arena the next one reuses */
    buf_init(&token, PAGE_ARENA_MAX);
    if (!is_first) {
        buf_put_bytes(&token, rows->page->next_page_token);
        request.page_token = buf_bytes(&token);
    }
    arena_reset(&rows->arena);
    rows->page = arena_new(&rows->arena, 1, sizeof *rows->page); /* empty, and the last one */
    rows->next = 0;
    const err e = rows_fetch_page(session, &request, &rows->arena, &rows->page);
    buf_done(&token);
    if (is_first && rows->query.view == ROWS_OPTIONAL && session_is_hidden(session, e)) {
        return err_ok();
    }
    TRY(e);
    rows->partial = rows->partial || rows->page->filtered;
    rows->time_ns = rows->page->at.time_ns;
    rows->ledger_size = rows->page->at.size;
    if (rows->partial && rows->query.view == ROWS_ALL) {
        return err_fail(&session->why, ERR_DENIED,
                        "this profile may read only some rows of %.*s/%.*s; %s",
                        BYTES_ARG(request.contract), BYTES_ARG(request.place), rows->query.remedy);
    }
    return err_ok();
}

/* Leaves rows->row empty at the end. A page may be empty without being the last one. */
static err advance(struct rows *rows)
{
    struct errtext *why = &rows->session->why;
    TRY(table_row_finish(&rows->row, why));
    while (rows->page == NULL || rows_page_ends(rows)) {
        if (rows->page != NULL && rows->page->next_page_token.size == 0) {
            return err_ok();
        }
        TRY(read_page(rows));
    }
    return table_row_parse(rows->query.table, rows->page->rows[rows->next++].json, &rows->row, why);
}

bool rows_next(struct rows *rows)
{
    if (!failed(rows->failure)) {
        rows->failure = advance(rows);
    }
    return rows->row.json != NULL;
}

bool rows_page_ends(const struct rows *rows)
{
    require(rows->page != NULL);
    return rows->next == rows->page->row_count;
}

err rows_close(struct rows *rows)
{
    if (!failed(rows->failure)) {
        rows->failure = table_row_finish(&rows->row, &rows->session->why);
    }
    require(rows->row.json == NULL);
    arena_done(&rows->arena);
    rows->page = NULL;
    return rows->failure;
}

err rows_for_each(struct session *session, const struct table_scan *scan, bool local,
                  struct rows *ret)
{
    struct rows_query query = {.request = {.contract = scan->program->facts.contract,
                                           .place = bytes_text(scan->table),
                                           .page_size = PAGE_SIZE_MAX,
                                           .local = local},
                               .table = program_table(scan->program, bytes_text(scan->table)),
                               .view = scan->view};
    *ret = (struct rows){0};
    if (query.table == NULL && scan->view == ROWS_OPTIONAL) {
        return err_ok();
    }
    if (query.table == NULL) {
        return err_fail(&session->why, ERR_INVALID, "%.*s has no table '%s'",
                        BYTES_ARG(query.request.contract), scan->table);
    }
    struct arena arena;
    arena_init(&arena, PLACE_ARENA_MAX);
    if (scan->prefix != NULL) {
        query.request.place = bytes_text(arena_printf(&arena, "%s[%s]", scan->table, scan->prefix));
    }
    rows_open(ret, session, &query);
    while (rows_next(ret)) {
        scan->on_row(scan->ctx, &ret->row);
    }
    arena_done(&arena);
    return rows_close(ret);
}
