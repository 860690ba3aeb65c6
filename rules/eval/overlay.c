/* The state as the event sees it: the store, and its own effects laid over it. */
#include <string.h>

#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"

/* Builds a prefix and key components in the scratch buffer. */
static struct bytes make_key(struct machine *m, struct bytes prefix, const struct field *fields,
                             const struct value *keys, uint32_t count)
{
    m->key.size = 0;
    if (prefix.size > 0) {
        canon_put(&m->key, prefix);
    }
    canon_put_components(&m->key, fields, keys, count);
    require(!m->key.overflow);
    return buf_bytes(&m->key);
}

static struct bytes row_key(struct machine *m, const struct table *t, const struct value *keys,
                            uint32_t count)
{
    return make_key(m, t->prefix, t->row->fields, keys, count);
}

ALWAYS bool has_keys(const struct tree_node *n, const struct field *fields,
                     const struct value *keys, uint32_t count)
{
    const struct value *own = *(struct value **)n->value; /* with which every entry begins */
    if (count == 1) {
        return datum_identical(fields->type, own->as, keys->as);
    }
    while (count > 0 &&
           datum_identical(fields[count - 1].type, own[count - 1].as, keys[count - 1].as)) {
        count--;
    }
    return count == 0;
}

/* The entry that was used last or the one after it, if it has these very keys; no key is built and
 * no text compared. NULL proves nothing. */
ALWAYS void *recall(struct tree *t, const struct field *fields, const struct value *keys,
                    uint32_t count)
{
    const struct tree_node *n = t->near;
    if (n != NULL && n->next != NULL && has_keys(n->next, fields, keys, count)) {
        t->near = n->next;
        return n->next->value;
    }
    return n != NULL && has_keys(n, fields, keys, count) ? n->value : NULL;
}

static void copy_keys(struct value *to, const struct value *keys, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        to[i].as = keys[i].as;
        to[i].present = true;
    }
}

/* An entry of `size` octets for the key that tree_reach has just missed. Behind it stand `room`
 * values, absent so far, to which its first member points. */
static inline struct tree_node *add_node(struct tree *t, struct bytes key, size_t size, size_t room,
                                         bool live)
{
    const size_t align = _Alignof(struct value);
    const size_t offset = (size + align - 1) / align * align;
    struct tree_node *n = tree_add_lazily(t, key, offset + room * sizeof(struct value), live);
    *(void **)n->value = (char *)n->value + offset;
    return n;
}

/* ---- rows ---- */

/* How the rows of a table were written. */
static const struct type *find_layout(struct machine *m, const struct table *t)
{
    if (!t->uses || m->store->owner == NULL) {
        return t->row;
    }
    const struct rules_program *owner = m->store->owner(m->store->ctx, t->owner);
    if (owner == NULL) {
        return t->row;
    }
    const struct table *own = program_table(owner, t->name);
    require(own != NULL); /* rules_uses_check saw it */
    return own->row;
}

APART static void add_table(struct machine *m, const struct table *t)
{
    struct table_overlay *o = arena_new(m->arena, 1, sizeof *o);
    o->layout = find_layout(m, t);
    o->rows.arena = m->arena;
    o->counts.arena = m->arena;
    o->paged.tree.arena = m->arena;
    m->tables[t->index] = o;
}

/* To be called before any view into the store is held, because it may ask the store. */
static inline struct tree *open_table(struct machine *m, const struct table *t)
{
    if (m->tables[t->index] == NULL) {
        add_table(m, t);
    }
    return &m->tables[t->index]->rows;
}

/* For a key that tree_reach has just missed; its keys are still to be filled in. */
static struct row_entry *add_entry(struct machine *m, const struct table *t, struct bytes key,
                                   bool live)
{
    struct tree_node *n = add_node(&m->tables[t->index]->rows, key, sizeof(struct row_entry),
                                   t->row->field_count, live);
    struct row_entry *e = n->value;
    e->table = t;
    e->node = n;
    return e;
}

/* The same for a stored row. */
static struct row_entry *add_stored(struct machine *m, const struct table *t, struct bytes key,
                                    struct bytes row)
{
    struct row_entry *e = add_entry(m, t, key, true);
    struct cursor fields = cursor_of(row);
    require(canon_read_row(&fields, m->tables[t->index]->layout, t->row, m->arena, e->keys));
    e->before = e->now = e->keys;
    e->rest = (uint32_t)cursor_left(&fields);
    return e;
}

/* The same for a row that is not stored: there is none, but a table without keys always has its
 * row. */
