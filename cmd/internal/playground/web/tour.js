/** @import {Session} from "./session.js" */
/** @import {Lesson, Step} from "./types.js" */
import { readAddress, updateAddress } from "./address.js";
import { byID, create } from "./dom.js";
import { keyMoment } from "./moments.js";
import { markTerms } from "./terms.js";

/**
 * Shows the lesson, step and phase that the address names. A step asks for a prediction, plays the replay
 * up to the key event, and then explains it. tour.css hides the result until then.
 */
export class Tour {
  #lessons;
  #session;
  /** The time in seconds at which the replay pauses, or Infinity if no step is being watched. */
  #stop = Infinity;
  /** Identifies the content of the card. */
  #shown = "";

  /**
   * @param {Lesson[]} lessons
   * @param {Session} session
   */
  constructor(lessons, session) {
    this.#lessons = lessons;
    this.#session = session;
    for (const [index, { name, question }] of lessons.entries()) {
      const number = create("b", {}, `${index + 1}`);
      byID("lessons").append(create("button", { value: name, onclick: () => this.start(index) }, number, question));
    }
    byID("lesson-close").onclick = () => this.start(-1);
    session.addEventListener("change", () => this.#show());
    session.addEventListener("result", () => this.#show());
    session.addEventListener("done", () => this.#showVerdict());
    document.addEventListener("replay-time", () => {
      if ((session.player?.time() ?? 0) >= this.#stop) {
        this.#explain();
      }
    });
  }

  /** @param {number} index of a lesson; any other number leaves the tour */
  start(index) {
    const lesson = this.#lessons[index];
    this.#shown = "";
    if (lesson) {
      this.#session.open({ text: lesson.text, lesson: lesson.name });
    } else {
      this.#go({ lesson: "", step: 0, phase: "", guess: 0 });
    }
  }

  /** @param {Parameters<typeof updateAddress>[0]} changes */
  #go(changes) {
    updateAddress(changes);
    this.#show();
  }

  /** Pauses at the key event, which the last frame or the user may have passed. */
  #explain() {
    const { player } = this.#session;
    const stop = this.#stop;
    if (player && stop < Infinity) {
      this.#stop = Infinity;
      player.pause();
      player.seek(stop);
      this.#go({ phase: "explain", time: stop });
    }
  }

  #show() {
    const state = readAddress();
    const index = this.#lessons.findIndex(({ name }) => name === state.lesson);
    const lesson = this.#lessons[index];
    const step = lesson?.steps[state.step];
    const phase = ["watch", "explain", "edited"].includes(state.phase) ? state.phase : "ask";
    this.#stop = Infinity;
    byID("lesson").toggleAttribute("hidden", !step);
    Object.assign(document.body.dataset, { lesson: step ? lesson.name : "", phase: step ? phase : "" });
    for (const element of document.querySelectorAll("[data-badge]")) {
      element.removeAttribute("data-badge");
    }
    const content = [index, state.step, phase, state.guess].join();
    if (step && content !== this.#shown) {
      this.#showCard(index, state.step, phase, state.guess);
    }
    this.#shown = content;
    if (step && phase !== "edited") {
      this.#showVerdict();
      this.#driveReplay(step, lesson.steps[state.step - 1], phase);
    }
  }

