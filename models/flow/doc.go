// Package flow implements the flow model, which simulates rates instead of individual records and
// therefore covers hours or days very quickly. It tracks volumes (backlogs, buffers, bytes,
// members) and obtains the timing of incidents from the batch model through models/impact.
//
// There is no global clock. A run is a sequence of stages, and each stage covers the whole run. Every stage
// is a package below this one with an Input, which lists the earlier stages that it uses, and a Stage, which
// holds its state. Its package comment says what it reads, owns and changes. ARCHITECTURE.md lists the
// stages, the exceptions to this pattern, and which of Kafka's mechanisms exist in both models.
//
// This package only connects them:
//
//   - model.go builds the setup.Scenario that all runs share.
//   - simulation.go gives each stage its input, and runs those up to the producers.
//   - passes.go adds services and consumer groups, and repeats a run whose groups feed back into its load.
//   - run.go, summary.go, recording.go and sampled_incident.go run the remaining stages for the result that a
//     caller asks for.
//
// TestFlowModelAccuracy in package models compares the flow model with the batch model.
package flow
