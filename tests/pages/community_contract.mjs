// An energy community whose parties, names and terms a test chooses.

/** `settings` are those of `concordat contract new community`. */
export async function deployCommunity(stage, settings) {
  const file = stage.scratch(`${settings.name}.yaml`, JSON.stringify({ zone: "Europe/Paris", ...settings }));
  const out = stage.scratch(`${settings.name}.rules`);
  await stage.run("contract", "new", "community", "--settings", file, "--out", out);
  await stage.run("contract", "deploy", out);
}
