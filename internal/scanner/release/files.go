package release

import (
	"errors"
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// A FileSet is the files on disk. It keeps what it has read and parsed, so that a search after an edit is cheap.
// It is not safe for concurrent use.
type FileSet struct {
	names  []string // sorted
	load   func(name string) (string, error)
	edits  map[string]string
	texts  map[string]outcome[string]
	parsed map[source]outcome[[]*yamltree.Node]
}

type source struct{ name, text string }

type outcome[T any] struct {
	value T
	err   error
}

// NewFileSet returns the set of the named files. load returns the text of one of them.
func NewFileSet(names []string, load func(name string) (string, error)) *FileSet {
	return &FileSet{
		names:  slices.Sorted(slices.Values(names)),
		load:   load,
		texts:  map[string]outcome[string]{},
		parsed: map[source]outcome[[]*yamltree.Node]{},
	}
}

// WithEdits returns the set with other texts for some files. Both sets share their caches.
func (f *FileSet) WithEdits(texts map[string]string) *FileSet {
	edited := *f
	edited.edits = texts
	return &edited
}

// Exists reports whether the set has a file.
func (f *FileSet) Exists(name string) bool {
	_, found := slices.BinarySearch(f.names, name)
	return found
}

// Below returns the files in a folder and its subfolders, sorted. The folder "." has all files.
func (f *FileSet) Below(folder string) []string {
	if folder == "." {
		return f.names
	}
	from, _ := slices.BinarySearch(f.names, folder+"/")
	to, _ := slices.BinarySearch(f.names, folder+"0") // The character after the slash.
	return f.names[from:to:to]
}

// Read returns the text of a file.
func (f *FileSet) Read(name string) (string, error) {
	if text, isEdited := f.edits[name]; isEdited {
		return text, nil
	}
	if !f.Exists(name) {
		return "", errors.New("the file does not exist")
	}
	o, found := f.texts[name]
	if !found {
		o.value, o.err = f.load(name)
		f.texts[name] = o
	}
	return o.value, o.err
}

// Text is like Read for a search, and returns "" instead of an error. The stage that uses a file reports its error.
func (f *FileSet) Text(name string) string {
	text, _ := f.Read(name)
	return text
}

// Parse returns the YAML documents in the text of a file. The nodes are shared and must not be changed.
func (f *FileSet) Parse(name, text string) ([]*yamltree.Node, error) {
	o, found := f.parsed[source{name, text}]
	if !found {
		o.value, o.err = configfile.ReadYAML(text, configfile.StartOf(name))
		f.parsed[source{name, text}] = o
	}
	return o.value, o.err
}

// FromRoot resolves a path that is relative to the root of a Git repository, which is taken to be the outermost
// folder above a file in which the path exists. It returns "" if there is none, or if the path is the root itself,
// which often is that of another repository.
func (f *FileSet) FromRoot(file, relative string) string {
	if found := f.findAbove(file, relative); len(found) > 0 && path.Clean("/"+relative) != "/" {
		return found[len(found)-1]
	}
	return ""
}

// findAbove returns the files and folders that a path names from each folder above a file, innermost first.
func (f *FileSet) findAbove(file, relative string) (found []string) {
	for folder := path.Dir(file); ; folder = path.Dir(folder) {
		if name := path.Join(folder, relative); f.Exists(name) || len(f.Below(name)) > 0 {
			found = append(found, name)
		}
		if folder == path.Dir(folder) {
			return found
		}
	}
}

// readMap returns the first document of a file, or nil if the file is empty.
func (f *FileSet) readMap(name string) (*yamltree.Node, error) {
	text, err := f.Read(name)
	if err != nil {
		return nil, err
	}
	return firstMap(f.Parse(name, text))
}

func firstMap(documents []*yamltree.Node, err error) (*yamltree.Node, error) {
	if len(documents) == 0 || err != nil {
		return nil, err
	}
	if !documents[0].IsMap() {
		return nil, errors.New("it is not a YAML map")
	}
	return documents[0], nil
}
