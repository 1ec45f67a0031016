// Package login logs in to a Kafka cluster as Kafka's own tools do: from the client.properties that they
// take with --command-config.
//
// No error of this package has a password, a key or a token in it, nor a part of one.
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

// patience is how long a broker may take to accept a connection and to agree on TLS.
const patience = 10 * time.Second

// A Login is how clients connect to brokers. The zero Login is a plain connection without a name.
type Login struct {
	protocol  string         // as Kafka calls it; "" is PLAINTEXT too
	tls       *tls.Config    // nil: without TLS
	trust     trust          // whom it believes, with TLS
	mechanism sasl.Mechanism // nil: nobody logs in
}

// Read reads what a client.properties called name says. Files that it names are read by open. The error
// lists all that is wrong, each with its line.
func Read(name string, source []byte, open func(path string) ([]byte, error)) (Login, error) {
	f, err := parseFile(name, source, open)
	if err != nil {
		return Login{}, err
	}
	var l Login
	l.protocol = f.oneOf("security.protocol", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
	if l.protocol == "SSL" || l.protocol == "SASL_SSL" {
		l.tls, l.trust = f.tls()
	}
	if l.protocol == "SASL_PLAINTEXT" || l.protocol == "SASL_SSL" {
		l.mechanism = f.mechanism()
	}
	return l, f.err()
}

// Options are what a client of kgo needs to log in.
func (l *Login) Options() []kgo.Opt {
	options := []kgo.Opt{kgo.Dialer(l.Dial)}
	if l.mechanism != nil {
		options = append(options, kgo.SASL(l.mechanism))
	}
	return options
}

// Protocol is the security.protocol.
func (l *Login) Protocol() string { return cmp.Or(l.protocol, "PLAINTEXT") }

// errPlain is a listener without TLS, which ends a connection that begins with it.
var errPlain = errors.New("the connection was closed instead of agreeing on TLS")

// Dial connects to a broker, and agrees on TLS with it.
func (l *Login) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, network, address)
	if err != nil || l.tls == nil {
		return conn, err
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	config := l.tls.Clone()
	config.ServerName = host
	config.VerifyConnection = func(state tls.ConnectionState) error { return l.trust.verify(state.PeerCertificates, host) }
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // it is of no use
		if errors.Is(err, io.EOF) {
			err = errPlain
		}
		return nil, err
	}
	return secured, nil
}
