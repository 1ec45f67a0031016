// Package agreement has the tests that compare the batch, flow and yearly models with each other, and
// no other code. README.md describes their methods and tolerances.
//
// TestModelsAgree covers each fault and feature, on clusters that are larger than the reduced ones
// from which the flow model samples. Each testdata/*.tmpl is a text/template that generates its scenarios:
//
//   - {{pick 15 18 24}} is one of its arguments, chosen by the seed.
//   - {{if .Enabled}}...{{end}} encloses the fault or feature under test. The same scenario without
//     it is the control. Call pick outside of this block, so that both get the same values.
//
// To see the figures of one template:
//
//	go test ./models/agreement -v -run 'TestModelsAgree/^partition$'
package agreement
