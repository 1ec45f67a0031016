package login

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/kafkasim/kafkasim/harness/login/logintest"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// testSecret is part of every password in these tests and must not appear in any error message.
const testSecret = "hunter2"

// readProperties parses client.properties lines and fails the test if the error contains
// testSecret.
func readProperties(t *testing.T, lines ...string) (Login, error) {
	t.Helper()
	l, err := ParseClientProperties("client.properties", []byte(strings.Join(lines, "\n")), os.ReadFile)
	if err != nil && strings.Contains(err.Error(), testSecret) {
		t.Errorf("the message tells a secret: %v", err)
	}
	return l, err
}

// startMutualTLSHelloServer starts a TLS server that writes "hello" to clients with a certificate signed by
// authority.
func startMutualTLSHelloServer(
	t *testing.T,
	authority *logintest.CertificateAuthority,
	serverCert logintest.KeyPair,
) (port string) {
	t.Helper()
	clientCAs := x509.NewCertPool()
	clientCAs.AddCert(authority.Certificate)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{
		Certificates: []tls.Certificate{
			{Certificate: [][]byte{serverCert.Certificate.Raw}, PrivateKey: serverCert.Key},
		},
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clientCAs, MinVersion: tls.VersionTLS12,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Write([]byte("hello"))
			_ = conn.Close()
		}
	}()
	_, port, err = net.SplitHostPort(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// dialAndExpectHello connects to address and returns an error unless the server writes "hello".
func dialAndExpectHello(t *testing.T, l Login, address string) error {
	t.Helper()
	conn, err := l.Dial(t.Context(), "tcp", address)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	message, err := io.ReadAll(conn)
	if err == nil && string(message) != "hello" {
		err = fmt.Errorf("the server said %q", message)
	}
	return err
}

// buildJKS returns a Java keystore (JKS) with the entries that fill adds.
func buildJKS(t *testing.T, fill func(keystore.KeyStore) error) []byte {
	t.Helper()
	k := keystore.New()
	var out bytes.Buffer
	if err := fill(k); err != nil {
		t.Fatal(err)
	}
	if err := k.Store(&out, []byte(testSecret)); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// must returns a function that unwraps a value and error pair, failing the test on an error.
func must[T any](t *testing.T) func(T, error) T {
	t.Helper()
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// TestMutualTLSWithEachStoreFormat checks that the client presents its certificate and verifies the
// server's with PEM, PKCS12 and JKS stores.
func TestMutualTLSWithEachStoreFormat(t *testing.T) {
	t.Parallel()
	authority := logintest.NewCertificateAuthority(t)
	client := authority.Issue("client")
	port := startMutualTLSHelloServer(t, authority, authority.Issue("broker", "127.0.0.1"))
	der := must[[]byte](t)
	oneLine := func(text string) string { return strings.ReplaceAll(strings.TrimSpace(text), "\n", " ") }
	encryptedKey := der(pkcs8.MarshalPrivateKey(client.Key, []byte(testSecret), nil))
	certificate := keystore.Certificate{Type: "X.509", Content: client.Certificate.Raw}
	for _, c := range []struct {
		name  string
		lines []string
	}{
		{"PEM files", []string{
			"ssl.truststore.type=PEM",
			"ssl.truststore.location=" + logintest.WriteTempFile(t, "ca.pem", []byte(authority.CertificatePEM())),
			"ssl.keystore.type=PEM",
			"ssl.keystore.location=" +
				logintest.WriteTempFile(t, "client.pem", []byte(client.KeyPEM(t)+client.CertificatePEM())),
		}},
		{"PEM in the file itself", []string{
			"ssl.truststore.type=PEM",
			"ssl.truststore.certificates=" + oneLine(authority.CertificatePEM()),
			"ssl.keystore.type=PEM",
			"ssl.keystore.key=" + oneLine(client.KeyPEM(t)),
			"ssl.keystore.certificate.chain=" + oneLine(client.CertificatePEM()),
		}},
		{"a key with a password", []string{
			"ssl.truststore.type=PEM",
			"ssl.truststore.certificates=" + oneLine(authority.CertificatePEM()),
			"ssl.keystore.type=PEM",
			"ssl.key.password=" + testSecret,
			"ssl.keystore.key=" +
				oneLine(string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: encryptedKey}))),
			"ssl.keystore.certificate.chain=" + oneLine(client.CertificatePEM()),
		}},
		{"PKCS12 by its type", []string{
			"ssl.truststore.type=PKCS12", "ssl.truststore.password=" + testSecret,
			"ssl.truststore.location=" + logintest.WriteTempFile(t, "trust.p12",
				der(pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{authority.Certificate}, testSecret))),
			"ssl.keystore.type=PKCS12", "ssl.keystore.password=" + testSecret,
			"ssl.keystore.location=" + logintest.WriteTempFile(t, "client.p12",
				der(pkcs12.Legacy.Encode(client.Key, client.Certificate, nil, testSecret))),
		}},
		{"JKS, and PKCS12 that is called so", []string{
			"ssl.truststore.password=" + testSecret,
			"ssl.truststore.location=" + logintest.WriteTempFile(t, "trust.jks",
				der(pkcs12.Legacy.EncodeTrustStore([]*x509.Certificate{authority.Certificate}, testSecret))),
			"ssl.keystore.password=" + testSecret, "ssl.key.password=" + testSecret + "-key",
			"ssl.keystore.location=" +
				logintest.WriteTempFile(t, "client.jks", buildJKS(t, func(k keystore.KeyStore) error {
					return k.SetPrivateKeyEntry("client", keystore.PrivateKeyEntry{
						PrivateKey: client.KeyDER(t), CertificateChain: []keystore.Certificate{certificate},
					}, []byte(testSecret+"-key"))
				})),
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			l, err := readProperties(t, append(c.lines, "security.protocol=ssl")...)
			if err != nil {
				t.Fatal(err)
			}
			if err := dialAndExpectHello(t, l, "127.0.0.1:"+port); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestReadsKeytoolTruststores reads JKS and PKCS12 truststores created by Java's keytool. It also
// reads the JKS file without its password, as Java allows.
func TestReadsKeytoolTruststores(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, password string }{
		{"keytool.jks", "changeit"}, {"keytool.jks", ""}, {"keytool.p12", "changeit"},
	} {
		l, err := readProperties(t, "security.protocol=SSL", "ssl.truststore.location=testdata/"+c.file,
			"ssl.truststore.password="+c.password)
		//nolint:staticcheck // Subjects is deprecated only for the system's certificate pool
		if err != nil || len(l.verifier.roots.Subjects()) != 1 {
			t.Errorf("%s with the password %q: %v", c.file, c.password, err)
		}
	}
}

// TestBrokerCertificateVerification checks that a broker's certificate must be signed by a trusted
// authority and match the host name.
func TestBrokerCertificateVerification(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	authority := logintest.NewCertificateAuthority(t)
	client := authority.Issue("client")
	// This certificate has its host name only in the common name, as keytool creates it by default.
	named := startMutualTLSHelloServer(t, authority, authority.Issue("localhost"))
	other := startMutualTLSHelloServer(t, authority, authority.Issue("broker", "elsewhere.example"))
	trusting := func(a *logintest.CertificateAuthority) []string {
		return []string{
			"security.protocol=SSL",
			"ssl.truststore.type=PEM",
			"ssl.truststore.location=" + logintest.WriteTempFile(t, "ca.pem", []byte(a.CertificatePEM())),
			"ssl.keystore.type=PEM",
			"ssl.keystore.location=" +
				logintest.WriteTempFile(t, "client.pem", []byte(client.KeyPEM(t)+client.CertificatePEM())),
		}
	}
	const anyHost = "ssl.endpoint.identification.algorithm="
	for _, c := range []struct {
		name, address string
		lines         []string
		isRejected    bool
	}{
		{"by its subject", "localhost:" + named, trusting(authority), false},
		{"another host's", "localhost:" + other, trusting(authority), true},
		{"another host's, and any will do", "localhost:" + other, append(trusting(authority), anyHost), false},
		{
			"another authority's",
			"localhost:" + named,
			append(trusting(logintest.NewCertificateAuthority(t)), anyHost),
			true,
		},
		{"without one of its own", "localhost:" + named, trusting(authority)[:3], true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			l, err := readProperties(t, c.lines...)
			if err != nil {
				t.Fatal(err)
			}
			err = dialAndExpectHello(t, l, c.address)
			if (err != nil) != c.isRejected {
				t.Errorf("got %v, want an error: %v", err, c.isRejected)
			} else if c.isRejected {
				checkExplanation(t, messages, c.name, err)
			}
		})
	}
}

// checkExplanation checks that ExplainAuthError explains an error, and compares the explanation with the
// golden message of a case.
func checkExplanation(t *testing.T, messages *golden.Messages, name string, err error) {
	t.Helper()
	explanation := ExplainAuthError(err)
	if explanation == "" {
		t.Fatalf("%v has no explanation", err)
	}
	if cause, ok := errors.AsType[x509.HostnameError](err); ok {
		explanation = strings.ReplaceAll(explanation, strings.TrimPrefix(cause.Error(), "x509: "), "CAUSE")
	}
	messages.Check(t, name, explanation)
}

// TestTLSToPlaintextListenerIsExplained uses a listener that closes the connection during the TLS
// handshake, as a broker without TLS does.
func TestTLSToPlaintextListenerIsExplained(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		if conn, err := listener.Accept(); err == nil {
			_, _ = conn.Read(make([]byte, 4096))
			_ = conn.Close()
		}
	}()
	l, err := readProperties(t, "security.protocol=SSL")
	if err != nil {
		t.Fatal(err)
	}
	_, err = l.Dial(t.Context(), "tcp", listener.Addr().String())
	checkExplanation(t, messages, "explanation", err)
}

