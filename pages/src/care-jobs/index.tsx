/** The screens of care that run a job. They use the community's job screens, which care may not. */
import { Care, type ScreensByName } from "../care";
import { Caseload } from "./caseload";
import { ConfirmList } from "./confirming";
import { HoursFile, WaitingHours } from "./hours-file";
import { Owed } from "./owed";
import { Recalculation } from "./recalculating";
import { SchemeSettings } from "./settings";

const SCREENS: ScreensByName = new Map([
  ["recalculate", Recalculation],
  ["list", ConfirmList],
  ["upload", HoursFile],
  ["waiting", WaitingHours],
  ["caseload", Caseload],
  ["owed", Owed],
  ["settings", SchemeSettings],
]);

export function CareWithJobs({ path }: { path: string[] }) {
  return <Care path={path} more={SCREENS} />;
}
