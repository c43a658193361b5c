package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
)

// TokenPrefix begins every service token, so that scanners for secrets can find one.
const TokenPrefix = "wwt_"

// A token is the prefix, 256 random bits and a checksum, both in hex. The checksum tells a damaged copy from a revoked token.
const (
	randomBytes = 32
	bodyLength  = len(TokenPrefix) + 2*randomBytes
	tokenLength = bodyLength + 2*crc32.Size
)

// NewToken returns a new service token, and the hash that the hub keeps.
func NewToken() (token, hash string) {
	random := make([]byte, randomBytes)
	rand.Read(random) // never fails: the process ends instead
	token = withChecksum(TokenPrefix + hex.EncodeToString(random))

	return token, hashOf(token)
}

// ParseToken checks the form of a service token and returns its hash. Its errors quote nothing of the text.
func ParseToken(text string) (hash string, err error) {
	switch {
	case !strings.HasPrefix(text, TokenPrefix):
		return "", errors.New("a token must begin with " + TokenPrefix)
	case len(text) != tokenLength:
		return "", fmt.Errorf("the token has %d characters instead of %d: copy it again", len(text), tokenLength)
	case strings.Trim(text[len(TokenPrefix):], "0123456789abcdef") != "", withChecksum(text[:bodyLength]) != text:
		return "", errors.New("the token is damaged: copy it again")
	}

	return hashOf(text), nil
}

func withChecksum(body string) string {
	return fmt.Sprintf("%s%08x", body, crc32.ChecksumIEEE([]byte(body)))
}

// hashOf needs neither salt nor a slow hash, because nobody can guess 256 random bits.
func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))

	return hex.EncodeToString(sum[:])
}
