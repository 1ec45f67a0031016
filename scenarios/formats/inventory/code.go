package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// Code is what a source file does with Kafka. Its values may contain placeholders such as ${KAFKA_ACKS:1}.
type Code struct {
	Clients []CodeClient
	Topics  []CodeTopic
	Notes   []Note
	// EarlyChannels holds the channels of SmallRye whose records are acknowledged before they are processed.
	EarlyChannels []Property
	// IsIncidental reports that the file only imports a library. It then has Notes, but no clients or topics.
	IsIncidental bool
}

// A Use is what the files show about how a program is run.
type Use uint8

// The uses.
const (
	Built     Use = iota // it is built or deployed, or the files do not show it
	NotBuilt             // nothing builds or deploys it, although other programs are built
	RunByHand            // it is not built either, but a Makefile runs it from its source
)

// A CodeClient is a client that source code creates.
type CodeClient struct {
	Scope               kafkaconfig.SettingScope  // 0 for a client that neither produces nor has a group
	Library             kafkaconfig.ClientLibrary // 0 if it is unknown or not modelled
	configfile.Location                           // of the constructor
	Source              SettingsSource
	Settings            []CodeSetting
	// Defaults holds the settings in which Framework differs from the library, as NAME=VALUE under Kafka's names.
	Defaults, Framework          string
	ID, Group, Topics            []Property // all values that they may have; a guess may be for another object
	BrokerVersion, SASLMechanism Property   // missing unless the code gives exactly one value
	IsImplicit                   bool       // a framework creates the client from the settings files alone
	IsHandlerRead                bool       // the order of processing and commit was checked
	EarlyCommit                  EarlyCommit
	UncommittedPoll              configfile.Location // a handler for which no commit was found
}

// An EarlyCommit is a line because of which a consumer commits records that it has not processed. The zero value
// stands for none.
type EarlyCommit struct {
	configfile.Location
	Cause           string // completes "the consumer has", as in "a commit before the processing"
	Fix             string // a sentence
	IsCertain       bool
	NeedsAutoCommit bool // it has no effect without enable.auto.commit
}

// A SettingsSource says where a client gets the settings that its code does not show.
type SettingsSource uint8

// The sources of settings.
const (
	OnlyCode      SettingsSource = iota // the code shows all settings
	SettingsFiles                       // a framework adds those in the application's files
	UnknownSource                       // some come from a place that cannot be followed
)

// A CodeSetting is a setting under the library's own name.
type CodeSetting struct {
	Name                string
	configfile.Location            // where it is set
	Values              []Property // all that it may have
	IsUnknown           bool       // it may also have another value
	MayBeUnset          bool
	IsOverridable       bool // settings that cannot be followed are applied after it
	// the edit of the line that sets acks=all; the zero value if none certainly compiles
	Fix Replacement
	// Variable is a placeholder on which the code branches. The first of its Cases is for any value
	// that the others do not have.
	Variable Property
	Cases    []CodeCase
}

// A CodeCase is a setting as it is when a variable has one value.
type CodeCase struct {
	Literal string // in lower case
	Setting CodeSetting
}

// A Replacement changes one word of a line.
type Replacement struct {
	Old, New string
	Column   int // the byte offset of the word, or of the quote before it
}

// A CodeTopic is a topic that source code creates.
type CodeTopic struct {
	configfile.Location
	Names    []Property
	Settings []CodeSetting
}

// The names of a CodeTopic's settings that are not Kafka's.
const (
	CodePartitions = "partitions"
	CodeReplicas   = "replicas"
)

// A Program is the source code of one project. It has no Properties, and at the root of the files it may have no Name.
type Program struct {
	Application
	Root string // the folder of its dependency file
	Code
	images []string // of the containers that are named after it
}

// LanguageOf returns the language of source code that is read, and "" for any other file.
func LanguageOf(name string) string {
	switch extension := path.Ext(name); extension {
	case ".java", ".scala", ".go":
		return extension[1:]
	case ".js", ".mjs", ".cjs", ".jsx":
		return "js"
	case ".ts", ".mts", ".cts", ".tsx":
		return "ts"
	default:
		return map[string]string{".kt": "kotlin", ".py": "python", ".cs": "c#"}[extension]
	}
}

// IsSourceFile reports whether a path is that of source code in a language that is read.
func IsSourceFile(name string) bool { return LanguageOf(name) != "" }

func (r *reader) addCode(f File) {
	r.imported[f.Path] = true
	r.Notes = append(r.Notes, f.Code.Notes...)
	if len(f.Code.Clients)+len(f.Code.Topics)+len(f.Code.EarlyChannels) == 0 {
		return
	}
	libraries, _ := r.dependencies.ClientsOf(path.Dir(f.Path))
	root := cmp.Or(r.projectOf(f.Path), configfile.ApplicationDir(f.Path))
	i := slices.IndexFunc(r.Programs, func(p *Program) bool { return p.Root == root })
	if i < 0 {
		a := Application{
			Name:      strings.Trim(path.Base(root), "./"),
			Location:  f.At(0),
			Libraries: libraries,
		}
		i = len(r.Programs)
		r.Programs = append(r.Programs, &Program{Application: a, Root: root})
	}
	p := r.Programs[i]
	p.Clients = append(p.Clients, f.Code.Clients...)
	p.Code.Topics = append(p.Code.Topics, f.Code.Topics...)
	p.EarlyChannels = append(p.EarlyChannels, f.Code.EarlyChannels...)
	for k := range f.Code.Clients {
		r.addLibraryOf(&f.Code.Clients[k], p)
	}
}

// addLibraryOf finds the dependency of a client whose own project does not declare it. It may be in a shared module.
func (r *reader) addLibraryOf(c *CodeClient, p *Program) {
	isLibrary := func(d dependency.Client) bool { return d.Library == c.Library }
	for folder := path.Dir(c.File); !slices.ContainsFunc(p.Libraries, isLibrary); folder = path.Dir(folder) {
		libraries, root := r.dependencies.ClientsOf(folder)
		if i := slices.IndexFunc(libraries, isLibrary); i >= 0 {
			p.Libraries = append(p.Libraries, libraries[i])
		}
		folder = root
		if root == "" || path.Dir(root) == root {
			break
		}
	}
}
