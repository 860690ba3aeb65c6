"""The service's own texts. That of a document is archived with it (apps/formats/document/mail.c).

A subject names the sender, and no text urges the reader or asks for anything by e-mail.
"""
import re
import unicodedata

LANGUAGES = {"en": "en english anglais engels englisch",
             "fr": "fr french francais frans franzosisch",
             "nl": "nl dutch neerlandais nederlands niederlandisch",
             "de": "de german allemand duits deutsch"}
SUBJECTS = {"en": "{sender}: {subject}", "fr": "{sender}\xa0: {subject}",
            "nl": "{sender}: {subject}", "de": "{sender}: {subject}"}
FRAMES = {"en": "Hello,\n\n{}\n\nKind regards,\n{}\n",
          "fr": "Bonjour,\n\n{}\n\nCordialement,\n{}\n",
          "nl": "Goedendag,\n\n{}\n\nMet vriendelijke groet,\n{}\n",
          "de": "Guten Tag!\n\n{}\n\nMit freundlichen Grüßen\n{}\n"}
ONLINE = {"en": "You can see your documents and what is due today on our website:\n{site}",
          "fr": "Retrouvez vos documents et votre situation à jour sur notre site\xa0:\n{site}",
          "nl": "Uw documenten en de actuele stand vindt u op onze website:\n{site}",
          "de": "Ihre Dokumente und den aktuellen Stand finden Sie auf unserer Website:\n{site}"}
