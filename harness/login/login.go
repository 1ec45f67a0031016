// Package login connects and authenticates to a Kafka cluster in the same way as Kafka's own tools,
// using the client.properties file that they accept with --command-config.
//
// Errors from this package never contain a password, key or token, or any part of one.
package login

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
)

// dialTimeout is how long a broker may take to accept a connection and complete the TLS handshake.
const dialTimeout = 10 * time.Second

// A Login holds the TLS and SASL configuration for connecting to brokers. The zero Login uses
// plaintext without authentication.
type Login struct {
	securityProtocol string         // value of the security.protocol setting; "" means PLAINTEXT
	tlsConfig        *tls.Config    // TLS configuration for broker connections; nil if TLS is not used
	verifier         certVerifier   // checks broker certificates when TLS is used
	saslMechanism    sasl.Mechanism // SASL mechanism that authenticates the client; nil if SASL is not used
}

// ParseClientProperties parses the contents of a client.properties file. The name argument labels
// the file in error messages, and the open function reads the files that the properties refer to.
// The error lists every problem with its line number.
func ParseClientProperties(name string, source []byte, open func(path string) ([]byte, error)) (Login, error) {
	f, err := parseProperties(name, source, open)
	if err != nil {
		return Login{}, err
	}
	var l Login
	l.securityProtocol = f.enumValue("security.protocol", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
	if l.securityProtocol == "SSL" || l.securityProtocol == "SASL_SSL" {
		l.tlsConfig, l.verifier = f.tlsConfig()
	}
	if l.securityProtocol == "SASL_PLAINTEXT" || l.securityProtocol == "SASL_SSL" {
		l.saslMechanism = f.saslMechanism()
	}
	return l, f.err()
}

// ClientOptions returns the kgo options that a client needs to connect and authenticate.
func (l *Login) ClientOptions() []kgo.Opt {
	options := []kgo.Opt{kgo.Dialer(l.Dial)}
	if l.saslMechanism != nil {
		options = append(options, kgo.SASL(l.saslMechanism))
	}
	return options
}

// SecurityProtocol returns the security.protocol.
func (l *Login) SecurityProtocol() string { return cmp.Or(l.securityProtocol, "PLAINTEXT") }

// errPlaintextListener indicates that the broker closed the connection during the TLS handshake, as
// a listener without TLS does.
var errPlaintextListener = errors.New("the connection was closed during the TLS handshake")

// Dial connects to a broker and, if TLS is configured, performs the handshake.
func (l *Login) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, stop := context.WithTimeout(ctx, dialTimeout)
	defer stop()
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, network, address)
	if err != nil || l.tlsConfig == nil {
		return conn, err
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	config := l.tlsConfig.Clone()
	config.ServerName = host
	config.VerifyConnection = func(state tls.ConnectionState) error {
		return l.verifier.verify(state.PeerCertificates, host)
	}
	tlsConn := tls.Client(conn, config)
	if err := tlsConn.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // Ignore a close error, so that the handshake error is reported instead.
		if errors.Is(err, io.EOF) {
			err = errPlaintextListener
		}
		return nil, err
	}
	return tlsConn, nil
}
