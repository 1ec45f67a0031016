package yamltree

import "fmt"

// A Kind is the type of a YAML value.
type Kind uint8

// Kinds of YAML values.
const (
	Empty  Kind = iota + 1 // no value, ~ or null
	Scalar                 // a string, number or boolean
	List
	Map
)

// A Position is a line and column in a file, both starting at 1.
type Position struct{ Line, Column int }

// A Node is a YAML value with its position. Text holds a scalar as written, without quotes.
type Node struct {
	Kind Kind
	Position
	Text    string
	Quoted  bool // whether the scalar is a quoted or block string, and so is never a number or boolean
	Items   []*Node
	Entries []Entry
}

// An Entry is a key-value pair of a map.
type Entry struct {
	Key string
	Position
	Value *Node
}

// Get returns the value for key, or nil if there is none.
func (n *Node) Get(key string) *Node {
	if n == nil {
		return nil
	}
	for i := range n.Entries {
		if n.Entries[i].Key == key {
			return n.Entries[i].Value
		}
	}
	return nil
}

// A Problem is an error at a position in the file. Its message includes the correction.
type Problem struct {
	Position
	Message string
}

// maxProblems is the number of problems after which checking stops, because a longer list is not
// useful.
const maxProblems = 100

type problemList []Problem

func (p *problemList) add(at Position, format string, args ...any) {
	*p = append(*p, Problem{at, fmt.Sprintf(format, args...)})
}

func (p *problemList) hasTooMany() bool { return len(*p) > maxProblems }
