// Package syntax parses source code into one kind of tree for all supported languages. The tree has only
// what is needed to follow a value: names, literals, calls, assignments, functions and branches. The parser
// skips what it does not recognize, so it also accepts code that does not compile.
package syntax

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// A Language is a programming language. The zero value stands for any other.
type Language uint8

// The supported languages.
const (
	Java Language = iota + 1
	Kotlin
	Scala
	Go
	Python
	JavaScript
	TypeScript
	CSharp
)

// lexerName returns the name of the language in Chroma and in inventory.LanguageOf.
func (l Language) lexerName() string {
	return [...]string{
		Java:       "java",
		Kotlin:     "kotlin",
		Scala:      "scala",
		Go:         "go",
		Python:     "python",
		JavaScript: "js",
		TypeScript: "ts",
		CSharp:     "c#",
	}[l]
}

// LanguageOf returns the language of a file, judging by its name.
func LanguageOf(name string) Language {
	l := CSharp
	wanted := inventory.LanguageOf(name)
	for l.lexerName() != wanted {
		l--
	}
	return l
}

// Platform returns the language that stands for all those whose code can call each other.
func (l Language) Platform() Language {
	if l == Kotlin || l == Scala {
		return Java
	}
	if l == TypeScript {
		return JavaScript
	}
	return l
}

// A Kind determines the meaning of the fields of a Node.
type Kind uint8

// The kinds of nodes.
const (
	// Unknown is an expression that is not followed; Go's Text is <- for receiving Left, and send for sending it.
	Unknown Kind = iota
	Name         // Text
	Number       // Text
	String       // Text, without quotes
	Member       // Left.Text
	Index        // Left[Right]
	Call         // Left(Items), with Right as the initializer or trailing block
	List         // the Items of a list, map or object
	Pair         // Left: Right, or Text: Right if the key is an identifier
	Spread       // Python's **Left
	Binary       // Left Text Right
	// Assign has the form Left Text Right; Right is nil in a declaration without a value, and Items may
	// hold a zero value of Go.
	Assign
	Block    // the statements in Items; Text names the parameter of a Kotlin lambda
	Choice   // Items holds alternatives, of which at most one runs
	Function // Text(Items) Right; also a lambda, or a class with Left as its superclass
)

// A Node is an expression or a statement.
type Node struct {
	Kind        Kind
	Text        string
	Left, Right *Node
	Items       []*Node
	Results     []*Node  // what a function returns
	Outputs     []Output // the returns and yields of a function
	Annotations []*Node  // calls such as @Value("…"), or the String of a Go struct tag

	File     *File
	Line     int
	Column   int   // the byte offset in the line of a name or a literal
	Position int   // orders the nodes of a file; an expression comes after its operands
	Parent   *Node // nil for a statement at the top level, and for some parts of unrecognized syntax
	Scope    *Node // the enclosing function or class
	Branch   *Node // the enclosing alternative of a Choice
	Loop     *Node // the enclosing loop, whose Left ends its header, and whose Right is its body

	Decision *Decision // set for its arms, and for the test of an if

	Prefix string // the keyword before an expression: await, async, void, go, defer, del, delete, new or finally

	IsDeclaration bool // an Assign that introduces its variable
	IsClass       bool // a Function whose Items are the parameters of the primary constructor
	IsExtension   bool // a Function that continues with the receiver of its call
}

// An Output is a statement that passes values to the caller of a function.
type Output struct {
	Values  []*Node // at least one; an empty Block if the statement has none
	IsYield bool    // the function continues after the caller has used the values
}

// A Decision is an if, a switch or a conditional expression. The first arm of an if runs when its Test is true.
type Decision struct {
	Test     *Node // nil if there is none
	IsSwitch bool
	Arms     []*Node
	Default  *Node              // the arm that runs if no other does, or nil
	Labels   map[*Node][]string // the literals of each case; a case with other labels has no entry
}

func (d *Decision) add(arm *Node) *Node {
	arm.Decision = d
	d.Arms = append(d.Arms, arm)
	return arm
}

// A Catch is a catch or except clause.
type Catch struct {
	Arm      *Node
	Header   string // the tokens between the keyword and the body
	From, To int    // the positions of the nodes in the try block, without To
}

// A File is a parsed source file.
type File struct {
	Path     string
	Language Language
	Imports  []string           // each import, with its words separated by spaces
	Nodes    []*Node            // all nodes, in the order of their positions
	Named    map[string][]*Node // the Names, Members, Pairs and Functions by their Text
	Catches  []Catch
	Skipped  map[string]int // the first line at which a name is called in code that the parser has skipped
}

// Is reports whether n has one of some kinds. n may be nil.
func (n *Node) Is(kinds ...Kind) bool { return n != nil && slices.Contains(kinds, n.Kind) }

// Name returns the last identifier of a name, a member or the function of a call, and otherwise "".
func (n *Node) Name() string {
	for n.Is(Call) {
		n = n.Left
	}
	if !n.Is(Name, Member) {
		return ""
	}
	return n.Text
}

// IsNamed reports whether a space-separated list contains the Name of n.
func (n *Node) IsNamed(names string) bool { return HasWord(names, n.Name()) }

// Path returns the last identifiers of a chain of members and calls, as in System.getenv.get.
func (n *Node) Path() string {
	const maxLinks = 8
	text := ""
	for i := 0; n != nil && i < maxLinks; i, n = i+1, n.Left {
		if n.Is(Name, Member) {
			text = n.Text + "." + text
		} else if !n.Is(Call, Index) {
			break
		}
	}
	return strings.TrimSuffix(text, ".")
}

// Receiver returns the expression before the dot of a member or a method call, or nil.
func (n *Node) Receiver() *Node {
	if n.Is(Call) {
		n = n.Left
	}
	if !n.Is(Member) {
		return nil
	}
	return n.Left
}

// Outer returns the parent of n if it has the given kind and n is its Left, and otherwise nil.
func (n *Node) Outer(kind Kind) *Node {
	if n != nil && n.Parent.Is(kind) && n.Parent.Left == n {
		return n.Parent
	}
	return nil
}

// IsIn reports whether n is inside a function or class. Every node is inside nil.
func (n *Node) IsIn(scope *Node) bool {
	for s := n.Scope; s != scope; s = s.Scope {
		if s == nil {
			return false
		}
	}
	return true
}

// MaySkip reports whether n is in a branch that may not run although the other node does.
func (n *Node) MaySkip(other *Node) bool { return !other.IsInBranch(n.Branch) }

// IsInBranch reports whether n is inside an alternative. Every node is inside nil.
func (n *Node) IsInBranch(branch *Node) bool {
	for b := n.Branch; b != branch; b = b.Branch {
		if b == nil {
			return false
		}
	}
	return true
}

// HasWord reports whether a space-separated list contains a word.
func HasWord(list, word string) bool {
	for word != "" {
		before, after, found := strings.Cut(list, word)
		if !found {
			break
		}
		if (before == "" || before[len(before)-1] == ' ') && (after == "" || after[0] == ' ') {
			return true
		}
		if _, list, found = strings.Cut(list[len(before):], " "); !found {
			break
		}
	}
	return false
}
