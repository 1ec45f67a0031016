package kafkaconfig

import "strings"

// tlsListenerReason explains why a listener with TLS does not change the simulation by itself.
const tlsListenerReason = "Traffic is simulated without TLS unless a client sets security.protocol=SSL, " +
	"or the brokers set " +
	"security.inter.broker.protocol=SSL"

// securityProtocolRule returns the rule of a setting whose value is a SecurityProtocol. Authentication
// happens once per connection, so only the encryption matters.
func securityProtocolRule(name, traffic string, usesTLS *bool) SettingRule {
	protocols := []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	enum := bindEnum(protocols, func(i int) { *usesTLS = isTLS(protocols[i]) })
	return SettingRule{
		name, "PLAINTEXT", "SSL and SASL_SSL encrypt " + traffic + ", which costs the brokers CPU time",
		Binding{Set: func(text string) error { return enum.Set(strings.ToUpper(text)) }},
	}
}

func isTLS(protocol string) bool { return protocol == "SSL" || protocol == "SASL_SSL" }

// enablesTLS reports whether a broker setting selects TLS for a listener. A listener uses TLS if it
// is named SSL or SASL_SSL, or if listener.security.protocol.map maps its name to one of those
// protocols. Identity entries such as SSL:SSL are ignored, because the default map contains them.
func enablesTLS(name, value string) bool {
	for item := range strings.SplitSeq(strings.ToUpper(strings.ReplaceAll(value, " ", "")), ",") {
		listener, protocol, _ := strings.Cut(item, ":")
		switch name {
		case "listeners", "advertised.listeners", "inter.broker.listener.name":
			if isTLS(listener) {
				return true
			}
		case "listener.security.protocol.map":
			if isTLS(protocol) && listener != protocol {
				return true
			}
		}
	}
	return false
}
