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
type formatPaths struct {
	jsonPath, markdownPath string
	jsonFile, markdownFile *outputFile // nil unless the path names a file
}

// addFlags registers --json and --markdown. The subject names their content, as in "the result".
func (o *formatPaths) addFlags(cmd *cobra.Command, subject string) {
	flags := cmd.Flags()
	flags.StringVar(&o.jsonPath, "json", "", "write "+subject+" as JSON to `FILE` (- for stdout)")
	flags.StringVar(&o.markdownPath, "markdown", "", "write "+subject+" as Markdown to `FILE` (- for stdout)")
}

func (o *formatPaths) createFiles(s *session) (err error) {
	if o.jsonPath == "-" && o.markdownPath == "-" {
		return usageErrorf("--json and --markdown cannot both write to stdout; give one of them a file name")
	}
	if o.jsonFile, err = s.files.createOutput(o.jsonPath); err != nil {
		return err
	}
	o.markdownFile, err = s.files.createOutput(o.markdownPath)
	return err
}

// createFilesAndReport also creates the file of --report.
func (o *formatPaths) createFilesAndReport(s *session, report *reportFlag) error {
	if err := o.createFiles(s); err != nil {
		return err
	}
	return report.createFile(s)
}

// formatWriters holds one function for each output format of a result.
type formatWriters struct {
	writeJSON, writeMarkdown func(io.Writer) error
	writeTable               func(io.Writer, render.TerminalOptions) error
}

// writeFormats writes the requested files and prints the table, unless another format was
// directed to stdout. If one output fails, the remaining outputs are still written.
func (s *session) writeFormats(o formatPaths, f formatWriters) error {
	var writeErr error
	printTable := true
	for _, format := range []struct {
		path  string
		file  *outputFile
		write func(io.Writer) error
	}{{o.jsonPath, o.jsonFile, f.writeJSON}, {o.markdownPath, o.markdownFile, f.writeMarkdown}} {
		if format.path == "" {
			continue
		}
		var text bytes.Buffer
		if err := format.write(&text); err != nil {
			return err
		}
		if format.file != nil {
			writeErr = errors.Join(writeErr, format.file.commit(text.Bytes()))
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
