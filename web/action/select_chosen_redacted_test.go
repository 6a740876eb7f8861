package action

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/sources"
)

// An older history has the repeats of redacted values, and a newer one does not. The page must find either in the queue.
func TestChosenFindsAMessageWithARedactedRepeat(t *testing.T) {
	redaction, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}
	store := func(r *archive.Redaction) archive.Message {
		body := []byte(`{"headers":{"token":"abc"}}`)
		size := uint64(len(body))
		batch := sources.Batch{Redact: r}
		m, err := batch.Put(wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, time.Unix(1, 0), body, nil)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}

	delivered := store(nil)
	for history, stored := range map[string]archive.Message{"older": delivered, "newer": store(redaction)} {
		c := NewChosen(archive.New(archive.Config{Redact: redaction}))
		c.Add(stored)
		c.reset()
		if _, found := c.take(delivered, journal.FingerprintOf(delivered)); !found {
			t.Errorf("the message of the %s history is not found", history)
		}
	}
}

func TestChosenFindsAMessageWhoseHeaderQuotesARedactedValue(t *testing.T) {
	redaction, err := archive.ParseRedaction("token,$body")
	if err != nil {
		t.Fatal(err)
	}

	body := []byte("card 4111")
	size := uint64(len(body))
	headers := map[string]any{"token": "s3cr3t-token", "error": "s3cr3t-token may not pay with card 4111"}
	header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(map[string]any{"headers": headers})...)
	store := func(r *archive.Redaction) archive.Message {
		batch := sources.Batch{Redact: r}
		m, err := batch.Put(wire.Delivery{Header: header, BodySize: size}, time.Unix(1, 0), body, nil)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}

	delivered := store(nil)
	for history, stored := range map[string]archive.Message{"older": store(redaction.KeepingQuotes()), "newer": store(redaction)} {
		c := NewChosen(archive.New(archive.Config{Redact: redaction}))
		c.Add(stored)
		c.reset()
		if _, found := c.take(delivered, journal.FingerprintOf(delivered)); !found {
			t.Errorf("the message of the %s history is not found", history)
		}
	}
}

func TestChosenFindsAMessageWhoseBodyQuotesARedactedValue(t *testing.T) {
	redaction, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	body := []byte(`{"error":"refused s3cr3t-token"}`)
	size := uint64(len(body))
	headers := map[string]any{"token": "Bearer s3cr3t-token", "whole": "no Bearer s3cr3t-token", "part": "no s3cr3t-token"}
	header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(map[string]any{"headers": headers})...)
	store := func(r *archive.Redaction) archive.Message {
		batch := sources.Batch{Redact: r}
		m, err := batch.Put(wire.Delivery{Header: header, BodySize: size}, time.Unix(1, 0), body, nil)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}

	delivered := store(nil)
	for age, release := range append([]*archive.Redaction{redaction}, redaction.Formers()...) {
		c := NewChosen(archive.New(archive.Config{Redact: redaction}))
		c.Add(store(release))
		c.reset()
		if _, found := c.take(delivered, journal.FingerprintOf(delivered)); !found {
			t.Errorf("the message that was stored %d releases ago is not found", age)
		}
	}
}
