package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// reportOptions are the flags of `kafkasim report`.
type reportOptions struct {
	html     string // file, or ""
	markdown string // file, "-" for stdout, or ""
	png      string // directory, or ""
	quiet    bool
}

func (s *session) reportCommand() *cobra.Command {
	var o reportOptions
	cmd := &cobra.Command{
		Use:   "report RESULT.json",
		Short: "Render a saved result again",
		Long: "Render a report from the JSON of `kafkasim run`, `measure` or `verify`: everything that a report\n" +
			"shows is in it, so the page is the one that --report wrote. Without a flag the tables are\n" +
			"printed, as after the run.",
		Example: "  kafkasim run leader-crash-acks-1 --json result.json --quiet\n" +
			"  kafkasim report result.json --html report.html --png figures\n" +
			"  kafkasim report result.json --markdown - >> review.md",
		Args: arguments(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.drawReport(args[0], &o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.html, "html", "", "write one HTML page with figures to `FILE`")
	flags.StringVar(&o.markdown, "markdown", "", "write Markdown to `FILE`, or to stdout if that is -")
	flags.StringVar(&o.png, "png", "", "write the figures as PNG into `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	s.fullFlag(cmd)
	return cmd
}

// A reportable is what a report can be drawn of: a result or a verification.
type reportable struct {
	html, markdown func(io.Writer) error
	terminal       func(io.Writer, render.TerminalOptions) error
	figures        []figureFolder
}

// figureFolder are figures that stand in one directory.
type figureFolder struct {
	name    string // below the one that was asked for; "" for itself
	figures []*plot.Figure
}

// drawReport reads a file and draws it in every form that was asked for.
func (s *session) drawReport(name string, o *reportOptions) error {
	text, err := s.readResult(name)
	if err != nil {
		return err
	}
	r, err := s.readReportable(text)
	switch {
	case err != nil && isScenario(text):
		return fmt.Errorf("%s: this is not a result file but a scenario; `kafkasim run %s` runs it", name, result.Quoted(name))
	case err != nil:
		return fmt.Errorf("%s: %w", name, err)
	}
	page := pageFlag{path: o.html}
	if o.html == "-" {
		return usage(errors.New("--html -: a page goes to a file; name it"))
	}
	if err := page.claim(s); err != nil {
		return err
	}
	markdown, err := s.files.create(o.markdown)
	if err != nil {
		return err
	}
	unwritten := page.write(s, o.quiet, r.html)
	if markdown != nil {
		unwritten = errors.Join(unwritten, (&pageFlag{file: markdown}).write(s, o.quiet, r.markdown))
	}
	if o.png != "" {
		unwritten = errors.Join(unwritten, s.writePNG(o, r))
	}
	return errors.Join(unwritten, s.printReport(o, r))
}

// writePNG writes the figures, those of each scenario of a verification into a
// directory of its own.
func (s *session) writePNG(o *reportOptions, r *reportable) error {
	for _, folder := range r.figures {
		dir := filepath.Join(o.png, fileName(folder.name))
		if err := directory(dir); err != nil {
			return err
		}
		if err := s.writeFigures(dir, folder.figures, png); err != nil {
			return err
		}
		if !o.quiet {
			s.say("figures: %d in %s", len(folder.figures), dir)
		}
	}
	return nil
}

// printReport prints what goes to stdout: Markdown, or the tables where nothing was
// asked for.
func (s *session) printReport(o *reportOptions, r *reportable) error {
	var text bytes.Buffer
	switch {
	case o.markdown == "-":
		if err := r.markdown(&text); err != nil {
			return err
		}
	case o.html == "" && o.markdown == "" && o.png == "":
		if err := r.terminal(&text, s.terminalOptions()); err != nil {
			return err
		}
	}
	_, err := s.stdout.Write(text.Bytes())
	return err
}

// readResult reads a file, or stdin for "-".
func (s *session) readResult(name string) ([]byte, error) {
	text, err := s.input(name, anySize)
	if err != nil {
		return nil, fmt.Errorf("cannot read the result: %w", err)
	}
	return yamltree.Plain(text), nil
}

// readReportable reads the JSON of a result, or that of a verification, which has
// scenarios.
func (s *session) readReportable(text []byte) (*reportable, error) {
	var kind struct {
		Scenarios json.RawMessage `json:"scenarios"`
	}
	if err := json.Unmarshal(text, &kind); err == nil && kind.Scenarios != nil {
		v, err := verify.Read(bytes.NewReader(text))
		if err != nil {
			return nil, err
		}
		return reportVerification(v), nil
	}
	set, err := result.Read(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return &reportable{
		html:     htmlOf(set),
		markdown: func(w io.Writer) error { return render.Markdown(w, set) },
		terminal: func(w io.Writer, _ render.TerminalOptions) error { return s.draw(w, set) },
		figures:  []figureFolder{{figures: render.ReportFigures(set)}},
	}, nil
}

func reportVerification(v *verify.Verification) *reportable {
	r := &reportable{
		html:     func(w io.Writer) error { return render.VerificationHTML(w, v) },
		markdown: func(w io.Writer) error { return render.VerificationMarkdown(w, v) },
		terminal: func(w io.Writer, o render.TerminalOptions) error { return render.Verification(w, v, o) },
	}
	for i := range v.Scenarios {
		r.figures = append(r.figures, figureFolder{v.Scenarios[i].Name, plot.Scenario(&v.Scenarios[i])})
	}
	return r
}
