package main

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestShortListFitsOnTwoScreens(t *testing.T) {
	t.Parallel()
	const maxLines = 2 * 60
	all := embeddedScenarios()
	short, full := string(formatShortScenarioList(all, helpColumns)), string(formatScenarioList(all, helpColumns))
	if n := strings.Count(short, "\n"); n > maxLines {
		t.Errorf("the list has %d lines, want at most %d", n, maxLines)
	}
	for line := range strings.SplitSeq(short+full, "\n") {
		if utf8.RuneCountInString(line) > helpColumns {
			t.Errorf("the line is wider than %d columns: %s", helpColumns, line)
		}
	}
	words := strings.Fields(strings.ReplaceAll(short, ",", " "))
	for _, l := range all {
		row := "\n  " + l.Name + " "
		if got, want := slices.Contains(words, l.Name), l.Folder != validationFolder; got != want {
			t.Errorf("%s is in the short list: %t, want %t", l.Name, got, want)
		}
		if !strings.Contains(full, row) {
			t.Errorf("%s is missing from the full list", l.Name)
		}
	}
}

func TestTruncateWords(t *testing.T) {
	t.Parallel()
	for width, want := range map[int]string{
		15: "One, two three.", 14: "One, two…", 9: "One, two…", 8: "One…", 3: "…", -1: "…",
	} {
		if got := truncateWords("One, two three.", width); got != want {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}

func TestFirstSentence(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"One. Two.":             "One.",
		"Takes 1.5 s\nor more.": "Takes 1.5 s or more.",
		"":                      "",
	} {
		if got := firstSentence(text); got != want {
			t.Errorf("firstSentence(%q) = %q, want %q", text, got, want)
		}
	}
}
