/** Of a signed paper, the ledger gets only a salted hash. */

import type { Values } from "../forms/draft";
import type { FormProps } from "../forms/form";
import type { Told } from "../forms/told";
import { Files, save } from "../shell/controls";
import { hex } from "../shell/hex";
import { t, UserError } from "../shell/words";
import { tell } from "./parts";

const DOMAIN = "concordat/document/v1\n";
const PAPER_BYTES_MAX = 50e6;

const random = (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes));

export const newId = () => hex(random(6));

/** Makes the argument `name` of a file that is chosen below the fields. */
export function sealing(name: string, required: boolean) {
  const salt = random(32);
  let paper: File | undefined;
  async function complete(args: Values): Promise<Values> {
    if (required && !paper) throw new UserError(t("care.paper.missing"));
    if (paper && paper.size > PAPER_BYTES_MAX) throw new UserError(t("problem.too_large"));
    const sealed = await new Blob([DOMAIN, salt, paper ?? ""]).arrayBuffer();
    return { ...args, [name]: new Uint8Array(await crypto.subtle.digest("SHA-256", sealed)) };
  }
  const keepSalt = () => (
    <>
      <p>{t("care.salt.help")}</p>
      <button type="button" onClick={() => save(`${paper?.name}.salt`, salt)}>
        {t("care.salt")}
      </button>
    </>
  );
  const label = required ? t("care.paper") : t("forms.optional", { label: t("care.paper") });
  const take = ([file]: File[]) => {
    paper = file;
  };
  return {
    complete,
    children: <Files label={label} hint={t("care.paper.hint")} onFiles={take} />,
    tell: (told: Told) => (paper && told.end === "accepted" ? keepSalt() : tell(told)),
  } satisfies Partial<FormProps>;
}
