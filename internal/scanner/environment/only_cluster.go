package environment

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/formats/stage"
	"github.com/kafkasim/kafkasim/internal/regex"
)

// reconsiderClusters looks at the clusters for development if the files define no other. It returns the files that
// are probably deployed after all, and sets the doubt of the environments for which that is open.
func reconsiderClusters(all []*Environment) map[string]bool {
	isDeployed := map[string]bool{}
	if slices.ContainsFunc(all, func(e *Environment) bool { return e.Kind != Development && e.Cluster() != nil }) {
		return nil
	}
	for _, e := range all {
		c := e.Cluster()
		for _, m := range e.group.members {
			if c != nil && (c.File == m.entry() || slices.Contains(c.Files, m.entry())) && e.reconsider(m) {
				isDeployed[m.Path] = true
			}
		}
		if c != nil && e.group.name == unusedName {
			e.doubt = "nothing in the files deploys " + c.File
		} else if c != nil && c.Format != inventory.Compose && strings.Contains("/"+c.File, "/ci/") {
			e.doubt = "the cluster is in a folder called ci" // A pipeline may also deploy it.
		}
	}
	return isDeployed
}

var (
	publicDomainRegex  = regex.Lazy(`\w\.(com|net|org|cloud|gov|edu|[a-z]{2})(:|,|$)`)
	exampleDomainRegex = regex.Lazy(`\b(example\.\w+|nip\.io|localtest\.me|lvh\.me)\b`)
	variableOrIPRegex  = regex.Lazy(`\$|\b\d+\.\d+\.\d+\.\d+\b`)
	homeNetworkRegex   = regex.Lazy(`\b(192\.168|0\.0)\.`)
)

// reconsider reports whether a file that defines the environment's cluster is for production.
func (e *Environment) reconsider(m *member) bool {
	own := m.labelOfOwnName()
	if m.isExample {
		return own.hasStage && own.kind == Production
	}
	advertised, _ := configfile.Find(e.Cluster().Settings, "advertised.listeners", "advertised.host.name")
	address := configfile.WithDefaults(advertised.Value)
	if !m.mayBeServer || e.Cluster().Format != inventory.Compose || e.Cluster().File != m.Path ||
		localAddressRegex().MatchString(address) {
		return false
	}
	isPublic := publicDomainRegex().MatchString(address) &&
		!exampleDomainRegex().MatchString(address)
	// A name without a dot is known only inside Docker's network. A variable or an IP address may be anything.
	isExternal := variableOrIPRegex().MatchString(address) &&
		!homeNetworkRegex().MatchString(address)
	if m.isRestarted() && (isPublic || m.hasDevelopmentSibling(e.group.members)) {
		return true
	}
	if isPublic || (isExternal && m.isRestarted()) || e.Cluster().IsLasting {
		e.doubt = m.Path + " has only one broker"
	}
	return false
}

var defaultComposeNameRegex = regex.Lazy(`^(docker-)?compose\.ya?ml$`)

// hasDevelopmentSibling reports whether the file is compose.yml beside a compose.dev.yml that concerns Kafka.
func (m *member) hasDevelopmentSibling(members []*member) bool {
	return defaultComposeNameRegex().MatchString(path.Base(m.Path)) &&
		slices.ContainsFunc(members, func(other *member) bool {
			s, _ := stage.OfName(path.Base(other.Path))
			return s.Name == stage.Dev && path.Dir(other.Path) == path.Dir(m.Path) && other.isAboutKafka &&
				other.isCompose()
		})
}
