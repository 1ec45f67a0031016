package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// repoRoot is the repository's root directory, relative to this package.
const repoRoot = "../.."

// A docPage is README.md or a Markdown file in docs/.
type docPage struct {
	name       string // path relative to the repository root
	text       string
	codeBlocks []codeBlock
}

// A codeBlock is a fenced code block in a Markdown page.
type codeBlock struct {
	language       string
	lineNumber     int    // line number of the block's first line in the page
	byteOffset     int    // byte offset of the block's text in the page
	text           string // content of the code block, including the final newline
	precedingProse string // text between the previous block and this one
}

// readDocPages returns README.md and all pages in docs/, from which users may copy commands.
func readDocPages(t *testing.T) []docPage {
	t.Helper()
	files, err := filepath.Glob(repoRoot + "/docs/*.md")
	if err != nil || len(files) < 20 {
		t.Fatalf("docs/ has %d pages: %v", len(files), err)
	}
	var all []docPage
	for _, file := range append([]string{repoRoot + "/README.md"}, files...) {
		all = append(all, parseDocPage(strings.TrimPrefix(file, repoRoot+"/"), mustReadFile(t, file)))
	}
	return all
}

// parseDocPage extracts the code blocks of a Markdown page.
func parseDocPage(name, text string) docPage {
	p := docPage{name: name, text: text}
	end := 0
	for _, m := range regexp.MustCompile("(?ms)^```([a-z]*)\n(.*?)^```$").FindAllStringSubmatchIndex(text, -1) {
		p.codeBlocks = append(p.codeBlocks, codeBlock{
			language: text[m[2]:m[3]], text: text[m[4]:m[5]], byteOffset: m[4],
			lineNumber: strings.Count(text[:m[4]], "\n") + 1, precedingProse: strings.TrimSpace(text[end:m[0]]),
		})
		end = m[1]
	}
	return p
}

// shellCommands returns the shell commands in the block. A block holds commands if it is marked as shell
// code or starts with a known program; for any other block it returns nil.
func (b codeBlock) shellCommands() []docCommand {
	const programs = `(bin/)?kafkasim|make|go|git|curl|podman|docker|sha256sum|sudo|source|[a-z]+=`
	isShell := b.language == "sh" || b.language == "bash" ||
		(b.language == "" && regexp.MustCompile(`^(`+programs+`)\b`).MatchString(b.text))
	if !isShell {
		return nil
	}
	var all []docCommand
	line := b.lineNumber
	for text := range strings.SplitSeq(strings.TrimSuffix(b.text, "\n"), "\n") {
		if n := len(all); n > 0 && strings.HasSuffix(all[n-1].text, "\\") {
			all[n-1].text += "\n" + text
		} else if strings.TrimSpace(text) != "" {
			all = append(all, docCommand{text: text, lineNumber: line})
		}
		line++
	}
	return all
}

// fileName returns the file name in the block's leading comment, as in "# kafka/payments.yaml", or
// "". It also returns "" for a file in docs/, which the user does not have to create.
func (b codeBlock) fileName() string {
	name := regexp.MustCompile(`^# ([\w./-]+\.[a-z]+)\b`).FindStringSubmatch(b.text)
	if name == nil || b.language == "" || strings.HasPrefix(name[1], "docs/") {
		return ""
	}
	return name[1]
}

// quotedExampleFile reports whether the block quotes a file in docs/, which its first line names,
// as in "# docs/examples/orders.yaml". It returns the file's path and the quoted content.
func (b codeBlock) quotedExampleFile() (path, content string, ok bool) {
	comment, content, _ := strings.Cut(b.text, "\n")
	return strings.TrimPrefix(comment, "# "), content, strings.HasPrefix(comment, "# docs/")
}

// writeFileUnder writes a file inside folder. It never follows a symlink that leads out of the
// folder.
func writeFileUnder(t *testing.T, folder, name, text string) {
	t.Helper()
	dir, err := os.OpenRoot(folder)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(dir.MkdirAll(filepath.Dir(name), 0o750), dir.WriteFile(name, []byte(text), 0o600), dir.Close())
	if err != nil {
		t.Fatal(err)
	}
}
