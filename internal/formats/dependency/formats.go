package dependency

import (
	"path"
	"strings"
	"sync"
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
	ecosystem ecosystem
	kind      fileKind
	names     string // globs, separated by spaces
	// ignored matches comments and the dependencies of tests and tools.
	ignored string
	// patterns match one dependency each. PACKAGE stands for its name, and (V:…) captures its versions.
	// The groups "indirect" and "test" mark such a dependency.
	patterns []string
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

// extensions returns those of all formats. It spares most files the search of the table.
var extensions = sync.OnceValue(func() map[string]bool {
	isKnown := map[string]bool{}
	for _, f := range formats {
		for glob := range strings.FieldsSeq(f.names) {
			isKnown[path.Ext(glob)] = true
		}
	}
	return isKnown
})

// formats holds the supported files.
var formats = buildFormats()

func buildFormats() []format {
	const pythonTools = `^\[+(dependency-groups|dev-packages|tool\.poetry\.(dev-|group\.(dev|test|lint|doc))|tool\.([a-oq-z]|p[^o])).*\n([^\[\n].*\n?|\n)*`
	const pythonKeys = `^[ \t]*(name|keywords|dev|tests?|tests_require) *= *("[^"]*"|'[^']*'|\[(\[.*?\]|[^\]])*\])`
	return []format{
		{golang, manifest, "go.mod", `^exclude *\([^)]*\)`, []string{
			`^[ \t]*(?:require )?PACKAGE(?:/v\d+)?[ \t]+(V:v\S+)[ \t\r]*(?:(?P<indirect>// indirect)|//|$)`,
		}},
		{golang, lock, "go.mod", `^[ \t]*//.*`, []string{`=>[ \t]*PACKAGE(?:/v\d+)?[ \t]+(V:v\S+)`}},

		{
			node,
			manifest,
			"package.json",
			`"(devDependencies|scripts|overrides|resolutions)"\s*:\s*\{[^}]*\}`,
			[]string{`"PACKAGE"\s*:\s*"(V:[^"]*)"`},
		},
		{node, lock, "package-lock.json npm-shrinkwrap.json", "", []string{jsonLockEntry}},
		{node, lock, "yarn.lock", "", []string{`^"?PACKAGE@.*\n +version:? "?(V:[^\s"]+)`}},
		{node, lock, "pnpm-lock.yaml", "", []string{`^ +['"]?/?PACKAGE[@/](V:\d[\w.-]*)`}},

		{
			python, manifest, "requirements.txt requirements.in *requirements*.txt setup.cfg " +
				"requirements/base.txt requirements/common.txt requirements/prod.txt requirements/production.txt",
			hashComment,
			[]string{requirementLine},
		},
		{
			python,
			manifest,
			"pyproject.toml Pipfile setup.py",
			pythonTools + `|` + pythonKeys + `|` + hashComment,
			[]string{
				`^"?PACKAGE"?[ \t]*=[ \t]*(?:\{[^}\n]*?version *= *)?(?:["'](V:[^"']*)["'])?`, requirementString,
			},
		},
		{python, lock, "constraints.txt", hashComment, []string{requirementLine}},
		{python, lock, "poetry.lock uv.lock pdm.lock", "", []string{`^name = "PACKAGE"\r?\nversion = "(V:[^"]+)"`}},
		{python, lock, "Pipfile.lock", "", []string{jsonLockEntry}},

		{
			jvm,
			manifest,
			"pom.xml",
			xmlComment + `|(?s:<exclusions>.*?</exclusions>)`,
			[]string{
				`<artifactId>PACKAGE</artifactId>(?:\s*<version>(V:[^<]*)</version>)?(?:\s*<classifier>\w*</classifier>)?(?P<test>\s*<scope>test)?`,
				`<PACKAGE>(V:[^<]*)<`,
			},
		},
		{
			jvm,
			manifest,
			"build.gradle build.gradle.kts",
			`^[ \t]*(\w*[tT]est\w*[ (].*|exclude.*|(?s:/\*.*?\*/))|(^|[ \t])//.*`,
			[]string{
				gradleCoordinates, `\blibs\.PACKAGE(?:[^\w.]|$)`,
			},
		},
		{
			jvm,
			manifest,
			"build.sbt",
			`(^|[ \t])//.*`,
			[]string{`"PACKAGE"\s*%\s*"?(V:[\w.-]+)"?(?P<test>\s*%\s*"?test)?`},
		},
		{
			jvm,
			manifest,
			"MODULE.bazel WORKSPACE WORKSPACE.bazel repositories.bzl deps.bzl maven.bzl",
			hashComment,
			[]string{
				`"[\w.]+:PACKAGE:(V:\d[^":]*)"`,
			},
		},
		{jvm, lock, "gradle/libs.versions.toml gradle.properties", hashComment, []string{gradleCoordinates}},
		{jvm, lock, "gradle.lockfile", "", []string{`:PACKAGE:(V:[^=\n]+)=`}},

		{dotNet, manifest, "*.csproj packages.config", xmlComment, []string{nuGetReference}},
		{dotNet, lock, "Directory.Packages.props", xmlComment, []string{nuGetReference}},
	}
}
