office_sources += files(
  'bank_details.c',
  'contacts.c',
  'counterparties.c',
  'name_words.c',
  'people.c',
  'people_merge.c',
  'people_parts.c',
  'people_table.c',
  'row_copy.c',
)
