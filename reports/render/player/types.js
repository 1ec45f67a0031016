// The replay's JSON, as defined in models/result/playback. Times are in milliseconds.

/** @typedef {number[] | undefined} Track Alternating times and values. */
/** @typedef {{run?: number, main: Scene, incidents?: Scene[]}} Replay */
/**
 * @typedef {object} Scene
 * @property {string} title
 * @property {string} [note]
 * @property {number} end
 * @property {number} [started_at]
 * @property {number} [time_of_day]
 * @property {Zone[]} [zones]
 * @property {Server[]} [nodes]
 * @property {Partition[]} [partitions]
 * @property {Producer[]} [producers]
 * @property {Group[]} [groups]
 * @property {{metric: string, records: Track}[]} [losses]
 * @property {{buffered: Track, under_replicated: Track, lag: Track, lost: Track}} totals
 * @property {KeyEvent[]} [events]
 */
/** @typedef {{cluster?: string, name: string, brokers: number, down: Track}} Zone */
/**
 * @typedef {{cluster?: string, zone: string, id: number, controller_only?: boolean, state: Track,
 *   fenced: Track, active_controller: Track}} Server
 */
/** @typedef {{broker: number, state: Track, behind: Track}} Replica */
/**
 * @typedef {{cluster?: string, topic: string, number: number, replicas?: Replica[], leader: Track,
 *   high_watermark: Track, stalled: Track, below_min_isr: Track, lost: Track}} Partition
 */
/**
 * @typedef {{name: string, topic: string, instances: number, down: Track, buffered: Track,
 *   buffer_percent: Track}} Producer
 */
/**
 * @typedef {{name: string, lag: Track, running: Track, rebalancing: Track, shared?: boolean,
 *   members?: Member[]}} Group
 */
/** @typedef {{number: number, state: Track, partitions: Track, lag: Track}} Member */
/** @typedef {{at: number, kind: "loss" | "fault" | "change" | "recovery", text: string}} KeyEvent */

/** @typedef {{kind: "broker" | "zone" | "consumer", target: string, cluster: string}} Target */
/**
 * What the views of one scene share. A view builds its elements once, and registers a function that
 * updates them for a time.
 * @typedef {object} Stage
 * @property {Scene} scene
 * @property {Scene} main the whole run, which differs from scene while an incident is open
 * @property {(update: (time: number) => void) => void} onTime
 * @property {((target: Target, element: HTMLElement) => void) | undefined} select
 */

export {};
