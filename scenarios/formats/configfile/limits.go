package configfile

// MaxBytes is the size of the largest configuration file that is read.
const MaxBytes = 1 << 20

// Limits on a YAML or JSON file after its aliases and embedded files have been expanded. They are several
// times what a file of MaxBytes needs without aliases.
const (
	maxNodes          = 200_000
	maxExpandedBytes  = 32 << 20 // of all values and their dotted names
	maxDepth          = 100
	maxEmbeddingDepth = 3 // how deeply files are embedded in each other
)

// MaxSubstitutedBytes limits how much text the variables and placeholders in one value may insert.
const MaxSubstitutedBytes = 16 << 10

// A budget holds what remains of maxNodes and maxExpandedBytes.
type budget struct{ nodes, bytes int }

func newBudget() *budget { return &budget{maxNodes, maxExpandedBytes} }

// spend reports whether the budget had enough left.
func (b *budget) spend(nodes, bytes int) bool {
	b.nodes -= nodes
	b.bytes -= bytes
	return !b.isExhausted()
}

func (b *budget) isExhausted() bool { return b.nodes < 0 || b.bytes < 0 }
