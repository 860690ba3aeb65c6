scripts += {
  'demo': [files('demo.py'), []],
  'public_checks': [files('public_checks.py'), []],
  'residents': [files('residents.py'), []],
  'secret_ballot': [files('secret_ballot.py'), []],
  'separation': [files('separation.py'), []],
}
