// Package stage holds the words that name a stage of deployment, a test or an example, such as prod, qa and e2e.
// They are matched only as whole words, so that onprem, devices and latest name no stage.
package stage

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Kind is the purpose of a stage.
type Kind int

// The kinds, from the most important to the least.
const (
	Production  Kind = iota
	Staging          // deployed, but not production
	Development      // developers' machines, tests and examples
)

// A Strength is how much a word in a name shows on its own.
type Strength int

// The strengths, in increasing order.
const (
	Contextual Strength = iota // counts only among other environments, as in envs/int
	// Weak may also name a service or a country, so it needs a sibling stage or a conventional place.
	Weak
	Moderate // counts if the rest of the name is generic, as in test-cluster but not in test-results
	Strong   // also counts at the end of any name, as in orders-staging, and overrules prod
)

// A Stage is the meaning of a word such as prod or staging.
type Stage struct {
	Name     string // the same for all synonyms
	Kind     Kind
	Strength Strength
}

// The names of the stages that other packages treat specially.
const (
	Prod    = "prod"
	Dev     = "dev"
	Test    = "test"
	Local   = "local"
	Example = "example"
)

// Of returns the stage that a lower-case word stands for.
func Of(word string) (s Stage, ok bool) {
	switch word {
	case "prod", "production", "prd":
		return Stage{Prod, Production, Strong}, true
	case "live", "mainnet":
		return Stage{Prod, Production, Moderate}, true
	case "staging", "stg":
		return Stage{"staging", Staging, Strong}, true
	case "stage", "stag":
		return Stage{"staging", Staging, Weak}, true
	case "preprod", "preproduction", "nonprod", "nonproduction", "qa", "uat":
		return Stage{strings.TrimSuffix(word, "uction"), Staging, Strong}, true
	case "sandbox", "testnet", "devnet":
		return Stage{word, Staging, Moderate}, true
	case "int", "integration", "acc", "acceptance", "sit", "perf", "pre", "preview", "lab", "ephemeral":
		return Stage{word, Staging, Contextual}, true
	case "dev", "development", "devel", "develop":
		return Stage{Dev, Development, Strong}, true
	case "tests", "e2e", "testdata", "molecule", "testcontainers", "loadtest", "integrationtest", "unittest", "itest",
		"devtest", "localtest",
		"testutil", "testutils", "testhelper", "testhelpers", "testkit":
		return Stage{Test, Development, Strong}, true
	case "test", "testing", "tst", "mock", "mocks", "fixtures", "bench", "benchmark", "benchmarks":
		return Stage{Test, Development, Moderate}, true
	case "it", "spec":
		return Stage{Test, Development, Weak}, true
	case "localdev", "localhost", "devcontainer", "devenv", "minikube", "k3d", "localstack", "launchsettings":
		return Stage{Local, Development, Strong}, true
	case "laptop", "skaffold", "tilt", "vagrant":
		return Stage{Local, Development, Moderate}, true
	case "local", "kind", "hack":
		return Stage{Local, Development, Weak}, true
	case "circleci":
		return Stage{"ci", Development, Strong}, true
	case "ci", "travis":
		return Stage{"ci", Development, Moderate}, true
	case "example", "examples", "quickstart", "tutorial", "tutorials":
		return Stage{Example, Development, Strong}, true
	case "sample", "samples", "demo", "demos", "playground":
		return Stage{Example, Development, Moderate}, true
	case "doc", "docs", "documentation":
		return Stage{Example, Development, Weak}, true
	}
	return Stage{}, false
}

// IsTestOrExample reports whether the stage is one of tests, examples or documentation.
func (s Stage) IsTestOrExample() bool { return s.Name == Test || s.Name == Example }

