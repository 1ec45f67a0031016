package scenarios

import (
	"bytes"
	_ "embed"
)

//go:embed schema.json
var embeddedSchema []byte

// Schema returns the JSON Schema (draft 2020-12) of a scenario file, for editors. The schema is
// generated from the parser's tables. It cannot express ranges that depend on other values,
// references or Kafka's settings, so the parser may reject a file that the schema accepts, but never
// the other way round.
func Schema() []byte { return bytes.Clone(embeddedSchema) }
