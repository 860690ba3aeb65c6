# For `concordat care apply`. The care office and the city review each other's claims.
name: rijnstad
zone: Europe/Amsterdam
effective: 2024-01-01
laws: [Wlz, Wmo, Jw, Zvw]
contracts:
  care: rijnstad.pgb
  care-recovery: rijnstad.terugvordering
  documents: rijnstad.overeenkomsten
  mandates: rijnstad.machtigingen
title: Persoonsgebonden budget Rijnstad
titles:
  care-office: Zorgregisters Rijnstad
  care-recovery: Terugvorderingen Rijnstad
  documents: Zorgovereenkomsten Rijnstad
  mandates: Machtigingen Rijnstad
office: rijnstad.zorgkantoor
city: rijnstad.gemeente
council: rijnstad.gemeente
court: rijnstad.rechtbank
auditor: rijnstad.rekenkamer
payer: rijnstad.betaalkantoor
funders:
  rijnstad.zorgkantoor:
    officers: {rijnstad.m14: 2099-12-31}
    attests: []
  rijnstad.gemeente:
    officers: {rijnstad.m27: 2099-12-31}
    attests: [parent]
rates:
  Wlz:
    informal: [24 EUR/h from 2024-01-01]
    formal: [60 EUR/h from 2024-01-01]
people: [people.csv]
terms:
  care: {carer_weeks: 10, holder_weeks: 4, carer_may_file: false}
  care-recovery: {free_part: 1.5 pct}
  documents: {back_weeks: 16}
