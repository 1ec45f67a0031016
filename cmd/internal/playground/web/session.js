/** @import {Draft, State} from "./address.js" */
/** @import {Edit, Result, RunEvent, Scenario} from "./types.js" */
import { acceptDraft, readAddress, readDraft, saveDraft, updateAddress } from "./address.js";
import { streamRun } from "./api.js";
import { Controls } from "./controls.js";
import { Editor } from "./editor.js";
import { isAskingForFault } from "./faults.js";
import { offerResult, offerScenario, showScenarioName } from "./files.js";
import { ResultView } from "./result.js";
import { showError, showNotes, showProgress, showStatus } from "./status.js";

const typingPauseMilliseconds = 400;

/**
 * Runs the scenario whenever it changes. It dispatches "run" when a run begins, "change" after it has updated the
 * address, "result" when the replay is shown, and "done" when the verdict is final.
 */
export class Session extends EventTarget {
  /** The scenario's duration in seconds. */
  duration = 0;
  #editor = new Editor(() => this.#runAfterTyping());
  #controls = new Controls((edit) => this.edit(edit));
  #view = new ResultView();
  #request = new AbortController();
  #timer = 0;
  /** @type {string[]} IDs of the shown result and the one before it */
  #results = [];
  /** @type {number | undefined} the time from which to play the next result */
  #playFrom;
  /** @type {(rejection: string) => void} settles the promise of the latest edit */
  #answer = () => {};
  #isStale = true;

  /** The replay, unless the scenario has changed since it was recorded. */
  get player() {
    return this.#isStale ? undefined : this.#view.player;
  }

  /**
   * Replaces the scenario.
   * @param {Partial<State> & {text: string}} state
   */
  open({ text, ...state }) {
    const start = { lesson: "", step: 0, phase: "", guess: 0, time: 0, incident: 0, previous: "" };
    saveDraft({ text, edits: [], state: { ...start, ...state } });
    this.restore();
  }

  /** Shows the version that the browser's history points at. */
  restore() {
    const draft = readDraft();
    const { text, previous } = { ...readAddress(), ...draft?.state };
    this.#editor.text = draft?.text ?? text;
    this.#controls.update();
    this.#results = [previous];
    this.#playFrom = undefined;
    this.#view.clear();
    showNotes([]);
    this.run();
  }

  /**
   * Changes the scenario. The promise has the server's reason for rejecting the edit, or "" if the edit is kept.
   * @type {(edit: Edit, playFrom?: number, state?: Partial<State>) => Promise<string>}
   */
  edit(edit, playFrom, state = afterOwnChange()) {
    this.#save([edit], state);
    this.#playFrom = playFrom;
    this.run();
    return new Promise((resolve) => {
      this.#answer = resolve;
    });
  }

  /** @type {(edits: Edit[], state: Draft["state"]) => void} */
  #save(edits, state) {
    const earlier = readDraft();
    saveDraft({
      text: this.#editor.text,
      edits: [...(earlier?.edits ?? []), ...edits],
      state: { ...earlier?.state, ...state },
      isTyped: edits.length === 0,
    });
  }

  /** Stores the position of the replay in the address. */
  saveTime() {
    if (this.#view.player) {
      updateAddress({ time: this.#view.player.time(), incident: this.#view.player.incident() });
    }
  }

  cancel() {
    clearTimeout(this.#timer);
    this.#request.abort();
    this.#answer("");
    showStatus("stopped", "Cancelled");
  }

  async run() {
    this.#invalidate();
    this.#request = new AbortController();
    const { signal } = this.#request;
    try {
      const request = { text: this.#editor.text, edits: readDraft()?.edits ?? [], previous: this.#results };
      await streamRun(request, signal, (event) => this.#handle(event));
    } catch (error) {
      if (!signal.aborted) {
        this.#handle({ error: error instanceof Error ? error.message : String(error) });
      }
    }
  }

  #runAfterTyping() {
    this.#save([], afterOwnChange());
    this.#invalidate();
    this.#timer = setTimeout(() => this.run(), typingPauseMilliseconds);
  }

  #invalidate() {
    this.cancel();
    this.#isStale = true;
    this.#view.markStale();
    showStatus("running", "Simulating");
    showError("");
    offerScenario(this.#editor.text, readDraft()?.edits ?? []);
    offerResult("");
    this.dispatchEvent(new Event("run"));
  }

  /** @param {RunEvent} event */
  #handle({ scenario, progress, result, details, done, error }) {
    if (scenario) {
      this.#showScenario(scenario);
    } else if (progress) {
      showProgress(progress);
    } else if (result) {
      this.#showResult(result);
    } else if (details) {
      this.#view.showDetails(details);
    } else if (done) {
      this.#view.finish(done, (edit) => this.edit(edit));
      offerResult(this.#results[0]);
      showStatus("done");
      this.dispatchEvent(new Event("done"));
    } else if (error) {
      this.#answer("");
      showError(error);
      showStatus("stopped", "Stopped");
    }
  }

  /** @param {Scenario} scenario */
  #showScenario({ text, rejection, problems, name, duration, panels }) {
    const edits = readDraft()?.edits ?? [];
    acceptDraft(text, Boolean(rejection) && edits.length === 1);
    if (edits.length > 0) {
      this.#editor.text = text;
    }
    offerScenario(text, []);
    this.#controls.show(panels);
    if (rejection) {
      this.#playFrom = undefined;
      this.#showRejection(edits, `Not applied: ${rejection}`);
    }
    this.#answer("");
    if (problems) {
      this.#editor.showProblems(problems);
      updateAddress({ tab: "yaml" });
      showStatus("invalid");
      showError("The scenario has errors. Correct the YAML, or undo your change.");
    } else {
      this.duration = duration;
      showScenarioName(name);
    }
    this.dispatchEvent(new Event("change"));
  }

  /**
   * Shows a message where the edit was made. With several edits, that place is unknown.
   * @type {(edits: Edit[], message: string) => void}
   */
  #showRejection([edit, ...others], message) {
    if (others.length === 0 && edit.addFault && isAskingForFault()) {
      this.#answer(message);
    } else if (others.length > 0 || !this.#controls.reject(edit.remove ?? edit.set?.[0].path ?? "", message)) {
      showError(message);
    }
  }

  /** @param {Result} result */
  #showResult(result) {
    this.#results = [result.id, result.previous];
    updateAddress({ previous: result.previous });
    const { player } = this.#view;
    const { time, incident } = player ? { time: player.time(), incident: 0 } : readAddress();
    this.#view.show(result, time);
    if (incident) {
      this.#view.player?.openIncident(incident);
    }
    if (this.#playFrom !== undefined) {
      this.#view.player?.zoomTo(this.#playFrom);
      this.#view.player?.play();
      this.#view.revealReplay();
    }
    this.#playFrom = undefined;
    this.#isStale = false;
    this.dispatchEvent(new Event("result"));
  }
}

/** Returns the state after a change that is not part of the open lesson. */
function afterOwnChange() {
  return { phase: readAddress().lesson && "edited" };
}
