// The sensor operator's journey, in French, after readings have come in over MQTT.
import assert from "node:assert/strict";
import { cosign, link, rowsOf, submit } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { signUp, step } from "./journey.mjs";
import { play } from "./stage.mjs";

const HOME = "#/cases/capteurs.annecy";
const FRENCH = { lang: "fr" };

async function readings(stage) {
  const page = await stage.signIn("annecy.passerelle", { ...FRENCH, at: "#/" });
  await page.sees("trigger:view.sensors.attention");
  await page.press(link(page, /Pont des Amours/));
  await page.sees("trigger:choice.active");
  await page.getByRole("img", { name: page.t("trigger:arg.value") }).waitFor();
  await page.press("shell.figures");
  await page.locator("tbody tr").nth(11).filter({ hasText: /112\s*80\s*50$/ }).waitFor();
  await expect(page.control("trigger:event.configure")).toHaveCount(0);
  await step(stage, page, "sensors-plot");
  await page.close();
  stage.ok("the sensor gateway sees a triggered sensor and all its readings");
}

async function approval(stage, contractor) {
  const page = await signUp(stage, stage.story.roles.operator, { ...FRENCH, at: "#/" });
  await page.sees("trigger:view.held");
  await step(stage, page, "sensors-start");
  await page.go(HOME);
  await rowsOf(page, "trigger:view.sensors").filter({ hasText: /Pont.*Déclenché.*112/ }).waitFor();
  await page.sees(/^50,00\s€/);
  await expect(page.locator("main a[href^='#/person/capteur']")).toHaveCount(0);
  await step(stage, page, "sensors-list");
  await expect(page.control("trigger:event.approve")).toHaveCount(0);
  await page.press("trigger:event.fund_budget");
  await page.enter("arg.amount", "500");
  await page.enter("trigger:arg.fund_budget.ref", "Conseil de juillet");
  await submit(page);
  await page.press("trigger:event.approve");
  await expect(rowsOf(contractor, "trigger:view.orders")).toHaveCount(1);
  await cosign(stage, page, "annecy.controle", "sensors-approve");
  await page.go(HOME);
  await page.sees("trigger:view.held.empty");
  await page.sees("400,00 €");
  await rowsOf(contractor, "trigger:view.orders").getByText("Pont des Amours").waitFor();
  await step(stage, contractor, "sensors-orders");
  stage.ok("two people approve a held action, each on her own device; the contractor sees it");
  await page.go(`${HOME}/check`);
  await page.sees("cases.valid");
}

await play(
  async (stage) => {
    assert.deepEqual(
      stage.story.orders.map(({ data }) => data.sensor),
      ["capteur.plage"],
    );
    await readings(stage);
    const contractor = await stage.signIn("navettes.lac", { ...FRENCH, at: HOME });
    await rowsOf(contractor, "trigger:view.orders").getByText("Plage d’Albigny").waitFor();
    await approval(stage, contractor);
  },
  { story: "sensors" },
);
