package scenarios

import (
	"bytes"
	_ "embed"
)

//go:embed schema.json
var shippedSchema []byte

// Schema is the JSON Schema (draft 2020-12) of a scenario file, for editors. It
// is made from the tables that the parser reads files with; ranges that depend
// on other values, references and Kafka's settings are beyond it, so that a file
// which it accepts may still be refused by Parse, but never the other way round.
func Schema() []byte { return bytes.Clone(shippedSchema) }
