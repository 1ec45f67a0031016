/** @import {Control, Edit, Panel} from "./types.js" */
import { readDraft } from "./address.js";
import { create, find } from "./dom.js";

/** Shows the controls that the server derives from the scenario. */
export class Controls {
  #root = find("controls", HTMLFieldSetElement);
  #rejection = create("p", { className: "bad", role: "alert" });
  /** @type {Panel[]} */
  #panels = [];
  /** @type {Map<string, string>} the name of the visible panel of each kind */
  #selected = new Map();
  /** @type {Map<string, HTMLInputElement | HTMLSelectElement>} */
  #fields = new Map();
  #layout = "";
  /** The path of the field whose text has been changed but not yet submitted. */
  #typingIn = "";
  #onEdit;

  /** @param {(edit: Edit) => void} onEdit */
  constructor(onEdit) {
    this.#onEdit = onEdit;
  }

  /** @param {Panel[] | undefined} panels is undefined while the scenario is invalid */
  show(panels) {
    this.#root.disabled = !panels;
    this.#panels = panels ?? this.#panels;
    this.#rejection.remove();
    this.update();
  }

  /** Shows the values of the scenario, with the edits that the server has yet to apply. */
  update() {
    // Rebuilding would interrupt a click or a selection, so it is skipped if only values have changed. It would also
    // discard the text that is being typed, so it waits for that.
    const layout = JSON.stringify([this.#panels, ...this.#selected], ["name", "controls", "path", "label", "choices"]);
    if (layout !== this.#layout && !this.#typingIn && this.#panels.length > 0) {
      this.#layout = layout;
      this.#rebuild();
    }
    const edits = readDraft()?.edits ?? [];
    for (const control of this.#controls) {
      const field = this.#fields.get(control.path);
      if (field && control.path !== this.#typingIn) {
        field.value = edits.reduce((value, edit) => valueAfter(edit, control) ?? value, control.value);
      }
    }
  }

  /**
   * Shows a message below the control with the given path, and reports whether that control is visible.
   * @type {(path: string, message: string) => boolean}
   */
  reject(path, message) {
    this.#rejection.textContent = message;
    this.#fields.get(path)?.parentElement?.after(this.#rejection);
    return this.#rejection.checkVisibility();
  }

  get #controls() {
    return this.#panels.flatMap((panel) => panel.controls ?? []);
  }

  #rebuild() {
    const focused = document.activeElement?.getAttribute("name") ?? "";
    const kinds = new Set(this.#panels.map((panel) => panel.kind));
    kinds.delete("Fault");
    this.#fields.clear();
    this.#root.replaceChildren(this.#faultSection(), ...[...kinds].map((kind) => this.#section(kind)));
    this.#fields.get(focused)?.focus();
  }

  #faultSection() {
    const faults = this.#panels.filter((panel) => panel.kind === "Fault");
    const cards = faults.map((fault, index) => {
      const remove = create("button", { className: "close", ariaLabel: `Remove ${fault.name}` }, "×");
      remove.onclick = () => {
        this.#root.disabled = true; // The indexes of the other faults are about to change.
        this.#onEdit({ remove: `faults.${index}` });
      };
      return create("div", { className: "fault" }, create("b", {}, fault.name), remove, ...this.#rows(fault));
    });
    const hint = create("p", { className: "faint" }, "None. Click a broker, zone or consumer in the replay.");
    return create("section", {}, create("h3", {}, "Faults"), ...(cards.length ? cards : [hint]));
  }

  /** @param {string} kind */
  #section(kind) {
    const panels = this.#panels.filter((panel) => panel.kind === kind);
    const panel = panels.find(({ name }) => name === this.#selected.get(kind)) ?? panels[0];
    const picker = create("select", { className: "field", name: kind, ariaLabel: kind });
    picker.append(...panels.map(({ name }) => new Option(name, name, false, name === panel.name)));
    picker.onchange = () => {
      this.#selected.set(kind, picker.value);
      this.show(this.#panels);
    };
    this.#fields.set(kind, picker);
    const heading = create("h3", {}, kind, panels.length > 1 ? picker : create("span", {}, panel.name));
    return create("section", {}, heading, ...this.#rows(panel));
  }

  /** @param {Panel} panel */
  #rows(panel) {
    return (panel.controls ?? []).map((control) => create("label", {}, control.label, this.#field(control)));
  }

  /** @param {Control} control */
  #field({ path, choices, isNumber }) {
    const field = choices
      ? create("select", {}, ...choices.map(({ label }) => new Option(label)))
      : create("input", isNumber ? { type: "number", min: "0" } : { spellcheck: false, autocomplete: "off" });
    field.className = "field";
    field.name = path;
    field.oninput = () => {
      this.#typingIn = path;
    };
    field.onblur = () => {
      if (this.#typingIn === path) {
        this.#typingIn = "";
        setTimeout(() => this.update());
      }
    };
    field.onchange = () => {
      this.#typingIn = "";
      const value = field.value.trim();
      const choice = this.#controls.find((c) => c.path === path)?.choices?.find(({ label }) => label === field.value);
      this.#onEdit(choice?.edit ?? (value ? { set: [{ path, value }] } : { remove: path }));
    };
    this.#fields.set(path, field);
    return field;
  }
}

/**
 * Returns the value that an edit gives a control, or undefined if it does not change the control.
 * @type {(edit: Edit, control: Control) => string | undefined}
 */
function valueAfter(edit, { path, choices }) {
  const choice = choices?.find((c) => JSON.stringify(c.edit) === JSON.stringify(edit));
  return choice?.label ?? (edit.remove === path ? "" : edit.set?.find((override) => override.path === path)?.value);
}
