// Package flow implements the flow model, which simulates rates instead of individual records and
// therefore covers hours or days very quickly. It tracks volumes (backlogs, buffers, bytes,
// members) and obtains the timing of incidents from the batch model through models/flow/impact.
//
// There is no global clock. A run is a sequence of stages, and each stage covers the whole run. Every stage
// is a package below this one with an Input, which lists the earlier stages that it uses, and a Stage, which
// holds its state. Its package comment says what it reads, owns and changes. README.md lists
// which of Kafka's mechanisms exist in both models.
//
// This package only connects them:
//
//   - model.go builds the setup.Scenario that all runs share.
//   - simulation.go gives each stage its input, and runs those up to the producers.
//   - passes.go adds services and consumer groups, and repeats a run whose groups feed back into its load.
//   - run.go, summary.go, recording.go and sampled_incident.go run the remaining stages for the result that a
//     caller asks for.
//
// TestFlowModelAccuracy in models/agreement compares the flow model with the batch model.
//
// # Stages
//
// A stage uses only those before it: setup, faults, cleaners, load, uploads, disks, catchup, effects, incidents,
// degradation, overload, producers, transactions, standby, calls, consumers, latency, regions, lineage, aggregating,
// results, scraping. These are the exceptions to the pattern:
//
//   - Instead of a Stage, setup has a Run, effects a Log, lineage a Graph, and scraping a Scraper and a
//     SceneRecorder.
//   - uploads gets the sizes of logs from the later stage disks, through a callback.
//   - incidents moves records away from unhealthy partitions after degradation, which adds to them.
//   - cleaners runs when another stage first reads its logs.
//   - producers runs overload, and results runs lineage, aggregating and the counts of regions.
//   - scraping observes the groups of consumers while they run, through a consumers.View.
//
// A stage that creates a write stall or a write limit attaches a breakdown.Cause, which later stages charge to the
// clients that wait for it. The stages after consumers see a producer or a group only through its Outcome or View,
// and through the methods of its stage.
//
// # Other packages
//
// Package consumers drives the features of groups, which cannot access the fields of a group: rebalance, coldreads,
// bursts, retention, remotereads, statestore, forwarding and sharegroup. Package limitations lists the
// omissions of a result and margins its errors, and flowtest and stagetest support tests. The remaining packages take
// neither the Run nor a stage, and work only on their arguments.
package flow
