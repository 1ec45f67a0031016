package checkpage

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/internal/check/gate"
)

// These types model the JUnit XML elements that common CI servers read
// (https://github.com/testmoapp/junitxml).
type (
	junitTotals struct {
		Name     string `xml:"name,attr"`
		Tests    int    `xml:"tests,attr"`
		Failures int    `xml:"failures,attr"`
		Errors   int    `xml:"errors,attr"`
		Skipped  int    `xml:"skipped,attr"`
		Time     string `xml:"time,attr"`
	}
	junitTestSuites struct {
		XMLName xml.Name `xml:"testsuites"`
		junitTotals
		Suite junitTestSuite `xml:"testsuite"`
	}
	junitTestSuite struct {
		junitTotals
		Cases []junitTestCase `xml:"testcase"`
	}
	junitTestCase struct {
		Class   string        `xml:"classname,attr"`
		Name    string        `xml:"name,attr"`
		File    string        `xml:"file,attr,omitempty"`
		Time    string        `xml:"time,attr"`
		Failure *junitMessage `xml:"failure"`
		Error   *junitMessage `xml:"error"`
		Skipped *junitMessage `xml:"skipped"`
		Out     string        `xml:"system-out,omitempty"`
	}
	junitMessage struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes the result of `kafkasim check` as JUnit XML, with one test case per scenario.
// An inconclusive scenario is reported as skipped. It fails only if writing to w fails.
func WriteJUnit(w io.Writer, r *gate.Report) error {
	suite := junitTestSuite{
		Name:     "kafkasim check",
		Tests:    len(r.Scenarios),
		Failures: r.CountScenariosInState(gate.StateRegressed),
		Errors:   r.CountScenariosInState(gate.StateInvalid),
		Skipped:  r.CountScenariosInState(gate.StateInconclusive),
	}
	seconds := 0.0
	for i := range r.Scenarios {
		c := &r.Scenarios[i]
		seconds += c.ElapsedSeconds
		suite.Cases = append(suite.Cases, newJUnitTestCase(c))
	}
	suite.Time = fmt.Sprintf("%.3f", seconds)
	all := junitTestSuites{junitTotals: suite.junitTotals, Suite: suite}
	text, err := xml.MarshalIndent(&all, "", "  ")
	if err != nil {
		return fmt.Errorf("encoding the JUnit file: %w", err)
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	return err
}

func newJUnitTestCase(c *gate.ScenarioReport) junitTestCase {
	out := junitTestCase{Class: c.Source, Name: c.Name, File: c.Source, Time: fmt.Sprintf("%.3f", c.ElapsedSeconds)}
	var first string
	var lines []string
	for _, f := range c.Findings {
		if first == "" {
			first = f.Text()
		}
		lines = append(lines, checkFindingNote(f).FullText())
	}
	msg := &junitMessage{Message: first, Text: strings.Join(lines, "\n")}
	switch state := c.State(); state {
	case gate.StateRegressed:
		msg.Type = state.String()
		out.Failure = msg
	case gate.StateInvalid:
		msg.Type = state.String()
		out.Error = msg
	case gate.StateInconclusive:
		out.Skipped = msg
	case gate.StateOK, gate.StateNew, gate.StateUnmet:
		out.Out = msg.Text
	}
	return out
}
