/** The institution that runs this gateway, as its configuration describes it. */
import { href } from "./address";
import { institution } from "./site";
import { t } from "./words";

/** style.css derives the colors of links and buttons from it. */
export function applyColor(): void {
  const { color } = institution();
  if (color === undefined) return;
  document.documentElement.style.setProperty("--brand", color);
  document.documentElement.classList.add("branded");
}

export function Brand() {
  const { name = "Concordat", logo } = institution();
  return (
    <a class="brand" href={href()} translate={false}>
      <img src={logo ?? "icon.svg"} alt="" height="32" /> <span>{name}</span>
    </a>
  );
}

/** "+31 (0)20 555" is dialled without the zero. */
const dialled = (phone: string) => phone.replace(/^(\+\d+\s*)\(0\)/, "$1").replace(/[^+\d]/g, "");

/** Empty if no contact details are configured. */
export function Contact() {
  const { name, address, phone, email } = institution();
  if (!address && !phone && !email) return null;
  return (
    <address class="links" translate={false}>
      {name && <strong>{name}</strong>}
      {address && <span>{address.trim().replaceAll("\n", ", ")}</span>}
      {phone && <a href={`tel:${dialled(phone)}`}>{phone}</a>}
      {email && <a href={`mailto:${email}`}>{email}</a>}
    </address>
  );
}

export function LegalLinks() {
  const { privacy, accessibility } = institution();
  return (
    <>
      {privacy && <a href={privacy}>{t("shell.privacy")}</a>}
      {accessibility && <a href={accessibility}>{t("shell.accessibility")}</a>}
    </>
  );
}
