//go:build cgo && linux

// Package libcrypto makes RSA signatures with OpenSSL's libcrypto, which takes about 60 % of the time of crypto/rsa. The library is loaded while the
// program runs: where it is missing, crypto/rsa signs, and everything else is the same.
package libcrypto

/*
#cgo LDFLAGS: -ldl
#include <dlfcn.h>
#include <stddef.h>

// The functions as OpenSSL 3 declares them in evp.h, x509.h and crypto.h. Its soname promises that they stay so.
static const char *(*version)(int);
static void *(*read_key)(void **, const unsigned char **, long);
static void (*free_key)(void *);
static void *(*new_context)(void *, void *);
static void (*free_context)(void *);
static int (*begin)(void *);
static int (*finish)(void *, unsigned char *, size_t *, const unsigned char *, size_t);

static const char *open_library(void) {
	void *l = dlopen("libcrypto.so.3", RTLD_NOW | RTLD_LOCAL);
	if (!l || !(version = dlsym(l, "OpenSSL_version")) || !(read_key = dlsym(l, "d2i_AutoPrivateKey")) ||
		!(free_key = dlsym(l, "EVP_PKEY_free")) || !(new_context = dlsym(l, "EVP_PKEY_CTX_new")) ||
		!(free_context = dlsym(l, "EVP_PKEY_CTX_free")) || !(begin = dlsym(l, "EVP_PKEY_sign_init")) ||
		!(finish = dlsym(l, "EVP_PKEY_sign")))
		return "";
	return version(0);
}

static void *load_key(const unsigned char *der, long size) { return read_key(NULL, &der, size); }
static void unload_key(void *key) { free_key(key); }

// A context without a digest's name pads the text as PKCS #1 v1.5 says, and signs it as it is. Returns the signature's size, 0 for none.
static size_t sign(void *key, const unsigned char *text, size_t size, unsigned char *out, size_t room) {
	void *c = new_context(key, NULL);
	int ok = c && begin(c) > 0 && finish(c, out, &room, text, size) > 0;
	free_context(c);
	return ok ? room : 0;
}
*/
import "C"

import (
	"bytes"
	"crypto"
	"crypto/rsa"
	"crypto/x509"
	"io"
	"runtime"
	"sync"
	"unsafe"
)

// Version is what the library calls itself, such as "OpenSSL 3.0.19 27 Jan 2026"; "" where there is none.
var Version = sync.OnceValue(func() string { return C.GoString(C.open_library()) })

// Signer gives a signer for the same key that uses libcrypto, or the key itself where that is impossible: the library is missing, the key
// is not RSA, or the first signature is not the one that crypto/rsa makes. It is safe for use by many goroutines.
func Signer(key crypto.Signer) crypto.Signer {
	private, ok := key.(*rsa.PrivateKey)
	if !ok || Version() == "" {
		return key
	}
	der := x509.MarshalPKCS1PrivateKey(private)
	loaded := C.load_key((*C.uchar)(&der[0]), C.long(len(der)))
	if loaded == nil {
		return key
	}
	s := &signer{private, loaded}
	runtime.AddCleanup(s, func(loaded unsafe.Pointer) { C.unload_key(loaded) }, loaded)
	digest := make([]byte, crypto.SHA256.Size())
	want, err := private.Sign(nil, digest, crypto.SHA256)
	if err != nil || !bytes.Equal(s.signSHA256(digest), want) {
		return key
	}
	return s
}

// signer is an RSA key that lies in libcrypto too, as an EVP_PKEY.
type signer struct {
	key    *rsa.PrivateKey
	loaded unsafe.Pointer
}

// Public is the *rsa.PublicKey.
func (s *signer) Public() crypto.PublicKey { return s.key.Public() }

// Sign signs SHA-256 digests with PKCS #1 v1.5 in libcrypto. Everything else, and what libcrypto refuses, is left to crypto/rsa.
func (s *signer) Sign(random io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	if opts == crypto.SHA256 && len(digest) == crypto.SHA256.Size() {
		if signature := s.signSHA256(digest); signature != nil {
			return signature, nil
		}
	}
	return s.key.Sign(random, digest, opts)
}

// sha256Prefix stands before a SHA-256 digest that is signed with PKCS #1 v1.5 (RFC 8017 §9.2, note 1).
const sha256Prefix = "\x30\x31\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x01\x05\x00\x04\x20"

func (s *signer) signSHA256(digest []byte) []byte {
	text, out := append([]byte(sha256Prefix), digest...), make([]byte, s.key.Size())
	n := C.sign(s.loaded, (*C.uchar)(&text[0]), C.size_t(len(text)), (*C.uchar)(&out[0]), C.size_t(len(out)))
	runtime.KeepAlive(s)
	if int(n) != len(out) {
		return nil
	}
	return out
}
