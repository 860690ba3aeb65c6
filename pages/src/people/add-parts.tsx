/** What a person's page says about her admission and her invitation. */
import { findPerson } from "../directory/person";
import { Account } from "../invitations/account";
import { href } from "../shell/address";
import { Notice } from "../shell/layout";
import { headerParties } from "../shell/roles";
import { t } from "../shell/words";
import { offices } from "../view/offices";
import { admissionOf } from "./add-admission";
import type { PartProps, PersonPart } from "./person-parts";

/** The header's parties are in the list too, but they are no members. */
async function isListedMember({ office, party }: PartProps): Promise<boolean> {
  if (Object.values(await headerParties(office.schema)).includes(party)) return false;
  // Also with outdated details, which are entered again on this very page.
  return (await findPerson(office.contract, party))?.listed ?? false;
}

export const NOT_ADMITTED: PersonPart = {
  async appliesTo(props) {
    const admission = await admissionOf(props.office);
    return !!admission && !(await admission.isAdmitted(props.party)) && isListedMember(props);
  },
  Main: ({ office, party }) => (
    <Notice tone="warn">
      <p>{t("adding.only_listed", { service: office.title() })}</p>
      <a class="button primary" href={href("people", "add", office.contract, party)}>
        {t("adding.admit")}
      </a>
    </Notice>
  ),
};

async function listsWith(party: string): Promise<string[]> {
  const all = await offices();
  const listed = await Promise.all(all.map((office) => isListedMember({ office, party })));
  return all.filter((_, at) => listed[at]).map(({ contract }) => contract);
}

/** She has one account, so only the first office that lists her shows it. */
export const ONLINE_ACCOUNT: PersonPart = {
  appliesTo: async ({ office, party }) => (await listsWith(party))[0] === office.contract,
  Side: ({ party }) => <Account party={party} contracts={() => listsWith(party)} />,
};
