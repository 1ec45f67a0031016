package login

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"
)

// A certVerifier verifies the certificates that brokers present.
type certVerifier struct {
	roots             *x509.CertPool // the trusted root certificates; nil selects the system's roots
	skipHostnameCheck bool           // true to accept a certificate that was issued for another host
}

// tlsConfig builds the TLS configuration and the certificate verifier from the ssl.* settings.
func (f *propertiesFile) tlsConfig() (*tls.Config, certVerifier) {
	verifier := certVerifier{skipHostnameCheck: f.enumValue("ssl.endpoint.identification.algorithm", "https", "") == ""}
	if trusted, given := f.loadStore("ssl.truststore", f.valueBySetting["ssl.truststore.certificates"], nil); given {
		verifier.roots = x509.NewCertPool()
		for _, c := range trusted.trustedCerts {
			verifier.roots.AddCert(c)
		}
		if len(trusted.trustedCerts) == 0 && len(f.problems) == 0 {
			f.addProblem("ssl.truststore.location", "has no certificate")
		}
	}
	// Disable Go's certificate check, because certVerifier checks certificates by Java's rules instead.
	config := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12}
	inline := strings.TrimSpace(f.valueBySetting["ssl.keystore.certificate.chain"] + "\n" +
		f.valueBySetting["ssl.keystore.key"])
	if keystore, given := f.loadStore("ssl.keystore", inline, new(f.valueBySetting["ssl.key.password"])); given {
		config.Certificates = keystore.keyPairs
		if len(keystore.keyPairs) == 0 && len(f.problems) == 0 {
			f.addProblem("ssl.keystore.type", "has no private key with a certificate chain")
		}
	}
	f.setTLSVersions(config)
	f.setCipherSuites(config)
	return config, verifier
}

// loadStore loads the store configured under prefix (ssl.truststore or ssl.keystore), from a file
// or from inline PEM. given is false if neither is set. keyPassword is nil for a truststore.
func (f *propertiesFile) loadStore(prefix, inline string, keyPassword *string) (s certStore, given bool) {
	location := prefix + ".location"
	password := f.valueBySetting[prefix+".password"]
	path := f.valueBySetting[location]
	kind := f.enumValue(prefix+".type", "JKS", "PKCS12", "PEM")
	var err error
	switch {
	case inline != "" && (kind != "PEM" || path != ""):
		f.addProblem(prefix+".type", "must be PEM for inline certificates, and %s must not be set", location)
	case inline != "":
		location = prefix + ".type"
		s, err = readPEM(inline, keyPassword)
	case path == "":
		return s, false
	case kind == "PEM":
		s, err = readPEM(string(f.readFile(location, path)), keyPassword)
	default:
		if keyPassword != nil && *keyPassword == "" {
			keyPassword = &password
		}
		if source := f.readFile(location, path); source != nil {
			s, err = readJKSOrPKCS12(source, password, keyPassword)
		}
	}
	if err != nil {
		f.addProblem(location, "%s", err)
	}
	return s, true
}

// setTLSVersions applies ssl.enabled.protocols. It skips the obsolete versions, which Java accepts
// in the list but never negotiates.
func (f *propertiesFile) setTLSVersions(config *tls.Config) {
	const setting = "ssl.enabled.protocols"
	if f.valueBySetting[setting] == "" {
		return
	}
	config.MinVersion = tls.VersionTLS13
	config.MaxVersion = tls.VersionTLS12
	for name := range strings.SplitSeq(f.valueBySetting[setting], ",") {
		switch strings.TrimSpace(name) {
		case "TLSv1.2":
			config.MinVersion = tls.VersionTLS12
		case "TLSv1.3":
			config.MaxVersion = tls.VersionTLS13
		case "TLSv1.1", "TLSv1", "SSLv3", "SSLv2Hello":
		default:
			f.addProblem(setting, "contains an unknown protocol; use TLSv1.2, TLSv1.3 or both")
			return
		}
	}
	if config.MinVersion > config.MaxVersion {
		f.addProblem(setting, "contains only obsolete protocols; add TLSv1.2 or TLSv1.3")
	}
}

// setCipherSuites applies ssl.cipher.suites to TLS 1.2. The TLS 1.3 suites are all secure and are
// not configurable in Go.
func (f *propertiesFile) setCipherSuites(config *tls.Config) {
	const setting = "ssl.cipher.suites"
	if f.valueBySetting[setting] == "" {
		return
	}
	all := tls.CipherSuites()
	for name := range strings.SplitSeq(f.valueBySetting[setting], ",") {
		at := slices.IndexFunc(all, func(s *tls.CipherSuite) bool { return s.Name == strings.TrimSpace(name) })
		if at < 0 {
			f.addProblem(setting, "has a cipher suite that is not supported")
			return
		}
		config.CipherSuites = append(config.CipherSuites, all[at].ID)
	}
}

// verify checks a broker's certificate chain and host name.
func (v *certVerifier) verify(chain []*x509.Certificate, host string) error {
	if len(chain) == 0 {
		return errors.New("the broker has no certificate")
	}
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{Roots: v.roots, Intermediates: intermediates}); err != nil ||
		v.skipHostnameCheck {
		return err
	}
	leaf := *chain[0]
	// Use the common name if the certificate has no DNS names, as Java does (HostnameChecker.java).
	if len(leaf.DNSNames) == 0 && net.ParseIP(host) == nil {
		leaf.DNSNames = []string{leaf.Subject.CommonName}
	}
	return leaf.VerifyHostname(host)
}
