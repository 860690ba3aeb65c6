# A French energy community, for `concordat contract new community`.
# Prices are examples: take yours from your statutes, and ask your tax adviser about VAT.
name: solar.beauval
title: Communauté d'énergie de Beauval
effective: 2026-01-01
zone: Europe/Paris
parties:
  organiser: beauval.pmo
  grid: beauval.metering  # another party signs the readings and their corrections
  supplier: beauval.supplier
  tax_office: beauval.tax
terms:
  energy_price: 0.14 EUR/kWh
  member_fee: 0 EUR/kWh
  surplus_price: 0.05 EUR/kWh  # the community buys the surplus and invoices its supplier
  vat: 20 pct
  producer_vat: 20 pct
  invoice_prefix: FA-
  credit_prefix: AF-
  payment_days: 30
