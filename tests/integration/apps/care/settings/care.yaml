name: rijnstad.pgb
title: Persoonsgebonden budget Rijnstad
effective: 2024-01-01
zone: Europe/Amsterdam
parties: {office: rijnstad.zorgkantoor, city: rijnstad.gemeente, payer: rijnstad.betaalkantoor}
terms: {carer_weeks: 10, holder_weeks: 4, carer_may_file: false}
uses:
  registry.mandates: rijnstad.machtigingen
  documents.care: rijnstad.overeenkomsten
  care.office: rijnstad.registers