static struct row_entry *add_unwritten(struct machine *m, const struct table *t, struct bytes key)
{
    struct row_entry *e = add_entry(m, t, key, t->key_count == 0);
    if (t->key_count == 0) {
        for (uint32_t i = 0; i < t->row->field_count; i++) {
            e->keys[i].present = !t->row->fields[i].optional;
        }
        e->before = e->now = e->keys;
    }
    return e;
}

struct value *overlay_blank(struct machine *m, const struct row_entry *e)
{
    if (e->before == NULL && !e->written) {
        return e->keys; /* nobody has seen it as a row */
    }
    struct value *row = arena_new(m->arena, e->table->row->field_count, sizeof *row);
    copy_keys(row, e->keys, e->table->key_count);
    return row;
}

/* Builds the key of a row in the scratch buffer, and returns its size before the last component.
 * That much is copied from the row that was used last, if only the last component differs. */
static uint32_t next_key(struct machine *m, const struct table *t, const struct tree_node *near,
                         const struct value *keys)
{
    const uint32_t leading = t->key_count > 0 ? t->key_count - 1 : 0;
    const struct field *fields = t->row->fields;
    const struct row_entry *like = near != NULL ? near->value : NULL;
    const bool same = like != NULL && like->lead > 0 && has_keys(near, fields, keys, leading);
    m->key.size = 0;
    canon_put(&m->key, same ? bytes_of(near->key.data, like->lead) : t->prefix);
    if (!same) {
        canon_put_components(&m->key, fields, keys, leading);
    }
    const size_t lead = m->key.size;
    if (t->key_count > 0) {
        canon_put_component(&m->key, fields[leading].type, keys[leading].as);
    }
    require(!m->key.overflow);
    return (uint32_t)lead;
}

/* A row that is not beside the last one. */
APART static struct row_entry *find_row(struct machine *m, const struct table *t,
                                        const struct value *keys)
{
    struct tree *rows = open_table(m, t);
    struct row_entry *e = NULL;
    const uint32_t lead = next_key(m, t, rows->near, keys);
    struct bytes key = buf_bytes(&m->key);
    const struct tree_node *n = tree_reach(rows, key);
    if (n != NULL) {
        return n->value;
    }
    struct bytes row;
    bool found = m->store->get(m->store->ctx, key, &row);
    e = found ? add_stored(m, t, key, row) : add_unwritten(m, t, key);
    e->lead = lead;
    copy_keys(e->keys, keys, t->key_count);
    return e;
}

struct row_entry *overlay_row(struct machine *m, const struct table *t, const struct value *keys)
{
    struct table_overlay *o = m->tables[t->index];
    struct row_entry *e = o == NULL ? NULL : recall(&o->rows, t->row->fields, keys, t->key_count);
    return e != NULL ? e : find_row(m, t, keys);
}

struct bytes overlay_rest(struct machine *m, const struct row_entry *e)
{
    struct bytes row;
    require(m->store->get(m->store->ctx, e->node->key, &row));
    require(row.size >= e->rest);
    return bytes_of(row.data + row.size - e->rest, e->rest);
}

/* Takes a row of the store into the overlay, unless it is there already. */
static struct row_entry *take_row(struct machine *m, const struct table *t, struct bytes key,
                                  struct bytes row)
{
    const struct tree_node *n = tree_reach(&m->tables[t->index]->rows, key);
    if (n != NULL) {
        return n->value;
    }
    require(bytes_has_prefix(key, t->prefix));
    struct row_entry *e = add_stored(m, t, key, row);
    struct cursor at = cursor_of(bytes_of(key.data + t->prefix.size, key.size - t->prefix.size));
    for (uint32_t i = 0; i < t->key_count; i++) {
        require(canon_read_key(&at, t->row->fields[i].type, m->arena, &e->keys[i]));
    }
    require(cursor_done(&at));
    return e;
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
    struct bytes found;
    struct bytes row;
    if (below) {
        buf_clear(&m->full);
        buf_put_bytes(&m->full, key);
        require(!m->full.overflow);
        key = buf_bytes(&m->full);
        if (!step_below(m->full.data, key.size, group)) {
            return NULL;
        }
    }
    if (!m->store->seek_at_most(m->store->ctx, bytes_of(key.data, group), key, &found, &row)) {
        return NULL;
    }
    require(found.size == key.size);
    require(bytes_has_prefix(found, bytes_of(key.data, group)));
    return take_row(m, t, found, row)->node;
}

/* The store is asked where the overlay does not know it yet: once below the key, and once more for
 * each row that the event has removed since, however often it seeks. */
