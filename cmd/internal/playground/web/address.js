// The page's state is stored in the fragment of its address, so reloading and the Back button work.

/**
 * @typedef {object} State
 * @property {string} text the scenario file
 * @property {string} previous ID of the result to compare with
 * @property {string} lesson name of the open lesson, or ""
 * @property {number} step
 * @property {string} phase of the step: "" while it asks, "watch", "explain", or "edited" after the user's own change
 * @property {number} guess number of the predicted choice, from 1
 * @property {number} time position of the replay in seconds
 * @property {number} incident number of the open incident, or 0 for the whole run
 * @property {string} tab "controls" or "yaml"
 */

/** @returns {State} */
export function readAddress() {
  const fields = new URLSearchParams(location.hash.slice(1));
  return {
    lesson: fields.get("lesson") ?? "",
    step: Number(fields.get("step")) || 0,
    phase: fields.get("phase") ?? "",
    guess: Number(fields.get("guess")) || 0,
    time: Number(fields.get("time")) || 0,
    incident: Number(fields.get("incident")) || 0,
    tab: fields.get("tab") ?? "controls",
    previous: fields.get("previous") ?? "",
    text: fields.get("text") ?? "",
  };
}

/**
 * Changes part of the state. A new scenario text adds an entry to the browser's history.
 * @param {Partial<State>} changes
 */
export function updateAddress(changes) {
  const before = readAddress();
  const after = { ...before, ...changes };
  const fields = Object.entries(after).flatMap(([key, value]) => (value ? [[key, String(value)]] : []));
  const address = `#${new URLSearchParams(fields)}`;
  if (before.text && before.text !== after.text) {
    history.pushState({ canUndo: true }, "", address);
  } else {
    history.replaceState(history.state, "", address);
  }
}

/** Reports whether the previous history entry is an earlier version of the scenario. */
export function canUndo() {
  return Boolean(history.state?.canUndo);
}
