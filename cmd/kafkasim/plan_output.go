package main

import (
	"encoding/json"
	"io"
)

// printPlanText prints text to stdout, unless --json - reserves stdout for JSON.
func (s *session) printPlanText(o *planOptions, text []byte) error {
	if o.jsonPath == "-" {
		return nil
	}
	return s.print(text)
}

// writePlanJSON writes value as JSON to stdout or to the --json file. It does nothing if --json is
// not set.
func (s *session) writePlanJSON(o *planOptions, out *outputFile, value any) error {
	if o.jsonPath == "-" {
		return s.printJSON(value)
	}
	return out.commitWith(func(w io.Writer) error { return writeIndentedJSON(w, value) })
}

func writeIndentedJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
