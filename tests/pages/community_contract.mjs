// An energy community whose parties, names and terms a test chooses.

const SAMPLE_PARTIES = { organiser: "pmo.roquefort", grid: "enedis", supplier: "supplier.surplus", tax_office: "tax.office" };

/** `settings` are those of `concordat contract new community`. */
export async function deployCommunity(stage, settings) {
  const parties = { ...SAMPLE_PARTIES, ...settings.parties };
  const terms = { vat: "20 pct", ...settings.terms };
  const file = stage.scratch(`${settings.name}.yaml`, JSON.stringify({ zone: "Europe/Paris", ...settings, parties, terms }));
  const out = stage.scratch(`${settings.name}.rules`);
  await stage.run("contract", "new", "community", "--settings", file, "--out", out);
  await stage.run("contract", "deploy", out);
}
