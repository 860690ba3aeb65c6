name: votes.lac
title: Votes de Saint-Lac
effective: 2026-01-01
zone: Europe/Paris
parties: {clerk: greffe.lac, registrar: registre.lac, observer: observateur.lac}
terms: {objection_days: 7}
