package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/render"
)

// formatPaths holds the values of --json and --markdown. Each is a file, "-" for stdout, or "" if
// the format was not requested.
type formatPaths struct{ jsonPath, markdownPath string }

// addFlags registers --json and --markdown. The subject names their content, as in "the result".
func (o *formatPaths) addFlags(cmd *cobra.Command, subject string) {
	flags := cmd.Flags()
	flags.StringVar(&o.jsonPath, "json", "", "write "+subject+" as JSON to `FILE` (- for stdout)")
	flags.StringVar(&o.markdownPath, "markdown", "", "write "+subject+" as Markdown to `FILE` (- for stdout)")
}

// createFormatOutputs creates the files for --json and --markdown and returns them keyed by path.
func (s *session) createFormatOutputs(o formatPaths) (out map[string]*outputFile, err error) {
	if o.jsonPath == "-" && o.markdownPath == "-" {
		return nil, usageError(
			errors.New("--json and --markdown cannot both write to stdout; give one of them a file name"),
		)
	}
	out = map[string]*outputFile{}
	for _, path := range []string{o.jsonPath, o.markdownPath} {
		if out[path], err = s.files.createOutput(path); err != nil {
			return out, err
		}
	}
	return out, nil
}

// formatWriters holds one function for each output format of a result.
type formatWriters struct {
	writeJSON, writeMarkdown func(io.Writer) error
	writeTable               func(io.Writer, render.TerminalOptions) error
}

// writeFormats writes the requested files and prints the table, unless another format was
// directed to stdout. If one output fails, the remaining outputs are still written.
func (s *session) writeFormats(o formatPaths, out map[string]*outputFile, f formatWriters) error {
	var writeErr error
	printTable := true
	for _, format := range []struct {
		path  string
		write func(io.Writer) error
	}{{o.jsonPath, f.writeJSON}, {o.markdownPath, f.writeMarkdown}} {
		if format.path == "" {
			continue
		}
		var text bytes.Buffer
		if err := format.write(&text); err != nil {
			return err
		}
		if f := out[format.path]; f != nil {
			writeErr = errors.Join(writeErr, f.commit(text.Bytes()))
			continue
		}
		printTable = false
		_, err := s.stdout.Write(text.Bytes())
		writeErr = errors.Join(writeErr, err)
	}
	if !printTable {
		return writeErr
	}
	var text bytes.Buffer
	if err := f.writeTable(&text, s.terminalOptions()); err != nil {
		return err
	}
	_, err := s.stdout.Write(text.Bytes())
	return errors.Join(writeErr, err)
}

func writeIndentedJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
