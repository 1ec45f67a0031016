package auditconfig

import (
	"strings"
	"testing"
)

func TestPatternsAreRelativeToTheirFile(t *testing.T) {
	t.Parallel()
	var c Config
	if err := c.Add("a[1]/"+FileName, "exclude: [legacy/, ./old.yaml, '**/*.bak.yml']"); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{
		"a[1]/legacy": true, "a[1]/legacy/x/kafka.yaml": true, "a[1]/old.yaml": true, "a[1]/x/y.bak.yml": true,
		"legacy": false, "a[1]/legacy2": false, "a[1]/x/old.yaml": false, "a1/old.yaml": false,
	} {
		if got := c.IsExcluded(name); got != want {
			t.Errorf("IsExcluded(%q) = %t", name, got)
		}
	}
}

// A mistake must not widen an entry, so that it excludes or accepts more than was meant.
func TestMistakesAreReportedWithTheirLine(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"exclud: [a]", "exclude: ['']", "exclude: [/]", "exclude: ['[']", "exclude: {a: b}", "[a]",
		"accept: [{rule: acks}]", "accept: [{reason: r}]", "accept: [acks]",
		"accept: [{rule: acks, reason: r, files: a}]", "accept: [{rule: acks, reason: r, subject: [a, b]}]",
		"environments: [a]", "environments: {a: }", "environments: {a: {production: maybe}}",
	} {
		if err := new(Config).Add(FileName, "# comment\n"+text); err == nil ||
			!strings.HasPrefix(err.Error(), FileName+":2: ") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzAdd(f *testing.F) {
	f.Add("exclude: [a/**]\nenvironments: {qa: {production: yes}}\naccept:\n- {rule: acks, reason: r, file: a}\n-\n")
	f.Fuzz(func(t *testing.T, text string) {
		var c Config
		if c.Add(FileName, text) != nil {
			return
		}
		for _, a := range c.Accepted {
			if a.Rule == "" || a.Reason == "" {
				t.Errorf("accepted %+v", a)
			}
		}
	})
}
