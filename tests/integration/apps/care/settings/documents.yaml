name: rijnstad.overeenkomsten
title: Zorgovereenkomsten Rijnstad
effective: 2024-01-01
zone: Europe/Amsterdam
parties: {council: rijnstad.gemeente, court: rijnstad.rechtbank, office: rijnstad.zorgkantoor}
terms: {back_weeks: 16}
uses: {registry.mandates: rijnstad.machtigingen}
