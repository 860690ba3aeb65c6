#include "proto/schema.h"

#include "base/require.h"
#include "proto/shape.h"

#include "concordat/v1/contracts.pb-c.h"

#define SHAPE(name) static SHAPE_DEFINE(name, concordat__v1__##name##__descriptor)
#define F_FIELDS(type, member) F_LIST(type, member.at, member.count, &SHAPE_schema_field)

static const struct shape_field FIELDS_schema_request[] = {
    F_VALUE(schema_request, contract),
    F_VALUE(schema_request, version),
    F_OPTION(schema_request, legal_date, has_legal_date),
    F_VALUE(schema_request, local),
};
SHAPE(schema_request);

static const struct shape SHAPE_schema_type;
static const struct shape_field FIELDS_schema_type[] = {
    F_VALUE(schema_type, kind),
    F_VALUE(schema_type, min_bytes),
    F_VALUE(schema_type, max_bytes),
    F_ITEMS(schema_type, words, word_count),
    F_VALUE(schema_type, measure),
    F_VALUE(schema_type, record),
    F_LIST(schema_type, item, item_count, &SHAPE_schema_type),
    F_VALUE(schema_type, max_items),
    F_VALUE(schema_type, ascending_by),
};
SHAPE(schema_type);

static const struct shape_field FIELDS_schema_field[] = {
    F_VALUE(schema_field, name),
    F_INNER(schema_field, type, &SHAPE_schema_type),
    F_VALUE(schema_field, optional),
};
SHAPE(schema_field);

static const struct shape_field FIELDS_schema_record[] = {
    F_VALUE(schema_record, name),
    F_FIELDS(schema_record, fields),
};
SHAPE(schema_record);

static const struct shape_field FIELDS_schema_unit[] = {
    F_VALUE(schema_unit, name),
    F_VALUE(schema_unit, numerator),
    F_VALUE(schema_unit, denominator),
};
SHAPE(schema_unit);

static const struct shape_field FIELDS_schema_measure[] = {
    F_VALUE(schema_measure, name),
    F_VALUE(schema_measure, step),
    F_VALUE(schema_measure, decimals),
    F_LIST(schema_measure, units, unit_count, &SHAPE_schema_unit),
};
SHAPE(schema_measure);

static const struct shape_field FIELDS_schema_signers[] = {
    F_VALUE(schema_signers, kind),
    F_ITEMS(schema_signers, parties, party_count),
};
SHAPE(schema_signers);

static const struct shape_field FIELDS_schema_legal_date[] = {
    F_VALUE(schema_legal_date, kind),         F_VALUE(schema_legal_date, expression),
    F_VALUE(schema_legal_date, argument),     F_VALUE(schema_legal_date, zone),
    F_VALUE(schema_legal_date, utc_offset_s), F_VALUE(schema_legal_date, summer_time),
    F_VALUE(schema_legal_date, table),        F_ITEMS(schema_legal_date, keys, key_count),
    F_VALUE(schema_legal_date, field),
};
SHAPE(schema_legal_date);

static const struct shape_field FIELDS_schema_clause[] = {
    F_VALUE(schema_clause, number),
    F_VALUE(schema_clause, title),
};
SHAPE(schema_clause);

static const struct shape_field FIELDS_schema_event[] = {
    F_VALUE(schema_event, name),
    F_VALUE(schema_event, title),
    F_FIELDS(schema_event, arguments),
    F_INNER(schema_event, signers, &SHAPE_schema_signers),
    F_INNER(schema_event, legal_date, &SHAPE_schema_legal_date),
    F_LIST(schema_event, clauses, clause_count, &SHAPE_schema_clause),
};
SHAPE(schema_event);

static const struct shape_field FIELDS_schema_table[] = {
    F_VALUE(schema_table, name),     F_FIELDS(schema_table, keys), F_FIELDS(schema_table, fields),
    F_VALUE(schema_table, max_rows), F_VALUE(schema_table, owner),
};
SHAPE(schema_table);

static const struct shape_field FIELDS_schema_family[] = {
    F_VALUE(schema_family, name),
    F_FIELDS(schema_family, keys),
    F_VALUE(schema_family, measure),
    F_VALUE(schema_family, overdraft),
};
SHAPE(schema_family);

static const struct shape_field FIELDS_schema_term_value[] = {
    F_VALUE(schema_term_value, json),
    F_OPTION(schema_term_value, from_date, has_from_date),
};
SHAPE(schema_term_value);

static const struct shape_field FIELDS_schema_term[] = {
    F_VALUE(schema_term, name),
    F_INNER(schema_term, type, &SHAPE_schema_type),
    F_LIST(schema_term, values, value_count, &SHAPE_schema_term_value),
    F_VALUE(schema_term, parameter),
};
SHAPE(schema_term);

static const struct shape_field FIELDS_schema_role[] = {
    F_VALUE(schema_role, name),
    F_VALUE(schema_role, party),
};
SHAPE(schema_role);

static const struct shape_field FIELDS_schema_names[] = {
    F_LIST(schema_names, roles, role_count, &SHAPE_schema_role),
    F_ITEMS(schema_names, emitted_events, emitted_event_count),
};
SHAPE(schema_names);

static const struct shape_field FIELDS_schema_reply[] = {
    F_INNER(schema_reply, at, &SHAPE_at),
    F_INNER(schema_reply, contract, &SHAPE_contract_info),
    F_OPTION(schema_reply, until_date, has_until_date),
    F_VALUE(schema_reply, latest_version),
    F_VALUE(schema_reply, today),
    F_LIST(schema_reply, events, event_count, &SHAPE_schema_event),
    F_LIST(schema_reply, tables, table_count, &SHAPE_schema_table),
    F_LIST(schema_reply, families, family_count, &SHAPE_schema_family),
    F_LIST(schema_reply, terms, term_count, &SHAPE_schema_term),
    F_LIST(schema_reply, records, record_count, &SHAPE_schema_record),
    F_LIST(schema_reply, measures, measure_count, &SHAPE_schema_measure),
    F_LIST(schema_reply, names, names_count, &SHAPE_schema_names),
};
SHAPE(schema_reply);

SHAPE_CODEC(schema_request)

void schema_reply_encode(const struct schema_reply *message, struct buf *buf)
{
    shape_encode(&SHAPE_schema_reply, message, buf);
}
