scripts += {
  'tax_year': [files('tax_year.py'), []],
}