// TestInvalidSecuritySettingsAreRejected checks that unknown, unsupported or invalid security
// settings produce an error with their line number.
func TestInvalidSecuritySettingsAreRejected(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	jaas := `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="` + testSecret + `";`
	store := logintest.WriteTempFile(t, "store.p12", must[[]byte](t)(pkcs12.Modern.EncodeTrustStore(nil, "another")))
	for _, c := range []struct {
		text   string
		prefix string // the location and setting that the error starts with; "" if there is no error
	}{
		{"acks=all\nbootstrap.servers=a:1\ngroup.id=x\nschema.registry.url=b", ""},
		{"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n" + jaas, ""},
		{"secuirty.protocol=SASL_SSL", "client.properties:1: secuirty.protocol"},
		{"\nssl.truststore.pasword=" + testSecret, "client.properties:2: ssl.truststore.pasword"},
		{"ssl.engine.factory.class=my.Own", "client.properties:1: ssl.engine.factory.class"},
		{"security.protocol=TLS", "client.properties:1: security.protocol"},
		{"security.protocol=SASL_PLAINTEXT\n" + jaas, "client.properties: sasl.mechanism"},
		{"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI", "client.properties:2: sasl.mechanism"},
		{"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN", "client.properties: sasl.jaas.config"},
		{
			"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=P required password=" +
				testSecret + "/b;",
			"client.properties:3: sasl.jaas.config",
		},
		{
			"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n" + jaas,
			"client.properties:3: sasl.jaas.config",
		},
		{
			"security.protocol=SSL\nssl.truststore.location=" + store + "\nssl.truststore.password=" + testSecret,
			"client.properties:2: ssl.truststore.location",
		},
		{"security.protocol=SSL\nssl.truststore.location=missing.jks", "client.properties:2: ssl.truststore.location"},
		{
			"config.providers=file\nsecurity.protocol=SASL_SSL\nsasl.mechanism=${file:/a:b}",
			"client.properties:3: sasl.mechanism",
		},
	} {
		_, err := readProperties(t, c.text)
		if (err == nil) != (c.prefix == "") || (err != nil && !strings.HasPrefix(err.Error(), c.prefix)) {
			t.Errorf("%s:\ngot %v, want the prefix %q", c.text, err, c.prefix)
		} else if err != nil {
			name, _, _ := strings.Cut(strings.ReplaceAll(c.text, store, "STORE"), " required")
			messages.Check(t, name, strings.ReplaceAll(err.Error(), store, "STORE"))
		}
	}
}

