package sourcecode

import (
	"path"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
)

// isInProbe reports whether the name of a node's file, class or function shows that it checks the health of the
// application. The words health and probe alone are not enough, because they are also the business of some programs.
func isInProbe(n *syntax.Node) bool {
	const names = `(health(check(er)?|indicator|probe|z)|(liveness|readiness)(check|probe)|kafka(health|probe)|checkkafkahealth|^checkhealth)s?(async)?$|` +
		`^(liveness|readiness|healthkafka|healthchecks?kafka)$`
	for scope := n.Scope; scope != nil; scope = scope.Scope {
		if matches(names, normalize(scope.Text)) {
			return true
		}
	}
	stem := normalize(clue.Stem(n.File.Path))
	return matches(names, stem) || (stem == "kafka" && matches(names, normalize(path.Base(path.Dir(n.File.Path)))+stem))
}
