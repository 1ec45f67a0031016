// Package diag provides the building blocks of diagnostics for scenarios and runs: the Problem and Warning
// types and their kinds, suggestions for misspelled names, and the redaction of secrets.
//
// A new warning needs a kind in kinds.go, and is raised with Kind.Warning. Its entry in
// reports/objectives/warning_table.go states which passes it withholds.
//
// # Where code reads words
//
// Code inspects kinds and fields, so that rewording a message cannot change a result. If a decision depends on a
// sentence, set a field where the sentence is built, and store it under "facts" (docs/contract.md). These are the
// exceptions in the whole module:
//
//   - The upgrade.go files derive kinds and facts for files that were stored without them.
//   - The stored names of faults and their targets always have "rack", and models/result/zone_term.go converts
//     them. Any other sentence takes its noun from About.RackNoun.
//   - Importers and the harness read the messages of other programs, such as Kafka, Docker and the YAML parser.
//   - Some stored or generated phrases serve as identifiers. Each is a constant that ARCHITECTURE.md lists.
//   - scenarios.Questions repeats the "# Question:" lines of the shipped scenarios, to put them in order.
//   - The parser takes the examples for an error message from the text after "such as" in a key's description. Test
//     generators find aliases in the schema by parse.AliasDescriptionPrefix.
//   - For display, code may shorten a message at its punctuation, omit repeated sentences and join two sentences.
//     The report of a check explains the metrics whose names appear in its findings.
package diag
