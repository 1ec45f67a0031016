package login

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// ExplainAuthError describes a TLS or SASL failure as a phrase that can follow "the broker", such
// as "does not speak TLS". It returns "" for any other error.
func ExplainAuthError(err error) string {
	var (
		authorityErr x509.UnknownAuthorityError
		hostErr      x509.HostnameError
		invalidErr   x509.CertificateInvalidError
		opErr        *net.OpError
		headerErr    tls.RecordHeaderError
	)
	switch {
	case errors.As(err, &authorityErr):
		return "has a certificate that nobody signed whom you trust: ssl.truststore.location names who is trusted"
	case errors.As(err, &hostErr):
		return fmt.Sprintf("has a certificate for another host (%s): ssl.endpoint.identification.algorithm= takes any", strings.TrimPrefix(hostErr.Error(), "x509: "))
	case errors.As(err, &invalidErr):
		return "has a certificate that is not valid: " + strings.TrimPrefix(invalidErr.Error(), "x509: ")
	case errors.As(err, &opErr) && opErr.Op == "remote error": // Go reports a TLS alert from the broker as a "remote error".
		return fmt.Sprintf("ends the TLS connection (%s): it may want a client's certificate, which ssl.keystore.location names", strings.TrimPrefix(opErr.Err.Error(), "tls: "))
	case errors.As(err, &headerErr), errors.Is(err, errPlaintextListener):
		return "does not speak TLS, which security.protocol asks for"
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return "refuses the login: the name or the password in sasl.jaas.config is wrong, or not one for this sasl.mechanism"
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return "does not know the sasl.mechanism"
	case errors.Is(err, kerr.IllegalSaslState):
		return "wants no login, which security.protocol asks for"
	}
	return ""
}
