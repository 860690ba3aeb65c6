/* The state as the event sees it: the store, and its own effects laid over it. */
#include "tests/reference/names.h"

#include <string.h>

#include "base/require.h"
#include "rules/model/canon.h"
#include "tests/reference/eval.h"

/* Builds u16 index and key components in the scratch buffer. */
static struct bytes make_key(struct machine *m, uint32_t index, const struct field *fields,
                             const struct value *keys, uint32_t count)
{
    require(index <= UINT16_MAX);
    buf_clear(&m->key);
    buf_put_u16(&m->key, (uint16_t)index);
    for (uint32_t i = 0; i < count; i++) {
        canon_put_key(&m->key, fields[i].type, keys[i]);
    }
    require(!m->key.overflow);
    return buf_bytes(&m->key);
}

static struct bytes components(struct bytes key)
{
    require(key.size >= 2);
    return bytes_of(key.data + 2, key.size - 2);
}

/* prefix and components as one text, in the arena. */
static struct bytes join(struct machine *m, struct bytes prefix, struct bytes rest)
{
    uint8_t *text = arena_new(m->arena, prefix.size + rest.size + 1, 1);
    memcpy(text, prefix.data, prefix.size);
    if (rest.size > 0) {
        memcpy(text + prefix.size, rest.data, rest.size);
    }
    return bytes_of(text, prefix.size + rest.size);
}

/* The same in a second scratch buffer, valid until its next use. */
static struct bytes full_key(struct machine *m, struct bytes prefix, struct bytes rest)
{
    buf_clear(&m->full);
    buf_put_bytes(&m->full, prefix);
    if (rest.size > 0) {
        buf_put_bytes(&m->full, rest);
    }
    require(!m->full.overflow);
    return buf_bytes(&m->full);
}

/* ---- rows ---- */

/* Finds out how the rows of a table were written; before any view into the store is held, because
 * it may ask the store. */
static void find_layout(struct machine *m, const struct table *t)
{
    if (m->layouts[t->index] != NULL) {
        return;
    }
    m->layouts[t->index] = t->row;
    if (!t->uses || m->store->owner == NULL) {
        return;
    }
    const struct rules_program *owner = m->store->owner(m->store->ctx, t->owner);
    if (owner != NULL) {
        const struct table *own = program_table(owner, t->name);
        require(own != NULL); /* rules_uses_check saw it */
        m->layouts[t->index] = own->row;
    }
}

static struct row_entry *add_entry(struct machine *m, const struct table *t, struct bytes key,
                                   const struct value *row)
{
    struct tree_node *n = tree_add(&m->rows, key, sizeof(struct row_entry), row != NULL);
    struct row_entry *e = n->value;
    *e = (struct row_entry){.table = t, .node = n, .before = row, .now = row};
    return e;
}

/* The same for a stored row: keys from its components, fields from its bytes. */
static struct row_entry *add_stored(struct machine *m, const struct table *t, struct bytes key,
                                    struct bytes row)
{
    struct value *values = arena_new(m->arena, t->row->field_count, sizeof *values);
    struct cursor at = cursor_of(components(key));
    struct cursor fields = cursor_of(row);
    for (uint32_t i = 0; i < t->key_count; i++) {
        require(canon_read_key(&at, t->row->fields[i].type, m->arena, &values[i]));
    }
    require(cursor_done(&at));
    require(canon_read_row(&fields, m->layouts[t->index], t->row, m->arena, values));
    struct row_entry *e = add_entry(m, t, key, values);
    e->rest = (uint32_t)cursor_left(&fields);
    return e;
}

/* What stands for a row that is not stored: none, but a table without keys always has its row. */
static const struct value *unwritten(struct machine *m, const struct table *t)
{
    if (t->key_count > 0) {
        return NULL;
    }
    struct value *row = arena_new(m->arena, t->row->field_count, sizeof *row);
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        row[i].present = !t->row->fields[i].optional;
    }
    return row;
}

struct row_entry *overlay_row(struct machine *m, const struct table *t, const struct value *keys)
{
    find_layout(m, t);
    struct bytes key = make_key(m, t->index, t->row->fields, keys, t->key_count);
    struct row_entry *e = tree_get(&m->rows, key);
    if (e != NULL) {
        return e;
    }
    struct bytes row;
    bool found = m->store->get(m->store->ctx, full_key(m, t->prefix, components(key)), &row);
    return found ? add_stored(m, t, key, row) : add_entry(m, t, key, unwritten(m, t));
}

