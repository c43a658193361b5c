package notify

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Key comes from the hub's keys, which no backup has. Without it, a row tells neither the URL of a webhook nor its secret.
type Key []byte

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))

	return h.Sum(nil)
}

func (k Key) secret(w store.Webhook) []byte { return mac(k, "secret:"+w.Tenant+":"+w.ID) }

// shownSecret is the secret as libraries for Standard Webhooks take it.
func (k Key) shownSecret(w store.Webhook) string {
	return "whsec_" + base64.StdEncoding.EncodeToString(k.secret(w))
}

// signature is the header webhook-signature of Standard Webhooks.
func signature(secret []byte, id, timestamp string, body []byte) string {
	return "v1," + base64.StdEncoding.EncodeToString(mac(secret, fmt.Sprintf("%s.%s.%s", id, timestamp, body)))
}

func (k Key) cipher(w store.Webhook) cipher.AEAD {
	block, _ := aes.NewCipher(mac(k, "url:"+w.Tenant+":"+w.ID)) // it fails only for a wrong size of key
	aead, _ := cipher.NewGCMWithRandomNonce(block)              // it fails only for another cipher than AES

	return aead
}

func (k Key) seal(w store.Webhook, url string) []byte {
	return k.cipher(w).Seal(nil, nil, []byte(url), nil) //nolint:gosec // this cipher chooses a random nonce itself
}

func (k Key) unseal(w store.Webhook) (string, error) {
	url, err := k.cipher(w).Open(nil, nil, w.SealedURL, nil)

	return string(url), err
}
