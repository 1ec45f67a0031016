package gate

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func exampleBaseline() *Baseline {
	return &Baseline{Scenarios: []BaselineEntry{
		{
			Name:             "payments",
			ScenarioPath:     "kafka/payments.yaml",
			Guarantees:       []string{"app → events: 2 copies when a record is acknowledged"},
			KeyMetricsByName: map[string]string{"records.lost.acked": "12.3", "produce.stall": "8.7 s"},
			Overrides:        []string{"seed=7"},
			ScenarioText:     "scenario: payments\n\n# a comment with ünicode → and a \"quote\"\nduration: 1 min\n",
			Files:            []scenario.File{{Name: "server.properties", Text: "min.insync.replicas=2\n"}},
		},
		{Name: "42", ScenarioPath: "-", ScenarioText: "scenario: 42"},
	}}
}

func writeToString(tb testing.TB, b *Baseline) string {
	tb.Helper()
	var out bytes.Buffer
	if err := b.Write(&out); err != nil {
		tb.Fatal(err)
	}
	return out.String()
}

func TestBaselineRoundTrip(t *testing.T) {
	t.Parallel()
	want := exampleBaseline()
	text := writeToString(t, want)
	got, err := Read([]byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	for _, e := range want.Scenarios {
		found := got.FindEntry(e.Name)
		if found == nil || found.ScenarioText != e.ScenarioText || !reflect.DeepEqual(found.Files, e.Files) ||
			!reflect.DeepEqual(found.Guarantees, e.Guarantees) || !reflect.DeepEqual(found.Overrides, e.Overrides) ||
			len(found.KeyMetricsByName) != len(e.KeyMetricsByName) {
			t.Errorf("%s came back as %+v\n%s", e.Name, found, text)
		}
	}
	if again := writeToString(t, got); again != text {
		t.Errorf("written again it is\n%s\nand was\n%s", again, text)
	}
	marked, err := Read([]byte("\uFEFF" + text))
	if err != nil || !reflect.DeepEqual(marked, got) {
		t.Errorf("with a byte order mark, it is read as %+v: %v", marked, err)
	}
	if !strings.Contains(text, "\n    duration: 1 min\n") {
		t.Errorf("people cannot read the scenario's lines:\n%s", text)
	}
}

func TestCorruptBaselineErrorsExplainTheFix(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	whole := writeToString(t, exampleBaseline())
	for _, c := range []struct{ name, text string }{
		{"cut in the middle", whole[:len(whole)/2]},
		{"cut before the last line", strings.TrimSuffix(whole, "complete: true\n")},
		{"a merge", strings.Replace(whole, "  source:", "<<<<<<< HEAD\n  source:", 1)},
		{"a newer format", strings.Replace(whole, "baseline: 2", "baseline: 3", 1)},
		{"a scenario", "scenario: x\nduration: 1 min\n"},
		{"a result", `{"version":"1","metrics":{}}`},
		{"nothing", "\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, err := Read([]byte(c.text))
			if err == nil {
				t.Fatal("no error")
			}
			messages.Check(t, c.name, err.Error())
		})
	}
}

func FuzzBaselineText(f *testing.F) {
	for _, seed := range []string{
		"a\nb\n", " a", "a\n\n", "\ta", "a: |\n  b", "- x", "'", "a\r\nb", "# c\n", "a \n", "%", "\u2028", "---\n",
		"complete: true\n", "a\n \nb", ".inf", "\n", "a\x00\x7f\u0085", "😀 \\ \"",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if text == "" || strings.ToValidUTF8(text, "") != text || strings.Contains(text, "<<<<<<<") ||
			strings.Contains(text, ">>>>>>>") || strings.Contains(text, "=======") {
			t.Skip()
		}
		b := &Baseline{
			Scenarios: []BaselineEntry{
				{
					Name:         "x" + text,
					ScenarioPath: text,
					ScenarioText: text,
					Files:        []scenario.File{{Name: text, Text: text}},
					Guarantees:   []string{text},
				},
			},
		}
		out := writeToString(t, b)
		got, err := Read([]byte(out))
		if err != nil {
			t.Fatalf("%q: %v\n%s", text, err, out)
		}
		e := got.Scenarios[0]
		if e.ScenarioText != text || e.Name != "x"+text || e.Files[0].Text != text || e.Guarantees[0] != text {
			t.Errorf("%q came back as %+v\n%s", text, e, out)
		}
	})
}