struct bytes overlay_rest(struct machine *m, const struct row_entry *e)
{
    struct bytes row;
    if (e->rest == 0) {
        return bytes_of(NULL, 0);
    }
    require(m->store->get(m->store->ctx, full_key(m, e->table->prefix, row_components(e)), &row));
    require(row.size >= e->rest);
    return bytes_of(row.data + row.size - e->rest, e->rest);
}

/* Takes a row of the store into the overlay, unless it is there already. */
static struct row_entry *take_row(struct machine *m, const struct table *t,
                                  struct bytes key_components, struct bytes row)
{
    buf_clear(&m->key);
    buf_put_u16(&m->key, (uint16_t)t->index);
    buf_put_bytes(&m->key, key_components);
    struct row_entry *e = tree_get(&m->rows, buf_bytes(&m->key));
    if (e != NULL) {
        return e;
    }
    return add_stored(m, t, buf_bytes(&m->key), row);
}

/* Lowers a number at the end of a key by one; false: it was the least. The last key component of
 * such tables is an int, date or timestamp, whose octets order as it does. */
static bool step_below(uint8_t *key, size_t size, size_t first)
{
    for (size_t i = size; i > first; i--) {
        if (key[i - 1]-- != 0) {
            return true;
        }
    }
    return false;
}

/* The greatest stored key that is not above a key of the overlay (if `below`, that is below it) and
 * shares its first `group` octets, taken into the overlay; NULL: there is none. */
static struct tree_node *seek_store(struct machine *m, const struct table *t, struct bytes key,
                                    size_t group, bool below)
{
    struct bytes at = full_key(m, t->prefix, components(key));
    size_t first = t->prefix.size + group - 2;
    struct bytes found;
    struct bytes row;
    if (below && !step_below(m->full.data, at.size, first)) {
        return NULL;
    }
    if (!m->store->seek_at_most(m->store->ctx, bytes_of(at.data, first), at, &found, &row)) {
        return NULL;
    }
    require(found.size == at.size);
    require(bytes_has_prefix(found, bytes_of(at.data, first)));
    return take_row(m, t, bytes_of(found.data + t->prefix.size, found.size - t->prefix.size), row)
        ->node;
}

/* The store is asked where the overlay does not know it yet: once below the key, and once more for
 * each row that the event has removed since, however often it seeks. */
struct row_entry *overlay_seek(struct machine *m, const struct table *t, const struct value *keys)
{
    find_layout(m, t);
    size_t group = make_key(m, t->index, t->row->fields, keys, t->key_count - 1).size;
    struct bytes made = make_key(m, t->index, t->row->fields, keys, t->key_count);
    struct bytes key = arena_copy(m->arena, made);
    struct tree_node *live = tree_live_at_most(&m->rows, key);
    if (live != NULL && !bytes_has_prefix(live->key, bytes_of(key.data, group))) {
        live = NULL;
    }
    struct tree_node *from = tree_find(&m->rows, key); /* the store is known from here up */
    while (from == NULL || live == NULL || bytes_compare(tree_floor(from)->key, live->key) > 0) {
        struct bytes last = from == NULL ? key : tree_floor(from)->key;
        struct tree_node *stored = seek_store(m, t, last, group, from != NULL);
        if (stored == NULL) {
            break;
        }
        if (from == NULL && !bytes_equal(stored->key, key)) {
            from = add_entry(m, t, key, NULL)->node;
        }
        if (from != NULL) {
            tree_floor(from)->floor = stored;
        }
        from = stored;
        if (stored->live) {
            live = live == NULL || bytes_compare(stored->key, live->key) > 0 ? stored : live;
            break;
        }
    }
    return live == NULL ? NULL : live->value;
}

struct scan {
    struct machine *m;
    const struct table *table;
    uint32_t live; /* stored rows that the event has not removed */
};

static bool scan_row(void *to, struct bytes key, struct bytes row)
{
    struct scan *s = to;
    size_t prefix = s->table->prefix.size;
    require(key.size >= prefix);
    struct bytes rest = bytes_of(key.data + prefix, key.size - prefix);
    s->live += take_row(s->m, s->table, rest, row)->now != NULL;
    return s->live <= s->table->max;
}

_Noreturn static void reject_full(struct machine *m, const struct table *t)
{
    char *why = arena_printf(m->arena, "%.*s is full (at most %u rows)", (int)t->name.size,
                             (const char *)t->name.data, t->max);
    machine_reject(m, "0.5", m->line, bytes_text(why));
}

