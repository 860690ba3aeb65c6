/** The screen of each area. They are a file of their own, which the home page does not wait for. */
// With all of the first load, so that the bundler makes one shared chunk.
import "./app";
import { h } from "preact";
import { Accounts } from "../accounts";
import { Vote } from "../ballot";
import { BankPage } from "../bank";
import { bankTasks } from "../bank/tasks";
import { Cards } from "../card";
import { Identify } from "../card/identify";
import { CareWithJobs } from "../care-jobs";
import { Cases } from "../cases";
import { Check } from "../check";
import { CommunityPage } from "../community";
import { BankTasks } from "../community/checklist";
import { communityTasks } from "../community/tasks";
import { Sign } from "../cosign";
import { Council } from "../council";
import { ReportPage, TillPage } from "../currency";
import { Documents } from "../documents";
import { makePaper } from "../entry/enrol";
import { KeysPage, knownKeys, revokeDevices } from "../entry/keys";
import { Forms } from "../forms";
import { Invitations } from "../invitations";
import { LettersPage } from "../letters";
import { mailTasks } from "../letters/mail";
import { letterTasks } from "../letters/tasks";
import { AccessLog, describeLog, exportData } from "../looks";
import { My } from "../my";
import { OperatorPage } from "../operator";
import { PeoplePage } from "../people";
import { PersonPage } from "../people/person";
import { Lists } from "../people/stored-lists";
import { Setup } from "../setup";

const Community = (props: { path: string[] }) =>
  h(BankTasks.Provider, { value: bankTasks }, h(CommunityPage, props));

export const SCREENS = {
  accounts: Accounts,
  bank: BankPage,
  card: Cards,
  care: CareWithJobs,
  cases: Cases,
  check: Check,
  circulation: ReportPage,
  community: Community,
  council: Council,
  directory: Lists,
  documents: Documents,
  forms: Forms,
  identify: Identify,
  invitations: Invitations,
  keys: KeysPage,
  letters: LettersPage,
  looks: AccessLog,
  my: My,
  operator: OperatorPage,
  people: PeoplePage,
  person: PersonPage,
  setup: Setup,
  sign: Sign,
  till: TillPage,
  vote: Vote,
};

/** What these screens ask the site's other ledgers, whose own pages answer in hidden frames. */
export const ANSWERS = {
  keys: knownKeys,
  devices: revokeDevices,
  paper: makePaper,
  log: describeLog,
  export: exportData,
};

/** Only staff have these, so a resident's first load does without them. */
export const OFFICE_TASKS = [communityTasks, letterTasks, mailTasks, bankTasks];
