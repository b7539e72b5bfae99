package backup

import (
	"context"
	"crypto/md5"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/payhub/payhub/internal/platform/network"
)

// s3Store is a store in a bucket of S3, or of a server that speaks its protocol.
type s3Store struct {
	client         *s3.Client
	bucket, prefix string
	where          string
}

// openS3 reads an address such as s3://bucket/prefix?endpoint=https://minio:9000&region=eu-west-1.
// With an endpoint of one's own the bucket is part of the path, as such servers expect.
func openS3(address string, env func(string) string) (Store, error) {
	u, err := url.Parse(address)
	if err == nil && u.User != nil {
		return nil, errors.New("a bucket URL has no user: credentials come from AWS_ACCESS_KEY_ID or the rest of AWS's credential chain")
	}
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("%q is not a bucket URL (write s3://bucket/prefix?endpoint=…&region=…)", address)
	}
	q := u.Query()
	for name := range q {
		if name != "endpoint" && name != "region" {
			return nil, fmt.Errorf("%q: %s is unknown (an address has endpoint and region)", address, name)
		}
	}
	region := q.Get("region")
	if region == "" {
		region = env("AWS_REGION")
	}
	if region == "" {
		return nil, fmt.Errorf("%q has no region (add region=…, or set AWS_REGION)", address)
	}
	provider, err := s3Credentials(region, env)
	if err != nil {
		return nil, fmt.Errorf("%q: %w", address, err)
	}
	roots, err := trustedRoots(env("AWS_CA_BUNDLE"))
	if err != nil {
		return nil, fmt.Errorf("AWS_CA_BUNDLE: %w", err)
	}
	options := s3.Options{
		Region: region, Credentials: provider,
		// HTTP/2 keeps the connection of an abandoned request, so only a ping finds out that it is dead.
		HTTPClient: awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
			t.HTTP2 = &http.HTTP2Config{SendPingTimeout: stallTimeout, PingTimeout: stallTimeout}
			t.TLSClientConfig.RootCAs = roots
			if network.Replaced() {
				t.DialContext = network.Dialer(&net.Dialer{})
			}
		}),
		APIOptions: []func(*middleware.Stack) error{leaveEncodingUnsigned},
		// The store verifies with checksums of its own; servers other than Amazon's may not know these.
		RequestChecksumCalculation: aws.RequestChecksumCalculationWhenRequired,
		ResponseChecksumValidation: aws.ResponseChecksumValidationWhenRequired,
	}
	if endpoint := q.Get("endpoint"); endpoint != "" {
		options.BaseEndpoint, options.UsePathStyle = aws.String(endpoint), true
	}
	s := &s3Store{client: s3.New(options), bucket: u.Host, where: address}
	if prefix := strings.Trim(u.Path, "/"); prefix != "" {
		s.prefix = prefix + "/"
	}
	return s, nil
}

// trustedRoots reads the CAs that replace the system's, as they do in AWS's tools. It returns nil without a file.
func trustedRoots(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate in PEM", file)
	}
	return roots, nil
}

// leaveEncodingUnsigned sets Accept-Encoding only after a request is signed. Google Cloud Storage changes that header before it checks
// the signature.
func leaveEncodingUnsigned(stack *middleware.Stack) error {
	const header = "Accept-Encoding"
	edit := func(id string, change func(http.Header)) middleware.FinalizeMiddleware {
		return middleware.FinalizeMiddlewareFunc(id, func(
			ctx context.Context, in middleware.FinalizeInput, next middleware.FinalizeHandler,
		) (middleware.FinalizeOutput, middleware.Metadata, error) {
			if request, ok := in.Request.(*smithyhttp.Request); ok {
				change(request.Header)
			}
			return next.HandleFinalize(ctx, in)
		})
	}
	return errors.Join(
		stack.Finalize.Insert(edit("RemoveAcceptEncoding", func(h http.Header) { h.Del(header) }), "Signing", middleware.Before),
		stack.Finalize.Insert(edit("SetAcceptEncoding", func(h http.Header) { h.Set(header, "identity") }), "Signing", middleware.After),
	)
}

// s3Credentials returns the static keys of env, or else AWS's standard chain, which is queried at the first request: web identity,
// shared files, the container's role and the instance's role.
func s3Credentials(region string, env func(string) string) (aws.CredentialsProvider, error) {
	key, secret := env("AWS_ACCESS_KEY_ID"), env("AWS_SECRET_ACCESS_KEY")
	if key != "" && secret != "" {
		return credentials.NewStaticCredentialsProvider(key, secret, env("AWS_SESSION_TOKEN")), nil
	}
	if key != "" || secret != "" {
		return nil, errors.New("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither")
	}
	// All calls share one request for credentials, which ignores their contexts. It therefore needs a timeout of its own.
	client := awshttp.NewBuildableClient().WithTimeout(stallTimeout)
	loaded, err := config.LoadDefaultConfig(context.Background(), config.WithRegion(region), config.WithHTTPClient(client),
		config.WithEndpointCredentialOptions(func(o *endpointcreds.Options) { o.HTTPClient = client }))
	return loaded.Credentials, err
}

