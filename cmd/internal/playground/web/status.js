/** @import {Progress} from "./types.js" */
import { byID, create, find } from "./dom.js";

/** @type {(status: "running" | "done" | "invalid" | "stopped", label?: string) => void} */
export function showStatus(status, label = "") {
  document.body.dataset.status = status;
  byID("status").textContent = label;
  byID("progress").hidden = status !== "running";
  byID("progress").removeAttribute("value");
  byID("cancel").hidden = status !== "running";
  byID("retry").hidden = status !== "stopped";
}

/** @param {Progress} progress */
export function showProgress({ label, done, total }) {
  showStatus("running", total ? `${label}: ${done} of ${total}` : label);
  if (total) {
    find("progress", HTMLProgressElement).value = done / total;
  }
}

/** @param {string[]} notes on the file that was opened */
export function showNotes(notes) {
  byID("notes").replaceChildren(...notes.map((note) => create("p", {}, note)));
}

/** @param {string} message is "" to hide the error */
export function showError(message) {
  byID("error").textContent = message;
  byID("error").hidden = !message;
}
