// What a plot asks of uPlot.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Plot } from "pages/shell/plot";
import uPlot from "uplot";
import { draw, elementsWith } from "./screen.mjs";

globalThis.getComputedStyle = () => ({ fontSize: "16px" });

function PlacedPlot(props) {
  const [canvas] = elementsWith("role", Plot(props));
  canvas.ref.current = { clientWidth: 600 };
}

/** The part of its place that each of so many bars fills. */
function barWidth(count) {
  // uPlot needs a browser from here on.
  const bars = mock.method(uPlot.paths, "bars", () => assert.fail("stop"));
  const series = [{ values: Array(count).fill(1) }];
  assert.throws(() => draw(PlacedPlot, { labels: Array(count).fill("x"), series }), /stop/);
  return bars.mock.calls[0].arguments[0].size[0];
}

test("the 60 bars of an hour have gaps between them, and more bars have none", () => {
  assert.deepEqual([60, 61].map(barWidth), [0.75, 1]);
});
