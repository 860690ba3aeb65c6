// Replaces the English in a job's responses, to show that a page does not depend on it.

/** Names options that no finding suggests: a page that searched the text would ask for them. */
const REWORDED = "reworded; try --stamped start, or give --leave-out nobody";

/** With `keepFormats`, the page can still translate. Returns a function that ends the rewording. */
export async function reword(page, job, { keepFormats = false } = {}) {
  const handler = async (route) => {
    const response = await route.fetch();
    if (!response.ok()) return route.fulfill({ response });
    const json = await response.json();
    json.messages = json.messages.replace(/.+/g, REWORDED);
    for (const finding of json.findings) {
      finding.text = REWORDED;
      if (!keepFormats) Object.assign(finding, { format: REWORDED, arguments: [] });
    }
    return route.fulfill({ json });
  };
  await page.route(`**/desk/${job}`, handler);
  return () => page.unroute(`**/desk/${job}`, handler);
}
