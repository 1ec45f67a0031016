package dependency

import (
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// An ecosystem is a family of package managers that share the names of packages.
type ecosystem uint8

const (
	golang ecosystem = iota
	node
	python
	jvm
	dotNet
)

// A fileKind is the role of a dependency file.
type fileKind uint8

const (
	manifest fileKind = iota // declares what the application uses
	lock                     // only gives versions, also of packages that the application does not use itself
)

// A format describes one kind of dependency file with regular expressions.
type format struct {
	ecosystem   ecosystem
	kind        fileKind
	names       string                  // globs, separated by spaces
	ignored     regex.Pattern           // matches comments and the dependencies of tests and tools; may be nil
	expressions func() []*regexp.Regexp // compiled on first use
}

// newFormat returns a format whose patterns match one dependency each. PACKAGE stands for its name, and (V:…)
// captures its versions. The groups "indirect" and "test" mark such a dependency.
func newFormat(e ecosystem, kind fileKind, names, ignored string, patterns ...string) format {
	f := format{ecosystem: e, kind: kind, names: names}
	f.expressions = sync.OnceValue(func() []*regexp.Regexp { return compilePatterns(e, patterns) })
	if ignored != "" {
		f.ignored = regex.Lazy(`(?m)` + ignored)
	}
	return f
}

// Patterns that several formats share.
const (
	hashComment = `(^|[ \t])#.*`
	xmlComment  = `(?s:<!--.*?-->)`
	// requirementLine and requirementString are a dependency specifier of PEP 508.
	requirementLine   = `^(?:install_requires *=)?[ \t]*PACKAGE(?:\[.*?\])?[ \t]*(V:[<>=~!@][^;\\\n]*)?(?:[;\\\r]|$)`
	requirementString = `["']PACKAGE(?:\[.*?\])? *(V:\(?[<>=~!@][^"';]*)?["';]`
	jsonLockEntry     = `"(?:node_modules/)?PACKAGE"\s*:\s*\{[^{}]*?"version"\s*:\s*"(V:[^"]+)"`
	gradleCoordinates = `[:'"]PACKAGE(?:(?::|["']\)?,?\s*version(?:\.ref)?\s*[:=]?\s*["'])(V:[^"':@\n]*))?["':@]`
	nuGetReference    = `(?:Include|Update|id)="PACKAGE"(?:\s+Version(?:Override)?="|\s*>\s*<Version>)?(V:[^"<>/\s]*(?:, [^"<>]*)?)["</ ]?`
)

// extensions holds those of all formats. It spares most files the search of the table.
var extensions = collectExtensions()

func collectExtensions() map[string]bool {
	isKnown := map[string]bool{}
	for _, f := range formats {
		for glob := range strings.FieldsSeq(f.names) {
			isKnown[path.Ext(glob)] = true
		}
	}
	return isKnown
}

// formats holds the supported files.
var formats = buildFormats()

func buildFormats() []format {
	const pythonTools = `^\[+(dependency-groups|dev-packages|tool\.poetry\.(dev-|group\.(dev|test|lint|doc))|tool\.([a-oq-z]|p[^o])).*\n([^\[\n].*\n?|\n)*`
	const pythonKeys = `^[ \t]*(name|keywords|dev|tests?|tests_require) *= *("[^"]*"|'[^']*'|\[(\[.*?\]|[^\]])*\])`
	return []format{
		newFormat(
			golang, manifest, "go.mod", `^exclude *\([^)]*\)`,
			`^[ \t]*(?:require )?PACKAGE(?:/v\d+)?[ \t]+(V:v\S+)[ \t\r]*(?:(?P<indirect>// indirect)|//|$)`,
		),
		newFormat(golang, lock, "go.mod", `^[ \t]*//.*`, `=>[ \t]*PACKAGE(?:/v\d+)?[ \t]+(V:v\S+)`),

		newFormat(
			node, manifest, "package.json", `"(devDependencies|scripts|overrides|resolutions)"\s*:\s*\{[^}]*\}`,
			`"PACKAGE"\s*:\s*"(V:[^"]*)"`,
		),
		newFormat(node, lock, "package-lock.json npm-shrinkwrap.json", "", jsonLockEntry),
		newFormat(node, lock, "yarn.lock", "", `^"?PACKAGE@.*\n +version:? "?(V:[^\s"]+)`),
		newFormat(node, lock, "pnpm-lock.yaml", "", `^ +['"]?/?PACKAGE[@/](V:\d[\w.-]*)`),

		newFormat(
			python, manifest, "requirements.txt requirements.in *requirements*.txt setup.cfg "+
				"requirements/base.txt requirements/common.txt requirements/prod.txt requirements/production.txt",
			hashComment,
			requirementLine,
		),
		newFormat(
			python, manifest, "pyproject.toml Pipfile setup.py", pythonTools+`|`+pythonKeys+`|`+hashComment,
			`^"?PACKAGE"?[ \t]*=[ \t]*(?:\{[^}\n]*?version *= *)?(?:["'](V:[^"']*)["'])?`,
			requirementString,
		),
		newFormat(python, lock, "constraints.txt", hashComment, requirementLine),
		newFormat(python, lock, "poetry.lock uv.lock pdm.lock", "", `^name = "PACKAGE"\r?\nversion = "(V:[^"]+)"`),
		newFormat(python, lock, "Pipfile.lock", "", jsonLockEntry),

		newFormat(
			jvm,
			manifest,
			"pom.xml",
			xmlComment+`|(?s:<exclusions>.*?</exclusions>)`,
			`<artifactId>PACKAGE</artifactId>(?:\s*<version>(V:[^<]*)</version>)?(?:\s*<classifier>\w*</classifier>)?(?P<test>\s*<scope>test)?`,
			`<PACKAGE>(V:[^<]*)<`,
		),
		newFormat(
			jvm, manifest, "build.gradle build.gradle.kts",
			`^[ \t]*(\w*[tT]est\w*[ (].*|exclude.*|(?s:/\*.*?\*/))|(^|[ \t])//.*`,
			gradleCoordinates,
			`\blibs\.PACKAGE(?:[^\w.]|$)`,
		),
		newFormat(
			jvm, manifest, "build.sbt", `(^|[ \t])//.*`,
			`"PACKAGE"\s*%\s*"?(V:[\w.-]+)"?(?P<test>\s*%\s*"?test)?`,
		),
		newFormat(
			jvm, manifest, "MODULE.bazel WORKSPACE WORKSPACE.bazel repositories.bzl deps.bzl maven.bzl", hashComment,
			`"[\w.]+:PACKAGE:(V:\d[^":]*)"`,
		),
		newFormat(jvm, lock, "gradle/libs.versions.toml gradle.properties", hashComment, gradleCoordinates),
		newFormat(jvm, lock, "gradle.lockfile", "", `:PACKAGE:(V:[^=\n]+)=`),

		newFormat(dotNet, manifest, "*.csproj packages.config", xmlComment, nuGetReference),
		newFormat(dotNet, lock, "Directory.Packages.props", xmlComment, nuGetReference),
	}
}
