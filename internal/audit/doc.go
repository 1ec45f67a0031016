// Package audit finds the settings that make a Kafka setup lose records or stop writes. Rules find
// the suspect settings. A simulation then measures the consequence of each, and tests its fix.
//
// A Project audits all environments within one budget, simulates only what the output shows, combines their reports
// and builds the patch. patch_order.go holds back the edits that would harm a running cluster, and edit.Scope those
// that reach other settings.
//
// # Adding a rule
//
// Add a check to internal/audit/rules.go, with an incident from failures.go that shows its consequence, and a case
// to testdata/rules. TestEveryImporterWorksWithEveryRule needs some files in testdata that have the finding.
package audit
