package backup

import (
	"context"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

// maxDeletions is the most objects that one request to S3 may name.
const maxDeletions = 1000

// DeleteAll removes objects in any order. A bucket gets one request for many of them, if it supports that.
func DeleteAll(ctx context.Context, s Store, names []string) error {
	bucket, isBucket := keysOf(s).Store.(*s3Store)
	for some := range slices.Chunk(names, maxDeletions) {
		if isBucket && len(some) > 1 && bucket.deleteTogether(ctx, some) {
			continue
		}
		for _, name := range some {
			if err := s.Delete(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteTogether reports whether all objects are deleted. Not every server has this call, and the single deletions that follow a
// failure name its cause.
func (s *s3Store) deleteTogether(ctx context.Context, names []string) bool {
	request := &s3.DeleteObjectsInput{Bucket: &s.bucket, Delete: &types.Delete{Quiet: aws.Bool(true)}}
	for _, name := range names {
		request.Delete.Objects = append(request.Delete.Objects, types.ObjectIdentifier{Key: aws.String(s.prefix + name)})
	}
	w := startWatchdog(ctx)
	defer w.stop()
	response, err := s.client.DeleteObjects(w.ctx, request, func(o *s3.Options) { o.RetryMaxAttempts = 1 })
	return err == nil && len(response.Errors) == 0
}