// Overrules reports whether the stage decides a name that also has another one. The stage that is further from
// production does, except that only a strong word overrules an explicit prod.
func (s Stage) Overrules(other Stage) bool {
	switch {
	case other.Kind == Production && other.Strength == Strong:
		return s.Kind != Production && s.Strength == Strong
	case s.Kind == Production && s.Strength == Strong:
		return other.Kind == Production || other.Strength != Strong
	}
	return s.Kind > other.Kind
}

// OfName returns the stage of a name that is known to select a variant, such as that of a profile or a values file.
// A contextual word counts only if it is the last one.
func OfName(name string) (found Stage, ok bool) {
	words := Words(name)
	for i, word := range words {
		s, isStage := Of(word)
		if isStage && (s.Strength > Contextual || i == len(words)-1) && (!ok || s.Overrules(found)) {
			found = s
			ok = true
		}
	}
	return found, ok
}

// IsProduction reports whether the name of a variant shows that it is for production.
func IsProduction(name string) bool {
	s, ok := OfName(name)
	return ok && s.Kind == Production
}

// IsNonProduction reports whether the name of a variant shows that it is not for production.
func IsNonProduction(name string) bool {
	s, ok := OfName(name)
	return ok && s.Kind != Production
}

// IsTestOrExampleFolder reports whether the name of a folder ends with a word for tests or examples.
func IsTestOrExampleFolder(name string) bool {
	words := Words(name)
	if len(words) == 0 {
		return false
	}
	s, _ := Of(words[len(words)-1])
	return s.IsTestOrExample()
}

var (
	testFileRegex = regex.Lazy(
		`_test\.go$|_test\.exs$|_spec\.rb$|[.-](test|spec)\.[cm]?[jt]sx?$|^(conftest|tests)\.py$`,
	)
	likelyTestFileRegex = regex.Lazy(
		`([._-](tests?|spec)|[a-z0-9](Tests?|Spec|IT))\.\w+$|^([Tt]ests?[._-]|[Tt]est[A-Z])`,
	)
)

// OfTestFile returns the stage of a source file that is named like a test. It is strong if the language's tools
// reserve the name, and weak for a name that a program may also have. Nothing in src/main is a test.
func OfTestFile(file string) (s Stage, ok bool) {
	switch name := path.Base(file); {
	case strings.Contains("/"+file, "/src/main/"):
	case testFileRegex().MatchString(name):
		return Stage{Test, Development, Strong}, true
	case likelyTestFileRegex().MatchString(name):
		return Stage{Test, Development, Weak}, true
	}
	return Stage{}, false
}

// IsRegion reports whether a word tells several environments of one stage apart, as in prod-eu-1.
func IsRegion(word string) bool {
	switch word {
	case "eu", "us", "uk", "ap", "emea", "apac", "europe", "asia", "east", "west", "north", "south", "central",
		"northeast", "southeast",
		"aws", "gcp", "azure", "onprem", "dc", "dr":
		return true
	}
	return false
}

var testSuffixRegex = regex.Lazy(`([a-z0-9])(Tests?|Fixtures)\b`)

// Words returns the lower-case words of a name. It splits prod2 and functionalTest, and joins pre-prod.
func Words(name string) (words []string) {
	if strings.Contains(name, "Test") || strings.Contains(name, "Fixtures") {
		name = testSuffixRegex().ReplaceAllString(name, "$1-$2")
	}
	for _, word := range strings.FieldsFunc(strings.ToLower(name), func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c)
	}) {
		stem := strings.TrimRight(word, "0123456789")
		last := len(words) - 1
		switch s, isStage := Of(stem); {
		case last >= 0 && (words[last] == "pre" || words[last] == "non") && s.Name == Prod && s.Strength == Strong:
			words[last] += Prod
		case last >= 0 && words[last] == Example && slices.Contains([]string{"com", "org", "net"}, word):
			words[last] += "." + word
		case stem != word && (isStage || IsRegion(stem)):
			words = append(words, stem, word[len(stem):])
		default:
			words = append(words, word)
		}
	}
	return words
}
