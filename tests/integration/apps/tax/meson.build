scripts += {
  'many_notices': [files('many_notices.py'), []],
  'tax_year': [files('tax_year.py'), []],
}
