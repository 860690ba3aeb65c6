name: votes.canal
title: Votes des membres du Canal
effective: 2026-01-01
zone: Europe/Paris
parties: {clerk: canal.bureau, roll: canal.liste, observer: canal.controle}
terms: {objection_days: 7}
