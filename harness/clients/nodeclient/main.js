// The client process of a measured run that uses KafkaJS.
//
// Its argument is the path of a plan file. Like harness/clients/javaclient, it prints "ready" when its clients
// are connected, and executes JSON commands from stdin until stdin is closed.

import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { runConsumer } from "./consumer.js";
import { Journal, Kind } from "./journal.js";
import { Control } from "./plan.js";
import { runProducer } from "./producer.js";

/** @type {import("./plan.js").Plan} */
const plan = JSON.parse(readFileSync(process.argv[2], "utf8"));
const journal = new Journal(plan.journal);
const control = new Control();

createInterface({ input: process.stdin })
  .on("line", (line) => {
    const command = JSON.parse(line);
    control.slowdown = command.slow ?? control.slowdown;
    if (command.leave) {
      journal.append({ kind: Kind.leaving });
      control.stop();
    }
  })
  .on("close", () => process.exit(1)); // The parent process has exited.

await (plan.schedules === null ? runConsumer : runProducer)(plan, journal, control);
process.exit(0);
