package deploy

import (
	"regexp"
	"strings"
	"testing"
)

func TestResourceNamesAreValidAndDistinct(t *testing.T) {
	seen := map[string]bool{}
	long := strings.Repeat("a", 100)
	for _, name := range []string{"a-b", "a.b", "a_b", "A-b", "", "__", "1st", "x\"\n${y}", long, long + "b"} {
		got := resourceName(name)
		if seen[got] || !regexp.MustCompile(`^[a-z][a-z0-9-]{0,38}[a-z0-9]$`).MatchString(got) {
			t.Errorf("%q becomes %q", name, got)
		}
		seen[got] = true
	}
}

func TestHCLStringsAreNotInterpolated(t *testing.T) {
	if got, want := quoteHCL(`${a}"%{b}`), `"$${a}\"%%{b}"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
