name: monnaie.galet
title: Le Galet, monnaie locale de Saint-Aubin
effective: 2026-01-01
zone: Europe/Paris
parties:
  board: galet.bureau
  bank: galet.bureau  # the board books the bank's statements itself
  audit: galet.controle
  common: galet.commun
terms:
  redemption_fee: 2 pct
  private_cap: 1500 GAL
  idle_part: 0 pct
  year_limit: 1000000 GAL
  iban: FR2200000000000000000000099
  account_holder: Association Le Galet
measures:
  CIG: GAL
