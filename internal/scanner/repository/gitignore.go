package repository

import (
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// An ignoreRule is one pattern of a .gitignore file (gitignore(5)).
type ignoreRule struct {
	folder, glob            string
	literal                 string // text that every match contains, which rules out most paths quickly
	isNegated, isFolderOnly bool
	isAnchored              bool // whether the glob matches the path below folder, and not just the name
}

func parseIgnoreRules(folder, text string) (rules []ignoreRule) {
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, " \r\n")
		if line == "" || line[0] == '#' {
			continue
		}
		r := ignoreRule{folder: folder}
		line, r.isNegated = strings.CutPrefix(line, "!")
		line, r.isFolderOnly = strings.CutSuffix(line, "/")
		r.isAnchored = strings.Contains(line, "/")
		r.glob = strings.NewReplacer("{", `\{`, "}", `\}`).Replace(strings.TrimPrefix(line, "/"))
		// The pattern matches what is inside a folder, but not the folder.
		if contents, found := strings.CutSuffix(r.glob, "/**"); found {
			r.glob = contents + "/**/*"
		}
		r.literal = firstLiteral(r.glob)
		rules = append(rules, r)
	}
	return rules
}

// firstLiteral returns the first run of ordinary characters in a glob, or "" if a class or an escape precedes it.
func firstLiteral(glob string) string {
	literal := strings.TrimLeft(glob, "*?/")
	if end := strings.IndexAny(literal, `*?/[\`); end >= 0 {
		return literal[:end]
	}
	return literal
}

// isIgnored reports whether the last rule that matches a path excludes it.
func isIgnored(rules []ignoreRule, name string, isFolder bool) bool {
	base := path.Base(name)
	for _, r := range slices.Backward(rules) {
		subject := base
		if r.isAnchored {
			subject = strings.TrimPrefix(name, r.folder+"/")
		}
		if (isFolder || !r.isFolderOnly) && strings.Contains(subject, r.literal) &&
			doublestar.MatchUnvalidated(r.glob, subject) {
			return !r.isNegated
		}
	}
	return false
}