struct row_entry *overlay_seek(struct machine *m, const struct table *t, const struct value *keys)
{
    struct tree *rows = open_table(m, t);
    const uint32_t final = t->key_count - 1;
    size_t group = row_key(m, t, keys, final).size;
    canon_put_component(&m->key, t->row->fields[final].type, keys[final].as);
    require(!m->key.overflow);
    struct bytes key = buf_bytes(&m->key);
    tree_settle(rows);
    struct tree_node *live = tree_live_at_most(rows, key);
    if (live != NULL && !bytes_has_prefix(live->key, bytes_of(key.data, group))) {
        live = NULL;
    }
    struct tree_node *from = tree_reach(rows, key); /* the store is known from here up */
    while (from == NULL || live == NULL || bytes_compare(tree_floor(from)->key, live->key) > 0) {
        struct bytes last = from == NULL ? key : tree_floor(from)->key;
        struct tree_node *stored = seek_store(m, t, last, group, from != NULL);
        if (stored == NULL) {
            break;
        }
        if (from == NULL && !bytes_equal(stored->key, key)) {
            require(tree_reach(rows, key) == NULL);
            struct row_entry *absent = add_unwritten(m, t, key);
            copy_keys(absent->keys, keys, t->key_count);
            from = absent->node;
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
    s->live += take_row(s->m, s->table, key, row)->now != NULL;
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
    struct tree *known = open_table(m, t);
    struct bytes prefix = row_key(m, t, keys, count);
    struct scan s = {m, t, 0};
    m->store->scan(m->store->ctx, prefix, prefix, &s, scan_row);
    struct vector rows = {0};
    tree_settle(known);
    const struct tree_node *n = tree_at_least(known, prefix);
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

struct page {
    struct machine *m;
    const struct table *table;
    struct table_overlay *overlay;
    struct bytes prefix;
    struct bytes at; /* all rows below this key have been taken */
    size_t missing;  /* rows that the page still has room for */
    size_t loaded;   /* by the present scan, without those that the event has removed */
    struct vector rows;
};

/* Leaves in m->full the key before which the scan has ended, if it ends early. */
static bool load_row(void *to, struct bytes key, struct bytes row)
{
    struct page *p = to;
    require(bytes_compare(key, p->at) >= 0);
    const bool known = key_ranges_contain(&p->overlay->paged, key);
    p->loaded += !known && take_row(p->m, p->table, key, row)->now != NULL;
    if (!known && p->loaded < p->missing) {
        return true;
    }
    buf_clear(&p->m->full);
    buf_put_bytes(&p->m->full, key);
    buf_put_u8(&p->m->full, 0); /* the least key above it */
    return false;
}

/* Scans the store from p->at until it has the missing rows, or meets a range that was scanned. */
static void load_rows(struct page *p)
{
    struct machine *m = p->m;
    key_prefix_end(p->prefix, &m->full);
    p->loaded = 0;
    m->store->scan(m->store->ctx, p->prefix, p->at, p, load_row);
    require(!m->full.overflow);
    key_ranges_add(&p->overlay->paged, p->at, buf_bytes(&m->full));
}

/* Takes rows from p->at on, as far as the store has been scanned. */
static void take_loaded(struct page *p)
{
    struct tree *rows = &p->overlay->rows;
    const struct bytes end = key_ranges_skip(&p->overlay->paged, p->at);
    tree_settle(rows);
    const struct tree_node *n = tree_live_from(rows, tree_at_least(rows, p->at));
    while (p->missing > 0 && n != NULL && bytes_compare(n->key, end) < 0 &&
           bytes_has_prefix(n->key, p->prefix)) {
        const struct row_entry *e = n->value;
        struct value *v = machine_push(p->m, &p->rows, sizeof *v);
        *v = (struct value){.as.fields = e->now, .present = true};
        p->missing--;
        n = tree_live_from(rows, n->next);
    }
    p->at = end;
}

/* However often an event asks, the store shows it a removed row only once, and each scan that does
 * not complete the page joins two ranges. So the work stays in proportion to the steps charged. */
union datum overlay_page(struct machine *m, const struct node *n, const struct value *keys)
{
    const struct table *t = n->ref.table;
    (void)open_table(m, t);
    struct page p = {m, t, m->tables[t->index], .missing = n->type->list_max};
    if (n->count > n->index) {
        (void)row_key(m, t, keys + n->index, t->key_count);
        buf_put_u8(&m->key, 0); /* the least key above it */
        require(!m->key.overflow);
        p.at = arena_copy(m->arena, buf_bytes(&m->key));
    }
    p.prefix = row_key(m, t, keys, n->index);
    p.at = bytes_compare(p.at, p.prefix) > 0 ? p.at : p.prefix;
    take_loaded(&p);
    while (p.missing > 0 && bytes_has_prefix(p.at, p.prefix)) {
        load_rows(&p);
        take_loaded(&p);
    }
    return (union datum){.list = {p.rows.at, p.rows.count}};
}

/* Clause 0.5 counts rows per first key; of a table of one key, all. Every row that comes or goes is
 * counted here, so the first one finds the store's number still true. */
static struct count_entry *rows_beside(struct machine *m, const struct row_entry *e)
{
    const struct table *t = e->table;
    struct tree *counts = &m->tables[t->index]->counts;
    const uint32_t first = t->key_count > 1 ? 1 : 0;
    if (counts->near != NULL && has_keys(counts->near, t->row->fields, e->keys, first)) {
        return counts->near->value;
    }
    struct bytes key = row_key(m, t, e->keys, first);
    const struct tree_node *n = tree_reach(counts, key);
    if (n != NULL) {
        return n->value;
    }
    struct count_entry *count = tree_add_reached(counts, key, sizeof *count, true)->value;
    count->keys = e->keys;
    count->count = (int64_t)m->store->count(m->store->ctx, key);
    return count;
}

void overlay_write(struct machine *m, struct row_entry *e, const struct value *now)
{
    const struct table *t = e->table;
    require(!t->uses || m->in_test);
    if (t->max > 0 && (t->key_count > 1 || t->walked) && (e->now == NULL) != (now == NULL)) {
        struct count_entry *count = rows_beside(m, e);
        if (now != NULL && count->count >= (int64_t)t->max) {
            reject_full(m, t);
        }
        count->count += now != NULL ? 1 : -1;
    }
    e->now = now;
    if (e->node->live != (now != NULL)) {
        tree_set_live(&m->tables[t->index]->rows, e->node, now != NULL);
    }
    e->rest = now != NULL ? e->rest : 0;
    e->line = m->line;
    m->written += !e->written;
    e->written = true;
}

/* ---- accounts ---- */

/* The entry of an account; *ret_new: it was not there, and its balance is still to be asked for. */
APART static struct account_entry *account_entry(struct machine *m, const struct family *f,
                                                 const struct value *keys, bool *ret_new)
{
    struct tree *accounts = &m->families[f->index].accounts;
    struct bytes key = make_key(m, f->prefix, f->keys, keys, f->key_count);
    const struct tree_node *n = tree_reach(accounts, key);
    *ret_new = n == NULL;
    if (n != NULL) {
        return n->value;
    }
    accounts->arena = m->arena;
    n = add_node(accounts, key, sizeof(struct account_entry), f->key_count, true);
    struct account_entry *e = n->value;
    copy_keys(e->keys, keys, f->key_count);
    e->family = f;
    e->key = n->key;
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
    struct account_entry *e = recall(&m->families[f->index].accounts, f->keys, keys, f->key_count);
    if (e != NULL) {
        return e;
    }
    bool fresh = false;
    e = account_entry(m, f, keys, &fresh);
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
    struct issuance_entry *e = &m->families[f->index].issuance;
    if (!e->loaded) {
        e->now = m->store->balance(m->store->ctx, f->issuance);
        e->loaded = true;
    }
    return e;
}

APART static struct tally_entry *find_tally(struct machine *m, const struct tally *t,
                                            const struct value *keys)
{
    while (m->tallies.count <= t->index) {
        struct tree *added = machine_push(m, &m->tallies, sizeof *added);
        *added = (struct tree){.arena = m->arena};
    }
    struct tree *sums = (struct tree *)m->tallies.at + t->index;
    struct bytes key = make_key(m, bytes_of(NULL, 0), t->keys, keys, t->key_count);
    const struct tree_node *n = tree_reach(sums, key);
    if (n != NULL) {
        return n->value;
    }
    struct tally_entry *e = add_node(sums, key, sizeof *e, t->key_count, true)->value;
    copy_keys(e->keys, keys, t->key_count);
    return e;
}

struct tally_entry *overlay_tally(struct machine *m, const struct tally *t,
                                  const struct value *keys)
{
    struct tally_entry *e = NULL;
    if (t->index < m->tallies.count) {
        e = recall((struct tree *)m->tallies.at + t->index, t->keys, keys, t->key_count);
    }
    return e != NULL ? e : find_tally(m, t, keys);
}

struct tally_entry *overlay_tally_far(struct machine *m, const struct tally *t, union datum key)
{
    return overlay_tally(m, t, &(struct value){key, true});
}
