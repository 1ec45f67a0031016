// Package logintest provides certificates and client properties for authentication tests.
package logintest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"
)

// A CertificateAuthority issues TLS certificates for tests.
type CertificateAuthority struct {
	KeyPair

	t *testing.T
}

// A KeyPair is a certificate and its private key.
type KeyPair struct {
	Certificate *x509.Certificate
	Key         *ecdsa.PrivateKey
}

// NewCertificateAuthority returns a new self-signed certificate authority.
func NewCertificateAuthority(t *testing.T) *CertificateAuthority {
	t.Helper()
	a := &CertificateAuthority{t: t}
	a.KeyPair = a.issue(&x509.Certificate{
		Subject:               pkix.Name{CommonName: "authority"},
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	})
	return a
}

// Issue returns a signed certificate with the given common name, valid for the given host names or
// IP addresses.
func (a *CertificateAuthority) Issue(name string, hosts ...string) KeyPair {
	a.t.Helper()
	c := &x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, host)
		}
	}
	return a.issue(c)
}

func (a *CertificateAuthority) issue(c *x509.Certificate) KeyPair {
	a.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		a.t.Fatal(err)
	}
	c.SerialNumber = big.NewInt(time.Now().UnixNano())
	c.NotBefore = time.Now().Add(-time.Hour)
	c.NotAfter = time.Now().Add(time.Hour)
	parent := a.Certificate
	signer := a.Key
	if parent == nil {
		parent = c
		signer = key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
	if err != nil {
		a.t.Fatal(err)
	}
	signed, err := x509.ParseCertificate(der)
	if err != nil {
		a.t.Fatal(err)
	}
	return KeyPair{signed, key}
}

// CertificatePEM returns the certificate in PEM format.
func (kp KeyPair) CertificatePEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: kp.Certificate.Raw}))
}

// KeyDER returns the private key in PKCS#8 DER format.
func (kp KeyPair) KeyDER(t *testing.T) []byte {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(kp.Key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

// KeyPEM returns the private key in PEM format.
func (kp KeyPair) KeyPEM(t *testing.T) string {
	t.Helper()
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: kp.KeyDER(t)}))
}

// BrokerSettings returns settings for brokers whose SECURED listener requires a TLS client
// certificate and accepts PLAIN, SCRAM and OAUTHBEARER. The super users are the anonymous clients
// of the other listeners and the user "admin", who logs in with PLAIN using the given password.
func (a *CertificateAuthority) BrokerSettings(password string) map[string]string {
	a.t.Helper()
	brokerCert := a.Issue("broker", "127.0.0.1")
	const modules, listener = "org.apache.kafka.common.security.", "listener.name.secured."
	return map[string]string{
		"authorizer.class.name":                     "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
		"super.users":                               "User:ANONYMOUS;User:admin",
		listener + "ssl.client.auth":                "required",
		listener + "ssl.keystore.type":              "PEM",
		listener + "ssl.keystore.key":               singleLinePEM(brokerCert.KeyPEM(a.t)),
		listener + "ssl.keystore.certificate.chain": singleLinePEM(brokerCert.CertificatePEM()),
		listener + "ssl.truststore.type":            "PEM",
		listener + "ssl.truststore.certificates":    singleLinePEM(a.CertificatePEM()),
		listener + "sasl.enabled.mechanisms":        "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
		listener + "plain.sasl.jaas.config": modules + `plain.PlainLoginModule required user_admin="` +
			password + `";`,
		listener + "scram-sha-256.sasl.jaas.config": modules + "scram.ScramLoginModule required;",
		listener + "scram-sha-512.sasl.jaas.config": modules + "scram.ScramLoginModule required;",
		listener + "oauthbearer.sasl.jaas.config": modules +
			`oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
	}
}

// ClientTLSProperties returns the TLS section of a client.properties file for brokers configured
// with BrokerSettings.
func (a *CertificateAuthority) ClientTLSProperties() string {
	a.t.Helper()
	trusted, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{a.Certificate}, "changeit")
	if err != nil {
		a.t.Fatal(err)
	}
	clientCert := a.Issue("client")
	return "security.protocol=SASL_SSL\nssl.truststore.password=changeit\nssl.truststore.location=" +
		WriteTempFile(a.t, "trust.jks", trusted) +
		"\nssl.keystore.type=PEM\nssl.keystore.location=" +
		WriteTempFile(a.t, "client.pem", []byte(clientCert.KeyPEM(a.t)+clientCert.CertificatePEM())) + "\n"
}

// SASLProperties returns the SASL section of a client.properties file for a user.
func SASLProperties(mechanism, name, password string) string {
	return "sasl.mechanism=" + mechanism +
		"\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=" + name +
		` password="` + password + "\";\n"
}

// singleLinePEM joins PEM text into one line, as a .properties file requires.
func singleLinePEM(text string) string { return strings.ReplaceAll(strings.TrimSpace(text), "\n", " ") }

// WriteTempFile writes content to a file in a new temporary directory and returns its path.
func WriteTempFile(t *testing.T, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
