// The browser's history holds the page's state, so that reloading, Undo and the Back button work. Each change gets its
// entry at once. It is the entry's draft until the server has accepted it, and only then moves into the fragment of the
// address, because the server redacts passwords.

/** @import {Edit} from "./types.js" */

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
 *
 * @typedef {object} Draft
 * @property {string} text the content of the editor
 * @property {Edit[]} edits that the server has yet to apply to the text
 * @property {Partial<State>} state goes into the address together with the text
 * @property {boolean} [isTyped] whether the last change was a keystroke, which further keystrokes continue
 *
 * @typedef {object} Entry
 * @property {number} depth the number of earlier versions
 * @property {Draft} [draft]
 * @property {boolean} [isSpare] whether its change had no effect, so that Undo skips it and the next change reuses it
 */

/** The current entry and its fragment. They are copies, because a browser ignores too frequent updates. */
let current = readHistory();

/** @returns {{entry: Entry, fragment: string}} */
function readHistory() {
  return { entry: { depth: 0, ...history.state }, fragment: location.hash.slice(1) };
}

/** @type {(method: "pushState" | "replaceState", entry: Entry, fragment?: string) => void} */
function writeHistory(method, entry, fragment = current.fragment) {
  current = { entry, fragment };
  try {
    history[method](entry, "", `#${fragment}`);
  } catch {
    // Safari throws instead of ignoring the update. The next one repeats it.
  }
}

/** @param {() => void} listener is called after Undo, Back and Forward */
export function onNavigation(listener) {
  addEventListener("popstate", () => {
    current = readHistory();
    listener();
  });
}

/** @returns {State} */
export function readAddress() {
  const fields = new URLSearchParams(current.fragment);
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

/** @type {(changes: Partial<State>, entry?: Entry) => void} */
export function updateAddress(changes, entry = current.entry) {
  const state = { ...readAddress(), ...changes };
  const fields = Object.entries(state).flatMap(([key, value]) => (value ? [[key, String(value)]] : []));
  writeHistory("replaceState", entry, String(new URLSearchParams(fields)));
}

/** Returns the changes that the server has not accepted yet, if there are any. */
export function readDraft() {
  return current.entry.draft;
}

/** @param {Draft} draft the earlier draft, if there is one, with another change */
export function saveDraft(draft) {
  const { depth, isSpare, draft: earlier } = current.entry;
  const isFirst = !earlier && !readAddress().text;
  if (isFirst || isSpare || (draft.isTyped && earlier?.isTyped)) {
    writeHistory("replaceState", { depth, draft });
  } else {
    writeHistory("pushState", { depth: depth + 1, draft });
  }
}

/**
 * Replaces the draft with the server's text.
 * @type {(text: string, isRejected: boolean) => void}
 */
export function acceptDraft(text, isRejected) {
  const { depth, draft, isSpare } = current.entry;
  const hasNoEffect = draft ? depth > 0 && text === readAddress().text : isSpare;
  updateAddress({ ...(isRejected ? {} : draft?.state), text }, { depth, isSpare: Boolean(hasNoEffect) });
}

function stepsToUndo() {
  return current.entry.isSpare ? 2 : 1;
}

export function canUndo() {
  return current.entry.depth >= stepsToUndo();
}

export function undo() {
  history.go(-stepsToUndo());
}
