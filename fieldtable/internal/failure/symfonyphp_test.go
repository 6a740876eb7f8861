package failure

import (
	"bytes"
	"io/fs"
	"os"
	"testing"
)

// The files were written by the PhpSerializer of Symfony 5.4 on PHP 8.2: a message with shared objects, an enum and
// a reference, as it was first sent and as it was after its failure.
func recorded(t testing.TB, name string) []byte {
	t.Helper()
	body, err := fs.ReadFile(os.DirFS("testdata"), "symfony-"+name)
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func TestSymfonyPHP(t *testing.T) {
	delayed := []death{{"expired", "delay_messages__1000_retry", 1}}
	for _, name := range []string{"text", "binary"} {
		failed := recorded(t, name+".failed")
		message{body: string(failed), deaths: delayed}.expect(t, `symfony|exception|async|||App\Declined|Card was declined|10:00:00|2`)
		if got, ok := WithoutSymfonyStamps(failed); !ok || !bytes.Equal(got, recorded(t, name+".first")) {
			t.Errorf("%s: got %s, %v", name, got, ok)
		}
		if f, _ := (message{body: string(recorded(t, name+".first"))}).reader(t).Failure(); f != nil {
			t.Errorf("%s has not failed yet: %+v", name, f)
		}
	}
}

func TestSymfonyPHP_TruncatedBodyKeepsItsCause(t *testing.T) {
	failed := recorded(t, "text.failed")
	cut := failed[:bytes.Index(failed, []byte("traceAsString"))]
	message{body: string(cut)}.expect(t, `symfony|exception||||App\Declined|Card was declined||0`)
}

func TestWithoutSymfonyStamps_ChangesNothingUnlessExact(t *testing.T) {
	failed := recorded(t, "text.failed")
	for name, body := range map[string][]byte{"the message refers to a stamp": recorded(t, "entangled.failed"), "cut off": failed[:len(failed)-2]} {
		if got, ok := WithoutSymfonyStamps(body); ok || !bytes.Equal(got, body) {
			t.Errorf("%s: got %s, %v", name, got, ok)
		}
	}
}

func FuzzSymfonyPHP(f *testing.F) {
	f.Add(recorded(f, "text.failed"))
	f.Add([]byte(phpEnvelope + `:1:{s:6:\"stamps\";a:1:{i:0;C:1:\"A\":2:{ab}}}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		message{body: string(body[:min(len(body), 1<<15)])}.reader(t).Failure()
		once, ok := WithoutSymfonyStamps(body)
		if twice, _ := WithoutSymfonyStamps(once); ok && !bytes.Equal(once, twice) {
			t.Errorf("%q is changed again, to %q", once, twice)
		}
	})
}
