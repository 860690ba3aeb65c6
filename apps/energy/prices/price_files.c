#include "apps/energy/prices/price_files.h"

#include "apps/energy/prices/series.h"

/* Any header of these kinds wins over that of a series, which may be a title with a date. */
enum { NAMED_COLUMNS_SCORE = 2 * TABLE_CELLS_MAX };

#define FILES_ARENA_MAX ((size_t)3 * LIST_BYTES_MAX)

void price_files_init(struct price_files *ret, const struct price_options *options,
                      struct civil_zone zone, struct findings *findings)
{
    require(options->first >= SCHEDULE_DAY_FIRST);
    require(options->last <= SCHEDULE_DAY_LAST);
    *ret = (struct price_files){
        .options = options,
        .schedules = {.zone = zone, .findings = findings, .arena = &ret->arena}};
    arena_init(&ret->arena, FILES_ARENA_MAX);
}

static size_t score_header(void *ctx, const struct row *row)
{
    return pairs_score_header(row) + calendar_score_header(row) > 0 ? NAMED_COLUMNS_SCORE
                                                                    : series_score_header(row);
}

static void read_list(struct price_files *f, struct list *l)
{
    if (!series_adopt_omie(l) && !list_find_header(l, score_header, NULL)) {
        find_fault(l->findings, &(struct place){.file = l->path}, bytes_of(NULL, 0),
                   "no header was found; a calendar needs the columns 'band' and 'price', a price "
                   "series 'start' and 'price', and prices between members 'producer', 'buyer' and "
                   "'price'");
    } else if (l->count == 0) {
        find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "no row follows this header");
    } else if (pairs_score_header(&l->header) > 0) {
        pairs_read(l, f->options, &f->arena, &f->pairs);
    } else if (calendar_score_header(&l->header) > 0) {
        calendar_read(l, f->options, &f->arena, &f->calendar);
    } else {
        series_read(l, f->options, &f->schedules);
    }
}

void price_files_read(struct price_files *f, const char *path)
{
    struct list l;
    if (list_read(path, f->schedules.findings, &l)) {
        read_list(f, &l);
    }
    list_done(&l);
}

void price_files_expand(struct price_files *f, int32_t first, int32_t last)
{
    calendar_expand(&f->calendar, first, last, &f->schedules);
}

void price_files_done(struct price_files *f)
{
    arena_done(&f->arena);
    *f = (struct price_files){0};
}