// String is the address.
func (s *s3Store) String() string { return s.where }

func (s *s3Store) failed(what, name string, err error) error {
	return fmt.Errorf("%s %s in the bucket %s: %w", what, s.prefix+name, s.bucket, err)
}

// Put implements Store. A PUT takes effect whole or not at all. A bucket with Object Lock requires a checksum, and Content-MD5 is the
// one that every server knows.
func (s *s3Store) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	checksum, err := contentMD5(content)
	if err != nil {
		return s.failed("write", name, err)
	}
	w := startWatchdog(ctx)
	defer w.stop()
	_, err = s.client.PutObject(w.ctx, &s3.PutObjectInput{
		Bucket: &s.bucket, Key: aws.String(s.prefix + name), ContentLength: &size, ContentMD5: &checksum,
		Body: &watchedUpload{content: content, watchdog: w},
	})
	if err != nil {
		return s.failed("write", name, w.explain(err))
	}
	return nil
}

// contentMD5 returns the value of that header, and leaves content where it was.
func contentMD5(content io.ReadSeeker) (string, error) {
	start, err := content.Seek(0, io.SeekCurrent)
	if err != nil {
		return "", err
	}
	sum := md5.New()
	if _, err := io.Copy(sum, content); err != nil {
		return "", err
	}
	_, err = content.Seek(start, io.SeekStart)
	return base64.StdEncoding.EncodeToString(sum.Sum(nil)), err
}

// Get implements Store.
func (s *s3Store) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	w := startWatchdog(ctx)
	out, err := s.client.GetObject(w.ctx, &s3.GetObjectInput{Bucket: &s.bucket, Key: aws.String(s.prefix + name)})
	if missing := (*types.NoSuchKey)(nil); errors.As(err, &missing) {
		err = ErrNotFound
	}
	if err != nil {
		w.stop()
		return nil, s.failed("read", name, w.explain(err))
	}
	w.pause()
	return watchedDownload{out.Body, w}, nil
}

func nextPage(ctx context.Context, pages *s3.ListObjectsV2Paginator) (*s3.ListObjectsV2Output, error) {
	w := startWatchdog(ctx)
	defer w.stop()
	page, err := pages.NextPage(w.ctx)
	return page, w.explain(err)
}

// largePage exceeds the usual 1,000 keys, because SeaweedFS ends a listing at a page that has only delete markers. In a versioned bucket,
// a pack of the log's archive follows the markers of all its segments.
const largePage = 10_000

// List implements Store.
func (s *s3Store) List(ctx context.Context, prefix string) ([]string, error) {
	names, err := s.list(ctx, prefix, aws.Int32(largePage))
	if response := (*awshttp.ResponseError)(nil); errors.As(err, &response) && response.HTTPStatusCode() == http.StatusBadRequest {
		return s.list(ctx, prefix, nil) // A server may reject a large page instead of shortening it.
	}
	return names, err
}

func (s *s3Store) list(ctx context.Context, prefix string, pageSize *int32) (names []string, err error) {
	request := &s3.ListObjectsV2Input{Bucket: &s.bucket, Prefix: aws.String(s.prefix + prefix), MaxKeys: pageSize}
	pages := s3.NewListObjectsV2Paginator(s.client, request)
	for pages.HasMorePages() {
		page, err := nextPage(ctx, pages)
		if err != nil {
			return nil, s.failed("list", prefix, err)
		}
		for _, object := range page.Contents {
			names = append(names, strings.TrimPrefix(aws.ToString(object.Key), s.prefix))
		}
	}
	return names, nil
}

// Folders implements Store.
func (s *s3Store) Folders(ctx context.Context) (names []string, err error) {
	pages := s3.NewListObjectsV2Paginator(s.client, &s3.ListObjectsV2Input{Bucket: &s.bucket, Prefix: &s.prefix, Delimiter: aws.String("/")})
	for pages.HasMorePages() {
		page, err := nextPage(ctx, pages)
		if err != nil {
			return nil, s.failed("list", "", err)
		}
		for _, common := range page.CommonPrefixes {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(aws.ToString(common.Prefix), s.prefix), "/"))
		}
	}
	return names, nil
}

// Delete implements Store.
func (s *s3Store) Delete(ctx context.Context, name string) error {
	w := startWatchdog(ctx)
	defer w.stop()
	if _, err := s.client.DeleteObject(w.ctx, &s3.DeleteObjectInput{Bucket: &s.bucket, Key: aws.String(s.prefix + name)}); err != nil {
		return s.failed("delete", name, w.explain(err))
	}
	return nil
}