struct value overlay_scan(struct machine *m, const struct table *t, const struct value *keys,
                          uint32_t count)
{
    find_layout(m, t);
    struct bytes made = make_key(m, t->index, t->row->fields, keys, count);
    struct bytes prefix = arena_copy(m->arena, made);
    struct scan s = {m, t, 0};
    const struct bytes stored = full_key(m, t->prefix, components(prefix));
    m->store->scan(m->store->ctx, stored, stored, &s, scan_row);
    struct vector rows = {0};
    const struct tree_node *n = tree_at_least(&m->rows, prefix);
    for (; n != NULL && bytes_has_prefix(n->key, prefix); n = n->next) {
        const struct row_entry *e = n->value;
        if (e->now != NULL) {
            struct value *v = machine_push(m, &rows, sizeof *v);
            *v = (struct value){.as.fields = e->now, .present = true};
        }
    }
    if (rows.count > t->max || s.live > t->max) {
        reject_full(m, t); /* a newer version, which allows more, has filled it */
    }
    return (struct value){.as.list = {rows.at, rows.count}, .present = true};
}

/* Pages work with stored keys. */
struct range {
    struct bytes from, until;
};

struct page {
    struct machine *m;
    const struct table *table;
    struct range range; /* of the present scan */
    size_t missing;
};

static struct bytes key_above(struct machine *m, struct bytes key)
{
    return join(m, key, bytes_of("", 1));
}

static struct bytes key_beyond(struct machine *m, struct bytes prefix)
{
    while (prefix.data[prefix.size - 1] == 0xFF) {
        prefix.size--;
    }
    const uint8_t last = (uint8_t)(prefix.data[prefix.size - 1] + 1);
    return join(m, bytes_of(prefix.data, prefix.size - 1), bytes_of(&last, 1));
}

/* The least key from this one on that no page has read. */
static struct bytes first_unscanned(const struct machine *m, struct bytes key)
{
    const struct range *ranges = m->scanned.at;
    for (bool moved = true; moved;) {
        moved = false;
        for (size_t i = 0; i < m->scanned.count; i++) {
            if (bytes_compare(ranges[i].from, key) <= 0 &&
                bytes_compare(key, ranges[i].until) < 0) {
                key = ranges[i].until;
                moved = true;
            }
        }
    }
    return key;
}

static bool page_row(void *to, struct bytes key, struct bytes row)
{
    struct page *p = to;
    const size_t prefix = p->table->prefix.size;
    const struct bytes rest = bytes_of(key.data + prefix, key.size - prefix);
    const bool is_new = bytes_equal(first_unscanned(p->m, key), key);
    if (is_new && (take_row(p->m, p->table, rest, row)->now == NULL || --p->missing > 0)) {
        return true;
    }
    p->range.until = key_above(p->m, key);
    return false;
}

/* The first rows of the overlay that have the prefix `group` and lie in the range. */
static struct vector rows_within(struct machine *m, const struct node *page, struct bytes group,
                                 struct range range)
{
    struct vector rows = {0};
    const struct tree_node *n = tree_at_least(&m->rows, group);
    for (; n != NULL && bytes_has_prefix(n->key, group); n = n->next) {
        const struct row_entry *e = n->value;
        const struct bytes key = full_key(m, e->table->prefix, row_components(e));
        if (e->now != NULL && rows.count < page->type->list_max &&
            bytes_compare(range.from, key) <= 0 && bytes_compare(key, range.until) < 0) {
            struct value *v = machine_push(m, &rows, sizeof *v);
            *v = (struct value){.as.fields = e->now, .present = true};
        }
    }
    return rows;
}

/* The store is asked only for keys that no page of this event has read. */
struct value overlay_page(struct machine *m, const struct node *n, const struct value *keys)
{
    const struct table *t = n->ref.table;
    const struct field *fields = t->row->fields;
    find_layout(m, t);
    const struct bytes group = arena_copy(m->arena, make_key(m, t->index, fields, keys, n->index));
    const struct bytes prefix = join(m, t->prefix, components(group));
    struct bytes start = prefix;
    if (n->count > n->index) {
        const struct bytes made = make_key(m, t->index, fields, keys + n->index, t->key_count);
        const struct bytes after = key_above(m, join(m, t->prefix, components(made)));
        start = bytes_compare(after, prefix) > 0 ? after : prefix;
    }
    for (;;) {
        const struct bytes next = first_unscanned(m, start);
        const struct vector rows = rows_within(m, n, group, (struct range){start, next});
        if (rows.count == n->type->list_max || !bytes_has_prefix(next, prefix)) {
            return (struct value){.as.list = {rows.at, rows.count}, .present = true};
        }
        struct page p = {m, t, {next, key_beyond(m, prefix)}, n->type->list_max - rows.count};
        m->store->scan(m->store->ctx, prefix, next, &p, page_row);
        *(struct range *)machine_push(m, &m->scanned, sizeof p.range) = p.range;
    }
}

