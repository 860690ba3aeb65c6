# A French collective self-consumption operation, for `concordat contract new solar`.
# Prices and deadlines are examples: take yours from your statutes.
name: solar.beauval
title: Autoconsommation collective de Beauval
effective: 2026-01-01
zone: Europe/Paris
parties:
  organiser: beauval.pmo
  grid: beauval.metering  # another party signs the readings and their corrections
  supplier: beauval.supplier
  tax_office: beauval.tax
terms:
  vat: 20 pct  # the standard rate; ask your tax adviser whether an exemption applies
  member_fee: 0.008 EUR/kWh
  surplus_price: [0.05 EUR/kWh, 0.04 EUR/kWh from 2027-01-01]
  payment_days: 30
