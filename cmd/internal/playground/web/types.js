// The server's messages. protocol.go, panels.go and catalog.go document the fields.

/** @import {Replay} from "./player/types.js" */

/**
 * @typedef {{path: string, value: string}} Override
 * @typedef {{at: string, kind: string, target: string, cluster?: string, duration: string}} Fault
 * @typedef {{set?: Override[], addFault?: Fault, remove?: string}} Edit
 * @typedef {{text: string, edits: Edit[], previous: string[]}} RunRequest
 *
 * @typedef {{label: string, edit: Edit}} Choice
 * @typedef {{label: string, path: string, value: string, isNumber: boolean, choices?: Choice[]}} Control
 * @typedef {{kind: string, name: string, controls?: Control[]}} Panel
 * @typedef {{line: number, message: string}} Problem
 * @typedef {{text: string, rejection: string, problems?: Problem[], name: string, duration: number,
 *   panels?: Panel[]}} Scenario
 *
 * @typedef {{label: string, done: number, total: number}} Progress
 * @typedef {{id: string, previous: string, summary: string, replay: Replay | null}} Result
 * @typedef {{summary: string, fix: {description: string, set: Override[]} | null}} Done
 * @typedef {{scenario?: Scenario, progress?: Progress, result?: Result, details?: string, done?: Done,
 *   error?: string}} RunEvent
 *
 * @typedef {{name: string, question: string, text: string}} Listing
 * @typedef {Listing & {steps: Step[]}} Lesson
 * @typedef {{served: Listing | null, scenarios: Listing[], lessons: Lesson[]}} Catalog
 * @typedef {{text: string, notes?: string[]}} Opened
 */

/**
 * A step of a lesson in tour/lessons.json.
 * @typedef {object} Step
 * @property {string} [button] label of the button that leads here from the previous step
 * @property {Edit} [edit] without one, the replay continues from the previous step's key event
 * @property {string} text
 * @property {string} ask
 * @property {string[]} choices
 * @property {number} correct number of a choice, from 1
 * @property {{track: string, at: "first" | "last" | "peak"}} [stop] the key event: a change or the peak of a track
 *   of the scene, such as totals.lost or partitions.stalled; the default is the end of the run
 * @property {string} show CSS selector for the parts of the replay that the explanation refers to
 * @property {string} [badge] label for those parts
 * @property {string} explanation
 */

export {};