/* Clause 0.5 counts rows per first key; of a table of one key, all. */
static struct count_entry *rows_beside(struct machine *m, const struct row_entry *e,
                                       const struct value *keys)
{
    const struct table *t = e->table;
    struct bytes key = make_key(m, t->index, t->row->fields, keys, t->key_count > 1 ? 1 : 0);
    struct count_entry *count = tree_get(&m->counts, key);
    if (count == NULL) {
        struct bytes full = full_key(m, t->prefix, components(key));
        uint64_t stored = m->store->count(m->store->ctx, full);
        count = tree_add(&m->counts, key, sizeof *count, true)->value;
        count->count = (int64_t)stored;
        /* rows that the event wrote before the first count of this key */
        struct bytes prefix = arena_copy(m->arena, key);
        const struct tree_node *n = tree_at_least(&m->rows, prefix);
        for (; n != NULL && bytes_has_prefix(n->key, prefix); n = n->next) {
            const struct row_entry *other = n->value;
            count->count += (other->now != NULL) - (other->before != NULL);
        }
    }
    return count;
}

void overlay_write(struct machine *m, struct row_entry *e, const struct value *now)
{
    const struct table *t = e->table;
    require(!t->uses || m->in_test);
    if (t->max > 0 && (t->key_count > 1 || t->walked) && (e->now == NULL) != (now == NULL)) {
        struct count_entry *count = rows_beside(m, e, now != NULL ? now : e->now);
        if (now != NULL && count->count >= (int64_t)t->max) {
            reject_full(m, t);
        }
        count->count += now != NULL ? 1 : -1;
    }
    e->now = now;
    tree_set_live(&m->rows, e->node, now != NULL);
    e->rest = now != NULL ? e->rest : 0;
    e->line = m->line;
    e->written = true;
}

/* ---- accounts ---- */

/* The entry of an account; *ret_new: it was not there, and its balance is still to be asked for. */
static struct account_entry *account_entry(struct machine *m, const struct family *f,
                                           const struct value *keys, bool *ret_new)
{
    struct bytes key = make_key(m, f->index, f->keys, keys, f->key_count);
    struct account_entry *e = tree_get(&m->accounts, key);
    *ret_new = e == NULL;
    if (e != NULL) {
        return e;
    }
    e = tree_add(&m->accounts, key, sizeof *e, true)->value;
    struct value *kept = arena_new(m->arena, (size_t)f->key_count + 1, sizeof *kept);
    if (f->key_count > 0) {
        memcpy(kept, keys, f->key_count * sizeof *kept);
    }
    e->family = f;
    e->keys = kept;
    e->key = join(m, f->prefix, components(key));
    return e;
}

static void ask_balance(struct machine *m, struct account_entry *e)
{
    e->before = m->store->balance(m->store->ctx, e->key);
    e->now = e->before;
}

struct account_entry *overlay_account(struct machine *m, const struct family *f,
                                      const struct value *keys)
{
    bool fresh = false;
    struct account_entry *e = account_entry(m, f, keys, &fresh);
    if (fresh) {
        ask_balance(m, e);
    }
    return e;
}

void overlay_accounts(struct machine *m, const struct family *const families[2],
                      const struct value *const keys[2], struct account_entry *ret[2])
{
    bool fresh[2];
    for (size_t i = 0; i < 2; i++) {
        ret[i] = account_entry(m, families[i], keys[i], &fresh[i]);
    }
    if (fresh[0] && fresh[1] && m->store->expect != NULL) {
        const struct bytes accounts[2] = {ret[0]->key, ret[1]->key};
        m->store->expect(m->store->ctx, accounts);
    }
    for (size_t i = 0; i < 2; i++) {
        if (fresh[i]) {
            ask_balance(m, ret[i]);
        }
    }
}

struct issuance_entry *overlay_issuance(struct machine *m, const struct family *f)
{
    require(f->index < m->p->family_count);
    struct issuance_entry *e = &m->issuances[f->index];
    if (!e->loaded) {
        e->now = m->store->balance(m->store->ctx, f->issuance);
        e->loaded = true;
    }
    return e;
}

struct tally_entry *overlay_tally(struct machine *m, const struct tally *t,
                                  const struct value *keys)
{
    struct bytes key = make_key(m, t->index, t->keys, keys, t->key_count);
    struct tally_entry *e = tree_get(&m->tallies, key);
    return e != NULL ? e : tree_add(&m->tallies, key, sizeof *e, true)->value;
}
