package main

import (
	"encoding/json"
	"io"
)

// answerAsText writes an answer's text to stdout, unless that is for the JSON.
func (s *session) answerAsText(o *planOptions, text []byte) error {
	if o.json == "-" {
		return nil
	}
	return s.print(text)
}

// answerAsJSON writes it where it is asked for.
func (s *session) answerAsJSON(o *planOptions, to *file, answer any) error {
	if o.json == "-" {
		return s.printJSON(answer)
	}
	return to.commitBy(func(w io.Writer) error { return indentedJSON(w, answer) })
}

func indentedJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
