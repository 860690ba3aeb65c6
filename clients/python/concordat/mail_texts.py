"""The subjects and bodies of e-mails. Only those of documents say what they are about."""
import re
import unicodedata

LANGUAGES = {"en": "en english anglais engels englisch",
             "fr": "fr french francais frans franzosisch",
             "nl": "nl dutch neerlandais nederlands niederlandisch",
             "de": "de german allemand duits deutsch"}
FRAMES = {"en": "Hello,\n\n{}\n\nKind regards,\n{}\n",
          "fr": "Bonjour,\n\n{}\n\nCordialement,\n{}\n",
          "nl": "Goedendag,\n\n{}\n\nMet vriendelijke groet,\n{}\n",
          "de": "Guten Tag,\n\n{}\n\nMit freundlichen Grüßen\n{}\n"}
ATTACHED = {
    "en": "Your document is attached. You can check it after signing in:",
    "fr": "Votre document est en pièce jointe. Vous pouvez le vérifier après connexion :",
    "nl": "Uw document staat in de bijlage. U kunt het controleren nadat u bent ingelogd:",
    "de": "Ihr Dokument finden Sie im Anhang. Nach der Anmeldung können Sie es prüfen:"}
# The subject, and the text above the gateway's address.
TEXTS = {
    "invoice": {"en": ("Invoice or credit note {}", ATTACHED["en"]),
                "fr": ("Facture ou avoir {}", ATTACHED["fr"]),
                "nl": ("Factuur of creditnota {}", ATTACHED["nl"]),
                "de": ("Rechnung oder Gutschrift {}", ATTACHED["de"])},
    "letter": {"en": ("A letter for you: {}", ATTACHED["en"]),
               "fr": ("Un courrier pour vous : {}", ATTACHED["fr"]),
               "nl": ("Een brief voor u: {}", ATTACHED["nl"]),
               "de": ("Ein Schreiben für Sie: {}", ATTACHED["de"])},
    "task": {
        "en": ("Something waits for you", "Something waits for you. Please sign in:"),
        "fr": ("Quelque chose vous attend", "Quelque chose vous attend. Veuillez vous connecter :"),
        "nl": ("Er staat iets voor u klaar", "Er staat iets voor u klaar. Log in om het te zien:"),
        "de": ("Etwas wartet auf Sie", "Etwas wartet auf Sie. Bitte melden Sie sich an:")},
    "account": {
        "en": ("Your bank details were changed",
               "The bank details that we hold for you were changed.\nIf you did not ask for this, "
               "contact us at once, or sign in and dispute the change:"),
        "fr": ("Vos coordonnées bancaires ont été modifiées",
               "Vos coordonnées bancaires ont été modifiées dans nos fichiers.\nSi vous ne l'avez "
               "pas demandé, contactez-nous sans délai, ou connectez-vous pour le contester :"),
        "nl": ("Uw bankgegevens zijn gewijzigd",
               "Uw bankgegevens zijn bij ons gewijzigd.\nHebt u daar niet om gevraagd? Neem dan "
               "meteen contact met ons op, of log in en betwist de wijziging:"),
        "de": ("Ihre Bankverbindung wurde geändert",
               "Ihre bei uns hinterlegte Bankverbindung wurde geändert.\nFalls Sie das nicht "
               "veranlasst haben, wenden Sie sich sofort an uns, oder melden Sie sich an und "
               "widersprechen Sie:")},
    "first account": {
        "en": ("Your bank details were recorded",
               "We have recorded bank details for you.\nIf you did not give them to us, contact "
               "us at once, or sign in and dispute them:"),
        "fr": ("Vos coordonnées bancaires ont été enregistrées",
               "Nous avons enregistré des coordonnées bancaires à votre nom.\nSi elles ne viennent "
               "pas de vous, contactez-nous sans délai, ou connectez-vous pour les contester :"),
        "nl": ("Uw bankgegevens zijn vastgelegd",
               "Wij hebben bankgegevens voor u vastgelegd.\nHebt u die niet opgegeven? Neem dan "
               "meteen contact met ons op, of log in en betwist ze:"),
        "de": ("Ihre Bankverbindung wurde hinterlegt",
               "Wir haben eine Bankverbindung für Sie hinterlegt.\nFalls sie nicht von Ihnen "
               "stammt, wenden Sie sich sofort an uns, oder melden Sie sich an und widersprechen "
               "Sie:")},
    "address": {
        "en": ("Your e-mail address was changed",
               "The e-mail address that we hold for you was changed.\nIf you did not ask for this, "
               "contact us at once."),
        "fr": ("Votre adresse e-mail a été modifiée",
               "Votre adresse e-mail a été modifiée dans nos fichiers.\nSi vous ne l'avez pas "
               "demandé, contactez-nous sans délai."),
        "nl": ("Uw e-mailadres is gewijzigd",
               "Uw e-mailadres is bij ons gewijzigd.\nHebt u daar niet om gevraagd? Neem dan "
               "meteen contact met ons op."),
        "de": ("Ihre E-Mail-Adresse wurde geändert",
               "Ihre bei uns hinterlegte E-Mail-Adresse wurde geändert.\nFalls Sie das nicht "
               "veranlasst haben, wenden Sie sich sofort an uns.")},
    "test": {
        "en": ("Test message", "The relay accepts our e-mail. Messages link to:"),
        "fr": ("Message de test", "Le relais accepte nos e-mails. Les messages renvoient à :"),
        "nl": ("Testbericht", "De mailserver aanvaardt onze e-mail. Berichten verwijzen naar:"),
        "de": ("Testnachricht", "Das Relay nimmt unsere E-Mails an. Nachrichten verweisen auf:")},
}


def language_of(cell: str, default: str) -> str:
    """Reads "fr", "fr-BE" or "Français", as documents do."""
    folded = unicodedata.normalize("NFKD", cell).encode("ascii", "ignore").decode().lower()
    word = re.split("[^a-z]", folded.strip())[0]
    return next((tag for tag, names in LANGUAGES.items() if word in names.split()), default)
