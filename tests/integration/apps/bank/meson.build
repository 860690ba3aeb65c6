scripts += {
  'bank': [files('bank.py'), []],
  'bank_account': [files('bank_account.py'), []],
  'bank_contracts': [files('bank_contracts.py'), []],
  'bank_conversion': [files('bank_conversion.py'), []],
  'bank_dates': [files('bank_dates.py'), []],
  'bank_issued': [files('bank_issued.py'), []],
  'bank_registered': [files('bank_registered.py'), []],
  'bank_statements': [files('bank_statements.py'), []],
  'bank_upgrade': [files('bank_upgrade.py'), []],
  'bank_years': [files('bank_years.py'), []],
  'own_contract': [files('own_contract.py'), []],
}
