// Package scenarios holds the shipped scenario files and the JSON Schema of the scenario language.
//
// Package scenario defines the Spec, and package parse builds one from YAML.
//
// # Adding a scenario
//
//  1. Choose the folder that matches its purpose. Name the file after its "scenario:" key, and add a row to the
//     folder's README.
//  2. Start the file with "# Question: " and one of Questions. The list command groups scenarios by that line.
//  3. Begin the description with a sentence that makes sense on its own. Use comments to explain what happens,
//     which Kafka rule causes it, and what to try.
//  4. Under "objectives:", state an operator's goals in one to three lines. A scenario that loses records needs an
//     objective that fails, and a comment that names a scenario or setting that passes.
//  5. Set "replications" high enough for a verdict: 30 for a plain "count == 0" and 6 for a maximum. Fewer are
//     enough if an objective fails anyway or a bound proves it.
//  6. Under "expect:", state what the model must show with any seed. Only tests evaluate these lines. Derive each
//     bound in a comment from rates, durations and Kafka's timeouts. Do not copy it from a run.
//
// TestShippedScenarios in package models discovers the file. It must meet its expectations without warnings, reach
// a verdict on each objective, produce the same bytes twice, and accept every --set that its comments suggest.
package scenarios
