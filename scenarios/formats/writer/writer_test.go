package writer

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

func TestLayout(t *testing.T) {
	t.Parallel()
	var w Writer
	w.Linef("# From %s.", "a\nfaults: []\r\u2028b")
	w.Section("alerts:", func() {})
	w.Section("cluster:", func() {
		w.WithPrefix("  ", func() {
			w.Section("config:", func() {})
			w.Commented("brokers: 3", "# a guess")
		})
	})
	w.Lines("")
	w.WithPrefix("# ", func() { w.List("objectives", "a == 0", "b < 1\nseed: 2") })
	want := `# From a faults: []  b.
cluster:
  brokers: 3                                   # a guess

# objectives:
#   - a == 0
#   - b < 1 seed: 2
`
	if got := w.String(); got != want || w.Len() != strings.Count(want, "\n") {
		t.Errorf("got %d lines:\n%swant:\n%s", w.Len(), got, want)
	}
}

func TestQuoting(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ input, text, value, name string }{
		{"leader of a.b-0", `leader of a.b-0`, `leader of a.b-0`, `leader of a.b-0`},
		{"2024", `2024`, `2024`, `"2024"`},
		{"No", `No`, `No`, `"No"`},
		{"a:b's", `a:b's`, `"a:b's"`, `"a:b's"`},
		{"a # b", `"a # b"`, `"a \x23 b"`, `"a \x23 b"`},
	} {
		got := [...]string{Text(c.input), Value(c.input), Name(c.input)}
		if want := [...]string{c.text, c.value, c.name}; got != want {
			t.Errorf("%q: got %q, want %q", c.input, got, want)
		}
	}
}

func TestScalarsAreReadBackUnchanged(t *testing.T) {
	t.Parallel()
	inputs := []string{"", "null", "a: b", "a #b", "a\nb: c", "a\r\nb", "a\u2028b", "---", "..."}
	for _, c := range "-?:,[]{}#&*!|>'\"%@`~\\ \t\nü" {
		inputs = append(inputs, string(c), string(c)+"a", "a"+string(c), "a"+string(c)+"b")
	}
	for name, format := range map[string]func(string) string{"Text": Text, "Value": Value, "Name": Name} {
		for _, input := range inputs {
			var w Writer
			w.Linef("{key: %s, list: %s}", format(input), FlowList([]string{input, "last"}, Value))
			root, problems := yamltree.Read([]byte(w.String()), false)
			if len(problems) > 0 || len(root.Entries) != 2 || len(root.Get("list").Items) != 2 ||
				root.Get("key").Text != input || root.Get("list").Items[0].Text != input {
				t.Errorf("%s(%q) is not read back from %s%v", name, input, w.String(), problems)
			}
		}
	}
}
