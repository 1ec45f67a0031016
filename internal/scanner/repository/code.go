package repository

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
)

// maxCodeBytes limits the source code that is kept in memory.
const maxCodeBytes = 128 << 20

// A codeCache holds the source code of a repository, and what it does with Kafka.
type codeCache struct {
	reader  sourcecode.Reader
	sources []inventory.File // as they are on disk
	bytes   int
	others  []sourcecode.Outline // of the files that are not among the sources

	isRead bool
	edits  map[string]string // of source files, for which found was read
	found  []inventory.File

	builds     []inventory.File // see readBuildFiles
	buildError error
}

func isCode(name string) bool { return sourcecode.IsFile(name) && !dependency.IsFile(name) }

// addCode keeps a source file if it may concern Kafka.
func (sc *scanner) addCode(ctx context.Context, name string) {
	source, err := sc.read(name, sizeLimit(name))
	f := inventory.File{Path: name, Text: textfile.Decode(source)}
	switch {
	case err == nil && !sourcecode.IsRelevant(f):
		sc.code.others = append(sc.code.others, sourcecode.OutlineOf(f))
	case err != nil:
		sc.noteUnread(ctx, name, err)
	case !isPrintable(name):
		sc.noteUnread(ctx, name, errUnprintablePath)
	default:
		sc.code.sources = append(sc.code.sources, f)
	}
}

// addRelatedCode keeps the files that may override a client's settings without mentioning Kafka.
func (sc *scanner) addRelatedCode(ctx context.Context) {
	for _, name := range sortedSet(sourcecode.FindRelatedFiles(sc.code.sources, sc.code.others)) {
		if text, err := sc.load(name); err == nil && isPrintable(name) {
			sc.keepCode(ctx, inventory.File{Path: name, Text: text})
		}
	}
}

// keepCode keeps a source file, unless those before it have reached the limit.
func (sc *scanner) keepCode(ctx context.Context, f inventory.File) {
	if sc.code.bytes > maxCodeBytes {
		sc.noteUnread(ctx, f.Path,
			errors.New("the repository has too much source code; audit its folders one at a time"))
		return
	}
	sc.code.sources = append(sc.code.sources, f)
	sc.code.bytes += len(f.Text)
}

// resolveCode returns the source files that create a client or a topic, or have a note.
func (r *Repository) resolveCode(ctx context.Context, edits map[string]string) ([]inventory.File, error) {
	c := &r.code
	own := map[string]string{}
	sources := slices.Clone(c.sources)
	for i := range sources {
		if text, isEdited := edits[sources[i].Path]; isEdited {
			sources[i].Text = textfile.Decode([]byte(text))
			own[sources[i].Path] = text
		}
	}
	if c.isRead && maps.Equal(own, c.edits) {
		return c.found, nil
	}
	var roots []string
	for _, f := range r.files {
		if dependency.IsFile(f.Path) {
			roots = append(roots, path.Dir(f.Path))
		}
	}
	found, err := c.reader.Read(ctx, sources, roots)
	if len(own) == 0 { // An edit does not change what is built.
		r.markTools(found)
	}
	c.isRead = err == nil
	c.edits = own
	c.found = found
	return found, err
}
