// Package modelname declares the names of the models, as --plane accepts them and results store them.
//
// The names are plain strings, because the Go API accepts any string. A misspelt constant does not
// compile, and internal/testsupport/tidy rejects a literal that is used as a name.
package modelname

// The names of the models.
const (
	Auto      = "auto" // requests the model that suits the scenario; never stored in a result
	Batch     = "batch"
	Flow      = "flow"
	Yearly    = "years"
	RealKafka = "kafka" // marks a result that was measured; cannot be requested
)
