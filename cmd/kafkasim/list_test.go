package main

import "testing"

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
