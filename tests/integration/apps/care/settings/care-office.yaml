name: rijnstad.registers
title: Zorgregisters Rijnstad
effective: 2024-01-01
zone: Europe/Amsterdam
parties: {office: rijnstad.zorgkantoor, city: rijnstad.gemeente, auditor: rijnstad.rekenkamer}
uses: {registry.mandates: rijnstad.machtigingen}
