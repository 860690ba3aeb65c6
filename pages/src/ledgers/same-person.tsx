/** A browser shows one person's services together, so a further sign-in must say whose it is. */
import { useId, useState } from "preact/hooks";
import * as format from "../shell/format";
import { useLoad } from "../shell/load";
import type { SamePerson } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import { otherAccounts, passkeyOf, validAccounts } from "./accounts";
import { leaveAccounts } from "./leave";
import { choosePasskey } from "./passkey";
import { nameOf } from "./paths";

function Question(props: {
  names: string[];
  isSame: boolean | undefined;
  onAnswer(isSame: boolean): void;
}) {
  const group = useId();
  return (
    <fieldset class="same-person">
      <legend>{t("site.same.question", { names: format.list(props.names) })}</legend>
      {[true, false].map((isSame) => (
        <label key={`${isSame}`}>
          <input
            type="radio"
            name={group}
            checked={isSame === props.isSame}
            onChange={() => props.onAnswer(isSame)}
          />
          {t(isSame ? "site.same.yes" : "site.same.no")}
        </label>
      ))}
    </fieldset>
  );
}

/** What her passkey has opened is hers in any case. */
async function leaveUnrelated(): Promise<void> {
  await leaveAccounts((await otherAccounts()).filter((one) => passkeyOf(one) !== "same"));
}

export function useSamePerson(): SamePerson {
  const others = useLoad(validAccounts, []);
  const [isSame, setSame] = useState<boolean>();
  const names = (others.value ?? []).map(({ place }) => nameOf(place.path));
  return {
    question: names.length > 0 && <Question names={names} isSame={isSame} onAnswer={setSame} />,
    async signIn(enter, obtain) {
      const accounts = await otherAccounts();
      if (accounts.length > 0 && isSame === undefined && obtain === undefined) {
        others.again(); // she may have signed in since, in another tab
        throw new UserError(t("site.same.needed"));
      }
      // A second passkey would split her services between two sign-ins.
      const hasPasskey = isSame && accounts.some(({ passkey }) => passkey !== undefined);
      const result = await enter(obtain ?? (hasPasskey ? choosePasskey : undefined));
      if (!isSame) await leaveUnrelated();
      return result;
    },
  };
}