# A subject and a text. "invoice" and "letter" are for documents without a usable text of their own.
TEXTS = {
    "invoice": {
        "en": ("billing document {number}",
               "Please find attached billing document {number}. It states the amount, and whether "
               "you need to do anything.\n\n" + ONLINE["en"]),
        "fr": ("document de facturation {number}",
               "Veuillez trouver en pièce jointe le document de facturation {number}. Il indique "
               "le montant et, le cas échéant, ce que vous devez faire.\n\n" + ONLINE["fr"]),
        "nl": ("afrekening {number}",
               "In de bijlage vindt u afrekening {number}. Daarin staat het bedrag en of u iets "
               "moet doen.\n\n" + ONLINE["nl"]),
        "de": ("Abrechnung {number}",
               "Im Anhang finden Sie die Abrechnung {number}. Darin stehen der Betrag und ob Sie "
               "etwas tun müssen.\n\n" + ONLINE["de"])},
    "letter": {
        "en": ("our letter {number}",
               "Please find attached our letter {number}.\n\n" + ONLINE["en"]),
        "fr": ("notre courrier {number}",
               "Veuillez trouver en pièce jointe notre courrier {number}.\n\n" + ONLINE["fr"]),
        "nl": ("onze brief {number}",
               "In de bijlage vindt u onze brief {number}.\n\n" + ONLINE["nl"]),
        "de": ("unser Schreiben {number}",
               "Im Anhang finden Sie unser Schreiben {number}.\n\n" + ONLINE["de"])},
    "outdated": {
        "en": ("our letter {number}",
               "Please find attached our letter {number}. What you owe, or how it is paid, has "
               "changed since we wrote it.\n\n" + ONLINE["en"]),
        "fr": ("notre courrier {number}",
               "Veuillez trouver en pièce jointe notre courrier {number}. Depuis sa rédaction, le "
               "montant dû ou son mode de paiement a changé.\n\n" + ONLINE["fr"]),
        "nl": ("onze brief {number}",
               "In de bijlage vindt u onze brief {number}. Het openstaande bedrag of de "
               "betaalwijze is sindsdien gewijzigd.\n\n" + ONLINE["nl"]),
        "de": ("unser Schreiben {number}",
               "Im Anhang finden Sie unser Schreiben {number}. Der offene Betrag oder die "
               "Zahlungsweise hat sich seitdem geändert.\n\n" + ONLINE["de"])},
    "task": {
        "en": ("an update in your online account",
               "There is a new document, decision or task in your online account. To protect your "
               "privacy, this e-mail gives no details.\n\nYou can read it on our website, where "
               "you sign in as usual:\n{site}\n\nWe never ask for a code or your bank details by "
               "e-mail."),
        "fr": ("du nouveau dans votre espace en ligne",
               "Un document, une décision ou une démarche figure dans votre espace en ligne. Pour "
               "protéger votre vie privée, cet e-mail n’en dit pas plus.\n\nPour en prendre "
               "connaissance, connectez-vous comme d’habitude sur notre site\xa0:\n{site}\n\nNous "
               "ne vous demandons jamais de code ni de coordonnées bancaires par e-mail."),
        "nl": ("nieuw in uw online account",
               "Er staat een document, besluit of taak in uw online account. Om uw privacy te "
               "beschermen staan er geen details in deze e-mail.\n\nU leest het op onze website, "
               "waar u inlogt zoals u gewend bent:\n{site}\n\nWij vragen nooit per e-mail om een "
               "code of uw bankgegevens."),
        "de": ("Neues in Ihrem Online-Konto",
               "In Ihrem Online-Konto liegt ein Dokument, eine Entscheidung oder eine Aufgabe. Zum "
               "Schutz Ihrer Daten nennt diese E-Mail keine Einzelheiten.\n\nMelden Sie sich dazu "
               "wie gewohnt auf unserer Website an:\n{site}\n\nWir fragen nie per E-Mail nach "
               "einem Code oder Ihrer Bankverbindung.")},
    "account": {
        "en": ("your bank details were changed",
               "The bank details that we hold for you were changed. If you asked for this, you "
               "need not do anything.\n\nIf you did not, please contact us in your usual way, or "
               "dispute the change on our website:\n{site}"),
        "fr": ("vos coordonnées bancaires ont été modifiées",
               "Vos coordonnées bancaires ont été modifiées dans votre dossier. Si vous l’avez "
               "demandé, vous n’avez rien à faire.\n\nSinon, contactez-nous par votre moyen "
               "habituel, ou contestez la modification sur notre site\xa0:\n{site}"),
        "nl": ("uw bankgegevens zijn gewijzigd",
               "Uw bankgegevens zijn bij ons gewijzigd. Hebt u daar zelf om gevraagd? Dan hoeft u "
               "niets te doen.\n\nZo niet, neem dan op de gebruikelijke manier contact met ons op, "
               "of betwist de wijziging op onze website:\n{site}"),
        "de": ("Ihre Bankverbindung wurde geändert",
               "Ihre bei uns hinterlegte Bankverbindung wurde geändert. Wenn Sie das veranlasst "
               "haben, müssen Sie nichts tun.\n\nAndernfalls wenden Sie sich bitte auf dem "
               "gewohnten Weg an uns, oder widersprechen Sie auf unserer Website:\n{site}")},
    "first account": {
        "en": ("your bank details were recorded",
               "We have recorded bank details for you. If you gave them to us, you need not do "
               "anything.\n\nIf you did not, please contact us in your usual way, or dispute them "
               "on our website:\n{site}"),
        "fr": ("vos coordonnées bancaires ont été enregistrées",
               "Nous avons enregistré des coordonnées bancaires à votre nom. Si elles viennent de "
               "vous, vous n’avez rien à faire.\n\nSinon, contactez-nous par votre moyen habituel, "
               "ou contestez-les sur notre site\xa0:\n{site}"),
        "nl": ("uw bankgegevens zijn vastgelegd",
               "Wij hebben bankgegevens voor u vastgelegd. Hebt u die zelf opgegeven? Dan hoeft u "
               "niets te doen.\n\nZo niet, neem dan op de gebruikelijke manier contact met ons op, "
               "of betwist ze op onze website:\n{site}"),
        "de": ("Ihre Bankverbindung wurde hinterlegt",
               "Wir haben eine Bankverbindung für Sie hinterlegt. Wenn sie von Ihnen stammt, "
               "müssen Sie nichts tun.\n\nAndernfalls wenden Sie sich bitte auf dem gewohnten Weg "
               "an uns, oder widersprechen Sie auf unserer Website:\n{site}")},
    "address": {
        "en": ("your e-mail address was changed",
               "The e-mail address that we hold for you was changed. If you asked for this, you "
               "need not do anything.\n\nIf you did not, please contact us in your usual way, or "
               "see our website:\n{site}"),
        "fr": ("votre adresse e-mail a été modifiée",
               "Votre adresse e-mail a été modifiée dans votre dossier. Si vous l’avez demandé, "
               "vous n’avez rien à faire.\n\nSinon, contactez-nous par votre moyen habituel, ou "
               "consultez notre site\xa0:\n{site}"),
        "nl": ("uw e-mailadres is gewijzigd",
               "Uw e-mailadres is bij ons gewijzigd. Hebt u daar zelf om gevraagd? Dan hoeft u "
               "niets te doen.\n\nZo niet, neem dan op de gebruikelijke manier contact met ons op, "
               "of kijk op onze website:\n{site}"),
        "de": ("Ihre E-Mail-Adresse wurde geändert",
               "Ihre bei uns hinterlegte E-Mail-Adresse wurde geändert. Wenn Sie das veranlasst "
               "haben, müssen Sie nichts tun.\n\nAndernfalls wenden Sie sich bitte auf dem "
               "gewohnten Weg an uns, oder besuchen Sie unsere Website:\n{site}")},
    "test": {
        "en": ("test message", "The mail server accepts our e-mails. They refer to:\n{site}"),
        "fr": ("message de test",
               "Le serveur de messagerie accepte nos e-mails. Ils renvoient à\xa0:\n{site}"),
        "nl": ("testbericht", "De mailserver accepteert onze e-mails. Ze verwijzen naar:\n{site}"),
        "de": ("Testnachricht",
               "Der Mailserver nimmt unsere E-Mails an. Sie verweisen auf:\n{site}")},
}


def language_of(cell: str, default: str) -> str:
    """Reads "fr", "fr-BE" or "Français", as documents do."""
    folded = unicodedata.normalize("NFKD", cell).encode("ascii", "ignore").decode().lower()
    word = re.split("[^a-z]", folded.strip())[0]
    return next((tag for tag, names in LANGUAGES.items() if word in names.split()), default)
