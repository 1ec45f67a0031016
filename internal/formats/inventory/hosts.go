package inventory

import (
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
)

var (
	skippedHostTextRegex = regex.Lazy(
		`(?i)^\s*(#|//|/?\*)|getenv|environ|\benv\b|default|\bflags?\.|\$\{|\|\||\?[?:]|\bor\b|\.get\w*\(`,
	)
	brokerAddressRegex = regex.Lazy(`([\w.-]+):\d?909\d\b`)
)

// BrokerHosts returns the hosts that a text names with one of Kafka's usual ports. It skips comments, and the lines
// on which the address seems to be only the default of a variable or a flag.
func BrokerHosts(text string) (hosts []string) {
	for line := range strings.Lines(text) {
		if !strings.Contains(line, "909") || skippedHostTextRegex().MatchString(line) {
			continue
		}
		for _, parts := range brokerAddressRegex().FindAllStringSubmatch(line, -1) {
			hosts = append(hosts, parts[1])
		}
	}
	return hosts
}
