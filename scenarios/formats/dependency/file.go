package dependency

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// MaxBytes is the size of the largest dependency file that is read. Lock files often exceed
// configfile.MaxBytes.
const MaxBytes = 16 << 20

// A file is a dependency file with its format.
type file struct {
	format
	name, text string
	found      []entry
	isParsed   bool
	cache      *Cache // may be nil
}

// A Cache holds the entries of the files that Finders have parsed, because the environments of a repository share most
// of them. The zero value is empty. It is safe for concurrent use.
type Cache struct{ entries sync.Map }

type cacheKey struct {
	kind                    fileKind
	formatNames, name, text string
}

// An entry is a line that names one of the known packages.
type entry struct {
	pkg         clientPackage
	requirement string // the versions or their variable as written; "" if the line has none
	isIndirect  bool
	at          configfile.Location
}

// IsFile reports whether a path is that of a dependency file.
func IsFile(name string) bool { return len(formatsOf(name)) > 0 }

func formatsOf(name string) []format {
	base := path.Base(name)
	if !extensions[path.Ext(base)] {
		return nil
	}
	inFolder := path.Base(path.Dir(name)) + "/" + base
	return slices.DeleteFunc(slices.Clone(formats), func(f format) bool {
		return !strings.Contains(f.names, path.Ext(base)) || (!f.matches(base) && !f.matches(inFolder))
	})
}

func (f *format) matches(name string) bool {
	for glob := range strings.SplitSeq(f.names, " ") {
		if !strings.Contains(glob, "*") && glob != name {
			continue
		}
		if isMatch, _ := path.Match(glob, name); isMatch { // The globs are valid.
			return true
		}
	}
	return false
}

// namesIn returns the names that the format's files may have in a folder. listed holds the folder's
// files, if they are known. A .NET project is usually named after its folder.
func (f *format) namesIn(folderName string, listed []string) []string {
	names := strings.Fields(strings.ReplaceAll(f.names, "*.csproj", folderName+".csproj"))
	names = slices.DeleteFunc(names, func(name string) bool { return strings.Contains(name, "*") })
	for _, name := range listed {
		if f.matches(name) && !slices.Contains(names, name) && !(f.ecosystem == python && isForDevelopment(name)) {
			names = append(names, name)
		}
	}
	return names
}

func isForDevelopment(name string) bool {
	return clue.ContainsAny(name, "dev", "test", "lint", "doc")
}

// effectiveText returns the text without the parts that the format ignores. Lines keep their numbers.
func (f *file) effectiveText() string {
	if f.ignored == nil {
		return f.text
	}
	return f.ignored().ReplaceAllStringFunc(f.text, lineBreaksOf)
}

func lineBreaksOf(text string) string { return strings.Repeat("\n", strings.Count(text, "\n")) }

// compilePatterns compiles a format's patterns for the packages of its ecosystem.
func compilePatterns(e ecosystem, patterns []string) (all []*regexp.Regexp) {
	var names []string
	for _, p := range packagesOf(e) {
		names = append(names, strings.ReplaceAll(regexp.QuoteMeta(p.name), "-", "[-_.]"))
	}
	for _, pattern := range patterns {
		pattern = strings.ReplaceAll(pattern, "PACKAGE", `(?P<package>`+strings.Join(names, "|")+`)`)
		pattern = strings.ReplaceAll(pattern, "(V:", "(?P<version>")
		all = append(all, regexp.MustCompile(`(?im)`+pattern))
	}
	return all
}

// entries returns the known packages that the file lists, except those for tests.
func (f *file) entries() []entry {
	if !f.isParsed {
		parse := f.parse
		if f.cache != nil {
			shared, _ := f.cache.entries.LoadOrStore(cacheKey{f.kind, f.names, f.name, f.text}, sync.OnceValue(parse))
			parse = shared.(func() []entry)
		}
		f.found = parse()
		f.isParsed = true
	}
	return f.found
}

func (f *file) parse() (found []entry) {
	if !mentionsPackage(f.text) {
		return nil
	}
	text := Excerpt(f.name, f.effectiveText())
	for _, pattern := range f.expressions() {
		line := 1
		counted := 0
		for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
			group := func(name string) string {
				if i := 2 * pattern.SubexpIndex(name); i > 0 && match[i] >= 0 {
					return text[match[i]:match[i+1]]
				}
				return ""
			}
			start := match[2*pattern.SubexpIndex("package")]
			line += strings.Count(text[counted:start], "\n")
			counted = start
			if pkg, isKnown := findPackage(f.ecosystem, group("package")); isKnown && group("test") == "" {
				at := configfile.Location{File: f.name, Line: line}
				found = append(found, entry{pkg, strings.TrimSpace(group("version")), group("indirect") != "", at})
			}
		}
	}
	return found
}

// mentionsPackage is a quick test that spares most files the regular expressions.
func mentionsPackage(text string) bool {
	return clue.ContainsAny(strings.ToLower(text), "kafka", "sarama", "franz-go", "faust", "spring")
}

// variableRegex matches the definition of a variable that may hold the version of a known package,
// as an XML element or as an assignment.
var variableRegex = regex.Lazy(
	`(?i)([\w.-]*(?:kafka|boot)(?:[._-]?clients?)?(?:[._-]?version)?)(?:>\s*|["']?\]?[ \t]*[=,][ \t]*["']?)(\d+\.[\w.+-]*)\W?`,
)

// variable returns the value of a variable that the file defines, or "".
func (f *file) variable(name string) string {
	if f.ecosystem != jvm && f.ecosystem != dotNet {
		return ""
	}
	for _, parts := range variableRegex().FindAllStringSubmatch(f.effectiveText(), -1) {
		if parts[1] == name || parts[1] == "ext."+name {
			return parts[2]
		}
	}
	return ""
}

// Redact removes everything from a dependency file that a Finder does not need.
func Redact(name, text string) string {
	var spans [][]int
	for _, form := range formatsOf(name) {
		text = (&file{format: form, text: text}).effectiveText()
	}
	for _, form := range formatsOf(name) {
		patterns := slices.Clip(form.expressions())
		if form.ecosystem == jvm || form.ecosystem == dotNet {
			patterns = append(patterns, variableRegex())
		}
		for _, pattern := range patterns {
			spans = append(spans, pattern.FindAllStringIndex(text, -1)...)
		}
	}
	slices.SortFunc(spans, slices.Compare)
	var out strings.Builder
	end := 0
	for _, span := range spans {
		start := max(end, span[0])
		out.WriteString(lineBreaksOf(text[end:start]))
		end = max(end, span[1])
		out.WriteString(text[start:end])
	}
	return out.String() + "\n" // An empty text would stand for a missing file.
}