// firstSASLMessage returns the first SASL message that a client with the given properties sends to
// a broker.
func firstSASLMessage(t *testing.T, lines ...string) (string, error) {
	t.Helper()
	l, err := readProperties(t, append(lines, "security.protocol=SASL_PLAINTEXT")...)
	if err != nil {
		t.Fatal(err)
	}
	_, message, err := l.saslMechanism.Authenticate(t.Context(), "broker.example:9098")
	return string(message), err
}

// TestOAuthTokenSources covers tokens from a file, from a client credentials endpoint and from
// unsigned claims.
func TestOAuthTokenSources(t *testing.T) {
	t.Parallel()
	requestCount := 0
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requestCount++
		id, password, _ := r.BasicAuth()
		if id != "kafkasim" || password != testSecret || r.PostFormValue("grant_type") != "client_credentials" ||
			r.PostFormValue("scope") != "read" {
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = io.WriteString(w, `{"error": "invalid_client", "error_description": "`+password+` is wrong"}`)
			return
		}
		_, _ = io.WriteString(w, `{"access_token": "of-the-endpoint", "expires_in": 300}`)
	}))
	t.Cleanup(endpoint.Close)
	const module = "sasl.mechanism=OAUTHBEARER\n" +
		"sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
	message, err := firstSASLMessage(t, module+`;`,
		"sasl.oauthbearer.token.endpoint.url=file://"+logintest.WriteTempFile(t, "token", []byte("of-a-file\n")))
	if err != nil || !strings.Contains(message, "Bearer of-a-file\x01") {
		t.Errorf("from a file: %q, %v", message, err)
	}
	at := "sasl.oauthbearer.token.endpoint.url=" + endpoint.URL + "/token"
	l, err := readProperties(t,
		module+`clientId=kafkasim clientSecret="`+testSecret+`" scope=read extension_logicalCluster=lkc;`, at,
		"security.protocol=SASL_PLAINTEXT")
	if err != nil {
		t.Fatal(err)
	}
	for range 3 { // Authenticate three times to check that the token is requested only once.
		_, message, err := l.saslMechanism.Authenticate(t.Context(), "broker.example:9098")
		if err != nil || !strings.Contains(string(message), "Bearer of-the-endpoint\x01logicalCluster=lkc\x01") {
			t.Errorf("from an endpoint: %q, %v", message, err)
		}
	}
	if requestCount != 1 {
		t.Errorf("the endpoint was asked %d times for one token", requestCount)
	}
	_, err = firstSASLMessage(t, module+`clientId=other clientSecret="`+testSecret+`";`, at)
	if err == nil || !strings.Contains(err.Error(), "invalid_client") || strings.Contains(err.Error(), testSecret) {
		t.Errorf("with the wrong credentials: %v", err)
	}
	message, err = firstSASLMessage(t, module+`unsecuredLoginStringClaim_sub="alice";`)
	if err != nil || !strings.Contains(message, "Bearer eyJhbGciOiJub25lIn0.") {
		t.Errorf("from claims: %q, %v", message, err)
	}
}

