package login

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"
)

// A trust is whom a client believes.
type trust struct {
	roots   *x509.CertPool // nil: this machine's
	anyHost bool           // a certificate may be another host's
}

// tls is how a connection is secured.
func (f *file) tls() (*tls.Config, trust) {
	t := trust{anyHost: f.oneOf("ssl.endpoint.identification.algorithm", "https", "") == ""}
	if trusted, given := f.store("ssl.truststore", f.values["ssl.truststore.certificates"], nil); given {
		t.roots = x509.NewCertPool()
		for _, c := range trusted.trusted {
			t.roots.AddCert(c)
		}
		if len(trusted.trusted) == 0 && len(f.problems) == 0 {
			f.problem("ssl.truststore.location", "has no certificate")
		}
	}
	config := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12} // trust.verify does it, as Java does
	inline := strings.TrimSpace(f.values["ssl.keystore.certificate.chain"] + "\n" + f.values["ssl.keystore.key"])
	if own, given := f.store("ssl.keystore", inline, new(f.values["ssl.key.password"])); given {
		if config.Certificates = own.own; len(own.own) == 0 && len(f.problems) == 0 {
			f.problem("ssl.keystore.type", "has no key with its certificates")
		}
	}
	f.versions(config)
	f.suites(config)
	return config, t
}

// store reads what begin (ssl.truststore or ssl.keystore) names or has inline; false if neither.
// keyPassword is nil for a truststore.
func (f *file) store(begin, inline string, keyPassword *string) (s store, given bool) {
	location, password := begin+".location", f.values[begin+".password"]
	path, kind := f.values[location], f.oneOf(begin+".type", "JKS", "PKCS12", "PEM")
	var err error
	switch {
	case inline != "" && (kind != "PEM" || path != ""):
		f.problem(begin+".type", "must be PEM where certificates stand in the file itself, and then there is no %s", location)
	case inline != "":
		location = begin + ".type"
		s, err = readPEM(inline, keyPassword)
	case path == "":
		return s, false
	case kind == "PEM":
		s, err = readPEM(string(f.read(location, path)), keyPassword)
	default:
		if keyPassword != nil && *keyPassword == "" {
			keyPassword = &password
		}
		if source := f.read(location, path); source != nil {
			s, err = readStore(source, password, keyPassword)
		}
	}
	if err != nil {
		f.problem(location, "%s", err)
	}
	return s, true
}

// versions takes the versions of TLS that are enabled. It skips the obsolete ones, which Java accepts
// in the list but never negotiates.
func (f *file) versions(config *tls.Config) {
	const setting = "ssl.enabled.protocols"
	if f.values[setting] == "" {
		return
	}
	config.MinVersion, config.MaxVersion = tls.VersionTLS13, tls.VersionTLS12
	for name := range strings.SplitSeq(f.values[setting], ",") {
		switch strings.TrimSpace(name) {
		case "TLSv1.2":
			config.MinVersion = tls.VersionTLS12
		case "TLSv1.3":
			config.MaxVersion = tls.VersionTLS13
		case "TLSv1.1", "TLSv1", "SSLv3", "SSLv2Hello":
		default:
			f.problem(setting, "contains an unknown protocol; use TLSv1.2, TLSv1.3 or both")
			return
		}
	}
	if config.MinVersion > config.MaxVersion {
		f.problem(setting, "contains only obsolete protocols; add TLSv1.2 or TLSv1.3")
	}
}

// suites takes the cipher suites of TLS 1.2 that are enabled; those of 1.3 are all as good, and cannot be chosen.
func (f *file) suites(config *tls.Config) {
	const setting = "ssl.cipher.suites"
	if f.values[setting] == "" {
		return
	}
	all := tls.CipherSuites()
	for name := range strings.SplitSeq(f.values[setting], ",") {
		at := slices.IndexFunc(all, func(s *tls.CipherSuite) bool { return s.Name == strings.TrimSpace(name) })
		if at < 0 {
			f.problem(setting, "has a cipher suite that is not supported")
			return
		}
		config.CipherSuites = append(config.CipherSuites, all[at].ID)
	}
}

// verify checks a broker's certificates.
func (t *trust) verify(chain []*x509.Certificate, host string) error {
	if len(chain) == 0 {
		return errors.New("the broker has no certificate")
	}
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{Roots: t.roots, Intermediates: between}); err != nil || t.anyHost {
		return err
	}
	named := *chain[0]
	if len(named.DNSNames) == 0 && net.ParseIP(host) == nil { // then Java takes the subject's name (HostnameChecker.java)
		named.DNSNames = []string{named.Subject.CommonName}
	}
	return named.VerifyHostname(host)
}
