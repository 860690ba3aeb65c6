name: taxes.annecy
title: Impôts locaux d’Annecy
effective: 2026-01-01
zone: Europe/Paris
parties:
  office: annecy.fisc          # assesses, and answers objections
  collector: annecy.fisc       # orders debits and refunds
  bank: annecy.fisc            # imports statements
  council: annecy.conseil      # co-signs rates
  controller: annecy.controle  # co-signs relief
terms:
  days_to_pay: 45
  days_to_object: 60
  reminder_fee: 7.50 EUR
  penalty: 10 pct
