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
		return "has a certificate from an untrusted authority; add its CA to the truststore in ssl.truststore.location"
	case errors.As(err, &hostErr):
		return fmt.Sprintf("has a certificate for another host (%s); use a host name in the certificate, "+
			"or set ssl.endpoint.identification.algorithm= to skip this check",
			strings.TrimPrefix(hostErr.Error(), "x509: "))
	case errors.As(err, &invalidErr):
		return "has an invalid certificate: " + strings.TrimPrefix(invalidErr.Error(), "x509: ")
	case errors.As(err, &opErr) && opErr.Op == "remote error":
		// Go reports a TLS alert from the broker as a "remote error".
		return fmt.Sprintf(
			"closed the TLS connection (%s); if it requires a client certificate, set ssl.keystore.location",
			strings.TrimPrefix(opErr.Err.Error(), "tls: "),
		)
	case errors.As(err, &headerErr), errors.Is(err, errPlaintextListener):
		return "does not use TLS; check security.protocol"
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return "rejected the credentials; check the username and password in sasl.jaas.config, " +
			"and that they are valid for this sasl.mechanism"
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return "does not support this sasl.mechanism"
	case errors.Is(err, kerr.IllegalSaslState):
		return "does not use SASL; check security.protocol"
	}
	return ""
}