// TestAWSCredentialSources covers credentials from environment variables and from a shared
// credentials file.
func TestAWSCredentialSources(t *testing.T) {
	const module = "sasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required "
	const handler = "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler"
	t.Setenv("AWS_REGION", "eu-west-1")
	for _, name := range []string{
		"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_SHARED_CREDENTIALS_FILE", "AWS_PROFILE",
	} {
		t.Setenv(name, "")
	}
	if _, err := readProperties(t, "security.protocol=SASL_SSL", module+";", handler); err == nil ||
		!strings.Contains(err.Error(), "AWS_ACCESS_KEY_ID") {
		t.Errorf("without keys: %v", err)
	}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", logintest.WriteTempFile(t,
		"credentials",
		[]byte("[default]\naws_access_key_id = OTHER\n[ops]\naws_access_key_id = OPS\naws_secret_access_key = "+
			testSecret+"\n")))
	if message, err := firstSASLMessage(t, module+"awsProfileName=ops;", handler); err != nil ||
		!strings.Contains(message, `"x-amz-credential":"OPS/`) {
		t.Errorf("of a profile: %q, %v", message, err)
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "ENV")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testSecret)
	if message, err := firstSASLMessage(t, module+";", handler); err != nil ||
		!strings.Contains(message, `"x-amz-credential":"ENV/`) || strings.Contains(message, testSecret) {
		t.Errorf("of the environment: %q, %v", message, err)
	}
}
