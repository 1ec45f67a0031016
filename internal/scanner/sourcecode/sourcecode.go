// Package sourcecode finds the Kafka clients and topics that source code creates, with their settings.
//
// Package syntax gives all languages one kind of tree. The tables in libraries.go name the calls that
// matter, and an evaluator follows their arguments through variables, functions and files. A value from the
// environment or from a settings file becomes a placeholder such as ${KAFKA_ACKS:1}, which the inventory
// fills for each deployment. What cannot be followed is marked as unknown.
//
// libraries.go has a table for each library. branches.go decides which branches run, wrappers.go finds the clients
// of unknown packages, handlers.go and routes.go find early commits, commits.go and omissions.go recognize safe
// ones, and unread.go accounts for each file that uses a client.
package sourcecode

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// IsFile reports whether a file is source code, in any language that can have a Kafka client.
func IsFile(name string) bool {
	return syntax.LanguageOf(name) != 0 || otherLanguageClients[path.Ext(name)] != nil
}

var generatedFileRegex = regex.Lazy(`\.(min\.js|d\.ts|pb\.go)$`)

// IsCandidate reports whether a file is source code, and not the output of a compiler.
func IsCandidate(name string) bool {
	return IsFile(name) && !generatedFileRegex().MatchString(name)
}

// IsRelevant reports whether a candidate may concern Kafka, or supply values to a file that does.
func IsRelevant(f inventory.File) bool {
	if syntax.LanguageOf(f.Path) == 0 {
		return mentionsClient(f.Text) || hasRiskySetting(f)
	}
	if kind, _ := stage.OfTestFile(f.Path); kind.Strength == stage.Strong {
		return mentionsClient(f.Text)
	}
	if strings.HasSuffix(f.Path, "sx") { // Most components only display data, and their markup may not parse.
		return slices.ContainsFunc(nodeLibraries(), func(l library) bool { return l.isImportedIn(f.Text) })
	}
	inFolder := strings.ToLower(path.Base(path.Dir(f.Path)) + "/" + path.Base(f.Path))
	return clue.ContainsAny(inFolder, "conf", "setting", "const", "env", "topic", "propert", "option", "default",
		"param") ||
		mentionsClient(f.Text) || mentionsDecisiveSetting(f.Text) || hasRiskySetting(f) ||
		strings.Contains(f.Text, "TOPIC") || clue.FindCluster(f.Text) > 0
}

// mentionsClient reports whether code may use a client library.
func mentionsClient(text string) bool {
	return clue.ContainsAny(text, "afka", "KAFKA", "sarama", "kgo.", "faust", "brod.", "brod:", "goka", "quixstreams",
		" acks:", "(acks=", "{acks:",
		"Racecar", "WaterDrop", "PRE_PROCESSING", "eachMessage", "onsumer.poll(", "onsumer.commit(", "onsumer.Commit(",
		".FetchMessage(") ||
		// A WebSocket's has no argument.
		(strings.Contains(text, ".ReadMessage(") && !strings.Contains(text, ".ReadMessage()"))
}

// mentionsDecisiveSetting reports whether code may set acks or automatic commits for a client in another file.
func mentionsDecisiveSetting(text string) bool {
	return containsWord(text, "acks") ||
		clue.ContainsAny(text, "Acks", "_acks", "ACKS_", "_ACKS", "auto.commit", "auto_commit", "auto.offset.store")
}

// A Reader reads the source code of one repository. It parses each version of a file only once. The zero
// value is ready to use.
type Reader struct {
	trees map[inputFile]parsedFile
}

type inputFile struct{ path, text string }

type parsedFile struct {
	tree *syntax.File
	err  error
}

func (r *Reader) parse(ctx context.Context, s *source) (*syntax.File, error) {
	key := inputFile{s.path, s.text}
	parsed, isKnown := r.trees[key]
	if !isKnown {
		parsed.tree, parsed.err = syntax.Parse(ctx, s.path, s.text)
		if ctx.Err() == nil {
			r.trees[key] = parsed
		}
	}
	return parsed.tree, parsed.err
}

// Read returns the files that create a client or a topic, or that could not be read, with their Code and
// without their Text. roots holds the folders that have a dependency file.
func (r *Reader) Read(ctx context.Context, files []inventory.File, roots []string) ([]inventory.File, error) {
	if r.trees == nil {
		r.trees = map[inputFile]parsedFile{}
	}

	s := &search{keys: map[keysID][]settingKeys{}, code: map[string]*inventory.Code{}, sites: map[*syntax.File][]site{}}
	var sources []*source
	top := commonFolder(files, roots)
	for _, f := range files {
		if language := syntax.LanguageOf(f.Path); language != 0 {
			file := &source{path: f.Path, text: f.Text, language: language, mentionsClient: mentionsClient(f.Text)}
			file.isolate(top)
			sources = append(sources, file)
		} else {
			s.noteOtherLanguage(f)
		}
	}

	s.index = r.newIndex(ctx, sources)
	s.roots = roots
	s.run()
	s.noteWeakLines(files)
	s.noteUnsupportedConnectors()
	s.noteImportsWithoutClient(libraries)

	var found []inventory.File
	for _, f := range files {
		f.Code = s.code[f.Path]
		if f.Code != nil {
			f.Text = ""
			found = append(found, f)
		}
	}
	return found, ctx.Err()
}

// commonFolder returns the folder that contains all files and roots, with a final slash, or "".
func commonFolder(files []inventory.File, roots []string) (folder string) {
	paths := slices.Clone(roots)
	for _, f := range files {
		paths = append(paths, path.Dir(f.Path))
	}
	for i, name := range paths {
		if i == 0 {
			folder = name + "/"
		}
		for !strings.HasPrefix(name+"/", folder) {
			folder, _ = path.Split(strings.TrimSuffix(folder, "/"))
		}
	}
	return strings.TrimPrefix(folder, "./")
}

// isolate finds the outermost folder of tests or examples below top that contains a file. Folders in the name of a
// Java package, such as com/example, do not count. A test outside such a folder is isolated by itself.
func (s *source) isolate(top string) {
	module, _, _ := strings.Cut(strings.TrimPrefix(s.path, top), "src/main/")
	kind, isNamedLikeTest := stage.OfTestFile(s.path)
	s.isTest = kind.Strength == stage.Strong
	if isNamedLikeTest {
		s.isolated = s.path
	}
	folders := strings.Split(module, "/")
	if i := slices.IndexFunc(folders[:len(folders)-1], stage.IsTestOrExampleFolder); i >= 0 {
		kind, _ = stage.OfName(folders[i])
		s.isolated = top + path.Join(folders[:i+1]...) + "/"
		s.isTest = s.isTest || kind.Strength == stage.Strong ||
			(kind.Name == stage.Test && kind.Strength == stage.Moderate)
	}
}

func (s *search) codeOf(file string) *inventory.Code {
	if s.code[file] == nil {
		s.code[file] = &inventory.Code{}
	}
	return s.code[file]
}
