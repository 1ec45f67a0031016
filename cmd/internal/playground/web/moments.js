/** @import {Scene, Track} from "./player/types.js" */
/** @import {Step} from "./types.js" */
import { second } from "./player/format.js";
import { peakOf } from "./player/track.js";

/**
 * Returns the time of a step's key event in seconds, or the end of the scene if there is none.
 * @type {(scene: Scene, step: Step) => number}
 */
export function keyMoment(scene, { stop }) {
  if (!stop) {
    return scene.end / second;
  }
  const [part, name] = stop.track.split(".");
  /** @type {Track[]} */
  const tracks = [Reflect.get(scene, part) ?? []].flat().map((item) => item[name]);
  const peak = Math.max(...tracks.map(peakOf));
  const times = tracks.flatMap((track = []) =>
    track.filter((time, i) => i % 2 === 0 && time > 0 && (stop.at !== "peak" || track[i + 1] === peak)),
  );
  return (times.sort((a, b) => a - b).at(stop.at === "last" ? -1 : 0) ?? scene.end) / second;
}
