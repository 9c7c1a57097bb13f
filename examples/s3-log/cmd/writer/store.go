package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
)

// The limit for one call, with the SDK's own retries.
const patience = time.Second

var bucket = aws.String("log")

// The credentials come from two variables, so that the SDK searches for none.
func credentials(context.Context) (aws.Credentials, error) {
	return aws.Credentials{AccessKeyID: os.Getenv("S3_KEY"), SecretAccessKey: os.Getenv("S3_SECRET")}, nil
}

var client = s3.New(s3.Options{
	BaseEndpoint: aws.String(os.Getenv("S3_URL")),
	Region:       "us-east-1",
	UsePathStyle: true,
	Credentials:  aws.CredentialsProviderFunc(credentials),
	Retryer:      retry.AddWithMaxBackoffDelay(retry.NewStandard(), 50*time.Millisecond),
})

func call[In, Out any](operation func(context.Context, In, ...func(*s3.Options)) (Out, error), input In) (Out, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return operation(ctx, input)
}

func hasCode(err error, code string) bool {
	var ofS3 smithy.APIError
	return errors.As(err, &ofS3) && ofS3.ErrorCode() == code
}

// download returns an object and its ETag.
func download(key string) ([]byte, *string, error) {
	// The limit has to cover the body too.
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	object, err := client.GetObject(ctx, &s3.GetObjectInput{Bucket: bucket, Key: &key})
	if err != nil {
		return nil, nil, err
	}
	defer object.Body.Close()
	data, err := io.ReadAll(object.Body)
	return data, object.ETag, err
}

// swap writes an object if it still has this ETag. With nil, the object must not exist yet.
func swap(key string, etag *string, data []byte) error {
	input := &s3.PutObjectInput{Bucket: bucket, Key: &key, Body: bytes.NewReader(data), IfMatch: etag}
	if etag == nil {
		input.IfNoneMatch = aws.String("*")
	}
	_, err := call(client.PutObject, input)
	return err
}

// keysBelow returns the keys that begin with the prefix.
func keysBelow(prefix string) ([]string, error) {
	var keys []string
	for pages := s3.NewListObjectsV2Paginator(client, &s3.ListObjectsV2Input{Bucket: bucket, Prefix: &prefix}); pages.HasMorePages(); {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		page, err := pages.NextPage(ctx)
		cancel()
		if err != nil {
			return nil, err
		}
		for _, object := range page.Contents {
			keys = append(keys, *object.Key)
		}
	}
	return keys, nil
}

func remove(key string) error {
	_, err := call(client.DeleteObject, &s3.DeleteObjectInput{Bucket: bucket, Key: &key})
	return err
}
