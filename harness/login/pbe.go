package login

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/md5"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

// Object identifiers of password-based encryption schemes.
const (
	oidPBES2      = "1.2.840.113549.1.5.13" // PBES2, defined in RFC 8018
	oidMD5WithDES = "1.2.840.113549.1.5.3"  // PBE with MD5 and DES (RFC 8018); openssl pkcs8 -v1 PBE-MD5-DES
	// oidSHA1WithTripleDES is PBE with SHA-1 and triple DES (RFC 7292); openssl pkcs8 -v1 PBE-SHA1-3DES.
	oidSHA1WithTripleDES = "1.2.840.113549.1.12.1.3"
)

// maxKeyDerivationIterations limits the iteration count that an encrypted key may specify, so that
// a corrupt key does not take minutes to decrypt. OpenSSL uses 2,048 iterations.
const maxKeyDerivationIterations = 5_000_000

var errKeyPassword = errors.New(
	"has a key that cannot be decrypted: ssl.key.password is wrong, or the key is not PKCS#8",
)

// decryptKey decrypts a PKCS#8 EncryptedPrivateKeyInfo.
func decryptKey(der []byte, password string) (crypto.PrivateKey, error) {
	var info struct {
		Scheme pkix.AlgorithmIdentifier
		Data   []byte
	}
	if _, err := asn1.Unmarshal(der, &info); err != nil {
		return nil, errKeyPassword
	}
	var key crypto.PrivateKey
	var err error
	switch scheme := info.Scheme.Algorithm.String(); scheme {
	case oidPBES2:
		key, err = pkcs8.ParsePKCS8PrivateKey(der, []byte(password))
	case oidMD5WithDES, oidSHA1WithTripleDES:
		key, err = decryptLegacyKey(info.Scheme, info.Data, password)
	default:
		return nil, fmt.Errorf("has a key that is encrypted with an unsupported scheme (%s); "+
			"convert it with `openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES`", scheme)
	}
	if err != nil {
		return nil, errKeyPassword
	}
	return key, nil
}

// decryptLegacyKey decrypts a key that is encrypted with DES or triple DES in CBC mode.
func decryptLegacyKey(scheme pkix.AlgorithmIdentifier, data []byte, password string) (crypto.PrivateKey, error) {
	var p struct {
		Salt       []byte
		Iterations int
	}
	if _, err := asn1.Unmarshal(scheme.Parameters.FullBytes, &p); err != nil {
		return nil, err
	}
	if p.Iterations < 1 || p.Iterations > maxKeyDerivationIterations || len(data)%des.BlockSize != 0 {
		return nil, errKeyPassword
	}
	var block cipher.Block
	var iv []byte
	var err error
	if scheme.Algorithm.String() == oidMD5WithDES { // derive the key and IV with PBKDF1 (RFC 8018, section 5.1)
		digest := md5.Sum(append([]byte(password), p.Salt...))
		for range p.Iterations - 1 {
			digest = md5.Sum(digest[:])
		}
		iv = digest[des.BlockSize:]
		block, err = des.NewCipher(digest[:des.BlockSize])
	} else {
		const forKey, forIV = 1, 2
		iv = derivePKCS12Key(password, p.Salt, p.Iterations, forIV, des.BlockSize)
		block, err = des.NewTripleDESCipher(derivePKCS12Key(password, p.Salt, p.Iterations, forKey, 3*des.BlockSize))
	}
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plain, data)
	var unpadded asn1.RawValue // Parse the key as one DER value, to strip the cipher padding that follows it.
	if _, err := asn1.Unmarshal(plain, &unpadded); err != nil {
		return nil, err
	}
	return x509.ParsePKCS8PrivateKey(unpadded.FullBytes)
}

// derivePKCS12Key derives size bytes from a password with SHA-1, as in RFC 7292, appendix B.2.
func derivePKCS12Key(password string, salt []byte, iterations int, purpose byte, size int) (derived []byte) {
	const blockSize = sha1.BlockSize
	fillBlocks := func(pattern []byte) []byte {
		return bytes.Repeat(pattern, blockSize)[:(len(pattern)+blockSize-1)/blockSize*blockSize]
	}
	var bmp []byte // the password in big-endian UTF-16 with a terminating zero
	for _, unit := range append(utf16.Encode([]rune(password)), 0) {
		bmp = binary.BigEndian.AppendUint16(bmp, unit)
	}
	input := slices.Concat(fillBlocks(salt), fillBlocks(bmp))
	for len(derived) < size {
		digest := sha1.Sum(slices.Concat(fillBlocks([]byte{purpose}), input))
		for range iterations - 1 {
			digest = sha1.Sum(digest[:])
		}
		derived = append(derived, digest[:]...)
		// Prepare the next round (RFC 7292, B.2): repeat the digest to fill one block, then add
		// that number plus 1 to each block of the input, treating blocks as big-endian integers.
		for block := range slices.Chunk(input, blockSize) {
			carry := 1
			for i := blockSize - 1; i >= 0; i-- {
				carry += int(block[i]) + int(digest[i%len(digest)])
				block[i] = byte(carry)
				carry = carry >> 8
			}
		}
	}
	return derived[:size]
}
