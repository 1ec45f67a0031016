/** @import {Group, Member, Producer, Scene, Stage} from "./types.js" */
import { create, liveAttribute, liveText, meter, targetElement, withLineBreaks } from "./dom.js";
import { formatCount, formatNumber, partitionName } from "./format.js";
import { blockerOf } from "./partitions.js";
import { peakOf, processStateAt, valueAt } from "./track.js";

// A full lag bar is the peak of the run, but at least this many records, so that normal load looks small.
const minFullBar = 500;

/** @type {(stage: Stage) => HTMLElement} */
export function producersView(stage) {
  const cards = (stage.scene.producers ?? []).map((producer) => producerView(stage, producer));
  return column("Producers", cards);
}

/** @type {(stage: Stage) => HTMLElement} */
export function consumersView(stage) {
  const cards = (stage.scene.groups ?? []).map((group) => groupView(stage, group));
  return column("Consumers", cards);
}

/** @type {(title: string, cards: HTMLElement[]) => HTMLElement} */
function column(title, cards) {
  const content = cards.length ? cards : [create("span", "small", "None in this scenario.")];
  return create("div", "column", create("h3", "", title), ...content);
}

/** @type {(scene: Scene, producer: Producer, time: number) => string} */
function describeProblem(scene, producer, time) {
  const down = valueAt(producer.down, time);
  if (down) {
    return down === producer.instances ? "down" : `${down} of ${producer.instances} instances down`;
  }
  const stalled = scene.partitions?.find((p) => p.topic === producer.topic && valueAt(p.stalled, time));
  if (!stalled || !valueAt(producer.buffered, time)) {
    return "";
  }
  return `waits for ${blockerOf(scene, stalled, time) || partitionName(stalled)}`;
}

/** @type {(stage: Stage, producer: Producer) => HTMLElement} */
function producerView(stage, producer) {
  const { scene } = stage;
  const card = create(
    "div",
    "producer",
    create("b", "", ...withLineBreaks(producer.name)),
    liveText(stage, "status", (t) => describeProblem(scene, producer, t) || `writes to ${producer.topic}`),
    meter(stage, (t) => valueAt(producer.buffer_percent, t) / 100),
    create(
      "span",
      "row",
      liveText(stage, "", (t) => `${formatNumber(valueAt(producer.buffered, t))} buffered`),
      liveText(stage, "small", (t) => `${valueAt(producer.buffer_percent, t)} % full`),
    ),
  );
  liveAttribute(stage, card, "data-state", (t) => {
    const problem = describeProblem(scene, producer, t);
    return problem === "" || problem === "down" ? problem || "up" : "waiting";
  });
  return card;
}

/** @type {(stage: Stage, group: Group) => HTMLElement} */
function groupView(stage, group) {
  const fullBar = Math.max(minFullBar, peakOf(group.lag));
  const status = liveText(stage, "small", (t) =>
    valueAt(group.rebalancing, t) ? "rebalancing" : `${valueAt(group.running, t)} running`,
  );
  const lag = liveText(stage, "", (t) => `Backlog ${formatCount(valueAt(group.lag, t), "record", 1e4)}`);
  const members = (group.members ?? []).map((member) => memberView(stage, group, member));
  return create(
    "div",
    "group",
    create("b", "", ...withLineBreaks(group.name)),
    meter(stage, (t) => valueAt(group.lag, t) / fullBar),
    create("span", "row", lag, status),
    create("div", "members", ...members),
  );
}

/** @type {(stage: Stage, group: Group, member: Member) => HTMLElement} */
function memberView(stage, group, member) {
  const status = liveText(stage, "status", (t) => {
    const state = processStateAt(member.state, t);
    if (state !== "up" || group.shared) {
      return state;
    }
    if (valueAt(member.partitions, t)) {
      return `backlog ${formatNumber(valueAt(member.lag, t), 1e4)}`;
    }
    return valueAt(group.rebalancing, t) ? "joining" : "idle";
  });
  const element = targetElement(
    stage,
    { kind: "consumer", target: `member ${member.number} of ${group.name}`, cluster: "" },
    create("b", "", `#${member.number} `),
    status,
  );
  liveAttribute(stage, element, "data-state", (t) => processStateAt(member.state, t));
  liveAttribute(stage, element, "title", (t) => {
    const owned = group.shared ? "" : `, ${formatCount(valueAt(member.partitions, t), "partition")}`;
    return `Consumer ${member.number} of ${group.name}${owned}`;
  });
  return element;
}
