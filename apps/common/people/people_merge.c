#include "apps/common/people/people_merge.h"

#include <string.h>
#include <strings.h>

#include "base/require.h"
#include "input/csv_cell.h"
#include "input/iban.h"

static const char SEPARATORS[] = PEOPLE_READER_SEPARATORS;

static bool has_reader(const char *cell, const char *reader, size_t size)
{
    for (cell += strspn(cell, SEPARATORS); *cell != '\0'; cell += strspn(cell, SEPARATORS)) {
        const size_t length = strcspn(cell, SEPARATORS);
        if (length == size && strncasecmp(cell, reader, size) == 0) {
            return true;
        }
        cell += length;
    }
    return false;
}

const char *people_add_readers(struct arena *a, const char *cell, const char *readers)
{
    if (people_is_everybody(cell) || people_is_everybody(readers)) {
        return people_is_everybody(cell) ? cell : readers;
    }
    for (readers += strspn(readers, SEPARATORS); *readers != '\0';
         readers += strspn(readers, SEPARATORS)) {
        const size_t size = strcspn(readers, SEPARATORS);
        if (!has_reader(cell, readers, size) && strlen(cell) + 1 + size <= PEOPLE_CELL_MAX) {
            cell = arena_printf(a, "%s%s%.*s", cell, *cell == '\0' ? "" : " ", (int)size, readers);
        }
        readers += size;
    }
    return cell;
}

static bool has_address(const struct person *p)
{
    return p->cells[PEOPLE_ADDRESS][0] != '\0' || p->cells[PEOPLE_STREET][0] != '\0';
}

/* The same street again, with fewer or more details, is no move. */
static bool has_other_address(const struct person *was, const struct person *is)
{
    if (!has_address(is)) {
        return false;
    }
    for (enum people_column c = PEOPLE_ADDRESS; c <= PEOPLE_COUNTRY; c++) {
        const bool is_new_detail = c > PEOPLE_STREET && was->cells[c][0] == '\0';
        if (is->cells[c][0] != '\0' && !is_new_detail && strcmp(was->cells[c], is->cells[c]) != 0) {
            return true;
        }
    }
    return false;
}

static bool has_other_account(const struct person *was, const struct person *is)
{
    char before[IBAN_SIZE];
    char after[IBAN_SIZE];
    iban_compact(was->cells[PEOPLE_IBAN], before);
    iban_compact(is->cells[PEOPLE_IBAN], after);
    return after[0] != '\0' && strcmp(before, after) != 0;
}

static struct person updated(const struct person *was, const struct person *is, struct arena *a)
{
    struct person result = *is;
    const bool moves = has_other_address(was, is);
    const bool changes_account = has_other_account(was, is);
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        const bool of_address = c >= PEOPLE_ADDRESS && c <= PEOPLE_COUNTRY;
        const bool of_account =
            c == PEOPLE_BIC || c == PEOPLE_HOLDER || c == PEOPLE_MANDATE || c == PEOPLE_SIGNED;
        if (is->cells[c][0] == '\0' && !(of_address && moves) && !(of_account && changes_account)) {
            result.cells[c] = was->cells[c];
        }
    }
    result.cells[PEOPLE_VISIBLE] =
        people_add_readers(a, was->cells[PEOPLE_VISIBLE], is->cells[PEOPLE_VISIBLE]);
    return result;
}

void people_merge(const struct people *before, const struct people *update, struct people *ret)
{
    people_init(ret);
    for (size_t i = 0; i < before->count; i++) {
        const struct person *was = &before->list[i];
        const struct person *is = people_find(update, was->cells[PEOPLE_PARTY]);
        const struct person result = is == NULL ? *was : updated(was, is, &ret->arena);
        people_add(ret, &result);
    }
    for (size_t i = 0; i < update->count; i++) {
        people_add(ret, &update->list[i]);
    }
    require(ret->count >= before->count);
}

static void write_row(const struct people *people, const struct person *person, struct buf *out)
{
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        if (c != PEOPLE_PARTY && !people->has[c]) {
            continue;
        }
        const struct bytes text = person == NULL ? people_heading(c) : bytes_text(person->cells[c]);
        buf_put_text(out, c == PEOPLE_PARTY ? "" : ";");
        if (text.size > 0) {
            csv_put_quoted(text, out);
        }
    }
    buf_put_text(out, "\r\n");
}

void people_write(struct people *people, struct buf *out)
{
    require(out->size == 0);
    uint64_t line = 1;
    size_t counted = 0;
    people->has[PEOPLE_PARTY] = people->has[PEOPLE_NAME] = true; /* shows the separator */
    buf_put_text(out, "\xef\xbb\xbf");
    write_row(people, NULL, out);
    for (struct person *p = people->list; p < people->list + people->count; p++) {
        for (; counted < out->size; counted++) {
            line += out->data[counted] == '\n';
        }
        p->at.line = line;
        p->repeated_at = 0;
        write_row(people, p, out);
    }
}
