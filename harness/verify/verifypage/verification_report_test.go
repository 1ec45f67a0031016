package verifypage_test

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifypage"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
)

// TestVerificationReportShowsVerdictsAndFigures checks that each scenario has a verdict and figures
// that overlay predicted and measured values.
func TestVerificationReportShowsVerdictsAndFigures(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	v := exampleVerification(t)
	var b, md bytes.Buffer
	if err := errors.Join(verifypage.Report(v).WriteHTML(&b),
		verifypage.Report(v).WriteMarkdown(&md)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`<li class="bad"><b class="word">fail</b>`,
		`href="#scenario-2"`,
		`id="figure-overview"`,
		`id="figure-produce.latency"`,
		"the load generator was 412 ms late",
		"Kafka 4.3.1",
	} {
		if !strings.Contains(strings.ReplaceAll(b.String(), "\u00a0", " "), want) {
			t.Errorf("the page has no %q", want)
		}
	}
	messages.Check(t, "legends", pagetest.DistinctMatches(b.String(), `<text[^>]*>([^<]*\pL{3},? \pL{3}[^<]*)</text>`))
	messages.Check(t, "collapsed sections", pagetest.DistinctMatches(b.String(), `>([^<]+)</h3></summary>`))
	golden.File(t, "testdata/verification.md", md.String())
}

func TestVerificationPageIsIdenticalAfterJSONRoundTrip(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	var verification bytes.Buffer
	if err := v.WriteJSON(&verification); err != nil {
		t.Fatal(err)
	}
	read, err := verify.Read(&verification)
	if err != nil {
		t.Fatal(err)
	}
	var first, second bytes.Buffer
	if err := errors.Join(verifypage.Report(v).WriteHTML(&first),
		verifypage.Report(read).WriteHTML(&second)); err != nil {
		t.Fatal(err)
	}
	if first.String() != second.String() {
		t.Error("the page of the verification's file is another")
	}
}

func TestVerificationPagesReturnWriteErrors(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	for name, write := range map[string]func(io.Writer) error{
		"HTML":     verifypage.Report(v).WriteHTML,
		"Markdown": verifypage.Report(v).WriteMarkdown,
	} {
		if err := write(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
