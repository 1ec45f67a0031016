package mutation

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// bugSelectorSource is the source of a file that is added to every mutated package. It reads the
// active bug's number from the environment, so that all bugs need only one compilation.
const bugSelectorSource = `package %s

import (
	"os"
	"strconv"
)

var activeBug, _ = strconv.Atoi(os.Getenv("` + bugEnvVar + `"))
`

const bugEnvVar = "KAFKASIM_BUG"

// An insertion is text to insert at a byte offset in a file.
type insertion struct {
	offset int
	text   string
}

// injectMutations returns a source file with the given mutations, which are keyed by number. For
// each mutation it adds a mutated copy of the enclosing function, and the original calls that copy
// when the mutation is active.
func injectMutations(source string, bugs map[int]mutation) (packageName, text string, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return "", "", err
	}
	offset := func(p token.Pos) int { return files.Position(p).Offset }
	var insertions []insertion
	for number, m := range bugs {
		if n := strings.Count(source, m.old); n != 1 {
			return "", "", fmt.Errorf("%s contains the old text %d times, want 1; update mutations_test.go:\n%s",
				m.file, n, m.old)
		}
		first := strings.Index(source, m.old)
		last := first + len(m.old)
		at := slices.IndexFunc(file.Decls, func(d ast.Decl) bool {
			return offset(d.Pos()) <= first && last <= offset(d.End())
		})
		if at < 0 {
			return "", "", fmt.Errorf("%s: the old text is not within one function:\n%s", m.file, m.old)
		}
		f, isFunction := file.Decls[at].(*ast.FuncDecl)
		if !isFunction {
			return "", "", fmt.Errorf("%s: the old text is not within a function:\n%s", m.file, m.old)
		}
		name := fmt.Sprintf("%sWithBug%d", f.Name.Name, number)
		insertions = append(insertions,
			insertion{
				offset(f.Body.Lbrace) + 1,
				fmt.Sprintf("\n\tif activeBug == %d {\n%s\n\t}\n", number, forwardingCall(f, name)),
			},
			insertion{len(source), "\n" + source[offset(f.Pos()):offset(f.Name.Pos())] + name +
				source[offset(f.Name.End()):first] + m.new + source[last:offset(f.End())] + "\n"})
	}
	slices.SortFunc(insertions, func(a, b insertion) int {
		return cmp.Or(b.offset-a.offset, strings.Compare(a.text, b.text))
	})
	for _, i := range insertions {
		source = source[:i.offset] + i.text + source[i.offset:]
	}
	return file.Name.Name, source, nil
}

// forwardingCall returns source code that passes f's parameters to the function with the given name
// and returns its results.
func forwardingCall(f *ast.FuncDecl, name string) string {
	var arguments []string
	for _, field := range f.Type.Params.List {
		for _, parameter := range field.Names {
			argument := parameter.Name
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				argument += "..."
			}
			arguments = append(arguments, argument)
		}
	}
	if f.Recv != nil {
		name = f.Recv.List[0].Names[0].Name + "." + name
	}
	text := name + "(" + strings.Join(arguments, ", ") + ")"
	if f.Type.Results == nil {
		return text + "\nreturn"
	}
	return "return " + text
}
