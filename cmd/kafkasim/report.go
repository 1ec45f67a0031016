package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifypage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
)

type reportOptions struct {
	page         reportFlag
	markdownPath string // output file for --markdown; "-" for stdout, "" if not requested
	pngDir       string // output directory for PNG figures (--png); "" if not requested
	quiet        bool
}

func (s *session) reportCommand() *cobra.Command {
	var o reportOptions
	cmd := &cobra.Command{
		Use:   "report RESULT.json",
		Short: "Create a report from a saved result",
		Long: "Create a report from the JSON that `kafkasim run`, `measure` or `verify` saved. The JSON contains " +
			"all the data, so the HTML page is identical to the one that they write. Without flags, the result is " +
			"printed as it was after the run.",
		Example: "  kafkasim run leader-crash-acks-1 --json result.json --quiet\n" +
			"  kafkasim report result.json --report report.html --png figures\n" +
			"  kafkasim report result.json --markdown - >> review.md",
		Args: argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.runReport(cmd.Context(), args[0], &o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.page.path, "report", "", "write an HTML report with charts to `FILE`; also --html")
	flags.StringVar(&o.markdownPath, "markdown", "", "write Markdown to `FILE` (- for stdout)")
	flags.StringVar(&o.pngDir, "png", "", "write the charts as PNG files to `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	s.addFullOutputFlag(cmd)
	return cmd
}

// reportRenderers holds the functions and figures that render a saved result or verification in
// each format.
type reportRenderers struct {
	formatWriters
	writeHTML     func(io.Writer) error
	figureFolders []figureFolder
}

// A figureFolder is a group of figures that are written to one directory.
type figureFolder struct {
	name    string // subdirectory of the --png directory; "" for the --png directory itself
	figures []*plot.Figure
}

// runReport reads a saved result or verification and renders it in every requested format.
func (s *session) runReport(ctx context.Context, name string, o *reportOptions) error {
	text, err := s.readResult(name)
	if err != nil {
		return err
	}
	steps, stopSteps := s.showSteps(ctx, "report", "reading the result", o.quiet)
	defer stopSteps()
	r, err := parseSavedReport(text)
	switch {
	case err != nil && isScenario(text):
		return fmt.Errorf("%s is a scenario, not a result; run it with `kafkasim run %s`",
			name, result.ShellQuote(name))
	case err != nil:
		return fmt.Errorf("%s: %w", name, err)
	}
	if err := s.reserveOutputs(formatPaths{}, o.page, o.markdownPath); err != nil {
		return err
	}
	steps.setStep("writing the report")
	writeErr := o.page.write(s, o.quiet, r.writeHTML)
	if o.markdownPath != "-" {
		writeErr = errors.Join(writeErr, (&reportFlag{o.markdownPath}).write(s, o.quiet, r.writeMarkdown))
	}
	if o.pngDir != "" {
		steps.setStep("drawing the charts")
		writeErr = errors.Join(writeErr, s.writePNGFigures(o, r))
	}
	stopSteps()
	return errors.Join(writeErr, s.printReport(o, r))
}

// writePNGFigures writes the figures as PNG files. Each scenario of a verification gets its own
// subdirectory.
func (s *session) writePNGFigures(o *reportOptions, r *reportRenderers) error {
	for _, folder := range r.figureFolders {
		dir := filepath.Join(o.pngDir, sanitizeFileName(folder.name))
		if err := s.writeFigures(dir, folder.figures, ".png"); err != nil {
			return err
		}
		if !o.quiet {
			s.logf("charts: %d in %s", len(folder.figures), dir)
		}
	}
	return nil
}

// printReport writes Markdown to stdout for --markdown -, or the terminal tables if no output was
// requested.
func (s *session) printReport(o *reportOptions, r *reportRenderers) error {
	switch {
	case o.markdownPath == "-":
		return s.writeFormats(formatPaths{markdownPath: "-"}, r.formatWriters)
	case o.page.path == "" && o.markdownPath == "" && o.pngDir == "":
		return s.writeFormats(formatPaths{}, r.formatWriters)
	}
	return nil
}

// readResult reads a saved result from the named file, or from stdin if name is "-".
func (s *session) readResult(name string) ([]byte, error) {
	text, err := s.readInput(name, noSizeLimit)
	if err != nil {
		return nil, fmt.Errorf("cannot read the result: %w", err)
	}
	return textfile.Normalize(text), nil
}

// parseSavedReport parses the JSON of a result or a verification and returns its renderers. A
// verification is recognized by its "scenarios" key.
func parseSavedReport(text []byte) (*reportRenderers, error) {
	var kind struct {
		Scenarios json.RawMessage `json:"scenarios"`
	}
	if err := json.Unmarshal(text, &kind); err == nil && kind.Scenarios != nil {
		v, err := verify.Read(bytes.NewReader(text))
		if err != nil {
			return nil, err
		}
		return verificationRenderers(v), nil
	}
	set, err := result.Read(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return &reportRenderers{
		writeHTML:     resultHTMLWriteFunc(set),
		formatWriters: resultWriters(set),
		figureFolders: []figureFolder{{figures: render.ReportFigures(set)}},
	}, nil
}

func verificationRenderers(v *verify.Verification) *reportRenderers {
	page := verifypage.Report(v)
	r := &reportRenderers{
		writeHTML:     page.WriteHTML,
		writeMarkdown: page.WriteMarkdown, writeTable: page.WriteTerminal,
	}
	for i := range v.Scenarios {
		r.figureFolders = append(r.figureFolders, figureFolder{
			v.Scenarios[i].Name, verifypage.VerificationFigures(&v.Scenarios[i]),
		})
	}
	return r
}