  /** @type {(index: number, stepIndex: number, phase: string, guess: number) => void} */
  #showCard(index, stepIndex, phase, guess) {
    const { question, steps } = this.#lessons[index];
    const step = steps[stepIndex];
    const label = index + 1 < this.#lessons.length ? "Next lesson" : "Finish the tour";
    let buttons = [action("lesson-next", label, () => this.start(index + 1))];
    let paragraphs = [create("p", {}, step.text), create("p", { className: "ask" }, step.ask)];
    if (phase === "ask") {
      buttons = [...step.choices, "I don't know, show me"].map((choice, i) =>
        action(`choice-${i + 1}`, choice, () => this.#go({ phase: "watch", guess: i + 1 })),
      );
    } else if (phase === "watch") {
      paragraphs.push(create("p", { className: "faint" }, `Your prediction: ${step.choices[guess - 1] ?? "none"}`));
      buttons = [create("button", { id: "lesson-skip", className: "button" }, "Skip to the key event")];
      buttons[0].onclick = () => this.#explain();
    } else if (phase === "explain") {
      paragraphs = [feedback(step, guess), create("p", {}, step.explanation)];
      const next = steps[stepIndex + 1];
      buttons = next ? [action("lesson-next", next.button ?? "", () => this.#enter(next, stepIndex + 1))] : buttons;
    } else {
      paragraphs = [create("p", {}, "You changed the scenario, so the lesson no longer describes it.")];
      buttons.unshift(action("lesson-restart", "Restart the lesson", () => this.start(index)));
    }
    const hadFocus = byID("lesson").contains(document.activeElement);
    byID("lesson-question").textContent = question;
    byID("lesson-position").textContent =
      `Lesson ${index + 1} of ${this.#lessons.length} · step ${stepIndex + 1} of ${steps.length}`;
    byID("lesson-text").replaceChildren(...paragraphs);
    markTerms(byID("lesson-text"));
    byID("lesson-actions").replaceChildren(...buttons);
    byID("lesson").scrollTop = 0;
    if (hadFocus) {
      byID("lesson-text").focus({ preventScroll: true });
    }
  }

  /** @type {(step: Step, index: number) => void} */
  #enter({ edit }, index) {
    const state = { step: index, phase: "", guess: 0 };
    if (edit) {
      this.#session.edit(edit, undefined, state);
    } else {
      this.#go(state);
    }
  }

  /** Repeats the verdict's headline in the card, unless the next step continues the same run. */
  #showVerdict() {
    const { lesson, step, phase } = readAddress();
    const next = this.#lessons.find(({ name }) => name === lesson)?.steps[step + 1];
    const isRevealed = !lesson || phase === "edited" || (phase === "explain" && (!next || Boolean(next.edit)));
    const headline = this.#session.player && byID("summary").querySelector(".verdict h1")?.textContent;
    document.body.toggleAttribute("data-revealed", isRevealed);
    const card = byID("lesson-verdict");
    card.replaceChildren(...(headline ? [create("b", {}, "Overall result: "), headline] : []));
    markTerms(card);
  }

  /** @type {(step: Step, previous: Step | undefined, phase: string) => void} */
  #driveReplay(step, previous, phase) {
    const { player } = this.#session;
    if (!player) {
      return;
    }
    const stop = keyMoment(player.mainScene, step);
    const start = previous && !step.edit ? keyMoment(player.mainScene, previous) : 0;
    player.pause();
    player.seek(phase === "explain" ? stop : start);
    if (phase === "watch") {
      this.#stop = stop;
      player.playTowards(stop);
    }
    const parts = [...byID("player").querySelectorAll(step.show)];
    for (const part of phase === "explain" ? parts : []) {
      part.setAttribute("data-badge", step.badge ?? "");
    }
    // On a phone, the card covers the bottom of the window.
    document.documentElement.style.setProperty("--card", `${byID("lesson").offsetHeight}px`);
    byID("stage").scrollIntoView({ block: "start" });
    parts.at(-1)?.scrollIntoView({ block: "nearest" });
  }
}

/**
 * Returns a button that ignores the second click of a double click, which would answer the next question.
 * @type {(id: string, label: string, onClick: () => void) => HTMLButtonElement}
 */
function action(id, label, onClick) {
  const button = create("button", { id, className: id === "lesson-next" ? "button primary" : "button" }, label);
  button.onclick = (event) => event.detail < 2 && onClick();
  return button;
}

/** @type {(step: Step, guess: number) => HTMLParagraphElement} */
function feedback({ choices, correct }, guess) {
  const isCorrect = guess === correct;
  const opening = isCorrect ? "Correct:" : `${choices[guess - 1] ? "Not quite. " : ""}The answer is`;
  return create("p", { className: isCorrect ? "answer correct" : "answer" }, opening, ` “${choices[correct - 1]}”.`);
}
