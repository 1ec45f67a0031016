package sourcecode

import (
	"path"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var probeNameRegex = regex.Lazy(
	`(health(check(er)?|indicator|probe|z)|(liveness|readiness)(check|probe)|kafka(health|probe)|checkkafkahealth|^checkhealth)s?(async)?$|` +
		`^(liveness|readiness|healthkafka|healthchecks?kafka)$`,
)

// isInProbe reports whether the name of a node's file, class or function shows that it checks the health of the
// application. The words health and probe alone are not enough, because they are also the business of some programs.
func isInProbe(n *syntax.Node) bool {
	for scope := n.Scope; scope != nil; scope = scope.Scope {
		if probeNameRegex().MatchString(normalize(scope.Text)) {
			return true
		}
	}
	stem := normalize(clue.Stem(n.File.Path))
	return probeNameRegex().MatchString(stem) ||
		(stem == "kafka" && probeNameRegex().MatchString(normalize(path.Base(path.Dir(n.File.Path)))+stem))
}
