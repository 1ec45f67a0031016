package repository

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestGitignoreRules(t *testing.T) {
	t.Parallel()
	rules := parseIgnoreRules("repo", "# comment\n*.env\n!keep.env\n/build/\ndocs/**/old.yml\ncache/**\n")
	for name, want := range map[string]bool{
		"repo/a/b.env":          true,
		"repo/a/keep.env":       false,
		"repo/build/":           true,
		"repo/build":            false,
		"repo/a/build/":         false,
		"repo/docs/x/y/old.yml": true,
		"repo/old.yml":          false,
		"repo/cache/":           false,
		"repo/cache/a.yml":      true,
	} {
		if path, isFolder := strings.CutSuffix(name, "/"); isIgnored(rules, path, isFolder) != want {
			t.Errorf("%s: want ignored %v", name, want)
		}
	}
}

// FuzzGitignore checks that the quick test for a rule's literal text never changes what the rule matches.
func FuzzGitignore(f *testing.F) {
	f.Add("*.env\n!keep.env\n/build/\ndocs/**/old.yml\ncache/**\n[a-c]?\\*{x}", "docs/x/old.yml")
	f.Fuzz(func(t *testing.T, text, name string) {
		if !isPrintable(name) || !utf8.ValidString(text) {
			return
		}
		rules := parseIgnoreRules("repo", text)
		got := isIgnored(rules, "repo/"+name, true)
		for i := range rules {
			rules[i].literal = ""
		}
		if want := isIgnored(rules, "repo/"+name, true); got != want {
			t.Errorf("ignored is %v, want %v", got, want)
		}
	})
}
