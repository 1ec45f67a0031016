/** @import {Fault} from "./types.js" */
import { byID, create, find } from "./dom.js";

/** The faults that each kind of target offers: the kind in the scenario, a title and a description. */
const faultKinds = {
  broker: [
    ["broker_crash", "Crash", "The process is killed. Its data survives."],
    ["broker_pause", "Freeze", "It hangs, as in a long GC pause."],
    ["broker_stop", "Shut down", "It hands over its partitions first."],
    ["machine_loss", "Power loss", "Data that was not flushed is lost."],
    ["disk_loss", "Disk loss", "It restarts without any data."],
  ],
  zone: [["zone_loss", "Zone outage", "Every machine in the zone fails at once."]],
  consumer: [
    ["consumer_crash", "Crash", "It is killed without leaving its group."],
    ["consumer_pause", "Freeze", "It hangs and sends no heartbeats."],
    ["consumer_stop", "Shut down", "It leaves its group first."],
  ],
};

/**
 * Asks how the target that was clicked in the replay should fail.
 * @param {{kind: keyof typeof faultKinds, target: string, cluster: string, time: number}} selection
 * @param {number} duration of the scenario in seconds
 * @param {(fault: Fault, seconds: number) => Promise<string>} onAdd also receives the suggested start time, and
 *   returns why the fault was rejected
 */
export function askForFault({ kind, target, cluster, time }, duration, onAdd) {
  const name = target.replace(/^rack /, "zone ");
  const options = faultKinds[kind].map(([value, title, description], index) => {
    const radio = create("input", { type: "radio", name: "kind", value, checked: index === 0 });
    return create("label", {}, radio, create("b", {}, title), create("span", {}, description));
  });
  byID("fault-title").textContent = `Break ${name}`;
  byID("fault-kinds").replaceChildren(...options);

  // At either end of the run there is no traffic that a fault could disturb.
  const moment = time >= 1 && time < duration - 1 ? time : duration / 4;
  const start = moment < 600 ? moment : moment - (moment % 60); // The field shows later times in whole minutes.
  const at = find("fault-at", HTMLInputElement);
  const lasts = find("fault-duration", HTMLInputElement);
  at.value = formatDuration(start);
  lasts.value = formatDuration(Math.min(duration / 2, 600));

  const form = find("fault-form", HTMLFormElement);
  const dialog = find("fault-dialog", HTMLDialogElement);
  const submit = find("add-fault", HTMLButtonElement);
  const problem = byID("fault-problem");
  problem.hidden = true;
  form.onsubmit = async (event) => {
    event.preventDefault(); // The dialog keeps its values until the server has accepted them.
    const chosen = String(new FormData(form).get("kind"));
    const fault = { at: at.value.trim(), kind: chosen, target: name, cluster, duration: lasts.value.trim() };
    submit.disabled = true;
    problem.textContent = await onAdd(fault, start);
    problem.hidden = !problem.textContent;
    submit.disabled = false;
    if (problem.hidden) {
      dialog.close();
    }
  };
  dialog.showModal();
}

export function isAskingForFault() {
  return find("fault-dialog", HTMLDialogElement).open;
}

/** @param {number} seconds */
function formatDuration(seconds) {
  const minutes = Math.floor(seconds / 60);
  if (minutes >= 60) {
    return `${Math.floor(minutes / 60)} h${minutes % 60 ? ` ${minutes % 60} min` : ""}`;
  }
  return minutes < 10 ? `${Math.floor(seconds * 10) / 10} s` : `${minutes} min`;
}
