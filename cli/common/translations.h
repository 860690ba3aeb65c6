/* All words of `concordat proposal show`, in the languages of those who read it. A row: name, then
 * English, French, Dutch, German; one that is missing does not compile. %1 to %5 stand for what
 * differs, in any order, and all languages have the same (tests/unit/cli/common/i18n_test.c).
 *
 * The words fit any number: "voters: 1" needs no plural. */
#ifndef CLI_COMMON_TRANSLATIONS_H
#define CLI_COMMON_TRANSLATIONS_H

#define WORDS(X)                                                                                   \
    /* "17 April 2026" and hours and minutes */                                                    \
    X(TIME, "%1, %2:%3 UTC", "%1 à %2 h %3 UTC", "%1 om %2.%3 uur UTC", "%1 um %2:%3 Uhr UTC")     \
    /* ---- the proposal ---- */                                                                   \
    X(PROPOSAL, "proposal %1 of %2: %3", "proposition %1, présentée par %2 : %3",                  \
      "voorstel %1 van %2: %3", "Vorschlag %1 von %2: %3")                                         \
    X(DO_CONTRACT, "a contract comes into force", "un contrat entre en vigueur",                   \
      "een contract treedt in werking", "ein Vertrag tritt in Kraft")                              \
    X(DO_JOIN, "an institution joins", "une institution rejoint le registre",                      \
      "een instelling treedt toe", "eine Institution tritt bei")                                   \
    X(DO_LEAVE, "an institution leaves", "une institution quitte le registre",                     \
      "een instelling treedt uit", "eine Institution scheidet aus")                                \
    X(DO_NODE_ADD, "a node is added", "un nœud est ajouté", "een knooppunt komt erbij",            \
      "ein Knoten kommt hinzu")                                                                    \
    X(DO_NODE_PROMOTE, "a node gets a vote", "un nœud reçoit le droit de vote",                    \
      "een knooppunt gaat meestemmen", "ein Knoten stimmt künftig mit")                            \
    X(DO_NODE_DEMOTE, "a node loses its vote", "un nœud perd le droit de vote",                    \
      "een knooppunt stemt niet meer mee", "ein Knoten stimmt nicht mehr mit")                     \
    X(DO_NODE_REMOVE, "a node is removed", "un nœud est retiré", "een knooppunt vervalt",          \
      "ein Knoten entfällt")                                                                       \
    X(DO_NODE_REPLACE, "a node is replaced", "un nœud est remplacé",                               \
      "een knooppunt wordt vervangen", "ein Knoten wird ersetzt")                                  \
    X(DO_NODE_UPDATE, "a node gets other addresses or keys",                                       \
      "un nœud change d'adresses ou de clés", "een knooppunt krijgt andere adressen of sleutels",  \
      "ein Knoten bekommt andere Adressen oder Schlüssel")                                         \
    X(DO_SETTING, "a setting of the ledger changes", "un réglage du registre change",              \
      "een parameter van het register wijzigt", "eine Einstellung des Registers ändert sich")      \
    X(DO_MEASURE, "contracts can count in one more measure",                                       \
      "les contrats peuvent compter dans une unité de plus",                                       \
      "contracten kunnen met een extra eenheid rekenen",                                           \
      "Verträge können mit einer weiteren Einheit rechnen")                                        \
    X(DO_SIGHT, "somebody may see more, until a day",                                              \
      "quelqu'un pourra voir davantage, jusqu'à une date", "iemand mag tot een datum meer zien",   \
      "jemand darf bis zu einem Tag mehr sehen")                                                   \
    X(DO_NAME, "a name gets another institution", "un nom passe à une autre institution",          \
      "een naam gaat naar een andere instelling",                                                  \
      "ein Name gehört künftig zu einer anderen "                                                \
      "Institution")                                                                               \
    X(DO_ERASE, "the content of a request is erased for good",                                     \
      "le contenu d'une demande est effacé définitivement",                                        \
      "de inhoud van een verzoek wordt voorgoed gewist",                                           \
      "der Inhalt eines Antrags wird endgültig gelöscht")                                          \
    X(DO_KEYS_RESTORE, "an institution gets a new governance key",                                 \
      "une institution reçoit une nouvelle clé de gouvernance",                                    \
      "een instelling krijgt een nieuwe governance-sleutel",                                       \
      "eine Institution bekommt einen neuen Governance-Schlüssel")                                 \
    X(NOTE, "\"%1\"", "« %1 »", "“%1”", "„%1“")                                                    \
    X(AGREE, "%1: %2 of %3 needed agree", "%1 ; accords : %2 sur les %3 nécessaires",              \
      "%1; akkoord: %2 van de %3 die nodig zijn", "%1; Zustimmungen: %2 von %3 nötigen")           \
    X(OPEN, "open", "vote en cours", "stemming loopt", "Abstimmung läuft")                         \
    X(AGREED, "agreed", "acceptée", "aangenomen", "angenommen")                                    \
    X(EXECUTED, "executed", "appliquée", "uitgevoerd", "ausgeführt")                               \
    X(FAILED, "failed", "irréalisable", "niet uitvoerbaar", "nicht ausführbar")                    \
    X(REFUSED, "refused", "refusée", "verworpen", "abgelehnt")                                     \
    X(EXPIRED, "expired", "échue", "verlopen", "abgelaufen")                                       \
    X(WITHDRAWN, "withdrawn", "retirée", "ingetrokken", "zurückgezogen")                           \
    X(UNKNOWN, "unknown", "état inconnu", "onbekend", "unbekannt")                                 \
    X(IMPOSSIBLE, "not possible any more, clause %1: %2", "n'est plus possible, article %1 : %2",  \
      "niet meer mogelijk, artikel %1: %2", "nicht mehr möglich, Ziffer %1: %2")                   \
    X(YES, "yes: %1", "oui : %1", "ja: %1", "Ja: %1")                                              \
    X(NO, "no: %1", "non : %1", "nee: %1", "Nein: %1")                                             \
    X(ABSTAIN, "abstain: %1", "abstention : %1", "onthouding: %1", "Enthaltung: %1")               \
    X(MISSING, "missing: %1", "vote attendu de : %1", "stem ontbreekt nog van: %1",                \
      "Stimme fehlt noch von: %1")                                                                 \
    X(SILENT, "did not vote: %1", "sans vote : %1", "niet gestemd: %1", "nicht abgestimmt: %1")    \
    X(ENDED, "ended in block %1, %2", "terminée au bloc %1, le %2",                                \
      "afgesloten in blok %1, op %2", "beendet in Block %1, am %2")                                \
    X(UNTIL, "votes count until %1", "les votes comptent jusqu'au %1", "stemmen tellen tot %1",    \
      "Stimmen zählen bis zum %1")                                                                 \
    X(FROM, "in force from %1, if it is agreed",                                                   \
      "en vigueur à partir du %1, si elle est acceptée",                                           \
      "geldt vanaf %1, als het wordt aangenomen", "gilt ab dem %1, falls angenommen")              \
    X(RESTORE,                                                                                     \
      "in force then, if %1 institutions agree; the one concerned ends it by voting no\n"          \
      "  with a governance key that it still has",                                                 \
      "en vigueur à cette date, si %1 institutions sont d'accord ; l'institution concernée\n"    \
      "  y met fin en votant non avec une clé de gouvernance qu'elle a encore",                    \
      "geldt dan, als %1 instellingen akkoord zijn; de betrokken instelling beëindigt\n"          \
      "  het door nee te stemmen met een governance-sleutel die zij nog heeft",                    \
      "gilt dann, wenn %1 Institutionen zustimmen; die betroffene Institution beendet\n"           \
      "  ihn, indem sie mit einem Governance-Schlüssel, den sie noch hat, mit Nein stimmt")        \
    X(AT_ONCE, "in force as soon as %1 institutions agree",                                        \
      "en vigueur dès que %1 institutions sont d'accord",                                          \
      "geldt zodra %1 instellingen akkoord zijn", "gilt, sobald %1 Institutionen zustimmen")       \
    X(OFFLINE, "offline: %1", "sans réseau : %1", "zonder netwerk: %1", "ohne Netz: %1")           \
    /* ---- what it changes ---- */                                                                \
    X(AGAINST, "against version %1:", "par rapport à la version %1 :",                             \
      "vergeleken met versie %1:", "gegenüber Fassung %1:")                                        \
    X(NEW_CONTRACT, "a new contract (`--text` prints it):",                                        \
      "un nouveau contrat (`--text` en affiche le texte) :",                                       \
      "een nieuw contract (`--text` toont de tekst):",                                             \
      "ein neuer Vertrag (`--text` zeigt seinen Text):")                                           \
    X(PART_NEW, "new: %1", "nouveau : %1", "nieuw: %1", "neu: %1")                                 \
    X(PART_CHANGED, "changed: %1", "modifié : %1", "gewijzigd: %1", "geändert: %1")                \
    X(PART_GONE, "gone: %1", "supprimé : %1", "vervallen: %1", "entfallen: %1")                    \
    X(SAME_TEXT, "the texts say the same", "les deux textes disent la même chose",                 \
      "de teksten zeggen hetzelfde", "beide Texte sagen dasselbe")                                 \
    X(NODE, "%1 of %2, %3, peers %4, clients %5",                                                  \
      "%1 (%2), %3, adresse pour les nœuds %4, pour les clients %5",                               \
      "%1 van %2, %3, adres voor knooppunten %4, voor clients %5",                                 \
      "%1 von %2, %3, Adresse für Knoten %4, für Clients %5")                                      \
    X(NEXT_KEY, "%1, with a next key", "%1, avec une clé suivante",                                \
      "%1, met een volgende sleutel", "%1, mit einem nächsten Schlüssel")                          \
    X(VOTER, "voter", "votant", "stemt mee", "stimmt mit")                                         \
    X(STANDBY, "standby", "en réserve", "reserve", "in Reserve")                                   \
    X(NODE_BEFORE, "the node before: %1", "le nœud avant : %1", "het knooppunt vooraf: %1",        \
      "der Knoten vorher: %1")                                                                     \
    X(NODE_AFTER, "the node after:  %1", "le nœud après : %1", "het knooppunt daarna: %1",         \
      "der Knoten danach: %1")                                                                     \
    X(VOTERS, "voters: %1 before, %2 after", "nœuds votants : %1 avant, %2 après",                 \
      "stemmende knooppunten: vooraf %1, daarna %2", "stimmende Knoten: vorher %1, danach %2")     \
    X(SURVIVED, "failures survived: %1 before, %2 after",                                          \
      "pannes supportées : %1 avant, %2 après",                                                    \
      "storingen die het register doorstaat: vooraf %1, daarna %2",                                \
      "Ausfälle, die das Register übersteht: vorher %1, danach %2")                                \
    /* ---- a month on which a contract was tried ---- */                                          \
    X(TRIED, "tried on %1: what accounts would hold today, less what they hold",                   \
      "appliqué à %1 : ce que les comptes contiendraient aujourd'hui, moins ce qu'ils "          \
      "contiennent",                                                                               \
      "toegepast op %1: wat rekeningen vandaag zouden bevatten, min wat zij bevatten",             \
      "angewandt auf %1: was Konten heute enthielten, abzüglich dessen, was sie enthalten")        \
    X(GROUP, "%2, %1 accounts: %3 together", "%2, %1 comptes : %3 au total",                       \
      "%2, %1 rekeningen: samen %3", "%2, %1 Konten: zusammen %3")                                 \
    X(GROUP_OF, "%2 of %3, %1 accounts: %4 together", "%2 (%3), %1 comptes : %4 au total",         \
      "%2 van %3, %1 rekeningen: samen %4", "%2 von %3, %1 Konten: zusammen %4")                   \
    X(LOSE, "accounts that lose anything: %1", "comptes perdants : %1",                            \
      "rekeningen met verlies: %1", "Konten mit Verlust: %1")                                      \
    X(LOSE_MORE, "accounts that lose more than %1: %2", "comptes qui perdent plus de %1 : %2",     \
      "rekeningen die meer dan %1 verliezen: %2", "Konten, die mehr als %1 verlieren: %2")         \
    X(UNTOLD, "not told, for it would tell of fewer than five",                                    \
      "non indiqué, car cela en révélerait moins de cinq",                                         \
      "niet vermeld, want het zou iets zeggen over minder dan vijf",                               \
      "keine Angabe, denn sie beträfe weniger als fünf")                                           \
    X(AVERAGE, "%1 accounts: %2 on the average", "%1 comptes : %2 en moyenne",                     \
      "%1 rekeningen: gemiddeld %2", "%1 Konten: im Durchschnitt %2")                              \
    X(HIDDEN, "accounts in groups of fewer than five, which are not shown: %1",                    \
      "comptes dans des groupes de moins de cinq, qui ne sont pas affichés : %1",                  \
      "rekeningen in groepen van minder dan vijf, die niet worden getoond: %1",                    \
      "Konten in Gruppen von weniger als fünf, die nicht gezeigt werden: %1")

#endif
