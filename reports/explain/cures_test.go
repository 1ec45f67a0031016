package explain_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEveryCureHelps takes each cure that the scenarios of testdata and testdata/cures
// are offered, gives it to the scenario by itself, and runs that again with the same
// seeds: what was told of is gone or smaller. Together they are offered every cure that
// the package has.
func TestEveryCureHelps(t *testing.T) {
	var all []trial
	for _, file := range files(t, "testdata/*.txt", "testdata/cures/*.yaml") {
		all = append(all, trials(t, file)...)
	}
	offered := offers(t)
	ran := 0
	for i, x := range all {
		t.Run(x.name, func(t *testing.T) {
			if i%effort.Choose(10, 1, 1) != 0 {
				t.Skip("one in ten shows how it goes")
			}
			ran++
			telling, tries := told(t, &x)
			before := counted(t, &x, tries, nil)
			for _, c := range telling.Cures {
				if len(c.Set) == 0 {
					continue
				}
				seen(offered, c.Setting)
				after := counted(t, &x, tries, c.Set)
				t.Logf("%s = %.4g, with %s %.4g", x.metric, before, c.Setting, after)
				if after >= before {
					t.Errorf("%s = %.4g, and %.4g with the cure %q, %v", x.metric, before, after, c.Setting, c.Set)
				}
			}
		})
	}
	for _, o := range offered {
		if !o.seen && ran == len(all) { // and not a choice of them
			t.Errorf("%s: no scenario of testdata is offered %q, so nobody has tried it", o.at, o.text)
		}
	}
}

// A trial is a scenario, and what its cures are for.
type trial struct{ name, metric, class, scenario string }

// trials reads a file of testdata. A line that names a metric and a class is followed by
// a scenario, which ends with the file or at a line of dashes.
func trials(t *testing.T, file string) []trial {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	var found []trial
	for _, part := range regexp.MustCompile(`(?m)^.*metric=`).Split(string(source), -1)[1:] {
		head, rest, _ := strings.Cut(part, "\n")
		metric, class, _ := strings.Cut(head, " class=")
		scenario, _, _ := strings.Cut(rest, "\n----")
		found = append(found, trial{name, metric, class, scenario})
	}
	return found
}

// told is the first telling of a class, and in how many replications its cures are to be
// tried: that one among them.
func told(t *testing.T, x *trial) (telling explain.Telling, tries int) {
	t.Helper()
	few := effort.Choose(2, 4, 4)
	spec := mustParse(t, x.scenario)
	for n := range within {
		followed, _, err := models.Follow(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		if telling, found := explain.Tell(followed, x.metric); found && strings.ReplaceAll(telling.Class, " ", "-") == x.class {
			return telling, max(few, n+1)
		}
	}
	t.Fatalf("none of %d replications tells of %s, %s", within, x.metric, x.class)
	return explain.Telling{}, 0
}

// counted is the sum of a metric over all replications of a scenario that is changed.
func counted(t *testing.T, x *trial, tries int, change []scenario.Override) float64 {
	t.Helper()
	change = append([]scenario.Override{{Path: "replications", Value: strconv.Itoa(tries)}}, change...)
	spec, problems := scenarios.Parse("cure.yaml", []byte(x.scenario), change)
	if len(problems) > 0 {
		t.Errorf("a cure that no scenario takes: %v", problems)
		return 0
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	m, found := set.Metric(x.metric)
	if !found {
		t.Fatalf("there is no metric %s", x.metric)
	}
	sum := 0.0
	for _, v := range m.Column("value") {
		sum += v
	}
	return sum
}

// An offer is a place in the package's source that offers a cure.
type offer struct {
	at    token.Position
	text  string
	words *regexp.Regexp
	seen  bool
}

// offers finds every call of teller.cure, and the words that it offers.
func offers(t *testing.T) []*offer {
	t.Helper()
	var found []*offer
	positions := token.NewFileSet()
	for _, name := range files(t, "*.go") {
		file, err := parser.ParseFile(positions, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, is := n.(*ast.CallExpr)
			if !is {
				return true
			}
			if method, is := call.Fun.(*ast.SelectorExpr); is && method.Sel.Name == "cure" {
				found = append(found, offerOf(t, positions.Position(call.Pos()), call.Args[0]))
			}
			return true
		})
	}
	return found
}

// seen marks the offer that a cure came from: of those whose words it has, the one with
// the most words of its own.
func seen(offered []*offer, setting string) {
	var from *offer
	for _, o := range offered {
		if o.words.MatchString(setting) && (from == nil || len(o.text) > len(from.text)) {
			from = o
		}
	}
	if from != nil {
		from.seen = true
	}
}

// verb is a verb of fmt.
var verb = regexp.MustCompile(`%[a-z]`)

// offerOf reads the words of a cure: a text, or one with verbs of fmt.
func offerOf(t *testing.T, at token.Position, words ast.Expr) *offer {
	t.Helper()
	if call, is := words.(*ast.CallExpr); is && len(call.Args) > 0 {
		words = call.Args[0]
	}
	literal, is := words.(*ast.BasicLit)
	if !is {
		t.Fatalf("%s: write the words of the cure there, or this test cannot tell whether they are ever offered", at)
	}
	text, err := strconv.Unquote(literal.Value)
	if err != nil {
		t.Fatal(err)
	}
	return &offer{at: at, text: text, words: regexp.MustCompile("^" + verb.ReplaceAllString(regexp.QuoteMeta(text), ".*") + "$")}
}
