/** @import {Playhead} from "./playhead.js" */
/** @import {Stage, Track} from "./types.js" */
import { create, createSVG, liveAttribute, liveText, watch } from "./dom.js";
import { eventSymbol } from "./events.js";
import { formatNumber, formatTime, roundUpDuration } from "./format.js";
import { peakOf, valueAt } from "./track.js";

// The charts of waiting records reach at least this high, so that normal load looks small.
const minRecordScale = 100;

/**
 * Shows the run's totals and events over time, below a transparent slider for scrubbing.
 * @type {(stage: Stage, playhead: Playhead) => HTMLElement}
 */
export function timelineView(stage, playhead) {
  const { scene } = stage;
  /** @type {(element: HTMLElement, time: number) => HTMLElement} */
  const place = (element, time) => {
    element.style.left = `${(100 * time) / scene.end}%`;
    return element;
  };
  const marks = playhead.events.map((event, i) => {
    const mark = place(eventSymbol(event), event.at);
    mark.title = `${formatTime(scene, event.at)}: ${event.text}`;
    watch(
      stage,
      (time) => event.at > time,
      (isFuture) => mark.toggleAttribute("data-future", isFuture),
    );
    mark.addEventListener("click", () => playhead.showEvent(i));
    return mark;
  });
  const ticks = create("div", "ticks");
  for (let time = 0; time < 0.95 * scene.end; time += roundUpDuration(scene.end / 6)) {
    ticks.append(place(create("span", "", formatTime(scene, time, true)), time));
  }
  const cursor = create("div", "cursor");
  stage.onTime((time) => place(cursor, time));
  const resized = (scene.groups ?? []).filter((group) => (group.running?.length ?? 0) > 2);
  const strips = create(
    "div",
    "strips",
    strip(stage, "buffered", "Buffered in producers", scene.totals.buffered, minRecordScale),
    strip(stage, "replicas", "Under-replicated partitions", scene.totals.under_replicated),
    strip(stage, "lag", "Consumer backlog", scene.totals.lag, minRecordScale),
    ...resized.map(({ name, running }) =>
      strip(stage, "consumers", scene.groups?.length === 1 ? "Running consumers" : `Consumers of ${name}`, running),
    ),
    strip(stage, "lost", "Lost records", scene.totals.lost),
    create("div", "overlay", cursor, slider(stage, playhead)),
  );
  stage.onTime((time) => strips.style.setProperty("--played", `${(100 * time) / scene.end}%`));
  return create("div", "timeline", create("div", "marks", ...marks), strips, ticks);
}

/** @type {(stage: Stage, name: string, title: string, track: Track, minScale?: number) => HTMLElement} */
function strip(stage, name, title, track, minScale = 1) {
  const peak = Math.max(minScale, peakOf(track));
  const steps = (track ?? []).map((n, i) => (i % 2 ? `V${100 - (92 * n) / peak}` : `H${(1000 * n) / stage.scene.end}`));
  const chart = createSVG(
    "svg",
    { viewBox: "0 0 1000 100", preserveAspectRatio: "none", "aria-hidden": "true" },
    createSVG("path", { d: `M0 100${steps.join("")}H1000V100` }),
  );
  const value = liveText(stage, "value", (time) => formatNumber(valueAt(track, time)));
  const label = create("span", "row", create("span", "title", title), value);
  const scale = create("span", "scale", `0–${formatNumber(peak, 1e4)}`);
  const element = create("div", "strip", label, chart, scale);
  element.setAttribute("data-series", name);
  return element;
}

/** @type {(stage: Stage, playhead: Playhead) => HTMLElement} */
function slider(stage, playhead) {
  const input = create("input", "slider");
  Object.assign(input, { type: "range", min: 0, max: stage.scene.end, ariaLabel: "Time" });
  stage.onTime((time) => {
    input.valueAsNumber = time;
  });
  liveAttribute(stage, input, "aria-valuetext", (time) => formatTime(stage.scene, time));
  input.addEventListener("input", () => {
    const time = input.valueAsNumber;
    playhead.pause();
    playhead.seek(time);
  });
  const actions = new Map([
    ["ArrowLeft", () => playhead.skip(-1)],
    ["ArrowRight", () => playhead.skip(1)],
    ["ArrowUp", () => playhead.previous()],
    ["ArrowDown", () => playhead.next()],
    [" ", () => playhead.toggle()],
  ]);
  input.addEventListener("keydown", (event) => {
    const action = actions.get(event.key);
    if (action) {
      event.preventDefault();
      action();
    }
  });
  return input;
}
