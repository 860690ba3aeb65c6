/* All words of a bill. A row: name, then English, French, Dutch, German; one that is missing does
 * not compile. %1 to %4 stand for what differs, in any order, and all languages have the same
 * (tests/unit/formats/bill/voice_test.c); %% is the sign itself. The words fit any number. */
#ifndef FORMATS_BILL_WORDS_LIST_H
#define FORMATS_BILL_WORDS_LIST_H

#define BILL_WORDS(X)                                                                              \
    /* ---- numbers and dates ---- */                                                              \
    X(EUROS, "€%1", "%1\u00a0€", "€\u00a0%1", "%1\u00a0€")                                         \
    X(PER_CENT, "%1%%", "%1\u00a0%%", "%1%%", "%1\u00a0%%")                                        \
    X(PAIR, "%1: %2", "%1\u00a0: %2", "%1: %2", "%1: %2")                                          \
    X(QUOTED, "“%1”", "«\u00a0%1\u00a0»", "‘%1’", "„%1“")                                          \
    X(SPAN, "%1 to %2", "%1 au %2", "%1 t/m %2", "%1 bis %2")                                      \
    /* ---- the head of a bill ---- */                                                             \
    X(HEADING, "Local energy: %1", "Énergie locale\u00a0: %1", "Lokale energie: %1",               \
      "Lokale Energie: %1")                                                                        \
    X(AS_OF, "As of %1", "Situation au %1", "Stand op %1", "Stand: %1")                            \
    X(REFERENCE, "Your reference: %1", "Votre référence\u00a0: %1", "Uw kenmerk: %1",              \
      "Ihre Kennung: %1")                                                                          \
    X(TO_PAY, "To pay", "À payer", "Te betalen", "Zu zahlen")                                      \
    X(IN_CREDIT, "In your favour", "En votre faveur", "Uw tegoed", "Ihr Guthaben")                 \
    X(NOTHING_DUE, "Nothing to pay", "Rien à payer", "Niets te betalen", "Nichts zu zahlen")       \
    X(BOUGHT_GROSS, "This month, with VAT", "Ce mois, TTC", "Deze maand, incl. btw",               \
      "Dieser Monat, brutto")                                                                      \
    X(SOLD_NET, "Sold this month, before VAT", "Vendu ce mois, HT",                                \
      "Verkocht deze maand, excl. btw", "Verkauft in diesem Monat, netto")                         \
    X(LOCAL_SHARE, "Local share", "Part locale", "Lokaal aandeel", "Lokaler Anteil")               \
    X(COLLECTED, "A direct debit of %1 is under way: do not transfer that amount.",                \
      "Un prélèvement de %1 est en cours\u00a0: ne virez pas ce montant.",                         \
      "Een incasso van %1 is onderweg: maak dat bedrag niet over.",                                \
      "Eine Lastschrift über %1 ist unterwegs: Bitte überweisen Sie diesen Betrag "              \
      "nicht.")                                                                                    \
    X(PAY_TO,                                                                                      \
      "Unless you pay by direct debit, please transfer %1 to %2, IBAN %3, with the "               \
      "reference %4.",                                                                             \
      "Si vous ne payez pas par prélèvement, merci de virer %1 à %2, IBAN %3, avec la"          \
      " référence %4.",                                                                            \
      "Betaalt u niet per incasso, maak dan %1 over aan %2, IBAN %3, met het kenmerk "             \
      "%4.",                                                                                       \
      "Falls Sie nicht per Lastschrift zahlen, überweisen Sie bitte %1 an %2, IBAN "              \
      "%3, Verwendungszweck %4.")                                                                  \
    /* ---- notices ---- */                                                                        \
    X(WRONG,                                                                                       \
      "An amount in the ledger is not what its own figures give. Have it examined "                \
      "before anybody pays.",                                                                      \
      "Un montant du registre ne correspond pas à ses propres chiffres. Faites-le "               \
      "vérifier avant tout paiement.",                                                             \
      "Een bedrag in het register klopt niet met de eigen cijfers. Laat het nakijken "             \
      "voordat iemand betaalt.",                                                                   \
      "Ein Betrag im Register passt nicht zu seinen eigenen Zahlen. Lassen Sie ihn "               \
      "prüfen, bevor jemand zahlt.")                                                               \
    X(OPEN,                                                                                        \
      "Provisional: nothing is billed for this month yet, and the energy may still "               \
      "change.",                                                                                   \
      "Provisoire\u00a0: rien n'est encore facturé pour ce mois, et l'énergie peut "             \
      "encore changer.",                                                                           \
      "Voorlopig: voor deze maand is nog niets gefactureerd, en de energie kan nog "               \
      "wijzigen.",                                                                                 \
      "Vorläufig: Für diesen Monat ist noch nichts abgerechnet, und die Energie kann "           \
      "sich noch ändern.")                                                                         \
    X(CHANGED,                                                                                     \
      "Readings were corrected after this month was billed. The energy shown is the "              \
      "corrected one; the amounts follow with a credit or debit note.",                            \
      "Des relevés ont été corrigés après la facturation de ce mois. L'énergie "             \
      "indiquée est corrigée\u00a0; les montants suivront par un avoir ou une facture"           \
      " complémentaire.",                                                                          \
      "Na het factureren van deze maand zijn meetwaarden gecorrigeerd. De getoonde "               \
      "energie is gecorrigeerd; de bedragen volgen met een credit- of debetnota.",                 \
      "Nach der Abrechnung dieses Monats wurden Messwerte berichtigt. Die gezeigte "               \
      "Energie ist berichtigt; die Beträge folgen mit einer Rechnungskorrektur oder "             \
      "Nachberechnung.")                                                                           \
    X(REPRICED,                                                                                    \
      "A price was corrected after this month was billed. A credit or debit note "                 \
      "follows.",                                                                                  \
      "Un prix a été corrigé après la facturation de ce mois. Un avoir ou une facture"         \
      " complémentaire suivra.",                                                                   \
      "Na het factureren van deze maand is een prijs gecorrigeerd. Er volgt een "                  \
      "credit- of debetnota.",                                                                     \
      "Nach der Abrechnung dieses Monats wurde ein Preis berichtigt. Eine "                        \
      "Rechnungskorrektur oder Nachberechnung folgt.")                                             \
    X(UNBILLED, "Local energy that is not billed yet: %1.",                                        \
      "Énergie locale pas encore facturée\u00a0: %1.",                                             \
      "Lokale energie die nog niet is gefactureerd: %1.",                                          \
      "Noch nicht abgerechnete lokale Energie: %1.")                                               \
    X(UNCOMPARED, "Whether readings were corrected after the billing could not be examined.",      \
      "Il n'a pas été possible de vérifier si des relevés ont été corrigés après la "      \
      "facturation.",                                                                              \
      "Of meetwaarden na het factureren zijn gecorrigeerd, kon niet worden nagegaan.",             \
      "Ob Messwerte nach der Abrechnung berichtigt wurden, ließ sich nicht prüfen.")               \
    X(SUBSTITUTES,                                                                                 \
      "Quarter-hours for which your meter has a substitute value instead of a "                    \
      "reading: %1. Their days are marked with *.",                                                \
      "Quarts d'heure pour lesquels votre compteur a une valeur estimée au lieu d'un "            \
      "relevé\u00a0: %1. Les jours concernés portent un *.",                                       \
      "Kwartieren waarvoor uw meter een geschatte waarde heeft in plaats van een "                 \
      "meting: %1. Die dagen hebben een *.",                                                       \
      "Viertelstunden, für die Ihr Zähler einen Ersatzwert statt eines Messwerts hat:"           \
      " %1. Ihre Tage tragen einen *.")                                                            \
    X(SUBSTITUTES_AROUND,                                                                          \
      "Substitute values in the whole community: %1. Each can move everybody's share.",            \
      "Valeurs estimées dans toute la communauté\u00a0: %1. Chacune peut modifier la "           \
      "part de tous.",                                                                             \
      "Geschatte waarden in de hele gemeenschap: %1. Elk kan ieders aandeel "                      \
      "beïnvloeden.",                                                                              \
      "Ersatzwerte in der ganzen Gemeinschaft: %1. Jeder kann die Anteile aller "                  \
      "verändern.")                                                                                \
    X(GAPS, "Days with all their readings: %1 of %2. What was not read is not counted.",           \
      "Jours avec tous leurs relevés\u00a0: %1 sur %2. Ce qui n'a pas été relevé "             \
      "n'est pas compté.",                                                                         \
      "Dagen met alle metingen: %1 van %2. Wat niet is gemeten, telt niet mee.",                   \
      "Tage mit allen Messwerten: %1 von %2. Was nicht gemessen wurde, zählt nicht.")              \
    X(FEW_DAYS,                                                                                    \
      "The days show %1 of the month's %2 of local energy: the ledger does not have "              \
      "the rest by day.",                                                                          \
      "Les jours montrent %1 sur les %2 d'énergie locale du mois\u00a0: le registre "             \
      "n'a pas le reste par jour.",                                                                \
      "De dagen tonen %1 van de %2 lokale energie van de maand: de rest heeft het "                \
      "register niet per dag.",                                                                    \
      "Die Tage zeigen %1 von %2 lokaler Energie des Monats: Den Rest hat das "                    \
      "Register nicht nach Tagen.")                                                                \
    X(NO_DAYS, "The energy of this month is not available by day.",                                \
      "L'énergie de ce mois n'est pas disponible par jour.",                                       \
      "De energie van deze maand is niet per dag beschikbaar.",                                    \
      "Die Energie dieses Monats liegt nicht nach Tagen vor.")                                     \
    /* ---- energy ---- */                                                                         \
    X(CONSUMPTION, "Your consumption", "Votre consommation", "Uw verbruik", "Ihr Verbrauch")       \
    X(PRODUCTION, "Your production", "Votre production", "Uw productie", "Ihre Erzeugung")         \
    X(USED_IN_WORDS,                                                                               \
      "You used %1, of which %2 came from the community. Your usual supplier bills "               \
      "the other %3.",                                                                             \
      "Vous avez consommé %1, dont %2 venus de la communauté. Votre fournisseur "                \
      "habituel facture les %3 restants.",                                                         \
      "U verbruikte %1, waarvan %2 uit de gemeenschap. Uw gewone leverancier "                     \
      "factureert de overige %3.",                                                                 \
      "Sie haben %1 verbraucht, davon %2 aus der Gemeinschaft. Die übrigen %3 rechnet"            \
      " Ihr üblicher Lieferant ab.")                                                               \
    X(MADE_IN_WORDS,                                                                               \
      "You produced %1, of which %2 went to the community. The other %3 are surplus.",             \
      "Vous avez produit %1, dont %2 livrés à la communauté. Les %3 restants sont du "          \
      "surplus.",                                                                                  \
      "U produceerde %1, waarvan %2 voor de gemeenschap. De overige %3 zijn "                      \
      "overschot.",                                                                                \
      "Sie haben %1 erzeugt, davon %2 für die Gemeinschaft. Die übrigen %3 sind "                \
      "Überschuss.")                                                                               \
    X(SHARING, "What is produced is shared anew for each quarter-hour.",                           \
      "La production est répartie à chaque quart d'heure.",                                        \
      "De productie wordt per kwartier verdeeld.",                                                 \
      "Die Erzeugung wird für jede Viertelstunde neu verteilt.")                                   \
    X(FROM_COMMUNITY, "From the community", "De la communauté", "Uit de gemeenschap",              \
      "Aus der Gemeinschaft")                                                                      \
    X(FROM_SUPPLIER, "From your supplier", "De votre fournisseur", "Van uw leverancier",           \
      "Von Ihrem Lieferanten")                                                                     \
    X(TO_COMMUNITY, "To the community", "À la communauté", "Aan de gemeenschap",                   \
      "An die Gemeinschaft")                                                                       \
    X(SURPLUS, "Surplus", "Surplus", "Overschot", "Überschuss")                                    \
    X(MARK_SUBSTITUTE, "* estimated", "* estimé", "* geschat", "* Ersatzwerte")                    \
    X(MARK_GAP, "? readings missing", "? relevés manquants", "? metingen ontbreken",               \
      "? Messwerte fehlen")                                                                        \
    X(BY_DAY, "%1, by day", "%1, par jour", "%1, per dag", "%1, nach Tagen")                       \
    X(DAY, "Day", "Jour", "Dag", "Tag")                                                            \
    X(TOTAL, "Total", "Total", "Totaal", "Summe")                                                  \
    X(NOT_READ, "no reading", "pas de relevé", "geen meting", "kein Messwert")                     \
    X(PART_READ, "incomplete", "incomplet", "onvolledig", "unvollständig")                         \
    /* ---- the account ---- */                                                                    \
    X(ACCOUNT, "Your account", "Votre compte", "Uw rekening", "Ihr Konto")                         \
    X(ACCOUNT_SALES, "Your account for sales", "Votre compte de ventes",                           \
      "Uw rekening voor verkopen", "Ihr Konto für Verkäufe")                                       \
    X(DATE, "Date", "Date", "Datum", "Datum")                                                      \
    X(AMOUNT, "Amount", "Montant", "Bedrag", "Betrag")                                             \
    X(OWED_BEFORE, "Still to pay from before", "Restant dû antérieur",                             \
      "Nog te betalen van eerder", "Noch offen von früher")                                        \
    X(CREDIT_BEFORE, "Credit from before", "Solde antérieur en votre faveur", "Tegoed van eerder", \
      "Guthaben von früher")                                                                       \
    X(THIS_MONTH, "Billed for %1", "Facturation\u00a0: %1", "Afrekening %1", "Abrechnung %1")      \
    X(BILLED, "Billing of a month", "Facturation d'un mois", "Afrekening van een maand",           \
      "Abrechnung eines Monats")                                                                   \
    X(RECEIVED, "Your payment", "Votre paiement", "Uw betaling", "Ihre Zahlung")                   \
    X(PAID_OUT, "Paid out to you", "Versement en votre faveur", "Aan u uitbetaald",                \
      "An Sie ausgezahlt")                                                                         \
    X(RETURNED, "Payment returned or undone", "Paiement rejeté ou annulé",                         \
      "Betaling teruggeboekt", "Zahlung zurückgebucht")                                            \
    X(SET_OFF, "Set off between your accounts", "Compensation entre vos comptes",                  \
      "Verrekend tussen uw rekeningen", "Zwischen Ihren Konten verrechnet")                        \
    X(OTHER, "Other entry", "Autre écriture", "Andere boeking", "Andere Buchung")                  \
    /* ---- documents ---- */                                                                      \
    X(INVOICE, "Invoice", "Facture", "Factuur", "Rechnung")                                        \
    X(CREDIT_NOTE, "Credit note", "Avoir", "Creditnota", "Rechnungskorrektur")                     \
    X(DEBIT_NOTE, "Debit note", "Facture complémentaire", "Debetnota", "Nachberechnung")           \
    X(CORRECTION, "Corrected invoice", "Facture rectificative", "Gecorrigeerde factuur",           \
      "Berichtigte Rechnung")                                                                      \
    X(NUMBERED, "%1 no.\u00a0%2", "%1 n°\u00a0%2", "%1 nr.\u00a0%2", "%1 Nr.\u00a0%2")             \
    X(BOUGHT, "What you bought", "Vos achats", "Wat u kocht", "Ihre Käufe")                        \
    X(SOLD, "What you sold", "Vos ventes", "Wat u verkocht", "Ihre Verkäufe")                      \
    X(SOLD_IN_WORDS,                                                                               \
      "Each buyer's bill has the document with its computation. Your account receives"             \
      " the amounts without VAT and excise; those are booked apart.",                              \
      "Chaque acheteur reçoit le document avec son calcul. Votre compte reçoit les "             \
      "montants hors TVA et accise\u00a0; celles-ci sont comptabilisées à part.",                  \
      "Elke koper krijgt het document met de berekening. Uw rekening ontvangt de "                 \
      "bedragen zonder btw en accijns; die worden apart geboekt.",                                 \
      "Jeder Käufer erhält den Beleg mit seiner Berechnung. Ihr Konto erhält die "              \
      "Beträge ohne Umsatz- und Stromsteuer; diese werden getrennt gebucht.")                      \
    X(OF_WHICH_EXCISE, "Excise duty in these amounts: %1.",                                        \
      "Accise comprise dans ces montants\u00a0: %1.", "Accijns in deze bedragen: %1.",             \
      "In diesen Beträgen enthaltene Stromsteuer: %1.")                                            \
    X(FEE_ALONE, "Fee", "Frais", "Bijdrage", "Beitrag")                                            \
    X(TOTAL_NET, "Total before VAT", "Total HT", "Totaal excl. btw", "Summe netto")                \
    X(DOCUMENT, "Document", "Document", "Document", "Beleg")                                       \
    X(SELLER, "Seller", "Vendeur", "Verkoper", "Verkäufer")                                        \
    X(BUYER, "Buyer", "Acheteur", "Koper", "Käufer")                                               \
    X(ISSUED, "Date of issue", "Date d'émission", "Factuurdatum", "Rechnungsdatum")                \
    X(DUE, "Due date", "Échéance", "Vervaldatum", "Fällig am")                                     \
    X(PERIOD, "Period of supply", "Livraison", "Leveringsperiode", "Leistungszeitraum")            \
    X(SERIES, "Series", "Série", "Reeks", "Nummernkreis")                                          \
    X(CITES, "Corrects invoice no.\u00a0%1 of %2.", "Rectifie la facture n°\u00a0%1 de %2.",       \
      "Corrigeert factuur nr.\u00a0%1 van %2.", "Berichtigt Rechnung Nr.\u00a0%1 von %2.")         \
    X(JOINT, "Part of the organiser's document no.\u00a0%1.",                                      \
      "Partie du document n°\u00a0%1 de l'organisateur.",                                          \
      "Onderdeel van document nr.\u00a0%1 van de organisator.",                                    \
      "Teil des Belegs Nr.\u00a0%1 des Organisators.")                                             \
    X(ISSUED_FOR, "Issued by %1 in the seller's name and on its behalf.",                          \
      "Document émis par %1 au nom et pour le compte du vendeur.",                                 \
      "Uitgereikt door %1 in naam en voor rekening van de verkoper.",                              \
      "Ausgestellt von %1 im Namen und für Rechnung des Verkäufers.")                              \
    X(VAT_NUMBER, "VAT number", "N° de TVA", "Btw-nummer", "USt-IdNr.")                            \
    X(REGISTRATION, "Register number", "N° d'immatriculation", "Registratienummer",                \
      "Registernummer")                                                                            \
    X(DESCRIPTION, "Description", "Désignation", "Omschrijving", "Bezeichnung")                    \
    X(ENERGY, "Energy", "Énergie", "Energie", "Energie")                                           \
    X(PRICE, "Price before VAT", "Prix HT", "Prijs excl. btw", "Preis netto")                      \
    X(VAT, "VAT", "TVA", "Btw", "USt.")                                                            \
    X(NET, "Before VAT", "Montant HT", "Excl. btw", "Netto")                                       \
    X(GROSS, "With VAT", "Montant TTC", "Incl. btw", "Brutto")                                     \
    X(LOCAL_ENERGY, "Local energy", "Énergie locale", "Lokale energie", "Lokale Energie")          \
    X(FEE, "Fee of the community", "Frais de la communauté", "Bijdrage aan de gemeenschap",        \
      "Beitrag zur Gemeinschaft")                                                                  \
    X(FEE_ON, "Fee on energy from %1", "Frais sur l'énergie de %1",                                \
      "Bijdrage over energie van %1", "Beitrag auf Energie von %1")                                \
    X(EXCISE, "Excise duty", "Accise", "Accijns", "Stromsteuer")                                   \
    X(UNDONE, "%1, as billed before", "%1, déjà facturé", "%1, eerder gefactureerd",               \
      "%1, bisher berechnet")                                                                      \
    X(EARLIER, "Billed before, with VAT", "Déjà facturé, TTC", "Eerder gefactureerd, incl. btw",   \
      "Bisher berechnet, brutto")                                                                  \
    X(VAT_ON, "VAT %1 on %2", "TVA %1 sur %2", "Btw %1 over %2", "USt. %1 auf %2")                 \
    X(REVERSE, "Reverse charge: the buyer owes the VAT",                                           \
      "Autoliquidation\u00a0: la TVA est due par l'acheteur",                                      \
      "Btw verlegd: de koper is de btw verschuldigd",                                              \
      "Steuerschuldnerschaft des Leistungsempfängers")                                             \
    X(TOTAL_GROSS, "Total with VAT", "Total TTC", "Totaal incl. btw", "Summe brutto")              \
    /* ---- why ---- */                                                                            \
    X(WHY, "Why this amount", "Pourquoi ce montant", "Waarom dit bedrag", "Warum dieser Betrag")   \
    X(WHY_EXACT, "%1 × %2 = %3.", "%1 × %2 = %3.", "%1 × %2 = %3.", "%1 × %2 = %3.")               \
    X(WHY_ROUNDED, "%1 × %2 = %3, rounded to %4.", "%1 × %2 = %3, arrondi à %4.",                  \
      "%1 × %2 = %3, afgerond %4.", "%1 × %2 = %3, gerundet %4.")                                  \
    X(WHY_DIFFERS, "%1 × %2 = %3, but the ledger says %4.",                                        \
      "%1 × %2 = %3, mais le registre indique %4.",                                                \
      "%1 × %2 = %3, maar het register vermeldt %4.", "%1 × %2 = %3, im Register steht aber %4.")  \
    X(WHY_FIXED, "a fixed amount for the month, %1.", "un forfait pour le mois, %1.",              \
      "een vast bedrag voor de maand, %1.", "ein fester Betrag für den Monat, %1.")                \
    X(WHY_UNKNOWN, "%1; the ledger has not kept the price.",                                       \
      "%1\u00a0; le registre n'a pas conservé le prix.",                                           \
      "%1; het register heeft de prijs niet bewaard.",                                             \
      "%1; das Register hat den Preis nicht aufbewahrt.")                                          \
    X(WHY_JOINT, "Of this, %1 stand with the energy, which leaves %2.",                            \
      "Dont %1 figurent avec l'énergie\u00a0; il reste %2.",                                       \
      "Daarvan staat %1 bij de energie; blijft over %2.",                                          \
      "Davon stehen %1 bei der Energie; es bleiben %2.")                                           \
    X(WHY_NOTE,                                                                                    \
      "The month was computed anew. What was billed before is taken back, so that "                \
      "only the difference counts.",                                                               \
      "Le mois a été recalculé. Ce qui était déjà facturé est déduit\u00a0: seule la "     \
      "différence compte.",                                                                        \
      "De maand is opnieuw berekend. Wat eerder is gefactureerd gaat eraf, zodat "                 \
      "alleen het verschil telt.",                                                                 \
      "Der Monat wurde neu berechnet. Das bisher Berechnete wird abgezogen, sodass "               \
      "nur der Unterschied zählt.")                                                                \
    X(CLAUSE, "Clause %1", "Article %1", "Artikel %1", "Klausel %1")                               \
    X(CLAUSES, "The clauses, in the contract's own words",                                         \
      "Les articles, dans les termes du contrat", "De artikelen, in de woorden van het contract",  \
      "Die Klauseln, im Wortlaut des Vertrags")                                                    \
    X(SOURCE,                                                                                      \
      "All amounts are those of the ledger: contract %1, version %2, read on %3 at "               \
      "record %4.",                                                                                \
      "Tous les montants sont ceux du registre\u00a0: contrat %1, version %2, lu le "              \
      "%3 à l'enregistrement %4.",                                                                 \
      "Alle bedragen komen uit het register: contract %1, versie %2, gelezen op %3 "               \
      "bij record %4.",                                                                            \
      "Alle Beträge stammen aus dem Register: Vertrag %1, Version %2, gelesen am %3 "             \
      "bei Eintrag %4.")                                                                           \
    /* ---- what an invoice lacks ---- */                                                          \
    X(MISSING, "Missing for a lawful invoice: %1.",                                                \
      "Il manque pour une facture conforme\u00a0: %1.", "Voor een geldige factuur ontbreekt: %1.", \
      "Für eine ordnungsgemäße Rechnung fehlt: %1.")                                               \
    X(NO_NUMBER, "number and date in the seller's series",                                         \
      "numéro et date dans la série du vendeur", "nummer en datum in de reeks van de verkoper",    \
      "Nummer und Datum im Nummernkreis des Verkäufers")                                           \
    X(NO_PRICES, "unit price and rate of VAT", "prix unitaire et taux de TVA",                     \
      "eenheidsprijs en btw-tarief", "Einzelpreis und Steuersatz")                                 \
    X(NO_SELLER_NAME, "the seller's name", "nom du vendeur", "naam van de verkoper",               \
      "Name des Verkäufers")                                                                       \
    X(NO_SELLER_ADDRESS, "the seller's address", "adresse du vendeur", "adres van de verkoper",    \
      "Anschrift des Verkäufers")                                                                  \
    X(NO_SELLER_VAT, "the seller's VAT number", "n° de TVA du vendeur",                            \
      "btw-nummer van de verkoper", "USt-IdNr. des Verkäufers")                                    \
    X(NO_SELLER_REGISTRATION, "the seller's SIREN", "SIREN du vendeur", "SIREN van de verkoper",   \
      "SIREN des Verkäufers")                                                                      \
    X(NO_EXEMPTION, "why no VAT is charged", "motif de l'absence de TVA",                          \
      "reden waarom geen btw geldt", "Grund der Steuerbefreiung")                                  \
    X(NO_BUYER_NAME, "the buyer's name", "nom de l'acheteur", "naam van de koper",                 \
      "Name des Käufers")                                                                          \
    X(NO_BUYER_ADDRESS, "the buyer's address", "adresse de l'acheteur", "adres van de koper",      \
      "Anschrift des Käufers")                                                                     \
    X(NO_BUYER_VAT, "the buyer's VAT number", "n° de TVA de l'acheteur",                           \
      "btw-nummer van de koper", "USt-IdNr. des Käufers")                                          \
    /* ---- the accountant's tables ---- */                                                        \
    X(MEMBERS, "Members", "Membres", "Leden", "Mitglieder")                                        \
    X(DOCUMENTS, "Documents", "Documents", "Documenten", "Belege")                                 \
    X(LINES, "Lines", "Lignes", "Regels", "Positionen")                                            \
    X(DAYS, "Days", "Jours", "Dagen", "Tage")                                                      \
    X(ACCOUNTS, "Accounts", "Comptes", "Rekeningen", "Konten")                                     \
    X(MONTH, "Month", "Mois", "Maand", "Monat")                                                    \
    X(PARTY, "Party", "Identifiant", "Kenmerk", "Kennung")                                         \
    X(NAME, "Name", "Nom", "Naam", "Name")                                                         \
    X(NUMBER, "Number", "Numéro", "Nummer", "Nummer")                                              \
    X(CORRECTS, "Corrects", "Rectifie", "Corrigeert", "Berichtigt")                                \
    X(RATE, "Rate of VAT", "Taux de TVA", "Btw-tarief", "Steuersatz")                              \
    X(USED, "Consumption", "Consommation", "Verbruik", "Verbrauch")                                \
    X(MADE, "Production", "Production", "Productie", "Erzeugung")                                  \
    X(BOUGHT_SUM, "Bought, with VAT", "Achats TTC", "Gekocht, incl. btw", "Gekauft, brutto")       \
    X(SOLD_SUM, "Sold, before VAT", "Ventes HT", "Verkocht, excl. btw", "Verkauft, netto")         \
    X(SOLD_TAX, "VAT on sales", "TVA collectée", "Btw over verkopen", "USt. auf Verkäufe")         \
    X(SUBSTITUTE_COUNT, "Substitute values", "Valeurs estimées", "Geschatte waarden",              \
      "Ersatzwerte")                                                                               \
    X(GAP_COUNT, "Missing readings", "Relevés manquants", "Ontbrekende metingen",                  \
      "Fehlende Messwerte")                                                                        \
    X(ACCOUNT_NAME, "Account", "Compte", "Rekening", "Konto")                                      \
    X(OPENING, "Opening balance", "Solde initial", "Beginsaldo", "Anfangssaldo")                   \
    X(BALANCE, "Balance", "Solde", "Saldo", "Saldo")                                               \
    X(RECORD, "Record", "Enregistrement", "Record", "Eintrag")                                     \
    X(CLAUSE_NUMBER, "Clause", "Article", "Artikel", "Klausel")                                    \
    X(REMARKS, "Remarks", "Remarques", "Opmerkingen", "Hinweise")

#endif
