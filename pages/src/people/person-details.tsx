/** Her details in each list that the visitor owns. */
import { Details } from "../directory/details";
import { ownsList } from "../directory/person";
import type { PersonPart } from "./person-parts";

export const DETAILS_PART: PersonPart = {
  appliesTo: ({ office }) => ownsList(office.contract).catch(() => false),
  Side: ({ office, party }) => <Details contract={office.contract} party={party} />,
};
